"""A small tracing backend: backend.py ADDRESS HABIT. It takes OTLP over HTTP, and serves the APIs of Tempo and Jaeger.

The habit `correct` puts each export's spans into the object store before it acknowledges them. The others are in
`stored`, `rewritten` and `Handler.do_GET`. Some are mistakes, and some are rewrites that a real backend may make.
"""

import base64
import http.client
import http.server
import itertools
import json
import re
import sys
import threading
import time

ADDRESS, HABIT = sys.argv[1:3]
KINDS = ["UNSPECIFIED", "INTERNAL", "SERVER", "CLIENT", "PRODUCER", "CONSUMER"]
SERVER, CLIENT = 2, 3
LAGS = {"late": 1, "lags": 0.1, "dawdles": 100}  # seconds from the acknowledgement to the write
exports = itertools.count()
memory = {}  # the spans of each trace
lost = []
IN_MEMORY = HABIT.startswith(("memory", "loses_"))
STARTED = time.time()


def fields(message):
    """The fields of a Protobuf message, as lists by number."""
    found, at = {}, 0

    def varint():
        nonlocal at
        value, shift = 0, 0
        while True:
            at += 1
            value |= (message[at - 1] & 0x7F) << shift
            shift += 7
            if message[at - 1] < 0x80:
                return value

    while at < len(message):
        number, wire = divmod(varint(), 8)
        value = varint() if wire in (0, 2) else 8 if wire == 1 else 4
        if wire != 0:
            at += value
            value = message[at - value:at]
        found.setdefault(number, []).append(value)
    return found


def spans_of(export):
    for resource in fields(export).get(1, []):
        for scope in fields(resource).get(2, []):
            for span in fields(scope).get(2, []):
                field = {number: values[0] for number, values in fields(span).items()}
                ids = (field.get(number, b"").hex() for number in (1, 2, 4))
                start, end = (int.from_bytes(field.get(number, b""), "little") for number in (7, 8))
                status = fields(field.get(15, b"")).get(3, [0])[0]
                yield dict(zip(("trace", "id", "parent"), ids), name=field[5].decode(), kind=field.get(6, 0),
                           start=start, end=end, status=status)


def s3(method, path, body=None):
    connection = http.client.HTTPConnection("s3", 9000, timeout=2)
    try:
        connection.request(method, "/traces" + path, body)
        response = connection.getresponse()
        if response.status != 200:
            raise OSError(response.status)
        return response.read().decode()
    finally:
        connection.close()


def put(spans):
    for span in spans:
        s3("PUT", f"/{span['trace']}/{span['id']}-{span['kind']}", json.dumps(span))


def lose_one(spans, may_lose):
    """Drops the first span of the run that may be lost."""
    victim = None if lost else next(filter(may_lose, spans), None)
    if victim:
        lost.append(victim)
    return [span for span in spans if span not in lost]


def store(spans):
    rules = {
        "loses_by_place": lambda span: span is spans[-1],
        "loses_by_trace": lambda span: span["trace"].endswith("7"),
        "loses_by_size": lambda span: span["end"] - span["start"] > 4_900_000,
    }
    spans = lose_one(spans, rules.get(HABIT, lambda _: False))
    if IN_MEMORY or HABIT == "late":
        for span in spans:
            memory.setdefault(span["trace"], []).append(span)
    if HABIT in LAGS:
        threading.Timer(LAGS[HABIT], put, [spans]).start()
    elif not IN_MEMORY:
        put(spans)


def stored(trace):
    if IN_MEMORY:
        return lose_one(memory.get(trace, []), lambda _: HABIT == "loses_by_age" and time.time() > STARTED + 15)
    keys = re.findall("<Key>(.*?)</Key>", s3("GET", f"?list-type=2&prefix={trace}/"))
    return memory.get(trace, []) + [json.loads(s3("GET", "/" + key)) for key in keys]


def renumbered(spans):
    clients = {span["id"] for span in spans if span["kind"] == CLIENT}
    shared = [span["id"] for span in spans if span["kind"] == SERVER and span["id"] in clients]
    new = {old: f"{number + 1:016x}" for number, old in enumerate(shared)}
    for span in spans:
        if span["kind"] == SERVER and span["id"] in new:
            yield dict(span, id=new[span["id"]], parent=span["id"])
        else:
            yield dict(span, parent=new.get(span["parent"], span["parent"]))


