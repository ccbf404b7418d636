"""The start-up information from FedActors. Outside FedActors there is no pipe, and the values are defaults."""

from __future__ import annotations

import os
from typing import Any, Iterator

from . import _generators
from ._pipe import Pipe
from ._ranks import Ranks

_is_at_node = bool(os.environ.pop("FEDACTORS_TRAINER", None))
#: None unless the site runs the script through torchrun.
ranks: Ranks | None = Ranks(_is_at_node) if os.environ.pop("FEDACTORS_RANKS", None) else None
rank, rank_count = (0, 1) if ranks is None else (ranks.rank, ranks.count)
pipe: Pipe | Ranks | None = Pipe() if _is_at_node and ranks is None else ranks
start: dict[str, Any] = pipe.start if pipe is not None else {}

features: int = start.get("features", 0)
classes: int = start.get("classes", 0)
targets: int = start.get("targets", 0)
picture: list[int] | None = start.get("picture")
centres: int = start.get("centres", 1)
#: Whether this process may be asked to train for several sites.
is_shared: bool = centres > 1 and not start.get("is_alone")

#: Which of "settings", "arguments", "site" and "centre" the script has read.
read: set[str] = set()
#: `task.state` of the last task in this process.
state: dict[Any, Any] = {}
#: Whether the site must keep this process even if the script's variables are unchanged.
keeps_process = False
#: Whether the task loop returns at the end of a run. Otherwise the process ends inside the loop.
finishes = False
#: Whether a Flower app's server must lead a run in one process.
needs_server = False
#: Whether the model has been described to FedActors.
is_ready = False

_values = {"settings": start.get("settings") or {}, "site": start.get("site") or "client-0", "centre": start.get("centre", 0)}

if pipe is not None:
    _generators.begin(start["seed"], is_at_node=bool(start.get("is_alone")))


def __getattr__(name: str) -> Any:
    """Provides `settings`, `site` and `centre`. Reading the last two before the first task ties this process to one site."""
    if name not in _values:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    read.add(name)
    return _values[name]


def enter(text: dict[str, Any]) -> None:
    """Records the site that a task or a forked process belongs to."""
    _values.update(site=text.get("site") or f"client-{text['centre']}", centre=text["centre"])


class Arguments(list):  # type: ignore[type-arg]
    """A `sys.argv` that records whether the script has read any argument."""

    def __getitem__(self, index: Any) -> Any:
        if index != 0:
            read.add("arguments")
        return super().__getitem__(index)

    def __iter__(self) -> Iterator[Any]:
        read.add("arguments")
        return super().__iter__()

    def __len__(self) -> int:
        read.add("arguments")
        return super().__len__()

    def __contains__(self, value: object) -> bool:
        read.add("arguments")
        return super().__contains__(value)

    def __reduce__(self) -> Any:
        return list, (list(super().__iter__()),)
