"""The weight and the metrics in a client's result."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Mapping

from .._errors import ShareableError
from ._errors import not_carried_over


@dataclass
class Result:
    weight: int
    metrics: dict[str, float]


def weight_of(value: Any, name: str) -> int:
    try:
        if float(value) >= 1 and float(value).is_integer():
            return int(float(value))
    except (TypeError, ValueError):
        pass
    raise ShareableError(f"the client's {name} is the site's weight and must be a whole number of at least 1")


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
