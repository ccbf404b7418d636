"""Reads and writes safetensors files in pieces, without the safetensors package."""

from __future__ import annotations

import hashlib
import json
import os
import struct
from typing import Any, Callable, Mapping

from . import _values

# The order in which the reference implementation writes dtypes. Digests depend on it.
_ORDER = ["U64", "I64", "F64", "C64", "F32", "U32", "I32", "U16", "I16", "I8", "U8", "BOOL"]


class TensorFile:
    """The header of a safetensors file."""

    def __init__(self, path: Any) -> None:
        self.path = os.fspath(path)
        with open(self.path, "rb") as file:
            length = int.from_bytes(file.read(8), "little")
            try:
                self.entries: dict[str, Any] = dict(json.loads(file.read(length if length < 10**8 else 0)))
            except (TypeError, ValueError):
                is_pickle = length.to_bytes(8, "little").startswith((b"PK\x03\x04", b"\x80\x02"))
                fix = ", but a pickle. Read it with torch.load, and pass the result to load_state_dict" if is_pickle else ""
                raise ValueError(f"{self.path} is not a safetensors file{fix}") from None
        self.notes: dict[str, str] = self.entries.pop("__metadata__", None) or {}
        self._start = 8 + length
        if any(self._start + entry["data_offsets"][1] > os.path.getsize(self.path) for entry in self.entries.values()):
            raise ValueError(f"{self.path} is truncated. Copy it again")

    def fill(self, name: str, value: Any) -> None:
        """Overwrites a tensor with the file's tensor of that name. The shapes must match."""
        entry = self.entries[name]
        with open(self.path, "rb") as file:
            file.seek(self._start + entry["data_offsets"][0])
            _values.fill(value, file, entry["dtype"])


def write(tensors: Mapping[str, Any], sink: Callable[[Any], Any], keeps_integers: bool = False) -> None:
    """Streams a safetensors file without metadata to `sink`, byte for byte as FedActors writes it."""
    types = {name: _values.file_type(value) for name, value in tensors.items()}
    if keeps_integers:
        types.update({name: _values.type_of(value) for name, value in tensors.items() if _values.is_small_integer(value)})
    names = sorted(tensors, key=lambda name: (_ORDER.index(types[name]), name))
    header, end = {}, 0
    for name in names:
        shape, size = _values.shape_of(tensors[name]), _values.size_of(types[name])
        for length in shape:
            size *= length
        header[name] = {"dtype": types[name], "shape": shape, "data_offsets": [end, end + size]}
        end += size
    text = json.dumps(header, separators=(",", ":"), ensure_ascii=False).encode()
    text += b" " * (-len(text) % 8)
    sink(struct.pack("<Q", len(text)) + text)
    for name in names:
        for piece in _values.buffers(tensors[name], types[name]):
            sink(piece)


def digest(tensors: Mapping[str, Any]) -> str | None:
    """Returns the SHA-256 of the tensors' safetensors file, or None if there are no tensors."""
    sha = hashlib.sha256()
    write(tensors, sha.update)
    return sha.hexdigest() if tensors else None
