"""Describes a script's own training data, so that its node can hold validation rows out."""

from __future__ import annotations

import array
import contextlib
from typing import Any, Iterable, Mapping

from ._batches import LABEL_KEYS, SiteData
from ._errors import ShareableError
from ._evaluation import Evaluator

#: The number of examples on which the evaluation is tried.
TRIAL_ROWS = 32


def describe_rows(data: SiteData, evaluator: Evaluator, centre: int) -> tuple[dict[str, Any], bytes]:
    """Answers a request for the labels. It reports no examples unless a selection of them can be evaluated."""
    rows = range(data.count_indices())
    trial: dict[str, Any] = {}
    if rows:
        with contextlib.suppress(ShareableError):
            trial = evaluator.try_on(data.select(rows[:TRIAL_ROWS]), centre)
    if trial.get("loss") is None:
        return {"examples": 0}, b""
    classes = _read_classes(evaluator.make_batches(data.select(rows), centre))
    return {"examples": len(rows), "classes": trial.get("classes", 0)}, array.array("f", classes).tobytes()


def _read_classes(batches: Iterable[Any]) -> list[float]:
    """Returns each example's class; none unless every label is an integer, 0 or 1."""
    classes: list[float] = []
    for batch in batches:
        labels = _list_labels(batch)
        if not labels or not all(isinstance(label, int) or label in (0, 1) for label in labels):
            return []
        classes += labels
    return classes


def _list_labels(batch: Any) -> list[Any]:
    labels: Any = []
    if isinstance(batch, Mapping):
        labels = next((batch[key] for key in LABEL_KEYS if key in batch), [])
    elif isinstance(batch, (tuple, list)) and len(batch) == 2:
        labels = batch[1]
    if not hasattr(labels, "tolist"):
        return [label for label in labels if isinstance(label, (int, float))]
    if tuple(labels.shape[1:]) == (1,):
        labels = labels[:, 0]
    return list(labels.tolist()) if len(labels.shape) == 1 else []
