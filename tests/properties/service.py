"""Delays, outages and served shares agree with a separate calculation from the recording, in random scenarios.

    python3 tests/properties/service.py PROGRAM [--seed N] [--runs N]

The calculation follows docs/reference/figures.md and docs/development/liveness.md, for links without loss.
A recording does not show when a request meets a stopped node. Where that matters, it gives a lower and an upper bound.
"""
import argparse
import json
import math
import random
import re
import statistics
import subprocess
import sys
import tempfile
from collections import Counter, defaultdict
from dataclasses import dataclass
from pathlib import Path

PROTOCOLS = ("raft", "multi_paxos", "zab", "gossip", "causal_broadcast")
STORM = 12.0
ROUNDING = 1e-4  # a recording has microseconds
LATENCY = 0.0101  # the longest
REGIONS = ("eu", "ap")
STAGES = ("acknowledged", "stored", "everywhere")


@dataclass
class Cluster:
    protocol: str
    nodes: int
    has_regions: bool
    voters: int = 0  # 0: any `acks` nodes will do
    acks: int = 1
    reads_locally: bool = True
    text: str = ""

    def has_quorum(self, nodes, kind):
        if kind == "reads" and self.reads_locally:
            return bool(nodes)
        return 2 * sum(node < self.voters for node in nodes) > self.voters if self.voters else len(nodes) >= self.acks


def draw_cluster(draw, loss=0):
    cluster = Cluster(draw.choice(PROTOCOLS), draw.choice((3, 5)), draw.random() < 0.5)
    config = {}
    if cluster.protocol in ("gossip", "causal_broadcast"):
        config["acks"] = cluster.acks = draw.randint(1, 3)
    else:
        cluster.voters = draw.choice((3, cluster.nodes))
        if cluster.voters < cluster.nodes:
            config = {"observers": 2} if cluster.protocol == "zab" else {"voters": 3}
        cluster.reads_locally = cluster.protocol == "raft" and draw.random() < 0.5
        if cluster.reads_locally:
            config["reads"] = "follower"
    regions = f'regions {{ name: "eu" nodes: {cluster.nodes - 1} }} regions {{ name: "ap" nodes: 1 }}'
    cluster.text = (f'cluster {{ protocol: "{cluster.protocol}" nodes: {cluster.nodes} network {{ loss: "{loss}%" }} '
                    + "".join(f'config {{ key: "{key}" value: "{value}" }} ' for key, value in config.items())
                    + (regions if cluster.has_regions else "") + " }\n")
    return cluster


def draw_faults(draw, cluster, kinds, targets):
    text = ""
    for _ in range(draw.randint(1, 3)):
        kind, target = draw.choice(kinds), draw.choice(targets)
        extra = {"partition": 'params { key: "outsiders" value: "true" }',
                 "packet_loss": 'params { key: "chance" value: "70%" }'}.get(kind, "")
        if kind == "partition" and cluster.has_regions and draw.random() < 0.5:
            target, extra = "zone:ap", extra + ' params { key: "own_clients" value: "true" }'
        elif kind == "partition" and cluster.has_regions:
            target = "n0"  # so that the victims tell the two kinds of partition apart
        text += (f'faults {{ kind: "{kind}" at: "{draw.randint(3000, 9000)}ms" lasts: "{draw.randint(200, 6000)}ms" '
                 f'targets: "{target}" {extra} }}\n')
    return text + f'run {{ duration: "{STORM:.0f}s" }}\n'


class Faults:
    """The state of the nodes, as far as the recording has been read."""

    def __init__(self):
        self.down, self.open = set(), []

    def read(self, text):
        """Returns whether the line is the act of a fault."""
        if change := re.match(r"n(\d+) (crashes|stops|restarts)", text):
            (self.down.discard if change[2] == "restarts" else self.down.add)(int(change[1]))
        elif fault := re.match(r"fault (\w+) (begins|ends|continues) \[(.*)\]", text):
            window = (fault[1], frozenset(int(name[1:]) for name in fault[3].split()))
            if fault[2] != "continues":
                (self.open.append if fault[2] == "begins" else self.open.remove)(window)
            if fault[2] == "ends" and fault[1] in ("crash", "shutdown"):  # a paused node restarts, but says so later
                self.down -= (window[1] & self.victims("pause")) - self.victims("crash") - self.victims("shutdown")
        elif text.startswith("the fault phase is over"):
            self.open.clear()
        else:
            return False
        return True

    def victims(self, wanted):
        return {node for kind, victims in self.open if kind == wanted for node in victims}

    def running(self, nodes):
        return set(nodes) - self.down - self.victims("pause")

    def standing(self, nodes):
        return set(nodes) - self.down - self.victims("shutdown")


