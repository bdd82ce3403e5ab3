"""Records with a length and a checksum, for files and connections alike."""
import marshal
from binascii import crc32

PORT = 7000
HEADER = 8


def pack(record):
    body = marshal.dumps(record)
    return len(body).to_bytes(4, "big") + crc32(body).to_bytes(4, "big") + body


def unpack(data):
    """The intact records at the start of the data, and the number of their bytes."""
    records, at = [], 0
    while True:
        size = int.from_bytes(data[at:at + 4], "big")
        body = data[at + HEADER:at + HEADER + size]
        if size == 0 or len(body) < size or crc32(body).to_bytes(4, "big") != data[at + 4:at + HEADER]:
            return records, at
        records.append(marshal.loads(body))
        at += HEADER + size
