"""Converts a table to the inputs of an XGBoost model. `fedactors model export` writes this file, and replaces it."""

from __future__ import annotations

import json
import math
import os
import re
import unicodedata
import warnings
from typing import Any

import numpy
import pandas
import xgboost

_NUMBER = re.compile(r"[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?")
_DATE = re.compile(r"\d{4}-\d\d-\d\d([ T].+)?")
_DURATION = re.compile(r"(-?\d+ days?,? \+?)?\d+:\d\d:\d\d(\.\d+)?|-?\d+ days?")
_NARROW = {wide: wide - 0xFEE0 for wide in range(0xFF01, 0xFF5F)}
_SEPARATORS = re.compile(r"(?<=[^\W_])[\s_-]+(?=[^\W_])|(?<=[^\W\d_]{2})[\s_.-]+(?=[^\W\d_])")


def matrix(model: xgboost.Booster, table: str | os.PathLike[str] | pandas.DataFrame) -> xgboost.DMatrix:
    """Reads a comma-separated UTF-8 file or a data frame. Raises ValueError instead of guessing the format of a cell.

    Prefer the file: by default, pandas drops leading zeros and reads the level "None" as missing.
    """
    schema, words = model.attr("fedactors.schema"), model.attr("fedactors.words")
    if schema is None or words is None:
        raise ValueError("The model does not describe its inputs. Write it again with `fedactors model export`.")
    rows = table if isinstance(table, pandas.DataFrame) else pandas.read_csv(table, dtype=str, keep_default_na=False)
    reader = _Reader(json.loads(words))
    values = [reader.read(column, _cells(rows, column["name"])) for column in json.loads(schema)["columns"]]
    # Levels are passed by position, because some versions of XGBoost mismatch names that are not ASCII.
    return xgboost.DMatrix(
        numpy.array(values, numpy.float32).T,
        feature_names=model.feature_names,
        feature_types=model.feature_types,
        enable_categorical=True,
    )


def _key(text: str) -> str:
    """Ignores case, width and separators, and the decimals of 1.0."""
    text = re.sub(r"^(-?\d+)\.0+$", r"\1", unicodedata.normalize("NFC", text.translate(_NARROW)).strip())
    return _SEPARATORS.sub(" ", text).lower()


def _cells(rows: pandas.DataFrame, name: str) -> list[str]:
    found = [own for own in rows.columns if _key(str(own)) == _key(name)]
    if len(found) != 1:
        raise ValueError(f'The model needs one column "{name}", but the table has {list(rows.columns)}.')
    return ["" if pandas.isna(cell) else str(cell).strip() for cell in rows[found[0]]]


class _Reader:
    def __init__(self, words: dict[str, Any]) -> None:
        self.missing = re.compile(re.sub(r"\\x\{(\w+)\}", lambda code: re.escape(chr(int(code[1], 16))), words["missing"]))
        self.missing_numbers = words["numbers"]
        self.allows_ticks = "" not in words["stated"]
        self.answers = {**dict.fromkeys(words["yes"], True), **dict.fromkeys(words["no"], False)}

    def read(self, column: dict[str, Any], cells: list[str]) -> list[float]:
        distinct = set(cells)
        values = self.levels(column, distinct) if "values" in column else {cell: self.number(column, cell) for cell in distinct}
        return [values.get(cell, math.nan) for cell in cells]

    def levels(self, column: dict[str, Any], cells: set[str]) -> dict[str, float]:
        places = {_key(level): place for place, level in enumerate(column["values"])}
        if column["kind"] == "yes-no":
            by_answer = {self.answers[key]: place for key, place in places.items()}
            places = {word: by_answer[answer] for word, answer in self.answers.items()}
        # In a column that has only ticks, an empty cell means no.
        if self.allows_ticks and "no" in places and {self.answers.get(_key(cell)) for cell in cells if cell} == {True}:
            places[""] = places["no"]
        unknown = sorted(cell for cell in cells if _key(cell) not in places and not self.missing.fullmatch(cell))
        if "other" in column:
            places.update(dict.fromkeys(map(_key, unknown), places[_key(column["other"])]))
        elif unknown:
            warnings.warn(f'"{column["name"]}": {unknown[:5]} are unknown to the model and count as missing.', stacklevel=4)
        return {cell: places.get(_key(cell), math.nan) for cell in cells}

    def number(self, column: dict[str, Any], cell: str) -> float:
        unit, is_date = column.get("unit") or "", column["kind"] == "date"
        bare = re.sub(f"^{re.escape(unit)}|{re.escape(unit)}$", "", cell).strip()
        digits, divisor = (bare[:-1].strip(), 100) if bare.endswith("%") else (bare, 1)
        if not is_date and _NUMBER.fullmatch(digits):
            value = float(digits) / divisor
            return math.nan if value in self.missing_numbers else value
        if self.missing.fullmatch(cell):
            return math.nan
        if is_date and _DATE.fullmatch(cell):
            return pandas.Timestamp(cell).timestamp() / 86400
        if (is_date or unit == "days") and _DURATION.fullmatch(cell):
            return pandas.Timedelta(cell).total_seconds() / 86400
        expected = "a date such as 2024-02-01 13:45:00" if is_date else "a number such as 1234.5"
        raise ValueError(f'"{column["name"]}" has "{cell}"; expected {expected}. Convert the column, or use `fedactors predict`.')
