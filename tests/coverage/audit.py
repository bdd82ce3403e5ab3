#!/usr/bin/env python3
"""Audits the swarms by coverage: which lines of a protocol does plain `fuzz` run?

    tests/coverage/audit.py BUILD [PROTOCOL...]

BUILD is a folder in which g++ has built faultline. Only the objects that hold a protocol's code are compiled again,
with counters, and linked with the others. A campaign has a fixed number of runs, so its result is the same everywhere.

The audit fails if a campaign leaves a message, timer or record unused, if it runs less than 97 % of a subject's lines,
or if unreached.txt has no reason for a line that did not run. A function that nothing calls is not compiled, so its
lines do not count.
"""
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[2]
LEAST_PERCENT = 97


class Campaign(NamedTuple):
    runs: int  # at most 30 processor seconds of the release build
    shared: tuple[str, ...] = ()  # folders of protocols/ that it must cover too
    parts: tuple[str, ...] = ()  # its own files that are not named after it
    unused: str = ""  # the parts that its campaign rightly leaves unused
    least_percent: int = LEAST_PERCENT


CAMPAIGNS = {
    "raft": Campaign(3000, ("collector/tiers",)),
    "multi_paxos": Campaign(2000),
    "zab": Campaign(2000),
    "virtual_synchrony": Campaign(1000),
    "gossip": Campaign(3000, ("convergence",)),
    "causal_broadcast": Campaign(2000),
    "swim": Campaign(1500),
    "async_replication": Campaign(7000),
    "ntp": Campaign(1000),
    "fenced_lock": Campaign(1500, least_percent=93),  # five of its few lines only label pictures
    "barrier": Campaign(1500),
    "saga": Campaign(1500),
    # It shares the coordination service with protocols that open sessions.
    "two_phase_commit": Campaign(1500, parts=("coordinator", "participant"),
                                 unused="message SessionStatus, timer ExpiryTimer"),
    "ring": Campaign(1500),
    "batch_collectors": Campaign(1000, parts=("span_batches",)),
}


class Line(NamedTuple):
    file: str  # from protocols/
    number: int
    text: str


class Reason(NamedTuple):
    file: str
    text: str  # a part of the line


def output_of(command: list[str], folder: Path) -> str:
    return subprocess.run(command, cwd=folder, check=True, stdout=subprocess.PIPE, text=True).stdout


def subjects_of(protocol: str) -> dict[str, str]:
    """Returns a pattern for the files of each subject."""
    shared = {folder: f"{folder}/" for folder in CAMPAIGNS[protocol].shared}
    names = [protocol, *CAMPAIGNS[protocol].parts]
    return {protocol: f"[a-z]+/({'|'.join(names)})[./]", **shared}


def compilations_of(protocol: str, build: Path) -> dict[str, list[str]]:
    """Returns the commands of the objects that hold the subjects' code, by object."""
    sources = [f"protocols/{pattern}" for pattern in subjects_of(protocol).values()]
    sources.append(rf"bindings/{protocol}(_collectors)?\.cc")
    commands = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        if not re.search(r" -o CMakeFiles/faultline_(bindings|protocols)\.dir/", entry["command"]):
            continue
        parts = Path(entry["file"]).read_text() if "/unity/" in entry["file"] else entry["file"]
        if re.search("|".join(sources), parts):
            words = shlex.split(entry["command"])
            commands[words[words.index("-o") + 1]] = words
    return commands


def with_counters(words: list[str], protocol: str, target: Path) -> list[str]:
    files = ";".join(f"protocols/{pattern}" for pattern in subjects_of(protocol).values())
    kept = [word for before, word in zip(["", *words], words)
            if "-include" not in (before, word) and "-o" not in (before, word) and "inlin" not in word]
    # A function that is inlined early into one without counters would lose its own.
    return [*kept, "-w", "-O1", "-fno-early-inlining", "-finline-small-functions", "--coverage",
            f"-fprofile-filter-files={files}", "-o", str(target)]


