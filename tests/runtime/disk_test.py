"""A full, slow, failing or damaged disk never costs an acknowledged write."""

import os
import resource
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from cluster import PROTOCOLS, eventually
from guards import MIB, Case, export, find, head, long_test, post, response_on, span, store


def limit_files(node, size):
    resource.prlimit(node.process.pid, resource.RLIMIT_FSIZE, (size, resource.RLIM_INFINITY))


def is_paused(node):
    return b"too slow" in node.request("GET", "/status").body


class Folder(Case):
    def test_a_second_process_is_locked_out(self):
        node = self.single()
        second = subprocess.run(node.command, capture_output=True, text=True, timeout=60)
        self.assertEqual(second.returncode, 3)
        self.assertIn("is in use by another process", second.stderr)
        store(node, export(span(2)))

    def test_other_options_are_refused(self):
        node = self.single()
        node.kill()
        for options, text in [("--cluster other", "belongs to n0 of 1"), ("--store kv", "belongs to n0 of 1"),
                              ("--set sessions=4", "was written with --set sessions=none, not 4")]:
            node.start(*options.split())
            self.assert_stops(node, text)
        for options in ["--set max_batch=8 --new-parameters", "", "--set max_batch=8"]:
            node.start(*options.split())
            self.assert_has(node, 1)
            node.kill()

    def test_a_torn_tail_is_removed(self):
        node = self.single()
        node.kill()
        with (node.data / "journal").open("ab") as journal:
            journal.write(bytes(100))
        node.start()
        self.assert_has(node, 1)
        self.assertIn("removed a torn tail", node.log())

    def test_a_damaged_or_missing_file_stops_the_node(self):
        node = self.single()
        node.kill()
        for name, word, missing in [("journal", b"a span", "cannot open"), ("identity", b"raft", "is missing")]:
            path = node.data / name
            intact = path.read_bytes()
            path.write_bytes(intact.replace(word, word.upper()))
            node.start()
            self.assert_stops(node, f"{name} is damaged at byte")
            path.unlink()
            node.start()
            self.assert_stops(node, missing)
            path.write_bytes(intact)
        node.start()
        self.assert_has(node, 1)


class Full(Case):
    def fill(self, node):
        """Returns the acknowledged traces."""
        limit_files(node, 100_000)
        acknowledged = [n for n in range(2, 30) if post(node, export(span(n, name=b"x" * 9000))).status == 200]
        self.assertTrue(acknowledged)
        self.assert_refused(post(node, export(span(30))), 503, "the disk is full")
        self.assert_refused(node.request("GET", "/status"), 503, "the disk is full")
        return acknowledged

    def test_the_node_resumes_when_there_is_space(self):
        for snapshot_every in (1, 1000):
            node = self.single("--set", f"snapshot_every={snapshot_every}")
            acknowledged = self.fill(node)
            self.assert_has(node, *acknowledged)
            eventually(lambda: not (node.data / "journal.new").exists())
            limit_files(node, resource.RLIM_INFINITY)
            store(node, export(span(31)))
            self.assertIn("the disk has space again", node.log())
            node.kill()
            node.start()
            self.assert_has(node, *acknowledged, 31)

    def test_sigterm_does_not_wait_for_space(self):
        node = self.single()
        acknowledged = self.fill(node)
        node.process.terminate()
        self.assert_stops(node, "stopped before the last records were written")
        node.start()
        self.assert_has(node, *acknowledged)

    def test_the_others_continue_without_a_full_leader(self):
        cluster = self.cluster()
        cluster.start()
        full = eventually(lambda: next((node for node in cluster.nodes if "became leader" in node.log()), None))
        acknowledged = self.fill(full)
        store(next(node for node in cluster.nodes if node is not full), export(span(31)))
        limit_files(full, resource.RLIM_INFINITY)
        for node in cluster.nodes:
            self.assert_has(node, *acknowledged, 31)

    def test_quota(self):
        node = self.single("--quota", "1")
        post(node, export(span(2, name=b"x" * MIB)))
        self.assert_has(node, 2)
        self.assert_refused(post(node, export(span(3))), 503, "--quota of 1 MiB")


class Shimmed(Case):
    @classmethod
    def setUpClass(cls):
        cls.shim = cls.enterClassContext(tempfile.TemporaryDirectory()) + "/shim.so"
        source = Path(__file__).with_name("disk_shim.cc")
        subprocess.run(["c++", "-std=c++20", "-shared", "-fPIC", "-o", cls.shim, source], check=True)

    def start(self, node):
        node.data.mkdir(exist_ok=True)
        node.start(env={**os.environ, "LD_PRELOAD": self.shim, "DISK_FAULTS": str(node.data)})


