"""The client of the key-value store."""
from client import Session, serve


class Store(Session):
    port = 8400

    def call(self, command: bytes) -> bytes:
        self.socket.sendall(command + b"\n")
        reply = self.receive_line()
        if reply.startswith("-"):
            raise OSError(reply[1:])
        return reply[1:].encode()

    def read(self, key: int) -> bytes | None:
        return self.call(b"read %d" % key) or None

    def write(self, key: int, value: bytes) -> None:
        self.call(b"write %d %s" % (key, value))


serve(Store)
