"""The public series of `fedactors bench forecasts`. Each reader returns one column for each series, indexed by time."""

from collections.abc import Callable

import pandas
from pandas import DataFrame, Series

SERIES_MAX = 6


def spread(table: DataFrame, time: Series, key: str, value: str) -> DataFrame:
    return table.assign(when=time).pivot_table(index="when", columns=key, values=value, aggfunc="mean")


def read_quarters(cells: Series) -> Series:
    return cells.map(lambda cell: pandas.Period(cell.replace(" ", "")).start_time)


def read_months(cells: Series) -> Series:
    return pandas.to_datetime(cells, format="%Y %b")


def read_weeks(cells: Series) -> Series:
    return pandas.to_datetime(cells + " 1", format="%G W%V %u")


def read_years(cells: Series) -> Series:
    return pandas.to_datetime(cells.astype(str), format="%Y")


def read_hours(cells: Series) -> Series:
    return pandas.to_datetime(cells).dt.tz_localize(None).dt.floor("h")


def cut_in_three(values: Series, weeks: int) -> DataFrame:
    """Makes three series of one, from periods that lie some weeks apart."""
    return DataFrame({f"period {part}": values.shift(freq=pandas.Timedelta(weeks=part * weeks)) for part in range(3)}).dropna()


def read_housing(table: DataFrame) -> DataFrame:
    return spread(table, pandas.to_datetime(table[["year", "month"]].assign(day=1)), "city", "sales")


def read_mortality(table: DataFrame) -> DataFrame:
    table = table[(table.Sex != "Both") & (table.Age != "Total")]
    return spread(table.assign(group=table.Sex + table.Age), read_weeks(table.Week), "group", "Deaths")[:"2019"]


def read_flights(table: DataFrame) -> DataFrame:
    return spread(table[table.Class == "Economy"], read_weeks(table.Week), "Airports", "Passengers")["1990-03":]


def read_casualties(table: DataFrame) -> DataFrame:
    return table[["drivers", "front", "rear"]].set_axis(pandas.date_range("1969", periods=len(table), freq="MS"))[:"1982"]


def read_rates(table: DataFrame) -> DataFrame:
    return table[["dm", "bp", "cd", "dy", "sf"]].set_axis(pandas.to_datetime(table.date.astype(str), format="%y%m%d"))


READERS: dict[str, Callable[[DataFrame], DataFrame]] = {
    "txhousing": read_housing,
    "aus_arrivals": lambda table: spread(table, read_quarters(table.Quarter), "Origin", "Arrivals"),
    "gafa_stock": lambda table: spread(table, pandas.to_datetime(table.Date), "Symbol", "Close"),
    "global_economy": lambda table: spread(table, read_years(table.Year), "Code", "Population"),
    "Chicago": lambda table: table.iloc[:, 2:22].set_axis(pandas.to_datetime(table.date)),
    "weather": lambda table: spread(table, read_hours(table.time_hour), "origin", "temp"),
    "ansett": read_flights,
    "aus_births": lambda table: spread(table, read_months(table.Month), "State", "Births")[:"2018"],
    "Produc": lambda table: spread(table, read_years(table.year), "state", "emp"),
    "tourism": lambda table: spread(table[table.Purpose == "Holiday"], read_quarters(table.Quarter), "State", "Trips"),
    "us_change": lambda table: table.iloc[:, 2:].set_axis(read_quarters(table.Quarter)),
    "vic_elec": lambda table: cut_in_three(table.Demand.groupby(read_hours(table.Time)).mean(), weeks=17),
    "bank_calls": lambda table: cut_in_three(table.Calls.groupby(read_hours(table.DateTime)).sum(), weeks=11),
    "Weather": lambda table: spread(table, pandas.to_datetime(table.date), "city", "avg_temp"),
    "Garch": read_rates,
    "aus_mortality": read_mortality,
    "aus_inbound": lambda table: spread(table, read_months(table.Month), "Country", "Count")[:"2019"],
    "aus_livestock": lambda table: spread(table[table.Animal == "Lambs"], read_months(table.Month), "State", "Count"),
    "economics_long": lambda table: spread(table, pandas.to_datetime(table.date), "variable", "value"),
    "aus_vehicle_sales": lambda table: spread(table, read_months(table.Month), "Type", "Count"),
    "aus_accommodation": lambda table: spread(table, read_quarters(table.Date), "State", "Takings"),
    "Seatbelts": read_casualties,
    "aus_production": lambda table: table.iloc[:, 2:].set_axis(read_quarters(table.Quarter)).dropna(),
    "Cigar": lambda table: spread(table, read_years(table.year + 1900), "state", "sales"),
}


def select(table: DataFrame, times: int) -> DataFrame:
    """Returns the last times of a few evenly chosen series that vary and are nearly complete."""
    table = table.sort_index().tail(times)
    table = table.loc[:, (table.notna().mean() > 0.98) & (table.std() > 0)]
    return table.iloc[:, ::max(1, table.shape[1] // SERIES_MAX)].iloc[:, :SERIES_MAX]
