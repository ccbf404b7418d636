"""Messages of the adapters. They stay in the site's log."""

from __future__ import annotations

import os
import sys
import traceback

from .._errors import warn_once


class AdapterError(Exception):
    """The client cannot be run. The message gives the cause and the fix, so no traceback is shown."""


class OtherWorkflow(AdapterError):
    """The app does not average a model. The message names the run that does its job, judged by what it has imported."""

    def __init__(self, reason: str) -> None:
        if sys.modules.keys() & {"xgboost", "catboost", "lightgbm"}:
            instead = "FedActors grows boosted trees itself, with --label COLUMN --model trees (docs/guides/tables.md)"
        elif sys.modules.keys() & {"lifelines", "sksurv"}:
            instead = "FedActors estimates survival curves itself, with --analysis kaplan-meier or cox (docs/guides/analyses.md)"
        else:
            instead = "For statistics of tables, use --analysis describe or glm (docs/guides/analyses.md)"
        super().__init__(f"{reason}. {instead}")


def missing_module(error: ImportError) -> str:
    frames = [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename.startswith(os.getcwd() + os.sep)]
    place = f" ({os.path.basename(frames[-1].filename)}, line {frames[-1].lineno})" if frames else ""
    return (
        f"the client needs the module {error.name or error}{place}, which {sys.executable} does not have. Install it there, or "
        "set trainer.python to a Python that has it"
    )


def not_carried_over(what: str, instead: str) -> None:
    warn_once(f"not carried over: {what}. {instead}.")
