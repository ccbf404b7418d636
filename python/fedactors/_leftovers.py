"""Detects whether a task changed an object that the script created before its loop, such as an optimizer or a counter."""

from __future__ import annotations

import collections
import os
import random
import sys
import types
from typing import Any, Iterable, Iterator, Mapping

OBJECTS_MAX, ITEMS_MAX, ARRAY_BYTES_MAX = 20_000, 200, 1 << 16
# Attributes that every task changes but that do not affect the next task.
IGNORED = ("training", "_iterator", "t_")
PACKAGE = os.path.dirname(os.path.abspath(__file__))


def script_frames() -> list[types.FrameType]:
    """Returns the current call stack without the frames of this package and of runpy."""
    frames = []
    frame: types.FrameType | None = sys._getframe()
    while frame is not None:
        if not frame.f_code.co_filename.startswith(PACKAGE) and frame.f_globals.get("__name__") != "runpy":
            frames.append(frame)
        frame = frame.f_back
    return frames


def script_modules() -> list[types.ModuleType]:
    """Returns the script's module and the modules that it imported from its folder."""
    folder = os.path.dirname(os.path.abspath(sys.argv[0])) + os.sep
    files = ((module, vars(module).get("__file__")) for module in list(sys.modules.values()) if type(module) is types.ModuleType)
    return [
        module
        for module, file in files
        if isinstance(file, str) and file.startswith(folder) and "site-packages" not in file and not file.startswith(PACKAGE)
    ]


class Leftovers:
    """A snapshot of the script's variables before its first task."""

    def __init__(self, loaded: Iterable[Any]) -> None:
        """`loaded` are the objects that each task overwrites with the global model."""
        self._loaded = {id(part): part for part in loaded}
        self._frames, self._modules = script_frames(), script_modules()
        self._names = [list(scope) for scope in self._scopes()]
        self._before = self._picture()

    def exist(self) -> bool:
        return self._picture() != self._before

    def _scopes(self) -> list[Mapping[str, Any]]:
        return [*(frame.f_locals for frame in self._frames), *map(vars, self._modules)]

    def _picture(self) -> list[Any]:
        scopes = zip(self._scopes(), self._names)
        waiting = collections.deque(scope.get(name) for scope, names in scopes for name in names if not name.startswith("__"))
        picture: list[Any] = []
        seen = dict(self._loaded)
        while waiting and len(picture) < OBJECTS_MAX:
            value = waiting.popleft()
            if value is None or isinstance(value, (bool, int, float, complex, str, bytes)):
                picture.append(value if value == value else "nan")
            elif id(value) not in seen:
                seen[id(value)] = value
                mark, parts = self._describe(value)
                picture.append(mark)
                waiting.extend(parts)
        return picture

    def _describe(self, value: Any) -> tuple[Any, Iterable[Any]]:
        """Returns a comparable fingerprint of an object, and the objects that it contains."""
        kind = type(value)
        torch, numpy = sys.modules.get("torch"), sys.modules.get("numpy")
        if torch is not None and issubclass(kind, torch.Tensor):
            return (id(value), None if value.is_inference() else value._version), ()
        if torch is not None and issubclass(kind, torch.Generator):
            return value.get_state().tolist(), ()
        if numpy is not None and issubclass(kind, (numpy.ndarray, numpy.generic)):
            return value.tobytes() if value.nbytes <= ARRAY_BYTES_MAX else id(value), ()
        if numpy is not None and kind.__module__.startswith("numpy.random") and not callable(value):
            state = value.get_state() if hasattr(value, "get_state") else getattr(getattr(value, "bit_generator", 0), "state", 0)
            return None, [state]
        if kind is random.Random:
            return value.getstate(), ()
        if issubclass(kind, dict):
            return len(value), (item for _, item in zip(range(ITEMS_MAX), value.values()))
        if issubclass(kind, (list, tuple, set, collections.deque)):
            return kind.__len__(value), () if value is sys.argv else (item for _, item in zip(range(ITEMS_MAX), value))
        if kind is types.FunctionType:
            cells = [cell for cell in value.__closure__ or () if "empty" not in repr(cell)]
            return None, [*(cell.cell_contents for cell in cells), value.__defaults__, vars(value)]
        if issubclass(kind, Iterator) and not hasattr(value, "fileno"):
            # An iterator's position cannot be inspected, so assume that it changed.
            is_ours = getattr(getattr(value, "gi_code", None), "co_filename", "").startswith(PACKAGE)
            return None if is_ours else object(), ()
        if issubclass(kind, types.ModuleType) or kind.__module__.startswith(("logging", "fedactors")):
            return None, ()
        if issubclass(kind, type) and sys.modules.get(value.__module__) not in self._modules:
            return None, ()
        fields = {name: field for name, field in getattr(value, "__dict__", {}).items() if name not in IGNORED}
        if fields.get("momentum") is not None and "num_batches_tracked" in fields.get("_buffers", ()):
            # BatchNorm reads its counter only if it has no momentum.
            fields["_buffers"] = {**fields["_buffers"], "num_batches_tracked": None}
        return repr(value) if kind.__module__ == "array" else kind, [f for name, f in fields.items() if not name.startswith("__")]
