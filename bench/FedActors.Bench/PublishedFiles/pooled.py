"""The peer of a published table: LightGBM or a linear model on the pooled rows, with the right kinds and without the leaks."""

import sys
from pathlib import Path

import pandas
from attempts import measure_loss, read_class, read_number
from manifest import FEATURES, Source
from site_files import Division, Row

sys.path.append(str(Path(__file__).parent.parent / "Quality"))

from site_references import predict_best

LEVEL_ROWS_MIN = 5


def read_column(source: Source, name: str, rows: list[Row], known: int) -> pandas.Series:
    """The first `known` rows decide which levels are frequent enough."""
    cells = pandas.Series([row.cells[name].strip() for row in rows])
    cells = cells.mask(cells.isin(source.settings.get("data.csv.missing", [])), "")
    if name in source.list_columns("category"):
        return cells.where(cells.map(cells[:known].value_counts()) >= LEVEL_ROWS_MIN)
    if name in source.list_columns("date"):
        is_day_first = source.settings.get("data.csv.dates") == "day-first"
        times = pandas.to_datetime(cells, errors="coerce", format="mixed", dayfirst=is_day_first, utc=True)
        return (times - times.min()).dt.total_seconds()
    return cells.str.replace(source.settings.get("data.csv.decimal", "."), ".").map(read_number)


def measure_pooled(source: Source, division: Division) -> float:
    """Returns the loss on the fresh rows. The peer also learns from the rows that FedActors holds out for testing."""
    known = [row for own in division.training.values() for row in own]
    if source.label_kind == "number":
        labels = read_column(source, source.label, known, len(known))
    else:
        labels = pandas.Series([read_class(row.cells[source.label]) for row in known])
    is_labelled = labels.notna() & ~labels.isin(["", *map(read_class, source.settings.get("data.csv.missing", []))])
    known, labels = [row for row, is_kept in zip(known, is_labelled) if is_kept], labels[is_labelled]

    [(fresh, _)] = division.asked
    names = [name for name in source.list_columns(*FEATURES) if name not in source.leaks]
    table = pandas.DataFrame({name: read_column(source, name, known + fresh, len(known)) for name in names})
    classes = [] if source.label_kind == "number" else sorted(set(labels))
    targets = labels.map(classes.index if classes else float).to_numpy()
    predicted = predict_best(table[:len(known)], targets, table[len(known):], len(classes))
    heads = [f"P({name})" for name in classes] or ["prediction"]
    lines = [dict(zip(heads, map(str, values))) for values in predicted.reshape(len(fresh), -1)]
    return measure_loss(source, [(row.cells[source.label], line) for row, line in zip(fresh, lines)])