# --- outages ---

@dataclass
class Attempt:
    began: float
    caller: str
    receiver: int = -1  # unknown
    kind: str = "any"
    region: str = ""
    ended: float = math.inf
    served: bool = False
    may_be_detour: bool = False
    is_detour: bool = False


def region_of(cluster, caller):
    return REGIONS[caller % 2] if cluster.has_regions else ""


def requests_in(lines, cluster):
    attempts, open_by_client = {}, {}
    for time, text in lines:
        if asks := re.match(r"(c(\d+)#\d+) asks n(\d+)", text):
            attempts[asks[1]] = Attempt(time, asks[2], int(asks[3]), "reads" if "Get" in text else "writes",
                                        region_of(cluster, int(asks[2])))
            open_by_client[asks[2]] = asks[1]
        elif late := re.match(r"c(\d+) times out", text):
            attempts[open_by_client.pop(late[1])].ended = time
        elif (reply := re.match(r"n\d+->(c(\d+)#\d+) Reply\{(.)", text)) and open_by_client.get(reply[2]) == reply[1]:
            attempt = attempts[open_by_client.pop(reply[2])]
            attempt.ended, attempt.served = time, reply[3] != "-"
    return list(attempts.values())


def exports_in(lines):
    """The attempts of collectors."""
    attempts, open_by_request = [], {}
    for time, text in lines:
        if begun := re.match(r"(n\d+) announces ExportAttempted\{(\d+)", text):
            attempts.append(open_by_request.setdefault(begun.groups(), Attempt(time, begun[1])))
        elif ended := re.match(r"(n\d+) announces AttemptEnded\{(\d+) \S+ (\w+)", text):
            attempt = open_by_request.pop(ended.groups()[:2])
            attempt.ended, attempt.served = time, ended[3] == "Success"
    return attempts


def queries_in(lines, timeout):
    """Those of the sample."""
    attempts = {}
    for time, text in lines:
        if asked := re.match(r"(n\d+) announces TraceQueried\{\w+ (\d+) n(\d+)\}", text):
            attempts[asked[1], asked[2]] = Attempt(time, asked[1], int(asked[3]), "reads", ended=time + timeout)
        elif answer := re.match(r"(n\d+) announces QueryAnswered\{\w+ (\d+) n\d+( has_failed)?", text):
            attempt = attempts.get((answer[1], answer[2]))
            if attempt and time < attempt.ended:
                attempt.ended, attempt.served = time, not answer[3]
    for attempt in attempts.values():
        attempt.ended = attempt.ended if attempt.ended <= lines[-1][0] else math.inf
    return list(attempts.values())


def mark_detours(attempts, lines, cluster):
    """A detour meets a stopped node while enough others run."""
    faults, states = Faults(), [(0.0, set(range(cluster.nodes)), False)]
    for time, text in lines:
        if faults.read(text):
            cuts = any(kind in ("partition", "packet_loss") for kind, _ in faults.open)
            states.append((time, faults.standing(range(cluster.nodes)), cuts))

    def during(begin, end):
        return [state for state, later in zip(states, states[1:] + [(math.inf,)])
                if state[0] <= end and later[0] >= begin]

    for one in attempts:
        def is_one(standing, one=one):
            is_down = len(standing) < cluster.nodes if one.receiver < 0 else one.receiver not in standing
            return is_down and cluster.has_quorum(standing, one.kind)
        one.may_be_detour = any(is_one(standing) for _, standing, _ in during(one.began, one.ended))
        one.is_detour = one.receiver >= 0 and all(
            is_one(standing) and not cuts for _, standing, cuts in during(one.began, one.began + LATENCY))


