"""Runs a ServerApp on the starter's machine, around rounds that a cluster trains. ServerApp.cs is the other end.

Both ends write one JSON object on each line. This one first says what the app is about to run. It then scores each model that it
is given or, in a run that it leads, decides each round. When it gets the run's result, the app continues.
"""

from __future__ import annotations

import json
import math
import os
import sys
import traceback
from typing import Any, TextIO

import numpy

from ..._safetensors import TensorFile
from ..._values import TYPES
from .._errors import AdapterError
from .._results import numbers_of
from .._server_logic import read_facts
from .client import evaluates, load_client
from .lead import LedRun, lead
from .logic import Logic
from .messages import Messages, record_of
from .project import Project, flattened
from .reachable import reachable
from .server import Plan, adopt_identity, context_of, run_server, stop_polling
from .server_demands import release_accountants, tell_of_accountants


class ServerSide:
    def __init__(self, answers: TextIO) -> None:
        self._answers = answers
        self._has_trained = False
        #: What the app's evaluation has returned, by round.
        self._scores: dict[int, Any] = {}

    def run(self, path: str, options: dict[str, Any]) -> None:
        project, own = Project(path), flattened(options["own_settings"])
        config = project.run_config({**flattened(options["run_settings"]), **own}, own)
        self._project, self._options = project, options
        adopt_identity()
        if (server := project.load("serverapp")) is not None:
            run_server(server, context_of(config), self._follow)

    def _answer(self, **fields: Any) -> None:
        print(json.dumps(fields), file=self._answers, flush=True)

    def _follow(self, plan: Plan) -> Any:
        if self._has_trained:
            raise AdapterError("the server app starts a second strategy, which is not carried over. Start another run for it")
        self._has_trained = True
        stop_polling()
        # The code after training may print or save what the accountant has spent.
        tell_of_accountants(reachable([plan.strategy]))
        facts = read_facts(self._options)
        messages = Messages(plan, None if facts is None or self._options["replaces_logic"] else facts.sites)
        first = messages.first_arrays()
        if self._options["is_led"]:
            return self._lead(plan, first)
        self._answer(rounds=plan.rounds, evaluates=plan.evaluates, lead=self._describe_lead(plan, messages, first))
        for line in sys.stdin:
            request = json.loads(line)
            arrays = _read(request["model"], first)
            if "history" in request:
                return self._history(request["history"]) if plan.is_legacy else self._result(arrays, request["history"])
            self._score(plan, request["round"], arrays)
        # There is no result, so the code after training must not run.
        os._exit(0)

    def _describe_lead(self, plan: Plan, messages: Messages, first: dict[str, Any] | None) -> dict[str, Any] | None:
        facts = read_facts(self._options)
        if facts is None or not facts.can_be_led or self._options["replaces_logic"]:
            return None
        logic = Logic(plan)
        release_accountants(reachable([plan.strategy]))
        found = logic.find_lead(messages, first or {"0": numpy.zeros(1)}, facts)
        if found is None or logic.differences:
            # The app's trial, which follows, refuses it.
            return None
        return {"reason": found.reason, "scores": self._needs_scores(plan, logic), "sites_min": found.sites_min}

    def _needs_scores(self, plan: Plan, logic: Logic) -> bool:
        return logic.reads_test_scores and 0 not in plan.values("fraction_evaluate") and evaluates(load_client(self._project))

    def _lead(self, plan: Plan, first: dict[str, Any] | None) -> Any:
        logic = Logic(plan)
        needs_scores = self._needs_scores(plan, logic)
        self._answer(rounds=plan.rounds, evaluates=False)
        run = LedRun(self._answer, lambda path: _read(path, first), first or {}, needs_scores)
        result = lead(plan, run, logic.aggregation.kept)
        run.finish()
        return result

    def _score(self, plan: Plan, number: int, arrays: dict[str, Any]) -> None:
        from flwr.common import ndarrays_to_parameters

        try:
            if plan.is_legacy:
                found = plan.strategy.evaluate(number, ndarrays_to_parameters(list(arrays.values())))
                metrics = {} if found is None else {"loss": found[0], **found[1]}
            else:
                found = plan.arguments["evaluate_fn"](number, record_of(arrays))
                metrics = dict(found or {})
        except Exception as error:
            traceback.print_exc()
            self._answer(error=f"{type(error).__name__}: {error}")
            return
        if found is not None:
            self._scores[number] = found
        self._answer(metrics={name: value if math.isfinite(value) else None for name, value in numbers_of(metrics).items()})

    def _result(self, arrays: dict[str, Any], history: list[dict[str, Any]]) -> Any:
        from flwr.common import MetricRecord
        from flwr.serverapp.strategy import Result

        return Result(
            arrays=record_of(arrays),
            train_metrics_clientapp={each["round"]: MetricRecord(each["train"]) for each in history if each["train"]},
            evaluate_metrics_clientapp={each["round"]: MetricRecord(each["test"]) for each in history if each["test"]},
            evaluate_metrics_serverapp=dict(sorted(self._scores.items())),
        )

    def _history(self, history: list[dict[str, Any]]) -> Any:
        from flwr.server import History

        result = History()
        for number, (loss, metrics) in sorted(self._scores.items()):
            result.add_loss_centralized(number, loss)
            result.add_metrics_centralized(number, metrics)
        for each in history:
            if "loss" in each["test"]:
                result.add_loss_distributed(each["round"], each["test"].pop("loss"))
            result.add_metrics_distributed(each["round"], each["test"])
            result.add_metrics_distributed_fit(each["round"], each["train"])
        return result


def _read(path: str, first: dict[str, Any] | None) -> dict[str, Any]:
    """Returns all arrays of a model, in the order and floating-point types of the app's initial arrays."""
    file = TensorFile(path)
    stored = {name: numpy.zeros(entry["shape"], TYPES[entry["dtype"]]) for name, entry in file.entries.items()}
    for name, array in stored.items():
        file.fill(name, array)
    if first is None:
        # The strategy would have asked a client, whose arrays are numbered.
        return {name: stored[name] for name in sorted(stored, key=int)}
    # The model of a run that began under release 0.9.0 has only the averaged arrays.
    arrays = {name: stored.get(name, value) for name, value in first.items()}
    return {name: array.astype(first[name].dtype) if first[name].dtype.kind == "f" else array for name, array in arrays.items()}
