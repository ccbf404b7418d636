"""Notices protections that a release of Flower has renamed or added, so that no app trains without them."""

from __future__ import annotations

import re
from types import FunctionType
from typing import Any, Sequence

from .._demands import CLIPPING, MASKS, NOISE
from . import names
from .library import find

# Flower marks its protections only by the names of their modules, classes and functions.
_TOPICS = {
    MASKS: re.compile(r"sec(ure)?_?agg", re.IGNORECASE),
    NOISE: re.compile(r"[Pp]riva(cy|te)[A-Z_.]|_privacy|[Nn]ois[ey]|DP|Dp|(\b|_|local|central)dp(\b|_)"),
    CLIPPING: re.compile(r"clip", re.IGNORECASE),
}
# Accountants and their records protect nothing by themselves, and their budgets are read.
_ACCOUNTING = re.compile(r"account", re.IGNORECASE)


def missing_names() -> dict[str, str]:
    """Returns each required name that the installed release lacks, with its kind of protection."""
    return {name: kind for name, kind in names.REQUIRED.items() if not find(name)}


def unknown_protections(objects: Sequence[Any]) -> list[tuple[Any, str]]:
    """Returns Flower's classes and functions among the objects that are about a protection but unknown, each with its kind."""
    known = find(*names.ALL)
    # A wrapper keeps the function that it replaces.
    known_ids = {id(part) for each in known for part in (each, getattr(each, "__wrapped__", each))}
    known_classes = tuple(each for each in known if isinstance(each, type))
    found = []
    for each in objects:
        is_class = issubclass(type(each), type)
        if id(each) in known_ids or not (is_class or type(each) is FunctionType):
            continue
        name = f"{each.__module__}.{each.__qualname__}"
        is_part = "." in each.__qualname__
        if not name.startswith("flwr.") or is_part or _ACCOUNTING.search(name):
            continue
        if is_class and issubclass(each, (BaseException, *known_classes)):
            continue
        found += [(each, kind) for kind, topic in _TOPICS.items() if topic.search(name)][:1]
    return found
