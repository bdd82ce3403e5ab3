"""In scenarios with one known cause of delay, the first reason of the slowest hundredth names that cause.

    python3 tests/properties/known_delays.py PROGRAM [--seed N] [--runs N]

Each scenario also has faults that delay nothing, and no reason may name those.
"""
import argparse
import json
import random
import re
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

CONSENSUS = ("raft", "multi_paxos", "zab")
PROTOCOLS = (*CONSENSUS, "gossip", "causal_broadcast")
LEAST_SHARE = 0.95
IDLE_FAULTS = ('faults { kind: "clock_step" every: "2s..4s" lasts: "1s" }\n'
               'faults { kind: "packet_duplication" every: "3s..5s" lasts: "1s" }\n'
               'faults { kind: "packet_delay" at: "1s" lasts: "18s" targets: "all" '
               'params { key: "links" value: "UNUSED" } }\n')


def cluster(draw, protocols, rest=""):
    return f'cluster {{ protocol: "{draw.choice(protocols)}" nodes: {draw.choice((3, 5))} {rest} }}\n'


def spans(draw, schedule_delay="100ms", tiers=""):
    return (f'traces {{ generated {{ spans_per_second: {draw.randint(30, 100)} }} {tiers}\n'
            f'  exporter {{ schedule_delay: "{schedule_delay}" }} }}\n')


def load(draw):
    gateway = 'tiers { name: "gateway" nodes: 2 like: "collector" }'
    return draw.choice((f'workload {{ clients: {draw.randint(1, 4)} think: "200ms..400ms" timeout: "3s" }}\n',
                        spans(draw), spans(draw, tiers=gateway)))


def fault(draw, kind, target, rest=""):
    return (f'faults {{ kind: "{kind}" at: "{draw.randint(3000, 9000)}ms" lasts: "{draw.randint(3000, 9000)}ms" '
            f'targets: "{target}" {rest} }}\n')


def partition(draw):
    text = fault(draw, "partition", "all", 'params { key: "outsiders" value: "true" }')
    return cluster(draw, PROTOCOLS) + load(draw) + text, {"partition"}


def loss(draw):
    """The first span ends after the first election, which would be a second cause."""
    text = re.sub(r"spans_per_second: \d+", 'services: 8 every: "400ms..500ms"', load(draw))
    return cluster(draw, PROTOCOLS, f'network {{ loss: "{draw.randint(3, 10)}%" }}') + text, {"loss"}


def crashed_leader(draw):
    slow = 'config { key: "election_timeout" value: "1s..2s" }'
    return cluster(draw, ("raft", "multi_paxos"), slow) + load(draw) + fault(draw, "crash", "leader"), {"crash"}


def slow_disk(draw):
    kind, size = draw.choice((("disk_stall", 'key: "by" value: "500ms..2s"'),
                              ("disk_slow", 'key: "times" value: "100"')))
    return cluster(draw, PROTOCOLS) + load(draw) + fault(draw, kind, "all", f"params {{ {size} }}"), {kind}


def full_queue(draw):
    """One consumer cannot keep up with the exports, since each takes a long round trip."""
    queue = draw.choice(("queue_size: 1000", "queue_size: 5", "queue_size: 20 block_on_overflow: true"))
    tier = f'tiers {{ name: "gateway" nodes: 1 exporters {{ sending_queue {{ num_consumers: 1 {queue} }} }} }}'
    links = f'exports {{ latency: "{draw.randint(100, 200)}ms" }}'
    return cluster(draw, PROTOCOLS, links) + spans(draw, tiers=tier), {"queue", "full_queue"}


def long_batch(draw):
    length = f"{draw.randint(2, 8)}s"
    tier = f'tiers {{ name: "gateway" batch {{ timeout: "{length}" }} }}'
    return cluster(draw, PROTOCOLS) + draw.choice((spans(draw, length), spans(draw, tiers=tier))), {"batch"}


MAKERS = (partition, loss, crashed_leader, slow_disk, full_queue, long_batch)


def check(program, seed, folder):
    """Returns whether the first reason is right, and the idle faults that any reason names."""
    text, names = MAKERS[seed % len(MAKERS)](random.Random(seed))
    text += IDLE_FAULTS.replace("UNUSED", "export" if "workload" in text else "client") + 'run { duration: "20s" }\n'
    (folder / "s.txtpb").write_text(text)
    done = subprocess.run([program, "run", "s.txtpb", "--seed", str(seed), "--format", "json"], cwd=folder,
                          capture_output=True, text=True)
    assert done.returncode in (0, 2), text + done.stdout[-2000:] + done.stderr
    report = json.loads(done.stdout)
    first = report["slowest"][0]
    is_right = first.get("cause", first["state"]) in names
    blamed = {reason.get("cause") for reason in report["slowest"] + report["longest_wait"]}
    idle = blamed & {"clock_step", "packet_duplication", "packet_delay"}
    if idle or not is_right:
        print(f"seed {seed}: {report['slowest']}\n{text}")
    return is_right, idle


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("--seed", type=int, default=random.randrange(10**9))
    parser.add_argument("--runs", type=int, default=200)
    options = parser.parse_args()
    right, false_blames = Counter(), 0
    with tempfile.TemporaryDirectory() as folder:
        for seed in range(options.seed, options.seed + options.runs):
            is_right, idle = check(options.program.resolve(), seed, Path(folder))
            right[MAKERS[seed % len(MAKERS)].__name__] += is_right
            false_blames += len(idle)
    print(f"{right.total()} of {options.runs} named first: {dict(right)}; {false_blames} idle faults named")
    sys.exit(0 if right.total() >= LEAST_SHARE * options.runs and false_blames == 0 else 1)


if __name__ == "__main__":
    main()
