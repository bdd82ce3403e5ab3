"""What the benchmarks of real nodes share: Protobuf's encoding, and the kernel's figures about a process."""

import os
import re
from pathlib import Path


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def field(number, *parts):
    """A string or a nested message."""
    content = b"".join(parts)
    return varint(number << 3 | 2) + varint(len(content)) + content


def processor_seconds(process):
    user, system = Path(f"/proc/{process.pid}/stat").read_text().rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def peak_mib(process):
    return int(re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{process.pid}/status").read_text())[1]) >> 10
