"""Clients that keep a cluster busy, and remember what it has acknowledged."""

import http.client
import itertools
import json
import random
import time
from concurrent.futures import ThreadPoolExecutor

from cluster import LOOPBACK, eventually

CLIENTS = 8
SHARED_KEYS = 4


class Client:
    """A session with one request at a time. It moves between nodes, so it tells each what it has seen."""

    def __init__(self, number, nodes):
        self.number, self.seen = number, "0"
        self.connections = [http.client.HTTPConnection(LOOPBACK, node.port, timeout=60) for node in nodes]

    def call(self, connection, method, path, body=None):
        """Returns the outcome, as the field `ok` of a history (docs/guides/histories.md), and the answer."""
        try:
            connection.request(method, path, body, {"Content-Type": "application/json", "Faultline-Seen": self.seen})
            response = connection.getresponse()
            answer = response.read()
        except (OSError, http.client.HTTPException) as error:
            connection.close()
            return "refused" if isinstance(error, ConnectionRefusedError) else None, None
        assert response.status in (200, 404, 429, 503), (response.status, answer)
        self.seen = response.getheader("Faultline-Seen", self.seen)
        return (True, json.loads(answer)) if response.status == 200 else (None, None)

    def call_any(self, *request):
        ok, answer = self.call(random.choice(self.connections), *request)
        if ok is not True:
            time.sleep(0.03)
        return ok, answer

    def close(self):
        for connection in self.connections:
            connection.close()


class Load:
    """A context in which clients repeat `step`, each time with a new number."""

    def __init__(self, nodes):
        self.nodes, self.stopped = nodes, False
        self.clients = [Client(number, nodes) for number in range(CLIENTS)]
        self.acknowledged = []  # a path that is written only once, and the answer that it must give
        self.history = []

    def __enter__(self):
        self.pool = ThreadPoolExecutor(CLIENTS)
        self.runs = [self.pool.submit(self.run, client) for client in self.clients]
        return self

    def run(self, client):
        numbers = itertools.count(SHARED_KEYS + client.number, CLIENTS)
        while not self.stopped:
            self.step(client, next(numbers))
        client.close()

    def wait_for(self, writes):
        goal = len(self.acknowledged) + writes
        eventually(lambda: len(self.acknowledged) >= goal)

    def __exit__(self, *_):
        self.stopped = True
        self.pool.shutdown()
        for run in self.runs:
            run.result()

    def expect_nothing_lost(self, seconds=60):
        def read_share(number):
            client = Client(number, self.nodes)
            try:
                for path, answer in self.acknowledged[number::CLIENTS]:
                    for node, connection in enumerate(client.connections):
                        eventually(lambda: client.call(connection, "GET", path) == (True, answer), seconds)
            except AssertionError as error:
                raise AssertionError(f"n{node} has lost {path}") from error
            finally:
                client.close()
        with ThreadPoolExecutor(CLIENTS) as pool:
            list(pool.map(read_share, range(CLIENTS)))


class SpanLoad(Load):
    store = "spans"

    def step(self, client, number):
        trace = f"{number:032x}"
        spans = [{"traceId": trace, "spanId": f"{span:016x}", "name": f"step {number} " * (1 + number % 20), "kind": 2,
                  "startTimeUnixNano": "1", "endTimeUnixNano": str(number)} for span in (1, 2, 3)]
        resource = {"attributes": [{"key": "service.name", "value": {"stringValue": f"client {client.number}"}}]}
        export = {"resourceSpans": [{"resource": resource, "scopeSpans": [{"scope": {"name": "a"}, "spans": spans}]}]}
        if client.call_any("POST", "/v1/traces", json.dumps(export))[0] is True:
            self.acknowledged.append((f"/v1/traces/{trace}", export))


class KeyValueLoad(Load):
    """Shared keys test the order of operations. A later write would hide a loss there, so other keys get only one."""

    store = "kv"

    def step(self, client, number):
        if client.call_any("PUT", f"/v1/kv/{number}", str(number))[0] is True:
            self.acknowledged.append((f"/v1/kv/{number}", {"value": number}))
        self.record(client, random.randrange(SHARED_KEYS), random.choice([None, number]))

    def record(self, client, key, value=None):
        """Writes the value or, without one, reads. Returns whether that succeeded."""
        start = time.monotonic_ns()
        ok, answer = client.call_any("PUT" if value else "GET", f"/v1/kv/{key}", value and str(value))
        if value or answer:
            self.history.append({"process": client.number, "f": "write" if value else "read", "key": key,
                                 "value": value or answer["value"], "ok": ok, "start": start,
                                 "end": time.monotonic_ns() if ok else None})
        return ok is True
