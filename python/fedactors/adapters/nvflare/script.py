"""Serves FedActors' tasks with a script for NVFlare's Client API."""

from __future__ import annotations

import ast
import copy
import statistics
import sys
from typing import Any, Callable, Mapping

from ... import _session as session
from ..._errors import ShareableError, warn_once
from ..._evaluation import AssumedCount
from ..._generators import seed_set_up, seed_task
from .. import _record
from .._errors import AdapterError, missing_module, not_carried_over
from .._first_round import RoundWatch, as_first, begin_again
from .._layouts import watching_modules
from .._loop import Turn, for_site, serve_client, site_name
from .._protections import Protections
from .._results import Result, numbers_of, weight_of
from .._server_logic import read_facts, require_same_model
from .._tensors import Tensors
from . import api, modules
from .exchange import Exchange, Request
from .first_model import first_model
from .job_demands import demands_of_job
from .job_logic import list_differences
from .types import ConfigKey, MetaKey

# Entries of a result's meta that NVFlare's own classes add, or that are used here.
_KNOWN_META = {"current_round", "start_round", "total_rounds", "job_id", "site_name", "validate_type", "initial_metrics"}
# The fields of a task's FLModel that do not show its round.
_WITHOUT_ROUND = {"params", "params_type", "optimizer_params", "metrics", "start_round", "total_rounds"}


def _flat(params: Mapping[str, Any]) -> dict[str, Any]:
    """Flattens parameters. Keras scripts have a list of arrays for each layer."""
    flat: dict[str, Any] = {}
    for name, value in params.items():
        flat.update({f"{name}.{at}": part for at, part in enumerate(value)} if _is_layer(value) else {name: value})
    return flat


def _is_layer(value: Any) -> bool:
    return isinstance(value, list) and all(hasattr(part, "shape") for part in value)


def _config(form: str) -> dict[str, Any]:
    return {
        ConfigKey.TASK_EXCHANGE: {
            ConfigKey.EXCHANGE_FORMAT: form,
            ConfigKey.SERVER_EXPECTED_FORMAT: form,
            ConfigKey.TRANSFER_TYPE: "FULL",
            ConfigKey.TRAIN_WITH_EVAL: False,
            ConfigKey.TRAIN_TASK_NAME: "train",
            ConfigKey.EVAL_TASK_NAME: "validate",
            ConfigKey.SUBMIT_MODEL_TASK_NAME: "submit_model",
            ConfigKey.LAUNCH_ONCE: True,
        }
    }


