"""A key-value store on Raft. Sections are those of Ongaro, "Consensus: Bridging Theory and Practice", 2014.

Each peer has at most one request to answer. `bug` names a planted bug; store.txtpb describes them.
"""
import os
import time

HEARTBEAT = 0.1
LEASE = 0.25
ELECTION_TIMEOUT = 0.4  # to twice as much
BATCH = 64


class Progress:
    """What a candidate or leader knows of a peer in its term."""

    def __init__(self, last):
        self.granted = None
        self.next, self.match = last + 1, 0
        self.heartbeat_at = 0
        self.sent_round = self.round = 0
        self.sent_lease = self.lease = 0


class Raft:
    def __init__(self, address, peers, disk, snapshot_every, bug):
        self.address, self.peers, self.disk, self.snapshot_every, self.bug = address, peers, disk, snapshot_every, bug
        self.commit, self.values = disk.base, dict(disk.base_values)
        self.progress = {}
        self.proposed = []  # (client, key, value), not yet in the log
        self.writes = {}  # index: (client, term)
        self.reads = []  # (client, key, round)
        self.round = 0  # counts reads
        self.become("follower")
        self.hear(None)
        if bug == "replay_commits":
            self.apply(disk.last())

    def step(self):
        """Does what has become due."""
        if self.role != "leader" and time.monotonic() >= self.election_at:
            self.disk.save_term(self.disk.term + 1, self.address)
            self.progress = {peer: Progress(self.disk.last()) for peer in self.peers}
            self.become("candidate")
            self.postpone_election()
        if self.role == "candidate" and self.majority(True, lambda peer: bool(peer.granted)):
            self.become("leader")
            self.proposed.append((None, None, None))  # §6.4: a term begins with an empty entry
        if self.role == "leader":
            self.append_proposed()
            self.advance_commit()
            self.answer_reads()
        else:
            for client, _, _ in self.proposed + self.reads:
                client.send(("moved", self.leader))
            self.proposed, self.reads = [], []
        if self.commit - self.disk.base >= self.snapshot_every:
            self.disk.save_snapshot(self.commit, self.disk.term_at(self.commit), self.values)

    def request_for(self, address):
        """What to ask of an idle peer, if anything."""
        if self.role == "follower":
            return None
        disk, peer, now = self.disk, self.progress[address], time.monotonic()
        sender = (disk.term, self.address)
        if self.role == "candidate":
            return ("vote", *sender, disk.last(), disk.term_at(disk.last())) if peer.granted is None else None
        if peer.match == disk.last() and now < peer.heartbeat_at and not (self.reads and peer.round < self.round):
            return None
        peer.heartbeat_at, peer.sent_round, peer.sent_lease = now + HEARTBEAT, self.round, time.time() + LEASE
        if peer.next <= disk.base:
            return ("snapshot", *sender, disk.base, disk.base_term, disk.base_values)
        previous = peer.next - 1
        return ("append", *sender, previous, disk.term_at(previous), disk.after(previous)[:BATCH], self.commit)

    def on_request(self, link, kind, *arguments):
        if kind == "write":
            self.proposed.append((link, *arguments))
        elif kind == "read":
            self.round += 1
            self.reads.append((link, *arguments, self.round))
        else:
            ok, index = self.on_peer(kind, *arguments)
            link.send((self.disk.term, ok, index))

    def on_peer(self, kind, term, sender, *arguments):
        disrupts = kind == "vote" and time.monotonic() < self.heard_at + ELECTION_TIMEOUT  # §4.2.3
        if term < self.disk.term or disrupts:
            return False, 0
        if self.bug == "term_after_snapshot" and kind == "snapshot":
            self.on_snapshot(*arguments)
        self.see_term(term)
        if kind == "vote":
            return self.on_vote(sender, *arguments), 0
        assert self.role != "leader", "two leaders in one term"
        if self.role == "candidate":
            self.become("follower")
        result = self.on_append(*arguments) if kind == "append" else self.on_snapshot(*arguments)
        self.hear(sender)
        return result

    def on_vote(self, candidate, last, last_term):
        disk = self.disk
        up_to_date = (last_term, last) >= (disk.term_at(disk.last()), disk.last())  # §3.6.1
        if self.bug == "longest_log":
            up_to_date = last >= disk.last()
        if self.bug == "recovered_last_term" and not disk.entries and disk.base == disk.recovered_base:
            up_to_date = (last_term, last) >= (0, disk.last())
        if not up_to_date or disk.vote not in (None, candidate):
            return False
        disk.save_term(disk.term, candidate)
        self.postpone_election()
        return True

    def on_append(self, previous, previous_term, entries, commit):
        if not self.disk.has(previous, previous_term):
            return False, self.commit
        new = [entry for entry in entries if not self.disk.has(*entry[:2])]
        if new:
            assert new[0][0] > self.commit, "the leader replaces a committed entry"
            self.disk.append(new)
            if self.bug != "unsynced_follower":
                self.disk.sync()
        match = previous + len(entries)
        self.apply(min(commit, self.disk.last() if self.bug == "commit_past_match" else match))
        return True, match

    def on_snapshot(self, index, term, values):
        if index > self.commit:
            if self.bug == "snapshot_in_current_term":
                term = self.disk.term
            if self.bug == "snapshot_clears_log":
                self.disk.entries = []
            self.disk.save_snapshot(index, term, values)
            self.commit = index
            if self.bug != "unloaded_snapshot":
                self.values = values
        return True, index

    def on_reply(self, address, request, term, ok, index):
        self.see_term(term)
        kind, asked_in = request[:2]
        if asked_in != self.disk.term and not (self.bug == "late_vote" and kind == "vote" and ok):
            return
        peer = self.progress[address]
        if kind == "vote":
            peer.granted = ok
            return
        peer.round, peer.lease, peer.next = peer.sent_round, peer.sent_lease, index + 1
        if self.bug == "old_heartbeat":
            peer.round = self.round
        if ok:
            peer.match = index

    def append_proposed(self):
        entries = []
        for index, (client, key, value) in enumerate(self.proposed, self.disk.last() + 1):
            entries.append((index, self.disk.term, key, value))
            self.writes[index] = (client, self.disk.term)
        self.proposed = []
        if entries:
            self.disk.append(entries)
            if self.bug == "commit_before_sync":
                self.advance_commit()
            self.disk.sync()

    def advance_commit(self):
        stored = self.majority(self.disk.last(), lambda peer: peer.match)
        if self.bug == "old_term_commit":
            self.apply(stored)
        if stored > self.commit and self.disk.term_at(stored) == self.disk.term:  # §3.6.2
            self.apply(stored)

    def apply(self, commit):
        while self.commit < commit:
            self.commit, term, key, value = self.disk.entry(self.commit + 1)
            self.values[key] = value
            client, proposed_in = self.writes.pop(self.commit, (None, None))
            if client:
                client.send(("ok" if term == proposed_in or self.bug == "reply_by_index" else "moved", None))

    def answer_reads(self):
        """§6.4: the leader must have committed in its term, and a majority must follow it after the read came."""
        if not self.reads or (self.disk.term_at(self.commit) != self.disk.term and self.bug != "early_read"):
            return
        confirmed = self.majority(self.round, lambda peer: peer.round)
        if self.bug == "wall_clock_lease" and time.time() < self.majority(float("inf"), lambda peer: peer.lease):
            confirmed = self.round
        while self.reads and self.reads[0][2] <= confirmed:
            client, key, _ = self.reads.pop(0)
            client.send(("ok", self.values.get(key)))

    def majority(self, own, of_peer):
        """The greatest value that a majority has reached."""
        values = sorted([own, *map(of_peer, self.progress.values())], reverse=True)
        return values[len(values) // 2]

    def see_term(self, term):
        if term > self.disk.term:
            self.disk.save_term(term, None)
            if self.role == "leader":
                self.postpone_election()
                if self.bug == "rollback_on_step_down":
                    del self.disk.entries[self.commit - self.disk.base:]
            if self.bug == "failed_on_step_down":
                for client, _ in self.writes.values():
                    if client:
                        client.send(("moved", None))
                self.writes = {}
            self.become("follower")

    def become(self, role):
        self.role, self.leader = role, None
        print(f"became {role} in term {self.disk.term}", flush=True)

    def hear(self, leader):
        self.leader, self.heard_at = leader, time.monotonic()
        self.postpone_election()

    def postpone_election(self):
        self.election_at = time.monotonic() + ELECTION_TIMEOUT * (1 + os.urandom(1)[0] / 256)
