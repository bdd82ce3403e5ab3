"""The store's event loop. It stops at the first error of the disk.

    server.py BUG SNAPSHOT_EVERY ADDRESS [PEER...]
"""
import _socket  # starts faster than `socket`
import select
import sys
import time

from raft import HEARTBEAT, Raft
from storage import Storage
from wire import PORT, pack, unpack

REPLY_TIMEOUT = 2
RECONNECT_AFTER = 0.1


class Link:
    """A connection that never blocks. `peer` is set if this node made it."""

    def __init__(self, socket, peer=None):
        socket.setblocking(False)
        self.socket, self.fileno, self.peer = socket, socket.fileno, peer
        self.input = self.output = b""
        self.request, self.asked_at = None, 0
        self.open = True

    def send(self, message):
        self.output += pack(message)
        self.flush()

    def flush(self):
        try:
            self.output = self.output[self.socket.send(self.output):]
        except BlockingIOError:
            pass
        except OSError:
            self.close()

    def receive(self):
        try:
            data = self.socket.recv(1 << 16)
        except OSError:
            data = b""
        if not data:
            self.close()
        self.input += data
        messages, size = unpack(self.input)
        self.input = self.input[size:]
        return messages

    def close(self):
        self.open = False
        self.socket.close()


class Server:
    def __init__(self, raft):
        self.raft = raft
        self.links = []
        self.to_peer = {}
        self.listener = _socket.socket()
        self.listener.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
        self.listener.bind((raft.address, PORT))
        self.listener.listen()

    def run(self):
        while True:
            self.raft.step()
            now = time.monotonic()
            for peer in self.raft.peers:
                self.ask(peer, now)
            self.wait(HEARTBEAT if self.raft.role != "follower" else max(0, self.raft.election_at - now))

    def ask(self, peer, now):
        link = self.to_peer.get(peer)
        if link and link.request:
            if self.raft.bug == "no_reply_timeout" and link.open:
                return
            if now < link.asked_at + (REPLY_TIMEOUT if link.open else RECONNECT_AFTER):
                return
            link.close()
        request = self.raft.request_for(peer)
        if not request:
            return
        if not link or not link.open:
            link = self.to_peer[peer] = Link(_socket.socket(), peer)
            link.socket.connect_ex((peer, PORT))
            self.links.append(link)
        link.request, link.asked_at = request, now
        link.send(request)

    def wait(self, timeout):
        self.links = [link for link in self.links if link.open]
        sending = [link for link in self.links if link.output]
        readable, writable, _ = select.select([self.listener, *self.links], sending, [], timeout)
        for link in writable:
            link.flush()
        for link in readable:
            if link is self.listener:
                self.links.append(Link(_socket.socket(fileno=link._accept()[0])))
                continue
            for message in link.receive():
                if link.peer:
                    self.raft.on_reply(link.peer, link.request, *message)
                    link.request = None
                else:
                    self.raft.on_request(link, *message)


def main(bug, snapshot_every, address, *peers):
    try:
        Server(Raft(address, peers, Storage(bug), int(snapshot_every), bug)).run()
    except OSError as error:
        sys.exit(f"stopping: {error}")


main(*sys.argv[1:])
