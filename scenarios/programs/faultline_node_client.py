"""The HTTP API of `faultline-node --store kv`."""
import json

from client import Session, serve


class Node(Session):
    port = 4318

    def call(self, method: str, key: int, body: bytes) -> bytes:
        head = f"{method} /v1/kv/{key} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {len(body)}\r\n\r\n"
        self.socket.sendall(head.encode() + body)
        status = self.receive_line()
        headers = dict(line.split(":", 1) for line in iter(self.receive_line, ""))
        reply = self.receive(int(headers["Content-Length"]))
        if status.split()[1] != "200":
            raise OSError(reply.decode().rstrip())
        return reply

    def read(self, key: int) -> bytes | None:
        value = json.loads(self.call("GET", key, b""))["value"]
        return None if value is None else b"%d" % value

    def write(self, key: int, value: bytes) -> None:
        self.call("PUT", key, value)


serve(Node)
