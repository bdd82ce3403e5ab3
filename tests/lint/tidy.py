"""Runs clang-tidy on new C++ (new_code.py), from the root of the tree.

Most of clang-tidy's time goes to shared headers, so the sources of a library are checked as one unit. They are
concatenated and not included, because the static analyser and some checks see only the main file. A marker with a known
finding follows each file, and the file counts as checked only if clang-tidy reports that marker.

Only the files that have changed since the commit in tidy_passed.txt are checked, unless --all is given. Moving a
file, or a header of ours that it includes, is no change.

The output for a unit is cached, for all checkouts. Its key covers the unit's text, every file that it includes, the
options, the configuration and the version of clang-tidy.
"""
import argparse
import functools
import hashlib
import json
import os
import re
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

import new_code

TIDY = "clang-tidy-22"  # earlier versions also examine system headers, which takes half as long again
# The analyser's default of 225,000 steps for each function would take most of the time.
FLAGS = ["-std=c++20", "-w", "-ferror-limit=0", "-Xclang", "-analyzer-config", "-Xclang", "max-nodes=3000",
         '-DHUNTED_PROTOCOL="raft"', '-DFAULTLINE_RELEASE="0"',
         '-DSOURCE_PATH=""', '-DBUILD_PATH=""', '-DPROGRAM_PATH=""']
# With its heap in huge pages, clang-tidy takes a tenth less time.
ENVIRONMENT = {"GLIBC_TUNABLES": f"glibc.malloc.hugetlb=1:glibc.malloc.top_pad={64 << 20}", **os.environ}
DIAGNOSTIC = re.compile(r"^(.+?):(\d+):\d+: (warning|error): (.*)$", re.MULTILINE)
INCLUDES = re.compile(r'^#include ".*\n', re.MULTILINE)
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "faultline-tidy")
PASSED = Path("tests/lint/tidy_passed.txt")
UNIT = "unit.cc"
MARKER = 0  # stands for a line number

Finding = tuple[str, int, str]  # path, line, message


@dataclass
class Result:
    checked: set[str] = field(default_factory=set)
    findings: set[Finding] = field(default_factory=set)
    errors: set[Finding] = field(default_factory=set)


def is_header(path: str) -> bool:
    return path.endswith((".h", ".hpp"))


def unit_of(path: str) -> str:
    if re.search(r"^int main\(|LLVMFuzzerTestOneInput", Path(path).read_text(), re.MULTILINE):
        return path
    if path == "sim/programs/unavailable.cc":  # it stands in for the tracer, and defines the same functions
        return path
    parts = Path(path).parent.parts or (".",)
    if parts[:2] in (("tools", "inputs"), ("tools", "reports")):
        return "/".join(parts[:3])
    return "/".join(parts[:{"tests": 2, "tools": 2, "docs": len(parts)}.get(parts[0], 1)])


def concatenate(paths: list[str]) -> tuple[str, list[tuple[str, int]]]:
    """Returns the text of a unit, and the origin of each of its lines."""
    text, origins = [], []
    for index, path in enumerate(sorted(paths, key=is_header)):
        lines = [f'#include "{path}"'] if is_header(path) else Path(path).read_text().split("\n")
        text += [*lines, f"typedef int TidyMarker{index};"]
        origins += [(path, number) for number in [*range(1, len(lines) + 1), MARKER]]
    return "\n".join(text), origins


@functools.cache
def hash_of_file(path: str) -> str:
    return hashlib.sha256(Path(path).read_bytes()).hexdigest()


@functools.cache
def version_of_tidy() -> str:
    return subprocess.run([TIDY, "--version"], capture_output=True, text=True, check=True).stdout


def key_of(unit: Path, options: list[str]) -> str | None:
    """Returns None if the preprocessor fails."""
    listed = subprocess.run(["clang++", "-M", *options, str(unit)], capture_output=True, text=True)
    if listed.returncode != 0:
        return None
    names = [name.replace("\\ ", " ") for name in re.findall(r"(?:\\ |[^\s\\])+", listed.stdout)[2:]]
    hashes = [(name, hash_of_file(name)) for name in [".clang-tidy", *names]]
    return hashlib.sha256(json.dumps([version_of_tidy(), options, unit.read_text(), hashes]).encode()).hexdigest()


def output_of_tidy(text: str, options: list[str]) -> tuple[int, str, str]:
    """Returns the exit status and both outputs, with paths from the root of the tree."""
    with tempfile.TemporaryDirectory() as work:
        unit = Path(work, UNIT)
        unit.write_text(text)
        key = key_of(unit, options)
        if key and (CACHE / key).is_file():
            status, out, errors = json.loads((CACHE / key).read_text())
            return status, out, errors
        tidy = subprocess.run([TIDY, "--quiet", "--config-file=.clang-tidy", "--header-filter=.*", str(unit),
                               "--", *options], capture_output=True, text=True, errors="replace", env=ENVIRONMENT)
    output = tidy.returncode, tidy.stdout.replace(str(unit), UNIT).replace(f"{Path.cwd()}/", ""), tidy.stderr
    if key and tidy.returncode >= 0:  # a signal says nothing about the unit
        CACHE.mkdir(parents=True, exist_ok=True)
        with tempfile.NamedTemporaryFile("w", dir=CACHE, delete=False) as file:
            json.dump(output, file)
        os.replace(file.name, CACHE / key)
    return output


