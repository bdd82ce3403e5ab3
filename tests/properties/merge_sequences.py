"""After any sequence of `fuzz`, edits and interruptions, `merge` gives the verdict of fresh folders, or says why not.

    python3 tests/properties/merge_sequences.py PROGRAM [--seed N] [--sequences N] [--steps N]

The model remembers, for each folder, the latest campaign of each scenario. To judge a merge, it repeats only those
campaigns in fresh folders. A refusal counts only if the model knows a reason for it.
"""
import argparse
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections import Counter
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Optional

GATEWAY = (Path(__file__).resolve().parents[1] / "testdata/campaigns/gateway.txtpb").read_text()
LEADER = ('cluster { protocol: "raft" nodes: 3 } workload { clients: 2 think: "100ms..200ms" }\n'
          'faults { kind: "crash" at: "1s" lasts: "500ms" targets: "leader" } run { duration: "2s" }\n')
# Each scenario has versions that hold, and one that is violated.
VERSIONS = {"a.txtpb": (GATEWAY, GATEWAY.replace("fsync: false", "fsync: true")),
            "b.txtpb": (LEADER, LEADER.replace("raft", "zab"), LEADER + 'expect { availability: "100%" }')}
SETTINGS = ((), (), (), ("--set", "cluster.network.latency=3ms"))
FOLDERS = ("main", "change")


@dataclass(frozen=True)
class Campaign:
    scenarios: tuple[tuple[str, int], ...]  # each with its version
    settings: tuple[str, ...]
    build: int
    shards: int
    ending: str  # "finishes", "stops" at its first violation, "fails" to start, or a signal's name


class Project:
    def __init__(self, folder: Path, builds: list[Path]) -> None:
        self.folder, self.builds = folder, builds
        folder.mkdir()

    def fuzz(self, campaign: Campaign, corpus: str) -> None:
        for name, version in campaign.scenarios:
            (self.folder / name).write_text(VERSIONS[name][version])
        line = [str(self.builds[campaign.build]), "fuzz", *dict(campaign.scenarios), *campaign.settings,
                "--corpus", corpus, "--no-shrink", "--jobs", "1"]
        line += {"stops": [], "fails": ["--set", "no.such=1"]}.get(campaign.ending, ["--keep-going"])
        if campaign.ending.startswith("SIG"):
            self.interrupt(line, corpus, signal.Signals[campaign.ending])
            return
        for shard in range(campaign.shards):
            subprocess.run([*line, "--runs", "6", "--shard", f"{shard}/{campaign.shards}"], cwd=self.folder,
                           capture_output=True)

    def interrupt(self, line: list[str], corpus: str, how: signal.Signals) -> None:
        """Sends the signal as soon as the campaign has written its first results, which have no runs."""
        def stamps() -> set[tuple[Path, int]]:
            try:
                return {(path, path.stat().st_mtime_ns) for path in (self.folder / corpus).glob("shards/*.results")}
            except FileNotFoundError:
                return before

        before: set[tuple[Path, int]] = set()
        before = stamps()
        with subprocess.Popen([*line, "--runs", "100000000"], cwd=self.folder, stdout=subprocess.DEVNULL,
                              stderr=subprocess.DEVNULL) as process:
            while stamps() <= before and process.poll() is None:
                time.sleep(0.002)
            process.send_signal(how)

    def merge(self, arguments: list[str]) -> tuple[int, str]:
        done = subprocess.run([str(self.builds[0]), "merge", *arguments], cwd=self.folder, capture_output=True,
                              text=True)
        return done.returncode, done.stdout + done.stderr


