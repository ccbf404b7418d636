"""Messages of the adapters. They stay in the site's log."""

from __future__ import annotations

import os
import sys
import traceback

from .._errors import warn_once


class AdapterError(Exception):
    """The client cannot be run. The message gives the cause and the fix, so no traceback is shown."""


def missing_module(error: ImportError) -> str:
    frames = [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename.startswith(os.getcwd() + os.sep)]
    place = f" ({os.path.basename(frames[-1].filename)}, line {frames[-1].lineno})" if frames else ""
    return (
        f"the client needs the module {error.name or error}{place}, which {sys.executable} does not have. Install it there, or "
        "set trainer.python to a Python that has it"
    )


def not_carried_over(what: str, instead: str) -> None:
    warn_once(f"not carried over: {what}. {instead}.")
