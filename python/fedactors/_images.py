"""The images that a node supplies."""

from __future__ import annotations

from typing import Any, Callable, Sequence

from . import _session as session
from ._pipe import Pipe

#: One request may have this many values, or one row.
VALUES_MAX = 1 << 20


class FetchedRows:
    """Stands for the array of a large set of images. Indexing it has the node read those images."""

    dtype = "f4"

    def __init__(self, text: dict[str, Any], convert: Callable[[bytearray], Any]) -> None:
        self.shape = (text["rows"], text["features"])
        self._set, self._convert = text["set"], convert

    def __len__(self) -> int:
        return int(self.shape[0])

    def __getitem__(self, chosen: slice | Sequence[int]) -> Any:
        assert isinstance(session.pipe, Pipe)
        rows = list(range(len(self))[chosen] if isinstance(chosen, slice) else chosen)
        step, features = max(1, VALUES_MAX // self.shape[1]), bytearray()
        for at in range(0, len(rows), step):
            features += session.pipe.fetch(self._set, rows[at : at + step])
        return self._convert(features)
