"""Models that are a dict of arrays."""

from __future__ import annotations

import array
import sys
from numbers import Integral
from typing import Any

from .. import _values
from .._frameworks import optional_module
from .roles import BUFFER, KEPT, PARAMETER, TensorSet


def _row(values: Any) -> list[float]:
    return [float(value) for value in values] if hasattr(values, "__len__") else [float(values)]


class ArrayModel(TensorSet):
    """A dict of NumPy arrays, PyTorch tensors or array.array objects, which are updated in place.

    If the dict has a `buffers` attribute, it names the entries that are only averaged, not updated by the strategy.
    """

    def __init__(self, model: Any, predict: Any) -> None:
        self.numpy, self.model, self.predict = optional_module("numpy"), model, predict
        self.software, self.trained = getattr(model, "software", "Python " + sys.version.split()[0]), bool(model)
        super().__init__()

    def named(self) -> dict[str, Any]:
        return dict(self.model)

    def role_of(self, name: str, value: Any) -> str:
        if not _values.is_float(value) or _values.has_infinity(value):
            return KEPT
        is_statistic = name.rpartition(".")[2] in ("running_mean", "running_var")
        return BUFFER if is_statistic or name in getattr(self.model, "buffers", ()) else PARAMETER

    def rows(self, numbers: Any, width: int, is_class: bool) -> Any:
        flat = array.array("f", bytes(numbers))
        if self.numpy is not None:
            made = self.numpy.array(flat, dtype="f4")
            return made.astype("i8") if is_class else made.reshape(-1, width)
        return [int(value) for value in flat] if is_class else [flat[at : at + width] for at in range(0, len(flat), width)]

    def take(self, rows: Any, chosen: list[int]) -> Any:
        return [rows[i] for i in chosen] if isinstance(rows, list) else rows[chosen]

    def answers(self, x: Any, y: Any) -> tuple[list[Any], list[Any]]:
        if self.predict is None:
            raise ValueError(
                "this model cannot be evaluated: pass fedactors.tasks a function predict(x) that returns a row of "
                "probabilities, or of values, for each example"
            )
        return [_row(row) for row in self.predict(x)], [int(true) if isinstance(true, Integral) else _row(true) for true in y]
