"""A JetStream stream with a subject for each key: https://docs.nats.io/reference/reference-protocols

Each client has the arguments NAME SERVER...
"""
import json
import sys
from base64 import b64decode
from itertools import count
from typing import Any

from client import Session, serve

STREAM = {"name": "store", "subjects": ["key.*"], "storage": "file", "num_replicas": min(len(sys.argv) - 2, 5)}
NO_MESSAGE, NO_STREAM = 10037, 10059
inboxes = (f"_INBOX.{sys.argv[1]}.{number}" for number in count())


class JetStream(Session):
    port = 4222
    stream_exists = False

    def __init__(self, address: str, timeout: float) -> None:
        super().__init__(address, timeout)
        self.socket.sendall(f'CONNECT {{"verbose":false}}\r\nSUB _INBOX.{sys.argv[1]}.* 1\r\n'.encode())
        if not JetStream.stream_exists:
            self.request("$JS.API.STREAM.CREATE.store", json.dumps(STREAM))
            JetStream.stream_exists = True

    def request(self, subject: str, body: str) -> Any:
        inbox = next(inboxes)
        self.socket.sendall(f"PUB {subject} {inbox} {len(body)}\r\n{body}\r\n".encode())
        while not (line := self.receive_line()).startswith(f"MSG {inbox} "):
            if line == "PING":
                self.socket.sendall(b"PONG\r\n")
        reply = json.loads(self.receive(int(line.split()[-1]) + 2))
        if "error" in reply and reply["error"].get("err_code") != NO_MESSAGE:
            if reply["error"].get("err_code") == NO_STREAM:
                JetStream.stream_exists = False  # the next session creates it again, and then finds it empty
            raise OSError(reply["error"].get("description"))
        return reply

    def read(self, key: int) -> bytes | None:
        query = json.dumps({"last_by_subj": f"key.{key}"})
        message = self.request("$JS.API.STREAM.MSG.GET.store", query).get("message")
        return b64decode(message.get("data", "")) if message else None

    def write(self, key: int, value: bytes) -> None:
        self.request(f"key.{key}", value.decode())


serve(JetStream)
