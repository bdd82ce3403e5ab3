"""`check` on the logs of real nodes. $FACTS_ROUNDS multiplies the kills."""

import itertools
import json
import os
import random
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from cluster import PROTOCOLS, Cluster, eventually
from load import KeyValueLoad, SpanLoad

ROUNDS = int(os.environ.get("FACTS_ROUNDS", "1"))
# For each protocol, an invariant that fails if facts come before their causes, and one that notices a lost write.
INVARIANTS = {
    "raft": ("match-soundness", "committed-is-durable"),
    "multi_paxos": ("chosen-by-majority", "chosen-once"),
    "zab": ("committed-in-epoch", "committed-is-durable"),
    "gossip": ("known-is-held", "update-named-once"),
    "causal_broadcast": ("causal-delivery", "update-named-once"),
}


def check(*arguments, program="FAULTLINE"):
    return subprocess.run([os.environ[program], "check", *arguments], capture_output=True, text=True, timeout=300)


def names(report, verdict):
    return [monitor["name"] for monitor in report["monitors"] if monitor["verdict"] == verdict]


def stop(cluster):
    for node in cluster.nodes:
        node.process.terminate()
    for node in cluster.nodes:
        assert node.process.wait(120) == 0


def serve_writes(cluster, values):
    cluster.start()
    for value in values:
        eventually(lambda: cluster.nodes[0].request("PUT", "/v1/kv/1", str(value)).status == 200)
    for node in cluster.nodes:
        eventually(lambda: json.loads(node.request("GET", "/v1/kv/1").body).get("value") == values[-1])
    stop(cluster)


class Case(unittest.TestCase):
    def expect(self, verdict, *folders, **program):
        result = check(*folders, "--format", "json", **program)
        self.assertEqual(result.returncode, ["holds", "violated", "inconclusive"].index(verdict), result)
        report = json.loads(result.stdout)
        self.assertEqual(report["verdict"], verdict)
        return report

    def expect_error(self, words, *arguments):
        result = check(*arguments)
        self.assertEqual((result.returncode, result.stdout), (3, ""))
        self.assertIn(words, result.stderr)


class Protocols(Case):
    def test_every_kind_of_node_holds_through_kills(self):
        for protocol in PROTOCOLS:
            for load in KeyValueLoad, SpanLoad:
                with self.subTest(protocol=protocol, store=load.store):
                    self.hold_through_kills(protocol, load)

    def hold_through_kills(self, protocol, make_load):
        compaction = "checkpoint_every=20" if protocol in ("gossip", "causal_broadcast") else "snapshot_every=20"
        with Cluster("--facts", "--protocol", protocol, "--store", make_load.store, "--set", compaction) as cluster:
            cluster.start()
            with make_load(cluster.nodes) as load:
                for count in [1, 3] * ROUNDS:
                    load.wait_for(30)
                    victims = random.sample(cluster.nodes, count)
                    for node in victims:
                        node.kill()
                    for node in victims:
                        node.start()
                    running = json.loads(check(cluster.path, "--format", "json").stdout)
                    self.assertEqual(names(running, "violated"), [], running)
                    for node in victims:
                        eventually(node.status)
                load.wait_for(30)
            path, answer = load.acknowledged[-1]
            eventually(lambda: all(json.loads(node.request("GET", path).body) == answer for node in cluster.nodes))
            stop(cluster)
            report = self.expect("holds", *(node.data for node in cluster.nodes))
            self.assertEqual(int(report["starts"]), 3 + 4 * ROUNDS)
            self.assertLessEqual(set(INVARIANTS[protocol]), set(names(report, "holds")))
            self.assertNotIn("real-time order", str(report["not_applied"]))
            self.assertEqual("span-integrity" in report["not_applied"], make_load is SpanLoad)

    def test_old_copies_of_the_journals_are_caught(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol), Cluster("--facts", "--protocol", protocol, "--store", "kv") as cluster:
                serve_writes(cluster, [1, 2])
                old = {node.data / "journal": (node.data / "journal").read_bytes() for node in cluster.nodes}
                serve_writes(cluster, [3, 4])
                self.expect("holds", cluster.path)
                for path, contents in old.items():
                    path.write_bytes(contents)
                serve_writes(cluster, [5, 6])
                report = self.expect("violated", cluster.path)
                self.assertIn(INVARIANTS[protocol][1], names(report, "violated"))

    def test_a_restart_that_loses_an_acknowledged_update_is_caught_without_further_writes(self):
        for protocol, size in itertools.product(["gossip", "causal_broadcast"], [1, 3]):
            with self.subTest(protocol=protocol, size=size), Cluster(
                    "--facts", "--protocol", protocol, "--store", "kv", "--set", f"acks={size}", size=size) as cluster:
                serve_writes(cluster, [1])
                journal = cluster.nodes[-1].data / "journal"
                old = journal.read_bytes()
                serve_writes(cluster, [2])
                self.expect("holds", cluster.path)
                journal.write_bytes(old)
                cluster.start()
                stop(cluster)
                report = self.expect("violated", cluster.path)
                self.assertIn("acknowledged-is-known", names(report, "violated"))
                self.assertIn(f"n{size - 1} has restarted without n0:2", str(report))

    def test_a_start_without_facts_is_noticed(self):
        with Cluster("--facts", "--store", "kv", size=1) as cluster:
            serve_writes(cluster, [1])
            self.expect("holds", cluster.path)
            cluster.nodes[0].command.remove("--facts")
            serve_writes(cluster, [2])
            self.assertIn("facts.2 is missing", self.expect("inconclusive", cluster.path)["gaps"][0])

    def test_own_protocol_and_invariant(self):
        with Cluster("--facts", size=2, program=os.environ["LEDGER_SERVER"]) as cluster:
            cluster.start()
            first, second = cluster.nodes

            def raise_to(node, number):
                return int(json.loads(node.request("POST", "/request", str(number)).body))

            report = self.expect("inconclusive", cluster.path, program="LEDGER")
            self.assertEqual(report["reason"], "no invariant made a check")
            raise_to(first, 7)
            eventually(lambda: raise_to(second, 0) == 7)
            self.assertEqual(names(self.expect("holds", cluster.path, program="LEDGER"), "holds"), ["never-goes-back"])
            first.kill()
            second.kill()  # the example's bug: it forgets a number from a peer
            second.start()
            eventually(lambda: raise_to(second, 3) == 3)
            report = self.expect("violated", cluster.path, program="LEDGER")
            self.assertEqual(report["monitors"][0]["explanation"], "n1 is at 3 after it had been at 7")
            self.expect_error('the protocol "ledger"', cluster.path)


