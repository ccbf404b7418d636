"""Prints whether this kernel has what the sandbox needs. Tests skip by this answer, and not by the product's own probe."""

import ctypes
import os
import platform
import struct
from pathlib import Path

LANDLOCK_CREATE_RULESET, SECCOMP = 444, {"x86_64": 317, "aarch64": 277}
NO_NEW_PRIVILEGES, SET_FILTER, NEW_LISTENER = 38, 1, 8


def confines() -> bool:
    if platform.system() != "Linux" or platform.machine() not in SECCOMP:
        return False
    yama = Path("/proc/sys/kernel/yama/ptrace_scope")
    if yama.exists() and int(yama.read_text()) > (2 if os.geteuid() == 0 else 1):
        return False
    libc = ctypes.CDLL(None)
    allow = ctypes.create_string_buffer(struct.pack("HBBI", 6, 0, 0, 0x7FFF0000))
    program = struct.pack("HP", 1, ctypes.addressof(allow))
    libc.prctl(NO_NEW_PRIVILEGES, 1, 0, 0, 0)
    has_landlock = libc.syscall(LANDLOCK_CREATE_RULESET, None, 0, 1) > 0
    return bool(has_landlock and libc.syscall(SECCOMP[platform.machine()], SET_FILTER, NEW_LISTENER, program) >= 0)


if __name__ == "__main__":
    print(confines())
