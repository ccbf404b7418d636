"""Runs clients that were written for Flower or NVFlare (docs/guides/python.md#run-a-flower-app-or-an-nvflare-client)."""

from __future__ import annotations

import json
import sys

from .. import _session as session
from .._errors import MissingModule
from .._pipe import FAILED
from ._errors import AdapterError, missing_module
from ._protections import UnprotectedRun


def run(description: str, script: str) -> None:
    """Serves tasks until FedActors ends the process. `description` is the site's `model` section, as JSON."""
    options = json.loads(description)
    try:
        if options["kind"] == "flower":
            from .flower import serve
        else:
            from .nvflare import serve
        serve(script, options)
    except UnprotectedRun as error:
        assert session.pipe is not None
        # A node that has no run yet starts the client again for each run.
        is_trial = bool(session.start.get("is_trial"))
        session.pipe.write(FAILED, {"reason": str(error), "is_tellable": True, "needs_settings": is_trial})
    except ModuleNotFoundError as error:
        raise MissingModule(missing_module(error)) from None
    except AdapterError as error:
        if isinstance(error.__context__, ImportError):
            raise MissingModule(str(error)) from None
        sys.exit(str(error))
