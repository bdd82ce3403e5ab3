"""The command that a failed property prints gives the verdict and the evidence of `replay --expect holds`.

    python3 tests/properties/printed_command.py TEST_PROGRAM PROGRAM_WITHOUT_FRAMEWORK [--seed N]

It tries 20 wrong and 10 right fixes of program/highest.cc, and the ways in which a file can be ignored.
"""
import argparse
import random
import re
import tempfile
from pathlib import Path

from user_program import User, printed, want

FIELD = Path(__file__).resolve().parents[1] / "testdata/field"
WRONG = ("", "resend", "resend=3", "slower", "slower=3", "slower=9", "write_late", "write_late,resend", "mute",
         "silent", "write,mute", "write,silent", "write,throw=3", "write,but_multiples_of=2",
         "write,but_multiples_of=5", "write,but_multiples_of=3,slower",
         "write,but_on_node=1", "write,but_on_node=2", "write,but_on_node=3", "write,only_from=900000")
RIGHT = ("write", "write,resend", "write,resend=3", "write,slower", "write,slower=3", "write,write_late", "only_own",
         "only_own,resend", "deaf", "write,only_own")
HIGHEST = """cluster { protocol: "highest" nodes: 3 network { latency: "1ms..10ms" } }
workload { clients: 2 think: "20ms..200ms" }
faults { kind: "crash" every: "500ms..1s" lasts: "100ms..300ms" targets: "any" }
run { duration: "5s" }
"""


def verdict_of(done):
    found = re.search(r"^  [A-Z]+ .*\n(    .*\n)*", done.stdout, re.M)
    want(found, done, "a verdict of `replay`")
    return found[0]


def fixes(user, dice):
    (user.folder / "highest.txtpb").write_text(HIGHEST)
    target = {"PROTOCOL": "highest", "SCENARIO": "highest.txtpb"}
    failed = user.property(dice.randrange(10**9), 100, **target)
    (command,), (file,) = printed("replay", failed), printed("wrote", failed)
    for edits, is_fix in ((WRONG, False), (RIGHT, True)):
        for edit in edits:
            again = user.shell(command, EDIT=edit, **target)
            replay = user.faultline("replay", file, "--expect", "holds", EDIT=edit)
            want(again.returncode == min(replay.returncode, 1), again, f"with {edit}, the status of\n{replay.stdout}")
            want(verdict_of(again) == verdict_of(replay), again, f"with {edit}, the evidence of\n{replay.stdout}")
            want((replay.returncode == 0) == is_fix, replay, f"{edit} to be {'a' if is_fix else 'no'} fix")
        print(len(edits), "right" if is_fix else "wrong", "fixes get the verdict of replay")


def files(user, dice):
    """The shrinker gives both findings the plain backend, and RapidCheck gives both properties one seed."""
    target = {"PROTOCOL": "raft", "SECOND_PROTOCOL": "zab", "SCENARIO": "lossy.txtpb"}
    (user.folder / "lossy.txtpb").write_text(
        'cluster { nodes: 3 } expect { max_dropped: "0%" } run { duration: "6s" }\n'
        'traces { generated { services: 1 } tiers { name: "edge" like: "collector" batch { timeout: "1s" } } }\n'
        'faults { kind: "crash" every: "1s..2s" lasts: "100ms" targets: "tier:edge" }\n')
    failed = user.property(dice.randrange(10**9), 100, "*", **target)
    first, second = printed("wrote", failed)
    want(first != second and Path(first).exists() and Path(second).exists(), failed, "a file for each failure")
    for command in printed("replay", failed):
        again = user.shell(command, **target)
        want(again.returncode == 1 and "REPRODUCED" in again.stdout, again, "the failure again")
    for tests, file in (("Second.*", first), ("None.*", first), ("First.*", "missing.seed")):
        done = user.property(1, 2, tests, FAULTLINE_REPLAY=file, SETS="faults= expect=", **target)
        want(done.returncode == 3 and "no property took" in done.stdout, done, "an error for the ignored file")
    listed = user.call([user.program, "--gtest_list_tests"], FAULTLINE_REPLAY=first)
    want(listed.returncode == 0, listed, "that a build can list the tests")


def stalls(user, dice):
    target = {"PROTOCOL": "plain_backend", "SCENARIO": str(FIELD / "wedged.txtpb"), "SETS": "faults[0].lasts=25s"}
    failed = user.property(dice.randrange(10**9), 100, **target)
    again = user.shell(*printed("replay", failed), **target)
    want(again.returncode == 1 and "larger than its queue_size" in failed.stdout, again, "the stall again")


def without_framework(user, program):
    for scenario, status, text in (("idle", 2, "had an effect in no run"), ("canary", 1, "was not violated")):
        done = user.call([program, "raft", FIELD / f"{scenario}.txtpb"], RC_PARAMS="max_success=5")
        want(done.returncode == status and text in done.stdout, done, f"status {status}, as from `fuzz`")
    done = user.call([program, "raft", "leader_crash"], RC_PARAMS="max_success=5")
    want(done.returncode == 0, done, "that correct code passes")


def main():
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("without_framework", type=Path)
    parser.add_argument("--seed", type=int, default=random.randrange(10**9))
    given = parser.parse_args()
    print("seed", given.seed, flush=True)
    dice = random.Random(given.seed)
    with tempfile.TemporaryDirectory() as folder:
        user = User(given.program.resolve(), Path(folder))
        files(user, dice)
        stalls(user, dice)
        without_framework(user, given.without_framework.resolve())
        fixes(user, dice)


if __name__ == "__main__":
    main()
