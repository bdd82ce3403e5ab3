"""A correct server, client, Maelstrom node or collector, unless its arguments plant a flaw.

    useless_node.py ROLE NAME [refuses|ignores|fakes OPERATION MEMBERS FROM_SECOND]
"""
import json
import os
import select
import socket
import sys
import time

FIRST_DATE = 1_767_225_600  # of every run
role, name = sys.argv[1:3]


def flaw(operation, member=name):
    if len(sys.argv) == 3 or operation != sys.argv[4] or member not in sys.argv[5].split(","):
        return ""
    if time.time() < FIRST_DATE + float(sys.argv[6]):
        return ""
    print("flawed", file=sys.stderr, flush=True)
    return sys.argv[3]


def load(key, default):
    return json.load(open(key)) if os.path.exists(key) else default


def store(key, value):
    with open("new", "w") as file:
        json.dump(value, file)
        file.flush()
        os.fsync(file.fileno())
    os.rename("new", key)
    os.fsync(FOLDER)


def call(host, port, request, timeout):
    with socket.create_connection((host.encode(), port), timeout) as link:
        link.sendall(request)
        if reply := link.recv(4096):
            return reply
    raise OSError("closed")


def requests(port):
    """Yields a connection and its new bytes. A connection stays open until its client closes it."""
    listener = socket.create_server(("", port))
    links = []
    while True:
        for link in select.select([listener, *links], [], [])[0]:
            if link is listener:
                links.append(listener.accept()[0])
                continue
            try:
                data = link.recv(1 << 20)
            except OSError:
                data = b""
            if data:
                yield link, data
            else:
                links.remove(link)
                link.close()


def server():
    """n0 stores, and the others forward to it. A flaw shows only to clients."""
    for link, data in requests(7000):
        sender, key, *value = data.decode().split()
        wrong = flaw("write" if value else "read") if sender == "client" else ""
        try:
            if wrong:
                link.sendall({"refuses": b"no", "ignores": b"", "fakes": b"null"}[wrong])
            elif name != "n0":
                link.sendall(call("n0", 7000, data.replace(b"client", b"peer"), 0.1))
            else:
                if value:
                    store(key, int(value[0]))
                link.sendall(json.dumps(load(key, None)).encode())
        except OSError:
            continue


def client():
    for line in sys.stdin:
        task = json.loads(line)
        wrong = flaw(task["f"], task["node"])
        result = {"id": task["id"], "type": "ok" if wrong == "fakes" else "fail", "value": None}
        try:
            if not wrong:
                result["type"] = "info"
                request = f"client {task['key']} {task.get('value', '')}".encode()
                reply = call(task["address"], 7000, request, task["timeout"] * 0.45)
                result.update({"type": "fail"} if reply == b"no" else {"type": "ok", "value": json.loads(reply)})
        except OSError as error:
            result["error"] = str(error)
        if wrong != "ignores":
            print(json.dumps(result), flush=True)


def maelstrom(workload):
    """Registers live in the service lin-kv. Each node keeps its own adds, and a read asks the others for theirs."""
    own, peers, reads = load("own", []), [], {}
    fakes = {"echo": "?", "id": 0, "value": {"g-set": [], "lin-kv": 0}.get(workload, -1)}

    def send(to, body, source=name):
        print(json.dumps({"src": source, "dest": to, "body": body}), flush=True)

    for line in sys.stdin:
        message = json.loads(line)
        sender, body = message["src"], message["body"]
        kind = body["type"]
        reply = {"type": kind + "_ok", "in_reply_to": body.get("msg_id")}
        if wrong := flaw(kind):
            if wrong != "ignores":
                send(sender, {**reply, **(fakes if wrong == "fakes" else {"type": "error", "code": 10})})
        elif "key" in body:
            send("lin-kv", body, sender)
        elif kind == "read":
            reads[sender] = (reply, {})
            for peer in peers:
                send(peer, {"type": "ask", "for": sender, "read": body["msg_id"]})
        elif kind == "ask":
            send(sender, {**body, "type": "tell", "own": own})
        elif kind == "tell":
            reply, told = reads.get(body["for"], ({}, {}))
            if reply.get("in_reply_to") == body["read"]:
                told[sender] = body["own"]
            if len(told) == len(peers):
                adds = sum(told.values(), [])
                send(body["for"], {**reply, "value": adds if workload == "g-set" else sum(adds)})
        else:
            peers = body.get("node_ids", peers)
            if kind == "add":
                own.append(body.get("element", body.get("delta")))
                store("own", own)
            send(sender, {**reply, "echo": body.get("echo"), "id": [sender, body["msg_id"]]})


def collector():
    """Answers an export once the backend has it."""
    unread = {}
    for link, data in requests(4318):
        request = unread[link] = unread.get(link, b"") + data
        head, _, body = request.partition(b"\r\n\r\n")
        if len(body) < int(head.lower().partition(b"content-length:")[2].split()[0]):
            continue
        del unread[link]
        wrong = flaw("export") if body or sys.argv[3:4] != ["fakes"] else ""
        try:
            status = {"refuses": b"500", "fakes": b"200", "ignores": b""}[wrong] if wrong else call(
                "backend", 4318, request, 1).split()[1]
            link.sendall(status and b"HTTP/1.1 %s \r\nContent-Length: 0\r\n\r\n" % status)
        except OSError:
            continue


FOLDER = os.open(".", os.O_RDONLY)
os.fsync(FOLDER)
{"server": server, "client": client, "collector": collector}.get(role, lambda: maelstrom(role))()
