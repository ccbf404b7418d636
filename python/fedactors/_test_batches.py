"""The batches of an evaluation."""

from __future__ import annotations

import sys
from typing import Any, Callable, Iterator, Mapping

from ._errors import ShareableError

#: Rows of a batch if the data are a pair of arrays or a data set without a loader.
BATCH_SIZE = 256


def rows_in(batch: Any) -> int | None:
    """The length of the first array in a batch; None if it has none."""
    if getattr(batch, "shape", None):
        return int(batch.shape[0])
    if isinstance(batch, Mapping):
        parts = list(batch.values())
    elif isinstance(batch, (tuple, list)):
        parts = list(batch)
    else:
        return getattr(batch, "num_graphs", None)
    return next((rows for rows in map(rows_in, parts) if rows is not None), None)


def moved(batch: Any, device: Any) -> Any:
    """The same structure with its tensors on a device."""
    if hasattr(batch, "to"):
        return batch.to(device)
    if type(batch) is dict:
        return {name: moved(part, device) for name, part in batch.items()}
    if type(batch) in (tuple, list):
        return type(batch)(moved(part, device) for part in batch)
    return type(batch)(*(moved(part, device) for part in batch)) if hasattr(batch, "_fields") else batch


class TestBatches:
    """One pass over a site's test data each time it is iterated. It counts the examples that it gives out."""

    def __init__(self, data: Any, centre: int, device: Any, progress: Callable[[int], None]) -> None:
        #: The number of the site whose data these are.
        self.centre = centre
        #: The examples of the longest pass so far.
        self.examples = 0
        torch = sys.modules.get("torch")
        if torch is not None and isinstance(data, torch.utils.data.Dataset):
            data = torch.utils.data.DataLoader(data, batch_size=32)
        self._data, self._device, self._progress = data, device, progress

    @property
    def dataset(self) -> Any:
        """As that of a data loader, for `len(batches.dataset)`."""
        return range(len(self._data[-1])) if isinstance(self._data, tuple) else self._given().dataset

    def __len__(self) -> int:
        return -(-len(self._data[-1]) // BATCH_SIZE) if isinstance(self._data, tuple) else len(self._given())

    def __bool__(self) -> bool:
        return self._data is not None

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        return getattr(self._data, name)

    def __iter__(self) -> Iterator[Any]:
        seen, step = 0, 0
        for step, batch in enumerate(self._batches(), 1):
            rows = rows_in(batch)
            seen += rows if rows is not None else len(batch[-1]) if isinstance(batch, tuple) else 0
            self.examples = max(self.examples, seen)
            self._progress(step)
            yield batch if self._device is None else moved(batch, self._device)
        if not step:
            raise ShareableError(
                "the test data have no batch. Check test= of fedactors.tasks; "
                "a generator is used up after one pass, so give a loader, a list or a function"
            )

    def _given(self) -> Any:
        if self._data is None:
            raise ShareableError("evaluate reads its batches, but there are no test data. Give fedactors.tasks(..., test=loader)")
        return self._data

    def _batches(self) -> Any:
        data = self._given()
        if not isinstance(data, tuple):
            return data
        return (tuple(_rows(part, at) for part in data) for at in range(0, len(data[-1]), BATCH_SIZE))


def _rows(part: Any, at: int) -> Any:
    return {name: _rows(each, at) for name, each in part.items()} if isinstance(part, Mapping) else part[at : at + BATCH_SIZE]
