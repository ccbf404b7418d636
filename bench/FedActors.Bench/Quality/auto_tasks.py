"""The tasks of `fedactors bench quality-auto`. Each returns rows with a column `outcome`; series also have `time` and `unit`."""

import tarfile
from collections.abc import Callable

import numpy
import pandas
import tasks
from numpy.random import Generator
from pandas import DataFrame


def mills(random: Generator, rows: int) -> DataFrame:
    """A mill jams at too little or too much power, and when a worn tool runs hot."""
    table = DataFrame({
        "speed": random.gamma(60, 25, rows).round(),
        "torque": random.normal(42, 9, rows).round(1),
        "wear": random.integers(0, 240, rows),
        "heat": random.normal(60, 8, rows).round(1),
    })
    power = table.speed * table.torque / 9550
    risk = 3.5 * ((power < 4.5) | (power > 9)) + 3 * ((table.wear > 170) & (table.heat > 62))
    return table.assign(outcome=tasks.draw(random, risk - 3))


def roads(random: Generator, rows: int) -> DataFrame:
    """Hourly counts of three roads, which differ in level and in their rush hours."""
    times = pandas.date_range("2025-01-06", periods=rows // 3, freq="h")
    hours, is_workday = times.hour.to_numpy(), times.dayofweek < 5

    def road(name: str, level: float, rush: float) -> DataFrame:
        rushes = numpy.exp(-(hours - rush) ** 2 / 4) + numpy.exp(-(hours - rush - 9) ** 2 / 7)
        drift = numpy.exp(numpy.cumsum(random.normal(0, 0.002, len(times))) + random.normal(0, 0.12, len(times)))
        rate = level * drift * (0.08 + numpy.where(is_workday, rushes, 0.5 * numpy.exp(-(hours - 13) ** 2 / 20)))
        return DataFrame({"time": times, "unit": name, "outcome": random.poisson(rate)})

    return pandas.concat([road("a", 90, 6), road("b", 400, 8), road("c", 1500, 9)])


def read_table(name: str, source: str) -> DataFrame:
    if name == "visits":
        return pandas.read_csv(source).drop(columns="site").rename(columns={"mdvis": "outcome"})
    if name == "credit":
        table = pandas.read_csv(source, sep=" ").rename(columns={"CLASSIFICATION": "outcome"})
        return table.assign(outcome=table.outcome.map({1: "good", 0: "bad"}))
    if name in ("bank", "wine"):
        return pandas.read_csv(source, sep=";").rename(columns={"y": "outcome", "quality": "outcome"})
    if name == "rare":
        table = read_table("bank", source)
        return table[(table.outcome == "no") | (table.index % 6 == 0)]
    if name == "occupancy":
        table = pandas.read_csv(source).drop(columns=["id", "date"])
        return table.assign(outcome=table.pop("Occupancy").map({0: "no", 1: "yes"}))
    if name == "tumours":
        table = pandas.read_csv(source, na_values="?").drop(columns="id")
        return table.assign(outcome=table.pop("class").map({2: "benign", 4: "malignant"}))
    if name == "digits":
        pixels, classes = tasks.read_fashion(source)
        coarse = pixels[:12_000].reshape(-1, 7, 4, 7, 4).mean(axis=(2, 4)).reshape(-1, 49).round()
        return DataFrame(coarse).add_prefix("pixel").assign(outcome=[f"digit {each}" for each in classes[:12_000]])
    if name == "rentals":
        table = pandas.read_csv(source, parse_dates=["datetime"]).drop(columns=["casual", "registered"])
        return table.rename(columns={"count": "outcome"})
    if name == "messages":
        return pandas.read_csv(source, sep="\t", names=["outcome", "text"], quoting=3).drop_duplicates("text")
    if name == "reviews":
        with tarfile.open(source) as archive:
            files = {member.name: archive.extractfile(member) for member in archive if member.name.endswith(".txt")}
            rows = [(path.split("/")[1], " ".join(file.read().decode().split())) for path, file in files.items() if file]
        return DataFrame(rows, columns=["outcome", "text"])
    return tasks.published(name, source).drop(columns="site", errors="ignore")


def read_series(name: str, source: str) -> DataFrame:
    table = pandas.read_csv(source)
    if name == "motorway":
        table = table.assign(time=pandas.to_datetime(table.date_time)).drop_duplicates("time")
        return table[table.time >= "2017"][["time", "traffic_volume"]].rename(columns={"traffic_volume": "outcome"})
    if name == "air":
        time = pandas.to_datetime(table[["year", "month", "day", "hour"]])
        return table[["pm2.5", "DEWP", "TEMP", "PRES", "Iws"]].rename(columns={"pm2.5": "outcome"}).assign(time=time)
    return DataFrame({"time": pandas.to_datetime(table.Date), "outcome": table.Temp})


def cut_series(table: DataFrame, rows: int, random: Generator) -> DataFrame:
    """Gives each of three sites a period of one long series."""
    length, room = rows // 3, len(table) // 3
    starts = [site * room + random.integers(room - length + 1) for site in range(3)]
    return pandas.concat([table.iloc[start:start + length].assign(unit=f"u{start}") for start in starts])


def create(name: str, source: str | None, rows: int, is_series: bool, seed: int) -> tuple[DataFrame, DataFrame]:
    """Returns the sites' rows, with a column `site`, and fresh rows. Fresh rows of a series are its latest fifth."""
    random = numpy.random.default_rng(seed)
    makers: dict[str, Callable[[Generator, int], DataFrame]] = {
        "patients": tasks.patients, "houses": tasks.houses, "mills": mills, "roads": roads}
    if is_series:
        every = cut_series(read_series(name, source), rows, random) if source else makers[name](random, rows)
        every = every.dropna(subset="outcome").reset_index(drop=True)
        is_fresh = every.groupby("unit").time.rank(pct=True) > 0.8
        return every[~is_fresh].assign(site=every.unit), every[is_fresh]
    if source:
        every = read_table(name, source).sample(frac=1, random_state=seed)
    else:
        every = makers[name](random, rows + tasks.FRESH_ROWS)
    every = every.reset_index(drop=True)
    sites = tasks.skewed("", every[:rows], 3, random)
    return every[:rows].assign(site=[f"s{site}" for site in sites]), every[rows:rows + tasks.FRESH_ROWS]
