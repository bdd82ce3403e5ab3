"""Counts how often generic code names an invariant, or asks whether the nodes are programs.

    seams.py TREE PROGRAM

An invariant declares its traits (invariants/traits.h), and tools/seam/programs.cc says what differs for programs.
"""
import json
import pathlib
import re
import subprocess
import sys
from collections.abc import Iterator

MOST_NAMES = 15
MOST_CONDITIONS = 25
OF_PROGRAMS = re.compile(r"program|story|explaining/losses|/seam/|/script|paired_|pipeline_model|platform|confirmation"
                         r"|commands/exports")
CONDITION = re.compile(
    r"(?:(?:\.|->)programs(?= \?| &&| \|\||\)| != )|HasPrograms\(|programs\(\)\.empty\(|programs::kProtocol"
    r"|programs\.nodes\.empty).*")
# Parameters of faults, fields of JSON and Maelstrom's workloads have these names too.
HOMONYMS = {"assertions", "availability", "echo", "restart", "unique-ids"}


def matches(tree: pathlib.Path, pattern: re.Pattern[str], skipped: re.Pattern[str] | None) -> Iterator[str]:
    for folder in ("sim", "scenarios", "tools"):
        for path in sorted((tree / folder).rglob("*")):
            name = path.relative_to(tree).as_posix()
            if path.suffix not in (".h", ".cc") or (skipped and skipped.search(name)):
                continue
            for number, line in enumerate(path.read_text().splitlines(), 1):
                for found in pattern.findall(line.split("//")[0]):
                    yield f"{name}:{number}: {found}"


def check(what: str, found: list[str], most: int) -> bool:
    print(f"{len(found)} {what}; at most {most} are allowed")
    print("".join(f"  {place}\n" for place in found), end="")
    return 0 < len(found) <= most


def main() -> int:
    tree = pathlib.Path(sys.argv[1])
    listed = subprocess.run([sys.argv[2], "list", "invariants", "--format", "json"], check=True, capture_output=True)
    names = [item["name"] for item in json.loads(listed.stdout)["invariants"]]
    named = re.compile(f'"(?:{"|".join(set(names) - HOMONYMS)})"|monitor\\S* [=!]= "(?:{"|".join(HOMONYMS)})"')
    results = [check("names of invariants", list(matches(tree, named, None)), MOST_NAMES),
               check("conditions on programs", list(matches(tree, CONDITION, OF_PROGRAMS)), MOST_CONDITIONS)]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