def run_tidy(paths: list[str], build: str) -> Result:
    text, origins = concatenate(paths)
    folders = sorted({f"-iquote{Path(path).parent}" for path in paths})
    status, out, errors = output_of_tidy(text, [*FLAGS, "-I.", f"-isystem{build}", *folders])
    result = Result()
    for name, number, severity, message in DIAGNOSTIC.findall(out):
        path, line = origins[int(number) - 1] if name == UNIT else (os.path.relpath(name), int(number))
        if severity == "error":
            result.errors.add((path, line, message))
        elif line == MARKER:
            result.checked.add(path)
        else:
            result.findings.add((path, line, message))
    if status != 0:
        return Result(errors=result.errors or {(paths[0], 1, f"clang-tidy failed: {errors[-500:]}")})
    return result


def check(paths: list[str], build: str) -> list[Result]:
    """Checks files together. If they do not compile together, their names may clash, so they are tried in two parts."""
    begun = time.monotonic()
    result = run_tidy(paths, build)
    error = "; {}:{}: {}".format(*min(result.errors)) if result.errors else ""
    print(f"{time.monotonic() - begun:5.0f} s {len(paths):4} in {os.path.commonpath(paths)}{error}", flush=True)
    if not result.errors or len(paths) == 1:
        return [result]
    apart = sorted({path for path, _, _ in result.errors}.intersection(paths))
    if len(apart) in (0, len(paths)):
        apart = paths[:len(paths) // 2]
    results = check(apart, build)
    if any(part.errors for part in results):  # no clash, and a broken header would fail every further attempt too
        return results
    return results + check([path for path in paths if path not in apart], build)


def unused_using_declarations(path: str) -> set[Finding]:
    """clang-tidy overlooks an unused declaration if a later source of the unit uses the same name."""
    lines = [] if is_header(path) else new_code.code_lines(Path(path).read_text())
    words = re.findall(r"\w+", " ".join(lines))
    return {(path, number, f"using decl '{match[1]}' is unused [misc-unused-using-decls]")
            for number, line in enumerate(lines, 1)
            if (match := re.fullmatch(r"using [a-z0-9_:]*::(\w+);", line)) and words.count(match[1]) == 1}


def git_words(*arguments: str) -> list[str]:
    return subprocess.check_output(["git", *arguments], text=True).split("\0")[:-1]


def changed_files() -> set[str] | None:
    """Returns None if every file must be checked: git cannot read the recorded commit, or the checks have changed."""
    commit = PASSED.read_text().split()[-1]
    if new_code.git_object(commit) is None:
        return None
    status = iter(git_words("diff", "-z", "--name-status", "--find-renames", "--relative", commit))
    changed = set(git_words("ls-files", "-z", "--others", "--exclude-standard"))
    for kind in status:
        before = next(status)
        path = next(status) if kind.startswith("R") else before
        is_edited_source = kind[0] in "MR" and path.endswith(new_code.SUFFIXES["c++"])
        if not is_edited_source or (INCLUDES.sub("", new_code.git_object(f"{commit}:./{before}") or "")
                                    != INCLUDES.sub("", Path(path).read_text())):
            changed.add(path)
    return None if ".clang-tidy" in changed else changed


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", help="a build folder with the generated headers")
    parser.add_argument("prefix", nargs="*", default=[""], help="check only the paths that begin with one of these")
    parser.add_argument("--all", action="store_true", help="also check the files that have not changed")
    arguments = parser.parse_args()
    every = {path: lines for path, lines in new_code.new_cpp_lines().items()
             if path.startswith(tuple(arguments.prefix))}
    changed = None if arguments.all else changed_files()
    new = {path: lines for path, lines in every.items() if changed is None or path in changed}
    if len(new) < len(every):
        print(f"SKIPPED: {len(every) - len(new)} files that have not changed since the commit in {PASSED}")
    units = defaultdict(list)
    for path in new:
        units[unit_of(path)].append(path)

    with ThreadPoolExecutor(int(os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL") or len(os.sched_getaffinity(0)))) as pool:
        parts = pool.map(lambda paths: check(paths, arguments.build), sorted(units.values(), key=len, reverse=True))
        results = [result for part in parts for result in part]
    findings = {finding for result in results for finding in result.findings}
    findings.update(*map(unused_using_declarations, new))
    problems = {(path, line, message) for path, line, message in findings if line in new.get(path, ())}
    problems.update(*(result.errors for result in results))
    unchecked = set(new).difference(*(result.checked for result in results))

    for path, line, message in sorted(problems):
        print(f"{path}:{line}: {message}")
    for path in sorted(unchecked):
        print(f"{path}: NOT CHECKED")
    print(f"clang-tidy: checked {len(new) - len(unchecked)} of {len(new)} files, {len(problems)} findings")
    return 1 if problems or unchecked or not every else 0


if __name__ == "__main__":
    sys.exit(main())
