"""A Maelstrom node for every workload. Its argument selects a flaw."""
import json
import sys

mode = sys.argv[1]
name, nodes, neighbours = "", [], []
elements, deltas, generated = set(), {}, 0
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


def answer(client, body):
    global name, nodes, neighbours, generated
    kind = body["type"]
    if kind == "init":
        name, nodes = body["node_id"], body["node_ids"]
    elif mode == "refuses":
        return {"type": "error", "code": 10, "text": "not yet"}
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
    elif "key" in body and mode.startswith("no-"):
        send("lin-kv", body, sender)
    elif "key" in body:
        send(mode, body, sender)  # the service answers the client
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
