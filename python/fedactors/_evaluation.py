"""Evaluates the global model on one site's test data, with the script's function or the built-in scores."""

from __future__ import annotations

import contextlib
import functools
import inspect
import os
import sys
import time
import traceback
from typing import Any, Callable, Iterator, Mapping

from . import _session as session
from ._errors import ShareableError
from ._generators import seed_evaluation
from ._metrics import Metric, MetricSet, number
from ._pipe import PROGRESS
from ._test_batches import BATCH_SIZE, TestBatches
from .scoring import OUTPUTS, Scores, score_module, score_rows

#: The keys under which `evaluate` may return the number of examples that it used.
COUNT_KEYS = ("num_examples", "num-examples", "examples")


class AssumedCount(int):
    """Stands in for a number of test examples that the client has not stated. It weights the metrics, and is never shown."""


class Evaluator:
    """Handles `evaluate` requests for a model that is already loaded."""

    def __init__(self, trained: Any, evaluate: Callable[..., Any] | None = None, outputs: str | None = None) -> None:
        if evaluate is not None and not callable(evaluate):
            raise ValueError(f"evaluate= is a {type(evaluate).__name__}. Pass the function itself: evaluate=my_function")
        if outputs is not None and outputs not in OUTPUTS:
            raise ValueError(f"outputs= is {outputs!r}. Use one of {', '.join(OUTPUTS)}, or pass evaluate= instead")
        torch, model = sys.modules.get("torch"), getattr(trained, "model", None)
        if evaluate is not None and _takes_model(evaluate):
            evaluate = functools.partial(evaluate, model)
        if evaluate is not None and not _accepts(evaluate, 1) and not _accepts(evaluate, 0):
            raise ValueError("evaluate= is called with the test batches only. Write evaluate=lambda batches: f(model, batches)")
        self._trained, self._evaluate, self._outputs = trained, evaluate, outputs
        self._module: Any = model if torch is not None and isinstance(model, torch.nn.Module) else None
        self._told = time.monotonic()
        #: The largest number of examples that the model gets at once.
        self.batch_size = BATCH_SIZE

    def measure(self, data: Any, wants_answers: bool = False, centre: int = 0) -> tuple[dict[str, Any], bytes]:
        """Returns the JSON fields and the payload of the `evaluated` frame. `data` is None if the site has no test data."""
        if data is None and self._evaluate is None:
            return {"examples": 0, "metrics": []}, b""
        return self._measure(self.make_batches(data, centre), data, centre, wants_answers)

    def try_on(self, data: Any, centre: int) -> dict[str, Any]:
        """Returns the JSON fields; none if the script's function evaluates other data than it is given, such as its test set."""
        batches = self.make_batches(data, centre)
        fields, _ = self._measure(batches, data, centre, wants_answers=True)
        return fields if batches.examples else {}

    def pass_once(self, data: Any, centre: int) -> None:
        """Passes each example through the model exactly once."""
        self._measure(self.make_batches(data, centre), None, centre, wants_answers=False)

    def make_batches(self, data: Any, centre: int) -> TestBatches:
        first = None if self._module is None else next(self._module.parameters(), None)
        return TestBatches(data, centre, None if first is None else first.device, self._progress, self.batch_size)

    def _measure(self, batches: TestBatches, data: Any, centre: int, wants_answers: bool) -> tuple[dict[str, Any], bytes]:
        # Random test transforms must not depend on what this process did before.
        seed_evaluation(session.start.get("seed", 0))
        with self._evaluating():
            if self._evaluate is None:
                return self._score(batches, wants_answers)
            own = self._own(self._evaluate, batches)
            # Only outputs= says that the model can score the batches as they are.
            if self._outputs is None or data is None:
                return {**own, "is_custom": True}, b""
            built_in, answers = self._score(self.make_batches(data, centre), wants_answers)
        return _combine(own, built_in), answers

    def _score(self, batches: TestBatches, wants_answers: bool) -> tuple[dict[str, Any], bytes]:
        if self._module is not None:
            scores = score_module(self._module, batches, self._outputs, wants_answers)
        else:
            scores = score_rows(self._trained, batches, self._outputs, wants_answers)
        return self._built_in(scores, batches.examples)

    def describe(self, data: Any) -> str:
        """Evaluates and formats the result, for a script that is run outside FedActors."""
        try:
            answer = self.measure(data)[0]
        except ShareableError as error:
            return str(error)
        found = [f"{each['name']} {Metric.of(each).value:.6g}" for each in answer["metrics"]]
        return ", ".join([*found, *filter(None, [answer.get("problem")])])

    @staticmethod
    def _built_in(scores: Scores, examples: int) -> tuple[dict[str, Any], bytes]:
        found = MetricSet("the built-in evaluation")
        for name, metric in scores.metrics.items():
            found.add(name, metric, examples)
        if "loss" not in found.metrics:
            raise ShareableError(
                "the loss is not a finite number. Lower the learning rate, and check that the test data have no missing values"
            )
        return {**_answer(found, examples), "classes": scores.classes}, scores.answers.tobytes()

    def _own(self, evaluate: Callable[..., Any], batches: TestBatches) -> dict[str, Any]:
        try:
            result = evaluate(batches) if _accepts(evaluate, 1) else evaluate()
        except ShareableError:
            raise
        except Exception as error:
            raise RuntimeError(f"evaluate raised {type(error).__name__}{_place(error)}: {error}") from error
        if not isinstance(result, Mapping) or not result:
            kind = "nothing" if result is None or isinstance(result, Mapping) else f"a {type(result).__name__}"
            raise ShareableError(f'evaluate returned {kind}. Return metrics by name: {{"dice": fedactors.Mean(value, count)}}')
        values = dict(result)
        stated = [values.pop(key) for key in COUNT_KEYS if key in values]
        examples = _stated(stated[0]) if stated else batches.examples or _length(batches)
        found = MetricSet("evaluate")
        for name, value in values.items():
            # Pass non-numbers to add() even without a count, so that the error says that they are not numbers.
            if examples or stated or isinstance(value, (Metric, tuple)) or not hasattr(value, "__float__"):
                found.add(name, value, examples)
            else:
                found.reject(name, 'has no count. Return fedactors.Mean(value, count), or add "num_examples" to the result')
        counts = (metric.count for metric in found.metrics.values())
        answer = _answer(found, examples or int(min(max(counts, default=0), 2**40)))
        return {**answer, "is_count_assumed": True} if stated and isinstance(stated[0], AssumedCount) else answer

    @contextlib.contextmanager
    def _evaluating(self) -> Iterator[None]:
        """Enters evaluation mode without gradients, and restores each module's mode afterwards."""
        if self._module is None:
            yield
            return
        modes = [(module, module.training) for module in self._module.modules()]
        self._module.eval()
        try:
            with sys.modules["torch"].no_grad():
                yield
        finally:
            for module, mode in modes:
                module.training = mode

    def _progress(self, steps: int) -> None:
        if session.pipe is not None and time.monotonic() - self._told > 1:
            self._told = time.monotonic()
            session.pipe.write(PROGRESS, {"steps": steps})


