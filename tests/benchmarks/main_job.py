#!/usr/bin/env python3
"""Compares the processor time and memory of two builds of faultline on the runs that users start most.

    tests/benchmarks/main_job.py OLD NEW [JOB...]

The speed of a shared machine varies by a third from one second to the next. So both programs start together, and take
turns on one processor. Ratios then repeat within about 2 %. The exit status is 1 if the two outputs differ.
"""

import os
import signal
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

TURN_SECONDS = 0.04
TESTS = Path(__file__).resolve().parent.parent
FIRST = str(TESTS / "testdata/field/first.txtpb")
PROTOCOLS = ("raft", "multi_paxos", "zab", "gossip", "causal_broadcast")

JOBS = {
    "flagship": ["flagship", "--seeds", "1..300"],
    "tiers": [str(TESTS / "benchmarks/three_tiers.txtpb"), "--seed", "1"],
    "swarm": ["swarm", "--seeds", "1..1000"],
    "clients": [str(TESTS / "benchmarks/clients.txtpb"), "--seeds", "1..60"],
    "explore": [FIRST, "--set", "cluster.nodes=5", "--explore", "--seeds", "1..300"],
    **{f"500-{name}": [FIRST, "--protocol", name, "--set", "cluster.nodes=500", "--seed", "1"] for name in PROTOCOLS},
}


@dataclass
class Cost:
    seconds: float
    megabytes: float
    output: bytes


def take_turns(programs: list[str], arguments: list[str]) -> list[Cost]:
    costs: dict[int, Cost] = {}
    with tempfile.TemporaryDirectory() as folder:
        running: dict[int, subprocess.Popen[bytes]] = {}
        for place, program in enumerate(programs):
            with Path(folder, str(place)).open("wb") as output:
                running[place] = subprocess.Popen([program, *arguments], stdout=output, stderr=subprocess.DEVNULL)
            os.kill(running[place].pid, signal.SIGSTOP)
        while running:
            for place, process in list(running.items()):
                os.kill(process.pid, signal.SIGCONT)
                time.sleep(TURN_SECONDS)
                os.kill(process.pid, signal.SIGSTOP)
                ended, status, used = os.wait4(process.pid, os.WNOHANG)
                if not ended:
                    continue
                process.returncode = os.waitstatus_to_exitcode(status)
                if process.returncode not in (0, 1, 2):  # those are verdicts
                    print(f"{programs[place]} ended with status {process.returncode}", file=sys.stderr)
                costs[place] = Cost(used.ru_utime + used.ru_stime, used.ru_maxrss * 1024 / 1e6,
                                    Path(folder, str(place)).read_bytes())
                del running[place]
    return [costs[place] for place in range(len(programs))]


def main() -> int:
    programs, names = sys.argv[1:3], sys.argv[3:] or list(JOBS)
    if len(programs) < 2 or not set(names) <= set(JOBS):
        print(f"usage: {sys.argv[0]} OLD NEW [JOB...], with jobs from: {' '.join(JOBS)}", file=sys.stderr)
        return 3
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
    print(f"{'job':22}{'old s':>7}{'new s':>7}{'ratio':>7}{'old MB':>8}{'new MB':>8}  output")
    status = 0
    for name in names:
        old, new = take_turns(programs, ["run", *JOBS[name], "--jobs", "1", "--format", "json", "--progress", "never"])
        is_equal = bool(old.output) and old.output == new.output
        status |= not is_equal
        print(f"{name:22}{old.seconds:7.2f}{new.seconds:7.2f}{new.seconds / old.seconds:7.2f}"
              f"{old.megabytes:8.0f}{new.megabytes:8.0f}  {'equal' if is_equal else 'DIFFERENT'}", flush=True)
    return status


if __name__ == "__main__":
    sys.exit(main())
