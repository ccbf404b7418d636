"""The batches of a task, and the size of a data source."""

from __future__ import annotations

from typing import Any, Callable


class Batches:
    """What loops over a data loader ask of it: batches, how many there are, and how many examples."""

    def __init__(self, made: Any, count: Callable[[], int], examples: int) -> None:
        self._made, self._count, self.dataset = made, count, range(examples)

    def __iter__(self) -> Batches:
        return self

    def __next__(self) -> Any:
        return next(self._made)

    def __len__(self) -> int:
        return self._count()


def count_examples(data: Any) -> int:
    """How many examples there are in a pair of arrays, a data loader, or a list of batches."""
    if data is None:
        return 0
    if isinstance(data, tuple):
        return len(data[1])
    return len(data.dataset) if hasattr(data, "dataset") else sum(len(y) for _, y in data)
