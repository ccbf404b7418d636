"""The tables of `fedactors bench drawn-tables`. The random seed draws a shape's columns and effects, and then its rows."""

from typing import Any

import numpy
import tasks
from numpy.random import Generator
from pandas import DataFrame

Array = Any
VISITS = 4


def draw_columns(shape: str, people: int, random: Generator) -> tuple[DataFrame, Array]:
    """Returns the features, and the risk that they explain."""
    columns: dict[str, Array] = {}
    risk = numpy.zeros(people)
    for name in ["ward", "diet", "region"][:random.integers(2, 4)]:
        levels = random.integers(2, 6)
        level = random.choice(levels, people, p=random.dirichlet(numpy.full(levels, 8)))
        columns[name] = numpy.array(["amber", "blue", "coral", "green", "violet"])[level]
        risk += random.normal(0, 0.7, levels)[level]
    if shape == "categories":
        return DataFrame(columns), risk
    numbers = random.normal(size=(random.integers(3, 8), people))
    for at, values in enumerate(numbers):
        curve = numpy.sin(2 * values) + abs(values) if shape == "curves" else values
        risk += random.normal(0, 1 / (1 + at)) * curve
        cells = numpy.exp(5 + 1.5 * values) if shape == "skewed" else 50 + 10 * values
        columns[f"x{at}"] = numpy.where(random.random(people) < 0.1 * (at == 2), numpy.nan, cells.round(1))
    if shape == "interactions":
        risk += 2 * numbers[0] * numbers[1]
    for at in range(12 if shape == "sparse" else 0):
        columns[f"flag{at}"] = random.binomial(1, random.uniform(0.005, 0.05), people)
        risk += random.normal(0, 2) * columns[f"flag{at}"]
    return DataFrame(columns), risk


def draw_outcome(shape: str, table: DataFrame, risk: Array, random: Generator) -> Array:
    noise = random.normal(size=len(risk))
    if shape == "peaks":
        return (numpy.where(table.ward == "amber", 9000, 200) * numpy.exp(0.1 * risk + 0.2 * noise)).round()
    if shape == "tail":
        return numpy.exp(7 + 0.4 * risk + 0.7 * noise).round()
    if shape == "curves":
        return (risk + noise).round(2)
    if shape == "classes":
        return numpy.array(["low", "middle", "high"])[numpy.digitize(risk + noise, [-0.7, 0.9])]
    return tasks.draw(random, risk - 4 * (shape == "rare"))


def create(shape: str, rows: int, seed: int) -> tuple[DataFrame, DataFrame]:
    """Returns the rows of three sites, which differ in size and risk, and fresh rows of other people."""
    random = numpy.random.default_rng(seed)
    people = rows // VISITS if shape == "visits" else rows
    table, risk = draw_columns(shape, people + tasks.FRESH_ROWS, random)
    risk -= risk.mean()
    order = risk + random.normal(0, 3, len(risk))
    table["site"] = [f"s{site}" for site in numpy.digitize(order, numpy.quantile(order, [0.5, 0.8]))]
    if shape == "visits":
        person = numpy.append(numpy.arange(rows) % people, numpy.arange(people, len(table)))
        table = table.iloc[person].reset_index(drop=True).assign(person=[f"p{each}" for each in person])
        table["x0"] = (table.x0 + random.normal(0, 2, len(table))).round(1)
        risk = (risk + random.normal(size=len(risk)))[person]
    table["outcome"] = draw_outcome(shape, table, risk, random)
    return table[:rows], table[rows:].drop(columns="site")
