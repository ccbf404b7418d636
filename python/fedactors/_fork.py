"""Gives each simulated site its own process by forking the script before its first task."""

from __future__ import annotations

import contextlib
import gc
import importlib
import os
import stat
import sys
import tempfile
import threading
import warnings
from typing import Any

from . import _session as session
from ._generators import seed_set_up
from ._pipe import Pipe

FORK = 21
# These libraries' runtimes do not survive a fork.
UNSAFE_MODULES = ("tensorflow", "jax", "mxnet")
# Libraries that import many submodules on first use, which takes seconds.
LAZY_LIBRARIES = ("torch", "transformers", "accelerate", "peft", "sklearn", "scipy", "numpy", "sympy")


def uses_gpu() -> bool:
    torch = sys.modules.get("torch")
    return torch is not None and hasattr(torch, "cuda") and bool(torch.cuda.is_initialized())


def is_safe() -> bool:
    """Whether this process can be forked safely. A fork loses GPU contexts and threads, and shares open sockets."""
    parent = os.getppid()
    if sys.platform != "linux" or parent != session.start.get("parent") or not os.access(f"/proc/{parent}/fd", os.R_OK):
        return False
    if uses_gpu() or threading.current_thread() is not threading.main_thread() or any(m in sys.modules for m in UNSAFE_MODULES):
        return False
    # Expected threads: this one and the pipe's reader. Losing tqdm's monitor or jemalloc's threads is harmless.
    expected = 2 + sum(type(thread).__name__ == "TMonitor" for thread in threading.enumerate())
    threads = [name for name in map(_thread_name, os.listdir("/proc/self/task")) if name and not name.startswith("jemalloc")]
    return len(threads) <= expected and not any(stat.S_ISSOCK(mode) for _, mode in _open_files())


class Forks:
    """Forks site processes. The parent never trains, so every fork starts from the same state."""

    def __init__(self) -> None:
        self._imports = tempfile.TemporaryFile("a+b", buffering=0)
        self._read = 0
        self._known: set[str] = set()

    def fork(self, text: dict[str, Any]) -> int:
        """Forks. Returns the child's process id in the parent, and 0 in the child, which has its own pipe."""
        for released in text["released"]:
            with contextlib.suppress(ChildProcessError):
                os.waitpid(released, 0)
        self._import_ahead()
        files = [os.open(path, flags) for path, flags in zip(text["files"], (os.O_RDONLY, os.O_WRONLY, os.O_WRONLY))]
        # Otherwise the garbage collector would write to every object and defeat copy-on-write sharing.
        gc.freeze()
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", DeprecationWarning)
            child = os.fork()
        for number, file in enumerate(files):
            if not child:
                os.dup2(file, number)
            os.close(file)
        if not child:
            _reopen_files()
            self._known = set(sys.modules)
            session.pipe = Pipe()
            session.enter(session.pipe.start)
            seed_set_up(session.start["seed"])
        return child

    def note_imports(self) -> None:
        """Reports the library modules that a task imported to the parent, so that later forks share them."""
        if self._known:
            names = [name for name in list(sys.modules) if name not in self._known and name.split(".")[0] in LAZY_LIBRARIES]
            self._known.update(names)
            self._imports.write("".join(f"{name}\n" for name in names).encode())

    def _import_ahead(self) -> None:
        noted = os.pread(self._imports.fileno(), 1 << 24, self._read).rpartition(b"\n")[0]
        self._read += len(noted)
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")
            for name in noted.decode().split():
                # Import only submodules of loaded libraries; a new library might start threads.
                if name not in sys.modules and (name.split(".")[0] in sys.modules):
                    with contextlib.suppress(Exception):
                        importlib.import_module(name)


def _thread_name(thread: str) -> str:
    try:
        with open(f"/proc/self/task/{thread}/comm") as file:
            return file.read()
    except OSError:
        return ""


def _open_files() -> list[tuple[int, int]]:
    found = []
    for name in os.listdir("/proc/self/fd"):
        with contextlib.suppress(OSError):
            found.append((int(name), os.fstat(int(name)).st_mode))
    return found


def _reopen_files() -> None:
    """Reopens files in a child. Forks share file offsets, so a data set that seeks would read another site's bytes."""
    import fcntl

    for file, mode in _open_files():
        flags = fcntl.fcntl(file, fcntl.F_GETFL)
        if stat.S_ISREG(mode) and flags & os.O_ACCMODE != os.O_WRONLY and not flags & os.O_APPEND:
            with contextlib.suppress(OSError):
                own = os.open(f"/proc/self/fd/{file}", flags & os.O_ACCMODE)
                os.lseek(own, os.lseek(file, 0, os.SEEK_CUR), os.SEEK_SET)
                os.dup2(own, file, inheritable=os.get_inheritable(file))
                os.close(own)
