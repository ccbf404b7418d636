"""A site's training data: its batches and its number of examples."""

from __future__ import annotations

import random
import sys
from typing import Any, Callable, Iterator, Mapping, NamedTuple, Sequence

from . import _session as session
from ._errors import ShareableError

LABEL_KEYS = ("labels", "label", "y", "target", "targets")


class Step(NamedTuple):
    """This rank's part of a batch. `rows` counts the examples of all ranks, and `share` is 1 if their parts are equal."""

    batch: Any
    rows: int | None
    share: float = 1.0


class Batches:
    """The part of a data loader that training loops use: iteration, `len`, and `dataset` for the number of examples."""

    def __init__(self, made: Iterator[Any], count: Callable[[], int], examples: int | None) -> None:
        self._made, self._count = made, count
        self.dataset = None if examples is None else range(examples)

    def __iter__(self) -> Batches:
        return self

    def __next__(self) -> Any:
        return next(self._made)

    def __len__(self) -> int:
        return self._count()


class SiteData:
    """The `data` argument of `fedactors.tasks` for one site: either rows, which are batched here, or ready-made batches."""

    def __init__(self, source: Any, centre: int) -> None:
        self._source, self._centre, self._is_used = source, centre, False
        self.data = of_site(source, centre)
        is_dataset = _is_torch(self.data, "Dataset") and not _is_torch(self.data, "IterableDataset")
        self._is_dataset = is_dataset or hasattr(self.data, "column_names") and hasattr(self.data, "__len__")
        self.has_rows = self._is_dataset or isinstance(self.data, (tuple, Mapping))
        #: The number of examples in one pass; None if it is known only after a pass.
        self.size = self._size()
        self._kept: Sequence[int] = range(self.size or 0)

    def count_indices(self) -> int:
        """Returns the number of examples that can be selected by index; 0 for a stream, and for a loader with its own sampler."""
        if self.has_rows:
            return self.size or 0
        module = sys.modules.get("torch.utils.data")
        if module is None or type(self.data) is not module.DataLoader or self.data.batch_size is None:
            return 0
        sampler = self.data.sampler
        is_plain = type(sampler) in (module.SequentialSampler, module.RandomSampler) and len(sampler) == len(self.data.dataset)
        return len(sampler) if is_plain and not getattr(sampler, "replacement", False) else 0

    def select(self, rows: Sequence[int]) -> Any:
        """Returns some of the examples, in this order, for an evaluation."""
        if self._is_dataset:
            return __import__("torch").utils.data.Subset(self.data, rows)
        if self.has_rows:
            return _map(self.data, lambda column: _pick(column, list(rows)))
        return _copy_loader(self.data, rows)

    def hold_out(self, rows: Sequence[int]) -> None:
        """Leaves these examples out of all later passes."""
        self._kept = sorted(set(range(self.count_indices())) - set(rows))
        if self.has_rows:
            self.size = len(self._kept)
            return
        drops_last = self.data.drop_last and len(self._kept) >= self.data.batch_size
        self.data = _copy_loader(self.data, self._kept, _is_torch(self.data.sampler, "RandomSampler"), drops_last)
        self.size = self._size()

    def batches_per_pass(self, batch_size: int) -> int:
        if self.has_rows and self.size is not None:
            return -(-self.size // (batch_size or self.size or 1))
        try:
            return len(self.data)
        except TypeError:
            raise TypeError("task.batches() has no length, because the data passed to fedactors.tasks has none") from None

    def repeats_first_batch(self) -> bool:
        """Whether there are several batches in a fixed order."""
        is_fixed = isinstance(self.data, list) or _is_torch(getattr(self.data, "sampler", None), "SequentialSampler")
        return is_fixed and (_length(self.data) or 0) > 1

    def one_pass(self, model: Any, batch_size: int, seed: int, rows_max: int | None = None) -> Iterator[Step]:
        if self.data is None:
            raise ValueError("task.batches() needs data: pass it to fedactors.tasks(model, data=...), or set data.source")
        if self.has_rows:
            order = list(self._kept)
            random.Random(seed).shuffle(order)
            size = batch_size or len(order) or 1
            return (self._divide(model, order[at : at + size][:rows_max]) for at in range(0, len(order), size))
        if session.rank_count > 1:
            return self._follow_sampler(seed)
        if isinstance(self.data, Iterator):
            if self.data is self._source:
                raise ValueError("data is a generator, which can be iterated only once. Pass data=lambda site: generator()")
            if self._is_used:
                self.data = of_site(self._source, self._centre)
            self._is_used = True
        return (Step(batch, rows_of(batch)) for batch in self.data)

    def count(self) -> int | None:
        """Counts the examples by iterating over the data. Returns None if the iteration might not end."""
        if _is_torch(self.data, "DataLoader"):
            if _is_torch(self.data.dataset, "IterableDataset"):
                return _length(self.data.dataset)
            if self.data.batch_sampler is not None:
                return None if _length(self.data) is None else sum(len(batch) for batch in self.data.batch_sampler)
        if self.data is None or isinstance(self.data, Iterator) or _is_torch(self.data, "IterableDataset"):
            return None
        return _total(self.data)

    def _size(self) -> int | None:
        data = self.data
        if self._is_dataset:
            return len(data)
        if self.has_rows:
            sizes = sorted({_first_size(leaf) for leaf in _columns(data)})
            if len(sizes) != 1:
                raise ValueError(f"the arrays in data must have one row for each example; they have {sizes} rows")
            return sizes[0]
        if session.ranks is not None and is_distributed(data):
            return len(data.dataset)
        if _is_torch(data, "DataLoader"):
            batches = data.batch_sampler
            if type(batches) is not sys.modules["torch"].utils.data.BatchSampler or _is_torch(data.dataset, "IterableDataset"):
                return None
            size = _length(batches.sampler)
            return size - size % batches.batch_size if size is not None and batches.drop_last else size
        return _total(data) if isinstance(data, list) else _length(getattr(data, "dataset", None))

    def _divide(self, model: Any, chosen: list[int]) -> Step:
        own = chosen[session.rank :: session.rank_count]
        # A rank without a row must still take part in the step.
        return Step(self._take(model, own or chosen[:1]), len(chosen), len(own) * session.rank_count / len(chosen))

    def _follow_sampler(self, seed: int) -> Iterator[Step]:
        if not is_distributed(self.data):
            raise ShareableError(
                "with trainer.torchrun, ready-made batches cannot be divided among the ranks. Pass arrays, a Dataset, or a "
                "data loader with a DistributedSampler"
            )
        self.data.sampler.set_epoch(seed)
        for batch in self.data:
            rows = rows_of(batch)
            yield Step(batch, None if rows is None else rows * session.rank_count)

    def _take(self, model: Any, chosen: list[int]) -> Any:
        if not self._is_dataset:
            return _map(self.data, lambda rows: _select(model, rows, chosen))
        batch = __import__("torch").utils.data.default_collate([self.data[row] for row in chosen])
        return _map(batch, lambda rows: _select(model, rows, list(range(len(chosen)))) if hasattr(rows, "device") else rows, list)


def is_distributed(data: Any) -> bool:
    """Whether the data is a loader that gives each rank a part of the examples."""
    return _is_torch(getattr(data, "sampler", None), "DistributedSampler")


def of_site(source: Any, centre: int) -> Any:
    """Returns one site's data, calling `source` with the site's number if it is a function."""
    return source(centre) if callable(source) and not hasattr(source, "dataset") else source


def rows_of(batch: Any) -> int | None:
    """Returns the number of examples in a batch of any structure, or None if it cannot be determined."""
    if isinstance(getattr(batch, "num_graphs", None), int):
        return int(batch.num_graphs)
    if hasattr(batch, "shape"):
        return int(batch.shape[0]) if len(batch.shape) else None
    if isinstance(batch, Mapping):
        parts, label = list(batch.values()), next((batch[key] for key in LABEL_KEYS if key in batch), None)
    elif isinstance(batch, (tuple, list)):
        parts, label = list(batch), batch[1] if len(batch) == 2 else None
    elif hasattr(batch, "__dict__"):
        return rows_of(vars(batch))
    else:
        return None
    sizes = {size for size in map(_part_rows, parts) if size is not None}
    return sizes.pop() if len(sizes) == 1 else _part_rows(label) or _shared_rows(parts)


def _shared_rows(parts: list[Any]) -> int | None:
    """Returns the only size that all arrays have in their first two dimensions. Padded sequences have the time first."""
    sizes = [set(part.shape[:2]) for part in parts if len(getattr(part, "shape", ()))]
    shared = set.intersection(*sizes) if sizes else set()
    return int(shared.pop()) if len(shared) == 1 else None


def _part_rows(part: Any) -> int | None:
    """Returns the size of one part of a batch. A list holds either one item per example or several batched inputs."""
    if isinstance(part, (tuple, list)) and not (part and all(hasattr(item, "shape") for item in part)):
        return len(part)
    if isinstance(part, (tuple, list)):
        # A detection batch is a list of 3-D images; two augmented views of a batch are 4-D each.
        sizes = {rows_of(item) for item in part}
        return sizes.pop() if len(sizes) == 1 and None not in sizes and len(part[0].shape) != 3 else len(part)
    return rows_of(part)


def _total(batches: Any) -> int | None:
    total = 0
    for batch in batches:
        rows = rows_of(batch)
        if rows is None:
            return None
        total += rows
    return total


def _columns(data: Any) -> list[Any]:
    found: list[Any] = []
    _map(data, found.append)
    return found


def _map(data: Any, change: Callable[[Any], Any], *sequences: type) -> Any:
    """Applies a function to every array in a nested structure. A tuple of plain values, such as labels, counts as an array."""
    if isinstance(data, Mapping):
        return {key: _map(value, change, *sequences) for key, value in data.items()}
    if isinstance(data, (tuple, *sequences)) and not any(isinstance(part, (int, float, str)) for part in data):  # type: ignore[attr-defined]
        parts = [_map(part, change, *sequences) for part in data]  # type: ignore[attr-defined]
        return getattr(data, "_make", tuple)(parts)
    return change(data)


def _copy_loader(loader: Any, rows: Sequence[int], shuffle: bool = False, drop_last: bool = False) -> Any:
    module = sys.modules["torch.utils.data"]
    names = ("batch_size", "collate_fn", "num_workers", "pin_memory", "worker_init_fn", "multiprocessing_context", "generator")
    same = {name: getattr(loader, name) for name in names}
    return module.DataLoader(module.Subset(loader.dataset, rows), shuffle=shuffle, drop_last=drop_last, **same)


def _pick(rows: Any, chosen: list[int]) -> Any:
    return [rows[row] for row in chosen] if isinstance(rows, (list, tuple)) else getattr(rows, "iloc", rows)[chosen]


def _select(model: Any, rows: Any, chosen: list[int]) -> Any:
    if isinstance(rows, (list, tuple)) or hasattr(rows, "iloc"):
        return _pick(rows, chosen)
    if hasattr(model, "torch") and not isinstance(rows, model.torch.Tensor):
        return model.take(model.torch.as_tensor(rows[chosen]), list(range(len(chosen))))
    return model.take(rows, chosen)


def _first_size(rows: Any) -> int:
    return int(rows.shape[0]) if hasattr(rows, "shape") else len(rows)


def _length(sized: Any) -> int | None:
    try:
        return len(sized)
    except (TypeError, NotImplementedError):
        return None


def _is_torch(data: Any, kind: str) -> bool:
    module = sys.modules.get("torch.utils.data")
    return module is not None and isinstance(data, getattr(module, kind))
