"""The file that records what a Flower server or an NVFlare job asks of its clients. See ServerRecord.cs."""

from __future__ import annotations

import dataclasses
import json
import os
from typing import Any, Iterable

from ._demands import Budget, Clipping, Demand, Masks, Noise, Unmatched

#: The name of a record that is sent with the code.
SENT = "fedactors-server.json"
_DEMANDS = {kind.__name__: kind for kind in (Noise, Budget, Clipping, Masks, Unmatched)}


def read(path: str) -> dict[str, Any]:
    with open(path, encoding="utf-8") as file:
        record = json.load(file)
    return {**record, "protections": [_DEMANDS[kind](**fields) for kind, fields in record["protections"]]}


def beside(script: str, options: dict[str, Any]) -> dict[str, Any] | None:
    """Returns the record that came with the code, unless this process is to make a new one."""
    path = os.path.join(os.path.dirname(script), SENT)
    return read(path) if os.path.isfile(path) and not options.get("record_to") else None


def write(path: str, demands: Iterable[Demand], **fields: Any) -> None:
    """Writes one item on each line, so that a steward can read the difference between two versions."""
    fields["protections"] = [[type(each).__name__, dataclasses.asdict(each)] for each in demands]

    def text(value: Any) -> str:
        if isinstance(value, list) and value:
            return "[\n" + ",\n".join(f"    {json.dumps(item)}" for item in value) + "\n  ]"
        return json.dumps(value)

    with open(path, "w", encoding="utf-8", newline="\n") as file:
        file.write("{\n" + ",\n".join(f'  "{name}": {text(value)}' for name, value in fields.items()) + "\n}\n")
