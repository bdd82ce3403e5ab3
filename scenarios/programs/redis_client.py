"""Redis behind Sentinel: https://redis.io/docs/latest/develop/reference/sentinel-clients/"""
from client import Session, serve


class Connection(Session):
    def call(self, command: str) -> list[str]:
        self.socket.sendall(f"{command}\r\n".encode())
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


class Sentinel(Connection):
    port = 26379


class Primary(Connection):
    port = 6379

    def __init__(self, sentinel: str, timeout: float) -> None:
        address, _ = Sentinel(sentinel, timeout).call("SENTINEL get-master-addr-by-name store")
        super().__init__(address, timeout)
        if self.call("ROLE")[0] != "master":
            raise OSError(f"{address} is not the primary")

    def read(self, key: int) -> int | None:
        found = self.call(f"GET {key}")
        return int(found[0]) if found else None

    def write(self, key: int, value: int) -> None:
        self.call(f"SET {key} {value}")


serve(Primary)
