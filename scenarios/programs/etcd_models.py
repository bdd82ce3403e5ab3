"""Transactions, locks and watches of etcd, through its JSON gateway: https://etcd.io/docs/v3.4/learning/api/"""
import json
import socket
import time
from base64 import b64decode, b64encode
from typing import Any

from client import Session
from model_client import Compacted, Refused, Step, serve

LEASE_SECONDS = 2
WAIT_FOR_EVENTS = 0.02
WAIT_FOR_OLD_EVENTS = 0.25  # etcd looks for watches that lag every 100 ms


def encode(text: str) -> str:
    return b64encode(text.encode()).decode()


class Connection(Session):
    port = 2379

    def begin(self, path: str, **fields: Any) -> dict[str, str]:
        """Returns the headers of the response."""
        body = json.dumps(fields)
        head = f"POST /v3/{path} HTTP/1.1\r\nHost: etcd\r\nContent-Length: {len(body)}\r\n\r\n"
        self.socket.sendall((head + body).encode())
        status = self.receive_line()
        if status.split()[1] != "200":
            raise OSError(status)
        return dict(line.split(":", 1) for line in iter(self.receive_line, ""))

    def post(self, path: str, **fields: Any) -> Any:
        headers = self.begin(path, **fields)
        if "Content-Length" in headers:
            return json.loads(self.receive(int(headers["Content-Length"])))
        return json.loads(b"".join(iter(self.receive_chunk, b"")))

    def receive_chunk(self) -> bytes:
        chunk = self.receive(int(self.receive_line(), 16))
        while self.receive_line():  # trailers follow the last chunk
            pass
        return chunk


class Watch(Connection):
    """The events of one stream. Its offsets are revisions."""

    def __init__(self, address: str, timeout: float, key: int, revision: int) -> None:
        super().__init__(address, timeout)
        self.next = revision
        prefix = {"key": encode(f"stream/{key}/"), "range_end": encode(f"stream/{key}0")}
        self.begin("watch", create_request={**prefix, "start_revision": max(revision, 1)})
        self.unread = b""
        time.sleep(WAIT_FOR_OLD_EVENTS)

    def has_input(self) -> bool:
        """A timeout would spoil the buffered input, so this looks into the buffer without blocking."""
        timeout = self.socket.gettimeout()
        self.socket.setblocking(False)
        try:
            if not self.input.peek(1):
                self.socket.settimeout(WAIT_FOR_EVENTS)
                self.socket.recv(1, socket.MSG_PEEK)
            return True
        except TimeoutError:
            return False
        finally:
            self.socket.settimeout(timeout)

    def responses(self) -> list[Any]:
        while self.has_input():
            self.unread += self.receive_chunk()
        *lines, self.unread = self.unread.split(b"\n")
        return [json.loads(line) for line in lines]


class Etcd(Connection):
    def __init__(self, address: str, timeout: float) -> None:
        super().__init__(address, timeout)
        self.server = address, timeout
        self.watches: dict[int, Watch] = {}

    def txn(self, steps: list[Step]) -> list[Step]:
        """Reads all keys at one revision, and commits only if none has changed since."""
        names = {key: encode(f"list/{key}") for _, key, _ in steps}
        ranges = self.post("kv/txn", success=[{"request_range": {"key": name}} for name in names.values()])
        found = [one["response_range"].get("kvs", [{}])[0] for one in ranges["responses"]]
        lists = {key: json.loads(b64decode(one.get("value", encode("[]")))) for key, one in zip(names, found)}
        results, puts = [], {}
        for function, key, value in steps:
            if function == "append":
                lists[key] = lists[key] + [value]
                puts[key] = {"request_put": {"key": names[key], "value": encode(json.dumps(lists[key]))}}
            results.append([function, key, value if function == "append" else lists[key]])
        unchanged = [{"key": name, "target": "MOD", "mod_revision": one.get("mod_revision", 0)}
                     for name, one in zip(names.values(), found)]
        if puts and not self.post("kv/txn", compare=unchanged, success=list(puts.values())).get("succeeded"):
            raise Refused("a key has changed")
        return results

    def acquire(self, key: int, holder: int) -> int:
        """The token is the revision that created the holder's key ("etcd versus other key-value stores", on locks)."""
        self.post("lease/grant", ID=holder, TTL=LEASE_SECONDS)
        own = self.post("lock/lock", name=encode(f"lock/{key}"), lease=holder)["key"]
        found = self.post("kv/range", key=own).get("kvs")
        if not found:
            raise OSError("the lease has expired")
        return int(found[0]["create_revision"])

    def release(self, key: int, holder: int, token: int) -> bool:
        return "deleted" in self.post("kv/deleterange", key=encode(f"lock/{key}/{holder:x}"))

    def send(self, key: int, message: int) -> int:
        """The event of an even message is a put, and that of an odd one is a deletion."""
        name = encode(f"stream/{key}/{message}")
        reply = self.post("kv/put", key=name, value=name)
        if message % 2 == 1:
            reply = self.post("kv/deleterange", key=name)
        return int(reply["header"]["revision"])

    def poll(self, key: int, offset: int) -> list[tuple[int, int]]:
        watch = self.watches.pop(key, None)
        if watch is None or watch.next != offset:
            watch = Watch(*self.server, key, offset)
        entries: list[tuple[int, int]] = []
        for response in watch.responses():
            result = response.get("result", {"canceled": True})
            if "compact_revision" in result and not entries:
                raise Compacted(int(result["compact_revision"]))
            if result.get("canceled"):
                if entries:
                    return entries
                raise OSError(f"the watch has ended: {response.get('error', result)}")
            for event in result.get("events", []):
                message = int(b64decode(event["kv"]["key"]).split(b"/")[-1])
                if (message % 2 == 1) == (event.get("type") == "DELETE"):
                    entries.append((int(event["kv"]["mod_revision"]), message))
        watch.next = max([offset] + [revision + 1 for revision, _ in entries])
        self.watches[key] = watch
        return entries


serve(Etcd)
