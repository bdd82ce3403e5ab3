"""Malformed, oversized and stalled requests get clear refusals, in bounded memory (tools/runtime/limits.h)."""

import gzip
import json
import random
import select
import time
import unittest

from cluster import PROTOCOLS, Cluster, eventually
from guards import (JSON, MIB, PROTOBUF, Case, export, field, find, head, long_test, post, read_until_closed,
                    response_on, span, store)

GZIP = {**PROTOBUF, "Content-Encoding": "gzip"}
STATUS = b"GET /status HTTP/1.1\r\n\r\n"
CHUNKED = b"POST /v1/traces HTTP/1.1\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n"


def document(trace):
    spans = [{"traceId": f"{trace:032x}", "spanId": "0000000000000001", "name": "Zoë"}]
    return {"resourceSpans": [{"scopeSpans": [{"spans": spans}]}]}


class Malformed(Case):
    def test_each_mistake_is_named(self):
        node = self.single()
        valid = export(span(2))
        deep = b""
        for _ in range(200):
            deep = field(5, field(1, deep))
        for body, headers, status, text in [
            (valid, {}, 415, "Content-Type"),
            (valid, {**PROTOBUF, "Content-Encoding": "br"}, 415, "want gzip"),
            (valid, GZIP, 400, "not valid gzip"),
            (gzip.compress(valid)[:-1], GZIP, 400, "not valid gzip"),
            (valid[:-1], PROTOBUF, 400, "ExportTraceServiceRequest"),
            (export(span(2, more=field(9, field(2, deep)))), PROTOBUF, 400, "nested too deep"),
            (export(span(2, name=b"\xff")), PROTOBUF, 400, "not UTF-8"),
            (json.dumps(document(2))[:-1], JSON, 400, "request:1:"),
            (b'{"x":' + b"[" * MIB, JSON, 400, "nested"),
            (valid, {**PROTOBUF, "Origin": "null"}, 403, "web pages"),
            (valid, {**PROTOBUF, "Faultline-Seen": "-1"}, 400, "want a number"),
        ]:
            self.assert_refused(post(node, body, headers), status, text)
        self.assert_refused(find(node, 2), 404, "no span of that trace")
        self.assert_refused(node.request("GET", "/v1/traces/2"), 400, "32 hexadecimal")
        self.assert_refused(node.request("POST", "/v1/metrics"), 404, "the paths are")
        for path, allowed in [("/v1/traces", "POST"), ("/v1/traces/1", "GET"), ("/status", "GET")]:
            response = node.request("DELETE", path)
            self.assertEqual((response.status, response.getheader("Allow")), (405, allowed))

    def test_a_refusal_has_the_encoding_of_its_request(self):
        node = self.single()
        self.assertEqual(post(node, b"x", GZIP).body, field(2, b"the body is not valid gzip"))
        for body in [b"\xff", b'{"\xff":1}', ('{"a' + "é" * 200 + '":x}').encode()]:
            self.assertEqual(list(json.loads(post(node, body, JSON).body)), ["message"])

    def test_malformed_http_ends_the_connection(self):
        node = self.single()
        for sent in [b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", b"\x16\x03\x01\x02\x00", head(-1), head(10**30),
                     head(1, "Content-Length: 2\r\n"), head(1, "Transfer-Encoding: chunked\r\n"), CHUNKED + b"z\r\n"]:
            with self.subTest(sent):
                connection = self.connect(node.port, sent)
                self.assert_refused(response_on(connection), 400, "malformed HTTP")
                self.assertEqual(read_until_closed(connection), b"")

    def test_random_changes_never_stop_the_node_or_its_next_start(self):
        node, draw = self.single(), random.Random(1)
        for body, headers in 300 * [(export(span(2) + span(3)), PROTOBUF), (json.dumps(document(2)).encode(), JSON)]:
            changed = bytearray(body)
            changed[draw.randrange(len(body))] = draw.randrange(256)
            self.assertIn(post(node, changed, headers).status, (200, 400, 503))
        node.kill()
        node.start()
        self.assert_has(node, 1, 2, 3)

    def test_invalid_spans_are_counted_and_the_others_kept_with_their_unknown_fields(self):
        node = self.single()
        valid = span(2, more=field(99, b"new"))
        response = post(node, export(span(0) + valid + span(2, 0)))
        self.assertEqual(response.body, field(1, b"\x08\x02" + field(2, b"invalid trace or span id")))
        self.assertEqual(find(node, 2).body, export(valid))

    def test_keys_and_values(self):
        node, = self.cluster("--store", "kv", size=1).nodes
        node.start()
        eventually(lambda: node.request("PUT", "/v1/kv/1", "7\r\n".encode("utf-8-sig")).status == 200)
        for key in ["", "x", -1, 2**32]:
            self.assert_refused(node.request("PUT", f"/v1/kv/{key}", "1"), 400, "want a key")
        for value in ["", "x", -1, 1.5, 2**64]:
            self.assert_refused(node.request("PUT", "/v1/kv/1", str(value)), 400, "want a body")
        self.assert_refused(node.request("POST", "/v1/kv/1", "1"), 405, "GET, PUT")
        self.assert_refused(post(node, b""), 404, "with --store kv")
        self.assertEqual(node.request("GET", "/v1/kv/1").body, b'{"value":7}\n')


