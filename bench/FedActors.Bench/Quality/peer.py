"""Writes the tasks of `fedactors bench quality` and scores predictions. Answers each line of JSON with one line."""

import json
import sys
from pathlib import Path
from typing import Any

import numpy
import pandas
import references
import tasks

Array = Any
Scores = dict[str, float]


class Table:
    def __init__(self, folder: Path, task: dict[str, Any], seed: int) -> None:
        table, fresh = tasks.write_table(
            folder, task["name"], task["source"], task["rows"], task["sites"], seed, task["freshRows"])
        every = pandas.concat([table, fresh])
        self.rows, self.seed = len(table), seed
        self.classes = [] if task["isRegression"] else sorted(set(every.outcome))
        self.labels = (every.outcome.map(self.classes.index) if self.classes else every.outcome).to_numpy()
        self.features = pandas.get_dummies(every.drop(columns=tasks.LABEL))
        # The splits of a task have the same test rows, so they share a fit.
        self.fits: dict[tuple[str, bytes], Array] = {}

    def score(self, predictions: pandas.DataFrame, family: str | None = None, test_rows: list[int] | None = None) -> Scores:
        """Without a family, no reference is trained."""
        ours = predictions[[f"P({name})" for name in self.classes] or "prediction"].to_numpy(float)
        if family is None:
            return {"ours": float(self.losses(ours).mean() ** (1 if self.classes else 0.5))}
        train = numpy.setdiff1d(numpy.arange(self.rows), test_rows or [])
        if (key := (family, train.tobytes())) not in self.fits:
            self.fits[key] = self.fit(family, train)
        known, count = self.labels[train], len(predictions)
        mean = numpy.tile(numpy.bincount(known) / len(known), (count, 1)) if self.classes else known.mean()
        losses = {"ours": self.losses(ours), "pooled": self.losses(self.fits[key]), "constant": self.losses(mean)}
        excess = losses["ours"] - losses["constant"]
        scores = {name: float(loss.mean() ** (1 if self.classes else 0.5)) for name, loss in losses.items()}
        return scores | {"errorsAboveConstant": float(excess.mean() / max(excess.std(ddof=1), 1e-12) * count ** 0.5)}

    def losses(self, predicted: Array) -> Array:
        truth = self.labels[self.rows:]
        return -numpy.log(predicted[numpy.arange(len(truth)), truth].clip(1e-15)) if self.classes else (predicted - truth) ** 2

    def fit(self, family: str, train: Array) -> Array:
        x, y = self.features, self.labels[train]
        if family != "trees":
            numbers = x.select_dtypes("number")
            known = numbers.iloc[train]
            scaled = ((numbers - known.mean()) / known.std().replace(0, 1)).fillna(0)
            x = pandas.concat([scaled, x.select_dtypes("bool")], axis=1)
        values = x.to_numpy(float)
        method = {"linear": references.linear, "mlp": references.network, "trees": references.trees}[family]
        if self.classes:
            return method(values[train], y, values[self.rows:], len(self.classes), self.seed)
        return y.mean() + y.std() * method(values[train], (y - y.mean()) / y.std(), values[self.rows:], 0, self.seed)


class Images:
    def __init__(self, folder: Path, task: dict[str, Any], seed: int) -> None:
        self.train, self.fresh = tasks.write_images(folder, task["source"], task["rows"], seed)
        self.seed = seed

    def score(self, predictions: pandas.DataFrame) -> Scores:
        pixels, classes = self.fresh
        pooled = references.network(*self.train, pixels, 10, self.seed).argmax(1)
        is_right = predictions.prediction == [Path(file).parent.name for file in predictions.iloc[:, 0]]
        return {"ours": 100 * is_right.sum() / len(classes), "pooled": 100 * (pooled == classes).mean()}