def counted_since(attempts, is_detour):
    """For each failure that counts, the time from which it does. A detour counts once its caller fails elsewhere."""
    counted, pending = {}, defaultdict(list)
    for one in sorted((one for one in attempts if one.ended < math.inf), key=lambda one: one.ended):
        pending[one.caller].append(one)
        if one.served or not is_detour(one):
            counted.update((id(failed), one.ended) for failed in pending.pop(one.caller) if not one.served)
    return counted


def outages_of(own, attempts, is_detour, threshold, end):
    counted, outages = counted_since(attempts, is_detour), []
    first_answer = min(one.ended for one in attempts if one.served)
    answers = sorted(one.ended for one in own if one.served)
    last_try = max((min(one.ended, end) for one in own if one.ended >= end or id(one) in counted), default=0)
    for since, until in zip([first_answer, *answers], [*answers, last_try]):
        if until - since > threshold:
            begin = min((one.began for one in own if since <= one.began <= until
                         and (counted.get(id(one), math.inf) <= until or one.ended >= until and not is_detour(one))),
                        default=until)
            outages += [(begin, until)] if until - begin > threshold else []
    return outages, sum(id(one) in counted and one.began >= first_answer for one in own)


def in_storm(outages):
    return sum(min(end, STORM) - min(begin, STORM) for begin, end in outages)


def check_group(level, own, attempts, report):
    """Returns the told outages, and whether the recording leaves no doubt about them."""
    limits = int(report["service"]["threshold_ns"]) / 1e9, int(report["simulated_ns"]) / 1e9
    least, fewest = outages_of(own, attempts, lambda one: one.may_be_detour, *limits)
    most, failures = outages_of(own, attempts, lambda one: one.is_detour, *limits)
    told = [(int(one["from_ns"]) / 1e9, int(one["until_ns"]) / 1e9) for one in level["outages"]]
    unserved = (1 - int(level["available_ppm"]) / 1e6) * STORM
    assert in_storm(least) - ROUNDING <= unserved <= in_storm(most) + ROUNDING, (level, least, most)
    assert int(level["served"]) == sum(one.served for one in own), level
    assert level["first_hop"] is False or fewest <= int(level["failed"]) <= failures, (level, fewest, failures)
    if least == most:
        assert len(told) == len(most), (level, most)
        assert all(math.dist(one, other) < ROUNDING for one, other in zip(told, most)), (level, most)
    return told, least == most


def check_waits(report, delays):
    """The steps of the longest wait add up to it, and so do the means of the slowest hundredth."""
    slowest = sorted(delays)[-math.ceil(len(delays) / 100):] or [0]
    steps = sum(int(step["length_ns"]) for step in report.get("longest_wait", [])) / 1e9
    means = sum(int(reason["mean_ns"]) for reason in report["slowest"]) / 1e9
    assert abs(steps - slowest[-1]) < ROUNDING, (report.get("longest_wait"), slowest[-1])
    assert abs(means - statistics.mean(slowest)) <= 0.02 * means + ROUNDING, (report["slowest"], slowest)


def with_clients(draw):
    cluster = draw_cluster(draw)
    text = f'workload {{ clients: {draw.randint(2, 5)} timeout: "{draw.choice(("300ms", "1s", "5s"))}" }}\n'
    text += draw_faults(draw, cluster, ("crash", "pause", "partition", "packet_loss", "shutdown"),
                        ("any", "majority", "all"))

    def check(report, lines):
        attempts, seen, found = requests_in(lines, cluster), Counter(), {}
        mark_detours(attempts, lines, cluster)
        check_waits(report, [one.ended - one.began for one in attempts if one.ended < math.inf])
        for level in report["services"]:
            kind, region = level["requests"], level.get("region", "")
            own = [one for one in attempts if kind in ("any", one.kind) and region in ("", one.region)]
            found[kind, region], is_exact = check_group(level, own, attempts, report)
            seen["exact_outages" if is_exact else "bounded_outages"] += len(found[kind, region])
        assert len(found) == (9 if cluster.has_regions else 3), found
        service = {name: int(value) / 1e9 for name, value in report["service"].items()}
        assert abs(service["unserved_ns"] - max(map(in_storm, found.values()))) < ROUNDING, found
        longest = max((end - begin for outages in found.values() for begin, end in outages), default=0)
        assert abs(service["longest_outage_ns"] - longest) < ROUNDING, found
        seen["of_writes_alone"] += in_storm(found["writes", ""]) > in_storm(found["reads", ""]) + 1
        seen["of_a_region_alone"] += in_storm(found.get(("any", "ap"), [])) > in_storm(found["any", ""]) + 1
        return seen

    return cluster.text + text, check


