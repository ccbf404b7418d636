"""model.kind = flower: runs a Flower app with the installed flwr."""

from __future__ import annotations

from typing import Any

from .._errors import AdapterError


def serve(script: str, options: dict[str, Any]) -> None:
    import flwr

    if not hasattr(flwr.common, "ArrayRecord"):
        raise AdapterError(f"flwr {flwr.__version__} is too old: the adapter needs 1.18 or later. Upgrade it")
    from .app import App

    App(script, options).serve()
