"""The public series of `fedactors bench forecasts`. Each reader returns one column for each series, indexed by time."""

from collections.abc import Callable
from pathlib import Path

import pandas
from pandas import DataFrame, Series

BED_COUNTS = ["hospitalized_with_symptoms", "intensive_care", "home_insulation", "new_positives", "resigned_healed"]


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


def add_times(rows: Series | DataFrame, first: str, step: str) -> Series | DataFrame:
    return rows.set_axis(pandas.date_range(first, periods=len(rows), freq=step))


def cut_in_three(values: Series, **apart: int) -> DataFrame:
    """Makes three series of one, from periods that lie some weeks or years apart."""
    return DataFrame({f"period {part}": values.shift(part, freq=pandas.DateOffset(**apart)) for part in range(3)}).dropna()


def read_housing(table: DataFrame) -> DataFrame:
    return spread(table, pandas.to_datetime(table[["year", "month"]].assign(day=1)), "city", "sales")


def read_mortality(table: DataFrame) -> DataFrame:
    table = table[(table.Sex != "Both") & (table.Age != "Total")]
    return spread(table.assign(group=table.Sex + table.Age), read_weeks(table.Week), "group", "Deaths")[:"2019"]


def read_flights(table: DataFrame) -> DataFrame:
    return spread(table[table.Class == "Economy"], read_weeks(table.Week), "Airports", "Passengers")["1990-03":]


def read_casualties(table: DataFrame) -> DataFrame:
    return add_times(table[["drivers", "front", "rear"]], "1969", "MS")[:"1982"]


def read_farms(table: DataFrame) -> DataFrame:
    return spread(table, pandas.to_datetime(table[["year"]].assign(month=table.mo, day=1)), "site", "max")


def read_rates(table: DataFrame) -> DataFrame:
    return table[["dm", "bp", "cd", "dy", "sf"]].set_axis(pandas.to_datetime(table.date.astype(str), format="%y%m%d"))


def read_beds(table: DataFrame, count: str = "total_hospitalized") -> DataFrame:
    return spread(table, pandas.to_datetime(table.data.str[:10]), "denominazione_region", count)


def read_wards(table: DataFrame) -> DataFrame:
    table = table[~table.bed_type.str.endswith("Surge")]
    return spread(table.assign(group=table.bed_type + table.status), pandas.to_datetime(table.date), "group", "count")


def read_measles(table: DataFrame) -> DataFrame:
    table = table[(table.disease == "Measles") & (table.weeks_reporting > 0)]
    return spread(table, read_years(table.year), "state", "count")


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
    "taylor": lambda table: cut_in_three(add_times(table.x, "2000-06-05", "30min").resample("h").mean(), weeks=4),
    "ambientNOxCH": lambda table: table.iloc[:, 2:].set_axis(pandas.to_datetime(table.date)),
    "EuStockMarkets": lambda table: add_times(table.iloc[:, 1:], "1991-07-01", "B"),
    "us_gasoline": lambda table: cut_in_three(table.Barrels.set_axis(read_weeks(table.Week)), weeks=313),
    "minnesota.barley.weather": read_farms,
    "PeaceBridge2003": lambda table: cut_in_three(add_times(table.Traffic, "2003", "MS"), years=4),
    "h02": lambda table: cut_in_three(add_times(table.value, "1991-07", "MS"), years=5),
    "drinks": lambda table: cut_in_three(add_times(table.iloc[:, 2], "1992", "MS"), years=6),
    "USgas_ts": lambda table: cut_in_three(add_times(table.value, "2000", "MS"), years=6),
    "aus_outbound": lambda table: spread(table, read_months(table.Month), "Country", "Count"),
    "nsw_offences": lambda table: spread(table, read_months(table.Month), "Type", "Count")[:"2019"],
    "aus_migration": lambda table: spread(table, read_quarters(table.Quarter), "State", "NOM"),
    "aus_tobacco": lambda table: spread(table, read_quarters(table.Quarter), "State", "Expenditure")[:"2019"],
    "aus_fertility": lambda table: spread(table, read_years(table.Year), "Region", "Rate"),
    "beds": read_beds,
    "CholeraDeaths1849": lambda table: spread(table, pandas.to_datetime(table.date), "cause_of_death", "deaths"),
    "covid19sf_hospital_df": read_wards,
    "covid19sf_tests_df": lambda table: table[["tests", "pos", "pct"]].set_axis(pandas.to_datetime(table.iloc[:, 1])),
    "colmozzie_tbl_df": lambda table: cut_in_three(add_times(table.Cases, "2008-12-29", "W-MON"), weeks=52),
    "melb_walkers": lambda table: cut_in_three(table.Count.set_axis(pandas.to_datetime(table.Date)), weeks=52),
    "us_contagious_diseases": read_measles,
    "sunspots": lambda table: cut_in_three(add_times(table.value, "1749", "MS"), years=47),
}


def read(source: Path) -> tuple[DataFrame, dict[str, DataFrame]]:
    """Returns the series of a file or a folder, and each further column of theirs in the same form."""
    table = pandas.concat(map(pandas.read_csv, sorted(source.glob("*.csv")) if source.is_dir() else [source]))
    others = {count: read_beds(table, count) for count in BED_COUNTS if count in table}
    return READERS[source.stem](table).sort_index(), others


def select(table: DataFrame, times: int, series_max: int) -> DataFrame:
    """Returns the last times of a few evenly chosen series that vary and are nearly complete."""
    table = table.sort_index().tail(times)
    table = table.loc[:, (table.notna().mean() > 0.98) & (table.std() > 0)]
    return table.iloc[:, ::max(1, table.shape[1] // series_max)].iloc[:, :series_max]
