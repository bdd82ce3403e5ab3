"""The least of HTTP/1.1 and of gRPC that can write a key.

The load generator shares its processors with the servers, so a client library's cost would count against them.
`put` sends a write, and `finished` returns the start time and success of each write whose answer has arrived.
"""

import re
import socket
import struct
import time

from cluster import LOOPBACK
from common import field


class Connection:
    def __init__(self, port):
        self.socket = socket.create_connection((LOOPBACK, port))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.output = b""

    def receive(self):
        received = self.socket.recv(65536)
        assert received, "the server has closed a connection"
        self.input += received

    def flush(self):
        if self.output:
            self.socket.sendall(self.output)
            self.output = b""


class Http(Connection):
    HEADER = re.compile(rb"HTTP/1.1 (\d+).*?Content-Length: (\d+).*?\r\n\r\n", re.DOTALL)

    def put(self, key, value):
        self.start = time.monotonic()
        self.output = b"PUT /v1/kv/%b HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n%b" % (key, len(value), value)

    def finished(self):
        header = self.HEADER.match(self.input)
        if not header or len(self.input) < header.end() + int(header[2]):
            return []
        self.input = b""
        return [(self.start, header[1] == b"200")]


DATA, HEADERS, RESET, SETTINGS, PING, GO_AWAY, WINDOW_UPDATE = 0, 1, 3, 4, 6, 7, 8  # RFC 9113, §6
END_STREAM, ACK, END_HEADERS = 1, 1, 4
FRAME = struct.Struct(">IBI")  # length and type, flags, stream


class Grpc(Connection):
    FIELDS = {b":method": b"POST", b":scheme": b"http", b":path": b"/etcdserverpb.KV/Put", b":authority": b"a",
              b"content-type": b"application/grpc", b"te": b"trailers"}
    # The first request adds its fields to the server's table, and later ones refer to them (RFC 7541, §6.2.1 and §6.1).
    LITERAL = b"".join(b"\x40%c%b%c%b" % (len(name), name, len(value), value) for name, value in FIELDS.items())
    INDEXED = bytes(0x80 | 62 + age for age in reversed(range(len(FIELDS))))

    def __init__(self, port):
        super().__init__(port)
        self.stream, self.starts, self.answered = 1, {}, set()
        self.output = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
        self.send(SETTINGS, 0, 0)
        self.send(WINDOW_UPDATE, 0, 0, struct.pack(">I", 1 << 30))

    def send(self, kind, flags, stream, content=b""):
        self.output += FRAME.pack(len(content) << 8 | kind, flags, stream) + content

    def put(self, key, value):
        self.starts[self.stream] = time.monotonic()
        message = field(1, key) + field(2, value)
        self.send(HEADERS, END_HEADERS, self.stream, self.LITERAL if self.stream == 1 else self.INDEXED)
        self.send(DATA, END_STREAM, self.stream, struct.pack(">BI", 0, len(message)) + message)
        self.stream += 2

    def finished(self):
        writes = []
        while len(self.input) >= FRAME.size:
            first, flags, stream = FRAME.unpack_from(self.input)
            end, kind = FRAME.size + (first >> 8), first & 255
            if len(self.input) < end:
                break
            content, self.input = self.input[FRAME.size:end], self.input[end:]
            assert kind != GO_AWAY and not (kind == RESET and stream in self.starts), content
            if kind == DATA:  # a call that fails has no message
                self.answered.add(stream)
            elif kind == HEADERS and flags & END_STREAM:
                writes.append((self.starts.pop(stream), stream in self.answered))
                self.answered.discard(stream)
            elif kind in (SETTINGS, PING) and not flags & ACK:
                self.send(kind, ACK, 0, content if kind == PING else b"")
        return writes
