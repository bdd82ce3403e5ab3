"""`merge` first asks what its folders hold: the latest campaign, one build, finished, and enough runs.

    python3 tests/properties/used_folders.py PROGRAM [TEST…]

merge_sequences.py draws such stories at random.
"""
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
PROGRAM = str(Path(sys.argv.pop(1)).resolve())
FUZZ = "fuzz --keep-going --no-verdict --no-shrink --jobs 1"
GATEWAY = f"{FUZZ} gateway.txtpb --runs 6"  # it loses spans until fsync is on


class Folder(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ("campaigns/gateway.txtpb", "campaigns/leader.txtpb", "field/rare.txtpb"):
            shutil.copy(TESTS / "testdata" / name, self.folder)

    def exits(self, code: int, line: str, *patterns: str, program: str = PROGRAM) -> str:
        done = subprocess.run([program, *shlex.split(line)], cwd=self.folder, capture_output=True, text=True)
        said = done.stdout + done.stderr
        self.assertEqual(done.returncode, code, f"{line}\n{said}")
        for pattern in patterns:
            self.assertRegex(said, pattern)
        return said

    def edit(self, name: str, old: str, new: str) -> None:
        text = (self.folder / name).read_text()
        self.assertIn(old, text)
        (self.folder / name).write_text(text.replace(old, new))

    def fix(self) -> None:
        self.edit("gateway.txtpb", "fsync: false", "fsync: true")

    def undo_fix(self) -> None:
        self.edit("gateway.txtpb", "fsync: true", "fsync: false")

    def another_build(self) -> str:
        other = shutil.copy(PROGRAM, self.folder / "other")
        with open(other, "ab") as file:
            file.write(b"another")
        return str(other)

    def interrupt(self, line: str, corpus: str, how: signal.Signals) -> None:
        """Sends the signal when the campaign has stored some runs."""
        def has_runs() -> bool:
            texts = (path.read_text() for path in (self.folder / corpus).glob("shards/*.results"))
            return any("unfinished" in text and "\nruns:" in text for text in texts)

        with subprocess.Popen([PROGRAM, *shlex.split(line), "--runs", "100000000", "--corpus", corpus],
                              cwd=self.folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
            while not has_runs() and process.poll() is None:
                time.sleep(0.01)
            process.send_signal(how)


class LatestCampaign(Folder):
    def test_a_bug_that_returns_is_new(self) -> None:
        line = "fuzz gateway.txtpb --runs 6 --keep-going --violations-exit 0 --shrink-events 100000 --corpus"
        self.exits(0, f"{line} main")
        seeds = set(self.folder.glob("main/**/*.seed"))
        self.fix()
        self.exits(0, f"{line} main")
        self.exits(0, "merge main", "not counted: 1 earlier campaign")
        self.undo_fix()
        self.exits(0, f"{line} change")
        self.exits(1, "merge change --baseline main", "1 new cause, 0 known")
        self.assertTrue(seeds and all(seed.exists() for seed in seeds))

    def test_an_edit_that_is_undone_counts_again(self) -> None:
        for code, step in ((1, self.fix), (0, self.undo_fix), (1, self.fix), (0, self.undo_fix)):
            self.exits(0, GATEWAY)
            self.exits(code, "merge found")
            self.exits(code, "merge all found")
            self.exits(code, "merge all")
            step()

    def test_another_setting_or_spelling_is_the_same_scenario(self) -> None:
        self.exits(0, f"{FUZZ} leader.txtpb --runs 2 --set run.max_events=100")
        self.exits(2, "merge found")
        self.assertTrue(list(self.folder.glob("found/undecided/*.seed")))
        self.exits(0, f"{FUZZ} ./leader.txtpb --runs 2")
        self.exits(0, "merge all found")
        self.assertFalse((self.folder / "all/undecided").exists())

    def test_an_edit_of_the_protocol_is_an_edit(self) -> None:
        self.exits(0, f"{FUZZ} leader.txtpb --runs 2")
        self.exits(0, "merge all found")
        self.edit("leader.txtpb", "raft", "zab")
        self.exits(0, f"{FUZZ} leader.txtpb --runs 3")
        for line in ("merge found", "merge all found", "merge all"):
            self.assertEqual(re.findall(r"fuzz +(\d+) runs", self.exits(0, line)), ["3"])

    def test_other_scenarios_protocols_and_seeds_stay(self) -> None:
        self.exits(0, GATEWAY)
        for more in ("", "--protocol zab", "--seed 100"):
            self.exits(0, f"{FUZZ} leader.txtpb --runs 2 {more}")
        self.assertEqual(self.exits(1, "merge found").count("as expected"), 4)

    def test_other_seeds_of_another_build_go(self) -> None:
        self.exits(0, f"{FUZZ} leader.txtpb --runs 2", program=self.another_build())
        self.exits(0, f"{FUZZ} leader.txtpb --runs 2 --seed 100")
        self.assertEqual(self.exits(0, "merge found").count("as expected"), 1)

    def test_a_scenario_that_was_not_run_again_is_named(self) -> None:
        self.exits(0, f"{GATEWAY} leader.txtpb")
        self.edit("leader.txtpb", "8s", "9s")
        self.exits(0, f"{FUZZ} leader.txtpb --runs 2")
        self.exits(3, "merge found", "gateway.txtpb ran only in a campaign that is out of date")
        self.exits(0, GATEWAY)
        self.exits(1, "merge found")

    def test_a_merge_of_another_build_may_have_fewer_runs_or_violations(self) -> None:
        self.exits(0, f"{GATEWAY} --corpus a")
        self.exits(1, "merge all a")
        seeds = set(self.folder.glob("all/**/*.seed"))
        self.exits(0, f"{FUZZ} gateway.txtpb --runs 2 --corpus b", program=self.another_build())
        for line in ("merge all b", "merge all"):
            self.exits(1, line, " 2 runs ")
        self.assertLessEqual(seeds, set(self.folder.glob("all/**/*.seed")))

    def test_a_known_bug_that_is_far_more_frequent_may_hide_a_new_one(self) -> None:
        line = "fuzz gateway.txtpb --runs 60 --keep-going --no-verdict --no-shrink"
        rare = "--set 'faults[1].at=' --set 'faults[1].every=8s..60s'"
        self.exits(0, f"{line} {rare} --corpus main")
        self.exits(0, "merge main --baseline main", "1 known")
        self.exits(0, f"{line} --corpus change")
        self.exits(2, "merge change --baseline main", "0 new causes", "of 60 runs violate .* may hide")

    def test_two_versions_without_an_order_are_refused(self) -> None:
        self.exits(0, f"{GATEWAY} --corpus old")
        self.fix()
        self.exits(0, f"{GATEWAY} --corpus new")
        self.exits(3, "merge all old new", "two versions of the scenario", "old/shards", "new/shards")
        shutil.copytree(self.folder / "old/shards", self.folder / "new/shards", dirs_exist_ok=True)
        self.exits(3, "merge new", "two versions")
        self.exits(3, "merge old --baseline new", "--baseline .*two versions")
        self.exits(0, f"{GATEWAY} --corpus new")
        self.exits(0, "merge new")

    def test_settings_in_different_folders_are_a_matrix(self) -> None:
        for clients in (1, 2):
            self.exits(0, f"{FUZZ} leader.txtpb --runs 2 --set workload.clients={clients} --corpus c{clients}")
        for line in ("merge all c1 c2", "merge all c1 c2", "merge all"):
            self.assertEqual(self.exits(0, line).count("as expected"), 2)

    def test_a_released_corpus_stays_whole_beside_a_new_campaign(self) -> None:
        shutil.copytree(TESTS / "stored/f09f4312/corpus", self.folder / "found", symlinks=True)
        self.exits(0, "fuzz --protocol raft --runs 1")
        self.exits(1, "merge found", "10 runs  9 as expected  1 violated", "of different builds")


class OneBuild(Folder):
    def test_a_shard_of_another_build_is_named_but_a_baseline_may_be_one(self) -> None:
        other = self.another_build()
        for shard, program in enumerate((PROGRAM, other, PROGRAM)):
            self.exits(0, f"{FUZZ} leader.txtpb --runs 3 --shard {shard}/3 --corpus s{shard}", program=program)
        self.exits(3, "merge all s0 s1 s2 --all-shards", r"another ran s1 \(shard 1/3\)\n")
        self.exits(0, f"{FUZZ} leader.txtpb --runs 3 --corpus main", program=other)
        self.exits(0, f"{FUZZ} leader.txtpb --runs 3")
        self.exits(0, "merge found --baseline main --fail-on-changes")

    def test_the_scripts_of_a_server_are_part_of_the_build(self) -> None:
        (self.folder / "server.txtpb").write_text(
            'cluster { programs { nodes: 1 command: "sh {{scenario}}/server.sh" } }\n'
            'faults { kind: "crash" at: "1s" lasts: "1s" } run { duration: "5s" }')
        (self.folder / "server.sh").write_text('. "${0%/*}/library.sh"; echo up; exec sleep 999')
        (self.folder / "library.sh").write_text(": up")
        probe = subprocess.run([PROGRAM, "run", "server.txtpb", "--allow-programs"], cwd=self.folder,
                               capture_output=True, text=True)
        if probe.returncode == 3:
            self.skipTest(probe.stderr)
        line = f"{FUZZ} server.txtpb --allow-programs --runs 4"
        self.exits(0, f"{line} --shard 1/2 --corpus s1")
        for script in ("server.sh", "library.sh"):
            self.edit(script, "up", "ready")
            self.exits(0, f"{line} --shard 0/2 --corpus s0")
            self.exits(3, "merge all s0 s1 --all-shards", "not of one build", r"s1 \(shard 1/2\)")
            self.exits(0, f"{line} --shard 1/2 --corpus s1")
            self.exits(0, "merge all s0 s1 --all-shards")


class Finished(Folder):
    def test_an_interrupted_campaign_is_no_pass_and_no_baseline(self) -> None:
        self.exits(0, f"{FUZZ} leader.txtpb --runs 2")
        for how in (signal.SIGKILL, signal.SIGINT):
            self.interrupt(f"{FUZZ} leader.txtpb", how.name, how)
            self.exits(2, f"merge {how.name}", "unfinished")
            self.exits(2, f"merge {how.name} --baseline found", "unfinished")
            self.exits(2, f"merge found --baseline {how.name}", "the baseline has a missing or unfinished shard")

    def test_an_interrupted_campaign_resumes_after_it_was_set_aside(self) -> None:
        self.interrupt(f"{FUZZ} leader.txtpb", "found", signal.SIGKILL)
        self.exits(0, f"{FUZZ} leader.txtpb --runs 2 --set workload.clients=1")
        self.exits(0, "merge found")
        self.exits(0, f"{FUZZ} leader.txtpb --runs 70", "resuming after")

    def test_a_time_limit_finishes_a_campaign(self) -> None:
        self.exits(0, f"{FUZZ} leader.txtpb --for 1s")
        self.exits(0, "merge found")

    def test_a_campaign_that_stops_at_a_known_bug_has_not_finished(self) -> None:
        self.exits(0, f"{GATEWAY} --corpus main")
        self.exits(1, "fuzz gateway.txtpb --runs 6 --no-shrink")
        self.exits(1, "merge found")
        self.exits(2, "merge found --baseline main", "--keep-going")
        self.exits(0, "merge main --baseline found")

    def test_old_results_do_not_stand_in_for_a_campaign_that_wrote_none(self) -> None:
        self.exits(0, f"{FUZZ} leader.txtpb --runs 2")
        self.exits(3, f"{FUZZ} absent.txtpb")
        self.exits(0, "merge found")
        self.exits(3, f"{FUZZ} leader.txtpb --runs 2 --set no.such=1")
        self.exits(3, "merge found", "out of date")
        self.exits(2, "merge all found --all-shards", "out of date")
        self.exits(0, f"{FUZZ} leader.txtpb --runs 2 --seed 7")
        self.exits(0, "merge found")
        (self.folder / "empty/shards").mkdir(parents=True)
        self.exits(2, "merge all found empty", r"empty: no \*.results")


class EnoughRuns(Folder):
    def compare(self, code: int, arguments: str, *patterns: str) -> None:
        self.exits(0, f"{FUZZ} {arguments} --corpus main")
        self.exits(0, f"{FUZZ} {arguments} --corpus slow --set cluster.disk.sync_latency=20ms")
        self.exits(code, "merge slow --baseline main --fail-on-changes", *patterns)

    def test_each_protocol_needs_them(self) -> None:
        line = "leader.txtpb --protocol raft --protocol multi_paxos --protocol zab --runs"
        self.compare(2, f"{line} 45", *(f"not compared: leader.txtpb {name}; too few" for name in ("raft", "zab")))
        compared = json.loads(self.exits(0, "merge slow --baseline main --format json"))["compared"]
        self.assertIn({"target": "leader.txtpb zab", "runs": "15"}, compared["not_compared"])
        self.exits(0, "merge main --baseline main --fail-on-changes")
        self.compare(1, f"{line} 90")

    def test_each_scenario_needs_them(self) -> None:
        copies = [str(shutil.copy(self.folder / "leader.txtpb", self.folder / f"{name}.txtpb")) for name in "abcd"]
        self.compare(2, f"{shlex.join(copies)} --runs 40", *(f"not compared: .*/{name}.txtpb" for name in "abcd"))
        self.compare(1, f"{shlex.join(copies)} --runs 120")

    def test_a_renamed_scenario_is_named(self) -> None:
        shutil.copy(self.folder / "leader.txtpb", self.folder / "old.txtpb")
        shutil.copy(self.folder / "leader.txtpb", self.folder / "new.txtpb")
        self.exits(0, f"{FUZZ} leader.txtpb old.txtpb --runs 4 --corpus main")
        self.exits(0, f"{FUZZ} leader.txtpb new.txtpb --runs 4")
        self.exits(2, "merge found --baseline main --fail-on-changes", "not compared: new.txtpb raft",
                   "only the baseline has 1 target, first old.txtpb")
        self.exits(0, f"{FUZZ} new.txtpb --runs 2 --corpus main")
        self.exits(0, "merge found --baseline main --fail-on-changes")

    def test_a_scenario_without_a_run_is_no_pass(self) -> None:
        self.exits(0, f"{FUZZ} leader.txtpb gateway.txtpb --runs 1")
        self.exits(2, "merge found", "no run, first gateway.txtpb")


class GeneratedJobs(Folder):
    def run_workflow(self, arguments: str, shards: int, night: int = 1) -> list[int]:
        """Returns the exit status of each shard, and then that of the merge."""
        workflow = self.exits(0, f"campaign github --image x --program {shlex.quote(PROGRAM)} --shards {shards} "
                                 f"--no-shrink {arguments}")
        fuzz, merge = re.findall(r"run: \|\n(.*)", workflow)
        steps = [*((fuzz, shard) for shard in range(shards)), (merge, 0)]
        return [subprocess.run(["sh", "-c", line], cwd=self.folder, capture_output=True,
                               env={**os.environ, "SHARD": str(shard), "GITHUB_RUN_NUMBER": str(night)}).returncode
                for line, shard in steps]

    def test_only_the_merge_gives_the_verdict(self) -> None:
        self.assertEqual(self.run_workflow("rare.txtpb --runs 200 --seed 1", 10), [0] * 11)
        self.assertEqual(self.run_workflow("gateway.txtpb --runs 4 --folder b", 2), [0, 0, 1])
        self.assertEqual(self.run_workflow("leader.txtpb --runs 2 --set run.max_events=99 --folder c", 1), [0, 2])
        for engine in ("slurm", "kubernetes --image x --claim c"):
            self.exits(0, f"campaign {engine}", "--no-verdict")

    def test_a_comparison_keeps_the_seeds_of_its_baseline(self) -> None:
        arguments = "leader.txtpb --runs 4 --baseline main --fail-on-changes"
        self.exits(3, f"campaign github --image x {arguments}", "--seed")
        self.exits(0, f"campaign github --image x {arguments} --seed 5")
        self.exits(3, "campaign slurm --fail-on-changes", "want --baseline")
        self.exits(0, f"{FUZZ} leader.txtpb --runs 4 --seed 77 --corpus main")
        for night in (1, 2):
            self.assertEqual(self.run_workflow(arguments, 2, night), [0, 0, 0])


if __name__ == "__main__":
    unittest.main()