def with_a_later_hop(draw):
    cluster = draw_cluster(draw)
    text = ('traces { generated { services: 3 every: "100ms" } exporter { schedule_delay: "200ms" }\n'
            '  tiers { name: "gateway" exporters { timeout: "1s" retry_on_failure { initial_interval: "200ms" } } } }\n'
            + draw_faults(draw, cluster, ("crash", "partition", "shutdown"), ("any", "majority", "all")))

    def check(report, lines):
        level, = (level for level in report["services"] if level["hop"] == "backend" and "region" not in level)
        attempts = exports_in(lines)
        mark_detours(attempts, lines, cluster)
        outages, _ = check_group(level, attempts, attempts, report)
        return Counter(of_a_later_hop=len(outages)) + check_delays(report, lines, cluster, range(cluster.nodes))

    return cluster.text + text.replace('name: "gateway"', 'name: "gateway" nodes: 1'), check


def with_readers(draw):
    cluster = draw_cluster(draw)
    if draw.random() < 0.5:
        cluster = Cluster("ring", 5, has_regions=False, text='cluster { protocol: "ring" nodes: 5 }\n')
    cluster.reads_locally = True
    text = ('traces { generated { services: 2 every: "300ms" } exporter { schedule_delay: "200ms" }\n'
            '  readers { timeout: "2s" } }\n'
            + draw_faults(draw, cluster, ("crash", "pause", "partition"), ("any", "majority", "all")))

    def check(report, lines):
        level, = (level for level in report["services"] if level["requests"] == "queries" and "region" not in level)
        attempts = queries_in(lines, 2)
        mark_detours(attempts, lines, cluster)
        outages, _ = check_group(level, attempts, attempts, report)
        return Counter(of_queries=len(outages))

    return cluster.text + text, check


# --- delays ---

def delays_in(lines, replicas):
    """For each span: its application, and the delay of each stage that it has reached."""
    ended, spans, sampled_out = {}, {}, set()
    faults, held, spreading, changed_at = Faults(), {node: set() for node in replicas}, set(), None

    def reach(span, stage, time):
        spans[span][1].setdefault(stage, time - ended[span])

    def look(candidates, time):
        healthy = faults.running(replicas)
        for span in [span for span in candidates if healthy and all(span in held[node] for node in healthy)]:
            reach(span, "everywhere", time)
            spreading.discard(span)

    for time, text in lines + [(math.inf, "")]:
        if changed_at is not None and time > changed_at:
            look(spreading, changed_at)
            changed_at = None
        if faults.read(text):
            changed_at = time
            held.update({node: set() for node in faults.down & held.keys()})
        fact = re.match(r"n(\d+) announces (\w+)\{(?:content=)?(\w*)", text)
        node, name, span = (int(fact[1]), fact[2], fact[3]) if fact else (0, "", "")
        if name == "SpanEmitted":
            ended[span], spans[span] = time, (node, {})
        elif name == "SpanConfirmed":
            reach(span, "acknowledged", time)
        elif name == "SpanDiscarded" and "SampledOut" in text and "stored" not in spans[span][1]:
            sampled_out.add(span)
        elif name == "StoreEmptied":
            held[node] = set()
        elif name in ("SpanStored", "ReportMerged") and "everywhere" not in spans[span][1]:
            reach(span, "stored", time)
            held[node].add(span)
            spreading.add(span)
            look([span], time)
    return spans, sampled_out


def expect_percentiles(told, delays):
    delays = sorted(delays)
    for name, share in (("median_ns", 50), ("p99_ns", 99), ("longest_ns", 100)):
        true = delays[math.ceil(len(delays) * share / 100) - 1] if delays else 0
        assert (told[name] is None) == (true == math.inf), (name, told, true)
        assert true == math.inf or abs(int(told[name]) / 1e9 - true) <= 0.02 * true + 2e-6, (name, told, true)


