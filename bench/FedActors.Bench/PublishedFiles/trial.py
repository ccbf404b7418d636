"""Tries one published file: a first attempt, one round of answers, and the same run with the right kinds and roles."""

import math
from dataclasses import dataclass, field
from pathlib import Path

import messages
import planted
import pooled
from attempts import Attempt, Session, Settings
from manifest import FEATURES, IDENTIFIERS, Source
from site_files import PublishedFile


@dataclass
class Outcome:
    name: str
    is_series: bool
    # There is none if the first attempt gave a model, and there are two if the answers did not help.
    refusals: list[str]
    loss: float = math.nan
    # The loss once the answers that init prints for the sound lists are pasted.
    allowed_loss: float = math.nan
    # The columns whose kind or role differs from the manifest's.
    misread: list[str] = field(default_factory=list)
    exposed: list[str] = field(default_factory=list)
    withheld: list[str] = field(default_factory=list)
    warnings: list[messages.JudgedWarning] = field(default_factory=list)
    right_loss: float = math.nan
    # These are known only for a table. The default model has the settings of `loss`.
    default_loss: float = math.nan
    pooled_loss: float = math.nan
    # Why a further run, which only the ratio needs, has failed.
    failures: list[str] = field(default_factory=list)

    @property
    def has_model(self) -> bool:
        return len(self.refusals) < 2

    @property
    def ratio(self) -> float:
        return self.loss / self.right_loss

    @property
    def is_warned(self) -> bool:
        return any(messages.find_named(warning.text, self.misread) for warning in self.warnings)


def list_planted(source: Source) -> list[str]:
    return [planted.SHAPES[shape].heading for shape in source.planted]


def state_encoding(source: Source) -> Settings:
    return {} if source.encoding == "utf-8" else {"data.csv.encoding": source.encoding}


def state_task(source: Source) -> Settings:
    lists = {"data.time-column": source.list_columns("time"), "model.series": source.list_columns("series")}
    return {path: columns[0] if len(columns) == 1 else columns for path, columns in lists.items()}


def state_columns(source: Source, columns: list[str]) -> Settings:
    """Returns the settings that give these columns their right kinds and roles."""
    def select(*roles: str) -> list[str]:
        return [name for name in source.list_columns(*roles) if name in columns]

    return {
        "data.csv.numeric": select("number"),
        "data.csv.categorical": select("category"),
        "data.csv.group": "".join(select("person")),
        "data.csv.ignored": select("key", "identifier", "unused") + [name for name in list_planted(source) if name in columns],
    }


def answer(source: Source, refusal: str) -> Settings:
    """Answers only about the columns and settings that the refusal names."""
    asked = messages.find_named(refusal, source.list_columns(*source.columns) + list_planted(source))
    known = {path: value for path, value in source.settings.items() if path in refusal}
    return state_columns(source, asked) | messages.confirm(refusal, known)


def find_misread(session: Session, attempt: Attempt) -> list[str]:
    source, rows = session.source, [row for own in session.division.training.values() for row in own]
    if source.horizon:
        return source.list_columns("time", "series")
    features = [name for name in source.list_columns(*FEATURES) if name not in source.leaks]
    expected = {name.strip(): name in source.list_columns("category") for name in features}
    constants = [name.strip() for name in rows[0].cells if len({row.cells[name] for row in rows}) == 1]
    differing = [name for name in expected | attempt.inputs if expected.get(name) != attempt.inputs.get(name)]
    people = source.list_columns("person")
    return [name for name in differing if name not in constants] + ((people or [""]) if bool(people) != attempt.has_group else [])


def try_file(file: PublishedFile, session: Session) -> Outcome:
    source, settings = file.source, state_task(file.source) | state_encoding(file.source)
    attempt = session.attempt("first", settings, file.write)
    outcome = Outcome(source.name, source.horizon is not None, [])
    if attempt.refusal:
        outcome.refusals.append(attempt.refusal)
        settings |= answer(source, attempt.refusal)
        attempt = session.attempt("answered", settings, file.write)
    if attempt.refusal:
        outcome.refusals.append(attempt.refusal)
        return outcome

    used = {*attempt.public, *attempt.inputs}
    identifiers = source.list_columns(*IDENTIFIERS) + list_planted(source)
    outcome.exposed = [name for name in identifiers if name.strip() in used]
    absent = [name for name in source.list_columns(*FEATURES, "unused") if name.strip() not in used]
    called_people, lists = messages.find_called_people(attempt.output, absent), messages.find_offered(attempt.output, absent)
    outcome.withheld = [name for name in absent if name in called_people + lists]
    categories = [name for name in source.list_columns("category") if name not in source.leaks]
    offered = messages.find_offered(attempt.output, categories)
    outcome.warnings = messages.judge_warnings(source, attempt.output)

    # With a leak, both losses would be nearly zero, and their ratio would say nothing.
    if source.leaks:
        attempt = session.attempt("without-leaks", settings | {"data.ignored": source.leaks}, file.write)
        outcome.failures += [f"the run without leaks was refused by {attempt.refusal}"] if attempt.refusal else []
    outcome.loss, outcome.misread = attempt.loss, find_misread(session, attempt)
    if not source.horizon:
        default = session.attempt_default(settings | {"data.ignored": source.leaks}, file.write)
        outcome.default_loss = default.loss
        outcome.failures += [f"the default model was refused by {default.refusal}"] if default.refusal else []
    if offered:
        allowed = {"data.csv.categorical": [*settings.get("data.csv.categorical", []), *offered], "data.ignored": source.leaks}
        attempt = session.attempt("allowed", settings | allowed, file.write)
        outcome.failures += [f"the pasted answers were refused by {attempt.refusal}"] if attempt.refusal else []
    outcome.allowed_loss = attempt.loss
    return outcome


def try_right_columns(file: PublishedFile, session: Session) -> Attempt:
    source = file.source
    if source.horizon:
        clean = {"data.time-column": "when", "model.series": "unit", "data.csv.missing": source.settings.get("data.csv.missing")}
        return session.attempt("right", clean, file.write_clean_series)
    right = state_columns(source, source.list_columns(*source.columns) + list_planted(source))
    return session.attempt("right", source.settings | state_encoding(source) | right | {"data.ignored": source.leaks}, file.write)


def try_builds(source: Source, data: Path, programs: list[list[str]], folder: Path) -> list[Outcome]:
    """Returns an outcome for each build. The first build makes the run with the right kinds and roles for all of them."""
    file = PublishedFile.read(source, data)
    division = file.divide_series() if source.horizon else file.divide_table()
    sessions = [Session(program, source, division, folder / source.name / f"build-{at}", uses_cluster=at > 0)
                for at, program in enumerate(programs)]
    outcomes = [try_file(file, session) for session in sessions]
    is_right = outcomes[0].has_model and not outcomes[0].misread
    right = Attempt(loss=outcomes[0].loss) if is_right else try_right_columns(file, sessions[0])
    pooled_loss = math.nan if source.horizon else pooled.measure_pooled(source, division)
    for outcome in outcomes:
        outcome.right_loss, outcome.pooled_loss = right.loss, pooled_loss
        outcome.failures += [f"the right columns were refused by {right.refusal}"] if right.refusal else []
    return outcomes
