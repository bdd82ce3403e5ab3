"""ZooKeeper's client protocol. Its records are defined in zookeeper.jute of the server's source."""
from struct import pack, unpack_from

from client import Session, serve

CREATE, GET_DATA, SET_DATA = 1, 4, 5
NO_NODE, NODE_EXISTS = -101, -110
ANY_VERSION = pack(">i", -1)
SESSION_MILLISECONDS = 10_000


def sized(data: bytes) -> bytes:
    return pack(">i", len(data)) + data


OPEN_AND_PERSISTENT = pack(">ii", 1, 31) + sized(b"world") + sized(b"anyone") + pack(">i", 0)


class ZooKeeper(Session):
    port = 2181

    def __init__(self, address: str, timeout: float) -> None:
        super().__init__(address, timeout)
        self.requests = 0
        self.exchange(pack(">iqiq", 0, 0, SESSION_MILLISECONDS, 0) + sized(bytes(16)) + b"\0")

    def exchange(self, record: bytes) -> bytes:
        self.socket.sendall(sized(record))
        return self.receive(int.from_bytes(self.receive(4), "big"))

    def call(self, operation: int, path: str, arguments: bytes) -> bytes | None:
        """None: the node is missing, or exists already."""
        self.requests += 1
        reply = self.exchange(pack(">ii", self.requests, operation) + sized(path.encode()) + arguments)
        _, _, error = unpack_from(">iqi", reply)
        if error not in (0, NO_NODE, NODE_EXISTS):
            raise OSError(f"error {error}")
        return None if error else reply[16:]

    def read(self, key: int) -> bytes | None:
        # Even after `sync` a read may be stale, but not after a write ("ZooKeeper Internals", Consistency Guarantees).
        self.call(SET_DATA, "/", sized(b"") + ANY_VERSION)
        reply = self.call(GET_DATA, f"/{key}", b"\0")
        return None if reply is None else reply[4:4 + int.from_bytes(reply[:4], "big")]

    def write(self, key: int, value: bytes) -> None:
        data = sized(value)
        while not self.call(SET_DATA, f"/{key}", data + ANY_VERSION):
            if self.call(CREATE, f"/{key}", data + OPEN_AND_PERSISTENT):
                return


serve(ZooKeeper)
