"""etcd's v3 API, through its JSON gateway: https://etcd.io/docs/v3.4/dev-guide/api_grpc_gateway/"""
import json
from base64 import b64decode, b64encode

from client import Session, serve


class Etcd(Session):
    port = 2379

    def post(self, method: str, **fields: bytes) -> bytes:
        body = json.dumps({name: b64encode(data).decode() for name, data in fields.items()})
        head = f"POST /v3/kv/{method} HTTP/1.1\r\nHost: etcd\r\nContent-Length: {len(body)}\r\n\r\n"
        self.socket.sendall((head + body).encode())
        status = self.receive_line()
        if status.split()[1] != "200":
            raise OSError(status)
        headers = dict(line.split(":", 1) for line in iter(self.receive_line, ""))
        if "Content-Length" in headers:
            return self.receive(int(headers["Content-Length"]))
        return b"".join(iter(self.receive_chunk, b""))

    def receive_chunk(self) -> bytes:
        chunk = self.receive(int(self.receive_line(), 16))
        while self.receive_line():  # trailers follow the last chunk
            pass
        return chunk

    def read(self, key: int) -> bytes | None:
        found = json.loads(self.post("range", key=b"%d" % key)).get("kvs")
        return b64decode(found[0].get("value", "")) if found else None

    def write(self, key: int, value: bytes) -> None:
        self.post("put", key=b"%d" % key, value=value)


serve(Etcd)
