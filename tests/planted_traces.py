#!/usr/bin/env python3
"""Plants faults in copies of recorded traces, and checks that `faultline traces` finds exactly those.

    tests/planted_traces.py PROGRAM FILE.jsonl...

Each file has one OTLP/JSON export on each line. The clock of each service is shifted in turn; then each valid trace
gets one defect. Exit status: 0 if the findings match the planted faults, otherwise 1.
"""
import collections
import itertools
import json
import random
import subprocess
import sys
import tempfile

KINDS = "orphan cycle self-parent several-roots duplicate conflicting-duplicate child-before-parent".split()
MS = 10**6
MOST_ERROR = 50 * MS


def audit(exports):
    with tempfile.NamedTemporaryFile("w", suffix=".jsonl") as file:
        print(*map(json.dumps, exports), sep="\n", file=file, flush=True)
        return json.loads(subprocess.check_output([sys.argv[1], "traces", file.name, "--format", "json"]))


def findings(exports):
    return collections.Counter((f["kind"], f["trace"], f["span"]) for f in audit(exports)["findings"])


def spans(exports):
    """Each span, after its service and the list that holds it."""
    for resource in (r for export in exports for r in export["resourceSpans"]):
        attributes = {a["key"]: a["value"] for a in resource["resource"]["attributes"]}
        for scope in resource["scopeSpans"]:
            for span in scope["spans"]:
                yield attributes["service.name"]["stringValue"], scope["spans"], span


def shift(exports, service, by):
    for name, _, span in spans(exports):
        for time in ("startTimeUnixNano", "endTimeUnixNano") if name == service else ():
            span[time] = str(int(span[time]) + by)


def clock_errors(exports):
    for service in sorted({name for name, _, _ in spans(exports)}):
        by = random.choice([-350, 1200]) * MS
        shift(exports, service, by)
        for clock in audit(exports)["clocks"]:
            yield abs(int(clock["offset_ns"]) - (by if clock["service"] == service else 0))
        shift(exports, service, -by)


def plant(kind, siblings, leaf, parent):
    """Returns the id of the span that the finding must name."""
    if kind == "cycle":
        parent["parentSpanId"] = leaf["spanId"]
        return min(leaf["spanId"], parent["spanId"])
    if kind == "duplicate":
        siblings.append(leaf)
    elif kind == "conflicting-duplicate":
        siblings.append(dict(leaf, name="another name"))
    elif kind == "child-before-parent":
        leaf["startTimeUnixNano"] = str(int(parent["startTimeUnixNano"]) - 1000 * MS)
    else:
        leaf["parentSpanId"] = {"orphan": "ab" * 8, "self-parent": leaf["spanId"], "several-roots": ""}[kind]
    return leaf["spanId"]


def plant_all(exports, unsound):
    traces = collections.defaultdict(list)
    for _, siblings, span in spans(exports):
        traces[span["traceId"]].append((siblings, span))
    kinds = itertools.cycle(KINDS)
    for trace, members in traces.items():
        children = {span["spanId"]: span for _, span in members if span.get("parentSpanId")}
        parents = {span.get("parentSpanId") for _, span in members}
        leaves = [m for m in members if m[1]["spanId"] not in parents and m[1].get("parentSpanId") in children]
        if leaves and trace not in unsound:
            kind, (siblings, leaf) = next(kinds), random.choice(leaves)
            yield kind, trace, plant(kind, siblings, leaf, children[leaf["parentSpanId"]])


def check(path):
    with open(path, encoding="utf-8") as file:
        exports = [json.loads(line) for line in file]
    error = max(clock_errors(exports))
    before = findings(exports)
    planted = collections.Counter(plant_all(exports, {trace for _, trace, _ in before}))
    wanted, found = before + planted, findings(exports)
    print(f"{path}: {len(planted)} planted, missed {list(wanted - found)}, extra {list(found - wanted)};"
          f" clocks within {error / MS:.1f} ms")
    return found == wanted and error <= MOST_ERROR


if len(sys.argv) < 3:
    sys.exit(__doc__)
random.seed(1)
sys.exit(0 if all([check(path) for path in sys.argv[2:]]) else 1)