class Unusual(Case):
    def test_json_as_people_save_it(self):
        node = self.single()
        for trace, encoding in enumerate(["utf-8", "utf-8-sig", "utf-16"], 2):
            text = json.dumps(document(trace), indent=2, ensure_ascii=False).replace("\n", "\r\n") + "\r\n"
            response = post(node, text.encode(encoding), {"Content-Type": "Application/JSON; charset=utf-8"})
            self.assertEqual(response.body, b"{}\n")
            self.assertEqual(json.loads(find(node, trace, {}).body), document(trace))

    def test_chunks_and_pipelined_requests(self):
        sent = 20 * (CHUNKED + b"1\r\n{\r\n1\r\n}\r\n0\r\n\r\n") + b"GET /status HTTP/1.0\r\n\r\n"
        self.assertEqual(read_until_closed(self.connect(self.single().port, sent)).count(b" 200 OK"), 21)


class Oversized(Case):
    def test_bodies_and_headers(self):
        node = self.single("--max-body", "4")
        self.assertEqual(post(node, b"{}".ljust(4 * MIB), JSON).status, 200)
        self.assert_refused(post(node, b"{}".ljust(4 * MIB + 1), JSON), 413, "exceeds 4194304")
        self.assertEqual(node.request("GET", "/status", None, {"X": "x" * 16_000}).status, 200)
        for sent, status in [(head(2**60), 413), (CHUNKED + 5 * (b"100000\r\n" + bytes(MIB) + b"\r\n"), 413),
                             (head(0, "X: x\r\n" * 3000), 431), (b"GET /" + b"x" * 40_000, 431),
                             (CHUNKED + b"1;" + b"x" * 40_000, 431), (CHUNKED + b"0\r\nX: " + b"x" * 40_000, 431)]:
            self.assert_refused(response_on(self.connect(node.port, sent)), status, "exceeds")
        self.assert_memory_below(node, 50)

    def test_the_default_limits(self):
        node = self.single()
        self.assertEqual(post(node, b"{}".ljust(20 * MIB), JSON).status, 200)
        self.assert_refused(post(node, b"{}".ljust(20 * MIB + 1), JSON), 413, "20971520 bytes, the node's --max-body")
        self.assert_refused(post(node, gzip.compress(bytes(16 * MIB)) * 200, GZIP), 413, "exceeds 20971520")
        self.assert_refused(post(node, export(field(2, b"") * 1_400_000)), 413, "1310720 Protobuf messages")
        self.assertEqual(post(node, export(field(2, b"") * 1_310_000)).status, 200)
        self.assert_memory_below(node, 700)

    def test_a_default_batch_of_the_collector_reaches_every_node(self):
        attributes = b"".join(field(9, field(1, b"app.key.%02d" % key) + field(2, field(1, b"v" * 25)))
                              for key in range(56))
        body = export(b"".join(span(trace, more=attributes) for trace in range(1, 8193)))
        self.assertGreater(len(body), 19 * MIB)
        for protocol in PROTOCOLS:
            with self.subTest(protocol), Cluster("--protocol", protocol) as cluster:
                cluster.start()
                store(cluster.nodes[0], body)
                for node in cluster.nodes:
                    self.assert_has(node, 1, 8192)

    def test_gzip_bomb(self):
        node = self.single("--max-body", "4")
        self.assert_refused(post(node, gzip.compress(bytes(16 * MIB)) * 200, GZIP), 413, "exceeds 4194304")
        self.assert_memory_below(node, 50)

    def test_empty_spans_and_attributes(self):
        node = self.single("--max-body", "4")
        for body, headers in [
            (export(field(2, b"") * 2_000_000), PROTOBUF),
            (export(span(2, more=field(9, b"") * 2_000_000)), PROTOBUF),
            ('{"resourceSpans":[{"scopeSpans":[{"spans":[' + "{}," * 1_390_000 + "{}]}]}]}", JSON),
        ]:
            self.assert_refused(post(node, body, headers), 413, "500000 Protobuf messages")
        self.assertEqual(post(node, export(field(2, b"") * 499_998)).status, 200)
        self.assertEqual(post(node, export(field(2, field(7, b"") * 3) * 499_998)).status, 200)  # unknown fields
        self.assert_memory_below(node, 400)

    def test_a_large_resource_with_many_scopes(self):
        node = self.single()
        resource = field(1, field(1, field(1, b"k" * 500_000)))
        scopes = [field(2, span(2, number)) for number in range(200)]
        self.assert_refused(post(node, field(1, resource + b"".join(scopes))), 413, "too many scopes")
        store(node, field(1, resource + b"".join(scopes[:9])))
        self.assertEqual(find(node, 2).body.count(b"a span"), 8)
        self.assert_memory_below(node, 80)

    def test_a_large_trace(self):
        node = self.single()
        for number in range(1, 6):
            store(node, export(span(2, number, b"x" * 4_000_000)))
        self.assert_refused(find(node, 2), 422, "exceeds 16777216")
        for number in (1, 2):
            store(node, export(span(3, number, more=field(9, b"") * 300_000)))
        self.assert_refused(find(node, 3, {}), 422, "too large for JSON")
        self.assertEqual(find(node, 3).status, 200)


