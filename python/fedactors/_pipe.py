"""The framed protocol between this process and FedActors."""

from __future__ import annotations

import ctypes
import io
import json
import os
import queue
import struct
import sys
import threading
from typing import Any, Callable, Dict, Iterable, NamedTuple, Tuple

PROTOCOL = 1
START, READY, EXAMPLES, TAKEN, TRAIN, PROGRESS, TRAINED, EVALUATE, EVALUATED, STOP, FAILED, PART = range(1, 13)
FINISH, FETCH = 22, 23


# Payloads up to this size are read with their frame. Larger ones stay in the pipe until they are needed.
BUFFERED_BYTES_MAX = 1 << 22
# Smaller pieces are coalesced, because each write wakes the other process.
WRITE_BYTES_MIN = 1 << 16


class Outgoing(NamedTuple):
    """A frame's payload, as buffers that are produced while it is written. `size` is their total in bytes."""

    size: int
    pieces: Iterable[Any]


class Incoming:
    """A frame's payload, read once and in order. `size` is the number of bytes left."""

    def __init__(self, size: int, fill: Callable[[memoryview], Any], drained: Callable[[], None] = lambda: None) -> None:
        self.size, self._fill, self._drained = size, fill, drained

    @staticmethod
    def of(buffer: Any) -> Incoming:
        """Wraps a payload that is already in memory."""
        return Incoming(memoryview(buffer).nbytes, io.BytesIO(buffer).readinto)

    def readinto(self, buffer: Any) -> int:
        """Fills the buffer completely."""
        view = memoryview(buffer).cast("B")
        if len(view) > self.size:
            raise EOFError(f"{len(view)} bytes were requested, but the frame has {self.size} left")
        if len(view):
            self._fill(view)
            self.size -= len(view)
            if not self.size:
                self._drained()
        return len(view)

    def read(self, size: int | None = None) -> bytearray:
        """Reads the next bytes; by default all that are left."""
        buffer = bytearray(self.size if size is None else size)
        self.readinto(buffer)
        return buffer

    def skip(self) -> None:
        """Discards the rest of the payload."""
        while self.size:
            self.read(min(self.size, BUFFERED_BYTES_MAX))


#: A frame's kind, text and payload, and the place where a later request to stop appears.
Request = Tuple[int, Dict[str, Any], Incoming, Dict[str, Any]]


def die_with_parent() -> None:
    """Sets PR_SET_PDEATHSIG to SIGKILL: a library that holds the GIL would keep a thread from seeing the parent exit."""
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(1, 9, 0, 0, 0)


def release_standard_streams() -> None:
    """Redirects prints to standard error, and keeps data loader workers from holding the pipe open."""
    os.dup2(2, 1)
    with open(os.devnull, "rb") as nothing:
        os.dup2(nothing.fileno(), 0)


class Pipe:
    """Frames to and from FedActors. A reader thread detects a cancelled task or a dead parent even in the middle of a batch."""

    def __init__(self) -> None:
        die_with_parent()
        if sys.platform == "linux":
            # F_SETPIPE_SZ: a larger pipe means fewer wake-ups while a model is transferred.
            for file in (0, 1):
                ctypes.CDLL(None).fcntl(file, 1031, 1 << 20)
        self._in, self._out = os.dup(0), os.dup(1)
        release_standard_streams()
        #: The process's exit code if FedActors closes the pipe.
        self.exit_code = 0
        if hasattr(os, "register_at_fork"):
            os.register_at_fork(after_in_child=self._close)
        self._unread = Incoming.of(b"")
        self._drained = threading.Semaphore(0)
        self.start = self._read_head()[1]
        self._requests: queue.Queue[Request] = queue.Queue()
        self._fetched: queue.Queue[bytearray] = queue.Queue()
        self._fetching = threading.Lock()
        threading.Thread(target=self._listen, daemon=True).start()

    def receive(self) -> Request:
        """Waits for the next request."""
        return self._requests.get()

    def fetch(self, number: int, rows: list[int]) -> bytearray:
        """Returns the features of some rows of a set, during a task or an evaluation."""
        with self._fetching:
            self.write(FETCH, {"set": number, "rows": rows})
            return self._fetched.get()

    def write(self, kind: int, text: dict[str, Any], numbers: Any = b"") -> None:
        """Writes a frame whose payload is a buffer or an Outgoing. A response first discards the request's unread payload."""
        if kind not in (PROGRESS, FETCH):
            # FedActors reads no response until it has written the whole request.
            self._unread.skip()
        left, pieces = numbers if isinstance(numbers, Outgoing) else (memoryview(numbers).nbytes, [numbers])
        encoded = json.dumps(text).encode()
        pending = bytearray(struct.pack("<IIQ", kind, len(encoded), left) + encoded)
        for piece in pieces:
            view = memoryview(piece).cast("B")
            left -= len(view)
            if left < 0:
                break
            if len(pending) + len(view) <= WRITE_BYTES_MIN:
                pending += view
            else:
                self._write(pending)
                self._write(view)
                pending = bytearray()
        if left:
            raise ValueError("the model's tensors have changed size since fedactors.tasks was called")
        self._write(pending)

    def _write(self, buffer: Any) -> None:
        left = memoryview(buffer)
        while len(left):
            left = left[os.write(self._out, left[: 1 << 30]) :]

    def _close(self) -> None:
        if self._in >= 0:
            os.close(self._in)
            os.close(self._out)
            self._in = self._out = -1

    def _listen(self) -> None:
        turn: dict[str, Any] = {}
        while True:
            kind, text, size = self._read_head()
            if kind == STOP:
                turn["keep"] = text["keep"]
                continue
            if kind == FETCH:
                features = bytearray(size)
                self._fill(memoryview(features))
                self._fetched.put(features)
                continue
            turn = {}
            if size <= BUFFERED_BYTES_MAX:
                self._requests.put((kind, text, Incoming.of(self._read(size)), turn))
            else:
                self._unread = Incoming(size, self._fill, self._drained.release)
                self._requests.put((kind, text, self._unread, turn))
                self._drained.acquire()

    def _read_head(self) -> tuple[int, dict[str, Any], int]:
        kind, length, size = struct.unpack("<IIQ", self._read(16))
        return kind, json.loads(self._read(length)), size

    def _read(self, size: int) -> bytes:
        buffer = bytearray(size)
        self._fill(memoryview(buffer))
        return bytes(buffer)

    def _fill(self, left: memoryview) -> None:
        while len(left):
            if hasattr(os, "readv"):
                count = os.readv(self._in, [left[: 1 << 30]])
            else:
                part = os.read(self._in, min(len(left), 1 << 20))
                count = len(part)
                left[:count] = part
            if not count:
                os._exit(self.exit_code)
            left = left[count:]
