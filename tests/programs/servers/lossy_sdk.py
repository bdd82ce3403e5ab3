"""Under packet loss, `like: "sdk"` loses about as many spans as the real SDK for Node.js on the simulated kernel.

    lossy_sdk.py PROGRAM NODE_MODULES [SEEDS]

Each request makes one span. For the real SDK, only requests with a trace context count: their spans are known.
"""
import json
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

PROGRAM, MODULES = (Path(argument).resolve() for argument in sys.argv[1:3])
SEEDS = range(1, 1 + int(sys.argv[3] if len(sys.argv) > 3 else 5))
APP = Path(__file__).resolve().parents[3] / "docs/examples/own_collector/app.js"
MOST_POINTS = 5
REAL = """cluster { programs { name: "app" nodes: 1 command: "node {{scenario}}/app.js" }
  network { loss: "LOSS" } clients {} }
workload { urls: "http://app:8080/buy?order={{marker}}" clients: 1 think: "50ms" } run { duration: "60s" }"""
MODEL = """cluster { network { loss: "LOSS" } }
traces { generated { services: 1 every: "60ms" } exporter { like: "sdk" } } run { duration: "60s" }"""


def percent_lost(folder, scenario, loss):
    (folder / "s.txtpb").write_text(scenario.replace("LOSS", f"{loss}%"))
    made = lost = 0
    for seed in SEEDS:
        done = subprocess.run([PROGRAM, "run", "s.txtpb", "--allow-programs", "--seed", str(seed), "--format", "json"],
                              cwd=folder, capture_output=True, text=True)
        assert done.returncode != 3, done.stderr
        report = json.loads(done.stdout)
        made += int(report["calls"][0]["judged"] if scenario is REAL else report["spans"]["emitted"])
        lost += int(report["spans"]["lost"]) + int(report["spans"]["in_flight"])
    assert made > 400 * len(SEEDS), made
    return 100 * lost / made


if not shutil.which("node") or not MODULES.is_dir():
    sys.exit(77)
with tempfile.TemporaryDirectory() as name:
    shutil.copy(APP, name)
    shutil.copytree(MODULES, Path(name) / "node_modules")
    for loss in (0.1, 1, 5, 20):
        real, model = (percent_lost(Path(name), scenario, loss) for scenario in (REAL, MODEL))
        print(f"{loss} % of packets: the SDK loses {real:.2f} % of its spans, and the model {model:.2f} %", flush=True)
        assert real == model == 0 if loss <= 1 else abs(real - model) <= MOST_POINTS
