"""Writes the tasks of `fedactors bench site-models`, and scores their predictions beside those of the references."""

import json
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import lightgbm
import numpy
import pandas
import site_tables
from sklearn.linear_model import LogisticRegression, Ridge
from sklearn.model_selection import KFold

Array = Any
SEED = 1
RUN = """model.kind = auto, partition.kind = natural
data {{ source = csv, label = outcome, regression = {}, csv {{ file = sites.csv, key = holder }} }}"""


def write(folder: Path, data: Path, sources: list[site_tables.Source]) -> None:
    for source in sources:
        for kind in ("natural", "alike"):
            table = site_tables.draw(data, source, SEED, kind == "alike")
            task = folder / f"{Path(source.name).name}-{kind}"
            task.mkdir()
            is_fresh = table.pop("is_fresh")
            table[~is_fresh].to_csv(task / "sites.csv", index=False)
            table[is_fresh].to_csv(task / "fresh.csv", index=False)
            (task / "run.conf").write_text(RUN.format(json.dumps(pandas.api.types.is_numeric_dtype(table.outcome))))


def measure(truth: Array, predicted: Array) -> float:
    if predicted.ndim == 1:
        return float(numpy.mean((predicted - truth) ** 2) ** 0.5)
    return float(-numpy.log(predicted[numpy.arange(len(truth)), truth].clip(1e-15)).mean())


def predict_linear(x: Array, y: Array, new: Array, classes: int, strength: float) -> Array:
    if not classes:
        return Ridge(strength).fit(x, y).predict(new)
    # Half an average row of each class keeps a class that the rows lack possible.
    model = LogisticRegression(C=1 / strength, max_iter=300).fit(
        numpy.vstack([x, numpy.tile(x.mean(0), (classes, 1))]), numpy.append(y, range(classes)), [1] * len(y) + [0.5] * classes)
    return model.predict_proba(new)


def predict_best(known: pandas.DataFrame, y: Array, fresh: pandas.DataFrame, classes: int) -> Array:
    """Uses LightGBM or a penalised linear model, whichever is better in five-fold cross-validation."""
    table, rows = pandas.get_dummies(pandas.concat([known, fresh], ignore_index=True)), len(y)
    numbers = table.select_dtypes("number")
    table[numbers.columns] = (numbers - numbers[:rows].mean()) / numbers[:rows].std().replace(0, 1)
    raw = table.to_numpy(float)
    x = numpy.hstack([numpy.nan_to_num(raw).clip(-5, 5), numpy.isnan(raw)[:, numpy.isnan(raw).any(0)]])
    folds = list(KFold(5, shuffle=True, random_state=SEED).split(y))
    loss, strength = min(
        (numpy.mean([measure(y[held], predict_linear(x[kept], y[kept], x[held], classes, each)) for kept, held in folds]), each)
        for each in (0.1, 1, 10, 100))

    options: dict[str, Any] = {"learning_rate": 0.05, "num_leaves": 15, "num_threads": 1, "verbose": -1, "seed": SEED}
    options |= {"objective": "multiclass", "num_class": classes} if classes else {"metric": "rmse"}
    stop = lightgbm.early_stopping(20, verbose=False)
    curve: Any = next(iter(lightgbm.cv(options, lightgbm.Dataset(raw[:rows], y), 500, folds, callbacks=[stop]).values()))
    if curve[-1] < loss:
        return lightgbm.train(options, lightgbm.Dataset(raw[:rows], y), len(curve)).predict(raw[rows:])
    return predict_linear(x[:rows], y, x[rows:], classes, strength)


def score(task: Path) -> Iterator[dict[str, Any]]:
    """The references learn from all of a site's rows, including those that FedActors holds out for testing."""
    known, fresh = pandas.read_csv(task / "sites.csv"), pandas.read_csv(task / "fresh.csv")
    classes = [] if pandas.api.types.is_numeric_dtype(known.outcome) else sorted(set(known.outcome))
    y, truth = (each.pop("outcome").map(classes.index if classes else float).to_numpy() for each in (known, fresh))
    name, kind = task.name.split("-")
    pooled = predict_best(known, y, fresh, len(classes)) if kind == "natural" else None

    def read(file: str) -> Array:
        return pandas.read_csv(task / file)[[f"P({each})" for each in classes] or "prediction"].to_numpy(float)

    for site in sorted(set(known.holder)):
        own, new = (known.holder == site).to_numpy(), (fresh.holder == site).to_numpy()
        predicted = {"combined": read(f"sites/{site}.csv")[new], "global": read("out/model.csv")[new]}
        if pooled is not None:
            predicted |= {"pooled": pooled[new], "alone": predict_best(known[own], y[own], fresh[new], len(classes))}
        yield {"table": name, **{model: measure(truth[new], values) for model, values in predicted.items()}}


def main(action: str, folder: str, data: str = "", size: str = "") -> None:
    if action == "write":
        write(Path(folder), Path(data), site_tables.SET_ASIDE[:2 if size == "quick" else None])
    else:
        print(json.dumps([losses for task in sorted(Path(folder).iterdir()) for losses in score(task)], allow_nan=False))


if __name__ == "__main__":
    main(*sys.argv[1:])
