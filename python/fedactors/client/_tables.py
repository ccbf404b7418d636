"""Turns the command line's JSON into flat rows with Python's spelling of names."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any


def flat(fields: Mapping[str, Any]) -> dict[str, Any]:
    """The plain values of an object and of its metrics."""
    row = {
        re.sub("[A-Z]", r"_\g<0>", name).lower(): value for name, value in fields.items() if not isinstance(value, (dict, list))
    }
    for name, value in flat(fields["metrics"]).items() if fields.get("metrics") else ():
        name = "test_examples" if name == "examples" else name
        row[name] = value if row.get(name) is None else row[name]
    return {**row, **named(fields)}


def named(fields: Mapping[str, Any]) -> dict[str, Any]:
    """A script's own metrics, under the names that it gave them."""
    return {re.sub("^test_(?=loss$|accuracy$)", "", name): value for name, value in (fields.get("namedMetrics") or {}).items()}


def figures(fields: Mapping[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in flat(fields).items() if value is not None}


def headline(fields: Mapping[str, Any]) -> str:
    """The main metrics, for a progress bar."""
    values = {"loss": fields.get("loss"), "accuracy": fields.get("accuracy"), **named(fields)}
    return ", ".join(f"{name} {value:.4g}" for name, value in list(figures(values).items())[:4])


def table(rows: list[dict[str, Any]], columns: list[str]) -> Any:
    """A pandas data frame, or the rows themselves without pandas. It has the given columns first, then those with any value."""
    names = list(dict.fromkeys([*columns, *(name for row in rows for name, value in row.items() if value is not None)]))
    rows = [{name: row.get(name) for name in names} for row in rows]
    try:
        import pandas
    except ImportError:
        return rows
    return pandas.DataFrame(rows, columns=names)
