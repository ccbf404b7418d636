"""The tasks of `fedactors bench private-models`: four sites with unlike labels, and fresh rows."""

from pathlib import Path
from typing import Any

import auto_tasks
import hospital_tables
import numpy
import pandas
import tasks

SITES = 4

Array = Any

# A task's first random seed tries all twelve settings of the reference, and its other seeds use the best one.
chosen: dict[tuple[str, str, float], list[Any]] = {}


class PrivateTable:
    def __init__(self, folder: Path, task: dict[str, Any], seed: int) -> None:
        self.name, source, self.rows, self.seed = task["name"], task["source"], task["rows"], seed
        if self.name == "pollution":
            table = pandas.read_csv(source).drop(columns="No").rename(columns={"pm2.5": tasks.LABEL}).dropna()
        else:
            table = auto_tasks.read_table(self.name, source).drop(columns="site", errors="ignore")
        every = table.sample(frac=1, random_state=seed)[:self.rows + tasks.FRESH_ROWS]
        sites = tasks.skewed("", every[:self.rows], SITES, numpy.random.default_rng(seed))
        for site in range(SITES):
            every[:self.rows][sites == site].to_csv(folder / f"s{site}.csv", index=False)
        every[self.rows:].to_csv(folder / "fresh.csv", index=False)
        hospital_tables.write_coded(folder, every[:self.rows], task["isRegression"], seed)

        # The reference gets exact scales for free.
        self.classes = [] if task["isRegression"] else sorted(set(every.outcome))
        self.labels = every.outcome.map(self.classes.index).to_numpy() if self.classes else every.outcome.to_numpy(float)
        features = pandas.get_dummies(every.drop(columns=tasks.LABEL))
        numbers = features.select_dtypes("number")
        scaled = ((numbers - numbers.mean()) / numbers.std()).clip(-5, 5).fillna(0)
        self.features = pandas.concat([scaled, features.select_dtypes("bool")], axis=1).to_numpy(float)

    def score(self, predictions: pandas.DataFrame, family: str | None = None, epsilon: float = 0) -> dict[str, Any]:
        """Without a family, no reference is trained. Otherwise the fresh rows choose the best one, which favours it."""
        known = self.labels[:self.rows]
        constant = numpy.tile(numpy.bincount(known) / len(known), (len(predictions), 1)) if self.classes else known.mean()
        ours = predictions[[f"P({name})" for name in self.classes] or "prediction"].to_numpy(float)
        scores: dict[str, Any] = {"ours": self.measure(ours), "constant": self.measure(constant)}
        if family:
            import private_references as references

            mean, deviation = (0, 1) if self.classes else (known.mean(), known.std())
            train = (self.features[:self.rows], known if self.classes else (known - mean) / deviation)
            settings = chosen.get((self.name, family, epsilon), references.TABLE_SETTINGS)
            models = references.predict(family, train, self.features[self.rows:], epsilon, SITES, settings, self.seed)
            losses = [self.measure(mean + deviation * predicted) for predicted in models]
            chosen[self.name, family, epsilon], scores["pooled"] = [settings[int(numpy.argmin(losses))]], min(losses)
        return scores

    def measure(self, predicted: Array) -> float:
        truth = self.labels[self.rows:]
        if self.classes:
            return float(-numpy.log(predicted[numpy.arange(len(truth)), truth].clip(1e-15)).mean())
        return float(numpy.sqrt(((predicted - truth) ** 2).mean()))


class PrivateImages:
    def __init__(self, folder: Path, task: dict[str, Any], seed: int) -> None:
        from PIL import Image

        pixels, classes = tasks.read_fashion(task["source"])
        random, self.seed = numpy.random.default_rng(seed), seed
        train, fresh = numpy.split(random.permutation(len(classes))[:task["rows"] + tasks.FRESH_ROWS], [task["rows"]])
        sites = tasks.skewed("", pandas.DataFrame({tasks.LABEL: classes[train]}), SITES, random)
        for name, part in {"fresh": fresh, **{f"s{site}": train[sites == site] for site in range(SITES)}}.items():
            for image in part:
                place = folder / name / f"c{classes[image]}"
                place.mkdir(parents=True, exist_ok=True)
                Image.fromarray(pixels[image]).save(place / f"{image}.png")
        scaled = (pixels[:, None] / 255 - 0.29) / 0.35
        self.train, self.fresh = (scaled[train], classes[train].astype(int)), (scaled[fresh], classes[fresh])

    def score(self, predictions: pandas.DataFrame, family: str, epsilon: float) -> dict[str, Any]:
        import private_references as references

        settings = chosen.get(("images", family, epsilon), references.IMAGE_SETTINGS)
        models = references.predict(family, self.train, self.fresh[0], epsilon, SITES, settings, self.seed)
        pooled = [100 * (predicted.argmax(1) == self.fresh[1]).mean() for predicted in models]
        best = settings[int(numpy.argmax(pooled))]
        chosen["images", family, epsilon] = [best]
        is_right = predictions.prediction == [Path(file).parent.name for file in predictions.iloc[:, 0]]
        return {"ours": 100 * is_right.mean(), "pooled": max(pooled), "reference": f"{best}"}
