"""Looks up and replaces parts of flwr, whose modules differ between releases."""

from __future__ import annotations

import contextlib
import importlib
import sys
from typing import Any


def find(modules: str, *names: str) -> tuple[Any, ...]:
    """Returns the named objects that the installed release has in these modules of flwr, which are separated by spaces."""
    found = []
    for module in modules.split():
        with contextlib.suppress(ImportError):
            contents = vars(importlib.import_module(f"flwr.{module}"))
            found += [contents[name] for name in names if name in contents]
    return tuple(found)


def replace(original: Any, substitute: Any) -> None:
    """Replaces a function in every module of flwr that has imported it. Call this before the app is imported."""
    for name, module in list(sys.modules.items()):
        if name.startswith("flwr."):
            vars(module).update({key: substitute for key, value in vars(module).items() if value is original})
