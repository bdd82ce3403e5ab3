#!/usr/bin/env python3
"""Compares the processor time of two builds of faultline, with all their children, on campaigns of whole programs.

    tests/benchmarks/programs.py OLD NEW [OPTION...]

The builds take turns on one processor, and each turn is a short campaign. `fuzz` gets the options too.
The exit status is 1 if their digests differ. It needs `tools/bootstrap --with ci`, and beanstalkd on the PATH.
"""

import json
import os
import resource
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

EXAMPLES = Path(__file__).resolve().parents[2] / "docs/examples"
FIRST_SEEDS = (101, 201, 301, 401)

# The runs of a turn, and the arguments of `fuzz`.
JOBS = {
    "hashicorp/raft": (4, ["scenario.txtpb"]),
    "etcd": (3, ["etcd"]),
    "PySyncObj": (4, [str(EXAMPLES / "pysyncobj/scenario.txtpb")]),
    "beanstalkd": (10, [str(EXAMPLES / "beanstalkd/beanstalkd.txtpb")]),
    "a flaky test": (15, ["--", "./raft.test", "-test.v", "-test.run", "^TestRaft_TripleNode$"]),
}


def build_programs(folder: str) -> None:
    for file in (EXAMPLES / "hashicorp-raft").iterdir():
        Path(folder, file.name).write_bytes(file.read_bytes())
    environment = {**os.environ, "GO111MODULE": "off", "GOPATH": "/usr/share/gocode"}
    for arguments in (["build", "-o", "store", "."], ["test", "-c", "github.com/hashicorp/raft"]):
        subprocess.run(["go", *arguments], cwd=folder, env=environment, check=True)


def seconds_of_children() -> float:
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def fuzz(program: str, arguments: list[str], folder: str) -> tuple[float, str]:
    """Returns the processor seconds and the campaign's digest."""
    with tempfile.TemporaryDirectory() as corpus:
        before = seconds_of_children()
        command = [program, "fuzz", "--allow-programs", "--keep-going", "--no-shrink", "--no-verdict", "--jobs", "1",
                   "--format", "json", "--corpus", corpus, *arguments]
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            sys.exit(f"{program} ended with status {done.returncode}:\n{done.stderr}")
        return seconds_of_children() - before, json.loads(done.stdout)["digest"]


def main() -> int:
    if len(sys.argv) < 3:
        print(f"usage: {sys.argv[0]} OLD NEW [OPTION...]", file=sys.stderr)
        return 3
    programs, options = [os.path.abspath(program) for program in sys.argv[1:3]], sys.argv[3:]
    ratios, status = [], 0
    with tempfile.TemporaryDirectory() as folder:
        build_programs(folder)
        os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
        print(f"{'job':16}{'runs':>5}{'old s':>7}{'new s':>7}{'ratio':>7}  digests")
        for name, (runs, arguments) in JOBS.items():
            old, new, is_equal = 0.0, 0.0, True
            for seed in FIRST_SEEDS:
                turn = ["--seed", str(seed), "--runs", str(runs), *options, *arguments]
                (old_seconds, old_digest), (new_seconds, new_digest) = (fuzz(each, turn, folder) for each in programs)
                old, new, is_equal = old + old_seconds, new + new_seconds, is_equal and old_digest == new_digest
            ratios.append(new / old)
            status |= not is_equal
            print(f"{name:16}{runs * len(FIRST_SEEDS):5}{old:7.1f}{new:7.1f}{new / old:7.2f}  "
                  f"{'equal' if is_equal else 'DIFFERENT'}", flush=True)
    print(f"{'geometric mean':35}{statistics.geometric_mean(ratios):7.2f}")
    return status


if __name__ == "__main__":
    sys.exit(main())
