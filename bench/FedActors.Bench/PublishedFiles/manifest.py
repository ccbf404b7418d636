"""The entries of open.json and aside.json. A language model labelled the columns, from their names and frequent values."""

import hashlib
import json
import re
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

FEATURES = ("number", "category", "date")
IDENTIFIERS = ("person", "key", "identifier")


@dataclass(frozen=True)
class Source:
    file: str
    credit: str
    repository: str
    commit: str
    path: str
    sha256: str
    label: str
    label_kind: str
    # The other columns by role. A feature is under its kind. "key" names a row, and "person" the owner of several rows.
    # "identifier" is any other name or address of a person. "unused" is constant, free text or a name that seldom recurs.
    columns: dict[str, list[str]]
    encoding: str = "utf-8"
    delimiter: str = ","
    site_column: str | None = None
    # What the file's owner would answer if asked, such as the order of day and month.
    settings: dict[str, Any] = field(default_factory=dict)

    # These describe a table. Leaks are features that are known only after the label, or that are derived from it.
    leaks: list[str] = field(default_factory=list)
    has_time_order: bool = False
    planted: list[str] = field(default_factory=list)

    # These describe a series. Its latest times go to the listed sites, or to one site for each of several periods.
    horizon: str | None = None
    time_format: str = ""
    times: int = 0
    sites: list[str] = field(default_factory=list)
    periods: int = 0

    @property
    def name(self) -> str:
        return Path(self.file).stem

    def list_columns(self, *roles: str) -> list[str]:
        return [column for role in roles for column in self.columns.get(role, [])]

    def read_text(self, folder: Path) -> str:
        content = (folder / self.file).read_bytes()
        if hashlib.sha256(content).hexdigest() != self.sha256:
            raise SystemExit(f"{folder / self.file} differs from {self.path} at commit {self.commit} of {self.repository}.")
        return content.decode(self.encoding)


def read_half(half: str) -> list[Source]:
    entries = json.loads(Path(__file__).with_name(f"{half}.json").read_text("utf-8"))
    return [Source(**{re.sub("([A-Z])", r"_\1", key).lower(): value for key, value in entry.items()}) for entry in entries]
