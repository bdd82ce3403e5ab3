"""Every later version must open the data folders in format_1/. Never write them again.

Each belongs to a single node that took five writes. All but causal_broadcast.kv begin with a checkpoint.
"""

import shutil
import unittest
from pathlib import Path

from cluster import PROTOCOLS, eventually
from guards import Case, export, find, span, store


class Format1(Case):
    def nodes(self, kind):
        for protocol in PROTOCOLS:
            every = "checkpoint_every" if protocol in ("gossip", "causal_broadcast") else "snapshot_every"
            node, = self.cluster("--protocol", protocol, "--store", kind, "--set", f"{every}=3", size=1).nodes
            shutil.copytree(Path(__file__).parent / "format_1" / f"{protocol}.{kind}", node.data)
            node.start()
            eventually(lambda: node.process.poll() or node.status())
            self.assertIsNone(node.process.poll(), node.log())
            yield node

    def test_spans(self):
        for node in self.nodes("spans"):
            store(node, export(span(6)))
            for trace in range(1, 7):
                self.assertEqual(find(node, trace).body, export(span(trace)), node.command)

    def test_keys_and_values(self):
        for node in self.nodes("kv"):
            eventually(lambda: node.request("PUT", "/v1/kv/6", "60").status == 200)
            for key in range(1, 7):
                self.assertEqual(node.request("GET", f"/v1/kv/{key}").body, b'{"value":%d0}\n' % key, node.command)


if __name__ == "__main__":
    unittest.main()
