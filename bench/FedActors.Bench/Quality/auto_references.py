"""The reference of `fedactors bench quality-auto`: LightGBM or a linear pipeline, whichever is better on validation rows."""

from collections.abc import Callable
from typing import Any

import lightgbm
import numpy
import pandas
from pandas import DataFrame
from scipy import sparse
from sklearn.feature_extraction.text import TfidfVectorizer
from sklearn.linear_model import LogisticRegression, PoissonRegressor, Ridge
from sklearn.metrics import log_loss, mean_poisson_deviance, root_mean_squared_error
from sklearn.preprocessing import SplineTransformer

Array = Any


def measure(loss: str, truth: Array, predicted: Array) -> float:
    if loss == "log loss":
        return float(log_loss(truth, predicted, labels=range(predicted.shape[1])))
    if loss == "deviance":
        return float(mean_poisson_deviance(truth, numpy.clip(predicted, 0.01, None)))
    return float(root_mean_squared_error(truth, predicted))


def add_past(table: DataFrame, horizon: pandas.Timedelta, step: pandas.Timedelta) -> DataFrame:
    """Replaces each series' readings by their lags and windows at the forecast's origin, and adds the label's seasons."""
    parts = []
    ahead = horizon // step
    seasons = [24, 168] if step < pandas.Timedelta("1D") else [7]
    for _, rows in table.groupby("unit"):
        grid = rows.drop(columns="unit").set_index("time").asfreq(step)
        known = grid.ffill().shift(ahead)
        past = {f"{column} {lag}": known[column].shift(lag) for column in grid for lag in range(4 if column == "outcome" else 2)}
        for season in seasons:
            first = -(-ahead // season) * season
            repeats = pandas.concat([grid.outcome.shift(first + back * season) for back in range(4)], axis=1)
            past[f"season {season}"] = repeats.iloc[:, 0].fillna(known.outcome)
            past[f"seasons {season}"] = repeats.mean(axis=1)
            past[f"mean {season}"] = known.outcome.rolling(season, min_periods=1).mean()
        parts.append(DataFrame(past).loc[rows.time].reset_index().set_index(rows.index))
    return pandas.concat(parts).loc[table.index]


def add_calendar(table: DataFrame) -> DataFrame:
    for column in table.select_dtypes("datetime"):
        times = table[column].dt
        table = table.assign(hour=times.hour.astype(str), weekday=times.dayofweek.astype(str), clock=times.hour)
        if column != "time":
            table = table.assign(month=times.month, days=(table[column] - table[column].min()).dt.days)
        table = table.drop(columns=column)
    return table


def encode(table: DataFrame, train: Array, has_splines: bool) -> Any:
    parts = [sparse.csr_matrix((len(table), 0))]
    for name, cells in table.items():
        if name == "text":
            words = TfidfVectorizer(ngram_range=(1, 2), min_df=2, sublinear_tf=True).fit(cells.iloc[train])
            parts.append(words.transform(cells))
        elif not pandas.api.types.is_numeric_dtype(cells):
            parts.append(sparse.csr_matrix(pandas.get_dummies(cells, dummy_na=True).to_numpy(float)))
        else:
            known = cells.iloc[train].dropna()
            scaled = ((cells.fillna(known.median()) - known.mean()) / (known.std() or 1)).to_numpy()[:, None]
            parts += [sparse.csr_matrix(scaled), sparse.csr_matrix(cells.isna().to_numpy(float)[:, None])]
            knots = numpy.unique(numpy.quantile(scaled[train], numpy.linspace(0, 1, 6)))
            if has_splines and len(knots) > 2:
                parts.append(SplineTransformer(knots=knots[:, None], sparse_output=True).fit(scaled[train]).transform(scaled))
    return sparse.hstack(parts, format="csr")


def predict(table: DataFrame, labels: Array, rows: int, check: Array, loss: str, seed: int) -> tuple[Array, str]:
    """Chooses a model on the rows `check`, fits it again to the first `rows`, and returns its predictions for the others."""
    train, fresh = numpy.arange(rows), numpy.arange(rows, len(table))
    fit = numpy.setdiff1d(train, check)
    table = add_calendar(table)
    candidates: dict[str, tuple[Any, Callable[[], Any]]] = {}
    for has_splines in (False, True)[:1 + (table.shape[1] > 1)]:
        features = encode(table, train, has_splines)
        for strength in (0.003, 0.03, 0.3, 3, 30):
            candidates[f"{'splines' if has_splines else 'linear'} {strength}"] = (features, create_linear(loss, strength, rows))

    def apply(model: Any, features: Any) -> Array:
        return model.predict_proba(features) if loss == "log loss" else model.predict(features)

    scores = {name: measure(loss, labels[check], apply(create().fit(features[fit], labels[fit]), features[check]))
              for name, (features, create) in candidates.items()}

    words = table.columns.intersection(["text"])
    plain = table.drop(columns=words).astype(dict.fromkeys(table.drop(columns=words).select_dtypes(exclude="number"), "category"))
    features = plain.set_axis([f"c{at}" for at in range(plain.shape[1])], axis=1) if words.empty else encode(table, train, False)
    take = features.iloc if words.empty else features
    trees = create_trees(loss, 3000, seed)().fit(
        take[fit], labels[fit], eval_set=[(take[check], labels[check])], callbacks=[lightgbm.early_stopping(40, verbose=False)])
    scores["LightGBM"] = measure(loss, labels[check], apply(trees, take[check]))
    candidates["LightGBM"] = (take, create_trees(loss, trees.best_iteration_, seed))

    best = min(scores, key=lambda name: scores[name])
    features, create = candidates[best]
    return apply(create().fit(features[train], labels[train]), features[fresh]), best


def create_linear(loss: str, strength: float, rows: int) -> Callable[[], Any]:
    if loss == "log loss":
        return lambda: LogisticRegression(C=1 / strength, max_iter=500)
    return lambda: PoissonRegressor(alpha=strength / rows, max_iter=500) if loss == "deviance" else Ridge(strength)


def create_trees(loss: str, count: int, seed: int) -> Callable[[], Any]:
    options: dict[str, Any] = {"n_estimators": count, "learning_rate": 0.05, "n_jobs": 1, "verbose": -1, "random_state": seed}
    if loss == "log loss":
        return lambda: lightgbm.LGBMClassifier(**options)
    return lambda: lightgbm.LGBMRegressor(objective="poisson" if loss == "deviance" else "regression", **options)
