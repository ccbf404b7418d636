"""The tensors of a model, their roles, and which of them are sent."""

from __future__ import annotations

import math
from dataclasses import dataclass, field
from typing import Any, Callable

from .. import _safetensors, _values
from .._errors import ShareableError, warn_once
from .._pipe import Incoming, Outgoing

#: Parameters are updated by the strategy, and buffers are averaged. Frozen and kept (site-local) tensors are not sent, except
#: that the run selects kept tensors with an integer type, so that the values on which the sites agree reach the model.
PARAMETER, BUFFER, FROZEN, KEPT = "parameter", "buffer", "frozen", "kept"

# A KEPT tensor with more values than this is assumed to be constant, so its initial values are not copied.
_COPIED_VALUES_MAX = 1 << 20


@dataclass(eq=False)
class Entry:
    """One tensor. A tied tensor has several names; the first is the one that files and messages use."""

    names: list[str]
    shape: list[int]
    role: str
    #: The tensor's name in a peft adapter file.
    adapter_name: str | None = None
    #: The dtype of an integer or boolean buffer that can be sent, because float32 holds its values exactly.
    integer_type: str | None = None
    #: Whether every site continues from the mean of these integers, even if the sites' values differ.
    is_averaged: bool = False
    #: The tensor that each name referred to at the last lookup.
    values: list[Any] = field(default_factory=list)

    @property
    def name(self) -> str:
        return self.names[0]

    @property
    def all_names(self) -> list[str]:
        return self.names + ([self.adapter_name] if self.adapter_name else [])

    @property
    def value(self) -> Any:
        return self.values[0]

    @property
    def is_counter(self) -> bool:
        """Batch normalisation's step counter does not affect predictions, and each site has its own."""
        return self.name.endswith("num_batches_tracked")

    @property
    def distinct(self) -> list[Any]:
        """The distinct tensors: usually one, but more if the script has untied a tied tensor by replacing it."""
        return list({identity(value): value for value in self.values}.values())

    def describe(self) -> dict[str, Any]:
        optional = {
            **{"role": self.role != PARAMETER and self.role, "aliases": self.names[1:], "adapter_name": self.adapter_name},
            **{"integer_type": self.integer_type, "is_averaged": self.is_averaged},
        }
        return {"name": self.name, "shape": self.shape, **{key: value for key, value in optional.items() if value}}


def identity(value: Any) -> Any:
    """Returns a key that is equal for tensors that are tied."""
    if _values.is_torch(value) and not value.is_sparse and value.data_ptr():
        return value.device, value.data_ptr(), value.dtype, value.shape, value.stride()
    return id(value)


