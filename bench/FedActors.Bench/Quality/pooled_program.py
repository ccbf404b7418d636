"""What a data scientist would run with all the rows: reads the sites' files, trains, and writes predictions for fresh rows."""

import sys
from pathlib import Path
from typing import Any

import pandas
from sklearn.ensemble import HistGradientBoostingClassifier
from sklearn.impute import SimpleImputer
from sklearn.linear_model import LogisticRegression
from sklearn.neural_network import MLPClassifier
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import StandardScaler


def create_model(family: str) -> Any:
    if family == "trees":
        return HistGradientBoostingClassifier(early_stopping=True, random_state=1)
    if family == "mlp":
        return MLPClassifier((200, 200), early_stopping=True, random_state=1)
    return LogisticRegression()


def main(folder: Path, family: str) -> None:
    rows = pandas.concat(map(pandas.read_csv, sorted(folder.glob("s[0-9].csv"))))
    labels = rows.pop("outcome")
    features = pandas.get_dummies(rows)
    model = make_pipeline(SimpleImputer(), StandardScaler(), create_model(family)).fit(features, labels)
    print("trained", flush=True)
    fresh = pandas.get_dummies(pandas.read_csv(folder / "fresh.csv")).reindex(columns=features.columns, fill_value=0)
    names = [f"P({name})" for name in model.classes_]
    pandas.DataFrame(model.predict_proba(fresh), columns=names).to_csv(folder / "pooled.csv", index=False)


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2])
