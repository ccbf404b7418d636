"""Enters the sandbox that the node has prepared, and replaces this process with the trainer.

The node runs this file by its path, in isolated mode. SandboxLauncher.cs has the same steps for .NET trainers.
"""

from __future__ import annotations

import ctypes
import os
import socket
import struct
import sys
from typing import Any

CLOSE_RANGE, LANDLOCK_RESTRICT_SELF = 436, 446
PRCTL_CAPSET_SECCOMP = {"x86_64": (157, 126, 317), "aarch64": (167, 91, 277)}
MARK_CLOSE_ON_EXEC, NO_NEW_PRIVILEGES, CAPABILITY_VERSION, SET_FILTER = 4, 38, 0x20080522, 1
NEW_LISTENER, KEEP_SPECULATION, WAIT_KILLABLE = 8, 4, 32


def call(name: str, *arguments: Any) -> int:
    """Makes a system call, whose number is the first argument. Unused arguments must be zero."""
    values = [ctypes.c_long(each) if isinstance(each, int) else each for each in (*arguments, 0, 0, 0, 0)]
    result: int = ctypes.CDLL(None, use_errno=True).syscall(*values)
    if result < 0:
        raise OSError(f"{name}: {os.strerror(ctypes.get_errno())}")
    return result


def confine(address: str, directory: str, command: list[str]) -> None:
    prctl, capset, seccomp = PRCTL_CAPSET_SECCOMP[os.uname().machine]
    os.setsid()
    node = socket.socket(socket.AF_UNIX)
    node.connect(address)
    code, attached, _, _ = node.recvmsg(1 << 15, socket.CMSG_SPACE(8))
    rules, shared = struct.unpack("ii", attached[0][2])
    call("close_range", CLOSE_RANGE, 3, 2**31 - 1, MARK_CLOSE_ON_EXEC)
    os.dup2(shared, int(os.environ["FEDACTORS_SHARED_FILE"]))
    call("prctl", prctl, NO_NEW_PRIVILEGES, 1)
    call("capset", capset, struct.pack("Ii", CAPABILITY_VERSION, 0), bytes(24))
    call("landlock_restrict_self", LANDLOCK_RESTRICT_SELF, rules)
    os.chdir(directory)
    instructions = ctypes.create_string_buffer(code)
    program = struct.pack("HP", len(code) // 8, ctypes.addressof(instructions))
    try:
        listener = call("seccomp", seccomp, SET_FILTER, NEW_LISTENER | KEEP_SPECULATION | WAIT_KILLABLE, program)
    except OSError:
        # WAIT_KILLABLE needs Linux 5.19.
        listener = call("seccomp", seccomp, SET_FILTER, NEW_LISTENER | KEEP_SPECULATION, program)
    node.sendmsg([b"\0"], [(socket.SOL_SOCKET, socket.SCM_RIGHTS, struct.pack("i", listener))])
    os.execv(command[0], command)


if __name__ == "__main__":
    confine(sys.argv[1], sys.argv[2], sys.argv[3:])