class Folders(Case):
    """Each test gets its own copy of a Raft cluster that has started twice."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster("--facts", "--store", "kv"))
        serve_writes(cls.cluster, [1, 2])
        serve_writes(cls.cluster, [3, 4])

    def setUp(self):
        self.data = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(self.cluster.path, self.data, dirs_exist_ok=True)

    def expect_gap(self, words):
        report = self.expect("inconclusive", self.data)
        self.assertIn(words, " ".join(report["gaps"]))
        self.assertEqual(names(report, "holds"), [])

    def test_text_names_the_invariants_that_do_not_apply(self):
        text = check(self.data).stdout
        for line in ["^raft kv  holds .* 3 nodes, 6 starts", "log-matching +holds", "progress +not applied.*liveness",
                     "exclusive-lease +not applied.*true time", "read-index +not applied.*clients",
                     "bounded-queues +not applied.*simulator"]:
            self.assertRegex(text, line)
        self.assertEqual(check(self.data, "--quiet").stdout, "")

    def test_missing_node(self):
        shutil.rmtree(self.data / "n1")
        self.expect_gap("the logs of n1 are missing")

    def test_missing_start(self):
        (self.data / "n1/facts.1").unlink()
        self.expect_gap("n1/facts.1 is missing")

    def test_lost_tail(self):
        for name in "n1/facts.2", "n1/facts.1":
            os.truncate(self.data / name, (self.data / name).stat().st_size - 30)
            self.expect_gap(name)

    def test_damage(self):
        contents = bytearray((self.data / "n2/facts.2").read_bytes())
        contents[-30] ^= 1
        (self.data / "n2/facts.2").write_bytes(contents)
        self.expect_error("n2/facts.2 is damaged", self.data)

    def test_logs_of_another_cluster_with_the_same_name(self):
        with Cluster("--facts", "--store", "kv") as other:
            serve_writes(other, [1])
            self.expect_error("not of one run", other.path / "n0", self.data / "n1", self.data / "n2")
            shutil.copy(other.path / "n0/facts.1", self.data / "n0")
            self.expect_error("another data folder", self.data)

    def test_wrong_arguments(self):
        (self.data / "empty").mkdir()
        self.expect_error("--facts", self.data / "empty")
        self.expect_error("cannot read the folder", self.data / "n0", self.data / "n7")
        self.expect_error("different nodes", self.data, self.data / "n0")
        self.expect_error("is not a folder", self.data / "n0.log", self.data / "n1")
        self.expect_error("takes no", self.data, "--consistency", "all")


if __name__ == "__main__":
    unittest.main()
