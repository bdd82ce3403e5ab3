"""Fills three collectors with spans up to their quota, and reports memory, stalls and elections.

    FAULTLINE_NODE=PROGRAM python3 spans.py [--rate SPANS_A_SECOND] [OPTIONS OF THE NODES]

One node is down from a quarter to three quarters of the quota, and must catch up under load.
"""

import argparse
import itertools
import time
from concurrent.futures import ThreadPoolExecutor

from cluster import Cluster, eventually
from common import field, peak_mib, processor_seconds

EXPORTERS = 4
ATTRIBUTES = {"http.request.method": "GET", "url.path": "/api/cart/items", "server.address": "shop.example",
              "user_agent.original": "Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0",
              "db.query.text": "SELECT id, name, price FROM items WHERE cart = $1 ORDER BY id"}
CONTENT = field(5, b"GET /cart") + b"".join(field(9, field(1, key.encode()), field(2, field(1, value.encode())))
                                            for key, value in ATTRIBUTES.items())


def export_of(number, spans):
    """A trace has eight spans."""
    return field(1, field(2, *(field(2, field(1, (number << 32 | span // 8).to_bytes(16, "big")),
                                     field(2, (span + 1).to_bytes(8, "big")), CONTENT) for span in range(spans))))


def has(node, number):
    return node.request("GET", f"/v1/traces/{number << 32:032x}").status == 200


def fill(node, numbers, options, waits):
    """Retries each export until it is acknowledged, and notes how long that took."""
    for number in numbers:
        body, start = export_of(number, options.batch), time.monotonic()

        def answer():
            response = node.request("POST", "/v1/traces", body, {"Content-Type": "application/x-protobuf"})
            return (response.status == 200 or b"--quota" in response.body) and response.status
        if eventually(answer) != 200:
            return
        waits[number] = time.monotonic() - start
        time.sleep(max(0, EXPORTERS * options.batch / options.rate - waits[number]))


def seconds_until(condition):
    start = time.monotonic()
    eventually(condition, seconds=120)
    return f"{time.monotonic() - start:.1f} s"


def measure(cluster, options):
    numbers, waits, late = itertools.count(1), {}, cluster.nodes[2]
    capacity = (options.quota << 20) // len(export_of(1, options.batch))
    with ThreadPoolExecutor(EXPORTERS) as pool:
        runs = [pool.submit(fill, cluster.nodes[i % 2], numbers, options, waits) for i in range(EXPORTERS)]
        for share, action in ((0.25, late.kill), (0.75, late.start)):
            eventually(lambda: len(waits) > share * capacity or runs[0].done(), seconds=3600)
            action()
        missed = list(waits)[-EXPORTERS:]
        print("caught up in", seconds_until(lambda: all(has(late, number) for number in missed)))
        for run in runs:
            run.result()
    for node, number in itertools.product(cluster.nodes, waits):
        eventually(lambda: has(node, number))
    ordered = sorted(waits.values())
    print(f"{len(waits) * options.batch} spans; an export waits {ordered[len(ordered) // 2]:.3f} s at the median,",
          f"{ordered[len(ordered) * 99 // 100]:.3f} s at the 99th percentile, {ordered[-1]:.3f} s at most")
    for node in cluster.nodes:
        print(f"{node.data.name}: peak {peak_mib(node.process)} MiB, {processor_seconds(node.process)} processor s,",
              node.log().count("became leader"), "elections won")
    late.kill()
    late.start()
    print("a full node restarts in", seconds_until(lambda: has(late, max(waits))), "and", peak_mib(late.process), "MiB")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--rate", type=int, default=20_000, help="spans a second, at most")
    parser.add_argument("--batch", type=int, default=512, help="spans in an export; 512 is the SDKs' default")
    parser.add_argument("--quota", type=int, default=256, help="in MiB")
    arguments, node_options = parser.parse_known_args()
    with Cluster(f"--quota={arguments.quota}", *node_options) as collectors:
        collectors.start()
        measure(collectors, arguments)
