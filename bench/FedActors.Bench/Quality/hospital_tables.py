"""The tables of `fedactors bench private-hospitals` and `private-recipes`, coded as a private study reads them."""

import json
from pathlib import Path
from typing import Any

import drawn_tables
import numpy
import tasks
from numpy.random import Generator
from pandas import Categorical, DataFrame, get_dummies
from scipy import optimize, special
from sklearn import linear_model, metrics

Array = Any


def write_coded(folder: Path, table: DataFrame, is_regression: bool, seed: int) -> None:
    """Writes the declarations, each column's numbers or level indexes, and the numbers that select the test rows."""
    numbers = [name for name in table.select_dtypes("number") if is_regression or name != tasks.LABEL]
    categories = {name: Categorical(table[name]) for name in table if name not in numbers}
    levels = {name: [f"{level}" for level in values.categories] for name, values in categories.items()}
    coded = table.assign(**{name: numpy.where(values.codes < 0, numpy.nan, values.codes) for name, values in categories.items()})
    coded["draw"] = numpy.random.default_rng([seed, 1]).random(len(table))
    coded.to_csv(folder / "coded.csv", index=False, na_rep="NaN")
    (folder / "declared.json").write_text(json.dumps({"numbers": numbers, "levels": levels}))


def find_chances(risk: Array, rate: float) -> Array:
    return special.expit(risk + optimize.brentq(lambda shift: special.expit(risk + shift).mean() - rate, -30, 30))


def draw_outcome(shape: str, table: DataFrame, risk: Array, seed: int, random: Generator) -> Array:
    noise, draw = random.normal(size=len(risk)), random.random(len(risk))
    if shape in ("rare", "common"):
        rate = (1 + seed % 5) / 100 if shape == "rare" else random.uniform(0.1, 0.5)
        return numpy.where(draw < find_chances(risk, rate), "yes", "no")
    if shape == "peaks":
        is_high = draw < find_chances(risk, [0.03, 0.05, 0.1, 0.2, 0.3][seed % 5])
        if seed % 2:
            table["care"] = numpy.where(is_high, "inpatient", "outpatient")
        return (numpy.where(is_high, random.uniform(3000, 30000), 150) * numpy.exp(0.1 * risk + 0.3 * noise)).round()
    if shape == "tail":
        usual = numpy.exp(7 + 0.4 * risk + random.uniform(0.4, 1.4) * noise)
        return (usual * numpy.where(draw < 0.005 * (seed % 3), 20, 1)).round()
    return random.poisson(numpy.exp(0.6 * risk - 0.3))


class HospitalTable:
    """A name that begins with "weak " has hardly any effects, so that most models are worse than a constant."""

    def __init__(self, folder: Path, task: dict[str, Any], seed: int) -> None:
        random, rows, shape = numpy.random.default_rng(seed), task["rows"], task["name"].removeprefix("weak ")
        table, risk = drawn_tables.draw_columns(shape, rows + task["freshRows"], random)
        strength = random.uniform(0.7, 1.4) if shape == task["name"] else 0.05
        table[tasks.LABEL] = draw_outcome(shape, table, strength * (risk - risk.mean()) / risk.std(), seed, random)
        write_coded(folder, table[:rows], task["isRegression"], seed)
        table[rows:].to_csv(folder / "fresh.csv", index=False)
        labels = table.pop(tasks.LABEL).to_numpy()
        known, self.truth = numpy.split(labels if task["isRegression"] else labels == "yes", [rows])
        self.references = {"constant": self.measure_loss(numpy.full(len(self.truth), known.mean()))}
        if task["name"] == "rare":
            features = get_dummies(table, dtype=float)
            features = ((features - features.mean()) / features.std()).fillna(0).to_numpy()
            pooled = linear_model.LogisticRegression().fit(features[:rows], known)
            self.references["pooled"] = self.measure_loss(pooled.predict_proba(features[rows:])[:, 1])

    def measure_loss(self, predicted: Array) -> float:
        return float((metrics.log_loss if self.truth.dtype == bool else metrics.root_mean_squared_error)(self.truth, predicted))

    def measure(self, predictions: DataFrame) -> dict[str, float]:
        has_classes = self.truth.dtype == bool
        predicted = predictions["P(yes)" if has_classes else "prediction"].to_numpy(float)
        loss = self.measure_loss(predicted)
        return self.references | {
            "loss": loss, "total": predicted.sum() / self.truth.sum(), "lowest": predicted.min(),
            "score": metrics.roc_auc_score(self.truth, predicted) if has_classes else loss,
        }