class Small(Shimmed):
    def test_checkpoints_are_put_off_until_the_disk_has_room(self):
        for protocol in PROTOCOLS:
            every = "checkpoint_every" if protocol in ("gossip", "causal_broadcast") else "snapshot_every"
            with self.subTest(protocol):
                node, = self.cluster("--protocol", protocol, "--quota", "6", "--set", f"{every}=80", size=1).nodes
                node.data.mkdir()
                (node.data / "capacity").write_text(str(8 * MIB))
                self.start(node)
                store(node, export(span(1)))
                self.assertIn("--quota 6 may need 18 MiB of disk, and only 7 MiB are available", node.log())
                trace = 2
                while (response := post(node, export(span(trace, name=b"x" * 64_000)))).status == 200:
                    trace += 1
                    time.sleep(0.005)
                self.assert_refused(response, 503, "--quota of 6 MiB")
                self.assertIn("no room for checkpoints", node.log())
                node.kill()
                self.start(node)
                self.assert_has(node, 1, trace - 1)
                (node.data / "capacity").write_text(str(100 * MIB))
                eventually(lambda: "room for checkpoints again" in node.log())


class Syncs(Shimmed):
    def with_fault(self, node, fault):
        self.start(node)
        store(node, export(span(1)))
        eventually(lambda: node.status()["connected_peers"] == node.status()["nodes"] - 1)
        (node.data / fault).touch()
        return node

    def test_a_failed_sync_stops_the_node_without_a_reply(self):
        node = self.with_fault(self.cluster(size=1).nodes[0], "fail")
        self.assertRaises(ConnectionError, post, node, export(span(2)))
        self.assert_stops(node, "journal: Input/output error. Check the disk")
        node.start()
        store(node, export(span(3)))
        self.assertEqual([find(node, trace).status for trace in (1, 2)], [200, 404])

    def test_overload_gets_retryable_answers(self):
        node = self.with_fault(self.cluster(size=1).nodes[0], "stall")
        body = export(span(2, name=b"x" * 3 * MIB))
        connections = [self.connect(node.port, head(len(body)) + body) for _ in range(15)]
        responses = {response.status: response for response in map(response_on, connections)}
        self.assertEqual(set(responses), {429, 503})
        self.assert_refused(responses[429], 429, "too many requests wait")
        self.assert_refused(responses[503], 503, "no reply in time; the outcome is unknown")
        self.assertEqual(find(node, 2).status, 404)
        self.assert_memory_below(node, 120)
        (node.data / "stall").unlink()
        store(node, body)

    def test_retries_during_a_stall_do_not_use_up_the_quota(self):
        node = self.with_fault(self.cluster("--quota", "1", size=1).nodes[0], "stall")
        body = export(span(2, name=b"x" * 300_000))
        self.assertEqual([post(node, body).status for _ in range(5)], [503] * 5)
        self.assert_refused(post(node, body), 503, "the disk has not finished a write within 3 s")
        (node.data / "stall").unlink()
        store(node, body)
        self.assertEqual(post(node, export(span(3))).status, 200)

    def test_a_burst_waits_its_turn(self):
        node = self.with_fault(self.cluster(size=1).nodes[0], "stall")
        bodies = [export(span(trace, name=b"x" * MIB)) for trace in range(2, 14)]
        connections = [self.connect(node.port, head(len(body)) + body) for body in bodies]
        (node.data / "stall").unlink()
        self.assertEqual({response_on(connection).status for connection in connections}, {200})

    def test_the_node_pauses_when_too_many_outputs_wait(self):
        node = self.with_fault(self.cluster("--protocol", "gossip", size=1).nodes[0], "stall")
        for trace in (2, 3):  # each span is a fact
            body = export(b"".join(span(trace, number, b"") for number in range(1, 101_000)))
            self.connect(node.port, head(len(body)) + body)
        eventually(lambda: is_paused(node))
        self.assert_refused(post(node, export(span(4))), 503, "the disk is too slow")
        (node.data / "stall").unlink()
        store(node, export(span(4)))

    def test_the_node_pauses_when_too_many_bytes_wait(self):
        fast, slow = self.cluster("--protocol", "causal_broadcast", size=2).nodes
        fast.start()
        self.with_fault(slow, "stall")
        traces = iter(range(2, 200))
        while not is_paused(slow):
            store(fast, export(span(next(traces), name=b"x" * MIB)))
        self.assert_refused(post(slow, export(span(1))), 503, "the disk is too slow")
        self.assert_memory_below(slow, 300)
        (slow.data / "stall").unlink()
        self.assert_has(slow, next(traces) - 1)

    @long_test
    def test_a_drain_gives_up_on_a_stalled_disk(self):
        node = self.with_fault(self.cluster(size=1).nodes[0], "stall")
        self.assertEqual(post(node, export(span(2))).status, 503)
        node.process.terminate()
        self.assert_stops(node, "stopped before the last records were written")


if __name__ == "__main__":
    unittest.main()
