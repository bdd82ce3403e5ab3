"""Transactions over lists, by simple queries: https://www.postgresql.org/docs/15/protocol-flow.html"""
import struct

from client import Session
from model_client import Refused, Step, serve

PROTOCOL_3 = 3 << 16
APPEND = "insert into lists values (%d, '%d') on conflict (key) do update set list = lists.list || ' ' || excluded.list"


class Postgres(Session):
    port = 5432

    def __init__(self, address: str, timeout: float) -> None:
        super().__init__(address, timeout)
        self.exchange(b"", struct.pack("!i", PROTOCOL_3) + b"user\0node\0database\0postgres\0\0")

    def exchange(self, kind: bytes, body: bytes) -> bytes:
        """Returns the first column of the last row, if there is one."""
        self.socket.sendall(kind + struct.pack("!i", len(body) + 4) + body)
        column, error = b"", {}
        while kind != b"Z":  # ready for the next query
            kind, size = struct.unpack("!ci", self.receive(5))
            body = self.receive(size - 4)
            if kind == b"D":
                column = body[6:]
            elif kind == b"E":
                error = {field[:1]: field[1:] for field in body.decode().split("\0")}
                if error["V"] != "ERROR":
                    raise OSError(error["M"])
        if error:
            # Class 40 is a rollback: https://www.postgresql.org/docs/15/errcodes-appendix.html
            raise (Refused if error["C"].startswith("40") else OSError)(error["M"])
        return column

    def query(self, text: str) -> bytes:
        return self.exchange(b"Q", text.encode() + b"\0")

    def perform(self, function: str, key: int, value: int) -> Step:
        if function == "append":
            self.query(APPEND % (key, value))
            return [function, key, value]
        return [function, key, [int(word) for word in self.query(f"select list from lists where key = {key}").split()]]

    def txn(self, steps: list[Step]) -> list[Step]:
        self.query("begin")
        try:
            results = [self.perform(*step) for step in steps]
        except Refused:
            self.query("rollback")
            raise
        self.query("commit")
        return results


serve(Postgres)
