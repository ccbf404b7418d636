"""Serialises `task.state`, which FedActors stores for the site."""

from __future__ import annotations

import io
import pickle
import struct
from typing import Any

from ._errors import ShareableError, warn_once

STATE = 20
LENGTH = struct.Struct("<Q")


def dump(state: dict[Any, Any], model: Any) -> bytes:
    """Pickles the state. The model and its parameters are stored by name, so that a restored optimizer still refers to them."""
    names = {id(part): name for name, part in _parts(model).items()}

    class Pickler(pickle.Pickler):
        def persistent_id(self, value: Any) -> str | None:
            return names.get(id(value))

    file = io.BytesIO()
    file.write(bytes(LENGTH.size))
    try:
        Pickler(file, protocol=4).dump(state)
    except Exception as error:
        warn_once(f"task.state cannot be stored: {type(error).__name__}: {error}")
        raise ShareableError(
            "task.state holds something that pickle cannot store. Keep numbers, tensors or the result of state_dict() there"
        ) from error
    size = file.tell() - LENGTH.size
    # Pad to a multiple of four bytes, because payloads consist of whole float32 values.
    file.write(bytes(-size % 4))
    file.seek(0)
    file.write(LENGTH.pack(size))
    return file.getvalue()


def load(stored: Any, model: Any) -> dict[Any, Any]:
    parts = _parts(model)

    class Unpickler(pickle.Unpickler):
        def persistent_load(self, name: str) -> Any:
            return parts[name]

    try:
        (size,) = LENGTH.unpack_from(stored)
        return dict(Unpickler(io.BytesIO(memoryview(stored)[LENGTH.size : LENGTH.size + size])).load())
    except Exception as error:
        warn_once(f"task.state cannot be loaded: {type(error).__name__}: {error}")
        raise ShareableError(
            "the stored task.state no longer matches the script. Restore the earlier script, or start a new run"
        ) from error


def _parts(model: Any) -> dict[str, Any]:
    if not hasattr(model, "named_parameters"):
        return {}
    return {**{f"module {name}": module for name, module in model.named_modules()}, **dict(model.named_parameters())}