class Contest:
    """A task of quality-auto. Its series are predicted with their whole past, and scored on their latest fifth."""

    def __init__(self, folder: Path, task: dict[str, Any], seed: int) -> None:

        self.horizon, self.loss, self.seed = task["horizon"], task["loss"], seed
        table, fresh = self.create(folder, task)
        table.to_csv(folder / "sites.csv", index=False)
        self.rows, self.every = len(table), pandas.concat([table.drop(columns="site"), fresh], ignore_index=True)
        self.classes = sorted(set(self.every.outcome)) if self.loss == "log loss" else []
        (self.every if self.horizon else fresh).to_csv(folder / "fresh.csv", index=False)

    def create(self, folder: Path, task: dict[str, Any]) -> tuple[pandas.DataFrame, pandas.DataFrame]:
        import auto_tasks
        return auto_tasks.create(task["name"], task["source"], task["rows"], self.horizon is not None, self.seed)

    def score(self, predictions: pandas.DataFrame, fits_reference: bool = True) -> dict[str, Any]:
        import auto_references

        labels = (self.every.outcome.map(self.classes.index) if self.classes else self.every.outcome).to_numpy()
        table, check = self.every.drop(columns=tasks.LABEL), numpy.random.default_rng(self.seed).permutation(self.rows)[::5]
        scores: dict[str, Any] = {}
        if "person" in table:
            check = numpy.flatnonzero(pandas.factorize(table.pop("person")[:self.rows])[0] % 5 == 0)
        if self.horizon:
            step = self.every.groupby("unit").time.diff().median()
            table = auto_references.add_past(self.every, pandas.Timedelta(self.horizon), step)
            check = numpy.flatnonzero(self.every[:self.rows].groupby("unit").time.rank(pct=True) > 0.8)
            repeated = table[[name for name in table if name.startswith("season ")][-1]]
            scores["lastSeason"] = auto_references.measure(self.loss, labels[self.rows:], repeated[self.rows:])
            predictions = predictions[self.rows:len(labels)]
        ours = predictions[[f"P({name})" for name in self.classes] or "prediction"].to_numpy(float)
        if not fits_reference:
            return {"ours": auto_references.measure(self.loss, labels[self.rows:], ours)}
        pooled, scores["reference"] = auto_references.predict(table, labels, self.rows, check, self.loss, self.seed)
        return scores | {name: auto_references.measure(self.loss, labels[self.rows:], values)
                         for name, values in {"ours": ours, "pooled": pooled}.items()}


class DrawnTable(Contest):
    """A task of drawn-tables, with a file for each site."""

    def create(self, folder: Path, task: dict[str, Any]) -> tuple[pandas.DataFrame, pandas.DataFrame]:
        import drawn_tables
        table, fresh = drawn_tables.create(task["name"], task["rows"], self.seed)
        for site, rows in table.groupby("site"):
            rows.drop(columns="site").to_csv(folder / f"{site}.csv", index=False)
        return table, fresh

    def measure(self, predictions: pandas.DataFrame) -> Scores:
        """Returns the scores on the fresh rows, under the names of RunResult.Scores."""
        from sklearn import metrics
        truth = self.every.outcome[self.rows:].to_numpy()
        if not self.classes:
            return {"rmse": metrics.root_mean_squared_error(truth, predictions.prediction)}
        shares = predictions[[f"P({name})" for name in self.classes]].to_numpy(float)
        shares = shares / shares.sum(axis=1, keepdims=True)
        return {
            "accuracy": metrics.accuracy_score(truth, predictions.prediction),
            "log-loss": metrics.log_loss(truth, shares),
            "auc": metrics.roc_auc_score(truth, shares if len(self.classes) > 2 else shares[:, 1], multi_class="ovr"),
        }


def create_task(folder: Path, task: dict[str, Any], seed: int) -> Any:
    if task["season"]:
        import forecast_task

        return forecast_task.ForecastTask(folder, task)
    if task["division"]:
        import churn_tables

        return churn_tables.ChurnTable(folder, task, seed)
    if task["isPrivate"] and task["isDrawn"]:
        import hospital_tables

        return hospital_tables.HospitalTable(folder, task, seed)
    if task["isPrivate"]:
        import private_tasks

        return (private_tasks.PrivateImages if task["hasImages"] else private_tasks.PrivateTable)(folder, task, seed)
    if task["loss"]:
        return (DrawnTable if task["isDrawn"] else Contest)(folder, task, seed)
    return (Images if task["hasImages"] else Table)(folder, task, seed)


def main() -> None:
    task: Any = None
    for request in map(json.loads, sys.stdin):
        scores: Scores = {}
        if "task" in request:
            task = create_task(Path(request["folder"]), request["task"], request["seed"])
        elif "measured" in request:
            scores = task.measure(pandas.read_csv(request["measured"]))
        elif "multipliers" in request:
            import private_references

            scores = {"epsilon": private_references.bound_epsilon(**request)}
        else:
            predictions = pandas.read_csv(request.pop("predictions"))
            scores = task.score(predictions, **request["reference"])
        print(json.dumps(scores, allow_nan=False), flush=True)


if __name__ == "__main__":
    main()
