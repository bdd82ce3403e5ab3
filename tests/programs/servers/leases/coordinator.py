"""Keeps the view, and grants the primary its lease. It replaces a primary only after that lease has ended.

    coordinator.py BUG ADDRESS REPLICA...

Each replica sends a heartbeat by UDP, and gets the view in reply. `bug` names a planted bug; leases.txtpb has them.
"""
import _socket  # starts faster than `socket`
import os
import select
import sys
import time

from view import COORDINATOR_PORT, HEARTBEAT, LEASE, Proposal, View
from wire import pack, unpack

LEASE_WITH_MARGIN = LEASE * 1.25  # the clocks may run at different rates
SILENT_AFTER = 3 * HEARTBEAT


class Coordinator:
    def __init__(self, bug: str, address: str, replicas: list[str]) -> None:
        self.bug = bug
        self.view: View = (0, 0, None, b"", replicas)
        if os.path.exists("view"):
            with open("view", "rb", buffering=0) as file:
                self.view = unpack(file.read())[0][0]
        self.folder = os.open(".", os.O_RDONLY)
        os.fsync(self.folder)  # a killed process may have left its rename unsynced
        self.heard: dict[str, tuple[float, bytes]] = {}  # replica: (when, its process)
        # The previous process may have granted a lease just before it ended.
        may_be_leased = self.view[2] is not None and bug != "forgotten_lease"
        self.lease_ends = time.monotonic() + (LEASE_WITH_MARGIN if may_be_leased else SILENT_AFTER)
        self.socket = _socket.socket(_socket.AF_INET, _socket.SOCK_DGRAM)
        self.socket.bind((address, COORDINATOR_PORT))

    def run(self) -> None:
        while True:
            if select.select([self.socket], [], [], HEARTBEAT)[0]:
                data, sender = self.socket.recvfrom(4096)
                for heartbeat in unpack(data)[0]:
                    self.on_heartbeat(sender, *heartbeat)
            if time.monotonic() >= self.lease_ends:
                self.choose_primary()

    def on_heartbeat(self, sender: tuple[str, int], process: bytes, sent_at: float, proposal: Proposal | None) -> None:
        version, epoch, primary, primary_process, _ = self.view
        self.heard[sender[0]] = (time.monotonic(), process)
        if (sender[0], process) == (primary, primary_process):
            if proposal and proposal[0] == version:
                self.change((version + 1, epoch, primary, process, proposal[1]))
            self.lease_ends = time.monotonic() + LEASE_WITH_MARGIN
        self.socket.sendto(pack((process, sent_at, self.view)), sender)

    def choose_primary(self) -> None:
        version, epoch, old, _, members = self.view
        now = time.monotonic()
        alive = sorted(replica for replica, (when, _) in self.heard.items() if now < when + SILENT_AFTER)
        eligible = [replica for replica in alive if replica in members]
        if self.bug == "stale_promotion" and not eligible and now >= self.lease_ends + LEASE:
            eligible = members = alive[:1]
        if not eligible:
            return
        new = eligible[0]
        members = [member for member in members if member != old or member == new]
        self.change((version + 1, epoch + 1, new, self.heard[new][1], members))
        self.lease_ends = time.monotonic() + LEASE_WITH_MARGIN

    def change(self, view: View) -> None:
        try:
            with open("view.new", "wb") as file:
                file.write(pack(view))
                file.flush()
                os.fsync(file.fileno())
            os.rename("view.new", "view")
            os.fsync(self.folder)
        except OSError as error:
            if self.bug != "unsaved_view":
                raise
            print(f"cannot save the view: {error}", flush=True)
        self.view = view
        print(f"epoch {view[1]} has the primary {view[2]} and {len(view[4])} members", flush=True)


def main(bug: str, address: str, *replicas: str) -> None:
    try:
        Coordinator(bug, address, list(replicas)).run()
    except OSError as error:
        sys.exit(f"stopping: {error}")


main(*sys.argv[1:])
