"""Measures how much three collectors acknowledge when few or many clients send exports of 1 MB.

    FAULTLINE_NODE=PROGRAM python3 overload.py [OPTIONS OF THE NODES]

A client has one export at a time, and repeats a refused one at once, which is harsher than an exporter's backoff.
"""

import collections
import itertools
import statistics
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from cluster import Cluster, Node, eventually
from common import field, peak_mib
from spans import export_of

SECONDS = 8
ROUNDS = 3
SPANS = 2900
FIRST = (1 << 32).to_bytes(16, "big")[:12]
TEMPLATE = export_of(1, SPANS)


def post(node: Node, body: bytes) -> int:
    try:
        return int(node.request("POST", "/v1/traces", body, {"Content-Type": "application/x-protobuf"}).status)
    except OSError:
        return 0


def send(node: Node, numbers: Iterator[int], end: float) -> list[int]:
    """Returns the status of each response that came in time."""
    statuses: list[int] = []
    while True:
        body = TEMPLATE.replace(FIRST, (next(numbers) << 32).to_bytes(16, "big")[:12])
        status = 0
        while status != 200:
            status = post(node, body)
            if time.monotonic() > end:
                return statuses
            statuses.append(status)


def measure(clients: int) -> float:
    with Cluster("--quota=4096", *sys.argv[1:]) as cluster, ThreadPoolExecutor(clients) as pool:
        cluster.start()
        for node in cluster.nodes:
            eventually(lambda node=node: post(node, field(1)) == post(node, export_of(1, 1)) == 200)
        numbers, end = itertools.count(2), time.monotonic() + SECONDS
        runs = [pool.submit(send, cluster.nodes[client % 3], numbers, end) for client in range(clients)]
        statuses = collections.Counter(status for run in runs for status in run.result())
        rate = statuses[200] * len(TEMPLATE) / 1e6 / SECONDS
        print(f"{clients:4} clients: {rate:5.1f} MB/s, responses {dict(statuses)},",
              f"peak {max(peak_mib(node.process) for node in cluster.nodes)} MiB")
        return rate


if __name__ == "__main__":
    ratios = [measure(100) / measure(3) for _ in range(ROUNDS)]
    print(f"100 clients get {statistics.median(ratios):.2f} times as much as 3, at the median")
