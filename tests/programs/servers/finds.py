"""Measures the processor time that plain `fuzz` needs to find planted bugs.

    finds.py PROGRAM [--seconds 300] [--finds N] [--first-seed S] [LABEL-OR-VARIANT...]

The labels are "store 1" to "store 6" and "leases 1" to "leases 6", also spelled like store_1. They are the default.
Any other name is a variant of store/store.txtpb. The output describes no bug, so an author of the search stays blind.
A miss is a result. The exit status is 1 only if a search could not run, or was not deterministic.
"""
import argparse
import json
import os
import resource
import signal
import subprocess
import sys
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import TemporaryDirectory

HERE = Path(__file__).resolve().parent
LABELS = [f"{server} {number}" for server in ("store", "leases") for number in range(1, 7)]
ENDLESS_RUNS = 10_000_000
POLL_SECONDS = 0.25
INTERRUPTED = 130


@dataclass
class Result:
    runs: int = 0
    seconds: float = 0
    first_find: float | None = None
    invariants: list[str] = field(default_factory=list)  # of each find
    error: str | None = None


def measure(program: Path, name: str, seconds: float, finds: int, seed: int) -> Result:
    variant = name.replace(" ", "_")
    server = "leases" if variant.startswith("leases_") else "store"
    scenario = f"{HERE / server / server}.txtpb:{variant}"
    result, before = Result(), seconds_of_ended_children()
    while len(result.invariants) < finds and result.seconds < seconds:
        code, output = fuzz(program, scenario, seed, seconds - result.seconds)
        result.seconds = seconds_of_ended_children() - before
        if code not in (0, 1, 2, INTERRUPTED) or not output:
            result.error = f"fuzz has the exit code {code} with --seed {seed}"
            break
        summary = json.loads(output.splitlines()[-1])
        result.runs += int(summary["runs"])
        if not summary.get("findings"):
            break
        finding = summary["findings"][0]
        result.invariants.append(finding["monitor"])
        if result.first_find is None:
            result.first_find = result.seconds
        seed = max(seed + int(summary["runs"]), int(finding["seed"]) + 1)
    return result


def fuzz(program: Path, scenario: str, seed: int, seconds: float) -> tuple[int, str]:
    """Runs one campaign, and interrupts it after that much processor time. The option --for would count wall time."""
    command = [str(program), "fuzz", scenario, "--allow-programs", "--jobs", "1", "--no-shrink", "--format", "json",
               "--seed", str(seed), "--runs", str(ENDLESS_RUNS)]
    # The diagnostics may quote a server's log, and so reveal its bug.
    with TemporaryDirectory() as work, subprocess.Popen(command, cwd=work, text=True, stdout=subprocess.PIPE,
                                                        stderr=subprocess.DEVNULL) as process:
        timeout: float | None = POLL_SECONDS
        while True:
            try:
                output, _ = process.communicate(timeout=timeout)
                return process.returncode, output
            except subprocess.TimeoutExpired:
                if seconds_of_tree(process.pid) >= seconds:
                    process.send_signal(signal.SIGINT)
                    timeout = None


def seconds_of_ended_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def seconds_of_tree(root: int) -> float:
    """The processor time of a running process and its descendants, which getrusage cannot see yet."""
    children: dict[int, list[int]] = {}
    ticks: dict[int, int] = {}
    for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
        try:
            fields = Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()
        except OSError:  # the process has ended
            continue
        children.setdefault(int(fields[1]), []).append(pid)
        ticks[pid] = sum(map(int, fields[11:15]))  # utime, stime, cutime and cstime

    def total(pid: int) -> int:
        return ticks.get(pid, 0) + sum(map(total, children.get(pid, [])))

    return total(root) / os.sysconf("SC_CLK_TCK")


def describe(name: str, result: Result) -> str:
    first = "-" if result.first_find is None else f"{result.first_find:.1f}"
    line = (f"{name:<9}  finds {len(result.invariants):<2}  runs {result.runs:<5}  seconds {result.seconds:<6.1f}  "
            f"first {first:<6}  {','.join(sorted(set(result.invariants))) or '-'}")
    return f"{line}  FAILED: {result.error}" if result.error else line


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path)
    parser.add_argument("names", nargs="*", metavar="LABEL-OR-VARIANT")
    parser.add_argument("--seconds", type=float, default=300, help="the processor time for each bug")
    parser.add_argument("--finds", type=int, default=1, help="continue with fresh seeds until this many finds")
    parser.add_argument("--first-seed", type=int, default=1)
    arguments = parser.parse_intermixed_args()
    status = 0
    for name in arguments.names or LABELS:
        result = measure(arguments.program.resolve(), name, arguments.seconds, arguments.finds, arguments.first_seed)
        print(describe(name, result), flush=True)
        if result.error:
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
