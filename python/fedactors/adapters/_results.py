"""The weight and the metrics in a client's result."""

from __future__ import annotations

import math
from dataclasses import dataclass
from typing import Any, Mapping

from .._errors import ShareableError, warn_once
from ._errors import not_carried_over


@dataclass
class Result:
    weight: float
    metrics: dict[str, float]


def weight_of(value: Any) -> float | None:
    """Returns the value as a weight, or None if it is not a finite number of at least 0."""
    try:
        return float(value) if 0 <= float(value) < math.inf else None
    except (TypeError, ValueError, OverflowError):
        return None


def whole_weight(weight: float, scale: int) -> int:
    """Returns the weight of an update. A factor that all sites share does not change the weighted mean.

    The site must choose the factor, because its policy compares the product with the disclosure threshold.
    """
    scaled = weight * scale
    whole = round(scaled)
    if math.isclose(whole, scaled, rel_tol=1e-12):
        return whole
    advice = (
        f"Set trainer.weight-scale to the same factor at every site, such as {1000 * scale}; a common factor does not change the "
        "weighted mean"
    )
    if scaled < 1:
        raise ShareableError(f"the client's weight is below 1, but updates are summed exactly, with whole weights. {advice}")
    warn_once(f"the client's weight is rounded to a whole number, because updates are summed exactly. {advice}.")
    return whole


def numbers_of(metrics: Mapping[Any, Any], prefix: str = "") -> dict[str, float]:
    """Flattens metrics to single numbers. Entries of lists and dicts are named `name.0` and `name.key`."""
    found: dict[str, float] = {}
    for key, value in metrics.items():
        name = f"{prefix}{key}"
        value = value.tolist() if hasattr(value, "tolist") else value
        if isinstance(value, (Mapping, list, tuple)):
            found.update(numbers_of(value if isinstance(value, Mapping) else dict(enumerate(value)), f"{name}."))
        elif isinstance(value, (int, float)):
            found[name] = float(value)
        else:
            not_carried_over(f'the metric "{name}", which is a {type(value).__name__}', "Only numbers are reported")
    return found
