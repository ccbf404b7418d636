"""A client's tensors in its own order and dtypes, and the subset that is sent to the seed node."""

from __future__ import annotations

import contextlib
import sys
from typing import Any, Callable, Iterable, Iterator, Mapping

import numpy

from .._errors import ShareableError, warn_once
from ._errors import AdapterError, OtherWorkflow, not_carried_over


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
    """`shared` is the model that FedActors trains. Integer tensors and tensors with non-finite values stay at the site."""

    def __init__(self, first: Mapping[str, Any], layouts: Iterable[Any] = ()) -> None:
        self._types = {name: value.dtype if _is_torch(value) else _to_numpy(value).dtype for name, value in first.items()}
        self._narrow = {name for name, kind in self._types.items() if str(kind).endswith("float16")}
        self._values = {
            name: numpy.array(_to_numpy(value), "float32" if name in self._narrow else None, order="C")
            for name, value in first.items()
        }
        if others := [name for name, value in self._values.items() if value.dtype.kind not in "fiub"]:
            raise AdapterError(f"the initial model's {_listed(others)} is not an array of real numbers, so it cannot be averaged")
        self.shared = {
            name: value
            for name, value in self._values.items()
            if value.dtype.kind == "f" and value.size and numpy.isfinite(value).all()
        }
        if not self.shared:
            raise OtherWorkflow(
                "the initial model has no floating-point array. FedActors averages arrays of a fixed shape; "
                "trees, queries and statistics of other frameworks are not carried over"
            )
        self.buffers = self._buffers(layouts) & set(self.shared)
        if kept := [name for name, value in self._values.items() if name not in self.shared and value.size > 1]:
            not_carried_over(f"averaging of {_listed(kept)} (integers or infinite values)", "Each site keeps its own values")

    def _buffers(self, layouts: Iterable[Any]) -> set[str]:
        """Returns the names of the buffers, matched by name or, for a plain list of arrays, by position."""
        found = {name for name in self._values if name.endswith(("running_mean", "running_var"))}
        shapes = [value.shape for value in self._values.values()]
        for layout in layouts:
            by_position = [shape for _, shape, _ in layout] == shapes
            names = list(self._values) if by_position else [name for name, _, _ in layout]
            found.update(name for name, (_, _, is_buffer) in zip(names, layout) if is_buffer)
        return found

    def current(self, copy: bool) -> dict[str, Any]:
        """Returns the values in the order and dtypes of the initial model."""
        return {name: self._typed(name, copy) for name in self._values}

    def _typed(self, name: str, copy: bool) -> Any:
        value, kind = self._values[name], self._types[name]
        if isinstance(kind, numpy.dtype):
            return value.astype(kind, copy=copy)
        return sys.modules["torch"].from_numpy(value).to(kind, copy=copy)

    def save(self) -> Callable[[], None]:
        """Returns a function that restores the present values."""
        saved = {name: value.copy() for name, value in self._values.items()}

        def restore() -> None:
            for name, value in saved.items():
                self._values[name][...] = value

        return restore

    @contextlib.contextmanager
    def clipped(self, bound: float | None) -> Iterator[None]:
        """Scales the change that is made in this context down to the bound on its Euclidean norm."""
        before = {} if bound is None else {name: value.copy() for name, value in self.shared.items()}
        yield
        norm = sum(float(numpy.square(self.shared[name] - old, dtype="f8").sum()) for name, old in before.items()) ** 0.5
        if bound is not None and norm > bound:
            for name, old in before.items():
                self.shared[name][...] = old + (self.shared[name] - old) * (bound / norm)

    def take(self, sent: Mapping[str, Any], is_difference: bool = False) -> None:
        """Stores a client's result. A tensor that it omits gets a zero update."""
        if unknown := [str(name) for name in sent if name not in self._values]:
            # Log the names only locally, because the client may have derived them from its data.
            warn_once(f"the client sent {_listed(unknown)}, which the initial model does not have.")
            raise ShareableError(
                f"the client sent tensors that the initial model does not have; it has {_listed(self._values)}. Give the initial "
                "model the names that the client sends"
            )
        if missing := [name for name in self.shared if name not in sent]:
            not_carried_over(f"partial updates (the client did not send {_listed(missing)})", "Omitted tensors get a zero update")
        for name, value in sent.items():
            own, new = self._values[name], _to_numpy(value)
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


@contextlib.contextmanager
def watching_state_dicts() -> Iterator[list[Any]]:
    """Records the name, shape and role of each entry of the PyTorch state dicts created in this context.

    Plain arrays do not show which of them are buffers.
    """
    layouts: list[Any] = []
    module = getattr(getattr(sys.modules.get("torch"), "nn", None), "Module", None)
    if module is None:
        yield layouts
        return
    original = module.state_dict

    def state_dict(self: Any, *arguments: Any, **options: Any) -> Any:
        state = original(self, *arguments, **options)
        if not arguments and not options.get("prefix"):
            buffers = {
                f"{path}.{name}".lstrip(".")
                for path, part in self.named_modules(remove_duplicate=False)
                for name, _ in part.named_buffers(recurse=False)
            }
            layouts.append([(name, tuple(getattr(value, "shape", ())), name in buffers) for name, value in state.items()])
        return state

    module.state_dict = state_dict
    try:
        yield layouts
    finally:
        module.state_dict = original
