"""Runs a ServerApp until it starts its strategy, and captures the initial arrays and the configuration."""

from __future__ import annotations

import contextlib
import functools
import importlib
import inspect
import threading
import time
from dataclasses import dataclass, field
from types import SimpleNamespace
from typing import Any, Callable, Iterator

from ..._frameworks import optional_module
from .._errors import AdapterError, OtherWorkflow
from .own_code import Part, delegates, is_flowers
from .reachable import calls_later, named_later, starts_later

RUN_ID = 1
# Flower reserves lower node ids for its server.
FIRST_NODE = 2
_MINIMUMS = (
    "min_available_nodes", "min_train_nodes", "min_evaluate_nodes",
    "min_available_clients", "min_fit_clients", "min_evaluate_clients",
)  # fmt: skip
_TOO_FEW = "the strategy waits for more than the run's {} sites. Add sites, or lower the number that it asks for"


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
    #: Whether that code starts a strategy.
    starts_again: bool = False
    #: The call of `start`, and those of its arguments that the app states for Flower's own loop.
    call: inspect.BoundArguments | None = None
    stated: dict[str, Any] = field(default_factory=dict)
    #: The app's `start`, if it does not use Flower's.
    own_loop: Part | None = None
    #: The server, client manager and workflows of a legacy strategy.
    server: Any = None
    manager: Any = None
    workflows: list[Part] = field(default_factory=list)
    _minimums: dict[tuple[int, str], int] = field(default_factory=dict)

    @property
    def weight_key(self) -> str:
        return str([*self.values("weighted_by_key"), "num-examples"][0])

    def limit_minimums(self, sites: int) -> None:
        """Keeps the strategy from waiting for sites. The run's quorum does that."""
        for strategy in self.layers():
            for name in vars(strategy).keys() & _MINIMUMS:
                setattr(strategy, name, min(sites, self._minimums.setdefault((id(strategy), name), getattr(strategy, name))))

    def register(self, nodes: list[int]) -> Any:
        """Returns a legacy strategy's client manager, which then has exactly these nodes."""
        import flwr.server

        def wait_for(num_clients: int, *rest: Any, **options: Any) -> bool:
            if num_clients > len(nodes):
                raise AdapterError(_TOO_FEW.format(len(nodes)))
            return True

        self.manager = manager = flwr.server.SimpleClientManager() if self.manager is None else self.manager
        known = {client.node_id: client for client in manager.all().values()}
        for node in known.keys() - {*nodes}:
            manager.unregister(known[node])
        for node in (node for node in nodes if node not in known):
            manager.register(SimpleNamespace(cid=str(node), node_id=node))
        manager.wait_for = wait_for
        self.limit_minimums(len(nodes))
        return manager

    def layers(self) -> Iterator[Any]:
        """Yields the strategy and those that it wraps."""
        found, method = [self.strategy], "configure_fit" if self.is_legacy else "configure_train"
        for strategy in found:
            yield strategy
            found += [each for each in vars(strategy).values() if hasattr(type(each), method) and each not in found]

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
    """A placeholder for Flower's grid. It has nodes to sample, and delivers nothing."""

    def __init__(self, nodes: int) -> None:
        self.nodes, self.run = list(range(FIRST_NODE, FIRST_NODE + nodes)), SimpleNamespace(run_id=RUN_ID)
        self._asked: list[float] = []

    def forget_waiting(self) -> None:
        self._asked.clear()

    def get_node_ids(self) -> list[int]:
        # A strategy that lacks nodes asks once a second, for ever.
        if not self._asked or time.monotonic() - self._asked[-1] > 0.9:
            self._asked.append(time.monotonic())
        if len(self._asked) > 10:
            raise AdapterError(_TOO_FEW.format(len(self.nodes)))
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
        plans[0].continues, plans[0].starts_again = calls_later(started.__traceback__), starts_later(started.__traceback__)
        return plans[0]
    raise OtherWorkflow("the server app ended without starting a strategy, so there are no initial arrays. Call "
                        "strategy.start(...)")


def run_server(server_app: Any, context: Any, run_rounds: Callable[[Plan], Any]) -> None:
    """Runs the server app. `run_rounds` replaces its rounds, and returns their Result, or their History if the plan is legacy."""
    import flwr.server
    import flwr.server.workflow

    def workflow(self: Any, grid: Any, context: Any) -> None:
        # The run is checked for what Flower's own workflows do.
        parts = [Part(name, getattr(self, name)) for name in ("fit_workflow", "evaluate_workflow")]
        manager, rounds = context.client_manager, context.config.num_rounds
        context.history = run_rounds(Plan(context.strategy, True, rounds, replaced=[self], manager=manager, workflows=parts))

    def fit_of(original: Any) -> Any:
        def fit(self: Any, num_rounds: int, timeout: float | None = None) -> tuple[Any, float]:
            began, manager = time.monotonic(), getattr(self, "_client_manager", None)
            plan = Plan(self.strategy, True, num_rounds, replaced=[self, original], server=self, manager=manager)
            return run_rounds(plan), time.monotonic() - began

        return functools.wraps(original)(fit)

    def start_of(strategy_class: Any) -> Any:
        original = strategy_class.start
        signature = inspect.signature(original)
        own_loop = None if is_flowers(original) else Part(f"{strategy_class.__name__}.start", original)

        def start(*arguments: Any, **options: Any) -> Any:
            call = signature.bind(*arguments, **options)
            stated = {name: value for name, value in call.arguments.items() if value is not signature.parameters[name].default}
            call.apply_defaults()
            given = {**call.arguments.get("kwargs", {}), **call.arguments}
            return run_rounds(Plan(
                arguments[0], False, given.get("num_rounds"), given, replaced=[original], call=call,
                stated={} if own_loop else stated, own_loop=own_loop,
            ))  # fmt: skip

        return start if "initial_arrays" in signature.parameters else original

    def has_rounds(owner: Any, name: str) -> bool:
        """An override that calls Flower's method runs up to that call."""
        return name in vars(owner) and (is_flowers(owner) or not delegates(vars(owner)[name], name))

    for server_class in family(flwr.server.Server):
        if has_rounds(server_class, "fit"):
            server_class.fit = fit_of(server_class.fit)
    flwr.server.workflow.DefaultWorkflow.__call__ = workflow
    if optional_module("flwr.serverapp.strategy") is not None:
        for strategy_class in family(flwr.serverapp.strategy.Strategy):
            if has_rounds(strategy_class, "start"):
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
