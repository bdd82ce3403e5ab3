"""Each model with client programs: a correct server holds, a flaw is found and shrunk, and a server that refuses every
write does not hold.

    models.py PROGRAM [RUNS [MODEL...]]
"""
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

MODELS = {"cas-register": "compare-and-set", "counter": "counter-sum", "set": "set-membership",
          "queue": "queue-delivery", "lock": "lock-exclusion", "mutex": "lock-exclusion", "bank": "bank-total",
          "txn-list-append": "isolation", "txn-rw-register": "isolation", "stream": "stream-order"}
SCENARIO = """
cluster {
  programs { name: "server" nodes: 1 command: "python3 -S model_server.py %s %s" files { from: "model_server.py" } }
}
workload {
  model: "%s"
  client {
    command: "python3 -S model_server.py client"
    files { from: "model_server.py" } files { from: "model_client.py" } files { from: "client.py" }
  }
}
run { duration: "4s" }
swarm {}
"""


def faultline(statuses, *arguments):
    done = subprocess.run([program, *arguments], capture_output=True, text=True, cwd=work)
    assert done.returncode in statuses, f"{arguments} exits with {done.returncode}:\n{done.stdout}{done.stderr}"
    return done.stdout


def play(statuses, command, model, behaviour, *options):
    (work / "s.txtpb").write_text(SCENARIO % (model, behaviour, model))
    return faultline(statuses, command, "s.txtpb", "--allow-programs", "--jobs", "1", *options)


def judge(model):
    """The printed command accepts the history of a correct server."""
    hints = play([0], "run", model, "correct", "--set", "swarm=", "--set", "run.duration=1s", "--history", "h.jsonl")
    faultline([0], *re.search(r"^check +\S+ (.*)", hints, re.MULTILINE)[1].split())


def check(model, invariant):
    assert f"{runs} as expected" in play([0], "fuzz", model, "correct", "--runs", runs)
    # Transactions that only read succeed, so there `progress` is violated too.
    refused = play([1] if model.startswith("txn") else [2], "run", model, "refusing", "--set", "swarm=")
    assert re.search(rf"{invariant} +inconclusive.* succeeded", refused), refused
    play([1], "fuzz", model, "flawed")
    seed = (work / "found/latest/smallest.seed").read_text()
    faults, requests = seed.count("windows {"), seed.count("request {")
    print(f"{model}: {faults} faults, {requests} requests", flush=True)
    assert f'monitor: "{invariant}"' in seed and faults <= 1 and requests <= 5, seed
    assert "digest equal" in faultline([0], "replay", "found/latest/smallest.seed", "--allow-programs")
    shutil.rmtree(work / "found")


program, runs = pathlib.Path(sys.argv[1]).resolve(), (sys.argv[2:] or ["2"])[0]
with tempfile.TemporaryDirectory() as folder:
    work = pathlib.Path(folder)
    shutil.copy(pathlib.Path(__file__).with_name("model_server.py"), work)
    for name in ("client.py", "model_client.py"):
        (work / name).write_text(faultline([0], "list", name))
    for name in sys.argv[3:] or MODELS:
        check(name, MODELS[name])
        judge(name)