class Stalled(Case):
    def test_slow_senders_and_readers(self):
        """One test, so that their timeouts overlap."""
        senders, readers = self.single(), self.single()
        for number in range(1, 5):
            store(readers, export(span(2, number, b"x" * 4_000_000)))
        request = f"GET /v1/traces/{2:032x} HTTP/1.1\r\nAccept: application/x-protobuf\r\n\r\n".encode()
        unread = [self.connect(readers.port, request) for _ in range(60)]
        self.assertEqual({connection.recv(12) for connection in unread}, {b"HTTP/1.1 200", b"HTTP/1.1 429"})

        trickle = self.connect(senders.port, head(MIB, "Expect: 100-continue\r\n"))
        self.assertIn(b"100 Continue", trickle.recv(100))
        unfinished = [self.connect(senders.port, head(4 * MIB) + bytes(4_000_000)) for _ in range(60)]
        while not select.select([trickle], [], [], 0.5)[0]:
            trickle.sendall(b"x")
        self.assert_refused(response_on(trickle), 408, "within 10 s")
        self.assertEqual({response_on(connection).status for connection in unfinished}, {408, 429})

        for node, most in [(senders, 120), (readers, 220)]:
            store(node, export(span(3, name=b"x" * 4_000_000)))
            self.assert_memory_below(node, most)

    def test_too_many_connections(self):
        node = self.single()
        served = [self.connect(node.port) for _ in range(512)]
        self.assert_refused(response_on(self.connect(node.port)), 503, "too many connections")
        refused = [self.connect(node.port) for _ in range(300)]
        self.assertEqual({connection.recv(12) for connection in refused}, {b"HTTP/1.1 503", b""})
        served[0].sendall(STATUS)
        self.assertEqual(response_on(served[0]).status, 200)
        self.assert_memory_below(node, 50)
        served[0].close()
        store(node, export(span(2)))  # once the node has closed the refused connections

    def test_clients_that_leave_early(self):
        node = self.single()
        body = export(span(2))
        whole = head(len(body)) + body
        for size in range(len(whole) + 1):
            self.connect(node.port, whole[:size]).close()
        self.assert_has(node, 2)

    @long_test
    def test_an_idle_connection_is_closed(self):
        node, begun = self.single(), time.monotonic()
        self.assertEqual(read_until_closed(self.connect(node.port)), b"")
        self.assertGreater(time.monotonic() - begun, 59)


if __name__ == "__main__":
    unittest.main()
