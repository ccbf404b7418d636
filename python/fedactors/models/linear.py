"""Linear models of scikit-learn."""

from __future__ import annotations

import math
import sys
from typing import Any

from .._errors import ShareableError
from .._frameworks import optional_module
from .._pipe import Incoming


class LinearModel:
    """A linear model of scikit-learn, such as SGDClassifier, LogisticRegression(warm_start=True) or SGDRegressor."""

    def __init__(self, model: Any, labels: Any) -> None:
        self.numpy, self.model = optional_module("numpy"), model
        self.software = "scikit-learn " + sys.modules["sklearn"].__version__
        self.trained = True
        if hasattr(model, "predict_proba") or hasattr(model, "decision_function"):
            if not labels:
                raise ValueError(
                    "scikit-learn needs every class before it can create weights: pass the classes of all sites, as in "
                    "fedactors.tasks(..., labels=[0, 1])"
                )
            model.classes_ = self.numpy.array(labels)
        self.labels = labels if hasattr(model, "classes_") else None

    def size(self, width: int) -> None:
        outputs = 1 if self.labels is None or len(self.labels) == 2 else len(self.labels)
        self.model.n_features_in_ = width
        self._shapes = [("coef_", [width] if self.labels is None else [outputs, width]), ("intercept_", [outputs])]
        self.load(Incoming.of(bytes(4 * outputs * (width + 1))))

    def shapes(self) -> list[tuple[str, list[int]]]:
        return self._shapes

    def describe(self) -> dict[str, Any]:
        return {"parameters": [{"name": name, "shape": shape} for name, shape in self._shapes]}

    def arrange(self, request: dict[str, Any]) -> Any:
        raise ShareableError("a scikit-learn model always trains all its parameters. Remove training.parameters")

    def finish(self) -> dict[str, Any]:
        return {}

    def load(self, numbers: Incoming, task: Any = None) -> None:
        flat, at = self.numpy.frombuffer(numbers.read(), dtype="<f4"), 0
        for name, shape in self._shapes:
            count = math.prod(shape)
            setattr(self.model, name, flat[at : at + count].astype("f8").reshape(shape))
            at += count
        # SGD derives its step size from the number of examples seen. Compute that from the round, so it survives a restart.
        self.model.t_ = 1.0 + (0 if task is None else (task.round - 1) * task.epochs * task.examples)

    def save(self) -> bytes:
        for name, shape in self._shapes:
            found = self.numpy.shape(getattr(self.model, name))
            if math.prod(found) != math.prod(shape):
                raise ShareableError(
                    f"{name} has the shape {list(found)} after training, but had {shape}: fit drops the classes that this site "
                    "lacks. Use a model with partial_fit"
                )
        return (
            self.numpy.concatenate([self.numpy.reshape(getattr(self.model, name), -1) for name, _ in self._shapes])
            .astype("<f4")
            .tobytes()
        )

    def rows(self, numbers: Any, width: int, is_class: bool) -> Any:
        made = self.numpy.frombuffer(numbers, dtype="<f4")
        return made.astype("i8") if is_class else made.reshape(-1, width)

    def take(self, rows: Any, chosen: list[int]) -> Any:
        # Recent versions train in the dtype of the features, which must match that of the weights.
        return rows[chosen].astype("f8") if getattr(rows, "dtype", None) == "f4" else rows[chosen]

    def answers(self, x: Any, y: Any) -> tuple[list[Any], list[Any]]:
        if self.labels is None:
            return [[value] for value in self.model.predict(x).tolist()], [
                [value] for value in self.numpy.reshape(y, -1).tolist()
            ]
        if hasattr(self.model, "predict_proba"):
            made = self.model.predict_proba(x).tolist()
        else:
            made = [[1.0 if label == found else 0.0 for label in self.labels] for found in self.model.predict(x).tolist()]
        return made, [self.labels.index(label) for label in self.numpy.asarray(y).tolist()]
