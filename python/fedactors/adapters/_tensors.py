"""A client's tensors in its own order and dtypes, and their roles in a run."""

from __future__ import annotations

import contextlib
import sys
from typing import Any, Callable, Iterable, Iterator, Mapping

import numpy

from .. import _values
from .._errors import ShareableError, warn_once
from ..models import ArrayModel
from ..models.roles import BUFFER, KEPT, Entry
from ._errors import AdapterError, OtherWorkflow, not_carried_over
from ._layouts import Layout, Slot

# The mean of equal integers has only rounding errors. IntegerTensor.cs has the same tolerance.
_TOLERANCE = 1e-3


def _is_torch(value: Any) -> bool:
    return "torch" in sys.modules and isinstance(value, sys.modules["torch"].Tensor)


def _to_numpy(value: Any) -> Any:
    if _is_torch(value):
        value = value.detach().cpu()
        return (value.float() if str(value.dtype) == "torch.bfloat16" else value).numpy()
    return numpy.asarray(value)


def _listed(names: Iterable[str]) -> str:
    names = list(names)
    return ", ".join(names[:3]) + (f" and {len(names) - 3} more" if len(names) > 3 else "")


class Tensors:
    """`arrays` is the whole model. `shared` is its part of finite floating-point numbers, which FedActors trains."""

    def __init__(self, first: Mapping[str, Any], layouts: Iterable[Layout] = ()) -> None:
        #: The modules that these tensors may belong to.
        self.layouts = list(layouts)
        self._types = {name: value.dtype if _is_torch(value) else _to_numpy(value).dtype for name, value in first.items()}
        self._narrow = {name for name, kind in self._types.items() if str(kind).endswith("float16")}
        given = {name: _to_numpy(value) for name, value in first.items()}
        if others := [name for name, value in given.items() if value.dtype.kind not in "fiub"]:
            raise AdapterError(f"the initial model's {_listed(others)} is not an array of real numbers, so it cannot be averaged")
        #: The dtypes of the integers and booleans that are averaged, as both frameworks do. Their arrays hold that mean.
        self.integer_types = {
            name: _values.type_of(value) for name, value in given.items() if value.size and _values.is_small_integer(value)
        }
        widened = {*self._narrow, *self.integer_types}
        self.arrays = {name: numpy.array(value, "f4" if name in widened else None, order="C") for name, value in given.items()}
        self.shared = {
            name: self.arrays[name]
            for name, value in given.items()
            if value.dtype.kind == "f" and value.size and numpy.isfinite(value).all()
        }
        if not self.shared:
            raise OtherWorkflow(
                "the initial model has no floating-point array. FedActors averages arrays of a fixed shape; "
                "trees, queries and statistics of other frameworks are not carried over"
            )
        self.buffers = {name for name, slot in self._match_layouts() if slot.is_buffer} & set(self.shared)

    def _match_layouts(self) -> Iterator[tuple[str, Slot]]:
        """Finds the tensors in each module by their names or, for a plain list of arrays, by position."""
        shapes = [value.shape for value in self.arrays.values()]
        for layout in self.layouts:
            by_position = [slot.shape for slot in layout] == shapes and not any(slot.name in self.arrays for slot in layout)
            names = list(self.arrays) if by_position else [slot.name for slot in layout]
            yield from ((name, slot) for name, slot in zip(names, layout) if name in self.arrays)

    def _add_tied_names(self, sent: Mapping[str, Any]) -> dict[str, Any]:
        """Adds the other names of each tied tensor. They would keep old values, and overwrite the new ones at the next load."""
        if sent.keys() >= self.arrays.keys():
            return dict(sent)
        slots = list(self._match_layouts())
        values = {slot.storage: sent[name] for name, slot in slots if name in sent}
        return {**{name: values[slot.storage] for name, slot in slots if slot.storage in values}, **sent}

    def current(self, copy: bool) -> dict[str, Any]:
        """Returns the values in the order and dtypes of the initial model."""
        return {name: self._typed(name, copy) for name in self.arrays}

    def _typed(self, name: str, copy: bool) -> Any:
        value, kind = self.arrays[name], self._types[name]
        if name in self.integer_types:
            whole = numpy.asarray(numpy.rint(value))
            if numpy.abs(value - whole).max() <= _TOLERANCE:
                value = whole
            else:
                # The sites differ, and the frameworks leave it to the client to convert their mean.
                kind = numpy.dtype("f8") if isinstance(kind, numpy.dtype) else sys.modules["torch"].float32
        if isinstance(kind, numpy.dtype):
            return value.astype(kind, copy=copy)
        return sys.modules["torch"].from_numpy(value).to(kind, copy=copy)

    def save(self) -> Callable[[], None]:
        """Returns a function that restores the present values."""
        saved = {name: value.copy() for name, value in self.arrays.items()}

        def restore() -> None:
            for name, value in saved.items():
                self.arrays[name][...] = value

        return restore

    @contextlib.contextmanager
    def clipped(self, bound: float | None) -> Iterator[None]:
        """Scales the change that is made in this context down to the bound on its Euclidean norm."""
        before = {} if bound is None else {name: value.copy() for name, value in self.shared.items()}
        integers = {} if bound is None else {name: self.arrays[name].copy() for name in self.integer_types}
        yield
        for name, old in integers.items():
            self.arrays[name][...] = old
        norm = sum(float(numpy.square(self.shared[name] - old, dtype="f8").sum()) for name, old in before.items()) ** 0.5
        if bound is not None and norm > bound:
            for name, old in before.items():
                self.shared[name][...] = old + (self.shared[name] - old) * (bound / norm)

    def take(self, sent: Mapping[str, Any], is_difference: bool = False) -> None:
        """Stores a client's result. A tensor that it omits gets a zero update."""
        if unknown := [str(name) for name in sent if name not in self.arrays]:
            # Log the names only locally, because the client may have derived them from its data.
            warn_once(f"the client sent {_listed(unknown)}, which the initial model does not have.")
            raise ShareableError(
                f"the client sent tensors that the initial model does not have; it has {_listed(self.arrays)}. Give the initial "
                "model the names that the client sends"
            )
        sent = self._add_tied_names(sent)
        if missing := [name for name in self.shared if name not in sent]:
            not_carried_over(f"partial updates (the client did not send {_listed(missing)})", "Omitted tensors get a zero update")
        for name, value in sent.items():
            own, new = self.arrays[name], _to_numpy(value)
            if new.shape != own.shape and (new.size, own.size) != (1, 1):
                raise ShareableError(
                    f"the client sent {name} with the shape {list(new.shape)}; the initial model has {list(own.shape)}. "
                    "Every site must keep the shapes of the initial model"
                )
            new = new.reshape(own.shape)
            if is_difference:
                own[...] = own + new
            else:
                # Add the change instead of copying, to keep the precision of the global model that a 16-bit copy loses.
                own[...] = own + (new - _to_numpy(self._typed(name, False)).astype("f4")) if name in self._narrow else new


class ClientModel(ArrayModel):
    """Describes a client's tensors to the task loop."""

    def __init__(self, tensors: Tensors, software: str) -> None:
        self._tensors = tensors
        super().__init__(tensors.arrays, predict=None)
        self.software = software
        for entry in self.entries:
            if entry.name in tensors.integer_types:
                entry.integer_type, entry.is_averaged = tensors.integer_types[entry.name], True

    def report_change(self, entry: Entry) -> None:
        # A run that began under release 0.9.0 sends no integers at all.
        if not entry.is_averaged:
            raise ShareableError(
                f"the client changes {entry.name}, which begins with values that are not finite or with integers above 2^24. Its "
                "own framework would average it, but FedActors cannot. Give it finite, smaller initial values"
            )

    def role_of(self, name: str, value: Any) -> str:
        if name not in self._tensors.shared:
            return KEPT
        return BUFFER if name in self._tensors.buffers else super().role_of(name, value)
