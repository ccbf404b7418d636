"""The task loop of both adapters."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Callable

from .. import _session as session
from .._errors import ShareableError
from .._serve import tasks
from ._errors import AdapterError, missing_module
from ._results import Result
from ._tensors import Tensors


@dataclass
class Turn:
    """The task information passed to a client. For an evaluation, `round` is the last round trained in this process."""

    round: int = 1
    rounds: int = 1
    seed: int = 0


class _Model(dict):  # type: ignore[type-arg]
    buffers: set[str]
    software: str


def serve_client(tensors: Tensors, software: str, train: Callable[[Turn], Result], test: Callable[[Turn], Result] | None) -> None:
    model = _Model(tensors.shared)
    model.buffers, model.software = tensors.buffers, software
    turn = Turn(seed=session.start["seed"])

    def evaluate(batches: Any) -> dict[str, Any]:
        assert test is not None
        if session.centre != batches.centre:
            # A simulated site without its own process is evaluated in a shared one.
            session.enter({"centre": batches.centre})
        try:
            result = test(turn)
        except ModuleNotFoundError as error:
            raise AdapterError(missing_module(error)) from None
        return {**result.metrics, "num_examples": result.weight}

    for task in tasks(model, evaluate=None if test is None else evaluate):
        turn = Turn(task.round, task.rounds, task.seed)
        try:
            result = train(turn)
        except ShareableError as error:
            task.flaw = str(error)
            continue
        task.count(result.weight)
        task.report(result.metrics)
        if "train_loss" in result.metrics and "loss" not in result.metrics:
            task.report(loss=result.metrics["train_loss"])


def for_site(text: str) -> str:
    """Substitutes the placeholders that give simulated sites different arguments and paths."""
    return text.replace("{SITE_NAME}", site_name()).replace("{SITE_INDEX}", str(session.centre)) if "{SITE_" in text else text


def site_name() -> str:
    """Returns the site's name. Simulated sites are named as in NVFlare's simulator, because scripts select data by that name."""
    return f"site-{session.centre + 1}" if session.centres > 1 else session.site
