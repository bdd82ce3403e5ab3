"""`run --seeds`, `fuzz`, shards with `merge` and a property agree about generated scenarios.

    python3 tests/properties/one_verdict.py TEST_PROGRAM [--seed N] [--scenarios N]

Each scenario is correct, broken, idle or rarely broken by construction, so the right status is known too.
Exploring it must not pass if it fails as typed, unless its only flaw is a fault without an effect.
"""
import argparse
import random
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

from user_program import User, want

EXPLORE = "swarm.explore=true expect.pooled=true"
RARE_RUNS = 400  # a property has other seeds, and misses 4 % of those with a chance of 1e-7


@dataclass
class Case:
    text: str
    status: int
    protocol: str = "plain_backend"
    runs: int = 20
    explores: bool = True  # with the same status


def clients(dice, more="", cluster=""):
    protocol = dice.choice(("raft", "multi_paxos", "zab"))
    return protocol, (f'cluster {{ protocol: "{protocol}" nodes: 3 {cluster} }}\nrun {{ duration: "3s" }}\n'
                      f'workload {{ clients: {dice.randint(1, 3)} think: "{dice.choice((50, 100))}ms" }}\n{more}')


def gateway(dice, tier="", exporter="", more=""):
    return (f'traces {{ generated {{ services: 1 every: "{dice.choice((150, 200))}ms" }} exporter {{ {exporter} }}\n'
            f'  tiers {{ name: "gateway" like: "collector" {tier} }} }}\n{more}')


def stop(dice, targets, lasts="500ms", kinds=("crash", "shutdown", "pause")):
    kind, at = dice.choice(kinds), dice.choice((1, 2))
    return f'faults {{ kind: "{kind}" at: "{at}s" lasts: "{lasts}" targets: "{targets}" }}\n'


def rarely_long(dice, targets):
    return stop(dice, targets, f"bimodal 200ms..500ms slow {dice.randint(4, 8)}% 20s..25s", ("crash",))


def correct(dice):
    protocol, text = clients(dice, stop(dice, dice.choice(("leader", "follower"))))
    return dice.choice((Case(text, 0, protocol), Case(gateway(dice, more=stop(dice, "backend")), 0)))


def broken(dice):
    protocol, lazy = clients(dice, stop(dice, "all", kinds=("crash",)), 'disk { write_back: "30s" }')
    other, canary = clients(dice, stop(dice, "all") + 'expect { violates: "acknowledged-is-durable" }')
    lossy = gateway(dice, exporter='give_up: "2s"',
                    more=stop(dice, "tier:gateway", "15s", ("crash",)) + 'expect { max_dropped: "0%" }')
    return dice.choice((Case(lazy, 1, protocol), Case(canary, 1, other), Case(lossy, 1)))


def idle(dice):
    protocol, never = clients(dice, 'faults { kind: "crash" when: "SnapshotTaken" lasts: "1s" targets: "leader" }')
    other, unchecked = clients(dice, stop(dice, "leader") + 'expect { holds: "end-to-end-delivery" }')
    useless = gateway(dice, f'batch {{ timeout: "5s" }} exporters {{ max_message_bytes: {dice.randint(20, 60)} }}',
                      more=stop(dice, "backend") + dice.choice(("", "expect { pooled: true }")))
    return dice.choice((Case(never, 2, protocol, explores=False), Case(unchecked, 2, other), Case(useless, 2)))


def rarely_broken(dice):
    limit = rarely_long(dice, "tier:gateway") + 'expect { max_dropped: "5%" }'
    lossy = gateway(dice, exporter='give_up: "12s"', more=limit)
    wedged = gateway(dice, 'exporters { sending_queue { sizer: "items" queue_size: 60 } }',
                     'schedule_delay: "1s" give_up: "never"', limit)
    text, status = dice.choice(((lossy, 1), (wedged, 2)))
    return Case(text, status, runs=RARE_RUNS, explores=False)


def check(user, name, case, dice):
    first = 10 * dice.randrange(10**9) + 1
    seeds = f"{first}..{first + case.runs - 1}"
    for explore in ([], ["--explore"])[:1 + case.explores]:
        fuzz = ("fuzz", name, *explore, "--seeds", seeds, "--keep-going", "--no-shrink", "--corpus")
        shards = [f"{name}.{len(explore)}.{shard}" for shard in range(3)]
        for shard, corpus in enumerate(shards):
            user.faultline(*fuzz, corpus, "--shard", f"{shard}/3")
        for done in (user.faultline("run", name, *explore, "--seeds", seeds),
                     user.faultline(*fuzz, f"{shards[0]}.whole"),
                     user.faultline("merge", f"{shards[0]}.merged", *shards, "--all-shards")):
            want(done.returncode == case.status, done, f"status {case.status} for\n{case.text}")
        done = user.property(dice.randrange(10**9), case.runs, PROTOCOL=case.protocol, SCENARIO=name,
                             SETS=EXPLORE if explore else "")
        want(done.returncode == min(case.status, 1) and "Exception" not in done.stdout, done,
             f"the property to agree with status {case.status} for\n{case.text}")


def main():
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("--seed", type=int, default=random.randrange(10**9))
    parser.add_argument("--scenarios", type=int, default=8)
    given = parser.parse_args()
    print("seed", given.seed, flush=True)
    dice, counts = random.Random(given.seed), Counter()
    with tempfile.TemporaryDirectory() as folder:
        user = User(given.program.resolve(), Path(folder))
        for number in range(given.scenarios):
            kind = (correct, broken, idle, rarely_broken)[number % 4]
            case, name = kind(dice), f"{kind.__name__}{number}.txtpb"
            (user.folder / name).write_text(case.text + "\n")
            check(user, name, case, dice)
            counts[kind.__name__] += 1
    print("all agree:", dict(counts))


if __name__ == "__main__":
    main()
