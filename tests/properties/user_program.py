"""Runs the user's test program of program/ in a folder, as a property and as the command line."""
import os
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path


@dataclass
class User:
    program: Path
    folder: Path

    def call(self, words, **variables):
        return subprocess.run(words, cwd=self.folder, env={**os.environ, **variables}, text=True, timeout=280,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def faultline(self, *words, **variables):
        return self.call([self.program, "faultline", *map(str, words), "--progress", "never"], **variables)

    def property(self, seed, runs, tests="First.*", **variables):
        return self.call([self.program, f"--gtest_filter={tests}"], RC_PARAMS=f"seed={seed} max_success={runs}",
                         **variables)

    def shell(self, command, **variables):
        return self.call(["sh", "-c", command], **variables)


def printed(label, done):
    """The rest of each line of the output that begins with this label."""
    return re.findall(rf"^{label}  +(.*)$", done.stdout, re.M)


def want(condition, done, what):
    if not condition:
        raise SystemExit(f"FAILED: {what}\nstatus {done.returncode} of {done.args}\n{done.stdout}")
