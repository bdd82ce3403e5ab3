"""A Maelstrom node for every workload. Its argument selects a flaw."""
import json
import sys

mode = sys.argv[1]
name, nodes, neighbours = "", [], []
elements, deltas, generated = set(), {}, 0
data, committed = {}, {}
if mode == "antithesis":
    print('Assertion output will be sent to: "/sink"', flush=True)


def send(to, body, source=None):
    message = {"src": source or name, "dest": to, "body": body}
    print(json.dumps(message), flush=mode != "unflushed")


def spread(element, peers):
    if element not in elements:
        elements.add(element)
        for peer in peers if mode != "wrong" else []:
            send(peer, {"type": "element", "element": element})


def transact(steps):
    for step in steps:
        function, key, value = step
        if function == "r":
            step[2] = None if mode == "wrong" else data.get(key)
        else:
            data[key] = value if function == "w" else data.get(key, []) + [value]
    return {"txn": steps[1:] if mode == "short" else steps}


def serve_log(kind, body):
    if kind == "send":
        log = data.setdefault(body["key"], [])
        log.append([len(log), body["msg"]])
        return {"offset": log[-1][0]}
    if kind == "poll":
        stride = 2 if mode == "wrong" else 1
        return {"msgs": {key: data.get(key, [])[offset::stride] for key, offset in body["offsets"].items()}}
    if kind == "commit_offsets":
        committed.update(body["offsets"])
        return {}
    ahead = 5 if mode == "ahead" else 0
    return {"offsets": {key: committed[key] + ahead for key in body["keys"] if key in committed}}


def answer(client, body):
    global name, nodes, neighbours, generated
    kind = body["type"]
    if kind == "init":
        name, nodes = body["node_id"], body["node_ids"]
    elif mode == "refuses":
        return {"type": "error", "code": 10, "text": "not yet"}
    elif kind == "txn":
        return transact(body["txn"])
    elif sys.argv[2] == "kafka":
        return serve_log(kind, body)
    elif kind == "topology":
        neighbours = body["topology"][name]
    elif kind == "echo":
        return {"echo": "what?" if mode == "wrong" else body["echo"]}
    elif kind == "generate":
        generated += 1
        return {"id": [name, generated]}
    elif kind == "broadcast":
        spread(body["message"], neighbours)
    elif "element" in body:
        spread(body["element"], nodes)
    elif "delta" in body:
        for peer in nodes if mode != "wrong" else [name]:
            send(peer, {"type": "delta", "id": f"{client} {body['msg_id']}",
                        "delta": body["delta"]})
        if mode.isdigit() and body["msg_id"] % 2:
            return {"type": "error", "code": int(mode)}
    elif sys.argv[2] == "broadcast":
        return {"messages": list(elements)}
    else:
        counts = "counter" in sys.argv[2]
        return {"value": sum(deltas.values()) if counts else list(elements)}
    return {}


for line in sys.stdin:
    message = json.loads(line)
    sender, body = message["src"], message["body"]
    assert isinstance(message["id"], int)
    if mode == "deaf" and name == "n1":
        continue
    if mode == "chatty":
        print("got \x1b[31m" + line.strip() * 100, flush=True)
    while mode == "endless":
        sys.stdout.write("x" * 50000)
    if body["type"] == "element":
        spread(body["element"], neighbours)
    elif body["type"] == "delta":
        deltas[body["id"]] = body["delta"]
    elif mode == "no-" + body["type"]:
        send(sender, {"type": "error", "code": 10,
                      "in_reply_to": body["msg_id"]})
    elif "key" in body and sys.argv[2] != "kafka":
        send("lin-kv" if mode.startswith("no-") else mode, body, sender)  # the service answers the client
    elif body["type"] == "generate" and mode == "lin-tso":
        send(mode, {"type": "ts", "msg_id": [sender, body["msg_id"]]})
    elif body["type"] == "ts_ok":
        client, request = body["in_reply_to"]
        send(client, {"type": "generate_ok", "in_reply_to": request,
                      "id": body["ts"]})
    else:
        suffix = "_done" if mode == "mistyped" and name else "_ok"
        send(sender, {"type": body["type"] + suffix,
                      "in_reply_to": body["msg_id"], **answer(sender, body)})