def _answer(found: MetricSet, examples: int) -> dict[str, Any]:
    loss, accuracy = (found.metrics.get(name) for name in ("loss", "accuracy"))
    return {
        "examples": examples,
        "loss": loss.value if loss is not None and loss.count else None,
        # An accuracy in percent is reported only as a named metric.
        "accuracy": accuracy.value if accuracy is not None and 0 <= accuracy.value <= 1 else None,
        **found.answer(),
    }


def _combine(own: dict[str, Any], built_in: dict[str, Any]) -> dict[str, Any]:
    """Returns the script's metrics, and the built-in scores that it has not replaced."""
    names = {metric["name"] for metric in own["metrics"]}
    metrics = [*own["metrics"], *(metric for metric in built_in["metrics"] if metric["name"] not in names)]
    stated = {key: value for key, value in own.items() if value is not None and key != "examples"}
    return {**built_in, **stated, "metrics": metrics, "is_custom": own["loss"] is not None}


def _takes_model(function: Callable[..., Any]) -> bool:
    with contextlib.suppress(ValueError):
        for first in inspect.signature(function).parameters.values():
            return first.name in ("model", "net") and first.default is first.empty
    return False


def _accepts(function: Callable[..., Any], count: int) -> bool:
    try:
        inspect.signature(function).bind(*[None] * count)
    except TypeError:
        return False
    except ValueError:
        return count == 1
    return True


def _stated(value: Any) -> int:
    with contextlib.suppress(ShareableError):
        if 0 <= number(value) <= 2**40:
            return int(number(value))
    raise ShareableError('"num_examples" in the result of evaluate is not a valid count. Return the number of test examples')


def _length(batches: TestBatches) -> int:
    """Returns the size of the test data set, or 0 if it is unknown."""
    try:
        return len(batches.dataset)
    except (AttributeError, TypeError, ShareableError):
        return 0


def _place(error: Exception) -> str:
    """Returns the location of the last traceback frame in the script's own code."""
    frames = traceback.extract_tb(error.__traceback__)[1:]
    if frames and frames[0].filename.startswith(os.path.dirname(__file__)):
        # The client was called through an adapter; its files are in the working directory.
        frames = [frame for frame in frames if frame.filename.startswith(os.getcwd() + os.sep)]
    own = [frame for frame in frames if frame.filename == frames[0].filename]
    return f" in {os.path.basename(own[-1].filename)}, line {own[-1].lineno}" if own else ""
