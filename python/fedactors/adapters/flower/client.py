"""Loads the client of a Flower app."""

from __future__ import annotations

import gc
import sys
from typing import Any

import flwr.client
import flwr.client.mod

from .._errors import AdapterError, not_carried_over
from .project import Project
from .server import family


def _without_masks(message: Any, context: Any, call_next: Any) -> Any:
    not_carried_over("Flower's secure aggregation mod", "Updates are masked only if the run has aggregation.encryption = secagg")
    return call_next(message, context)


def load_client(project: Project) -> Any:
    """Returns the ClientApp. A bare NumPyClient, its class or a client_fn is wrapped in one."""
    # Replace these two mods, which expect a handshake with Flower's server. All other mods run unchanged.
    for module in [module for name, module in sys.modules.items() if name.startswith("flwr.")]:
        for name in ("secaggplus_mod", "secagg_mod"):
            if callable(vars(module).get(name)):
                setattr(module, name, _without_masks)
    found, clients = project.load("clientapp"), (flwr.client.NumPyClient, flwr.client.Client)
    if isinstance(found, flwr.client.ClientApp):
        return found
    if isinstance(found, type) and issubclass(found, clients):
        return flwr.client.ClientApp(client_fn=lambda context: found().to_client())
    if isinstance(found, clients):
        return flwr.client.ClientApp(client_fn=lambda context: found.to_client())
    if callable(found):
        return flwr.client.ClientApp(client_fn=found)
    raise AdapterError(f"the project's clientapp is a {type(found).__name__}. Name a ClientApp or a NumPyClient")


def evaluates(app: Any) -> bool:
    """False if the client is known to have no evaluate function."""
    if functions := getattr(app, "_registered_funcs", None):
        return any(name.startswith("evaluate") for name in functions)
    bases = (flwr.client.NumPyClient, flwr.client.Client)
    classes = [(base, each) for base in bases for each in family(base) if not each.__module__.startswith("flwr.")]
    return not classes or any(each.evaluate is not base.evaluate for base, each in classes)


def noise_mod() -> str | None:
    """Returns the name of a noise-adding mod if the app has created one.

    It scans the heap, because Flower does not list the mods of individual functions.
    """
    return "LocalDpMod" if any(type(each).__name__ == "LocalDpMod" for each in gc.get_objects()) else None
