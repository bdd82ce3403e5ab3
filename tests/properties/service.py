"""Delays and outages agree with a separate calculation from the recording, in random scenarios.

    python3 tests/properties/service.py PROGRAM [--seed N] [--runs N]

The calculation follows docs/reference/figures.md and docs/development/liveness.md, for links without loss.
"""
import argparse
import json
import math
import random
import re
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

PROTOCOLS = ("raft", "multi_paxos", "zab", "gossip", "causal_broadcast")
STORM = 12.0
ROUNDING = 1e-4  # a recording has microseconds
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
        elif text.startswith("the fault phase is over"):
            self.open.clear()
        else:
            return False
        return True

    def running(self, nodes):
        return set(nodes) - self.down - {node for kind, victims in self.open if kind == "pause" for node in victims}

    def reached(self, cluster, region):
        """The running members on the side of a caller in this region."""
        nodes = self.running(range(cluster.nodes))
        for kind, victims in self.open:
            is_inside = region == "ap" and victims == {cluster.nodes - 1}
            nodes = nodes if kind != "partition" else nodes & victims if is_inside else nodes - victims
        return nodes


# --- outages ---

@dataclass
class Attempt:
    began: float
    kind: str = "any"
    region: str = ""
    ended: float = math.inf
    served: bool = False
    met_stopped_node: bool = False


def requests_in(lines, cluster):
    attempts, open_by_client, resumed, faults = {}, {}, {}, Faults()
    for time, text in lines:
        was_running = faults.running(range(cluster.nodes)) | faults.down
        if faults.read(text):
            resumed.update(dict.fromkeys(faults.running(range(cluster.nodes)) - was_running, time))
        elif asks := re.match(r"(c(\d+)#\d+) asks n(\d+)", text):
            region = REGIONS[int(asks[2]) % 2] if cluster.has_regions else ""
            attempts[asks[1]] = Attempt(time, "reads" if "Get" in text else "writes", region,
                                        met_stopped_node=int(asks[3]) not in faults.reached(cluster, region))
            open_by_client[asks[2]] = asks[1]
        elif read := re.match(r"(c\d+#\d+)->n(\d+) Request", text):
            attempts[read[1]].met_stopped_node |= resumed.get(int(read[2])) == time
        elif late := re.match(r"c(\d+) times out", text):
            attempts[open_by_client.pop(late[1])].ended = time
        elif (reply := re.match(r"n\d+->(c(\d+)#\d+) Reply\{(.)", text)) and open_by_client.get(reply[2]) == reply[1]:
            attempt = attempts[open_by_client.pop(reply[2])]
            attempt.ended, attempt.served = time, reply[3] != "-"
    return list(attempts.values())


def exports_in(lines):
    """The attempts that have left a collector."""
    attempts, open_by_request = [], {}
    for time, text in lines:
        if begun := re.match(r"(n\d+) announces ExportAttempted\{(\d+)", text):
            attempts.append(open_by_request.setdefault(begun.groups(), Attempt(time)))
        elif ended := re.match(r"(n\d+) announces AttemptEnded\{(\d+) \S+ (\w+)", text):
            attempt = open_by_request.pop(ended.groups()[:2])
            attempt.ended, attempt.served = time, ended[3] == "Success"
    return [attempt for attempt in attempts if attempt.ended > attempt.began]


def disabled_periods(lines, cluster, regions, kinds):
    """The periods in which no caller of these regions reaches a quorum for any of these kinds."""
    faults, periods, since = Faults(), [], None
    for time, text in lines:
        if faults.read(text):
            works = any(cluster.has_quorum(faults.reached(cluster, region), kind)
                        for region in regions for kind in kinds)
            if works and since is not None:
                periods.append((since, time))
            since = None if works else time if since is None else since
    return periods


def joined(periods):
    union = []
    for begin, end in sorted(periods):
        if union and begin <= union[-1][1]:
            union[-1] = (union[-1][0], max(end, union[-1][1]))
        else:
            union.append((begin, end))
    return union


@dataclass
class Meter:
    threshold: float
    end: float
    changes: list  # when faults acted
    elections: list

    def series_of(self, failed, until, others):
        """Splits the failures where nobody asked for long, a fault acted, and another kind was served."""
        series = [[]]
        for one in failed:
            now, before = min(one.ended, until), series[-1]
            if before:
                ended, last = min(before[-1].ended, until), max(other.began for other in before)
                if (one.began - ended > self.threshold and any(last < time <= now for time in self.changes)
                        and any(ended < time <= now for time in others)):
                    series.append([])
            series[-1].append(one)
        return [[one.began for one in part] for part in series]

    def outages(self, attempts, disabled, shared=(), others=()):
        outages, since = [], None
        answers = sorted((one for one in attempts if one.served), key=lambda one: one.ended)
        for served in answers + [Attempt(self.end, ended=self.end)]:
            until = served.ended
            if since is not None:
                asked = until if served.met_stopped_node else max(served.began, since)
                failed = [one for one in attempts if one is not served and since <= one.began <= until
                          and not one.met_stopped_node
                          and (one.ended <= until and not one.served or until - one.began > self.threshold)]
                proven = [(max(begin, since), min(end, until)) for begin, end in disabled
                          if begin < until and end > since]
                proven += [(asked, until)] + [period for period in shared if since <= period[0] and period[1] <= until]
                *earlier, last = self.series_of(sorted(failed, key=lambda one: one.ended), until, others)
                proven += [(min(part), max(part)) for part in earlier if len(part) >= 3]
                if len(last) >= 3:
                    proven.append((min(last), until if asked - max(last) <= self.threshold else max(last)))
                for elected in (time for time in self.elections if since <= time <= until):
                    known = sorted((one for one in failed if one.ended <= elected), key=lambda one: one.ended)
                    series = self.series_of(known, elected, others)[-1]
                    if len(series) >= 3 and not any(max(series) < time <= elected for time in self.changes):
                        proven.append((min(series), elected))
                outages += joined(proven)
            since = until
        return [(begin, end) for begin, end in outages if end - begin > self.threshold]

    def shares_of(self, periods, attempts, all_attempts):
        """Each period from the first of the attempts that had failed or waited long when its end was known."""
        for begin, end in periods:
            known = min((one.ended for one in all_attempts if one.served and one.ended >= end), default=self.end)
            since = max((one.ended for one in attempts if one.served and one.ended < known), default=0)
            starts = [one.began for one in attempts if not one.met_stopped_node
                      and (since <= one.ended <= known and not one.served
                           or one.ended >= known and end - one.began > self.threshold)]
            if starts and min(starts) < end:
                yield max(begin, min(starts)), end

    def by_kind(self, attempts, lines, cluster, regions):
        found = {"any": self.outages(attempts, disabled_periods(lines, cluster, regions, ("reads", "writes")))}
        for kind in ("reads", "writes"):
            own = [one for one in attempts if one.kind == kind]
            found[kind] = self.outages(
                own, disabled_periods(lines, cluster, regions, (kind,)),
                list(self.shares_of(found["any"], own, attempts)),
                [one.ended for one in attempts if one.served and one.kind != kind])
        return found