def build_program(protocol: str, build: Path, work: Path) -> Path:
    compilations = compilations_of(protocol, build)
    objects = {plain: work / Path(plain).name for plain in compilations}

    def compile_object(plain: str) -> None:
        if not objects[plain].exists() or objects[plain].stat().st_mtime < (build / plain).stat().st_mtime:
            output_of(with_counters(compilations[plain], protocol, objects[plain]), build)

    with ThreadPoolExecutor(int(os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL", "2"))) as pool:
        list(pool.map(compile_object, compilations))
    link = output_of(["ninja", "-t", "commands", "faultline"], build).splitlines()[-1].split("&&")[1]
    linker, *words = [word for word in shlex.split(link) if word not in objects]
    words[words.index("-o") + 1] = str(work / "faultline")
    # The linker keeps the first copy of a shared function.
    output_of([linker, "--coverage", *map(str, objects.values()), *words], build)
    return work / "faultline"


def counts_in(work: Path) -> dict[Line, int]:
    """Adds up the counts of all objects, and of all instances of a template."""
    counts: dict[Line, int] = {}
    for report in output_of(["gcov", "--json-format", "--stdout", *map(str, work.glob("*.gcda"))], work).splitlines():
        for source in json.loads(report)["files"]:
            path = Path(source["file"]).resolve()
            if not path.is_relative_to(ROOT / "protocols"):
                continue
            texts = path.read_text().splitlines()
            for entry in source["lines"]:
                number = entry["line_number"]
                line = Line(str(path.relative_to(ROOT / "protocols")), number, texts[number - 1].strip())
                if re.search(r"\w", line.text):  # a lone brace only cleans up after an exception
                    counts[line] = counts.get(line, 0) + entry["count"]
    return counts


def read_reasons(text: str) -> list[Reason]:
    """Reads paragraphs of a comment, which is the reason, and of lines `FILE: TEXT`."""
    reasons = []
    for paragraph in text.strip().split("\n\n"):
        if not paragraph.startswith("# "):
            raise ValueError(f"want a reason before: {paragraph}")
        reasons += [Reason(*line.split(": ", 1)) for line in paragraph.splitlines() if not line.startswith("#")]
    return reasons


def problems_of(subject: str, counts: dict[Line, int], reasons: list[Reason],
                least_percent: int = LEAST_PERCENT) -> list[str]:
    if not counts:
        return [f"{subject}: no line has a counter"]
    missed = sorted(line for line, count in counts.items() if count == 0)
    ran = len(counts) - len(missed)
    print(f"{subject}: {ran} of {len(counts)} lines ran, {100 * ran / len(counts):.1f} %", flush=True)
    problems = [f"protocols/{line.file}:{line.number}: did not run, and has no reason: {line.text}" for line in missed
                if not any(reason.file == line.file and reason.text in line.text for reason in reasons)]
    if 100 * ran < least_percent * len(counts):
        problems.append(f"{subject}: less than {least_percent} % of the lines ran")
    return problems


def audit(protocol: str, build: Path, reasons: list[Reason]) -> list[str]:
    work = build / "coverage" / protocol
    work.mkdir(parents=True, exist_ok=True)
    program = build_program(protocol, build, work)
    for old in work.glob("*.gcda"):
        old.unlink()
    shutil.rmtree(work / "found", ignore_errors=True)  # or the campaign would resume
    # The counters are not atomic, so the campaign has one thread.
    fuzz = subprocess.run([program, "fuzz", "--protocol", protocol, "--runs", str(CAMPAIGNS[protocol].runs),
                           "--jobs", "1", "--recheck", "0%", "--keep-going", "--no-shrink"],
                          cwd=work, stdout=subprocess.PIPE, text=True, check=False)
    problems = [f"{protocol}: unused: {parts}" for parts in re.findall(r"(?m)^ *unused +\w+: (.*)", fuzz.stdout)
                if parts != CAMPAIGNS[protocol].unused]
    if fuzz.returncode != 0:
        problems.append(f"{protocol}: the campaign ended with status {fuzz.returncode}:\n{fuzz.stdout}")
    counts = counts_in(work)
    for subject, pattern in subjects_of(protocol).items():
        own = {line: count for line, count in counts.items() if re.match(pattern, line.file)}
        problems += problems_of(subject, own, reasons, CAMPAIGNS[protocol].least_percent)
    return problems


def main(arguments: list[str]) -> int:
    if not arguments or not set(arguments[1:]) <= set(CAMPAIGNS):
        print(f"usage: audit.py BUILD [PROTOCOL...], with protocols from: {' '.join(CAMPAIGNS)}", file=sys.stderr)
        return 3
    reasons = read_reasons((ROOT / "tests/coverage/unreached.txt").read_text())
    problems = [problem for protocol in arguments[1:] or CAMPAIGNS
                for problem in audit(protocol, Path(arguments[0]).resolve(), reasons)]
    print("\n".join(problems) or "every line ran, or has a reason in tests/coverage/unreached.txt")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
