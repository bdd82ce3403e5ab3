"""The adapter. PySyncObj has no hooks, so this reads its private fields around each step of its one thread.

faultline ignores a fact that repeats the state, so the adapter remembers only enough to save time.
"""
import json
import os
import zlib
from typing import Any

from pysyncobj import SyncObj

LEADER = 2
FACTS = open(os.environ.get("ANTITHESIS_SDK_LOCAL_OUTPUT", os.devnull), "ab", buffering=0)


class Told:
    """What this process has announced. It is no field of the object, since a snapshot would contain that."""

    state: list[dict[str, Any]] = []
    entries: dict[int, tuple[bytes, int, int]] = {}
    applied = 0
    has_recovered = False


def announce(facts: list[dict[str, Any]]) -> None:
    if facts:
        FACTS.write("".join(json.dumps(fact) + "\n" for fact in facts).encode())


class Watched(SyncObj):
    def field(self, name: str) -> Any:
        return getattr(self, "_SyncObj__" + name)

    def log_changes(self) -> list[dict[str, Any]]:
        """Compares from the end, back to the first entry that is as it was told."""
        log, changed = self.field("raftLog"), []
        for place in reversed(range(len(log))):
            if Told.entries.get(log[place][1]) == log[place]:
                break
            changed.append(log[place])
        end = log[-1][1] + 1
        cut = [{"fact": "truncate", "from": end}] if end in Told.entries else []
        while Told.entries.pop(end, None):
            end += 1
        Told.entries.update((entry[1], entry) for entry in changed)
        return [{"fact": "append", "index": index, "term": term, "digest": zlib.crc32(command), "hidden": index == 1}
                for command, index, term in reversed(changed)] + cut

    def announce_changes(self) -> None:
        term, vote = self.field("raftCurrentTerm"), self.field("votedForNodeId")
        before = [{"fact": "term", "term": term}] + ([{"fact": "vote", "term": term, "for": vote}] if vote else [])
        after = [{"fact": "commit", "index": self.field("raftCommitIndex")}]
        if self.field("raftState") == LEADER:
            after[:0] = [{"fact": "leader", "term": term}]
            after += [{"fact": "match", "follower": node.id, "index": index, "next": self.field("raftNextIndex")[node]}
                      for node, index in self.field("raftMatchIndex").items()]
        told, Told.state = Told.state, before + after
        changes = [fact for fact in before if fact not in told] + self.log_changes()
        if not Told.has_recovered:
            Told.has_recovered = True
            changes.append({"fact": "recovered"})
        changes += [fact for fact in after if fact not in told]
        applied, Told.applied = max(Told.applied, 1), self.field("raftLastApplied")
        announce(changes + [{"fact": "apply", "index": index} for index in range(applied + 1, Told.applied + 1)])

    def _SyncObj__loadDumpFile(self, clearJournal: bool) -> None:
        super()._SyncObj__loadDumpFile(clearJournal)
        _, index, term = self.field("raftLog")[1]  # a log that begins at a snapshot has its last two entries
        Told.applied = index
        Told.entries = {entry[1]: entry for entry in self.field("raftLog")[:2]}
        announce([{"fact": "term", "term": self.field("raftCurrentTerm")},
                  {"fact": "snapshot", "index": index, "term": term}, {"fact": "truncate", "from": index + 1}]
                 [:3 if Told.has_recovered else 2])

    def _SyncObj__applyLogEntries(self) -> bool:
        """Each tick comes here, after an election's timeout and a leader's commits."""
        result: bool = super()._SyncObj__applyLogEntries()
        if not self.field("needLoadDumpFile"):
            self.announce_changes()
        return result

    def _SyncObj__sendAppendEntries(self) -> None:
        self.announce_changes()
        super()._SyncObj__sendAppendEntries()

    def _SyncObj__onMessageReceived(self, node: Any, message: dict[str, Any]) -> None:
        super()._SyncObj__onMessageReceived(node, message)
        self.announce_changes()
