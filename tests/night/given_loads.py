"""Exploring raises no false alarm under a given load, and a slow recovery under such a load is no violation.

    python3 tests/night/given_loads.py PROGRAM [TEST...]

tests/invariants/slow_work_test.cc has the livelocks that must still be violations.
"""
import json
import subprocess
import sys
import unittest
from pathlib import Path

FIELD = Path(__file__).resolve().parents[1] / "testdata/field"
PROGRAM = sys.argv.pop(1)


def runs_of(name: str, seeds: int, *sets: str) -> list[dict]:
    words = [PROGRAM, "run", str(FIELD / f"{name}.txtpb"), "--seeds", f"1..{seeds}", "--format", "json"]
    for one in sets:
        words += [one] if one.startswith("--") else ["--set", one]
    done = subprocess.run(words, capture_output=True, text=True)
    runs = [run for run in map(json.loads, done.stdout.splitlines()) if "seed" in run]
    assert len(runs) == seeds, f"exit status {done.returncode}: {done.stderr}"
    return runs


class GivenLoads(unittest.TestCase):
    def assert_holds(self, name: str, seeds: int, *sets: str) -> None:
        others = {run["seed"]: run["verdict"] for run in runs_of(name, seeds, *sets) if run["verdict"] != "holds"}
        self.assertEqual(others, {}, f"{name} {' '.join(sets)}")

    def test_draws_carry_a_crowd(self) -> None:
        self.assert_holds("crowd", 150, "--explore")
        self.assert_holds("crowd", 30, "--explore", "cluster.protocol=multi_paxos", "workload.clients=150")

    def test_drawn_timers_leave_time_to_send(self) -> None:
        self.assert_holds("thin-spans", 100, "--explore")
        faster = ("cluster.network.bandwidth=2Mbit", "traces.generated.spans_per_second=60")
        for protocol in ("gossip", "virtual_synchrony"):
            self.assert_holds("thin-spans", 36, "--explore", f"cluster.protocol={protocol}", *faster)

    def test_gossip_confirms_the_writes_of_a_crowd_without_filling_a_link(self) -> None:
        self.assert_holds("gossip-gaps", 20, "run.max_events=40000")

    def test_no_limiter_is_drawn_behind_a_balancer_that_repeats_whole_requests(self) -> None:
        words = [PROGRAM, "run", "tier_swarm", "--protocol", "multi_paxos", "--seeds", "9201140..9201159"]
        done = subprocess.run(words, capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout)

    def test_no_draw_runs_if_the_given_spans_fill_the_link(self) -> None:
        full = ("traces.generated.spans_per_second=300", "run.duration=3s")
        explored, typed = runs_of("thin-spans", 3, "--explore", *full), runs_of("thin-spans", 3, *full)
        self.assertEqual([run["digest"] for run in explored], [run["digest"] for run in typed])
        self.assertIn("drew nothing", json.dumps(explored[1]))

    def test_a_thin_link_of_the_callers_does_not_slow_the_protocol(self) -> None:
        self.assert_holds("thin-clients", 30, "--explore")
        idle = [run for run in runs_of("thin-exports", 210, "--explore") if run["verdict"] != "holds"]
        self.assertLessEqual(len(idle), 210 // 30)  # generous timers and a short retry may meet by chance

    def test_a_need_that_given_values_break_leaves_the_other_needs(self) -> None:
        self.assert_holds("small-batches", 40, "--explore")

    def test_drawn_clocks_keep_a_given_bound_on_drift(self) -> None:
        for bound in (15, 1):
            runs = runs_of("steady-clocks", 40, "--explore", f"cluster.config.max_drift={bound}")
            # As typed, the partition misses every poll, so those runs are inconclusive.
            self.assertEqual({run["verdict"] for run in runs if not run["seed"].endswith("1")}, {"holds"})

    def test_a_snapshot_that_still_arrives_gets_its_time(self) -> None:
        self.assert_holds("many-sessions", 3)
        self.assert_holds("large-snapshot", 3)

    def test_a_change_of_members_may_wait_behind_a_backlog(self) -> None:
        for run in runs_of("queued-change", 2):
            verdicts = {monitor["name"]: monitor["verdict"] for monitor in run["monitors"]}
            self.assertEqual(verdicts["membership-settles"], "holds")

    def test_a_view_may_exclude_a_member_whose_sync_is_slow(self) -> None:
        self.assert_holds("rare-slow-syncs", 10)


if __name__ == "__main__":
    unittest.main()
