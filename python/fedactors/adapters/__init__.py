"""Runs clients that were written for Flower or NVFlare (docs/FLOWER-AND-NVFLARE.md)."""

from __future__ import annotations

import json
import sys

from ._errors import AdapterError, missing_module


def run(description: str, script: str) -> None:
    """Serves tasks until FedActors ends the process. `description` is the site's `model` section, as JSON."""
    options = json.loads(description)
    try:
        if options["kind"] == "flower":
            from .flower import serve
        else:
            from .nvflare import serve
        serve(script, options)
    except ModuleNotFoundError as error:
        sys.exit(missing_module(error))
    except AdapterError as error:
        sys.exit(str(error))
