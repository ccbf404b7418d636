"""Measures `fedactors bench questions`: the sound tables that a question stops, and the planted faults that none does."""

import argparse
import csv
import io
import json
import re
import sys
import tempfile
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from random import Random

import manifest
import messages
import trial
from attempts import Refusal, Session
from figures import Figure, create_figure
from site_files import SITES, Division, PublishedFile, Row

Rows = dict[str, list[Row]]

QUESTION = re.compile(r"data\.csv\.confirmed-|may mean 0")
FACTORS = (88, 0.001, 10, 1000, 1 / 18)


@dataclass
class Outcome:
    name: str
    # The questions about the unchanged table, one for each attempt.
    questions: list[str] = field(default_factory=list)
    has_model: bool = False
    # For each planted fault, whether a question has stopped the run.
    faults: dict[str, bool] = field(default_factory=dict)


class Table:
    def __init__(self, file: PublishedFile, program: list[str], folder: Path) -> None:
        self.file, self.program, self.folder = file, program, folder
        self.source, self.division = file.source, file.divide_table()
        columns = self.source.list_columns(*self.source.columns) + trial.list_planted(self.source)
        self.settings = self.source.settings | trial.state_columns(self.source, columns)
        self.settings |= {"data.ignored": self.source.leaks, "model.trees.count": 30}

    def ask(self, name: str, rows: Rows, predicts: bool) -> str | None:
        """Returns the question that stops init, simulate or predict, or None. Any other failure is a Refusal."""
        session = Session(self.program, self.source, Division(rows, self.division.asked), self.folder, uses_cluster=False)
        folder = session.write_sites(name, self.file.write)
        try:
            session.train(folder, self.settings, model="trees")
            if predicts:
                self.file.write(folder / "fresh.csv", self.division.asked[0][0])
                sets = [f"--set={path}={json.dumps(value)}" for path, value in self.settings.items() if "confirmed" in path]
                session.run(folder, "predict", "--model", "out", "--data", "fresh.csv", "--to", "predictions.csv", *sets)
        except Refusal as refusal:
            if not QUESTION.search(str(refusal)):
                raise
            return str(refusal)
        return None

    def list_faults(self, number: int) -> Iterator[tuple[str, Rows]]:
        """The table's number chooses the form of each fault."""
        sound, last, label = self.division.training, SITES[-1], self.source.label
        if not self.source.list_columns("person"):
            yield "doubled", sound | {last: 2 * sound[last]}
        classes = sorted({row.cells[label] for rows in sound.values() for row in rows})
        if self.source.label_kind != "number" and len(classes) == 2:
            yield "reversed", sound | {last: self.change(sound[last], label, lambda cell: classes[cell == classes[0]])}
        if not (found := self.find_measurement()):
            return
        column, greatest = found
        random, factor = Random(self.source.name), FACTORS[number % len(FACTORS)]
        code = ("-999", "9" * (len(f"{greatest:.0f}") + 1), "-9", "-99.9")[number % 4]
        scaled = self.change(sound[last], column, lambda cell: f"{float(cell) * factor:.6g}")
        yield f"unit x{factor:.3g}", sound | {last: scaled}
        for kind, word, share in (f"code {code}", code, 0.03), ("none", "none", 0.4):
            def spoil(cell: str, word: str = word, share: float = share) -> str:
                return word if random.random() < share else cell
            yield kind, {site: self.change(rows, column, spoil) for site, rows in sound.items()}

    def find_measurement(self) -> tuple[str, float] | None:
        """Returns the positive column without gaps that has the most distinct values, and its greatest."""
        values = {}
        for name in self.source.list_columns("number"):
            cells = {row.cells[name] for rows in self.division.training.values() for row in rows}
            if name not in self.source.leaks and all(re.fullmatch(r"\d+(\.\d+)?", cell) and float(cell) > 0 for cell in cells):
                values[name] = {float(cell) for cell in cells}
        best = max(values, key=lambda name: len(values[name]), default=None)
        return (best, max(values[best])) if best and len(values[best]) > 10 else None

    def change(self, rows: list[Row], column: str, spoil: Callable[[str], str]) -> list[Row]:
        def rewrite(row: Row) -> Row:
            cells, text = row.cells | {column: spoil(row.cells[column])}, io.StringIO()
            csv.writer(text, delimiter=self.source.delimiter).writerow(cells.values())
            return Row(cells, text.getvalue())
        return [rewrite(row) for row in rows]


def try_table(table: Table, number: int, plants: bool) -> Outcome:
    outcome = Outcome(table.source.name)
    try:
        while len(outcome.questions) < 3 and not outcome.has_model:
            question = table.ask(f"sound-{len(outcome.questions)}", table.division.training, predicts=True)
            outcome.has_model = question is None
            if question:
                outcome.questions.append(question)
                table.settings = messages.confirm(question, table.settings)
        for at, (fault, rows) in enumerate(table.list_faults(number) if plants and outcome.has_model else []):
            outcome.faults[fault] = table.ask(f"fault-{at}", rows, predicts=False) is not None
    except Refusal as refusal:
        print(f"{outcome.name} is refused for another reason: {refusal}", file=sys.stderr)
    print(outcome, file=sys.stderr, flush=True)
    return outcome


def list_figures(half: str, outcomes: list[Outcome]) -> Iterator[Figure]:
    tried = [each for each in outcomes if each.has_model or each.questions]
    stopped = [each.name for each in tried if each.questions]
    yield create_figure(f"{half}: unchanged tables that a question stops", 100 * len(stopped) / len(tried), "%",
                        [f"{len(stopped)} of {len(tried)}", *stopped], atMost=10)
    unsettled = [each.name for each in tried if len(each.questions) > 1 or not each.has_model]
    yield create_figure(f"{half}: those that one round of answers does not settle", len(unsettled), "tables", unsettled, atMost=0)
    faults = [(f"{each.name} {fault}", is_stopped) for each in tried for fault, is_stopped in each.faults.items()]
    missed = [name for name, is_stopped in faults if not is_stopped]
    if faults:
        yield create_figure(f"{half}: planted faults that end with exit code 0", 100 * len(missed) / len(faults), "%",
                            [f"{len(missed)} of {len(faults)}", *missed], atMost=5)


def measure(half: str, data: Path, build: Path, count: int | None) -> Iterator[Figure]:
    """Uses the tables that the folder has. Faults are planted in those that were set aside."""
    sources = [each for each in manifest.read_half(half) if not each.horizon and (data / half / each.file).exists()][:count]
    with tempfile.TemporaryDirectory(prefix="fedactors-questions-") as temporary, ThreadPoolExecutor(2) as pool:
        def run(number: int) -> Outcome:
            file = PublishedFile.read(sources[number], data / half)
            return try_table(Table(file, ["dotnet", str(build.resolve())], Path(temporary, str(number))), number, half == "aside")
        yield from list_figures(half, list(pool.map(run, range(len(sources)))))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("data", type=Path, help="the folder that contains the folders open and aside")
    parser.add_argument("build", type=Path, help="FedActors.Cli.dll")
    parser.add_argument("--halves", nargs="+", default=["open", "aside"])
    parser.add_argument("--quick", action="store_true", help="try only the first table of each half")
    given = parser.parse_args()
    count = 1 if given.quick else None
    print(json.dumps([[figure for half in given.halves for figure in measure(half, given.data, given.build, count)]], indent=1))


if __name__ == "__main__":
    main()
