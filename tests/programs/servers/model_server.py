"""A small server for every model, which logs each operation before it answers. With `client`, its client.

    model_server.py MODEL correct|flawed|refusing
    model_server.py client
"""
import functools
import json
import os
import selectors
import socket
import sys

PORT = 7000


class Store:
    """Each model has one flaw. Those under `replays` show only after a crash."""

    def __init__(self, model, flawed):
        self.model, self.flawed, self.replays = model, flawed, False
        self.data, self.tokens = {}, 0

    def read(self, key):
        if self.model == "bank":
            return [self.data.get(account, 100) for account in range(key)]
        return self.data.get(key)

    def write(self, key, value):
        self.data[key] = value

    def cas(self, key, expected, value):
        matches = self.data.get(key) == expected
        if matches or self.flawed:  # it writes although it says no
            self.data[key] = value
        return matches

    def add(self, key, value):
        if self.model == "counter":
            self.data[key] = self.data.get(key, 0) + value * (2 if self.flawed and self.replays else 1)
        else:
            self.data[key] = (self.data.get(key, []) + [value])[-2 if self.flawed else 0:]  # it keeps only two

    def enqueue(self, key, value):
        self.data.setdefault(key, []).append(value)

    def dequeue(self, key):
        return self.data[key].pop(-1 if self.flawed else 0) if self.data.get(key) else None

    def acquire(self, key, holder):
        if key in self.data:
            return False
        self.tokens += 1
        if not (self.flawed and self.replays):  # a restart frees all locks
            self.data[key] = holder
        return self.tokens if self.model == "lock" else True

    def release(self, key, holder, token):
        return self.data.get(key) == holder and bool(self.data.pop(key))

    def transfer(self, source, target, amount):
        if self.data.get(source, 100) < amount and not self.flawed:  # it overdraws
            return False
        self.data[source] = self.data.get(source, 100) - amount
        self.data[target] = self.data.get(target, 100) + amount
        return True

    def txn(self, steps):
        for step in steps:
            function, key, value = step
            if function == "r":
                step[2] = self.data.get(key)
            else:
                self.data[key] = self.data.get(key, []) + [value] if function == "append" else value
                if self.flawed and self.replays:  # recovery stops at the first write of a transaction
                    break
        return steps

    def send(self, key, message):
        log = self.data.setdefault(key, [])
        log.append((10 * len(log), message))
        return log[-1][0]

    def poll(self, key, offset):
        entries = [entry for entry in self.data.get(key, []) if entry[0] >= offset]
        return entries[-1:] if self.flawed else entries  # it returns only the latest


def recover(store):
    store.replays = True
    with open("log", "ab+") as log:
        log.seek(0)
        lines = log.read().split(b"\0")[0].split(b"\n")[:-1]
        log.truncate(sum(len(line) + 1 for line in lines))
        os.fsync(log.fileno())
    os.fsync(os.open(".", os.O_RDONLY))
    for function, *arguments in map(json.loads, lines):
        getattr(store, function)(*arguments)
    store.replays = False


def answer(store, line, log, refuses):
    function, *arguments = json.loads(line)
    if function not in ("read", "poll") and not (function == "txn" and all(step[0] == "r" for step in arguments[0])):
        if refuses:
            return {"error": "read only"}
        log.write(line + b"\n")
        os.fsync(log.fileno())
    return {"value": getattr(store, function)(*arguments)}


def run_server(model, behaviour):
    store = Store(model, behaviour == "flawed")
    recover(store)
    log = open("log", "ab", buffering=0)
    listener = socket.create_server(("", PORT))
    selector = selectors.DefaultSelector()
    selector.register(listener, selectors.EVENT_READ)
    while True:
        for ready, _ in selector.select():
            if ready.fileobj is listener:
                selector.register(listener.accept()[0], selectors.EVENT_READ, bytearray())
                continue
            try:
                if not (data := ready.fileobj.recv(4096)):
                    raise OSError("closed")
                ready.data.extend(data)
                if ready.data.endswith(b"\n"):
                    reply = answer(store, bytes(ready.data[:-1]), log, behaviour == "refusing")
                    ready.data.clear()
                    ready.fileobj.sendall(json.dumps(reply).encode() + b"\n")
            except OSError:
                selector.unregister(ready.fileobj)
                ready.fileobj.close()


def run_client():
    from client import Session
    from model_client import Refused, serve

    class Client(Session):
        port = PORT

        def call(self, function, *arguments):
            self.socket.sendall(json.dumps([function, *arguments]).encode() + b"\n")
            reply = json.loads(self.receive_line())
            if "error" in reply:
                raise Refused(reply["error"])
            return reply["value"]

    for function in vars(Store):
        if not function.startswith("_"):
            setattr(Client, function, functools.partialmethod(Client.call, function))
    serve(Client)


run_client() if sys.argv[1] == "client" else run_server(*sys.argv[1:])
