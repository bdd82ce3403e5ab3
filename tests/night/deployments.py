"""Writes busy and unusual deployments, as their owners would type them.

Each has one to three unusual traits, and leaves the other settings open. The cost of a run follows its requests, so
most deployments have a few hundred, and one in fifty has thousands.
"""
import random
from collections.abc import Callable

LOGS = ("raft", "multi_paxos", "zab")
BACKENDS = ("ring",)  # they serve no clients
STORES = (*LOGS, "gossip", "causal_broadcast", "async_replication", "virtual_synchrony")
WITH_SESSIONS = ("barrier", "batch_collectors", "fenced_lock", "lease_lock")
# These locks are known to break, so the deployments do not ask for mutual exclusion.
UNSAFE_LOCKS = ("lease_lock", "redlock")
# Redlock's keys expire by the wall clock, and its workers can split the stores among them again and again.
MAY_STALL = ("redlock",)
FAULTS = ("crash", "crash", "partition", "partition", "pause", "shutdown", "clog", "disk_stall", "packet_loss")
# Settings that assume something about clocks, delays or the load, and the protocols that have them.
SETTINGS: tuple[tuple[tuple[str, ...], str], ...] = (
    (("ntp", "fenced_lock", "lease_lock"), "max_drift=15"),
    (("ntp", "fenced_lock"), "max_drift=200"),
    (("ntp",), "poll=16s"),
    (("ntp",), "max_drift=15 poll=2s"),
    (("raft", "multi_paxos"), "reads=lease max_drift=100"),
    (("raft", "multi_paxos"), "election_timeout=1s..2s heartbeat=100ms"),
    (("zab",), "tick=200ms"),
    (LOGS, "max_batch=16 max_inflight=1"),
    (LOGS, "snapshot_every=100"),
    (LOGS, "sessions=256"),
    (STORES[3:], "max_offset=50ms"),
    (STORES[3:], "acks=2"),
    (("gossip", "causal_broadcast", "virtual_synchrony"), "pause=200ms..400ms"),
    (("swim",), "probe_interval=1s..1200ms probe_timeout=500ms"),
    ((*WITH_SESSIONS, "redlock"), "ttl=3s"),
    (WITH_SESSIONS, "consensus=zab"),
    (("two_phase_commit", "batch_collectors"), "vote_timeout=1s"),
    (("saga",), "steps=5"),
)


