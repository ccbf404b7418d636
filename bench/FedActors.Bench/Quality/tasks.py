"""The data of `fedactors bench quality`: made-up and published tables, their division among sites, and images."""

import gzip
from pathlib import Path
from typing import Any

import numpy
import pandas
from numpy.random import Generator
from pandas import DataFrame

Array = Any
LABEL = "outcome"
FRESH_ROWS = 10_000


def draw(random: Generator, log_odds: Array) -> Array:
    return numpy.where(random.logistic(size=len(log_odds)) < log_odds, "yes", "no")


def patients(random: Generator, rows: int) -> DataFrame:
    """Three in ten have a complication. Several columns measure one hidden frailty, and one has gaps."""
    frailty = random.normal(size=rows)
    table = DataFrame({
        "age": (64 + 7 * frailty + random.normal(0, 10, rows)).round(),
        "albumin": (40 - 2 * frailty + random.normal(0, 4, rows)).round(1),
        "crp": numpy.exp(1.5 + 0.3 * frailty + random.normal(0, 0.7, rows)).round(1),
        "drugs": random.poisson(numpy.exp(1 + 0.25 * frailty)),
        "pulse": random.normal(76, 12, rows).round(),
        "height": random.normal(171, 9, rows).round(),
        "glucose": numpy.where(random.random(rows) < 0.08, numpy.nan, random.gamma(20, 0.3, rows).round(1)),
        "smoker": random.choice(["never", "former", "current"], rows, p=[0.5, 0.3, 0.2]),
        "admission": random.choice(["planned", "urgent"], rows),
    })
    risk = frailty + 0.6 * (table.smoker == "current") + 0.7 * (table.admission == "urgent")
    return table.assign(outcome=draw(random, risk - 1.5))


def fraud(random: Generator, rows: int) -> DataFrame:
    """About one order in a hundred is fraudulent."""
    table = DataFrame({
        "total": numpy.exp(random.normal(4, 0.9, rows)).round(2),
        "items": 1 + random.poisson(1.5, rows),
        "tenure": random.exponential(30, rows).round(1),
        "attempts": random.geometric(0.7, rows),
        "trust": random.normal(50, 10, rows).round(1),
        "delivery": random.choice(["home", "locker", "express"], rows, p=[0.7, 0.2, 0.1]),
        "device": random.choice(["known", "new"], rows, p=[0.8, 0.2]),
    })
    risk = 0.6 * numpy.log(table.total) - 0.02 * table.tenure + 0.4 * table.attempts - 0.1 * table.trust
    return table.assign(outcome=draw(random, risk + 1.4 * (table.device == "new") + (table.delivery == "express") - 3.4))


def houses(random: Generator, rows: int) -> DataFrame:
    """The price is the floor space times a rate, so a linear model is good but not exact."""
    space = 30 + random.gamma(5, 17, rows)
    table = DataFrame({
        "space": space.round(),
        "baths": 1 + random.binomial(3, space / (space + 300)),
        "age": random.triangular(0, 20, 110, rows).round(),
        "commute": random.uniform(5, 60, rows).round(),
        "heating": random.choice(["gas", "oil", "pump"], rows),
        "garage": random.choice(["yes", "no"], rows),
    })
    rate = 4600 - 22 * table.commute - 7 * table.age + 350 * (table.heating == "pump")
    return table.assign(outcome=((space * rate + 20_000 * (table.garage == "yes")) * random.normal(1, 0.12, rows)).round(-2))


def published(task: str, file: str) -> DataFrame:
    if task == "adult":
        names = "age employer weight school years marriage job role race sex gain loss hours country".split()
        table = pandas.read_csv(file, names=[*names, LABEL], skipinitialspace=True, na_values="?")
        return table.assign(outcome=numpy.where(table.outcome == ">50K", "yes", "no"))
    label = {"heart": "disease", "spam": "spam", "satellite": "soil", "diamonds": "price"}[task]
    table = pandas.read_csv(file).drop(columns=["set", "fold", "flamby_set"], errors="ignore").rename(columns={label: LABEL})
    return table.assign(outcome=table.outcome.map({0: "no", 1: "yes"})) if task in ("heart", "spam") else table


def skewed(task: str, table: DataFrame, sites: int, random: Generator) -> Array:
    if task == "heart":
        return pandas.factorize(table.site, sort=True)[0]
    rank = pandas.factorize(table.outcome, sort=True)[0]
    if task == "satellite":
        return random.permutation(rank.max() + 1)[rank] % sites
    by_outcome = rank.argsort(kind="stable").argsort() * sites // len(table)
    # For the patients, this gives class shares of about 80, 5 and 5 %.
    is_mixed = random.random(len(table)) < (0 if task == "spam" else 0.17)
    return numpy.where(is_mixed, random.integers(sites, size=len(table)), by_outcome)


def write_table(folder: Path, task: str, file: str, rows: int, sites: int, seed: int,
                fresh_rows: int = FRESH_ROWS) -> tuple[DataFrame, DataFrame]:
    """Writes the same rows once for each split, the files of the IID sites, and fresh rows. Returns the rows and fresh rows."""
    random = numpy.random.default_rng(seed)
    makers = {"patients": patients, "clinics": patients, "fraud": fraud, "houses": houses}
    every = makers[task](random, rows + fresh_rows) if task in makers else published(task, file).sample(frac=1, random_state=seed)
    order = random.permutation(rows)
    splits = {
        "iid": order % sites,
        "skewed": skewed(task, every[:rows], sites, random),
        "dominant": numpy.where(order < 0.9 * rows, 0, 1 + order % (sites - 1)),
    }
    every = every.drop(columns="site", errors="ignore").reset_index(drop=True)
    table, fresh = every[:rows], every[rows:rows + fresh_rows]
    for name, numbers in splits.items():
        table.assign(site=[f"s{number}" for number in numbers]).to_csv(folder / f"{name}.csv", index=False)
    for site in range(sites):
        table[splits["iid"] == site].to_csv(folder / f"s{site}.csv", index=False)
    fresh.to_csv(folder / "fresh.csv", index=False)
    return table, fresh


def read_fashion(source: str) -> tuple[Array, Array]:
    def read(name: str, header: int) -> Array:
        plain = Path(source, f"train-{name}-ubyte")
        content = plain.read_bytes() if plain.exists() else gzip.decompress(plain.with_suffix(".gz").read_bytes())
        return numpy.frombuffer(content[header:], numpy.uint8)

    return read("images-idx3", 16).reshape(-1, 28, 28), read("labels-idx1", 8)


def write_images(folder: Path, source: str, rows: int, seed: int) -> list[tuple[Array, Array]]:
    """Writes folders of training, test and fresh images. Returns the pixels and classes of the training and the fresh ones."""
    from PIL import Image

    random = numpy.random.default_rng(seed)
    # Sites get consecutive classes, so the numbering decides which classes meet.
    pixels, classes = read_fashion(source)
    classes = random.permutation(10)[classes]
    by_class = numpy.array([random.permutation(numpy.flatnonzero(classes == each))[:3 * rows // 10] for each in range(10)])
    test, train, fresh = (part.ravel() for part in numpy.hsplit(by_class, [rows // 100, rows // 10]))
    for_init = {f"s{site}": train[site::3] for site in range(3)}
    for name, part in {"images/test": test, "images/train": train, "fresh": fresh, **for_init}.items():
        for image in part:
            place = folder / name / f"c{classes[image]}"
            place.mkdir(parents=True, exist_ok=True)
            Image.fromarray(pixels[image]).save(place / f"{image}.png")
    return [(pixels[part, None] / 255, classes[part]) for part in (train, fresh)]
