"""Scenarios with a known outage of reads, of writes or of a later hop report it, and their twins report none.

    python3 tests/properties/known_outages.py PROGRAM [--seed N] [--runs N]

A twin has the same fault, with a victim less or with a setting that tolerates it.
"""
import argparse
import json
import random
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

CONSENSUS = ("raft", "multi_paxos", "zab")
ELECTION = 1.0  # seconds: a split vote, and then a successful one
STOPS = ("crash", "shutdown", "pause", "partition")


@dataclass
class Case:
    broken: str  # the scenario, without the fault's times
    twin: str
    hop: str
    requests: str
    timeout: float
    spared: tuple = ()  # the kinds of request that suffer no more than an election


def cluster(protocol, nodes, **config):
    settings = "".join(f'config {{ key: "{key}" value: "{value}" }} ' for key, value in config.items())
    return f'cluster {{ protocol: "{protocol}" nodes: {nodes} {settings}}}\n'


def fault(kind, targets, **params):
    if kind == "partition":
        params["outsiders"] = "true"
    return (f'faults {{ kind: "{kind}" TIMES ' + "".join(f'targets: "{target}" ' for target in targets)
            + "".join(f'params {{ key: "{key}" value: "{value}" }} ' for key, value in params.items()) + "}\n")


def clients(draw):
    timeout = draw.choice((0.3, 1, 2))
    return f'workload {{ clients: {draw.randint(8, 20)} timeout: "{timeout * 1000:.0f}ms" }}\n', timeout


def too_few_acks(draw):
    nodes, kind = draw.randint(2, 5), draw.choice(STOPS)
    acks = draw.randint(2, nodes)
    protocol, (load, timeout) = draw.choice(("gossip", "causal_broadcast")), clients(draw)
    rest = load + fault(kind, ["any"] * (nodes - acks + 1))
    return Case(cluster(protocol, nodes, acks=acks) + rest, cluster(protocol, nodes, acks=acks - 1) + rest,
                "cluster", "writes", timeout)


def too_few_voters(draw):
    protocol, kind, (load, timeout) = draw.choice(CONSENSUS), draw.choice(STOPS), clients(draw)
    start = (cluster(protocol, 5, observers=2) if protocol == "zab" else cluster(protocol, 5, voters=3)) + load
    return Case(start + fault(kind, ["n0", "n1"]), start + fault(kind, ["n3", "n4"]), "cluster", "writes", timeout)


def reads_at_followers(draw):
    nodes, kind, (load, timeout) = draw.choice((3, 5)), draw.choice(STOPS), clients(draw)
    start = cluster("raft", nodes, reads="follower") + load
    return Case(start + fault(kind, ["follower"] * (nodes // 2 + 1)), start + fault(kind, ["follower"] * (nodes // 2)),
                "cluster", "writes", timeout)


def unconfirmed_reads(draw):
    """A leader confirms its reads by heartbeats, and its writes by appends."""
    load, timeout = clients(draw)
    rest = load + fault("packet_loss", ["all"], chance="100%", message="HeartbeatReply")
    nodes = draw.choice((3, 5))
    return Case(cluster("raft", nodes, reads="index") + rest, cluster("raft", nodes, reads="strong") + rest,
                "cluster", "reads", timeout, ("writes",))


def pipeline(draw, middle=""):
    timeout = draw.choice((1, 5))
    exporter = f'exporters {{ type: "{draw.choice(("otlp_grpc", "otlp_http"))}" timeout: "{timeout}s" }}'
    return (f'traces {{ generated {{ spans_per_second: 100 }} exporter {{ like: "collector" }}\n'
            f'  tiers {{ name: "agent" nodes: {draw.randint(1, 3)} batch {{}} {exporter} }} {middle} }}\n'), timeout


def refusing(kind):
    """Even one silent node is an outage of the few exporters that wait for it."""
    return kind if kind == "shutdown" else "crash"


def backend_without_quorum(draw):
    protocol, kind, (load, timeout) = draw.choice(CONSENSUS), draw.choice(STOPS), pipeline(draw)
    start = cluster(protocol, 3) + load
    return Case(start + fault(kind, draw.choice((["all"], ["leader", "follower"]))),
                start + fault(refusing(kind), ["follower"]), "backend", "any", timeout)


def tier_without_nodes(draw):
    kind, (load, timeout) = draw.choice(STOPS), pipeline(draw, 'tiers { name: "gateway" nodes: 2 }')
    return Case(load + fault(kind, ["tier:gateway"]), load + fault(refusing(kind), ["tier:gateway/any"]), "gateway",
                "any", timeout)


MAKERS = (too_few_acks, too_few_voters, reads_at_followers, unconfirmed_reads, backend_without_quorum,
          tier_without_nodes)


def outages_of(program, text, seed, folder):
    """By hop and kind of request."""
    (folder / "s.txtpb").write_text(text)
    done = subprocess.run([program, "run", "s.txtpb", "--seed", str(seed), "--format", "json"], cwd=folder,
                          capture_output=True, text=True)
    assert done.returncode in (0, 2), done.stdout[-2000:] + done.stderr
    return {(level["hop"], level["requests"]):
            [(int(one["from_ns"]) / 1e9, int(one["until_ns"]) / 1e9) for one in level["outages"]]
            for level in json.loads(done.stdout)["services"]}


def check(program, seed, folder):
    draw = random.Random(seed)
    maker = MAKERS[seed % len(MAKERS)]
    case, begin, length = maker(draw), draw.randint(3000, 10_000) / 1000, draw.randint(4000, 15_000) / 1000
    times = f'at: "{begin * 1000:.0f}ms" lasts: "{length * 1000:.0f}ms"'
    broken, twin = (text.replace("TIMES", times) for text in (case.broken, case.twin))
    found = outages_of(program, broken, seed, folder)
    own = found[case.hop, case.requests]
    back_off = 0 if case.hop == "cluster" else length + 3  # an exporter's pauses begin at 5 s, and at most double

    def excess(lateness):
        return max(-lateness, lateness - back_off, 0)

    error = (max(abs(own[0][0] - begin), excess(own[-1][1] - begin - length),
                 excess(sum(end - start for start, end in own) - length)) if own else length)
    problems = []
    is_spared = all(end - start <= ELECTION for kind in case.spared for start, end in found[case.hop, kind])
    if error > case.timeout + ELECTION or not is_spared:
        problems.append(f"seed {seed}: {found}\n{broken}")
    found = outages_of(program, twin, seed, folder)
    if any(found.values()):
        problems.append(f"twin of seed {seed}: {found}\n{twin}")
    return maker.__name__, error, problems


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("--seed", type=int, default=random.randrange(10**9))
    parser.add_argument("--runs", type=int, default=200)
    options = parser.parse_args()
    errors, failures = Counter(), 0
    with tempfile.TemporaryDirectory() as folder:
        for seed in range(options.seed, options.seed + options.runs):
            name, error, problems = check(options.program.resolve(), seed, Path(folder))
            errors[name] = max(errors[name], round(error, 2))
            failures += len(problems)
            print(*problems, sep="", end="")
    print(f"{options.runs} outages and their twins, {failures} wrong; the largest errors in seconds: {dict(errors)}")
    sys.exit(1 if failures else 0)


if __name__ == "__main__":
    main()
