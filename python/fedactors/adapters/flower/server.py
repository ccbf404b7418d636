"""Runs a ServerApp until it starts its strategy, and captures the initial arrays and the configuration."""

from __future__ import annotations

import contextlib
import importlib
import inspect
import threading
import time
from dataclasses import dataclass, field
from types import SimpleNamespace
from typing import Any, Callable, Iterator

from ... import _session as session
from ..._frameworks import optional_module
from .._errors import AdapterError, OtherWorkflow, not_carried_over
from .library import find
from .reachable import calls_later, named_later
from .server_demands import privacy_wrappers

RUN_ID = 1

_INSTEAD = {
    "FedAvgM": "strategy.name = fedavgm",
    "FedAdam": "strategy.name = fedadam",
    "FedAdagrad": "strategy.name = fedadagrad",
    "FedYogi": "strategy.name = fedyogi",
    "FedMedian": "aggregation.rule = median",
    "FedTrimmedAvg": "aggregation.rule = trimmed-mean",
    "Krum": "aggregation.rule = krum",
    "MultiKrum": "aggregation.rule = multi-krum",
    "Bulyan": "aggregation.rule = bulyan",
}


@dataclass
class Plan:
    """The strategy and arguments that the server app was about to run."""

    strategy: Any
    #: Whether the strategy is from flwr.server.strategy, for a NumPyClient.
    is_legacy: bool
    rounds: int | None = None
    #: The arguments of a Message API strategy's `start`.
    arguments: dict[str, Any] = field(default_factory=dict)
    #: The server, workflow or code that FedActors replaces, and what the server app would have used afterwards.
    replaced: list[Any] = field(default_factory=list)
    #: Whether the app has code after its rounds.
    continues: bool = False

    def layers(self) -> Iterator[Any]:
        """Yields the strategy and those that it wraps."""
        strategy = self.strategy
        while strategy is not None:
            yield strategy
            strategy = getattr(strategy, "strategy", None)

    def values(self, *names: str) -> list[Any]:
        found = (getattr(strategy, name, None) for strategy in self.layers() for name in names)
        return [value for value in found if value is not None]

    @property
    def evaluates(self) -> bool:
        """Whether the server scores the rounds' models itself."""
        if not self.is_legacy:
            return self.arguments.get("evaluate_fn") is not None
        is_own = any(not type(each).evaluate.__module__.startswith("flwr.") for each in self.layers())
        return is_own or bool(self.values("evaluate_fn"))


class _Started(BaseException):
    """Ends the server app. It does not derive from Exception, so the app's own handlers do not catch it."""


class Grid:
    """A placeholder for Flower's grid. It has enough nodes for any strategy to sample without waiting, and delivers nothing."""

    def __init__(self, nodes: int) -> None:
        self.nodes, self.run = list(range(2, nodes + 2)), SimpleNamespace(run_id=RUN_ID)

    def get_node_ids(self) -> list[int]:
        return list(self.nodes)

    def _refuse(self, *arguments: Any, **options: Any) -> None:
        raise OtherWorkflow(
            "the server app sends messages itself instead of starting a strategy. Queries and hand-written rounds are not "
            "carried over: pass the initial arrays to FedAvg().start(...), or use model.kind = python"
        )

    create_message = push_messages = pull_messages = send_and_receive = _refuse


def family(base: Any) -> list[Any]:
    """Returns a class and all its subclasses."""
    return [base, *(each for subclass in base.__subclasses__() for each in family(subclass))]


def context_of(run_config: dict[str, Any]) -> Any:
    from flwr.common import Context, RecordDict

    return Context(run_id=RUN_ID, node_id=1, node_config={}, state=RecordDict(), run_config=dict(run_config))


def adopt_identity() -> None:
    """Newer Flower releases cannot create messages without the identity that their runtime sets."""
    with contextlib.suppress(ImportError, AttributeError):
        identity = importlib.import_module("flwr.supercore.task_identity").TaskIdentity
        identity.run_id, identity.task_id, identity.node_id = RUN_ID, 1, 1


def plan_of(server_app: Any, context: Any) -> Plan:
    plans: list[Plan] = []

    def stop(plan: Plan) -> None:
        plans.append(plan)
        raise _Started

    try:
        run_server(server_app, context, stop)
    except _Started as started:
        stop_polling()
        plans[0].replaced += named_later(started.__traceback__)
        plans[0].continues = calls_later(started.__traceback__)
        return plans[0]
    raise OtherWorkflow("the server app ended without starting a strategy, so there are no initial arrays. Call "
                        "strategy.start(...)")


