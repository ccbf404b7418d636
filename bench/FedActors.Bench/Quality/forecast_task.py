"""A set-up of `fedactors bench forecasts`: its files, and its scores beside statsmodels' ETS at rolling origins."""

import tempfile
import warnings
from pathlib import Path
from typing import Any

import forecast_tables
import joblib
import numpy
import pandas
from pandas import DataFrame, Series

Array = Any
ORIGINS, SITES = 6, 3

# The peer takes most of the time, and its forecasts depend only on their arguments.
CACHE = joblib.Memory(Path(tempfile.gettempdir()) / "fedactors-ets", verbose=0)


def forecast_ets(values: Array, season: int, steps: int) -> Array:
    """Chooses the trend and the season by AICc. A long season starts from a decomposition, which is not optimised."""
    from statsmodels.tsa.exponential_smoothing.ets import ETSModel

    form, unit = "mul" if values.min() > 0 else "add", numpy.abs(values).mean()
    seasons = [None, form] if season > 1 and len(values) >= 2 * season else [None]
    with warnings.catch_warnings(action="ignore"):
        fits = [
            ETSModel(values / unit, error=form, trend=trend, damped_trend=bool(trend), seasonal=seasonal, seasonal_periods=season,
                     initialization_method="heuristic" if season > 12 else "estimated").fit(disp=False)
            for trend in (None, "add") for seasonal in seasons]
        return unit * min(fits, key=lambda fit: fit.aicc).forecast(steps)


def repeat_season(past: Series, times: Array, length: pandas.DateOffset) -> list[float]:
    values = []
    for time in times:
        while time > past.index[-1]:
            time -= length
        values.append(past.get(time, past.iloc[-1]))
    return values


class ForecastTask:
    """The model is trained once, on the rows before the first origin. Each origin's history is predicted as a further series."""

    def __init__(self, folder: Path, task: dict[str, Any]) -> None:
        self.season, source, rows = task["season"], Path(task["source"]), task["rows"]
        amount, unit = task["horizon"].split()
        horizon = pandas.DateOffset(**{unit: int(amount)})
        table, others = forecast_tables.read(source)
        if task["hasTotals"]:
            others["total"] = table.cumsum()
        later = (ORIGINS - 1) * task["originsApart"] + (table.index > table.index[-1] - horizon).sum()
        if task["trainedUntil"]:
            table = table.head((table.index <= task["trainedUntil"]).sum() + later)
        table = forecast_tables.select(table, rows + later, task["seriesMax"])
        self.length = pandas.DateOffset(**{"hours": {"weeks": 1}, "days": {"weeks": 1}, "weeks": {"weeks": 52}}.get(
            unit, {"years": 1}))
        self.cases: dict[str, tuple[Series, Series, float]] = {}
        sites, fresh = [], []
        for place, (name, values) in enumerate(table.items()):
            known = values.iloc[:rows].dropna()
            columns = {column: cells[name] for column, cells in others.items()}
            sites.append(self.tabulate(f"series {name}", known, **columns).assign(site=f"s{place % SITES}"))
            for origin in table.index[rows - 1::task["originsApart"]][:ORIGINS]:
                past = values[:origin].dropna()
                future = values[past.index[-1]:past.index[-1] + horizon].iloc[1:].dropna()
                self.cases[f"{name} at {origin}"] = past, future, (known.diff() ** 2).mean() ** 0.5
                fresh.append(self.tabulate(f"{name} at {origin}", past, **columns))
        pandas.concat(sites).to_csv(folder / "sites.csv", index=False)
        pandas.concat(fresh).to_csv(folder / "fresh.csv", index=False)

    @staticmethod
    def tabulate(name: str, values: Series, **others: Series) -> DataFrame:
        cells = {column: other[values.index].to_numpy() for column, other in others.items()}
        return DataFrame({"unit": name, "time": values.index, "outcome": values.to_numpy(), **cells})

    def forecast_peers(self) -> DataFrame:
        return pandas.concat(
            self.tabulate(key, future).assign(
                step=range(len(future)), scale=scale, value=past.iloc[-1], season=repeat_season(past, future.index, self.length),
                ets=CACHE.cache(forecast_ets)(past.to_numpy(float), self.season, len(future)))
            for key, (past, future, scale) in self.cases.items())

    def measure(self, predictions: DataFrame) -> dict[str, float]:
        """A missing forecast gives NaN, which ends the benchmark."""
        predictions = predictions.assign(time=pandas.to_datetime(predictions.time)).drop(columns="outcome", errors="ignore")
        rows = self.forecast_peers().merge(predictions, on=["unit", "time"], how="left")
        squares = rows[["prediction", "ets", "value", "season"]].sub(rows.outcome, axis=0).div(rows.scale, axis=0) ** 2
        every, first = squares.mean(skipna=False) ** 0.5, squares[rows.step == 0].mean() ** 0.5
        scores = {"all": every.prediction / every.ets, "first": first.prediction / first.ets,
                  "naive": every.prediction / min(every.value, every.season),
                  "best": every.prediction / min(every.value, every.season, every.ets)}
        for level in 80, 95:
            scores[f"within {level}"] = 100 * rows.outcome.between(rows[f"lower{level}"], rows[f"upper{level}"]).mean()
        return scores
