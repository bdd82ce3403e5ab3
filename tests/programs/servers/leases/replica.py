"""A key-value store with a primary and backups, in the manner of Kafka's in-sync replicas.

    replica.py BUG ADDRESS COORDINATOR REPLICA...

A write commits when all members of the view have synced it, so any member can become the next primary.
The primary answers reads alone while its lease lasts. It asks the coordinator to remove silent members, and to add
backups that have caught up. `bug` names a planted bug; leases.txtpb describes them.
"""
import _socket  # starts faster than `socket`
import os
import select
import sys
import time

from channel import Channel
from log import Entry, Log
from view import COORDINATOR_PORT, HEARTBEAT, LEASE, Proposal, View
from wire import PORT, pack, unpack

REMOVE_AFTER = 1.0
REPLY_TIMEOUT = 1.5
BATCH = 16


class Backup:
    """The primary's knowledge of a peer. A peer has at most one request to answer."""

    def __init__(self, address: str, sent: int) -> None:
        self.address = address
        self.sent = sent  # the next request continues after this index
        self.stored: int | None = None
        self.heard_at = time.monotonic()
        self.channel: Channel | None = None
        self.asked_at, self.busy = 0.0, False


class Primary:
    """The state of one epoch's primary."""

    def __init__(self, peers: list[str], last: int) -> None:
        self.start = last + 1  # the index of the epoch's first entry
        self.lease_ends = 0.0
        self.backups = [Backup(peer, last) for peer in peers]
        self.proposal: Proposal | None = None
        self.unlogged: list[Entry] = []
        self.waiting: dict[int, Channel] = {}  # index: client