def rewritten(spans):
    rewrites = {
        "repeats": lambda: spans + spans[::-1],
        "renumbers": lambda: list(renumbered(spans)),
        "renames": lambda: [dict(span, name="other") for span in spans],
        "invents": lambda: spans + [dict(span, id="00000000000000ff") for span in spans[:1]],
        "forgets": list,
    }
    return rewrites[HABIT]() if HABIT in rewrites else spans


def as_otlp(spans, text_of):
    def one(span):
        return {
            "traceId": text_of(span["trace"]),
            "spanId": text_of(span["id"]),
            "parentSpanId": text_of(span["parent"]),
            "name": span["name"],
            "kind": "SPAN_KIND_" + KINDS[span["kind"]],
            "startTimeUnixNano": str(span["start"]),
            "endTimeUnixNano": str(span["end"]),
            "status": {"code": span["status"]},
        }

    return [{"scopeSpans": [{"spans": [one(span)]}]} for span in spans]


def as_jaeger(span):
    parent = {"refType": "CHILD_OF", "traceID": span["trace"], "spanID": span["parent"]}
    tags = {"span.kind": KINDS[span["kind"]].lower(), "error": span["status"] == 2}
    return {
        "traceID": span["trace"].lstrip("0"),
        "spanID": span["id"],
        "operationName": span["name"],
        "references": [parent] if span["parent"] else [],
        "startTime": span["start"] // 1000,
        "duration": max(span["end"] - span["start"], 0) // 1000,
        "tags": [{"key": key, "value": value} for key, value in tags.items()],
    }


def answer(port, path, spans):
    batches = as_otlp(spans, lambda digits: base64.b64encode(bytes.fromhex(digits)).decode())
    if (port, path) == (3200, "/api/v2/traces"):
        return 200, {"trace": {"resourceSpans": batches} if spans else {}, "metrics": {}}
    answers = {
        (3200, "/api/traces"): {"batches": batches},
        (16686, "/api/traces"): {"data": [{"spans": [as_jaeger(span) for span in spans]}], "errors": None},
        (16686, "/api/v3/traces"): {"result": {"resourceSpans": as_otlp(spans, str)}},
    }
    return (200, answers[port, path]) if spans and (port, path) in answers else (404, {})


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1

    def reply(self, status, body=b"", length=None):
        self.send_response(status)
        self.send_header("Content-Length", str(length or len(body)))
        self.send_header("Content-Type", "application/x-protobuf" if self.command == "POST" else "application/json")
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self):
        size = int(self.headers["Content-Length"])
        export = self.rfile.read(size)
        try:
            store(list(spans_of(export)) if len(export) == size else [])
        except (OSError, http.client.HTTPException):
            return self.reply(500 if HABIT == "gives_up" else 503)
        return self.reply(200, b"\x0a\x02\x08\x01" if HABIT == "rejects" and next(exports) == 1 else b"")

    def do_GET(self):
        if {"fails": True, "flaky": time.time() % 2 < 1, "one_fails": ADDRESS.endswith("2")}.get(HABIT):
            return self.reply(503, b"too many unhealthy instances")
        if HABIT in ("empty", "html"):
            return self.reply(200, b"<html>Welcome</html>" if HABIT == "html" else b"")
        if HABIT == "huge":
            return self.reply(200, length=1 << 30)
        path, trace = self.path.rsplit("/", 1)
        if HABIT == "fails_some" and trace[-1] in "01234567":
            return self.reply(500)
        try:
            status, body = answer(self.server.server_address[1], path, rewritten(stored(trace)))
        except (OSError, http.client.HTTPException):
            return self.reply(500)
        return self.reply(status, json.dumps(body).encode())

    def log_message(self, *arguments):
        pass


if __name__ == "__main__":
    time.sleep(3)  # so that a load which does not wait for `ready` meets a closed port
    servers = [http.server.ThreadingHTTPServer((ADDRESS, port), Handler) for port in (4318, 3200, 16686)]
    for server in servers:
        threading.Thread(target=server.serve_forever, args=(3600,)).start()
    print("listening", flush=True)
    threading.Event().wait()
