"""A Maelstrom node for the workload lin-kv. Each key is a CASPaxos register.

The node that gets a request reads the register from a majority, applies the
request, and writes the result to a majority (Rystsov, "CASPaxos: Replicated
State Machines without logs"). The option --no-sync plants a bug.
"""
import json
import os
import sys
from operator import itemgetter
from typing import Any

Body = dict[str, Any]
UNAVAILABLE, UNKNOWN, NO_KEY, MISMATCH = 11, 13, 20, 22
EMPTY: Body = {"promised": [0, ""], "accepted": [0, ""], "value": None}


def sync(path: str) -> None:
    if "--no-sync" not in sys.argv:
        descriptor = os.open(path, os.O_RDONLY)
        os.fsync(descriptor)
        os.close(descriptor)


def load(key: int) -> Body:
    try:
        with open(f"{key}.json", "rb") as file:
            return dict(json.load(file))
    except FileNotFoundError:
        return dict(EMPTY)


def save(key: int, register: Body) -> None:
    with open("new.json", "wb") as file:
        file.write(json.dumps(register).encode())
    sync("new.json")
    os.replace("new.json", f"{key}.json")
    sync(".")


def vote(proposal: Body) -> Body:
    """The acceptor. Its vote is on disk before anyone learns of it."""
    register = load(proposal["key"])
    if proposal["ballot"] >= register["promised"]:
        register["promised"] = proposal["ballot"]
        if proposal["type"] == "accept":
            register["accepted"] = proposal["ballot"]
            register["value"] = proposal["value"]
        save(proposal["key"], register)
    return {"type": "vote", "proposal": proposal, **register}


def apply(request: Body, value: Any) -> tuple[Any, Body]:
    """Returns the register's next value, and the reply."""
    if request["type"] == "write":
        return request["value"], {"type": "write_ok"}
    if value is None:
        return value, {"type": "error", "code": NO_KEY}
    if request["type"] == "read":
        return value, {"type": "read_ok", "value": value}
    if request["from"] != value:
        return value, {"type": "error", "code": MISMATCH}
    return request["to"], {"type": "cas_ok"}


class Round:
    """The progress of one request."""

    def __init__(self, request: Body) -> None:
        self.request = request
        self.proposal: Body = {}
        self.votes: dict[str, Body] = {}
        self.reply: Body = {}


class Node:
    def __init__(self) -> None:
        self.name = ""
        self.nodes: list[str] = []
        self.counter = 0  # of the highest ballot seen
        self.rounds: dict[str, Round] = {}  # by client

    def send(self, to: str, body: Body) -> None:
        message = {"src": self.name, "dest": to, "body": body}
        print(json.dumps(message), flush=True)

    def receive(self, sender: str, body: Body) -> None:
        if body["type"] == "init":
            self.name, self.nodes = body["node_id"], body["node_ids"]
            reply = {"type": "init_ok", "in_reply_to": body["msg_id"]}
            self.send(sender, reply)
        elif body["type"] in ("prepare", "accept"):
            self.send(sender, vote(body))
        elif body["type"] == "vote":
            self.count(sender, body)
        else:
            self.begin(sender, body)

    def begin(self, client: str, request: Body) -> None:
        key = request["key"]
        self.counter = max(self.counter, load(key)["promised"][0]) + 1
        self.rounds[client] = Round(request)
        self.propose({"type": "prepare", "client": client, "key": key,
                      "ballot": [self.counter, self.name]})

    def propose(self, proposal: Body) -> None:
        current = self.rounds[proposal["client"]]
        current.proposal, current.votes = proposal, {}
        own = vote(proposal)  # first, so that no restart reuses the ballot
        for node in self.nodes:
            self.send(node, own if node == self.name else proposal)

    def count(self, voter: str, body: Body) -> None:
        proposal = body["proposal"]
        client, preparing = proposal["client"], proposal["type"] == "prepare"
        current = self.rounds.get(client)
        if current is None or current.proposal != proposal:
            return
        if body["promised"] != proposal["ballot"]:
            # A later round may adopt a value that only a minority accepted.
            code = UNAVAILABLE if preparing else UNKNOWN
            self.counter = max(self.counter, body["promised"][0])
            self.finish(client, {"type": "error", "code": code})
            return
        current.votes[voter] = body
        if 2 * len(current.votes) <= len(self.nodes):
            return
        if preparing:
            latest = max(current.votes.values(), key=itemgetter("accepted"))
            value, current.reply = apply(current.request, latest["value"])
            self.propose({**proposal, "type": "accept", "value": value})
        else:
            self.finish(client, current.reply)

    def finish(self, client: str, reply: Body) -> None:
        request = self.rounds.pop(client).request
        self.send(client, {**reply, "in_reply_to": request["msg_id"]})


def main() -> None:
    node = Node()
    for line in sys.stdin:
        message = json.loads(line)
        node.receive(message["src"], message["body"])


main()