def run_server(server_app: Any, context: Any, run_rounds: Callable[[Plan], Any]) -> None:
    """Runs the server app. `run_rounds` replaces its rounds, and returns their Result, or their History if the plan is legacy."""
    import flwr.server
    import flwr.server.workflow

    def workflow(self: Any, grid: Any, context: Any) -> None:
        if not all(getattr(part, "__name__", "").startswith("default_") for part in (self.fit_workflow, self.evaluate_workflow)):
            not_carried_over("the server app's workflow", "FedActors runs the rounds")
        context.history = run_rounds(Plan(context.strategy, True, context.config.num_rounds, replaced=[self]))

    def fit_of(original: Any) -> Any:
        def fit(self: Any, num_rounds: int, timeout: float | None = None) -> tuple[Any, float]:
            if type(self) is not flwr.server.Server:
                not_carried_over(f"the server class {type(self).__name__}", "FedActors runs the rounds")
            began = time.monotonic()
            return run_rounds(Plan(self.strategy, True, num_rounds, replaced=[self, original])), time.monotonic() - began

        return fit

    def start_of(strategy_class: Any) -> Any:
        original = strategy_class.start
        signature = inspect.signature(original)

        def start(*arguments: Any, **options: Any) -> Any:
            bound = signature.bind(*arguments, **options)
            bound.apply_defaults()
            given = {**bound.arguments.get("kwargs", {}), **bound.arguments}
            if given.get("should_stop") is not None:
                raise AdapterError(
                    "the server app passes should_stop to its strategy, but FedActors runs the rounds and cannot call it. Remove "
                    "the argument, and end the run with run.rounds, run.patience or privacy.epsilon"
                )
            if not strategy_class.__module__.startswith("flwr."):
                not_carried_over(f"{strategy_class.__name__}.start", "FedActors runs the rounds")
            return run_rounds(Plan(arguments[0], False, given.get("num_rounds"), given, replaced=[original]))

        # An override such as start(self, *args) hides the argument names, so let it run until it calls the base class.
        return start if "initial_arrays" in signature.parameters else original

    for server_class in family(flwr.server.Server):
        server_class.fit = fit_of(server_class.fit)
    flwr.server.workflow.DefaultWorkflow.__call__ = workflow
    if optional_module("flwr.serverapp.strategy") is not None:
        for strategy_class in family(flwr.serverapp.strategy.Strategy):
            if "start" in vars(strategy_class):
                strategy_class.start = start_of(strategy_class)
    server_app(Grid(100), context)


def stop_polling() -> None:
    """Stops the thread in which an older server polls for nodes. That thread would prevent forking for simulated sites."""
    for thread in threading.enumerate():
        if getattr(getattr(thread, "_target", None), "__name__", "") == "_update_client_manager":
            for event in getattr(thread, "_args", ()):
                if isinstance(event, threading.Event):
                    event.set()
            thread.join(1)


def tell_differences(plan: Plan) -> None:
    """Logs each part of the strategy that FedActors replaces."""
    aggregate = "aggregate_fit" if plan.is_legacy else "aggregate_train"
    for strategy in plan.layers():
        name, owner = type(strategy).__name__, next(c for c in type(strategy).__mro__ if aggregate in vars(c))
        # The run is checked for what Flower's privacy wrappers do.
        if owner not in (*find("FedAvg"), *privacy_wrappers()):
            nearest = f"; the closest match is {_INSTEAD[owner.__name__]}" if owner.__name__ in _INSTEAD else ""
            not_carried_over(f"the aggregation of the server strategy {name}", f"strategy.name is used instead{nearest}")
    if any(0 < fraction < 1 for fraction in plan.values("fraction_train", "fraction_fit", "fraction_evaluate")):
        not_carried_over("the strategy's sampling of clients", "run.cohort sets how many sites take part in a round")
    for is_there, part in (plan.evaluates, "evaluate_fn"), (plan.continues, "code after training"):
        if is_there and not session.start.get("is_alone"):
            not_carried_over(f"the server's {part}", "It runs with fedactors up and fedactors start --wait")
    functions = plan.values(
        "train_metrics_aggr_fn", "evaluate_metrics_aggr_fn", "fit_metrics_aggregation_fn", "evaluate_metrics_aggregation_fn"
    )
    if any(not getattr(function, "__module__", "").startswith("flwr.") for function in functions):
        not_carried_over("the strategy's functions that aggregate metrics", "Metrics are means, weighted by the sites' examples")
