"""Reads what the commands have printed, and decides from the manifest whether a warning is true."""

import re
from collections.abc import Iterable
from typing import NamedTuple

from manifest import IDENTIFIERS, Source

PEOPLE = r"identif(y|ies) (people|a person)|names? of people"

# The first match gives a warning's kind. A warning of no known kind counts as false.
KINDS = {
    "leak": r"leak the label",
    "withheld predictor": r"predicts? .{0,60}(well|better)",
    "people": PEOPLE,
    "time order": r"look like a time series",
    "encoding": r"not UTF-8",
    # These state what the run has measured or counted, which the manifest cannot contradict.
    "scores": r"better than (repeating|a constant|guessing)|never predicts|seldom predicts|scores are unreliable",
}


class JudgedWarning(NamedTuple):
    kind: str
    is_true: bool
    text: str


def list_messages(output: str) -> list[str]:
    """Joins the lines of each warning that was wrapped as a paragraph."""
    messages = [""]
    for line in output.splitlines():
        continues = re.match(r"\s+warning: ", messages[-1]) and line.strip() and not re.match(r"\s*(warning|note): ", line)
        if continues and line.startswith(" "):
            messages[-1] += " " + line.strip()
        else:
            messages.append(line)
    return [message.strip() for message in messages if message.strip()]


def find_named(text: str, columns: Iterable[str]) -> list[str]:
    """Returns the columns that a message quotes, or with which a line of a table starts."""
    patterns = {name: re.escape(name.strip()) for name in columns}
    return [name for name, pattern in patterns.items() if re.search(rf'"{pattern} *"|^\s*{pattern}(  |:)', text, re.MULTILINE)]


def judge_warnings(source: Source, output: str) -> list[JudgedWarning]:
    """A warning that is printed again in the same words counts once."""
    found = (re.match(r"(?:fedactors: )?warning: (.*)", message) for message in list_messages(output))
    return [judge_warning(source, text) for text in dict.fromkeys(match[1] for match in found if match)]


def judge_warning(source: Source, text: str) -> JudgedWarning:
    kind = next((kind for kind, pattern in KINDS.items() if re.search(pattern, text)), "other")
    named = set(find_named(text, source.list_columns(*source.columns)))
    verdicts = {
        "leak": bool(named & set(source.leaks)),
        "withheld predictor": True,
        "people": named <= set(source.list_columns(*IDENTIFIERS)),
        "time order": source.has_time_order,
        "encoding": source.encoding != "utf-8",
        "scores": True,
        "other": False,
    }
    return JudgedWarning(kind, verdicts[kind], text)


def find_called_people(output: str, columns: list[str]) -> list[str]:
    about_people = "\n".join(message for message in list_messages(output) if re.search(PEOPLE, message))
    return find_named(about_people, columns)
