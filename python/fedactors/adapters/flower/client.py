"""Loads the client of a Flower app."""

from __future__ import annotations

from typing import Any

import flwr.client

from .._errors import AdapterError
from .project import Project
from .server import family


def load_client(project: Project) -> Any:
    """Returns the ClientApp. A bare NumPyClient, its class or a client_fn is wrapped in one."""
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