def meter_of(report, lines):
    faults = Faults()
    return Meter(int(report["service"]["threshold_ns"]) / 1e9, int(report["simulated_ns"]) / 1e9,
                 [time for time, text in lines if faults.read(text)],
                 [time for time, text in lines if "announces LeaderElected" in text])


def in_storm(outages):
    return sum(min(end, STORM) - min(begin, STORM) for begin, end in outages)


def expect_outages(level, outages):
    told = [(int(one["from_ns"]) / 1e9, int(one["until_ns"]) / 1e9) for one in level["outages"]]
    assert len(told) == len(outages), (level, outages)
    assert all(math.dist(one, other) < ROUNDING for one, other in zip(told, outages)), (level, outages)
    assert abs(int(level["available_ppm"]) / 1e6 - (1 - in_storm(outages) / STORM)) < ROUNDING, (level, outages)


def with_clients(draw):
    cluster = draw_cluster(draw)
    text = f'workload {{ clients: {draw.randint(2, 5)} timeout: "{draw.choice(("300ms", "1s", "5s"))}" }}\n'
    text += draw_faults(draw, cluster, ("crash", "pause", "partition", "packet_loss", "shutdown"),
                        ("any", "majority", "all"))

    def check(report, lines):
        meter, attempts = meter_of(report, lines), requests_in(lines, cluster)
        found = meter.by_kind(attempts, lines, cluster, REGIONS if cluster.has_regions else ("",))
        levels = {level.get("region", level["requests"]): level for level in report["services"]}
        for kind, outages in found.items():
            expect_outages(levels[kind], outages)
        service = {name: int(value) / 1e9 for name, value in report["service"].items()}
        assert abs(service["unserved_ns"] - max(map(in_storm, found.values()))) < ROUNDING, found
        longest = max((end - begin for outages in found.values() for begin, end in outages), default=0)
        assert abs(service["longest_outage_ns"] - longest) < ROUNDING, found
        seen = Counter(outages=len(found["any"]), of_writes_alone=len(set(found["writes"]) - set(found["reads"])))
        for region in REGIONS if cluster.has_regions else ():
            own = meter.by_kind([one for one in attempts if one.region == region], lines, cluster, (region,))
            expect_outages(levels[region], max(own.values(), key=lambda outages: round(in_storm(outages), 7)))
            seen["of_a_region_alone"] += in_storm(own["any"]) > in_storm(found["any"])
        return seen

    return cluster.text + text, check


def with_a_later_hop(draw):
    cluster = draw_cluster(draw)
    text = ('traces { generated { services: 3 every: "100ms" } exporter { schedule_delay: "200ms" }\n'
            '  tiers { name: "gateway" exporters { timeout: "1s" retry_on_failure { initial_interval: "200ms" } } } }\n'
            + draw_faults(draw, cluster, ("crash", "partition", "shutdown"), ("any", "majority", "all")))

    def check(report, lines):
        level, = (level for level in report["services"] if level["hop"] == "backend" and "region" not in level)
        outages = meter_of(report, lines).outages(exports_in(lines), disabled_periods(lines, cluster, ("",), ("any",)))
        expect_outages(level, outages)
        return Counter(of_a_later_hop=len(outages)) + check_delays(report, lines, cluster, range(cluster.nodes))

    return cluster.text + text.replace('name: "gateway"', 'name: "gateway" nodes: 1'), check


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
    return cluster.text + text, lambda report, lines: check_delays(report, lines, cluster, replicas)


def check_run(program, seed, folder):
    text, check = (with_clients, with_spans, with_a_later_hop)[seed % 3](random.Random(seed))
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
    parser.add_argument("--runs", type=int, default=150)
    options = parser.parse_args()
    seen = Counter()
    with tempfile.TemporaryDirectory() as folder:
        for seed in range(options.seed, options.seed + options.runs):
            seen += check_run(options.program.resolve(), seed, Path(folder))
    print(dict(seen))
    missing = {"outages", "of_writes_alone", "of_a_region_alone", "of_a_later_hop", "never_stored", "sampled_out"}
    sys.exit(f"no run had: {missing - seen.keys()}" if missing - seen.keys() else 0)


if __name__ == "__main__":
    main()
