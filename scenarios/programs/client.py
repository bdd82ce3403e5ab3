"""The loop of a client: an operation comes as a line of JSON, and its result goes back as one.

Each run starts all of its clients anew. The modules `json` and `socket` take three times as long to load as CPython
itself, so this file uses their parts in C.
"""
import _json
import _socket
import io
import sys

NEVER_WRITTEN = 0


class JsonSettings:
    strict = True
    object_hook = object_pairs_hook = None
    parse_int = int
    parse_float = parse_constant = float


class Stream(io.RawIOBase):
    """Like socket.SocketIO. Its calls return None if a socket without blocking is not ready."""

    def __init__(self, socket: _socket.socket) -> None:
        self.socket = socket

    def readinto(self, buffer: memoryview) -> int | None:  # type: ignore[override]
        try:
            return self.socket.recv_into(buffer)
        except BlockingIOError:
            return None

    def write(self, data: bytes) -> int | None:  # type: ignore[override]
        try:
            return self.socket.send(data)
        except BlockingIOError:
            return None

    def readable(self) -> bool:
        return True

    def writable(self) -> bool:
        return True


class Socket(_socket.socket):
    def makefile(self, mode: str = "r", encoding: str | None = None,
                 newline: str | None = None) -> io.BufferedRWPair | io.TextIOWrapper:
        file = io.BufferedRWPair(Stream(self), Stream(self))
        return file if "b" in mode else io.TextIOWrapper(file, encoding, newline=newline)  # type: ignore[arg-type]


class Session:
    """A connection to one node. Any of its `errors` ends it, and the next operation makes a new one.

    For a protocol over TCP, set `port`. For a driver, replace __init__, and add the driver's exceptions to `errors`.
    """

    port = 0
    errors: tuple[type[Exception], ...] = (OSError,)
    has_ended = False

    def __init__(self, address: str, timeout: float) -> None:
        self.socket = Socket()
        self.socket.settimeout(timeout)
        self.socket.connect((address, self.port))
        self.input = io.BufferedReader(Stream(self.socket))

    def read(self, key: int) -> bytes | None:
        raise NotImplementedError

    def write(self, key: int, value: bytes) -> None:
        raise NotImplementedError

    def receive(self, size: int) -> bytes:
        data = self.input.read(size)
        if len(data) < size:
            raise OSError("the server closed the connection")
        return data

    def receive_line(self) -> str:
        line = self.input.readline()
        if not line.endswith(b"\n"):
            raise OSError("the server closed the connection")
        return line.decode().rstrip()


class HttpSession(Session):
    def request(self, method: str, path: str, body: bytes = b"",
                headers: dict[str, str] | None = None) -> tuple[int, bytes]:
        """Returns the status and the body. A status from 500 on is an error."""
        from http import client as http  # it is slow to load, and most clients do without

        fields = {"Host": f"{self.socket.getpeername()[0]}:{self.port}", "Content-Length": len(body), **(headers or {})}
        head = "".join(f"{name}: {value}\r\n" for name, value in fields.items())
        self.socket.sendall(f"{method} {path} HTTP/1.1\r\n{head}\r\n".encode() + body)
        response = http.HTTPResponse(self.socket, method=method)  # type: ignore[arg-type]
        try:
            response.begin()
            answer = response.read()
        except http.HTTPException as error:
            raise OSError(repr(error)) from error
        if response.will_close:
            self.has_ended = True
        if response.status >= 500:
            raise OSError(f"HTTP {response.status}: {answer[:200].decode(errors='replace')}")
        return response.status, answer


def encode(value: int, size: int) -> bytes:
    return (b"%d" % value).ljust(size, b"x")


def decode(data: bytes | None, size: int) -> int | None:
    if data is None:
        return None
    digits = data[:19].rstrip(b"x")
    if digits.isdigit() and data == encode(int(digits), size):
        return int(digits)
    print("damaged value:", data, file=sys.stderr)
    return NEVER_WRITTEN


def serve(connect: type[Session]) -> None:
    session = None
    address = ""
    errors: tuple[type[Exception], ...] = (OSError, *connect.errors)
    scan = _json.make_scanner(JsonSettings)  # type: ignore[arg-type]
    for line in sys.stdin:
        operation, _ = scan(line, 0)
        outcome, more = "fail", ""
        try:
            if session is None or session.has_ended or address != operation["address"]:
                address = operation["address"]
                session = connect(address, operation["timeout"])
            if hasattr(session, "socket") and session.socket.gettimeout() != operation["timeout"]:
                session.socket.settimeout(operation["timeout"])
            if operation["f"] == "read":
                value = decode(session.read(operation["key"]), operation["size"])
                more = f', "value": {"null" if value is None else value}'
            else:
                outcome = "info"  # from here on, the write may take effect whatever the answer is
                session.write(operation["key"], encode(operation["value"], operation["size"]))
            outcome = "ok"
        except errors as error:
            more = ', "error": ' + _json.encode_basestring_ascii(str(error))
            session = None
        print(f'{{"id": {operation["id"]}, "type": "{outcome}"{more}}}', flush=True)
