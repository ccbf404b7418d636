"""The rows that a script prints for the benchmark's report."""

import math
from collections.abc import Iterable
from typing import Any

Figure = dict[str, Any]


def create_figure(what: str, value: float, unit: str, notes: Iterable[str] = (), **mark: float) -> Figure:
    known = value if math.isfinite(value) else None
    return {"what": what, "value": known, "unit": unit, "note": "; ".join(notes) or None, **mark}
