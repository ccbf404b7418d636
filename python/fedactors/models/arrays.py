"""Models that are a dict of arrays."""

from __future__ import annotations

import array
import math
import sys
from numbers import Integral
from typing import Any

from .._frameworks import optional_module
from .._pipe import Incoming, Outgoing


def _row(values: Any) -> list[float]:
    return [float(value) for value in values] if hasattr(values, "__len__") else [float(values)]


class ArrayModel:
    """Numbers by name: numpy arrays of any shape, or array.array without any framework. They are written to in place."""

    def __init__(self, model: Any, predict: Any) -> None:
        self.numpy, self.model, self.predict = optional_module("numpy"), dict(sorted(model.items())), predict
        self.software, self.trained = "Python " + sys.version.split()[0], True

    def shapes(self) -> list[tuple[str, list[int]]]:
        return [(name, list(getattr(values, "shape", [len(values)]))) for name, values in self.model.items()]

    def load(self, numbers: Incoming, task: Any = None) -> None:
        for (_, shape), values in zip(self.shapes(), self.model.values()):
            part = numbers.read(4 * math.prod(shape))
            if hasattr(values, "shape"):
                values[...] = self.numpy.frombuffer(part, dtype="<f4").reshape(shape)
            else:
                values[:] = array.array(values.typecode, array.array("f", part))

    def save(self) -> Outgoing:
        return Outgoing(4 * sum(math.prod(shape) for _, shape in self.shapes()), map(self._float32, self.model.values()))

    def _float32(self, values: Any) -> Any:
        if isinstance(values, getattr(self.numpy, "ndarray", ())):
            return self.numpy.ascontiguousarray(values, dtype="<f4").reshape(-1)
        return array.array("f", values.reshape(-1).tolist() if hasattr(values, "shape") else values)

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
                "nobody says how this model answers: give fedactors.tasks a function predict(x) that returns a row of probabilities, or of values, for each example"
            )
        return [_row(row) for row in self.predict(x)], [int(true) if isinstance(true, Integral) else _row(true) for true in y]