class Script:
    def __init__(self, path: str, options: dict[str, Any]) -> None:
        # The job's files are not sent with the script, so what they ask for is recorded.
        record = _record.beside(path, options)
        demands = demands_of_job(path) if record is None else record["protections"]
        Protections(options).require(demands)
        if record is None:
            require_same_model(list_differences(path, read_facts(options)), options)
        if options.get("record_to"):
            _record.write(options["record_to"], demands)
        self._exchange = api.exchange = Exchange(path)
        self._weight_scale: int = options["weight_scale"]
        # Reading the site's name now gives every simulated site its own process, for evaluation too.
        api.site = site_name()
        sys.argv[:] = [for_site(argument) for argument in list.__iter__(sys.argv)]
        self._flare = modules.install()
        with open(path, "rb") as file:
            self._tree = ast.parse(file.read(), path)
        # The script starts with the first task, when its site is known. Run its imports now, so that they fail early.
        imports: list[Any] = [node for node in self._tree.body if isinstance(node, (ast.Import, ast.ImportFrom))]
        try:
            exec(compile(ast.Module(imports, []), path, "exec"), {"__name__": "__main__"})
        except ImportError as error:
            if (error.name or "").startswith("nvflare") and sys.modules["nvflare"].__spec__.origin is None:  # type: ignore[union-attr]
                error.name = f"nvflare, for {error.name}"
                raise AdapterError(missing_module(error)) from None
            raise
        with watching_modules([]) as layouts:
            first = first_model(options["class"], options["checkpoint"])
        self._lengths = {name: len(value) if _is_layer(value) else None for name, value in first.items()}
        self._tensors = Tensors(_flat(first), layouts)
        form = "pytorch" if any(hasattr(value, "detach") for value in first.values()) else "numpy"
        api.config = _config(form)
        # The weight of the last training task.
        self._trained: float | None = None

    def serve(self) -> None:
        names = {getattr(node, "attr", None) or getattr(node, "id", None) for node in ast.walk(self._tree)}
        if session.settings and not names & {"meta", "patch"}:
            warn_once("model.settings has no effect: the script does not read the received model's meta. Use model.arguments.")
        # A script that never checks is_evaluate would train when asked to evaluate.
        test = self._evaluate if "is_evaluate" in names else None
        session.finishes = True
        serve_client(self._tensors, "a script for NVFlare's Client API", self._train, test, self._weight_scale)
        self._exchange.finish()

    def _train(self, turn: Turn) -> Result:
        is_empty = False

        def take(model: Any) -> None:
            nonlocal is_empty
            # NVFlare's FedAvg leaves out an empty result, which is how a site without rows answers.
            if is_empty := isinstance(model.params, Mapping) and not model.params:
                return
            if not isinstance(model.params, Mapping):
                raise ShareableError("the script sent no tensors for a train task. Send FLModel(params=model.state_dict())")
            if model.optimizer_params:
                not_carried_over("optimizer_params of the script's FLModel", "Only params and metrics leave the site")
            self._tensors.take(_flat(model.params), is_difference=model.params_type == "DIFF")

        is_late = turn.round > 1 and not self._exchange.is_set_up
        self._exchange.is_set_up = True
        weight, metrics = self._train_late(turn, take) if is_late else self._ask("train", turn, take)
        if is_empty:
            return Result(0, {})
        if weight is None and metrics:
            warn_once(
                "the script states no NUM_STEPS_CURRENT_ROUND in the meta of its FLModel, so its count is 1. A node withholds "
                "metrics whose count is below node.policy.cell-min."
            )
        self._trained = weight
        return Result(weight or 1, metrics)

    def _train_late(self, turn: Turn, take: Callable[[Any], None]) -> tuple[float | None, dict[str, float]]:
        watch = RoundWatch()
        restore = self._tensors.save()
        answer = self._ask("train", as_first(turn), lambda model: None if watch.is_read else take(model), watch)
        watch.stop()
        if not watch.is_read:
            return answer
        # The script may have read the round only after it had sent its result.
        restore()
        begin_again(turn)
        return self._ask("train", turn, take)

    def _evaluate(self, turn: Turn) -> Result:
        def take(model: Any) -> None:
            if not model.metrics:
                raise ShareableError("the script sent no metrics when flare.is_evaluate(). Send FLModel(metrics={...})")

        weight, metrics = self._ask("validate", turn, take)
        if weight is not None:
            return Result(weight, metrics)
        return Result(AssumedCount(max(1, round(self._trained or 1))), metrics)

    def _ask(
        self, name: str, turn: Turn, take: Callable[[Any], None], watch: RoundWatch | None = None
    ) -> tuple[float | None, dict[str, float]]:
        """Returns the weight that the script has stated, if any, and its metrics."""
        answers: list[tuple[float | None, dict[str, float]]] = []

        def receive() -> Any:
            meta = {**api.system_info(), **copy.deepcopy(session.settings)}
            meta.update(start_round=0, current_round=turn.round - 1, total_rounds=turn.rounds)
            model = self._flare.FLModel(params=self._params(), current_round=turn.round - 1, total_rounds=turn.rounds, meta=meta)
            if watch is not None:
                watch.watch_attributes(model, lambda field: field.lstrip("_") not in _WITHOUT_ROUND)
            return model

        def send(model: Any) -> None:
            take(model)
            meta = dict(model.meta or {})
            steps = meta.pop(MetaKey.NUM_STEPS_CURRENT_ROUND, None)
            for key in set(meta) - _KNOWN_META - set(session.settings):
                not_carried_over(f'"{key}" in the meta of the script\'s FLModel', "Only params and metrics leave the site")
            weight = weight_of(steps)
            if steps is not None and not weight:
                warn_once("NUM_STEPS_CURRENT_ROUND is not a positive number, so the site's weight is 1, as in NVFlare's FedAvg.")
            answers.append((weight or None, numbers_of(model.metrics or meta.get(MetaKey.INITIAL_METRICS) or {})))

        # Make the script's start-up randomness, such as a data split, the same after a restart.
        seed_set_up((session.start["seed"] + session.centre) % 2**32)
        request = Request(name, lambda: seed_task(turn.seed, trains=name == "train"), receive, send)
        self._exchange.ask(request)
        for key, values in request.logged.items():
            answers[0][1].setdefault(key, statistics.fmean(values))
        return answers[0]

    def _params(self) -> dict[str, Any]:
        flat = self._tensors.current(copy=True)
        return {
            name: flat[name] if length is None else [flat[f"{name}.{at}"] for at in range(length)]
            for name, length in self._lengths.items()
        }
