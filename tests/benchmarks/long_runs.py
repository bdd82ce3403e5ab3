#!/usr/bin/env python3
"""Measures whether the cost of a run grows faster than its length, for each protocol under partitions and crashes.

    tests/benchmarks/long_runs.py PROGRAM [PATTERN...]

A case is named PROTOCOL/LOAD/FAULT, and a PATTERN such as `gossip/*/crash` selects cases. The short run is lengthened
until the program's start no longer matters. The long run is ten times as long, and may cost 13 times as much processor
time and peak memory. The exit status is 1 if it costs more, or if it ends early and so shows nothing.
docs/development/measurements.md names the cases that are known to grow faster.
"""

import fnmatch
import itertools
import json
import math
import os
import resource
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

FACTOR = 10
MOST_GROWTH = 13
SHORT_CPU_SECONDS = 0.12
LONGEST_SHORT_RUN = 24 * 3600 // FACTOR  # run.duration is at most a day
ROUNDS = 3  # a case that seems too slow is repeated, and the least times count
USAGE_ERROR = 3

FAULTS = ("partition", "crash")
LOADS = {
    "quiet": 'workload { clients: 1 think: "1s" }',  # most of the cost is that of the faults
    "clients": "workload { clients: 3 }",
    "traces": 'traces { generated { services: 3 every: "100ms..300ms" } }',
}
ROW = "{:36} {:>8} {:>15} {:>6} {:>13} {:>6}  {:8}  {}"


@dataclass(frozen=True)
class Cost:
    seconds: float
    megabytes: float
    status: int
    simulated_seconds: float
    digest: str


def scenario(protocol: str, load: str, fault: str) -> str:
    return (
        f'cluster {{ protocol: "{protocol}" }}\n{LOADS[load]}\n'
        f'faults {{ kind: "{fault}" every: "2s..4s" lasts: "1s" targets: "any" }}\n'
        "run { keep_going: true }\n"  # some protocols are known to break
    )


def measure(program: str, file: Path, duration: int, most_seconds: float = 60) -> Cost:
    def limit() -> None:
        resource.setrlimit(resource.RLIMIT_CPU, (math.ceil(most_seconds), math.ceil(most_seconds)))

    command = [program, "run", str(file), "--set", f"run.duration={duration}s", "--jobs", "1", "--format", "json"]
    with tempfile.TemporaryFile() as output:
        child = subprocess.Popen(command, stdout=output, stderr=subprocess.DEVNULL, preexec_fn=limit)
        _, status, usage = os.wait4(child.pid, 0)
        child.returncode = os.waitstatus_to_exitcode(status)
        output.seek(0)
        report = json.loads(output.readline()) if 0 <= child.returncode < USAGE_ERROR else {}
    return Cost(
        seconds=usage.ru_utime + usage.ru_stime,
        megabytes=usage.ru_maxrss * 1024 / 1e6,
        status=child.returncode,
        simulated_seconds=int(report.get("simulated_ns", 0)) / 1e9,
        digest=report.get("digest", "-"),
    )


def short_run(program: str, file: Path) -> tuple[int, Cost]:
    duration = 30
    cost = measure(program, file, duration)
    while cost.seconds < SHORT_CPU_SECONDS and cost.simulated_seconds >= duration and duration < LONGEST_SHORT_RUN:
        duration = min(duration * (4 if cost.seconds < SHORT_CPU_SECONDS / 3 else 2), LONGEST_SHORT_RUN)
        cost = measure(program, file, duration)
    return duration, cost


def grows_like_the_run(program: str, name: str, file: Path) -> bool:
    duration, short = short_run(program, file)
    if short.status == USAGE_ERROR:  # the protocol does not take this load
        return True
    most_seconds = 2 * MOST_GROWTH * short.seconds
    long = measure(program, file, FACTOR * duration, most_seconds)
    for _ in range(ROUNDS - 1):
        if long.status < 0 or long.seconds <= MOST_GROWTH * short.seconds:
            break
        short = min(short, measure(program, file, duration), key=lambda cost: cost.seconds)
        long = min(long, measure(program, file, FACTOR * duration, most_seconds), key=lambda cost: cost.seconds)
    time, memory = long.seconds / short.seconds, long.megabytes / short.megabytes
    flaws = []
    if max(time, memory) > MOST_GROWTH:
        flaws.append("grows too fast")
    if long.simulated_seconds < FACTOR * duration:
        flaws.append("stopped" if long.status < 0 else "ended early")
    seconds, megabytes = f"{short.seconds:.2f} to {long.seconds:.2f}", f"{short.megabytes:.0f} to {long.megabytes:.0f}"
    figures = (f"{duration} s", seconds, f"{time:.1f}", megabytes, f"{memory:.1f}")
    print(ROW.format(name, *figures, short.digest[:8], ", ".join(flaws)).rstrip(), flush=True)
    return not flaws


def main(arguments: list[str]) -> int:
    if not arguments or not os.access(arguments[0], os.X_OK):
        print("usage: tests/benchmarks/long_runs.py PROGRAM [PATTERN...]", file=sys.stderr)
        return USAGE_ERROR
    program, patterns = arguments[0], arguments[1:] or ["*"]
    listed = subprocess.run([program, "list", "protocols"], check=True, capture_output=True, text=True).stdout
    protocols = [line.split()[0] for line in listed.splitlines() if line[:1].strip()]
    cases = [
        case
        for case in itertools.product(protocols, LOADS, FAULTS)
        if any(fnmatch.fnmatchcase("/".join(case), pattern) for pattern in patterns)
    ]
    if not cases:
        print(f"no case matches; a case has a name like {protocols[0]}/clients/crash", file=sys.stderr)
        return USAGE_ERROR
    print(ROW.format("case", "short", "processor s", "ratio", "MB", "ratio", "digest", "").rstrip())
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "long.txtpb")
        results = []
        for case in cases:
            file.write_text(scenario(*case))
            results.append(grows_like_the_run(program, "/".join(case), file))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
