"""The store's client. It asks the given node, and follows one redirection to the leader."""
import _socket  # starts faster than `socket`
import json
import sys

from wire import PORT, pack, unpack

connections = {}


def call(address, request, timeout):
    connection = connections.pop(address, None)  # an error drops it
    if not connection:
        connection = _socket.socket()
        connection.settimeout(timeout)
        try:
            connection.connect((address, PORT))
        except OSError:
            return "unreachable", None
    connection.sendall(pack(request))
    data, replies = b"", []
    while not replies:
        more = connection.recv(1 << 16)
        if not more:
            raise OSError("the server closed the connection")
        data += more
        replies, _ = unpack(data)
    connections[address] = connection
    return replies[0]


def perform(operation):
    request = (operation["f"], operation["key"])
    writes = operation["f"] == "write"
    if writes:
        request += (str(operation["value"]).ljust(operation["size"]),)
    try:
        status, value = call(operation["address"], request, operation["timeout"])
        if status == "moved" and value:
            status, value = call(value, request, operation["timeout"])
    except OSError as error:
        return {"type": "info" if writes else "fail", "error": str(error)}
    if status != "ok":
        return {"type": "fail", "error": status}
    return {"type": "ok"} if writes else {"type": "ok", "value": value and int(value)}


for operation in map(json.loads, sys.stdin):
    print(json.dumps({"id": operation["id"], **perform(operation)}), flush=True)
