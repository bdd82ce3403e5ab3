"""Outages and the account of spans agree with a separate calculation from the recording, in random scenarios.

    python3 tests/properties/accounts.py PROGRAM [--seed N] [--runs N]
"""
import argparse
import json
import random
import re
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

PROTOCOLS = ("raft", "multi_paxos", "zab", "gossip", "causal_broadcast")
STORM = 12.0
ROUNDING = 1e-4  # a recording has microseconds
REASONS = {"QueueFull": "queue_full", "GaveUp": "gave_up", "Shutdown": "shutdown", "Refused": "refused"}


@dataclass
class Attempt:
    began: float
    ended: float = float("inf")
    served: bool = False
    met_pause: bool = False


def faults(draw, targets):
    text = ""
    for _ in range(draw.randint(1, 3)):
        kind = draw.choice(("crash", "pause", "partition", "packet_loss", "shutdown"))
        extra = {"partition": 'params { key: "outsiders" value: "true" }',
                 "packet_loss": 'params { key: "chance" value: "70%" }'}.get(kind, "")
        text += (f'faults {{ kind: "{kind}" at: "{draw.randint(1500, 9000)}ms" lasts: "{draw.randint(200, 6000)}ms" '
                 f'targets: "{draw.choice(targets)}" {extra} }}\n')
    return text + f'run {{ duration: "{STORM:.0f}s" }}\n'


def with_clients(draw):
    return (f'cluster {{ protocol: "{draw.choice(PROTOCOLS)}" nodes: {draw.choice((3, 5))} }}\n'
            f'workload {{ clients: {draw.randint(1, 4)} timeout: "{draw.choice(("300ms", "1s", "5s"))}" }}\n'
            + faults(draw, ("any", "majority", "all")))


def with_spans(draw, has_tiers):
    protocol = "" if has_tiers and draw.random() < 0.5 else f'protocol: "{draw.choice(PROTOCOLS)}" nodes: 3'
    tiers = 'tiers { name: "gateway" nodes: 2 batch {} exporters { timeout: "1s" } }' if has_tiers else ""
    return (f'cluster {{ {protocol} network {{ loss: "{draw.choice((0, 2, 10))}%" }} }}\n'
            f'traces {{ generated {{ services: 3 every: "200ms" }} '
            f'transport: "{draw.choice(("tcp", "messages"))}" {tiers}\n'
            f'  exporter {{ schedule_delay: "300ms" timeout: "500ms" initial_backoff: "200ms" give_up: "2s" '
            f'max_batch: 8 max_queue: {draw.choice((8, 500))} }} }}\n'
            + faults(draw, ("all", "application", "tier:gateway" if has_tiers else "majority")))


def attempts_in(lines):
    attempts, open_by_client, resumed = [], {}, {}
    for time, text in lines:
        if asks := re.match(r"(c\d+)#(\d+) asks", text):
            attempts.append(Attempt(time))
            open_by_client[asks[1]] = (asks[2], attempts[-1])
        elif pause := re.match(r"fault pause ends \[(.*)\]", text):
            resumed.update(dict.fromkeys(pause[1].split(), time))
        elif text.startswith("the fault phase is over"):
            resumed.update(dict.fromkeys((f"n{number}" for number in range(5)), time))
        elif (read := re.match(r"(c\d+)#\d+->(n\d+) Request", text)) and read[1] in open_by_client:
            open_by_client[read[1]][1].met_pause |= resumed.get(read[2]) == time
        elif late := re.match(r"(c\d+) times out", text):
            open_by_client.pop(late[1])[1].ended = time
        elif reply := re.match(r"n\d+->(c\d+)#(\d+) Reply\{(.)", text):
            if open_by_client.get(reply[1], "-")[0] != reply[2]:
                continue  # it has timed out
            attempt = open_by_client.pop(reply[1])[1]
            attempt.ended, attempt.served = time, reply[3] != "-"
    return attempts


def disabled_periods(lines, nodes, elects):
    """The periods in which no running node reaches the clients, or a majority is missing."""
    down, faults, periods, since = set(), [], [], None
    for time, text in lines:
        if change := re.match(r"(n\d+) (crashes|stops|restarts)", text):
            (down.discard if change[2] == "restarts" else down.add)(change[1])
        elif fault := re.match(r"fault (pause|partition) (begins|ends) \[(.*)\]", text):
            (faults.append if fault[2] == "begins" else faults.remove)((fault[1], frozenset(fault[3].split())))
        elif text.startswith("the fault phase is over"):
            faults.clear()
        else:
            continue
        paused = {node for kind, victims in faults if kind == "pause" for node in victims}
        sides = Counter(tuple(node in victims for kind, victims in faults if kind == "partition")
                        for node in {f"n{number}" for number in range(nodes)} - down - paused)
        works = any(not any(side) for side in sides) and (not elects or 2 * max(sides.values()) > nodes)
        if works and since is not None:
            periods.append((since, time))
        since = None if works else time if since is None else since
    return periods


def joined(periods):
    union = []
    for begin, end in sorted(periods):
        if union and begin <= union[-1][1]:
            union[-1] = (union[-1][0], max(end, union[-1][1]))
        else:
            union.append((begin, end))
    return union


