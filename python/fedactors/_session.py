"""What FedActors told this process when it started it. Outside FedActors there is no pipe and the values are defaults."""

from __future__ import annotations

import os
import sys
from typing import Any

from ._frameworks import SeedAtImport, seed_all
from ._pipe import Pipe

pipe: Pipe | None = Pipe() if os.environ.pop("FEDACTORS_TRAINER", None) else None
start: dict[str, Any] = pipe.start if pipe is not None else {}

features: int = start.get("features", 0)
classes: int = start.get("classes", 0)
targets: int = start.get("targets", 0)
picture: list[int] | None = start.get("picture")
centres: int = start.get("centres", 1)

if pipe is not None:
    sys.meta_path.insert(0, SeedAtImport(start["seed"]))
    seed_all(start["seed"])
