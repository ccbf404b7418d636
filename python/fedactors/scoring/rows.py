"""Scores models that return a row of numbers for each example: scikit-learn models, and arrays with `predict`."""

from __future__ import annotations

import math
from typing import Any, Iterable

from .._metrics import Mean
from .scores import Scores, unclear


def score_rows(trained: Any, batches: Iterable[Any], outputs: str | None, wants_answers: bool) -> Scores:
    scores = Scores()
    for batch in batches:
        if not isinstance(batch, (tuple, list)) or len(batch) != 2:
            raise unclear("a test batch is not a pair (x, y)")
        made, truth = trained.answers(*batch)
        if len(made) != len(truth):
            raise unclear("the model does not return one row for each example")
        loss, right = 0.0, 0
        for row, true in zip(made, truth):
            if outputs == "values" or (isinstance(true, list) and outputs is None):
                true = true if isinstance(true, list) else [true]
                if len(row) != len(true):
                    raise unclear(f"the model returns {len(row)} values for an example, but the label has {len(true)}")
                loss += sum((a - b) * (a - b) for a, b in zip(row, true)) / len(row)
            else:
                row = _probabilities(row, outputs)
                label = _class_of(true, len(row))
                loss -= math.log(max(row[label], 1e-30))
                right += all(row[label] > other for at, other in enumerate(row) if at != label)
                scores.classes, true = len(row), [label]
            if wants_answers:
                scores.answers.extend([*true, *row])
        scores.add(loss=Mean(loss / len(made), len(made)))
        if scores.classes:
            scores.add(accuracy=Mean(right / len(made), len(made)))
    return scores


def _class_of(true: Any, classes: int) -> int:
    label = true[0] if isinstance(true, list) and len(true) == 1 else true
    if label not in range(classes):
        raise unclear(f"a label is not one of the classes 0 to {classes - 1}")
    return int(label)


def _probabilities(row: list[float], outputs: str | None) -> list[float]:
    if not all(map(math.isfinite, row)):
        return [math.nan] * max(2, len(row))
    if outputs in ("logits", "log-probabilities", "binary-logits"):
        row = [0.0, *row] if len(row) == 1 else row
        most = max(row)
        row = [math.exp(value - most) for value in row]
        total = sum(row)
        return [value / total for value in row]
    if len(row) == 1 and outputs is None:
        raise unclear("predict returns one number for an example with a class label", "probabilities", "logits", "values")
    row = [1 - row[0], row[0]] if len(row) == 1 else row
    if min(row) < 0 or abs(sum(row) - 1) > 1e-3:
        raise unclear("the rows that predict returns are not probabilities that add up to 1", "logits")
    return row
