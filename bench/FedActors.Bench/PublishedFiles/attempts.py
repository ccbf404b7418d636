"""Uses the command line as a new user would: init, simulate and predict."""

import csv
import json
import math
import re
import socket
import subprocess
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from manifest import Source
from site_files import Division, Row

SECONDS_MAX = 1200
ENCODING = "data.csv.encoding"
PROBABILITY_MIN = 1e-6
Settings = dict[str, Any]


class Refusal(Exception):
    """A command has failed. The argument is its error message."""


@dataclass
class Attempt:
    # What was printed until the model was trained.
    output: str = ""
    refusal: str | None = None
    loss: float = math.nan
    # The model's columns. The value is whether the column has levels.
    inputs: dict[str, bool] = field(default_factory=dict)
    # The columns whose names and levels, or sums, the sites have disclosed.
    public: list[str] = field(default_factory=list)
    has_group: bool = False


def read_number(cell: str) -> float:
    """Reads a label without the product's help, so that a misread label shows as a large loss."""
    found = re.search(r"-?\d[\d,]*(\.\d+)?([eE][-+]?\d+)?", cell)
    return float(found[0].replace(",", "")) / (100 if "%" in cell else 1) if found else math.nan


def read_class(cell: str) -> str:
    name = cell.strip().lower()
    return {"yes": "1", "y": "1", "no": "0", "n": "0"}.get(name, name)


def measure_loss(source: Source, pairs: list[tuple[str, dict[str, str]]]) -> float:
    """Returns the RMSE or log loss of pairs of a label and a prediction. A row without a prediction gets a constant guess."""
    if source.label_kind == "number":
        known = [(read_number(label), line["prediction"]) for label, line in pairs if not math.isnan(read_number(label))]
        mean = sum(truth for truth, _ in known) / len(known)
        return math.sqrt(sum((truth - float(predicted or mean)) ** 2 for truth, predicted in known) / len(known))
    total = 0.0
    for label, line in pairs:
        shares = {read_class(name[2:-1]): share for name, share in line.items() if name.startswith("P(")}
        total -= math.log(max(float(shares.get(read_class(label), "0") or 1 / len(shares)), PROBABILITY_MIN))
    return total / len(pairs)


def read_metadata(model: Path) -> dict[str, str]:
    content = model.read_bytes()
    return dict(json.loads(content[8:8 + int.from_bytes(content[:8], "little")])["__metadata__"])


def find_free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


@dataclass
class Session:
    """One build of the command line, and one divided file."""

    program: list[str]
    source: Source
    division: Division
    folder: Path
    # The simulation of release 0.7.0 saves no model, so a build for comparison trains on real processes.
    uses_cluster: bool

    def attempt(self, name: str, settings: Settings, write: Callable[[Path, list[Row]], None]) -> Attempt:
        attempt, folder = Attempt(), self.write_sites(name, write)
        try:
            attempt.output = self.train(folder, settings, model="auto")
            metadata = read_metadata(folder / "out" / "model.safetensors")
            plan = json.loads(metadata["fedactors.plan"])["plan"]
            result = json.loads((folder / "out" / "result.json").read_text("utf-8"))
            attempt.inputs = {column["name"]: "levels" in column for column in plan["inputs"]}
            attempt.public = [column["name"] for column in result["study"]["columns"]]
            attempt.has_group = "with data.csv.group" in metadata.get("fedactors.split", "")
            attempt.loss = self.score(folder, settings, write)
        except Refusal as refusal:
            attempt.refusal = str(refusal)
        return attempt

    def attempt_default(self, settings: Settings, write: Callable[[Path, list[Row]], None]) -> Attempt:
        """Gives only the loss of the linear model, which is the default of a run file."""
        folder = self.write_sites("default", write)
        try:
            self.train(folder, settings, model="linear" if self.source.label_kind == "number" else "softmax")
            return Attempt(loss=self.score(folder, settings, write))
        except Refusal as refusal:
            return Attempt(refusal=str(refusal))

    def write_sites(self, name: str, write: Callable[[Path, list[Row]], None]) -> Path:
        folder = self.folder / name
        folder.mkdir(parents=True)
        for site, rows in self.division.training.items():
            write(folder / f"{site}.csv", rows)
        return folder

    def train(self, folder: Path, settings: Settings, model: str | None) -> str:
        """Leaves the results in the folder `out`, and returns what the commands have printed."""
        port = ["--port", str(find_free_port())] if self.uses_cluster else []
        output = self.run(folder, "init", "--to", "study", *port, *self.list_options(settings, model))
        if not self.uses_cluster:
            return output + self.run(folder, "simulate", "study", "--out", "out", "--threads", "1")
        output += self.run(folder, "up", "study", "--exit-when-run-ends")
        (folder / "study" / "results" / "study").rename(folder / "out")
        return output

    def list_options(self, settings: Settings, model: str | None) -> list[str]:
        source = self.source
        options = [*(f"{site}={site}.csv" for site in self.division.training), "--label", source.label]
        if source.horizon:
            options += ["--horizon", source.horizon]
        else:
            options += ["--model", model] if model else []
            options += ["--regression"] if source.label_kind == "number" else []
        if not source.horizon:
            # The fresh rows are drawn at random, so the test rows are too.
            options += ["--set", "data.time-column=null"]
        for path, value in settings.items():
            options += ["--set", f"{path}={json.dumps(value, ensure_ascii=False)}"] if value else []
        return options

    def score(self, folder: Path, settings: Settings, write: Callable[[Path, list[Row]], None]) -> float:
        encoding = ["--set", f"{ENCODING}={settings[ENCODING]}"] if ENCODING in settings else []
        pairs = []
        for number, (rows, fresh) in enumerate(self.division.asked):
            write(folder / f"fresh-{number}.csv", rows)
            predictions = folder / f"predictions-{number}.csv"
            self.run(folder, "predict", "--model", "out", "--data", f"fresh-{number}.csv", "--to", predictions.name, *encoding)
            with predictions.open(encoding="utf-8-sig", newline="") as file:
                lines = list(csv.DictReader(file))
            if len(lines) < len(rows):
                raise Refusal(f"predict wrote {len(lines)} lines for {len(rows)} rows")
            pairs += [(rows[at].cells[self.source.label], lines[at]) for at in fresh]
        return measure_loss(self.source, pairs)

    def run(self, folder: Path, *arguments: str) -> str:
        try:
            ended = subprocess.run(
                [*self.program, *arguments], cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8",
                timeout=SECONDS_MAX, check=False)
        except subprocess.TimeoutExpired as error:
            raise Refusal(f"{arguments[0]} took more than {SECONDS_MAX} s") from error
        output = f"{ended.stderr}\n{ended.stdout}\n"
        with (folder / "commands.log").open("a", encoding="utf-8") as log:
            log.write(f"$ fedactors {' '.join(arguments)}\n{output}")
        if ended.returncode != 0:
            raise Refusal(f"{arguments[0]}: {(ended.stderr.partition('error: ')[2] or output).strip()}")
        return output
