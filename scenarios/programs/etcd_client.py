"""etcd's v3 API, through its JSON gateway: https://etcd.io/docs/v3.4/dev-guide/api_grpc_gateway/"""
import json
from base64 import b64decode, b64encode

from client import Session, serve


class Etcd(Session):
    port = 2379

    def post(self, method: str, **fields: int) -> bytes:
        body = json.dumps({name: b64encode(b"%d" % number).decode() for name, number in fields.items()})
        head = f"POST /v3/kv/{method} HTTP/1.1\r\nHost: etcd\r\nContent-Length: {len(body)}\r\n\r\n"
        self.socket.sendall((head + body).encode())
        status = self.receive_line()
        if status.split()[1] != "200":
            raise OSError(status)
        headers = dict(line.split(":", 1) for line in iter(self.receive_line, ""))
        return self.receive(int(headers["Content-Length"]))

    def read(self, key: int) -> int | None:
        found = json.loads(self.post("range", key=key)).get("kvs")
        return int(b64decode(found[0]["value"])) if found else None

    def write(self, key: int, value: int) -> None:
        self.post("put", key=key, value=value)


serve(Etcd)
