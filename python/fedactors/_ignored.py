"""Detects run settings that the script ignores, which would silently make the site train differently from the run file."""

from __future__ import annotations

from typing import Any, Mapping

from . import _session as session
from ._batches import SiteData
from ._errors import ShareableError, warn_once

DEFAULTS = {"learning_rate": 0.1, "epochs": 1, "batch_size": 10}


def check_settings(
    options: Mapping[str, Any], read: set[str], used: Mapping[str, set[Any]], steps: int, passes: int, data: SiteData
) -> None:
    """Declines the task or warns if a setting was ignored.

    `read` holds the task attributes that the script read, and `used` the hyperparameters that its optimizers had.
    """
    for name in ("settings", "arguments"):
        if session.start.get(name) and name not in session.read:
            where = "fedactors.settings" if name == "settings" else "sys.argv"
            warn_once(f"model.{name} has no effect: the script does not read {where}")
    if options["gradient_only"]:
        if options["steps_max"] == 1 and passes and data.repeats_first_batch():
            raise ShareableError(
                "the run's strategy draws one batch for each step, but this data always begins with the same batch. Pass "
                "shuffle=True to the data loader"
            )
        return

    def is_ignored(name: str) -> bool:
        values = used.get("lr" if name == "learning_rate" else name, ())
        return name not in read and not any(value == options[name] for value in values)

    def is_set(name: str) -> bool:
        return options[name] != DEFAULTS[name] or name in (options.get("stated") or ())

    def said(name: str) -> str:
        return f"the run has training.{name.replace('_', '-')} = {options[name]}, but the script does not read task.{name}"

    required = [name for name in ("momentum", "weight_decay", "class_weights") if options[name]]
    required += ["optimizer"] * (options["optimizer"] != "sgd") + ["learning_rate"] * options["has_correction"]
    for name in filter(is_ignored, required):
        raise ShareableError(f"{said(name)}. Pass it to the optimizer or the loss, or remove the setting")
    if 0 < options["steps_max"] < steps and not read & {"batches", "steps_max"} and not options.get("is_cut_short"):
        raise ShareableError(f"{said('steps_max')}. Loop over task.batches(), or remove the setting")

    # Only warn about these three: they have defaults, and a script may legitimately use its own values.
    if is_set("learning_rate") and is_ignored("learning_rate"):
        warn_once(f"{said('learning_rate')}, so the setting has no effect. Pass it to the optimizer, or remove the setting")
    if is_set("epochs") and not read & {"batches", "epochs"}:
        warn_once(f"{said('epochs')}, so the setting has no effect. Loop over task.batches() or range(task.epochs)")
    if passes > options["epochs"] > 1 and "epochs" in read:
        warn_once(f"the script made {passes} passes over its data for training.epochs = {options['epochs']}: each call of "
                  "task.batches() yields all epochs")
    is_batched_here = data.has_rows and "batches" in read
    if is_set("batch_size") and not is_batched_here and "batch_size" not in read:
        if getattr(data.data, "batch_size", None) != options["batch_size"]:
            warn_once(f"{said('batch_size')}, so the setting has no effect: the script's data loader sets the batch size")
