"""model.kind = flower: runs a Flower app with the installed flwr."""

from __future__ import annotations

import os
from typing import Any, TextIO

from .._errors import AdapterError


def serve(script: str, options: dict[str, Any]) -> None:
    # This comes first, because an import may print.
    answers = _take_output() if options.get("is_server_side") else None
    import flwr

    if not hasattr(flwr.common, "ArrayRecord"):
        raise AdapterError(f"flwr {flwr.__version__} is too old: the adapter needs 1.18 or later. Upgrade it")
    if answers is not None:
        from .server_side import ServerSide

        ServerSide(answers).run(script, options)
        return
    from .app import App

    App(script, options).serve()


def _take_output() -> TextIO:
    """Returns standard output, and sends what is printed from now on to standard error."""
    output = os.fdopen(os.dup(1), "w")
    os.dup2(2, 1)
    return output
