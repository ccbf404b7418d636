"""The task loop of both adapters."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Callable

from .. import _session as session
from .._errors import ShareableError, warn_once
from .._evaluation import AssumedCount
from .._serve import tasks
from ._errors import AdapterError, missing_module
from ._layouts import watching_modules
from ._results import Result, whole_weight
from ._tensors import ClientModel, Tensors


@dataclass
class Turn:
    """The task information passed to a client. For an evaluation, `round` is the last round trained in this process."""

    round: int = 1
    rounds: int = 1
    seed: int = 0
    #: What a Flower app's server asks of this task, as JSON; None unless it leads the run.
    instruction: str | None = None


def serve_client(
    tensors: Tensors, software: str, train: Callable[[Turn], Result], test: Callable[[Turn], Result] | None, weight_scale: int
) -> None:
    model = ClientModel(tensors, software)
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
        count = result.weight if isinstance(result.weight, AssumedCount) else int(result.weight)
        return {**_weighted(result), "num_examples": count}

    for task in tasks(model, evaluate=None if test is None else evaluate):
        turn = Turn(task.round, task.rounds, task.seed, getattr(task, "instruction", None))
        try:
            with watching_modules(tensors.layouts):
                result = train(turn)
            # A client always runs to its end. If its optimizer's steps counted, a late task with fewer of them than an earlier
            # one would pass for a shortened task, whose update is scaled up.
            task.count(whole_weight(result.weight, weight_scale), steps=1)
        except ShareableError as error:
            task.flaw = str(error)
            if session.is_shared:
                # A local run does not print the reason if the other sites complete the round.
                warn_once(f"a site declines its task: {error}.")
            continue
        if result.weight == 0:
            # The metrics of no examples are often not numbers.
            continue
        task.report(result.metrics)
        if "train_loss" in result.metrics and "loss" not in result.metrics:
            task.report(loss=result.metrics["train_loss"])


def _weighted(result: Result) -> dict[str, Any]:
    """Returns an evaluation's metrics. A metric's own count can be a fraction, unlike the number of examples."""
    if result.weight % 1:
        return {name: (value, result.weight) for name, value in result.metrics.items()}
    return result.metrics if result.weight else {}


def for_site(text: str) -> str:
    """Substitutes the placeholders that give simulated sites different arguments and paths."""
    return text.replace("{SITE_NAME}", site_name()).replace("{SITE_INDEX}", str(session.centre)) if "{SITE_" in text else text


def site_name() -> str:
    """Returns the site's name. Simulated sites are named as in NVFlare's simulator, because scripts select data by that name."""
    return f"site-{session.centre + 1}" if session.centres > 1 else session.site
