"""Converts the command line's JSON to flat rows with snake_case names."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any


def flat(fields: Mapping[str, Any]) -> dict[str, Any]:
    """Returns the scalar fields of an object and of its metrics."""
    row = {
        re.sub("[A-Z]", r"_\g<0>", name).lower(): value for name, value in fields.items() if not isinstance(value, (dict, list))
    }
    for name, value in flat(fields["metrics"]).items() if fields.get("metrics") else ():
        name = "test_examples" if name == "examples" else name
        row[name] = value if row.get(name) is None else row[name]
    return {**row, **named(fields)}


def named(fields: Mapping[str, Any]) -> dict[str, Any]:
    """Returns a script's metrics under their original names."""
    return {re.sub("^test_(?=loss$|accuracy$)", "", name): value for name, value in (fields.get("namedMetrics") or {}).items()}


def figures(fields: Mapping[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in flat(fields).items() if value is not None}


def headline(fields: Mapping[str, Any]) -> str:
    """Formats the main metrics for a progress bar."""
    values = {"loss": fields.get("loss"), "accuracy": fields.get("accuracy"), **named(fields)}
    return ", ".join(f"{name} {value:.4g}" for name, value in list(figures(values).items())[:4])


def table(rows: list[dict[str, Any]], columns: list[str]) -> Any:
    """Returns a pandas data frame, or a list of dicts without pandas. The given columns come first; empty ones are dropped."""
    names = list(dict.fromkeys([*columns, *(name for row in rows for name, value in row.items() if value is not None)]))
    rows = [{name: row.get(name) for name in names} for row in rows]
    try:
        import pandas
    except ImportError:
        return rows
    return pandas.DataFrame(rows, columns=names)
