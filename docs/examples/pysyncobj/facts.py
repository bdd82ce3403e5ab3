"""The adapter. PySyncObj has no hooks, so this reads its private fields around each step of its one thread.

faultline ignores a fact that repeats the state, so the adapter remembers only enough to save time.
"""
# The library has no types.
# mypy: disable-error-code="import, misc"

import json
import os
import zlib
from typing import Any

from pysyncobj import SyncObj
from pysyncobj.transport import TCPTransport

Fact = dict[str, Any]
LEADER = 2
FACTS = open(os.environ.get("ANTITHESIS_SDK_LOCAL_OUTPUT", os.devnull), "ab", buffering=0)


class Told:
    """What this process has announced. It is no field of the object, since a snapshot would contain that."""

    facts: dict[tuple[str, str], Fact] = {}
    entries: dict[int, tuple[bytes, int, int]] = {}
    applied = 1  # the first entry is never applied
    has_recovered = False


def announce(*facts: Fact) -> None:
    if facts:
        FACTS.write("".join(json.dumps(fact) + "\n" for fact in facts).encode())


def announce_state(**fact: Any) -> None:
    key = fact["fact"], fact.get("follower", "")
    if Told.facts.get(key) != fact:
        Told.facts[key] = fact
        announce(fact)


class Watched(SyncObj):
    def field(self, name: str) -> Any:
        return getattr(self, "_SyncObj__" + name)

    def announce_log(self) -> None:
        """Compares from the end, back to the first entry that is as it was told."""
        log, changed = self.field("raftLog"), []
        for place in reversed(range(len(log))):
            if Told.entries.get(log[place][1]) == log[place]:
                break
            changed.append(log[place])
            Told.entries[log[place][1]] = log[place]
        announce(*({"fact": "append", "index": index, "term": term, "digest": zlib.crc32(command), "hidden": index == 1}
                   for command, index, term in reversed(changed)))
        end = log[-1][1] + 1
        if end in Told.entries:
            announce({"fact": "truncate", "from": end})
        while Told.entries.pop(end, None):
            end += 1

    def announce_promises(self) -> None:
        """All that a message may rely on."""
        term = self.field("raftCurrentTerm")
        announce_state(fact="term", term=term)
        if self.field("votedForNodeId"):
            announce_state(fact="vote", term=term, **{"for": self.field("votedForNodeId")})
        self.announce_log()
        if not Told.has_recovered:
            Told.has_recovered = True
            announce({"fact": "recovered"})
        if self.field("raftState") == LEADER:
            announce_state(fact="leader", term=term)

    def announce_step(self) -> None:
        self.announce_promises()
        announce_state(fact="commit", index=self.field("raftCommitIndex"))
        for node, index in self.field("raftMatchIndex").items() if self.field("raftState") == LEADER else ():
            announce_state(fact="match", follower=node.id, index=index, next=self.field("raftNextIndex")[node])
        first, Told.applied = Told.applied + 1, self.field("raftLastApplied")
        announce(*({"fact": "apply", "index": index} for index in range(first, Told.applied + 1)))

    def _SyncObj__loadDumpFile(self, clearJournal: bool) -> None:
        super()._SyncObj__loadDumpFile(clearJournal)
        Told.applied = self.field("raftLastApplied")
        if Told.applied > 1:  # the log now begins with the snapshot's last two entries
            announce_state(fact="term", term=self.field("raftCurrentTerm"))
            announce({"fact": "snapshot", "index": Told.applied, "term": self.field("raftLog")[1][2]})
            Told.entries = {entry[1]: entry for entry in self.field("raftLog")[:2]}
            if clearJournal:
                announce({"fact": "truncate", "from": Told.applied + 1})

    def _SyncObj__applyLogEntries(self) -> bool:
        """Each tick comes here, after an election's timeout and a leader's commits."""
        result: bool = super()._SyncObj__applyLogEntries()
        if not self.field("needLoadDumpFile"):
            self.announce_step()
        return result

    def _SyncObj__onMessageReceived(self, node: Any, message: Fact) -> None:
        super()._SyncObj__onMessageReceived(node, message)
        self.announce_step()


class WatchedTransport(TCPTransport):
    def send(self, node: Any, message: Fact) -> Any:
        self._syncObj.announce_promises()
        return super().send(node, message)
