"""Redis behind Sentinel, or as a cluster. The argument says which: sentinel or cluster.

https://redis.io/docs/latest/develop/reference/sentinel-clients/
https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/
"""
import sys

from client import Session, serve


class Redis(Session):
    port = 6379

    def call(self, command: str) -> list[str]:
        words = command.split()
        self.socket.sendall((f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode())
        return self.reply()

    def reply(self) -> list[str]:
        """The strings of one reply, however they are nested."""
        line = self.receive_line()
        kind, rest = line[0], line[1:]
        if kind == "-":
            raise OSError(rest)
        if kind == "*":
            return [string for _ in range(int(rest)) for string in self.reply()]
        if kind == "$":
            return [] if rest == "-1" else [self.receive_line()]
        return [rest]

    def read(self, key: int) -> bytes | None:
        found = self.call(f"GET {key}")
        return found[0].encode() if found else None

    def write(self, key: int, value: bytes) -> None:
        self.call(f"SET {key} {value.decode()}")


class Sentinel(Redis):
    port = 26379


class Primary(Redis):
    def __init__(self, sentinel: str, timeout: float) -> None:
        address, _ = Sentinel(sentinel, timeout).call("SENTINEL get-master-addr-by-name store")
        super().__init__(address, timeout)
        if self.call("ROLE")[0] != "master":
            raise OSError(f"{address} is not the primary")


class Cluster(Redis):
    def call(self, command: str) -> list[str]:
        try:
            return super().call(command)
        except OSError as error:
            if not str(error).startswith("MOVED "):
                raise
            owner = str(error).split()[-1].split(":")[0]
            return Redis(owner, self.socket.gettimeout() or 1).call(command)


serve(Primary if sys.argv[1] == "sentinel" else Cluster)
