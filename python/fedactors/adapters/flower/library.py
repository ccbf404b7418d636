"""Looks up and replaces parts of flwr, whose modules differ between releases."""

from __future__ import annotations

import contextlib
import importlib
import sys
from typing import Any

# Modules that `import flwr` does not load in every release. No release has all of them.
_MODULES = """
client.dpfedavg_numpy_client client.mod clientapp.mod common.differential_privacy common.dp compat.client.dpfedavg_numpy_client
compat.common.dp server.strategy server.workflow serverapp.strategy supercore.differential_privacy supercore.privacy_accounting
"""


def load() -> None:
    for module in _MODULES.split():
        with contextlib.suppress(ImportError):
            importlib.import_module(f"flwr.{module}")


def find(*names: str) -> tuple[Any, ...]:
    """Returns the objects with these names in any loaded module of flwr, because releases move them."""
    found = (contents[name] for name in names for contents in _contents() if name in contents)
    return tuple({id(each): each for each in found if callable(each)}.values())


def replace(original: Any, substitute: Any) -> None:
    """Replaces a function in every module of flwr that has imported it. Call this before the app is imported."""
    for contents in _contents():
        contents.update({key: substitute for key, value in contents.items() if value is original})


def _contents() -> list[dict[str, Any]]:
    return [vars(module) for name, module in list(sys.modules.items()) if name.startswith("flwr.") and module is not None]
