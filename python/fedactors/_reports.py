"""The metrics that a script reports while it trains."""

from __future__ import annotations

from typing import Any, Mapping

from ._metrics import Metric, MetricSet


class Reports:
    """Collects the calls of `task.report` in one task."""

    def __init__(self) -> None:
        self._found = MetricSet("task.report")
        self._plain: set[str] = set()

    def add(self, values: Mapping[str, Any], batch_size: int) -> None:
        """Adds metrics. Within a task, a plain number is weighted by the size of the current batch."""
        for name, value in values.items():
            self._found.add(name, value, max(1, batch_size))
            if not isinstance(value, (Metric, tuple)):
                self._plain.add(name)

    def answer(self, examples: float) -> dict[str, Any]:
        """Returns the fields of the `trained` frame. Across sites, a plain number is weighted by the site's examples."""
        for name, metric in self._found.metrics.items():
            if name in self._plain and metric.count:
                metric.total, metric.count = metric.total / metric.count * examples, examples
        loss = self._found.metrics.get("loss")
        if loss is None or not loss.count:
            return self._found.answer()
        del self._found.metrics["loss"]
        return {**self._found.answer(), "loss": loss.value}
