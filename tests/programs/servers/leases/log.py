"""A replica's log, in memory and in the file `log`. Each change is durable when its method returns."""
import os

from wire import HEADER, pack, unpack

Entry = tuple[int, int | None, str | None]  # (epoch, key, value)


class Log:
    """The first entry has the index 1."""

    def __init__(self) -> None:
        self.file = os.open("log", os.O_RDWR | os.O_CREAT | os.O_APPEND, 0o644)
        data = os.read(self.file, os.fstat(self.file).st_size)
        records, intact = unpack(data)
        self.entries: list[Entry] = records
        self.ends = [0]  # the file's size after each entry
        for _ in records:
            self.ends.append(self.ends[-1] + record_size(data, self.ends[-1]))
        # A power failure may have torn the last record, and a kill may have left records only in the page cache.
        os.ftruncate(self.file, intact)
        os.fsync(self.file)
        folder = os.open(".", os.O_RDONLY)
        os.fsync(folder)
        os.close(folder)

    def last(self) -> int:
        return len(self.entries)

    def epoch_at(self, index: int) -> int:
        return self.entries[index - 1][0] if index else 0

    def append(self, entries: list[Entry]) -> None:
        data = b""
        for record in map(pack, entries):
            data += record
            self.ends.append(self.ends[-1] + len(record))
        while data:
            data = data[os.write(self.file, data):]
        os.fdatasync(self.file)
        self.entries += entries

    def cut_after(self, index: int) -> None:
        if index < self.last():
            os.ftruncate(self.file, self.ends[index])
            os.fsync(self.file)
            del self.entries[index:], self.ends[index + 1:]


def record_size(data: bytes, start: int) -> int:
    return HEADER + int.from_bytes(data[start:start + 4], "big")
