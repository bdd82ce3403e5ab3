"""A server's options, addresses and signals, and --local."""

import os
import re
import signal
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

from cluster import LOOPBACK, Node, eventually, free_ports
from guards import Case, export, head, read_until_closed, response_on, span, store

PROGRAM = os.path.abspath(os.environ["FAULTLINE_NODE"])


def hosts_listening_on(port):
    tables = Path("/proc/net").glob("tcp*")
    rows = [line.split() for table in tables for line in table.read_text().splitlines()]
    return [row[1].split(":")[0] for row in rows if row[1].endswith(f":{port:04X}") and row[3] == "0A"]


class Single(Case):
    def test_bad_options_are_named_and_create_nothing(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        a, b = free_ports(2)
        for options, text in [
            ("--nonsense", "--nonsense"), ("--protocol paxos", "paxos"), ("--store x", "--store"),
            ("--listen 0", "want PORT or HOST:PORT"), ("--listen 65536", "want PORT"), (f"--listen :{a}", "want PORT"),
            (f"--listen http://localhost:{a}", "want PORT"), ("--local 0", "1 to 64"), ("--local 65", "1 to 64"),
            ("--local 3 --listen 65531", "too few ports"), (f"--local 2 --peers {a},{b} --id 0", "excludes"),
            (f"--peers {a},{b}", "requires --id"), ("--id 0", "requires --peers"),
            (f"--peers {a},{b} --id 2", "want 0 to 1"), (f"--peers {a},{b} --id -1", "--id"),
            (f"--peers {a},127.0.0.1:{a} --id 0", "listed twice"),
            ("--id 0 --peers " + ",".join(map(str, range(a, a + 65))), "at most 64"),
            ("--cluster " + "x" * 101, "at most 100"), ("--quota 0", "--quota"), ("--data ", "want a folder"),
            ("--set heartbeat", "want KEY=VALUE"), ("--set nodes=3", "--set: nodes"),
            ("--set heartbeat=0ms", "--set: heartbeat"), ("--set max_batch=0", "--set: max_batch"),
            ("--set election_timeout=2s..1s", "--set: election_timeout"),
            ("--protocol gossip --store kv --set conflicts=siblings", "keeps no siblings"),
            ("--data /dev/null/data", "cannot create"),
        ]:
            with self.subTest(options):
                listen = [] if "--listen" in options else ["--listen", str(b)]
                result = subprocess.run([PROGRAM, *listen, *options.split(" ")], cwd=folder, capture_output=True,
                                        text=True, timeout=60)
                self.assertEqual((result.returncode, os.listdir(folder)), (3, []))
                self.assertIn(text, result.stderr)

    def test_a_port_alone_means_loopback(self):
        cluster = self.cluster(size=1)
        cluster.start()
        for port in (cluster.nodes[0].port, cluster.peer_ports[0]):
            self.assertEqual(hosts_listening_on(port), ["0100007F"])
        self.assertRegex(subprocess.check_output([PROGRAM, "--help"], text=True), r"--listen \S+( \[|=)4318\b")

    def test_sigterm_finishes_the_requests_that_have_begun(self):
        node, body = self.single(), export(span(2))
        idle = self.connect(node.port)
        begun = self.connect(node.port, head(len(body), "Expect: 100-continue\r\n"))
        self.assertIn(b"100 Continue", begun.recv(100))
        node.process.terminate()
        self.assertEqual(read_until_closed(idle), b"")
        self.assertEqual(hosts_listening_on(node.port), [])
        begun.sendall(body)
        response = response_on(begun)
        self.assertEqual((response.status, response.getheader("Connection")), (200, "close"))
        begun.close()
        self.assertEqual(node.process.wait(60), 0)
        node.start()
        self.assert_has(node, 1, 2)


class Local(Case):
    def setUp(self):
        data = Path(self.enterContext(tempfile.TemporaryDirectory()), "data")
        self.ports = free_ports(6)
        self.parent, self.second, self.third = (Node([PROGRAM, "--local", "3"], data, port) for port in self.ports[:3])
        self.addCleanup(self.parent.kill)

    def start(self):
        self.parent.start()
        store(self.second, export(span(1)))
        for node in (self.parent, self.third):
            self.assert_has(node, 1)

    def listening(self):
        return [host for port in self.ports for host in hosts_listening_on(port)]

    def test_a_killed_node_restarts_and_sigint_drains_all(self):
        self.start()
        self.assertEqual(self.listening(), 6 * ["0100007F"])
        os.kill(int(re.search(r"n2: serves .* as process (\d+)", self.parent.log())[1]), signal.SIGKILL)
        eventually(lambda: self.third.status()["starts"] == 2)
        self.assert_has(self.third, 1)
        self.parent.process.send_signal(signal.SIGINT)
        self.assertEqual(self.parent.process.wait(60), 0)
        self.assertEqual(self.parent.log().count(": stopped"), 3)

    def test_the_nodes_end_with_their_parent(self):
        self.start()
        self.parent.kill()
        eventually(lambda: not self.listening())

    def test_a_port_in_use_ends_all(self):
        with socket.create_server((LOOPBACK, self.second.port)):
            self.parent.start()
            self.assertEqual(self.parent.process.wait(60), 3)
        self.assertIn(f"cannot listen on 127.0.0.1:{self.second.port}: Address already in use", self.parent.log())
        self.assertEqual(self.listening(), [])


if __name__ == "__main__":
    unittest.main()
