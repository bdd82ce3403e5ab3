"""Measures how late a real OpenTelemetry SDK's spans are acknowledged by three servers, under loss and a partition.

    python3 tests/runtime/real_delays.py FAULTLINE_NODE [--loss PERCENT] [--partition SECONDS] [--timeout SECONDS]

Each server, and the SDK, gets a network namespace of its own with a TUN device, so this needs root. The script carries
the packets between them, with a delay of 5 ms. The partition cuts the SDK off, and begins after 10 s.
tests/tools/running/verdicts/waits_test.cc compares the model with the results.
"""
import argparse
import ctypes
import fcntl
import json
import math
import os
import random
import select
import socket
import struct
import subprocess
import tempfile
import time
from collections import deque
from pathlib import Path

CLONE_NEWNET, TUNSETIFF, IFF_TUN_WITHOUT_HEADER = 0x40000000, 0x400454CA, 0x1001
SERVERS, SDK = ("10.9.0.1", "10.9.0.2", "10.9.0.3"), "10.9.0.4"
LATENCY, ELECTION, PARTITION_AT = 0.005, 3, 10


def enter_new_host(address):
    """Moves this process into a new namespace, and returns the other end of that one's device."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "cannot make a network namespace")
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", b"tun0", IFF_TUN_WITHOUT_HEADER))
    for command in (f"address add {address}/24 dev tun0", "link set tun0 up", "link set lo up"):
        subprocess.run(["ip", *command.split()], check=True)
    return device


def carry(devices, is_lost, is_over):
    on_their_way = deque()
    while not is_over():
        wait = on_their_way[0][0] - time.monotonic() if on_their_way else 0.1
        for device in select.select(list(devices.values()), [], [], max(wait, 0))[0]:
            packet = os.read(device, 65536)
            sender, receiver = socket.inet_ntoa(packet[12:16]), socket.inet_ntoa(packet[16:20])
            if receiver in devices and not is_lost(sender, receiver):
                on_their_way.append((time.monotonic() + LATENCY, devices[receiver], packet))
        while on_their_way and on_their_way[0][0] <= time.monotonic():
            os.write(*on_their_way.popleft()[1:])


def measure(options, folder):
    devices, servers = {}, []
    peers = ",".join(f"{address}:7000" for address in SERVERS)
    try:
        for number, address in enumerate(SERVERS):
            devices[address] = enter_new_host(address)
            servers.append(subprocess.Popen(
                [options.node, "--protocol", "raft", "--id", str(number), "--peers", peers, "--listen",
                 f"{address}:4318", "--data", folder / str(number)], stderr=subprocess.DEVNULL))
        devices[SDK] = enter_new_host(SDK)
        begin = time.monotonic() + ELECTION
        carry(devices, lambda *_: False, lambda: time.monotonic() > begin)

        def is_lost(*ends):
            is_cut = SDK in ends and 0 <= time.monotonic() - begin - PARTITION_AT < options.partition
            return is_cut or random.random() < options.loss / 100

        with (folder / "delays.json").open("w") as out:
            sdk = subprocess.Popen(["node", Path(__file__).with_name("sdk_load.js"), str(options.seconds),
                                    str(options.timeout), *(f"http://{one}:4318/v1/traces" for one in SERVERS)],
                                   stdout=out)
        carry(devices, is_lost, lambda: sdk.poll() is not None)
    finally:
        for server in servers:
            server.kill()
            server.wait()
    return sorted(math.inf if delay is None else delay for delay in json.loads((folder / "delays.json").read_text()))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("node", type=Path)
    parser.add_argument("--loss", type=float, default=0)
    parser.add_argument("--partition", type=float, default=0)
    parser.add_argument("--timeout", type=float, default=10, help="of an export; the default is the SDK's")
    parser.add_argument("--seconds", type=float, default=120)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        delays = measure(options, Path(folder))
    median, p99 = (delays[math.ceil(len(delays) * share) - 1] for share in (0.5, 0.99))
    print(f"{len(delays)} spans, {delays.count(math.inf)} given up, median {median:.2f} s, 99th percentile {p99:.2f} s")


if __name__ == "__main__":
    main()
