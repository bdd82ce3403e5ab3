"""The official OpenTelemetry SDK exports to three nodes. Each node must return every span unchanged."""

import json
import os
import subprocess
import sys
import unittest
from collections import defaultdict
from pathlib import Path

from cluster import LOOPBACK, PROTOCOLS, Cluster, eventually

HERE = Path(__file__).resolve().parent


def canonical(fields):
    """OTLP/JSON may quote an integer and omit a default. An attribute's value is never omitted: it has a type."""
    return {key: int(value) if key == "intValue" else value for key, value in fields.items()
            if value or key.lower().endswith("value")}


def traces_in(*exports):
    """Each span with its resource and scope, by trace. A duplicate stays visible."""
    traces = defaultdict(list)
    for export in exports:
        for resource in json.loads(export, object_hook=canonical).get("resourceSpans", []):
            resource["resource"].pop("schemaUrl", None)  # the SDK repeats it here, where OTLP has no such field
            for scope in resource.pop("scopeSpans"):
                for span in scope.pop("spans"):
                    traces[span["traceId"]].append(json.dumps([span, scope, resource], sort_keys=True))
    return traces


def export_to(cluster):
    urls = [f"http://{LOOPBACK}:{node.port}/v1/traces" for node in cluster.nodes]
    return subprocess.check_output(["node", HERE / "sdk_application.js", *urls], timeout=300)


class Sdk(unittest.TestCase):
    def expect_trace(self, node, trace, sent):
        def whole():
            stored = traces_in(node.request("GET", f"/v1/traces/{trace}").body)[trace]
            return len(stored) >= len(sent) and stored
        self.assertCountEqual(eventually(whole), sent)

    def expect_everywhere(self, cluster, exports):
        traces = traces_in(*exports.splitlines())
        self.assertEqual(sum(map(len, traces.values())), 480)
        for node in cluster.nodes:
            for trace, sent in traces.items():
                self.expect_trace(node, trace, sent)

    def test_every_node_returns_every_span_also_after_a_restart(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol), Cluster("--protocol", protocol) as cluster:
                cluster.start()
                exports = export_to(cluster)
                self.expect_everywhere(cluster, exports)
                for node in cluster.nodes:
                    node.kill()
                cluster.start()
                self.expect_everywhere(cluster, exports)

    def test_a_small_difference_is_noticed(self):
        with Cluster("--protocol", "gossip") as cluster:
            cluster.start()
            exports = export_to(cluster)
            self.expect_everywhere(cluster, exports)
            for change in ((b"0.30000000000000004", b"0.3"), (b'"boolValue":false', b'"intValue":0'),
                           (b'"droppedLinksCount":1', b'"droppedLinksCount":0'), (b"proto-gzip", b"proto-none"),
                           (b'"1.2.3"', b'""')):
                with self.subTest(change), self.assertRaisesRegex(AssertionError, "Element counts"):
                    self.expect_everywhere(cluster, exports.replace(*change))


if __name__ == "__main__":
    if not (HERE.parents[1] / "build/sdk/installed.json").exists():
        print("the OpenTelemetry SDK is not installed (tests/runtime/install)")
        sys.exit(1 if "FAULTLINE_REQUIRE_SDK" in os.environ else 77)
    unittest.main()
