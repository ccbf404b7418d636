"""Frames between this process and FedActors."""

from __future__ import annotations

import ctypes
import json
import os
import queue
import struct
import sys
import threading
from typing import Any

PROTOCOL = 1
START, READY, EXAMPLES, TAKEN, TRAIN, PROGRESS, TRAINED, EVALUATE, EVALUATED, STOP, FAILED, PART = range(1, 13)


class Pipe:
    """Frames to and from FedActors. A thread reads them, so that a cancelled task and a parent that is gone are noticed in the middle of a batch."""

    def __init__(self) -> None:
        if sys.platform == "linux":
            # SIGKILL when the parent ends: a library that does not let go of Python's lock would keep the thread below from noticing.
            ctypes.CDLL(None).prctl(1, 9, 0, 0, 0)
            # F_SETPIPE_SZ: models then come in a few pieces and not in a hundred, for each of which both processes would have to wake up.
            for file in (0, 1):
                ctypes.CDLL(None).fcntl(file, 1031, 1 << 20)
        # Prints go to standard error, and data loaders' processes must not keep the pipe open.
        self._in, self._out = os.dup(0), os.dup(1)
        os.dup2(2, 1)
        with open(os.devnull, "rb") as nothing:
            os.dup2(nothing.fileno(), 0)
        if hasattr(os, "register_at_fork"):
            os.register_at_fork(after_in_child=self._close)
        self.start = self._read()[1]
        self.questions: queue.Queue[tuple[int, dict[str, Any], bytearray, dict[str, Any]]] = queue.Queue()
        threading.Thread(target=self._listen, daemon=True).start()

    def write(self, kind: int, text: dict[str, Any], numbers: Any = b"") -> None:
        numbers = memoryview(numbers).cast("B")
        encoded = json.dumps(text).encode()
        for part in (struct.pack("<IIQ", kind, len(encoded), len(numbers)), encoded, numbers):
            part = memoryview(part)
            while len(part):
                part = part[os.write(self._out, part) :]

    def _close(self) -> None:
        os.close(self._in)
        os.close(self._out)

    def _listen(self) -> None:
        turn: dict[str, Any] = {}
        while True:
            kind, text, numbers = self._read()
            if kind == STOP:
                turn["keep"] = text["keep"]
            else:
                turn = {}
                self.questions.put((kind, text, numbers, turn))

    def _read(self) -> tuple[int, dict[str, Any], bytearray]:
        kind, length, size = struct.unpack("<IIQ", self._fill(16))
        return kind, json.loads(bytes(self._fill(length))), self._fill(size)

    def _fill(self, size: int) -> bytearray:
        buffer = bytearray(size)
        left = memoryview(buffer)
        while len(left):
            if hasattr(os, "readv"):
                count = os.readv(self._in, [left])
            else:
                part = os.read(self._in, min(len(left), 1 << 20))
                count = len(part)
                left[:count] = part
            if not count:
                os._exit(0)
            left = left[count:]
        return buffer
