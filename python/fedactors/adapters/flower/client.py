"""Loads the client of a Flower app."""

from __future__ import annotations

import functools
from typing import Any

import flwr.client

from ..._generators import setting_up
from .._errors import AdapterError
from .project import Project
from .server import family


def load_client(project: Project) -> Any:
    """Returns the ClientApp. A bare NumPyClient, its class or a client_fn is wrapped in one."""
    _mark_set_up()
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


def _mark_set_up() -> None:
    """Flower calls a client_fn in every task, and that is where apps build their model and split their rows."""
    create = flwr.client.ClientApp.__init__

    @functools.wraps(create)
    def create_marked(self: Any, client_fn: Any = None, *arguments: Any, **options: Any) -> None:
        create(self, None if client_fn is None else setting_up()(client_fn), *arguments, **options)

    flwr.client.ClientApp.__init__ = create_marked


def evaluates(app: Any) -> bool:
    """False if the client is known to have no evaluate function."""
    if functions := getattr(app, "_registered_funcs", None):
        return any(name.startswith("evaluate") for name in functions)
    bases = (flwr.client.NumPyClient, flwr.client.Client)
    classes = [(base, each) for base in bases for each in family(base) if not each.__module__.startswith("flwr.")]
    return not classes or any(each.evaluate is not base.evaluate for base, each in classes)
