"""Measures durable writes of three faultline-node processes and of three etcd processes, in alternating rounds.

    FAULTLINE_NODE=PROGRAM python3 writes.py [OPTIONS] [OPTIONS OF THE NODES]

Each measurement starts a new cluster with default settings in $TMPDIR, which must be on a disk. Each of 64 clients has
one write at a time. Both systems get the same keys and values. etcd runs twice: with a connection for each client, and
with one for each node, which gRPC allows. etcd does more for a write: it keeps every revision, in a B+ tree on disk.
"""

import argparse
import json
import random
import select
import statistics
import time

from cluster import LOOPBACK, Cluster, eventually
from common import processor_seconds
from connections import Grpc, Http

CLIENTS = 64
WARM_UP_SECONDS = 1
COLUMNS = ["writes/s", "median ms", "99th ms", "servers µs/write", "generator µs/write", "generator busy %", "failed"]


class Etcd(Cluster):
    def start(self):
        peers = [f"http://{LOOPBACK}:{port}" for port in self.peer_ports]
        members = ",".join(f"{node.data.name}={peer}" for node, peer in zip(self.nodes, peers))
        for node, peer in zip(self.nodes, peers):
            url = f"http://{LOOPBACK}:{node.port}"
            node.command = ["etcd", "--name", node.data.name, "--data-dir", node.data, "--initial-cluster", members,
                            "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                            "--listen-client-urls", url, "--advertise-client-urls", url]
            node.start()
        eventually(lambda: all(node.request("GET", "/health").status == 200 for node in self.nodes))

    def leaders(self):
        return [node for node in self.nodes if b"\netcd_server_is_leader 1" in node.request("GET", "/metrics").body]

    def writes(self):
        answer = json.loads(self.nodes[0].request("POST", "/v3/kv/range", '{"key":"AA=="}').body)
        return int(answer["header"]["revision"]) - 1


def drive(clients, seconds, keys):
    """Returns the latencies of the acknowledged writes, and the number of failed ones."""
    draw = random.Random(seconds).getrandbits
    connections = {connection.socket.fileno(): connection for connection in clients}
    latencies, failed, pending, end = [], 0, len(clients), time.monotonic() + seconds

    def put(connection):
        connection.put(b"%d" % (draw(32) % keys), b"%d" % draw(64))
    with select.epoll() as poll:
        for descriptor in connections:
            poll.register(descriptor, select.EPOLLIN)
        for connection in clients:
            put(connection)
            connection.flush()
        while pending:
            ready = poll.poll(60)
            assert ready, "no answer for a minute"
            for descriptor, _ in ready:
                connection = connections[descriptor]
                connection.receive()
                now = time.monotonic()
                for start, ok in connection.finished():
                    if ok:
                        latencies.append(now - start)
                    else:
                        failed += 1
                    if now < end:
                        put(connection)
                    else:
                        pending -= 1
                connection.flush()
    return sorted(latencies), failed


def measure(cluster, connect, connections, options):
    def clocks():
        return time.monotonic(), sum(processor_seconds(node.process) for node in cluster.nodes), time.process_time()
    with cluster:
        cluster.start()
        leaders = eventually(cluster.leaders)
        nodes = leaders if options.leader else cluster.nodes
        opened = [connect(nodes[i % len(nodes)].port) for i in range(connections or len(nodes))]
        clients = [opened[i % len(opened)] for i in range(CLIENTS)]
        early, failed_early = drive(clients, WARM_UP_SECONDS, options.keys)
        before = clocks()
        latencies, failed = drive(clients, options.seconds, options.keys)
        seconds, servers, generator = (now - then for now, then in zip(clocks(), before))
        writes = len(latencies)
        if isinstance(cluster, Etcd):
            assert 0 <= cluster.writes() - len(early) - writes <= failed_early + failed, "etcd counts other writes"
    return [writes / seconds, 1e3 * latencies[writes // 2], 1e3 * latencies[writes * 99 // 100],
            1e6 * servers / writes, 1e6 * generator / writes, 100 * generator / seconds, failed]


def show(name, row):
    print(f"{name:26}", *(f"{value:{len(column)}.1f}" for column, value in zip(COLUMNS, row)), sep="  ", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=10, help="of one measurement")
    parser.add_argument("--keys", type=int, default=100_000, help="each write draws one of these")
    parser.add_argument("--leader", action="store_true", help="send to the leader only, not evenly to all nodes")
    options, node_options = parser.parse_known_args()
    systems = {"faultline-node": lambda: measure(Cluster("--store=kv", *node_options), Http, CLIENTS, options),
               "etcd": lambda: measure(Etcd(), Grpc, CLIENTS, options),
               "etcd, shared connections": lambda: measure(Etcd(), Grpc, None, options)}
    rows = {name: [] for name in systems}
    print(" " * 26, *COLUMNS, sep="  ")
    for _ in range(options.rounds):
        for name, run in systems.items():
            rows[name].append(run())
            show(name, rows[name][-1])
    print("medians:")
    for name in systems:
        show(name, map(statistics.median, zip(*rows[name])))


if __name__ == "__main__":
    main()
