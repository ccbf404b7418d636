"""Divides a published file among sites. Each keeps the title, heading, footer, encoding and the bytes of its rows."""

import csv
import io
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path
from random import Random
from typing import NamedTuple

import planted
from manifest import Source

SITES = ("north", "south", "west")
TRAINING_ROWS_MAX = 2000
FRESH_ROWS_MAX = 3000
FRESH_TIMES_SHARE = 0.15


class Row(NamedTuple):
    cells: dict[str, str]
    text: str

    def append(self, delimiter: str, cell: str) -> "Row":
        line = self.text.rstrip("\r\n")
        return Row(self.cells, line + delimiter + cell + self.text[len(line):])


class Division(NamedTuple):
    training: dict[str, list[Row]]
    # The files to predict, each with the positions of the rows that training never saw.
    asked: list[tuple[list[Row], list[int]]]


def split_records(text: str, delimiter: str) -> Iterator[tuple[list[str], str]]:
    """Yields each record's cells and its text, which includes the empty lines after it."""
    lines = io.StringIO(text, newline="").readlines()
    reader = csv.reader(lines, delimiter=delimiter)
    ends = [(cells, reader.line_num) for cells in reader]
    starts = [(cells, start) for (cells, _), start in zip(ends, [0] + [end for _, end in ends]) if cells]
    for (cells, start), end in zip(starts, [start for _, start in starts[1:]] + [len(lines)]):
        yield cells, "".join(lines[start:end])


def read_time(source: Source, row: Row) -> datetime:
    text = " ".join(row.cells[column] for column in source.list_columns("time"))
    if source.time_format == "%Y %E":
        # American epidemic weeks start on Sunday. The first one contains 4 January.
        year, week = map(int, text.split())
        fourth = datetime(year, 1, 4)
        return fourth + timedelta(weeks=week - 1, days=-(fourth.isoweekday() % 7))
    if source.time_format in ("%G %V", "%G-W%V"):
        # Some files pair an ISO week with the calendar year, so that a week 53 can carry the following year.
        year, week = int(text[:4]), int(text[5:].lstrip("W"))
        is_of_previous_year = week > datetime(year, 12, 28).isocalendar().week
        return datetime.fromisocalendar(year - is_of_previous_year, week, 1)
    return datetime.strptime(text, source.time_format)


@dataclass
class PublishedFile:
    source: Source
    title: str
    heading: Row
    rows: list[Row]
    footer: str

    @staticmethod
    def read(source: Source, folder: Path) -> "PublishedFile":
        records = list(split_records(source.read_text(folder), source.delimiter))
        first, *_, last = (at for at, (cells, _) in enumerate(records) if any(cells[1:]))
        names = [name.lstrip("\ufeff") or f"c{at + 1}" for at, name in enumerate(records[first][0])]
        line_end = records[first][1][len(records[first][1].rstrip("\r\n")):]
        heading, *rows = (
            Row(dict(zip(names, cells)), text if text[-1] in "\r\n" else text + line_end)
            for cells, text in records[first:last + 1])
        title, footer = ("".join(text for _, text in part) for part in (records[:first], records[last + 1:]))
        return PublishedFile(source, title, heading, rows, footer)

    def divide_table(self) -> Division:
        """Samples whole people. A third of them are fresh, and the others' rows stay in the file's order."""
        people: dict[object, list[int]] = {}
        for at, row in enumerate(self.rows):
            people.setdefault(tuple(row.cells[name] for name in self.source.list_columns("person")) or at, []).append(at)
        random, column = Random(self.source.name), self.source.site_column
        values = Counter(row.cells[column] for row in self.rows).most_common() if column else []
        site_by_value = {value: SITES[rank % len(SITES)] for rank, (value, _) in enumerate(values)}
        sites: dict[int, str] = {}
        fresh: list[int] = []
        for own in random.sample(list(people.values()), len(people)):
            home = random.choices(SITES, weights=(5, 3, 2))[0]
            if len(sites) < min(TRAINING_ROWS_MAX, 2 * len(self.rows) // 3):
                sites |= {at: site_by_value[self.rows[at].cells[column]] if column else home for at in own}
            elif len(fresh) < FRESH_ROWS_MAX:
                fresh += own
        training = {site: [self.rows[at] for at in sorted(sites) if sites[at] == site] for site in SITES}
        return Division(training, [([self.rows[at] for at in sorted(fresh)], list(range(len(fresh))))])

    def divide_series(self) -> Division:
        """Keeps each site's latest times out of training. The site then predicts them from its whole history."""
        source, division = self.source, Division({}, [])
        timed = [(read_time(source, row), row) for row in self.rows if row.cells[source.label]]
        parts = [[each for each in timed if each[1].cells[source.site_column or ""] == value] for value in source.sites]
        for number, own in enumerate(parts or [timed] * source.periods):
            times = sorted({time for time, _ in own})[-source.times:]
            if source.periods:
                times = times[number * len(times) // source.periods:(number + 1) * len(times) // source.periods]
            kept = [(time, row) for time, row in own if times[0] <= time <= times[-1]]
            first_fresh = times[-round(FRESH_TIMES_SHARE * len(times))]
            division.training[SITES[number]] = [row for time, row in kept if time < first_fresh]
            division.asked.append(([row for _, row in kept], [at for at, (time, _) in enumerate(kept) if time >= first_fresh]))
        return division

    def write(self, path: Path, rows: list[Row]) -> None:
        lines = [self.heading, *rows]
        for shape in map(planted.SHAPES.__getitem__, self.source.planted):
            cells = [shape.heading, *planted.draw_cells(shape, path.stem, len(rows))]
            lines = [line.append(self.source.delimiter, cell) for line, cell in zip(lines, cells)]
        path.write_bytes((self.title + "".join(line.text for line in lines) + self.footer).encode(self.source.encoding))

    def write_clean_series(self, path: Path, rows: list[Row]) -> None:
        """Writes the same rows in UTF-8, with the time in ISO 8601 and the series' name in one column."""
        source = self.source
        others = [source.label, *source.list_columns("number", "category")]
        with path.open("w", encoding="utf-8", newline="") as file:
            writer = csv.writer(file)
            writer.writerow(["when", "unit", *others])
            for row in rows:
                time = read_time(source, row).isoformat(" ").removesuffix("" if "%H" in source.time_format else " 00:00:00")
                unit = " ".join(["unit", *(row.cells[column] for column in source.list_columns("series"))])
                writer.writerow([time, unit, *(row.cells[column] for column in others)])
