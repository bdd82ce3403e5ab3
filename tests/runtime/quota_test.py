"""Only new spans use up the quota, they stay readable, and they fit the memory and disk that the manual states."""

import itertools
import re
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cluster import PROTOCOLS, Cluster, eventually
from guards import MIB, Case, export, find, post, span, store

MANUAL = " ".join((Path(__file__).parents[2] / "docs/protocols/running.md").read_text().split())
WITH_LOG, WITHOUT_LOG = PROTOCOLS[:3], PROTOCOLS[3:]


def stated(pattern):
    return int(re.search(pattern, MANUAL)[1])


class Repeats(Case):
    def test_repeats_of_a_stored_export_take_no_space(self):
        body = export(span(2, name=b"x" * 200_000))
        for protocol in PROTOCOLS:
            with self.subTest(protocol), Cluster("--protocol", protocol, "--quota", "1") as cluster:
                cluster.start()
                store(cluster.nodes[0], body)
                for node in cluster.nodes:
                    self.assert_has(node, 2)
                    before = node.status()["journal_bytes"]
                    self.assertEqual({post(node, body).status for _ in range(20)}, {200})
                    self.assertLess(node.status()["journal_bytes"], before + 1000)

    def test_retries_during_an_outage_take_no_space_and_are_not_acknowledged(self):
        body = export(span(2, name=b"x" * 260_000))
        for protocol in WITHOUT_LOG:
            with self.subTest(protocol), Cluster("--protocol", protocol, "--quota", "1", "--set", "acks=2",
                                                 size=2) as cluster, ThreadPoolExecutor(9) as pool:
                node, peer = cluster.nodes
                for _ in range(2):
                    node.kill()
                    node.start()
                    eventually(node.status)
                    self.assertEqual(set(pool.map(lambda _: post(node, body).status, range(9))), {503})
                peer.start()
                store(node, body)
                self.assertEqual(find(peer, 2).status, 200)
                store(node, export(span(3)))


class Restarts(Case):
    def test_a_stored_trace_is_never_missing(self):
        for protocol, size in itertools.product(PROTOCOLS, [1, 3]):
            with self.subTest(protocol=protocol, size=size), Cluster("--protocol", protocol, size=size) as cluster:
                cluster.start()
                node = cluster.nodes[0]
                self.assertEqual(find(node, 1).status, 404)
                store(node, export(span(1)))
                for each in cluster.nodes:
                    each.kill()
                node.start()
                eventually(node.status)
                statuses = [find(node, 1).status]
                for other in cluster.nodes[1:]:
                    other.start()
                eventually(lambda: statuses.append(find(node, 1).status) or statuses[-1] == 200)
                self.assertLessEqual(set(statuses), {200, 503} if protocol in WITH_LOG else {200})
                self.assertEqual(find(node, 2).status, 404)


class Factors(Case):
    QUOTA = 24

    def fill(self, protocol, name, spans):
        """Fills a node to its quota, with a checkpoint shortly before, and restarts it. Returns the peak on disk."""
        bodies = (export(b"".join(span(trace, number, name) for number in range(1, spans + 1)))
                  for trace in itertools.count(1))
        exports = self.QUOTA * MIB // (len(next(bodies)) + 100)
        every = "snapshot_every" if protocol in WITH_LOG else "checkpoint_every"
        node = self.single("--protocol", protocol, "--quota", str(self.QUOTA), "--set", f"{every}={exports - 2}")
        largest, done = [0], threading.Event()

        def watch():
            while not done.wait(0.002):
                try:
                    largest[0] = max(largest[0], sum(path.stat().st_size for path in node.data.iterdir()))
                except FileNotFoundError:
                    continue
        with ThreadPoolExecutor(1) as pool:
            pool.submit(watch)
            any(b"--quota" in post(node, body).body for body in bodies)
            done.set()
        return node, largest[0]

    def test_memory_and_disk(self):
        fixed = stated(r"(\d+) MiB for the process")
        for protocol, (name, spans, pattern) in itertools.product(["raft", "causal_broadcast"], [
            (b"x" * 170, 100, r"(\d+) times the quota if spans have 200 bytes"),
            (b"x" * 170, 1000, r"(\d+) times the quota if spans have 200 bytes"),
            (b"", 1000, r"(\d+) times the quota for smaller ones"),
        ]):
            with self.subTest(protocol=protocol, name=len(name), spans=spans):
                node, disk = self.fill(protocol, name, spans)
                self.assertLess(disk, stated(r"Disk: (\d+) times the quota") * self.QUOTA * MIB)
                self.assert_memory_below(node, stated(pattern) * self.QUOTA + fixed)
                node.kill()
                node.start()
                self.assert_has(node, 2)
                self.assert_memory_below(node, stated(pattern) * self.QUOTA + fixed)
                node.kill()


if __name__ == "__main__":
    unittest.main()
