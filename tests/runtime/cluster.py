"""Runs servers as processes on loopback, for the tests in this folder."""

import atexit
import http.client
import json
import os
import random
import socket
import subprocess
import tempfile
import time
from pathlib import Path

PROTOCOLS = ["raft", "multi_paxos", "zab", "gossip", "causal_broadcast"]
LOOPBACK = "127.0.0.1"


def reserve(port):
    """Keeps other tests off a port, even while its node is down. A server with SO_REUSEADDR can still listen on it."""
    holder = socket.socket()
    atexit.register(holder.close)
    holder.bind((LOOPBACK, port))
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)  # only now, so that another holder makes `bind` fail


def free_ports(count):
    """Consecutive ports below the kernel's range for outgoing connections, so that a restart finds them free."""
    while True:
        first = random.SystemRandom().randrange(10_000, 32_000)
        try:
            for port in range(first, first + count):
                reserve(port)
            return list(range(first, first + count))
        except OSError:
            continue


def eventually(condition, seconds=60):
    """Returns the first true result. A failed connection counts as false."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            if result := condition():
                return result
        except (OSError, http.client.HTTPException) as error:
            result = error
        assert time.monotonic() < deadline, f"still {result!r} after {seconds} s"
        time.sleep(0.02)


class Node:
    def __init__(self, command, data, port):
        self.command = [*command, "--data", str(data), "--listen", str(port)]
        self.data, self.port, self.process = data, port, None

    def start(self, *options, **popen):
        with self.data.with_suffix(".log").open("ab") as log:
            self.process = subprocess.Popen([*self.command, *options], stderr=log, **popen)

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def log(self):
        return self.data.with_suffix(".log").read_text(errors="replace") if self.process else ""

    def request(self, method, path, body=None, headers=None):
        """Returns the response, with its `body` read."""
        connection = http.client.HTTPConnection(LOOPBACK, self.port, timeout=30)
        try:
            connection.request(method, path, body, headers or {})
            response = connection.getresponse()
            response.body = response.read()
            return response
        finally:
            connection.close()

    def status(self):
        return json.loads(self.request("GET", "/status").body)


class Cluster:
    """A context whose nodes are not started yet. The program is $FAULTLINE_NODE unless given."""

    def __init__(self, *options, size=3, program=None):
        self.folder = tempfile.TemporaryDirectory()
        self.path = Path(self.folder.name)
        ports = free_ports(2 * size)
        self.peer_ports = ports[size:]
        command = [program or os.environ["FAULTLINE_NODE"], *options, "--peers", ",".join(map(str, self.peer_ports))]
        self.nodes = [Node([*command, "--id", str(i)], self.path / f"n{i}", ports[i]) for i in range(size)]

    def start(self):
        for node in self.nodes:
            node.start()
        eventually(lambda: all(node.status().get("connected_peers") == len(self.nodes) - 1 for node in self.nodes))

    def leaders(self):
        """The nodes that have won an election since their last start. Usually that is one node."""
        return [node for node in self.nodes if "became leader" in node.log().rpartition("serves http")[2]]

    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        for node in self.nodes:
            node.kill()
            if failure:
                print(node.log()[-2000:])
        self.folder.cleanup()
