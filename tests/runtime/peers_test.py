"""A node refuses peers that do not belong to its cluster, and bounds what the others can cost it."""

import shutil
import signal
import unittest

from cluster import eventually
from guards import MIB, Case, export, post, read_until_closed, span, store


def word(number):
    return number.to_bytes(4, "little")


def frame(content):
    checksum = 0xFFFFFFFF
    for byte in content:
        checksum ^= byte
        for _ in range(8):
            checksum = checksum >> 1 ^ 0x82F63B78 * (checksum & 1)
    return word(len(content)) + content + word(checksum ^ 0xFFFFFFFF)


class RealPeers(Case):
    def test_other_options_are_refused(self):
        for options, text in [("--cluster other", 'it is n1 of 2 in cluster "other"'), ("--store kv", "of raft for kv"),
                              ("--set max_batch=1", "n1 does not have max_batch=16")]:
            first, second = self.cluster(size=2).nodes
            first.start()
            second.start(*options.split())
            eventually(lambda: text in first.log() and "refused a peer" in second.log())
            self.assert_refused(post(first, export(span(1))), 503, "the cluster is unavailable")
            self.assertEqual(first.log().count("refused a peer"), 1)
            self.assertNotIn("connected to", first.log() + second.log())

    def test_a_node_with_a_wiped_folder_stops(self):
        for number in (0, 2):  # one is dialled, and the other dials
            cluster = self.cluster()
            cluster.start()
            wiped = cluster.nodes[number]
            store(wiped, export(span(1)))
            wiped.kill()
            shutil.rmtree(wiped.data)
            wiped.start()
            self.assert_stops(wiped, "must not rejoin")
            store(cluster.nodes[1], export(span(2)))
            self.assert_has(cluster.nodes[1], 1)

    def test_a_stopped_peer_is_dropped_and_catches_up(self):
        cluster = self.cluster("--set", "election_timeout=1s..2s")  # large messages are slow on a busy machine
        cluster.start()
        node, _, stopped = cluster.nodes
        stopped.process.send_signal(signal.SIGSTOP)
        for trace in range(1, 81):
            store(node, export(span(trace, name=b"x" * (MIB // 4))))
        eventually(lambda: "lost the connection to n2" in node.log())
        self.assert_memory_below(node, 120)
        stopped.process.send_signal(signal.SIGCONT)
        self.assert_has(stopped, *range(1, 81))


class ScriptedPeer(Case):
    def replace_second_node(self, *options):
        """Returns the first node, its port for peers, and the hello of the second."""
        cluster = self.cluster(*options, size=2)
        cluster.start()
        with self.connect(cluster.peer_ports[1]).makefile("rb") as stream:
            hello = stream.read(int.from_bytes(stream.read(4), "little"))
        cluster.nodes[1].kill()
        eventually(lambda: cluster.nodes[0].status()["connected_peers"] == 0)
        return cluster.nodes[0], cluster.peer_ports[0], hello

    def test_bad_hellos_and_messages_are_named(self):
        node, port, hello = self.replace_second_node()
        for sent, text in [(frame(b"\x0599.0\nanother layout"), "it runs version 99.0?, and this node runs"),
                           (frame(hello[:-1]), "its hello is malformed"),
                           (frame(hello) + frame(b"\x7f" * 9), "n1 sent a malformed message")]:
            read_until_closed(self.connect(port, sent))
            self.assertIn(text, node.log())

    def test_damaged_and_oversized_frames_close_the_link(self):
        node, port, hello = self.replace_second_node()
        for sent in [b"GET / HTTP/1.1\r\n", word(512 * MIB), frame(hello) + word(1024 * MIB + 1),
                     frame(hello) + word(0) + word(1)]:
            with self.assertRaises(ConnectionError):
                self.connect(port, sent + bytes(64 * MIB))  # the zeros are valid empty frames
        self.assert_memory_below(node, 40)

    def test_silent_strangers_do_not_keep_a_peer_out(self):
        node, port, hello = self.replace_second_node()
        strangers = [self.connect(port) for _ in range(600)]
        self.connect(port, frame(hello))
        eventually(lambda: node.log().count("connected to n1") > 1)
        for stranger in strangers:
            read_until_closed(stranger)
        self.assert_memory_below(node, 40)

    def test_messages_for_a_peer_that_never_reads_are_dropped(self):
        node, port, hello = self.replace_second_node("--protocol", "gossip", "--set", "rumours=100")
        peer = self.connect(port, frame(hello))
        eventually(lambda: node.status()["connected_peers"] == 1)
        for trace in range(1, 6):  # 500 MiB of rumours
            peer.sendall(frame(b""))
            store(node, export(span(trace, name=b"x" * MIB)))
        self.assert_memory_below(node, 150)


if __name__ == "__main__":
    unittest.main()