def check_delays(report, lines, cluster, replicas):
    spans, sampled_out = delays_in(lines, replicas)
    first_application = min(node for node, _ in spans.values())
    scopes = {"": report["delays"]} | {one["region"]: one for one in report["delays"]["regions"]}
    assert len(scopes) == (3 if cluster.has_regions else 1)
    for region, told in scopes.items():
        for stage in STAGES:
            expect_percentiles(told[stage], [
                reached.get(stage, math.inf) for span, (node, reached) in spans.items()
                if region in ("", REGIONS[(node - first_application) % 2])
                and (stage == "acknowledged" or span not in sampled_out)])
    check_waits(report, [reached["stored"] for _, reached in spans.values() if "stored" in reached])
    never = sum("stored" not in reached for _, reached in spans.values()) - len(sampled_out)
    return Counter(spans=len(spans), never_stored=never, sampled_out=len(sampled_out))


def with_spans(draw):
    cluster = draw_cluster(draw, draw.choice((0, 2)))
    tiers = draw.choice(("", "", 'tiers { name: "gateway" nodes: 2 batch {} }',
                         'tiers { name: "gateway" nodes: 2 probabilistic_sampler { sampling_percentage: "50" } }',
                         'tiers { name: "gateway" nodes: 2 store { replicate { acks: "node" } } }'))
    text = (f'traces {{ generated {{ services: 3 every: "100ms" }} {tiers}\n'
            f'  exporter {{ schedule_delay: "300ms" timeout: "500ms" initial_backoff: "200ms" give_up: "3s" '
            f'max_queue: {draw.choice((20, 500))} regional: {cluster.has_regions and draw.random() < 0.5} }} }}\n'
            + draw_faults(draw, cluster, ("crash", "pause", "partition", "packet_loss", "shutdown"),
                          ("any", "all", "application", "tier:gateway/any" if tiers else "majority")))
    replicas = range(cluster.nodes, cluster.nodes + 2) if "store" in tiers else range(cluster.nodes)

    def check(report, lines):
        def steps_with(fact):
            return len({(time, words.split()[0]) for time, words in lines if re.search(fact, words)})
        exports = report["services"][0]
        assert int(exports["served"]) == steps_with("announces SpanConfirmed"), exports
        given_up = steps_with(r"announces SpanDropped\{\w+ GaveUp")
        assert given_up <= int(exports["failed"]) <= given_up + steps_with(r"SpanDropped\{\w+ Shutdown"), exports
        return check_delays(report, lines, cluster, replicas) + Counter(given_up=given_up)

    return cluster.text + text, check


def check_run(program, seed, folder):
    text, check = (with_clients, with_spans, with_a_later_hop, with_readers)[seed % 4](random.Random(seed))
    (folder / "s.txtpb").write_text(text)
    done = subprocess.run([program, "run", "s.txtpb", "--seed", str(seed), "--format", "json", "--recording", "r.txt"],
                          cwd=folder, capture_output=True, text=True)
    try:
        assert done.returncode in (0, 2), done.stderr  # 2: its faults did nothing
        lines = [line.split(maxsplit=2) for line in (folder / "r.txt").read_text().splitlines()]
        return check(json.loads(done.stdout), [(float(time.rstrip("s")), words) for _, time, words in lines])
    except AssertionError:
        print(f"seed {seed}:\n{text}")
        raise


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("--seed", type=int, default=random.randrange(10**9))
    parser.add_argument("--runs", type=int, default=200)
    options = parser.parse_args()
    seen = Counter()
    with tempfile.TemporaryDirectory() as folder:
        for seed in range(options.seed, options.seed + options.runs):
            seen += check_run(options.program.resolve(), seed, Path(folder))
    print(dict(seen))
    missing = {"exact_outages", "of_writes_alone", "of_a_region_alone", "of_a_later_hop", "of_queries", "given_up",
               "never_stored", "sampled_out"}
    sys.exit(f"no run had: {missing - seen.keys()}" if missing - seen.keys() else 0)


if __name__ == "__main__":
    main()