class Replica:
    def __init__(self, bug: str, address: str, coordinator: str, peers: list[str]) -> None:
        self.bug, self.address, self.coordinator, self.peers = bug, address, coordinator, peers
        self.process = os.urandom(8)  # a restarted primary must not continue its epoch
        self.log = Log()
        # A replica counts for an epoch only once it has the epoch's first entry. The log is therefore fence enough.
        self.epoch = self.log.epoch_at(self.log.last())
        self.view: View = (0, 0, None, b"", [])
        self.primary: Primary | None = None
        self.commit = 0
        self.values: dict[int | None, str | None] = {}
        self.heartbeat_at = 0.0
        self.callers: list[Channel] = []
        self.control = _socket.socket(_socket.AF_INET, _socket.SOCK_DGRAM)
        self.control.bind((address, COORDINATOR_PORT))
        self.listener = _socket.socket()
        self.listener.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
        self.listener.bind((address, PORT))
        self.listener.listen()
        print("became backup at the start", flush=True)

    def run(self) -> None:
        while True:
            if self.primary:
                self.lead(self.primary)
            now = time.monotonic()
            if now >= self.heartbeat_at:
                heartbeat = (self.process, now, self.primary and self.primary.proposal)
                self.control.sendto(pack(heartbeat), (self.coordinator, COORDINATOR_PORT))
                self.heartbeat_at = now + HEARTBEAT
            self.receive(self.heartbeat_at - now)

    def receive(self, timeout: float) -> None:
        self.callers = [channel for channel in self.callers if not channel.closed]
        backups = self.primary.backups if self.primary else []
        asked = {backup.channel: backup for backup in backups if backup.channel and not backup.channel.closed}
        channels = [*asked, *self.callers]
        sending = [channel for channel in channels if channel.unsent]
        readable, writable, _ = select.select([self.control, self.listener, *channels], sending, [], timeout)
        for channel in writable:
            channel.push()
        if self.control in readable:
            for record in unpack(self.control.recv(4096))[0]:
                self.on_view(*record)
        if self.listener in readable:
            self.callers.append(Channel(_socket.socket(fileno=self.listener._accept()[0])))
        for channel in channels:
            for record in channel.take() if channel in readable else []:
                if channel in asked:
                    self.on_appended(asked[channel], *record)
                else:
                    {"read": self.on_read, "write": self.on_write, "append": self.on_append}[record[0]](
                        channel, *record[1:])

    def on_view(self, process: bytes, sent_at: float, view: View) -> None:
        version, epoch, _, primary_process, _ = view
        if process != self.process or version < self.view[0] or epoch < self.epoch:
            return
        if self.primary and version > self.view[0]:
            self.primary.proposal = None
        self.view = view
        if primary_process != self.process:
            return self.follow(epoch)
        if epoch > self.epoch:
            self.resign()
            self.epoch, self.primary = epoch, Primary(self.peers, self.log.last())
            self.primary.unlogged.append((epoch, None, None))
            print(f"became primary in epoch {epoch}", flush=True)
        if self.primary:
            # The coordinator counts the lease from a later moment, when it received the heartbeat.
            self.primary.lease_ends = max(self.primary.lease_ends, sent_at + LEASE)

    def on_read(self, client: Channel, key: int) -> None:
        if self.primary and self.has_lease() and self.commit >= self.primary.start:
            return client.put("ok", self.values.get(key))
        self.redirect(client)

    def on_write(self, client: Channel, key: int, value: str) -> None:
        if not self.primary or not self.has_lease():
            return self.redirect(client)
        self.primary.unlogged.append((self.epoch, key, value))
        self.primary.waiting[self.log.last() + len(self.primary.unlogged)] = client

    def lead(self, primary: Primary) -> None:
        if primary.unlogged:
            self.log.append(primary.unlogged)
            primary.unlogged = []
        if self.has_lease():
            self.advance_commit(primary)
            self.review_members(primary)
        for backup in primary.backups:
            self.replicate(backup)

    def replicate(self, backup: Backup) -> None:
        now = time.monotonic()
        if backup.channel and backup.busy and now >= backup.asked_at + REPLY_TIMEOUT:
            backup.channel.close()
        due = now >= backup.asked_at + HEARTBEAT
        if not backup.channel or backup.channel.closed:
            if not due:
                return
            backup.channel = Channel(_socket.socket())
            backup.channel.socket.connect_ex((backup.address, PORT))
        elif backup.busy or (backup.stored == self.log.last() and not due):
            return
        backup.asked_at, backup.busy = now, True
        entries = self.log.entries[backup.sent:backup.sent + BATCH]
        backup.channel.put("append", self.epoch, backup.sent, self.log.epoch_at(backup.sent), entries, self.commit)

    def on_append(self, caller: Channel, epoch: int, index: int, epoch_there: int, entries: list[Entry],
                  commit: int) -> None:
        if epoch < self.epoch:
            return caller.put(self.epoch, False, 0)
        self.follow(epoch)
        log = self.log
        if index > log.last():
            return caller.put(epoch, False, log.last())
        if log.epoch_at(index) != epoch_there:
            return caller.put(epoch, False, sum(entry[0] < log.epoch_at(index) for entry in log.entries))
        while entries and index < log.last() and log.epoch_at(index + 1) == entries[0][0]:
            index, entries = index + 1, entries[1:]
        if entries:
            assert index >= self.commit, "the primary replaces a committed entry"
            log.cut_after(index)
            log.append(entries)
            index = log.last()
        self.apply(min(commit, index))
        caller.put(epoch, True, index)

    def on_appended(self, backup: Backup, epoch: int, ok: bool, index: int) -> None:
        self.follow(epoch)
        backup.heard_at, backup.busy = time.monotonic(), False
        backup.sent, backup.stored = index, index if ok else None

    def advance_commit(self, primary: Primary) -> None:
        # The coordinator may or may not have accepted a proposal, so the members of both lists count.
        members = self.view[4]
        if primary.proposal:
            members = primary.proposal[1] + ([] if self.bug == "early_removal" else members)
        stored = min([self.log.last(), *(each.stored or 0 for each in primary.backups if each.address in members)])
        if stored < primary.start:
            return
        self.apply(stored)
        for index in [index for index in primary.waiting if index <= stored]:
            primary.waiting.pop(index).put("ok", None)

    def review_members(self, primary: Primary) -> None:
        if primary.proposal:
            return
        # A new primary's commit index may be below that of its predecessor, but the epoch's start is not.
        needed = self.commit if self.bug == "early_join" else max(self.commit, primary.start)
        members, now = [self.address], time.monotonic()
        for backup in primary.backups:
            caught_up = backup.stored is not None and backup.stored >= needed
            if now < backup.heard_at + REMOVE_AFTER and (caught_up or backup.address in self.view[4]):
                members.append(backup.address)
        if set(members) != set(self.view[4]):
            primary.proposal, self.heartbeat_at = (self.view[0], members), now
            print(f"proposing {len(members)} members instead of {len(self.view[4])}", flush=True)

    def apply(self, commit: int) -> None:
        for _, key, value in self.log.entries[self.commit:commit]:
            self.values[key] = value
        self.commit = max(self.commit, commit)

    def follow(self, epoch: int) -> None:
        if epoch <= self.epoch:
            return
        self.resign()
        self.epoch = epoch
        if self.bug == "cut_at_new_epoch":
            self.log.cut_after(self.commit)
        print(f"became backup in epoch {epoch}", flush=True)

    def resign(self) -> None:
        """A waiting write may still commit, so its client gets no answer."""
        if not self.primary:
            return
        for channel in [*self.primary.waiting.values(), *(backup.channel for backup in self.primary.backups)]:
            if channel:
                channel.close()
        self.primary = None

    def redirect(self, client: Channel) -> None:
        client.put("moved", None if self.view[2] == self.address else self.view[2])

    def has_lease(self) -> bool:
        return self.primary is not None and time.monotonic() < self.primary.lease_ends


def main(bug: str, address: str, coordinator: str, *replicas: str) -> None:
    try:
        Replica(bug, address, coordinator, [peer for peer in replicas if peer != address]).run()
    except OSError as error:
        sys.exit(f"stopping: {error}")


main(*sys.argv[1:])
