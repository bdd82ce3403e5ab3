"""The account of spans agrees with a separate calculation from the recording, in random scenarios.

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
from pathlib import Path

PROTOCOLS = ("raft", "multi_paxos", "zab", "gossip", "causal_broadcast")
STORM = 12.0
ROUNDING = 1e-4  # a recording has microseconds
REASONS = {"QueueFull": "queue_full", "GaveUp": "gave_up", "Shutdown": "shutdown", "Refused": "refused"}


def faults(draw, targets):
    text = ""
    for _ in range(draw.randint(1, 3)):
        kind = draw.choice(("crash", "pause", "partition", "packet_loss", "shutdown"))
        extra = {"partition": 'params { key: "outsiders" value: "true" }',
                 "packet_loss": 'params { key: "chance" value: "70%" }'}.get(kind, "")
        text += (f'faults {{ kind: "{kind}" at: "{draw.randint(1500, 9000)}ms" lasts: "{draw.randint(200, 6000)}ms" '
                 f'targets: "{draw.choice(targets)}" {extra} }}\n')
    return text + f'run {{ duration: "{STORM:.0f}s" }}\n'


def with_spans(draw, has_tiers):
    protocol = "" if has_tiers and draw.random() < 0.5 else f'protocol: "{draw.choice(PROTOCOLS)}" nodes: 3'
    tiers = 'tiers { name: "gateway" nodes: 2 batch {} exporters { timeout: "1s" } }' if has_tiers else ""
    return (f'cluster {{ {protocol} network {{ loss: "{draw.choice((0, 2, 10))}%" }} }}\n'
            f'traces {{ generated {{ services: 3 every: "200ms" }} '
            f'transport: "{draw.choice(("tcp", "messages"))}" {tiers}\n'
            f'  exporter {{ schedule_delay: "300ms" timeout: "500ms" initial_backoff: "200ms" give_up: "2s" '
            f'max_batch: 8 max_queue: {draw.choice((8, 500))} }} }}\n'
            + faults(draw, ("all", "application", "tier:gateway" if has_tiers else "majority")))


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
    has_tiers = seed % 2 == 1
    text = with_spans(draw, has_tiers)
    (folder / "s.txtpb").write_text(text)
    done = subprocess.run([program, "run", "s.txtpb", "--seed", str(seed), "--format", "json", "--recording", "r.txt"],
                          cwd=folder, capture_output=True, text=True)
    try:
        assert done.returncode in (0, 2), done.stderr  # 2: its faults did nothing
        report = json.loads(done.stdout)
        lines = [line.split(maxsplit=2) for line in (folder / "r.txt").read_text().splitlines()]
        lines = [(float(time.rstrip("s")), words) for _, time, words in lines]
        return check_spans(report, lines, has_tiers)
    except AssertionError:
        print(f"seed {seed}:\n{text}{done.stdout[-3000:]}")
        raise


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("--seed", type=int, default=random.randrange(10**9))
    parser.add_argument("--runs", type=int, default=100)
    options = parser.parse_args()
    seen = Counter()
    with tempfile.TemporaryDirectory() as folder:
        for seed in range(options.seed, options.seed + options.runs):
            seen += check(options.program.resolve(), seed, Path(folder))
    print(dict(seen))
    missing = {"lost", "acknowledged_lost", "duplicated", "outages_of_exporters"} - seen.keys()
    sys.exit(f"no run had: {missing}" if missing else 0)


if __name__ == "__main__":
    main()