class Sequence:
    def __init__(self, draw: random.Random, root: Path, builds: list[Path], counts: Counter[str]) -> None:
        self.draw, self.root, self.builds, self.counts = draw, root, builds, counts
        self.used = Project(root / "used", builds)
        self.versions = {name: draw.randrange(len(texts)) for name, texts in VERSIONS.items()}
        self.settings: tuple[str, ...] = ()
        self.build = 0
        self.together = draw.random() < 0.4  # whether most campaigns have both scenarios
        self.latest: dict[str, dict[str, Campaign]] = {folder: {} for folder in FOLDERS}
        self.story: list[str] = []

    def edit(self) -> None:
        kind = self.draw.choice((*VERSIONS, *VERSIONS, "settings", "build"))
        if kind == "settings":
            self.settings = self.draw.choice(SETTINGS)
        elif kind == "build":
            self.build = 1 - self.build
        else:
            self.versions[kind] = self.draw.randrange(len(VERSIONS[kind]))

    def fuzz(self, folder: str, ending: str) -> None:
        has_both = self.together != (self.draw.random() < 0.1)
        names = list(VERSIONS) if has_both else [self.draw.choice(list(VERSIONS))]
        campaign = Campaign(tuple((name, self.versions[name]) for name in names), self.settings, self.build,
                            self.draw.choice((1, 1, 2)) if ending == "finishes" else 1, ending)
        self.story.append(f"{folder}: {campaign}")
        self.used.fuzz(campaign, folder)
        self.latest[folder].update({name: campaign for name in names})

    def excuse(self, folders: list[str]) -> Optional[str]:
        """Why these folders need not give a verdict."""
        for latest in (self.latest[folder] for folder in folders):
            for campaign in latest.values():
                if campaign.ending not in ("finishes", "stops"):
                    return "interrupted"
                if any(latest[name] != campaign for name, _ in campaign.scenarios):
                    return "partly repeated"
        return None

    def fresh_verdict(self, folders: list[str], arguments: list[str]) -> int:
        fresh = Project(self.root / f"fresh-{len(self.story)}", self.builds)
        for folder in folders:
            for name, campaign in self.latest[folder].items():
                own = tuple(one for one in campaign.scenarios if self.latest[folder][one[0]] == campaign)
                if name == own[0][0]:
                    fresh.fuzz(replace(campaign, scenarios=own), folder)
        return fresh.merge(arguments)[0]

    def merge(self) -> Optional[str]:
        """Returns what was wrong."""
        folders = self.draw.choice((["main"], ["change", "main"], ["change", "main"]))
        arguments = [folders[0]] + (["--baseline", "main"] if len(folders) > 1 else [])
        if len(folders) > 1 and self.draw.random() < 0.3:
            arguments.append("--fail-on-changes")
        if self.draw.random() < 0.3:
            arguments.insert(0, "merged")
        self.story.append(f"merge {arguments}")
        code, said = self.used.merge(arguments)
        excuse = self.excuse(folders)
        reasons = ("unfinished", "out of date", "is the latest", "no corpus", "not of one campaign", "not parts of")
        if excuse and code != 0 and any(reason in said for reason in reasons):
            outcome = f"named the reason ({excuse})"
        elif arguments[0] == "merged" and code == 3 and "give a new folder as OUT" in said:
            outcome = "refused to lose results of OUT"
        elif excuse == "interrupted" and not self.only_failed_starts_of_new_scenarios(folders):
            return f"exit {code} without a word of the interruption:\n{said}"
        elif code == (fresh := self.fresh_verdict(folders, arguments)):
            outcome = f"gave the verdict of fresh folders ({code})"
        else:
            return f"exit {code}, but {fresh} in fresh folders:\n{said}"
        self.counts[outcome] += 1
        return None

    def only_failed_starts_of_new_scenarios(self, folders: list[str]) -> bool:
        """Such a command leaves no trace, in a fresh folder too."""
        return all(one.ending in ("finishes", "stops", "fails") for f in folders for one in self.latest[f].values())

    def play(self, steps: int) -> Optional[str]:
        for folder in FOLDERS:
            self.fuzz(folder, "finishes")
        for _ in range(steps):
            self.edit()
            ending = self.draw.choice(("finishes",) * 12 + ("stops", "fails", "SIGKILL", "SIGINT"))
            self.fuzz(self.draw.choice(FOLDERS), ending)
            if self.draw.random() < 0.6 and (wrong := self.merge()):
                return "\n".join([*self.story, wrong])
        return None


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--sequences", type=int, default=6)
    parser.add_argument("--steps", type=int, default=8)
    options = parser.parse_args()
    counts: Counter[str] = Counter()
    with tempfile.TemporaryDirectory() as root:
        builds = [options.program.resolve(), Path(shutil.copy(options.program, Path(root) / "rebuilt"))]
        with builds[1].open("ab") as file:
            file.write(b"another")
        for seed in range(options.seed, options.seed + options.sequences):
            with tempfile.TemporaryDirectory() as folder:
                if wrong := Sequence(random.Random(seed), Path(folder), builds, counts).play(options.steps):
                    print(f"FAILED with --seed {seed} --sequences 1:\n{wrong}")
                    counts["WRONG"] += 1
    for outcome, count in sorted(counts.items()):
        print(f"{count:6} {outcome}")
    return 1 if counts["WRONG"] or not any("verdict" in outcome for outcome in counts) else 0


if __name__ == "__main__":
    sys.exit(main())
