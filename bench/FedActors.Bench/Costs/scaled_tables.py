"""The made-up tables of the benchmarks on the costs of model.kind = auto, their pooled reference, and its score.

Usage: scaled_tables.py write FOLDER ROWS COLUMNS CLASSES SITES SHAPE | pooled FOLDER SHAPE | score FOLDER
"""

import sys
from pathlib import Path
from typing import Any

import numpy
import pandas
from numpy.random import Generator
from sklearn.linear_model import LogisticRegression
from sklearn.metrics import log_loss
from sklearn.model_selection import train_test_split

Array = Any
LABEL = "outcome"
SHIFTED_COLUMNS = 20


def draw_interactions(random: Generator, effects: Array, cells: Array) -> Array:
    """Six slopes, four pairs of thresholds and two products decide the class, so trees beat a linear model."""
    steps = (cells[:, :4] > 0) & (cells[:, 4:8] > -0.5)
    terms = numpy.hstack([cells[:, :6] / 2, 2 * steps, cells[:, :2] * cells[:, 2:4] / 2])
    return ((terms - terms.mean(axis=0)) @ effects + random.gumbel(size=(len(cells), effects.shape[1]))).argmax(axis=1)


def draw_shifts(random: Generator, effects: Array, cells: Array) -> Array:
    """Each class moves the first columns, so a linear model is right."""
    labels = random.permutation(len(cells)) % effects.shape[1]
    cells[:, :len(effects)] += 0.7 * effects.T[labels]
    return labels


def write(folder: Path, rows: int, columns: int, classes: int, sites: int, shape: str) -> None:
    import pyarrow.csv

    random = numpy.random.default_rng(1)
    effects = random.normal(size=(12 if shape == "interactions" else min(columns, SHIFTED_COLUMNS), classes))
    names = numpy.array([f"kind {chr(97 + at // 26)}{chr(97 + at % 26)}" for at in range(classes)])
    sizes = {f"s{site}": rows // sites for site in range(sites)} | {"fresh": min(5000, 10_000_000 // columns)}
    for name, size in sizes.items():
        cells = random.normal(size=(size, columns)).round(3)
        labels = (draw_interactions if shape == "interactions" else draw_shifts)(random, effects, cells)
        table = pyarrow.table({f"m{at}": cells[:, at].round(3) for at in range(columns)} | {LABEL: names[labels]})
        with open(folder / f"{name}.csv", "wb") as file:
            file.write(",".join(table.column_names).encode() + b"\n")
            pyarrow.csv.write_csv(table, file, pyarrow.csv.WriteOptions(include_header=False, quoting_style="none"))


def measure(model: Any, rows: pandas.DataFrame, labels: Array) -> float:
    return float(log_loss(labels, model.predict_proba(rows), labels=model.classes_))


def train_pooled(folder: Path, shape: str) -> float:
    """Returns the loss on fresh rows of the candidate that is best on a tenth of the sites' rows."""
    rows, fresh = pandas.concat(map(pandas.read_csv, sorted(folder.glob("s[0-9]*.csv")))), pandas.read_csv(folder / "fresh.csv")
    labels, truth = rows.pop(LABEL), fresh.pop(LABEL)
    rows, held, labels, held_labels = train_test_split(rows, labels, test_size=0.1, random_state=1, stratify=labels)
    if shape == "interactions":
        import lightgbm

        trees = lightgbm.LGBMClassifier(n_estimators=1000, verbose=-1)
        trees.fit(rows, labels, eval_set=[(held, held_labels)], callbacks=[lightgbm.early_stopping(20, verbose=False)])
        models = [trees, LogisticRegression().fit(rows, labels)]
    else:
        models = [LogisticRegression(C=weight, max_iter=300).fit(rows, labels) for weight in (0.001, 0.01, 0.1, 1)]
    return measure(min(models, key=lambda model: measure(model, held, held_labels)), fresh, truth)


def score(folder: Path) -> float:
    shares = pandas.read_csv(folder / "predictions.csv").filter(like="P(").sort_index(axis=1)
    truth = pandas.read_csv(folder / "fresh.csv", usecols=[LABEL])[LABEL]
    return float(log_loss(truth, shares.div(shares.sum(axis=1), axis=0), labels=[name[2:-1] for name in shares]))


def main(command: str, folder: Path, arguments: list[str]) -> None:
    if command == "write":
        rows, columns, classes, sites = map(int, arguments[:4])
        write(folder, rows, columns, classes, sites, arguments[4])
    else:
        print(train_pooled(folder, arguments[0]) if command == "pooled" else score(folder))


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]), sys.argv[3:])