class Deployment:
    def __init__(self, dice: random.Random, protocol: str) -> None:
        self.dice = dice
        self.protocol = protocol
        self.nodes = dice.choice((3, 3, 3, 4, 5) if protocol in STORES else (5, 5, 6))
        self.seconds = dice.choice((4, 5, 6, 8))
        self.requests = dice.choice((2000, 4000) if dice.random() < 0.02 else (100, 200, 400))
        self.has_spans = protocol in STORES and dice.random() < 0.3
        self.clients = dice.randint(1, 8)
        self.cluster: list[str] = []
        self.network: list[str] = []
        self.workload: list[str] = []
        self.faults: list[str] = []
        self.config: dict[str, str] = {}

    def crowd(self) -> None:
        self.has_spans = False
        self.clients = self.dice.choice((20, 30, 50, 100, 150, 200))
        self.requests = max(self.requests, 3 * self.clients)
        self.workload.append(self.dice.choice(("", "", "keys: 200", 'timeout: "5s"')))

    def thin_links(self) -> None:
        rate = self.dice.choice(("256kbit", "1Mbit", "1Mbit", "2Mbit", "10Mbit"))
        self.network.append(f'bandwidth: "{rate}"')
        self.has_spans = self.has_spans or (self.protocol in STORES and self.clients <= 8 and self.dice.random() < 0.5)

    def regions(self) -> None:
        far = self.dice.randint(1, self.nodes // 2)
        delay = self.dice.choice(("5ms", "10ms..15ms", "30ms..35ms", "70ms"))
        self.cluster.append(f'regions {{ name: "eu" nodes: {self.nodes - far} }} regions {{ name: "us" nodes: {far} }}')
        self.cluster.append(f'region_links {{ from: "eu" to: "us" latency: "{delay}" }}')
        if self.dice.random() < 0.5:
            self.faults.append('kind: "partition" at: "1500ms" lasts: "1s" targets: "zone:us"')

    def slow_syncs(self) -> None:
        shape = self.dice.choice(("10ms..30ms", "40ms", "lognormal 8ms sigma 1 max 200ms",
                                  "bimodal 500us..2ms slow 0.5% 50ms..500ms"))
        self.cluster.append(f'disk {{ sync_latency: "{shape}" }}')

    def changes_of_members(self) -> None:
        self.config["least_voters"] = str(self.nodes - 1)
        if self.has_spans or self.dice.random() < 0.5:
            member = f'lasts: "1500ms" targets: "n{self.nodes - 1}"'
            steps = (f'kind: "remove_member" at: "500ms" {member}', f'kind: "add_member" at: "2500ms" {member}')
            self.faults += steps[:self.dice.randint(1, 2)]
        else:
            self.workload.append('changes: "5%" transfers: "2%"')

    def long_run(self) -> None:
        self.seconds = self.dice.choice((600, 1200) if self.requests >= 2000 else (30, 60))

    def settings(self) -> None:
        choices = [text for protocols, text in SETTINGS if self.protocol in protocols]
        for setting in self.dice.choice(choices or [""]).split():
            key, value = setting.split("=")
            self.config[key] = value

    def load(self) -> str:
        if self.has_spans or self.protocol in BACKENDS:
            size = self.dice.choice(("", " span_size: 500", " span_size: 500", " span_size: 2000"))
            tier = self.dice.choice(("", "", "", ' tiers { name: "gateway" like: "collector" }'))
            rate = max(1, self.requests // 2 // self.seconds)
            return f"traces {{ generated {{ spans_per_second: {rate}{size} }}{tier} }}"
        think = 1000 * self.seconds * self.clients // self.requests
        pace = f'think: "{think * 2 // 3 + 1}ms..{think * 4 // 3 + 1}ms"'
        if self.dice.random() < 0.25:  # the default pace is fast
            pace = f"requests: {3 * self.requests // self.clients}"
        return block("workload", f"clients: {self.clients}", pace, *self.workload)

    def text(self) -> str:
        config = [f'config {{ key: "{key}" value: "{value}" }}' for key, value in self.config.items()]
        network = [block("network", *self.network)] * bool(self.network)
        cluster = block("cluster", f'protocol: "{self.protocol}" nodes: {self.nodes}', *config, *network, *self.cluster)
        lines = [cluster, self.load(), *(block("faults", fault) for fault in self.faults)]
        lines.append(block("run", f'duration: "{self.seconds}s"'))
        if self.protocol in UNSAFE_LOCKS:
            lines.append('expect { without: ["mutual-exclusion", "no-lost-update"] }')
        return "\n".join(lines) + "\n"


def block(name: str, *fields: str) -> str:
    return f"{name} {{ {' '.join(field for field in fields if field)} }}"


def busy_deployment(dice: random.Random, protocols: list[str]) -> Deployment:
    """Every protocol gets its turn, and those that most users run get more."""
    one = Deployment(dice, dice.choice([*protocols, *STORES, *LOGS]))
    traits: list[Callable[[], None]] = [one.crowd, one.thin_links, one.regions, one.slow_syncs, one.settings]
    traits += [one.changes_of_members] * (one.protocol in ("raft", "multi_paxos"))
    traits += [one.long_run] * (dice.random() < 0.25)
    for trait in dice.sample(traits, dice.randint(1, 3)):
        trait()
    if dice.random() < 0.7:
        when = dice.choice(('at: "1s"', 'at: "2s"', f'every: "{one.seconds // 4}s..{one.seconds // 2}s"'))
        one.faults.append(f'kind: "{dice.choice(FAULTS)}" {when} lasts: "{dice.choice(("500ms", "1s"))}"')
    return one
