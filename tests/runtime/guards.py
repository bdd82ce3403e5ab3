"""Shared by the tests of a server's bounds and refusals.

FAULTLINE_LONG=1 adds the tests that wait for long timeouts. FAULTLINE_SANITIZED=1 is for a program with ASan, whose
memory says nothing about the bounds.
"""

import http.client
import os
import re
import socket
import unittest
from pathlib import Path

from cluster import LOOPBACK, Cluster, eventually

MIB = 1 << 20
JSON = {"Content-Type": "application/json"}
PROTOBUF = {"Content-Type": "application/x-protobuf", "Accept": "application/x-protobuf"}
long_test = unittest.skipUnless(os.environ.get("FAULTLINE_LONG"), "set FAULTLINE_LONG=1")


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def field(number, content):
    return varint(number << 3 | 2) + varint(len(content)) + content


def span(trace, number=1, name=b"a span", more=b""):
    return field(2, field(1, trace.to_bytes(16, "big")) + field(2, number.to_bytes(8, "big")) + field(5, name) + more)


def export(spans):
    return field(1, field(2, spans))


def post(node, body, headers=PROTOBUF):
    return node.request("POST", "/v1/traces", body, headers)


def store(node, body):
    eventually(lambda: post(node, body).status == 200)


def find(node, trace, headers=PROTOBUF):
    return node.request("GET", f"/v1/traces/{trace:032x}", None, headers)


def head(length, more=""):
    """The beginning of an export's request."""
    return (f"POST /v1/traces HTTP/1.1\r\nContent-Type: application/x-protobuf\r\nContent-Length: {length}\r\n"
            f"{more}\r\n").encode()


def response_on(connection):
    response = http.client.HTTPResponse(connection)
    response.begin()
    response.body = response.read()
    return response


def read_until_closed(connection):
    received = bytearray()
    try:
        while piece := connection.recv(MIB):
            received += piece
    except ConnectionResetError:
        pass
    return received


def mebibytes(node, name):
    return int(re.search(rf"{name}:\s*(\d+)", Path(f"/proc/{node.process.pid}/status").read_text())[1]) >> 10


class Case(unittest.TestCase):
    def cluster(self, *options, size=3):
        cluster = self.enterContext(Cluster(*options, size=size))
        for node in cluster.nodes:
            self.addCleanup(self.check_log, node)
        return cluster

    def check_log(self, node):
        if node.process and node.process.poll():
            print(f"{self.id()}: status {node.process.poll()} after {node.log().splitlines()[-1:]}")
        self.assertNotRegex(node.log(), "Sanitizer|runtime error")

    def single(self, *options):
        """A collector without peers, which has stored trace 1."""
        node, = self.cluster(*options, size=1).nodes
        node.start()
        store(node, export(span(1)))
        return node

    def connect(self, port, sent=b""):
        connection = self.enterContext(socket.create_connection((LOOPBACK, port), timeout=120))
        connection.sendall(sent)
        return connection

    def assert_refused(self, response, status, text):
        self.assertEqual(response.status, status, response.body[:200])
        self.assertIn(text.encode(), response.body)
        self.assertEqual(response.getheader("Retry-After"), "1" if status in (429, 503) else None)

    def assert_stops(self, node, text):
        self.assertEqual(node.process.wait(60), 3, node.log())
        self.assertIn(text, node.log().splitlines()[-1])

    def assert_has(self, node, *traces):
        for trace in traces:
            eventually(lambda: find(node, trace).status == 200)

    def assert_memory_below(self, node, most, name="VmHWM"):
        print(f"{self.id().split('.')[-1]}: {name} {mebibytes(node, name)} MiB")
        if not os.environ.get("FAULTLINE_SANITIZED"):
            self.assertLess(mebibytes(node, name), most)
