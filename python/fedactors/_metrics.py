"""Metric values with their counts, in a form that can be summed over batches and sites."""

from __future__ import annotations

import math
import re
from typing import Any, Mapping

from ._errors import ShareableError, warn_once

#: The maximum number of metrics in one evaluation, or in one task's reports.
METRICS_MAX = 32
NAME_BYTES_MAX = 64
#: The largest magnitude of a total or count that a masked sum can hold.
TOTAL_MAX = 2.0**64


def number(value: Any) -> float:
    """Converts a number, or a tensor or array with one element, to a float."""
    if isinstance(value, (str, bytes)) or not hasattr(value, "__float__"):
        found = "None" if value is None else f"a {type(value).__name__}"
        raise ShareableError(f"{found}, not a number. Use a number or fedactors.Mean(value, count)")
    size = math.prod(getattr(value, "shape", ()))
    if size != 1:
        raise ShareableError(f"{size} values, not one number. Take their mean, or give each a name")
    return float(value.item() if hasattr(value, "item") else value)


class Metric:
    """A total and its count. Metrics of the same kind can be added to each other and to 0, so sum() works."""

    kind = "mean"

    def __init__(self, total: Any, count: Any) -> None:
        try:
            self.total, self.count = number(total), number(count)
        except ShareableError as error:
            raise ShareableError(f"fedactors.{type(self).__name__} was given {str(error).split('. ')[0]}") from None

    @staticmethod
    def of(fields: Mapping[str, Any]) -> Metric:
        """Builds a metric from an entry of a response's `metrics` field."""
        metric = object.__new__(next(kind for kind in (Mean, Perplexity, RootMean, Sum) if kind.kind == fields["kind"]))
        metric.total, metric.count = fields["total"], fields["count"]
        return metric

    def _of_mean(self, value: Any, count: Any) -> None:
        Metric.__init__(self, value, count)
        # The mean of zero examples is often NaN, which must not propagate into a sum.
        self.total = self.total * self.count if self.count else 0.0

    @property
    def value(self) -> float:
        return self.total / self.count if self.count else math.nan

    def __float__(self) -> float:
        return self.value

    def __add__(self, other: Any) -> Metric:
        if isinstance(other, int) and other == 0:
            return self
        if not isinstance(other, Metric) or other.kind != self.kind:
            raise ShareableError(f"a {type(other).__name__} cannot be added to a fedactors.{type(self).__name__}")
        added = object.__new__(type(self))
        added.total, added.count = self.total + other.total, self.count + other.count
        return added

    __radd__ = __add__

    def __repr__(self) -> str:
        return f"{type(self).__name__}({self.value:.6g}, count={self.count:g})"


class Mean(Metric):
    """A mean over `count` examples, tokens or other units. Sites are weighted by their counts."""

    def __init__(self, value: Any, count: Any) -> None:
        self._of_mean(value, count)


class Ratio(Metric):
    """The sum of all numerators divided by the sum of all denominators, such as Dice over the pixels of all sites."""

    def __init__(self, numerator: Any, denominator: Any) -> None:
        super().__init__(numerator, denominator)


class Perplexity(Metric):
    """exp of the mean loss over the tokens of all sites. `loss` is the mean cross-entropy of `count` tokens, in nats."""

    kind = "perplexity"

    def __init__(self, loss: Any, count: Any) -> None:
        self._of_mean(loss, count)

    @property
    def value(self) -> float:
        mean = super().value
        return math.inf if mean > 700 else math.exp(mean)


class RootMean(Metric):
    """The square root of a mean over all sites, such as RMSE. `value` is the mean before the root."""

    kind = "root-mean"

    def __init__(self, value: Any, count: Any) -> None:
        self._of_mean(value, count)

    @property
    def value(self) -> float:
        mean = super().value
        return math.sqrt(mean) if mean >= 0 else math.nan


class Sum(Metric):
    """A total that is summed over sites, such as a number of tokens."""

    kind = "sum"

    def __init__(self, value: Any) -> None:
        super().__init__(value, 1)

    @property
    def value(self) -> float:
        return self.total


def as_metric(name: str, value: Any, count: float) -> Metric:
    """Converts a script's value to a metric. It may be a metric, a pair (value, count), or a mean over `count` examples."""
    words = re.split(r"[^a-z0-9]+", name.lower())
    is_perplexity = words[-1] in ("perplexity", "ppl") and "log" not in words
    if isinstance(value, Metric):
        if is_perplexity and value.kind == "mean":
            warn_once(f'"{name}" is averaged over sites. Pooled perplexity needs fedactors.Perplexity(loss, tokens)')
        return value
    has_count = isinstance(value, tuple) and len(value) == 2
    value, count = (number(value[0]), number(value[1])) if has_count else (number(value), count)
    if is_perplexity and value > 0:
        if not has_count:
            warn_once(f'"{name}" is weighted by example count. To weight by tokens, use fedactors.Perplexity(loss, tokens)')
        return Perplexity(math.log(value), count)
    return RootMean(value * value, count) if words[-1] == "rmse" and value >= 0 else Mean(value, count)


class MetricSet:
    """The named metrics of one response, and the reasons why others were rejected."""

    def __init__(self, source: str) -> None:
        self.metrics: dict[str, Metric] = {}
        self._source = source
        self._problems: dict[Any, str] = {}

    def add(self, name: Any, value: Any, count: float) -> None:
        """Accumulates a value under a name. One invalid value rejects that name."""
        if not isinstance(name, str) or not name.strip() or not name.isprintable() or len(name.encode()) > NAME_BYTES_MAX:
            self.reject(name, f"has an invalid name. Use a printable string of 1 to {NAME_BYTES_MAX} bytes")
        elif name not in self.metrics and len(self.metrics) == METRICS_MAX:
            self._problems[None] = f"{self._source} has more than {METRICS_MAX} metrics; the rest are left out"
        elif name not in self._problems:
            try:
                self._add(name, as_metric(name, value, count))
            except ShareableError as error:
                self.reject(name, f"is {error}")

    def _add(self, name: str, metric: Metric) -> None:
        known = self.metrics.get(name)
        if known is not None and known.kind != metric.kind:
            raise ShareableError(f"both a {type(known).__name__} and a {type(metric).__name__}. Use one kind")
        metric = metric if known is None else known + metric
        if not 0 <= metric.count < TOTAL_MAX:
            raise ShareableError("given with a count that is negative or not finite. Use the number of examples or tokens")
        if not math.isfinite(metric.total) or (metric.count and not math.isfinite(metric.value)):
            hint = "Perplexity expects the mean loss per token" if metric.kind == "perplexity" else "Look for a division by zero"
            raise ShareableError(f"not a finite number. {hint}; if the model has diverged, lower the learning rate")
        if abs(metric.total) >= TOTAL_MAX:
            raise ShareableError("too large to add up: value times count must be below 1.8e19. Use a larger unit")
        self.metrics[name] = metric

    def reject(self, name: Any, reason: str) -> None:
        self.metrics.pop(name, None)
        self._problems[name] = f'the metric "{str(name)[:NAME_BYTES_MAX]}" of {self._source} {reason}'

    def answer(self) -> dict[str, Any]:
        """Returns the `metrics` and `problem` fields of a trainer's response."""
        return {
            "metrics": [
                {"name": name, "kind": metric.kind, "total": metric.total, "count": metric.count}
                for name, metric in self.metrics.items()
            ],
            "problem": "; ".join(list(self._problems.values())[:3]) or None,
        }
