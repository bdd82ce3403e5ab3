"""The loop of a client for `workload.model`. It calls the session's method that has the operation's name.

    cas-register     read(key) -> int | None; write(key, value); cas(key, expected, value) -> bool
    counter          read(key) -> int | None; add(key, value)
    set              read(key) -> list[int]; add(key, value)
    queue            enqueue(key, value); dequeue(key) -> int | None
    lock             acquire(key, holder) -> a token, or False; release(key, holder, token) -> bool
    mutex            acquire(key, holder) -> bool; release(key, holder, token) -> bool
    bank             read(accounts) -> list[int]; transfer(source, target, amount) -> bool
    txn-list-append  txn(steps) -> the steps, with the results of the reads; likewise txn-rw-register
    stream           send(key, message) -> its offset; poll(key, offset) -> list[tuple[offset, message]]

After an error, the outcome of an operation that changes something is unknown, unless the error is Refused.
"""
import json
import sys
from typing import Any

import client

INITIAL_BALANCE = 100
ARGUMENTS = ("accounts", "key", "offset", "expected", "to", "value", "token")
# ["r", key, None], ["w", key, value] or ["append", key, element]
Step = list[Any]


class Refused(OSError):
    """The operation had no effect and never will, like a transaction that has aborted. The session stays open."""


class MaybeDequeued(OSError):
    """The dequeue may have removed this element, and no other."""

    def __init__(self, element: int, cause: Exception) -> None:
        super().__init__(str(cause))
        self.element = element


class Compacted(Exception):
    """The server has discarded the messages before this offset. The poll is repeated from there."""

    def __init__(self, offset: int) -> None:
        self.offset = offset


def perform(session: client.Session, operation: dict[str, Any], result: dict[str, Any]) -> None:
    if operation["f"] not in ("read", "poll"):
        result["type"] = "info"  # from here on, it may take effect whatever the answer is
    while result["type"] != "ok":
        try:
            arguments = [operation[name] for name in ARGUMENTS if name in operation]
            result["value"] = getattr(session, operation["f"])(*arguments)
            result["type"] = "ok"
        except Compacted as compacted:
            result["offset"] = operation["offset"] = compacted.offset
        except Refused as error:
            result.update(type="fail", error=str(error))
            return


def serve(connect: type[client.Session]) -> None:
    session = None
    address = ""
    errors: tuple[type[Exception], ...] = (OSError, *connect.errors)
    for line in sys.stdin:
        operation = json.loads(line)
        result = {"id": operation["id"], "type": "fail"}
        try:
            if session is None or session.has_ended or address != operation["address"]:
                address = operation["address"]
                session = connect(address, operation["timeout"])
            if hasattr(session, "socket"):
                session.socket.settimeout(operation["timeout"])
            perform(session, operation, result)
        except errors as error:
            result["error"] = str(error)
            if isinstance(error, MaybeDequeued):
                result["value"] = error.element
            session = None
        print(json.dumps(result), flush=True)
