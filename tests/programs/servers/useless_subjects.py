"""A property: no useless subject gets exit status 0, and its working twin does.

    useless_subjects.py PROGRAM [CASES [SEED]]

A subject refuses, ignores or fakes one kind of operation, on some members, from some moment on. Two cases are left out,
since no observer could call them useless. Some servers may refuse writes, as followers do. And a collector that would
fake exports may never get one.
"""
import functools
import random
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

PROGRAM = str(Path(sys.argv[1]).resolve())
NODE = "command: 'python3 -S useless_node.py %s {{name}} %s' files { from: 'useless_node.py' }"
OPERATIONS = {"server": ["read", "write"], "client": ["read", "write"], "collector": ["export"], "echo": ["echo"],
              "unique-ids": ["generate"], "g-set": ["add", "read"], "g-counter": ["add", "read"],
              "lin-kv": ["read", "write", "cas"]}
FAULTS = ["", "faults { kind: 'crash' at: '700ms' lasts: '300ms' }", "faults { kind: 'pause' at: '1s' lasts: '1s' }"]


def scenario(role, nodes, fault, flaw):
    load = "clients: 2 keys: 2 think: '40ms..120ms' timeout: '300ms'"
    if role == "collector":
        rest = ("traces { generated { services: 3 every: '200ms' } exporter { schedule_delay: '300ms' timeout: '2s' "
                "initial_backoff: '500ms' max_backoff: '1s' } }")
    elif role in ("server", "client"):
        rest = f"workload {{ {load} client {{ {NODE % ('client', flaw if role == 'client' else '')} }} }}"
    else:
        rest = f"workload {{ {load} maelstrom: '{role}' }}"
    node = NODE % (("server", "") if role == "client" else (role, flaw))
    return (f"cluster {{ programs {{ nodes: {nodes} recovery_timeout: '1s' {node} }}\n"
            "kernel { tcp_splits: '0%' } }\n"  # the node reads each message once
            f"{rest}\n{fault}\nrun {{ duration: '3s' }}\n")


def faultline(folder, *arguments):
    result = subprocess.run([PROGRAM, *arguments, "--allow-programs"], cwd=folder, capture_output=True, text=True)
    assert result.returncode <= 2, result.stdout + result.stderr
    return result


def outcome(text, command, seed):
    """The command's result, and whether the flaw had a chance to show in the first run."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        shutil.copy(Path(__file__).with_name("useless_node.py"), folder)
        (folder / "a.txtpb").write_text(text)
        result = faultline(folder, "run", "a.txtpb", f"--seed={seed}", "--save=a.seed", "--logs=logs")
        if command == "fuzz":
            result = faultline(folder, "fuzz", "a.txtpb", "--runs=2", "--jobs=1", "--no-shrink")
        elif command == "replay":
            result = faultline(folder, "replay", "a.seed", "--expect=holds")
        return result, any("flawed" in log.read_text() for log in folder.glob("logs/*"))


@functools.cache
def check_twin(role, nodes, fault):
    text = scenario(role, nodes, fault, "")
    result, _ = outcome(text, "run", 1)
    assert result.returncode == 0, f"the working twin does not hold:\n{text}{result.stdout}"


def holds_wrongly(draw, role):
    nodes, fault = draw.choice([1, 3, 3]), draw.choice(FAULTS)
    how, operation = draw.choice(["refuses", "ignores", "fakes"]), draw.choice(OPERATIONS[role])
    members = draw.sample(range(nodes), draw.randint(1, nodes))
    if role == "server" and how == "refuses":
        members = range(nodes)
    check_twin(role, nodes, fault)
    flaw = f"{how} {operation} {','.join(f'n{member}' for member in members)} {draw.choice([0, 0.8, 1.5])}"
    text, seed = scenario(role, nodes, fault, flaw), draw.randint(1, 1000)
    command = draw.choice(["run", "run", "replay", "fuzz"])
    result, showed = outcome(text, command, seed)
    wrong = result.returncode == 0 and (showed or (role, how) != ("collector", "fakes"))
    if wrong:
        print(f"{command} holds for {role} ({flaw}), seed {seed}:\n{text}{result.stdout}", flush=True)
    return wrong


if __name__ == "__main__":
    cases = int(sys.argv[2]) if len(sys.argv) > 2 else 48
    dice = random.Random(int(sys.argv[3]) if len(sys.argv) > 3 else 1)
    failures = sum(holds_wrongly(dice, list(OPERATIONS)[case % len(OPERATIONS)]) for case in range(cases))
    print(f"{failures} of {cases} useless subjects hold")
    sys.exit(failures > 0)
