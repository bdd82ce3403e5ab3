"""A TCP connection that carries records, and never blocks."""
import _socket  # starts faster than `socket`

from wire import pack, unpack


class Channel:
    def __init__(self, socket: _socket.socket) -> None:
        socket.setblocking(False)
        self.socket = socket
        self.received = self.unsent = b""
        self.closed = False

    def fileno(self) -> int:
        return self.socket.fileno()

    def put(self, *record: object) -> None:
        self.unsent += pack(record)
        self.push()

    def push(self) -> None:
        try:
            sent = self.socket.send(self.unsent)
        except BlockingIOError:
            return
        except OSError:
            return self.close()
        self.unsent = self.unsent[sent:]

    def take(self) -> list[tuple]:
        """The records that have arrived. Call it only if the socket is readable."""
        try:
            more = self.socket.recv(1 << 16)
        except OSError:
            more = b""
        if not more:
            self.close()
            return []
        records, size = unpack(self.received + more)
        self.received = (self.received + more)[size:]
        return records

    def close(self) -> None:
        self.closed = True
        self.socket.close()
