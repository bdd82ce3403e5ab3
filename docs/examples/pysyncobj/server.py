"""A key-value store on PySyncObj. A client sends the line "write KEY VALUE" or "read KEY", and gets "+VALUE" or
"-ERROR". Reads go through the log too.

    server.py ADDRESS PEER,PEER ENTRIES_BETWEEN_SNAPSHOTS
"""
# The library has no types.
# mypy: disable-error-code="import, misc"

import socketserver
import sys

from facts import Watched, WatchedTransport
from pysyncobj import SyncObjConf, SyncObjException, replicated

RAFT_PORT, CLIENT_PORT = 8300, 8400


class Store(Watched):
    def __init__(self, address: str, peers: list[str], entries: int) -> None:
        config = SyncObjConf(journalFile="journal", fullDumpFile="dump", logCompactionMinEntries=entries,
                             useFork=False, connectionRetryTime=0.5)
        super().__init__(f"{address}:{RAFT_PORT}", [f"{peer}:{RAFT_PORT}" for peer in peers], config,
                         transportClass=WatchedTransport)

    @replicated
    def execute(self, words: list[str]) -> str:
        # A snapshot has the fields that appear after __init__, which has already started the library's thread.
        values: dict[str, str] = self.__dict__.setdefault("values", {})
        if words[0] == "read":
            return values.get(words[1], "")
        values[words[1]] = words[2]
        return ""


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        for line in self.rfile:
            if not line.endswith(b"\n"):
                return
            try:
                reply = "+" + store.execute(line.decode().split(), sync=True, timeout=1)
            except SyncObjException as error:
                reply = f"-error {error.errorCode}"
            self.wfile.write(reply.encode() + b"\n")


store = Store(sys.argv[1], sys.argv[2].split(","), int(sys.argv[3]))
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer((sys.argv[1], CLIENT_PORT), Handler).serve_forever()
