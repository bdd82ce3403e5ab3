"""Kills and restarts nodes under load. Nothing acknowledged may be lost, and histories must keep their promise.

KILLS=100 sets the least number of kills for each cluster. A kill leaves the page cache intact, so this test cannot
notice a missing sync.
"""

import itertools
import json
import os
import random
import shutil
import signal
import subprocess
import unittest

from cluster import Cluster, eventually, reserve
from load import KeyValueLoad, SpanLoad

KILLS = int(os.environ.get("KILLS", 6))
SNAPSHOTS = ["snapshot_every=20", "snapshot_keep=5", "snapshot_chunk=16"]
CHECKPOINTS = ["checkpoint_every=10"]


def kill(nodes):
    for node in nodes:
        node.process.kill()
    for node in nodes:
        assert node.process.wait() == -signal.SIGKILL, f"{node.data.name} has ended by itself"


def kill_repeatedly(cluster, load):
    """Clients' progress sets the pace, so that a slow machine tests as much as a fast one."""
    rounds = itertools.cycle([lambda: cluster.leaders() or random.sample(cluster.nodes, 1), lambda: cluster.nodes,
                              lambda: random.sample(cluster.nodes, 2), lambda: random.sample(cluster.nodes, 1)])
    kills = 0
    while kills < KILLS:
        load.wait_for(random.randrange(10, 100))
        victims = next(rounds)()
        kill(victims)
        kills += len(victims)
        if len(victims) == 1:
            load.wait_for(50)  # the victim falls behind by more than a small snapshot interval
        for node in victims:
            node.start()
    load.wait_for(50)
    return kills


def check(history, consistency):
    return subprocess.run([os.environ["FAULTLINE"], "check", "-", "--consistency", consistency], text=True,
                          input="\n".join(map(json.dumps, history)), stdout=subprocess.PIPE)


class Kills(unittest.TestCase):
    def survives(self, protocol, kind, settings, consistency=None):
        options = ["--protocol", protocol, "--store", kind.store, *(f"--set={setting}" for setting in settings)]
        with self.subTest(" ".join(options)), Cluster(*options) as cluster:
            cluster.start()
            with kind(cluster.nodes) as load:
                kills = kill_repeatedly(cluster, load)
            load.expect_nothing_lost()
            kill(cluster.nodes)
            if consistency:
                verdict = check(load.history, consistency)
                self.assertEqual(verdict.returncode, 0, verdict.stdout)
            print(*options, f"kept {len(load.acknowledged)} writes through {kills} kills", flush=True)

    def both_stores_survive(self, protocol, compaction, consistency=None):
        for settings in ([], compaction):
            self.survives(protocol, SpanLoad, settings)
            self.survives(protocol, KeyValueLoad, settings, consistency)

    def test_raft(self):
        self.both_stores_survive("raft", SNAPSHOTS, "linearizable")

    def test_multi_paxos(self):
        self.both_stores_survive("multi_paxos", SNAPSHOTS, "linearizable")

    def test_zab(self):
        self.both_stores_survive("zab", SNAPSHOTS, "linearizable")

    def test_gossip(self):
        self.both_stores_survive("gossip", CHECKPOINTS)

    def test_causal_broadcast(self):
        self.both_stores_survive("causal_broadcast", CHECKPOINTS)

    def test_linearizable_reads_outside_the_log(self):
        for protocol, reads in (("raft", "index"), ("raft", "lease"), ("multi_paxos", "index"),
                                ("multi_paxos", "lease"), ("zab", "sync")):
            self.survives(protocol, KeyValueLoad, [f"reads={reads}"], "linearizable")

    def test_sequential_reads(self):
        for protocol, reads in (("raft", "leader"), ("raft", "follower"), ("zab", "local")):
            self.survives(protocol, KeyValueLoad, [f"reads={reads}"], "sequential")


class PlantedFailures(unittest.TestCase):
    def erase(self, cluster):
        kill(cluster.nodes)
        for node in cluster.nodes:
            shutil.rmtree(node.data)
        cluster.start()

    def test_a_loss_is_noticed(self):
        for kind in (SpanLoad, KeyValueLoad):
            with self.subTest(kind.store), Cluster("--protocol", "gossip", "--store", kind.store) as cluster:
                cluster.start()
                with kind(cluster.nodes) as load:
                    load.wait_for(10)
                load.expect_nothing_lost()
                self.erase(cluster)
                self.assertRaisesRegex(AssertionError, "has lost", load.expect_nothing_lost, seconds=0)

    def test_a_stale_read_is_noticed(self):
        with Cluster("--store", "kv") as cluster:
            cluster.start()
            load = KeyValueLoad(cluster.nodes)
            client = load.clients[0]
            self.addCleanup(client.close)
            values = itertools.count(1)
            eventually(lambda: load.record(client, key=0, value=next(values)))
            self.erase(cluster)
            eventually(lambda: load.record(client, key=0))
            for consistency in ("linearizable", "sequential"):
                self.assertEqual(check(load.history, consistency).returncode, 1)

    def test_a_node_that_has_ended_is_noticed(self):
        with Cluster(size=1) as cluster:
            cluster.start()
            cluster.nodes[0].process.terminate()
            cluster.nodes[0].process.wait()
            self.assertRaisesRegex(AssertionError, "ended by itself", kill, cluster.nodes)

    def test_no_other_test_gets_the_port_of_a_node_that_is_down(self):
        with Cluster(size=1) as cluster:
            self.assertRaises(OSError, reserve, cluster.nodes[0].port)


if __name__ == "__main__":
    unittest.main()