class TensorSet:
    """The base class of models with named tensors. Subclasses supply the tensors and their roles."""

    def __init__(self) -> None:
        tied: dict[Any, Entry] = {}
        self._empty: list[dict[str, Any]] = []
        for name, value in sorted(self.named().items()):
            shape = _values.shape_of(value)
            if not math.prod(shape):
                self._empty.append({"name": name, "shape": shape})
                continue
            entry = tied.setdefault(identity(value), Entry([], shape, self.role_of(name, value)))
            entry.names.append(name)
            entry.values.append(value)
        self.entries = list(tied.values())
        for entry in self.entries:
            if entry.role == KEPT and self.is_buffer(entry) and _values.is_small_integer(entry.value):
                entry.integer_type = _values.type_of(entry.value)
        #: The tensors that are sent, in vector order.
        self.vector = [entry for entry in self.entries if entry.role in (PARAMETER, BUFFER)]
        self._first: dict[Entry, Any] = {}
        self._own: dict[Entry, Any] = {}
        self._loaded_types: dict[Entry, str] = {}

    def named(self) -> dict[str, Any]:
        """Returns the model's current tensors under all their names."""
        raise NotImplementedError

    def role_of(self, name: str, value: Any) -> str:
        raise NotImplementedError

    def is_buffer(self, entry: Entry) -> bool:
        """Whether training can change a kept tensor in a way that matters to the model."""
        return not entry.is_counter

    def restrict(self, trains: bool) -> None:
        """Called once the run has selected the tensors to send. If `trains` is true, exactly those parameters are trained."""

    @property
    def rest(self) -> list[Entry]:
        travelling = set(self.vector)
        return [entry for entry in self.entries if entry not in travelling]

    def shapes(self) -> list[tuple[str, list[int]]]:
        return [(entry.name, entry.shape) for entry in self.vector]

    def describe(self) -> dict[str, Any]:
        """Returns the model's fields of the `ready` frame."""
        sent, others = ([entry.describe() for entry in entries] for entries in (self.vector, self.rest))
        return {"parameters": sent, "others": others, "empty": self._empty}

    def refresh(self) -> dict[str, Any]:
        """Picks up tensors that the script has replaced, and returns the model's current tensors."""
        named = self.named()
        for entry in self.entries:
            # Pruning and parametrisation rename a tensor but keep the same object.
            entry.values = [named.get(name, value) for name, value in zip(entry.names, entry.values)]
        return named

    def arrange(self, request: dict[str, Any]) -> tuple[dict[str, Any], Outgoing]:
        """Handles a `part` frame: sets the vector, loads or saves the other tensors, and returns their digests and the vector."""
        self.refresh()
        by_name = {name: entry for entry in self.entries for name in entry.all_names}
        if request.get("save_to"):
            self._use_first_values()
            with open(request["save_to"], "wb") as file:
                _safetensors.write({name: by_name[name].value for name in request["trained"]}, file.write, keeps_integers=True)
            return {"set": 0}, Outgoing(0, [])
        self.vector = [by_name[name] for name in request["trained"]]
        if request.get("file"):
            self._load_rest(_safetensors.TensorFile(request["file"]))
        self.restrict(bool(request.get("unfreezes")))
        kept = [entry for entry in self.rest if entry.role == KEPT and self.is_buffer(entry)]
        self._first = {entry: _values.clone(entry.value) for entry in kept if math.prod(entry.shape) <= _COPIED_VALUES_MAX}
        return {"set": 0, **self.digests()}, self.save()

    def digests(self) -> dict[str, str | None]:
        rest = [entry for entry in self.rest if not entry.is_counter]
        return {
            "frozen_digest": _safetensors.digest({entry.name: entry.value for entry in rest if entry.role != KEPT}),
            "kept_digest": _safetensors.digest({entry.name: entry.value for entry in rest if entry.role == KEPT}),
        }

    def load(self, numbers: Incoming, task: Any = None) -> None:
        """Loads the global model for a training task, or for evaluation if `task` is None."""
        self.refresh()
        self._require_shapes()
        for entry in self.vector:
            first, *others = entry.distinct
            _values.fill(first, numbers)
            for other in others:
                _values.assign(other, first)
            self._loaded_types[entry] = _values.type_of(first)
        if task is None:
            self._use_first_values()
        else:
            self._use_own_values()

    def finish(self) -> dict[str, Any]:
        """Validates the model after a task, and returns its fields of the `trained` frame."""
        self.refresh()
        self._require_shapes()
        for entry in self._list_changed_kept():
            self.report_change(entry)
        rounded = {}
        for entry in self.vector:
            first, *others = entry.distinct
            if not all(_values.equal(other, first) for other in others):
                raise ShareableError(
                    f"{' and '.join(entry.names)} were one tied tensor when fedactors.tasks began, but now differ. Tie them "
                    "again after the script replaces them"
                )
            types = {self._loaded_types.get(entry), _values.type_of(first)}
            if narrow := next((name for name in ("BF16", "F16") if name in types), None):
                rounded[entry.name] = narrow
        return {"rounded": rounded} if rounded else {}

    def report_change(self, entry: Entry) -> None:
        """Called if training has changed a tensor that stays at the site."""
        warn_once(
            f"{entry.name} changes in training and is not sent, because it is too large or float32 cannot hold it. Each site "
            "trains with its own values; evaluation and model files have the initial ones, and are incomplete"
        )

    def save(self, of: Callable[[Any], Any] = lambda value: value) -> Outgoing:
        """Returns the vector as a payload. `of` maps each tensor that is not a buffer, for example to its gradient."""
        self.refresh()
        values = (entry.value if entry.role in (BUFFER, KEPT) else of(entry.value) for entry in self.vector)
        size = 4 * sum(math.prod(entry.shape) for entry in self.vector)
        return Outgoing(size, (piece for value in values for piece in _values.buffers(value)))

    def _require_shapes(self) -> None:
        for entry in self.vector:
            for name, value in zip(entry.names, entry.values):
                if _values.shape_of(value) != entry.shape:
                    raise ShareableError(
                        f"{name} had the shape {entry.shape} when fedactors.tasks began, but its shape has changed. Give the "
                        "model its final shape before the loop"
                    )

    def _load_rest(self, file: _safetensors.TensorFile) -> None:
        for entry in [*self.rest, *(entry for entry in self.vector if entry.role == KEPT)]:
            if name := next((name for name in entry.all_names if name in file.entries), None):
                for value in entry.distinct:
                    file.fill(name, value)

    def _list_changed_kept(self) -> list[Entry]:
        entries = (entry for entry in self._first if _values.shape_of(entry.value) == entry.shape)
        return [entry for entry in entries if not _values.equal(entry.value, self._first[entry])]

    def _use_first_values(self) -> None:
        """Resets kept tensors to their initial values, so that evaluation matches the run's model files."""
        for entry in self._list_changed_kept():
            self._own.setdefault(entry, _values.clone(entry.value))
            _values.assign(entry.value, self._first[entry])

    def _use_own_values(self) -> None:
        for entry, own in self._own.items():
            _values.assign(entry.value, own)
        self._own = {}
