"""The loop of a client: an operation comes as a line of JSON, and its result goes back as one."""
import json
import socket
import sys

NEVER_WRITTEN = 0


class Session:
    """A connection to one node. Any of its `errors` ends it, and the next operation makes a new one.

    For a protocol over TCP, set `port`. For a driver, replace __init__, and add the driver's exceptions to `errors`.
    """

    port = 0
    errors: tuple[type[Exception], ...] = (OSError,)
    has_ended = False

    def __init__(self, address: str, timeout: float) -> None:
        self.socket = socket.socket()
        self.socket.settimeout(timeout)
        self.socket.connect((address, self.port))
        self.input = self.socket.makefile("rb")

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
        response = http.HTTPResponse(self.socket, method=method)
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
    for line in sys.stdin:
        operation = json.loads(line)
        result = {"id": operation["id"], "type": "fail"}
        try:
            if session is None or session.has_ended or address != operation["address"]:
                address = operation["address"]
                session = connect(address, operation["timeout"])
            if hasattr(session, "socket"):
                session.socket.settimeout(operation["timeout"])
            if operation["f"] == "read":
                result["value"] = decode(session.read(operation["key"]), operation["size"])
            else:
                result["type"] = "info"  # from here on, the write may take effect whatever the answer is
                session.write(operation["key"], encode(operation["value"], operation["size"]))
            result["type"] = "ok"
        except errors as error:
            result["error"] = str(error)
            session = None
        print(json.dumps(result), flush=True)