def outages_of(attempts, disabled, threshold):
    """By docs/development/liveness.md, for links without loss. Returns pairs of times."""
    outages, since = [], 0.0
    for served in sorted((one for one in attempts if one.served), key=lambda one: one.ended):
        until, asked = served.ended, served.ended if served.met_pause else max(served.began, since)
        failed = [one.began for one in attempts if one is not served and since <= one.began <= until
                  and (one.ended <= until and not one.served or until - one.began > threshold)]
        if since > 0:
            proven = [(max(begin, since), min(end, until)) for begin, end in disabled if begin < until and end > since]
            proven.append((asked, until))
            if len(failed) >= 3:
                proven.append((min(failed), until if asked - max(failed) <= threshold else max(failed)))
            outages += joined(proven)
        since = until
    return [(begin, end) for begin, end in outages if end - begin > threshold]


def check_clients(report, lines, text):
    service = {name: int(value) / 1e9 for name, value in report["service"].items()}
    protocol, nodes = re.search(r'protocol: "(\w+)" nodes: (\d+)', text).groups()
    disabled = disabled_periods(lines, int(nodes), protocol in ("raft", "multi_paxos", "zab"))
    outages = outages_of(attempts_in(lines), disabled, service["threshold_ns"])
    unserved = sum(min(end, STORM) - min(begin, STORM) for begin, end in outages)
    assert abs(service["unserved_ns"] - unserved) < ROUNDING, outages
    longest = max((end - begin for begin, end in outages), default=0)
    assert abs(service["longest_outage_ns"] - longest) < ROUNDING, outages
    assert abs(service["available_ppm"] * 1000 - (1 - unserved / STORM)) < ROUNDING
    return Counter(outages=len(outages))


def check_spans(report, lines, has_tiers):
    facts, reasons, answers = {}, {}, []
    for time, text in lines:
        if fact := re.search(r"announces Span(\w+)\{(?:content=)?(\w+) ?(\w*)", text):
            facts.setdefault(fact[1], Counter())[fact[2]] += 1
            if fact[1] == "Dropped":
                reasons[fact[2]] = REASONS[fact[3]]
            if fact[1] == "Confirmed":
                answers.append(time)
    emitted, stored, confirmed, acknowledged = (
        facts.get(name, Counter()) for name in ("Emitted", "Stored", "Confirmed", "Acknowledged"))
    lost = emitted.keys() - stored.keys()
    account = report["spans"]["account"]
    losses = Counter({(loss["at"], loss["reason"]): int(loss["spans"]) for loss in account["lost"]})
    expected = {"stored": len(stored), "sampled_out": 0, "in_flight": 0,
                "acknowledged_lost": len(lost & confirmed.keys()),
                "duplicated": sum(times > 1 for times in acknowledged.values()),
                "extra_copies": acknowledged.total() - len(acknowledged)}
    assert {name: int(account[name]) for name in expected} == expected, expected
    assert losses.total() == len(lost) == int(report["spans"]["lost"]), len(lost)
    if not has_tiers:
        assert losses == Counter(("application", reasons.get(span, "crash")) for span in lost)
    begin = int(report["service"]["longest_outage_from_ns"]) / 1e9
    end = begin + int(report["service"]["longest_outage_ns"]) / 1e9
    assert not any(begin + ROUNDING < time < end - ROUNDING for time in answers)
    return Counter(lost=len(lost), acknowledged_lost=expected["acknowledged_lost"], duplicated=expected["duplicated"],
                   outages_of_exporters=end > begin)


def check(program, seed, folder):
    draw = random.Random(seed)
    kind = ("clients", "spans", "tiers")[seed % 3]
    text = with_clients(draw) if kind == "clients" else with_spans(draw, kind == "tiers")
    (folder / "s.txtpb").write_text(text)
    done = subprocess.run([program, "run", "s.txtpb", "--seed", str(seed), "--format", "json", "--recording", "r.txt"],
                          cwd=folder, capture_output=True, text=True)
    try:
        assert done.returncode in (0, 2), done.stderr  # 2: its faults did nothing
        report = json.loads(done.stdout)
        lines = [line.split(maxsplit=2) for line in (folder / "r.txt").read_text().splitlines()]
        lines = [(float(time.rstrip("s")), words) for _, time, words in lines]
        if kind == "clients":
            return check_clients(report, lines, text)
        return check_spans(report, lines, kind == "tiers")
    except AssertionError:
        print(f"seed {seed}:\n{text}{done.stdout[-3000:]}")
        raise


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("--seed", type=int, default=random.randrange(10**9))
    parser.add_argument("--runs", type=int, default=150)
    options = parser.parse_args()
    seen = Counter()
    with tempfile.TemporaryDirectory() as folder:
        for seed in range(options.seed, options.seed + options.runs):
            seen += check(options.program.resolve(), seed, Path(folder))
    print(dict(seen))
    missing = {"outages", "lost", "acknowledged_lost", "duplicated", "outages_of_exporters"} - seen.keys()
    sys.exit(f"no run had: {missing}" if missing else 0)


if __name__ == "__main__":
    main()
