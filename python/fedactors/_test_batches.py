"""The batches of an evaluation."""

from __future__ import annotations

import sys
from typing import Any, Callable, Iterator, Mapping

from . import _session as session
from ._batches import SiteData, is_distributed, rows_of
from ._errors import ShareableError

#: The largest batch of arrays, and of a data set without a loader.
BATCH_SIZE, DATASET_BATCH_SIZE = 256, 16


def moved(batch: Any, device: Any) -> Any:
    """Moves the tensors in a nested structure to a device. Numeric NumPy arrays become tensors."""
    if getattr(getattr(batch, "dtype", None), "kind", None) in ("b", "i", "u", "f") and hasattr(batch, "__array_interface__"):
        batch = sys.modules["torch"].as_tensor(batch)
    if hasattr(batch, "to"):
        return batch.to(device)
    if type(batch) is dict:
        return {name: moved(part, device) for name, part in batch.items()}
    if type(batch) in (tuple, list):
        return type(batch)(moved(part, device) for part in batch)
    return type(batch)(*(moved(part, device) for part in batch)) if hasattr(batch, "_fields") else batch


class TestBatches:
    """An iterable over a site's test batches that counts the examples it yields. Each iteration is one pass."""

    def __init__(self, data: Any, centre: int, device: Any, progress: Callable[[int], None], size: int = BATCH_SIZE) -> None:
        #: The number of the site that owns the data.
        self.centre = centre
        #: The number of examples in the longest pass so far.
        self.examples = 0
        torch = sys.modules.get("torch")
        if session.rank_count > 1 and is_distributed(data):
            # Only the scores of rank 0 count, so it needs all examples.
            data = sys.modules["torch"].utils.data.DataLoader(data.dataset, data.batch_size, collate_fn=data.collate_fn)
        if torch is not None and (isinstance(data, torch.utils.data.Dataset) or hasattr(data, "column_names")):
            data = torch.utils.data.DataLoader(data, batch_size=min(size, DATASET_BATCH_SIZE))
        self._rows = SiteData(data, centre).size if isinstance(data, (tuple, Mapping)) else None
        self._data, self._device, self._progress, self._size = data, device, progress, size

    @property
    def dataset(self) -> Any:
        """The underlying data set, so that `len(batches.dataset)` works as with a data loader."""
        return self._given().dataset if self._rows is None else range(self._rows)

    def __len__(self) -> int:
        return len(self._given()) if self._rows is None else -(-self._rows // self._size)

    def __bool__(self) -> bool:
        return self._data is not None

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        return getattr(self._data, name)

    def __iter__(self) -> Iterator[Any]:
        seen, step = 0, 0
        for step, batch in enumerate(self._batches(), 1):
            seen += rows_of(batch) or 0
            self.examples = max(self.examples, seen)
            self._progress(step)
            yield batch if self._device is None else moved(batch, self._device)
        if not step:
            raise ShareableError(
                "the test data is empty. Check test= of fedactors.tasks; a generator is exhausted after one pass, so pass a "
                "loader, a list or a function"
            )

    def _given(self) -> Any:
        if self._data is None:
            raise ShareableError("evaluate needs batches, but there is no test data. Call fedactors.tasks(..., test=loader)")
        return self._data

    def _batches(self) -> Any:
        if self._rows is None:
            return self._given()
        return (_slice(self._data, slice(at, at + self._size)) for at in range(0, self._rows, self._size))


def _slice(part: Any, rows: slice) -> Any:
    if isinstance(part, Mapping):
        return {name: _slice(each, rows) for name, each in part.items()}
    if isinstance(part, tuple) and not any(isinstance(each, (int, float, str)) for each in part):
        return tuple(_slice(each, rows) for each in part)
    return getattr(part, "iloc", part)[rows]
