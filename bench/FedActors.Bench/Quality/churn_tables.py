"""Real tables for the benchmarks of changing sites and distant links. The last site is the one that differs most."""
from pathlib import Path
from typing import Any

import auto_tasks
import numpy
import pandas
from numpy.random import Generator
from pandas import DataFrame

SERIES = 20


def cut_series(name: str, source: str, rows: int, random: Generator) -> DataFrame:
    """Cuts one sensor of an office into periods, each of which counts as the series of another room."""
    values = pandas.read_csv(source)[name].to_numpy()
    length, room = rows // SERIES, len(values) // SERIES
    times = pandas.date_range("2015-02-04 17:51", periods=len(values), freq="min")
    starts = [series * room + random.integers(room - length + 1) for series in range(SERIES)]
    periods = [DataFrame({"time": times[at:at + length], "unit": f"u{at}", "outcome": values[at:at + length]}) for at in starts]
    return pandas.concat(periods, ignore_index=True)


def rank_rows(table: DataFrame, division: str, random: Generator) -> Any:
    """Returns the key by which the rows are sorted before they are divided among the sites."""
    if "unit" in table:
        levels = table.groupby("unit").outcome
        return levels.transform(lambda _: random.random()) if division == "alike" else levels.transform("mean")
    chance = random.random(len(table))
    if division == "features":
        return table.age + chance
    if division == "labels":
        # The last of five sites gets half of the positive rows.
        return chance + ((table.outcome == "yes") & (random.random(len(table)) < 0.45))
    return chance


class ChurnTable:
    def __init__(self, folder: Path, task: dict[str, Any], seed: int) -> None:
        random, rows = numpy.random.default_rng(seed), task["rows"]
        if task["horizon"]:
            self.asked = cut_series(task["name"], task["source"], rows, random)
            self.is_fresh = (self.asked.groupby("unit").time.rank(pct=True) > 0.8).to_numpy()
            table = self.asked[~self.is_fresh]
        else:
            every = auto_tasks.read_table(task["name"], task["source"]).sample(frac=1, random_state=seed)
            table, self.asked = every[:rows], every[rows:rows + task["freshRows"]]
            self.is_fresh = numpy.full(len(self.asked), True)
        order = numpy.argsort(numpy.asarray(rank_rows(table, task["division"], random)), kind="stable")
        for site, own in enumerate(numpy.array_split(order, task["sites"])):
            table.iloc[numpy.sort(own)].to_csv(folder / f"s{site}.csv", index=False)
        self.asked.to_csv(folder / "fresh.csv", index=False)

    def score(self, predictions: DataFrame) -> dict[str, float]:
        from sklearn import metrics

        truth, predicted = self.asked.outcome[self.is_fresh], predictions[:len(self.asked)][self.is_fresh]
        if "P(yes)" in predicted:
            return {"ours": metrics.log_loss(truth == "yes", predicted["P(yes)"])}
        return {"ours": metrics.root_mean_squared_error(truth, predicted.prediction)}
