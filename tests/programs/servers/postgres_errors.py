"""The PostgreSQL client reports a failure only for an error that proves a rollback."""
import importlib
import io
import struct
import sys
from pathlib import Path
from unittest import mock

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "scenarios/programs"))
sys.stdin = io.StringIO()  # the client serves its input when it is imported
postgres = importlib.import_module("postgres_client")


def error_of_commit(code):
    fields = b"VERROR\0C" + code + b"\0Mtext\0\0"
    session = postgres.Postgres.__new__(postgres.Postgres)
    session.socket = mock.Mock()
    session.input = io.BytesIO(b"E" + struct.pack("!i", len(fields) + 4) + fields + b"Z\0\0\0\5I")
    try:
        session.query("commit")
    except OSError as error:
        return type(error)
    return None


for rollback in (b"40001", b"40P01"):
    assert error_of_commit(rollback) is postgres.Refused, rollback
for unknown in (b"40003", b"08007", b"57014"):
    assert error_of_commit(unknown) is OSError, unknown
