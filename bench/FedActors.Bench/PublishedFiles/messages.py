"""Reads what the commands have printed, and decides from the manifest whether a warning is true."""

import re
from collections.abc import Iterable
from typing import Any, NamedTuple

from manifest import FEATURES, IDENTIFIERS, Source

PEOPLE = r"identif(y|ies) (people|a person)|  person(  |$)"

# The first match gives a warning's kind. A warning of no known kind counts as false.
KINDS = {
    "leak": r"leak the label",
    "withheld predictor": r"withheld column predicts",
    "people": PEOPLE,
    "skipped": r"(is|are) skipped",
    "time order": r"look like a time series",
    "marker": r"suspicious values occur",
    "sites differ": r"no level in common|another unit|may be reversed|mean the same by their columns",
    "measured": r"better than (repeating|a constant)|misses the class|never predicts it|scores are unreliable"
                r"|levels that no site may disclose|occur twice in a series|are duplicates|too short to test",
}


# The settings that say that nothing is wrong, as the questions print them.
CONFIRMATION = re.compile(r"""data\.csv\.(confirmed-(?:values|units))\+="?(.+?)"?(?:'|$| to the site)"""
                          r"|data\.csv\.(confirmed-(?:label|copies))=true", re.MULTILINE)


def confirm(question: str, settings: dict[str, Any]) -> dict[str, Any]:
    """Returns the settings with the answers that the data are right."""
    answers = dict(settings)
    for of_column, column, of_table in CONFIRMATION.findall(question):
        path = f"data.csv.{of_column or of_table}"
        answers[path] = [*answers.get(path, []), column] if of_column else True
    for word in re.findall(r'data\.csv\.missing\+="(none)"', question, re.IGNORECASE):
        answers["data.csv.missing"] = [*answers.get("data.csv.missing", []), word]
    return answers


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
        "skipped": not named & set(source.list_columns(*FEATURES)),
        "time order": source.has_time_order,
        "marker": any(f'"{marker}"' in text for marker in source.settings.get("data.csv.missing", [])),
        # All sites have their rows from one file, so they share its spellings and units.
        "sites differ": False,
        # The run has counted or scored these facts, and the manifest cannot contradict them.
        "measured": True,
        "other": False,
    }
    return JudgedWarning(kind, verdicts[kind], text)


def find_offered(output: str, columns: list[str]) -> list[str]:
    """Returns the columns that init shows as withheld lists, each with an answer to paste."""
    shown = re.findall(r"^  (.*): [0-9,]+( of [0-9,]+)? frequent values?, such as", output, re.MULTILINE)
    return [name for name in columns if any(name.strip() == column for column, _ in shown)]


def find_called_people(output: str, columns: list[str]) -> list[str]:
    """A message can have a clause for each of several columns."""
    clauses = (clause for message in list_messages(output) for clause in re.split(r'[;.] (?=columns? ")', message))
    return find_named("\n".join(clause for clause in clauses if re.search(PEOPLE, clause)), columns)
