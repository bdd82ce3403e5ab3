"""Two properties of `size`, over generated Collector configurations.

    collector_configurations.py PROGRAM [CASES [SEED]]

If a requirement is met, then each route meets it alone. And a cure that is written into the YAML meets it.
A failover's first level loses spans alone, on purpose. So its routes must only work without a fault.
"""
import collections
import copy
import json
import random
import subprocess
import sys
import tempfile
from pathlib import Path

PROGRAM = str(Path(sys.argv[1]).resolve())
REQUIREMENTS = [["--survives=20s"], ["--survives=90s"], ["--lossless=kill"], ["--lossless=power"],
                ["--lossless=restart"], ["--peak=600"]]
PROCESSORS = {"batch": {}, "batch/late": {"timeout": "2s"}, "queuebatch": {"batch": {"min_size": 50}}, "resource": {},
              "memory_limiter": {"check_interval": "1s", "limit_mib": 100}}


def exporter(draw, endpoint):
    queue = draw.choice([{}, {}, {"enabled": False}, {"queue_size": 5}, {"queue_size": 8, "block_on_overflow": True},
                         {"storage": "file_storage"}])
    retry = draw.choice([{}, {}, {}, {"enabled": False}, {"max_elapsed_time": "30s"}])
    return {"endpoint": endpoint, "tls": {"insecure": True}, "sending_queue": queue, "retry_on_failure": retry}


def collector(draw, endpoints):
    """Returns a configuration and its shape."""
    exporters = {f"otlp/{number}": exporter(draw, endpoint) for number, endpoint in enumerate(endpoints)}
    shapes = ["one pipeline", "own pipelines", "forward", "failover"]
    shape = draw.choice(shapes[:1 if len(endpoints) == 1 else 3 if "gateway:4317" in endpoints else 4])
    first = {"receivers": ["otlp"], "processors": draw.sample(list(PROCESSORS), draw.randint(0, 2))}
    pipelines, connectors = {"traces": {**first, "exporters": list(exporters)}}, {}
    if shape != "one pipeline":
        pipelines = {f"traces/{name[-1]}": {**copy.deepcopy(first), "exporters": [name]} for name in exporters}
    if shape in ("forward", "failover"):
        connectors = {shape: {"priority_levels": [[name] for name in pipelines]} if shape == "failover" else {}}
        for pipeline in pipelines.values():
            pipeline.update(receivers=[shape], processors=[])
        pipelines["traces"] = {**first, "exporters": [shape]}
    if shape == "failover" and draw.random() < 0.7:
        exporters["otlp/0"].update(sending_queue={"enabled": False}, retry_on_failure={"enabled": False})
    return {"receivers": {"otlp": {"protocols": {"grpc": {"endpoint": "0.0.0.0:4317"}}}},
            "processors": copy.deepcopy(PROCESSORS), "exporters": exporters, "connectors": connectors,
            "extensions": {"file_storage": {"fsync": draw.random() < 0.5}},
            "service": {"extensions": ["file_storage"], "pipelines": pipelines}}, shape


def size(files, options):
    with tempfile.TemporaryDirectory() as folder:
        for name, configuration in files.items():
            Path(folder, name).write_text(json.dumps(configuration, indent=1))
        command = [PROGRAM, "size", *files, "--rate=60", "--seed=1", "--jobs=1", "--ask=steady", "--downtime=2s",
                   "--format=json", *options]
        result = subprocess.run(command, cwd=folder, capture_output=True, text=True)
    assert result.returncode <= 2, f"{options}\n{json.dumps(files)}\n{result.stderr}"
    return json.loads(result.stdout)


def write(change, files, options):
    """Follows one line of a cure, as its reader would."""
    if change["file"] in ("", "SDK"):
        tier = change["field"].partition(".")[0]
        options += [f"{change['key']}={change['value']}".replace(" ", "=")] if change["file"] == "" else []
        options += [f"--set={change['field']}={sdk_value(change)}"] if tier == "traces" else []
        return
    block = configuration = files[change["file"]]
    pipelines = configuration["service"]["pipelines"].values()
    *path, key = change["key"].split(".")
    if path == ["processors"]:
        gone = {key, *(word.strip(",").removeprefix("processors.") for word in change.get("hint", "").split())}
        for pipeline in pipelines:
            pipeline["processors"] = [name for name in pipeline["processors"] if name not in gone]
        return
    if path[0] == "processors" and path[1] not in configuration["processors"]:
        for pipeline in pipelines:
            pipeline["processors"] += [path[1]] if "otlp" in pipeline["receivers"] else []
    for step in path:
        block = block.setdefault(step, {})
    value = change["value"]
    block[key] = json.loads(value) if value.isdigit() or value in ("true", "false") else value


def sdk_value(change):
    return change["value"] + ("" if change["key"].endswith("SIZE") else "ms")


def check(draw):
    """Returns the shape and what was checked."""
    backends = [f"backend{number}.example.com:443" for number in range(draw.choice([1, 2, 2, 3]))]
    gateway, shape = collector(draw, backends)
    files = {"gateway.yaml": gateway}
    if draw.random() < 0.3:
        files = {"agent.yaml": collector(draw, ["gateway:4317", "vendor.example.com:443"][:draw.randint(1, 2)])[0],
                 **files}
    options = list(draw.choice(REQUIREMENTS))
    report = size(files, options)
    verdict = report["requirements"][0]["verdict"]
    cures = [answer["cure"] for answer in report["answers"] if "cure" in answer]
    if verdict == "met":
        for name in gateway["exporters"]:
            alone = copy.deepcopy(gateway)
            first = next(one for one in alone["service"]["pipelines"].values() if one["receivers"] == ["otlp"])
            alone["service"]["pipelines"] = {"traces": {**first, "exporters": [name]}}
            wanted = ["--lossless=steady"] if shape == "failover" else options
            result = size({**files, "gateway.yaml": alone}, wanted)["requirements"][0]
            assert result["verdict"] != "missed", f"{name} alone misses {options}:\n{json.dumps(files)}"
    elif cures and all(cure["complete"] for cure in cures):
        before = json.dumps(files)
        for cure in cures:
            for change in cure["changes"]:
                write(change, files, options)
        result = size(files, options)["requirements"][0]
        assert result["verdict"] == "met", f"after the cure {result}: {options}\n{before}\n{cures}"
        verdict = "cured"
    return shape, verdict


if __name__ == "__main__":
    cases = int(sys.argv[2]) if len(sys.argv) > 2 else 60
    first_seed = int(sys.argv[3]) if len(sys.argv) > 3 else 1
    counts = collections.Counter()
    for seed in range(first_seed, first_seed + cases):
        try:
            counts[check(random.Random(seed))] += 1
        except AssertionError as failure:
            print(f"seed {seed}: {failure}", flush=True)
            counts["any", "FAILED"] += 1
    print(*(f"{count:5} {shape}: {verdict}" for (shape, verdict), count in sorted(counts.items())), sep="\n")
    verdicts = {verdict for _, verdict in counts}
    sys.exit("FAILED" in verdicts or not {"met", "cured"} <= verdicts)
