"""Runs a server app's rounds live. Each exchange with its clients is a round of the run. AppLeader.cs is the other end."""

from __future__ import annotations

import json
import sys
from types import SimpleNamespace
from typing import Any, Callable, Iterable

import flwr.server
import numpy
from flwr.common import ConfigRecord, Message, MetricRecord, RecordDict, ndarrays_to_parameters, parameters_to_ndarrays

from .._errors import AdapterError
from .messages import Parts, arrays_of, record_of, split_instructions, split_message
from .replay import write_instruction
from .server import FIRST_NODE, Grid, Plan

# The strategy averages equal models, which only rounds them.
_TOLERANCE = 1e-5


class LedRun:
    """The run as the server sees it. Every site seems to reply with the pooled model and the pooled metrics."""

    def __init__(
        self, answer: Callable[..., None], read_model: Callable[[str], dict[str, Any]], first: dict[str, Any], needs_scores: bool
    ) -> None:
        self._answer, self._read_model, self._needs_scores = answer, read_model, needs_scores
        self.arrays = first
        self.nodes: list[int] = []
        #: Whether `arrays` are older than the run's model, which the store no longer had.
        self.is_stale = False
        self.has_ended = False
        self._scores: dict[str, float] | None = None
        self._hear()

    def train(self, number: int, parts: dict[int, Parts]) -> tuple[int, dict[str, float]]:
        """Returns how many of these nodes have trained, and their metrics."""
        contents = {node: write_instruction(number, each) for node, each in parts.items()}
        if not parts or (news := self._exchange(contents)) is None:
            return 0, {}
        self._scores = news["test"] if news["scores_own_model"] else None
        # A label has this prefix whether or not the client's name has it.
        return news["replies"], {**{name[len("train_") :]: value for name, value in news["train"].items()}, **news["train"]}

    def evaluate(self, nodes: list[int]) -> dict[str, float]:
        """Returns the pooled scores of the model; none if no decision needs them and they are not at hand."""
        if self._scores is None and self._needs_scores and nodes:
            # Sites score the model that a task brings. All are asked, because a few might not reach the quorum.
            news = self._exchange({node: {"scores_only": True} for node in self.nodes})
            self._scores = news and news["test"]
        if self._needs_scores and nodes and not self._scores and not self.has_ended:
            raise AdapterError(
                "it follows the sites' scores, but the run has none for this round. Each site's node.policy must allow them, and "
                "a site needs at least node.policy.cell-min test rows"
            )
        return self._scores or {}

    def require_model(self, arrays: Iterable[Any], source: str) -> None:
        given, own = list(arrays), [each for each in self.arrays.values() if each.size]
        given = [each for each in given if each.size]
        if len(given) != len(own) or not all(map(_is_close, given, own)):
            raise AdapterError(f"{source} has changed the model, but the run continues only from the sites' mean")

    def finish(self) -> None:
        """Ends the run, and returns when it has its result."""
        if not self.has_ended:
            self._answer(ends=True)
            self._hear()

    def _exchange(self, contents: dict[int, Any]) -> dict[str, Any] | None:
        if self.has_ended:
            return None
        first = next(iter(contents.values()))
        if contents.keys() == set(self.nodes) and all(each == first for each in contents.values()):
            self._answer(messages=[{"site": None, "content": first}])
        else:
            self._answer(messages=[{"site": node - FIRST_NODE, "content": each} for node, each in contents.items()])
        return self._hear()

    def _hear(self) -> dict[str, Any] | None:
        line = sys.stdin.readline()
        if not line:
            raise SystemExit("the run has no result")
        news: dict[str, Any] = json.loads(line)
        self.has_ended = "history" in news
        if self.has_ended:
            return None
        self.nodes = [site + FIRST_NODE for site in news["sites"]] or self.nodes or [FIRST_NODE, FIRST_NODE + 1]
        self.is_stale = news["model"] is None
        self.arrays = self.arrays if self.is_stale else self._read_model(news["model"])
        return news


def _is_close(given: Any, own: Any) -> bool:
    if own.dtype.kind != "f":
        # Flower's older FedAvg multiplies integers by a weight that it has rounded down to 0.
        return True
    finite = numpy.abs(own[numpy.isfinite(own)].astype("f8"))
    rounding = max(_TOLERANCE, 8 * float(numpy.finfo(own.dtype).eps))
    return given.size == own.size and bool(
        numpy.allclose(given.reshape(own.shape), own, rtol=0, atol=rounding * finite.max(initial=0), equal_nan=True)
    )


class _LiveGrid(Grid):
    def __init__(self, plan: Plan, run: LedRun, flags: dict[str, bool]) -> None:
        super().__init__(0)
        self._plan, self._run, self._flags = plan, run, flags
        self.round = 0

    def get_node_ids(self) -> list[int]:
        self.nodes = self._run.nodes
        self._plan.limit_minimums(len(self.nodes))
        return super().get_node_ids()

    def send_and_receive(self, messages: Iterable[Any], *, timeout: float | None = None) -> list[Any]:  # type: ignore[override]
        self.forget_waiting()
        messages = list(messages)
        if not messages:
            return []
        records: dict[str, Any] = {"flags": ConfigRecord(self._flags)} if self._flags else {}
        if messages[0].metadata.message_type.startswith("train"):
            # An app's own loop does not say which round it is in.
            self.round += self._plan.own_loop is not None
            count, metrics = self._run.train(self.round, {each.metadata.dst_node_id: self._split(each) for each in messages})
            records["arrays"] = record_of(self._run.arrays)
        else:
            metrics = self._run.evaluate([each.metadata.dst_node_id for each in messages])
            count = len(messages) if metrics else 0
        records["metrics"] = MetricRecord({**metrics, self._plan.weight_key: 1})
        return [Message(RecordDict(records), reply_to=each) for each in messages[:count]]

    def _split(self, message: Any) -> Parts:
        parts = split_message(message)
        if not self._run.has_ended:
            self._run.require_model(arrays_of(message.content[parts[1]]).values(), "the strategy")
        return parts


def lead(plan: Plan, run: LedRun, flags: dict[str, bool]) -> Any:
    """Returns the strategy's Result or History. `flags` are values with which it keeps a reply."""
    if plan.is_legacy:
        return _lead_legacy(plan, run, flags)
    grid = _LiveGrid(plan, run, flags)
    # This process has drawn other initial values than the run's.
    plan.arguments["initial_arrays"].update(record_of(run.arrays))
    if plan.own_loop is None:
        return _lead_strategy(plan, run, grid)
    assert plan.call is not None
    plan.call.arguments.update({name: grid for name, value in plan.call.arguments.items() if isinstance(value, Grid)})
    return plan.own_loop.function(*plan.call.args, **plan.call.kwargs)


def _lead_strategy(plan: Plan, run: LedRun, grid: _LiveGrid) -> Any:
    from flwr.serverapp.strategy import Result

    strategy, given = plan.strategy, plan.arguments
    train_config, test_config = (ConfigRecord() if given.get(name) is None else given[name]
                                 for name in ("train_config", "evaluate_config"))  # fmt: skip
    result = Result(
        arrays=given["initial_arrays"], train_metrics_clientapp={}, evaluate_metrics_clientapp={}, evaluate_metrics_serverapp={}
    )

    def score(number: int) -> None:
        if given.get("evaluate_fn") is not None:
            _require_fresh(run)
            _store(result.evaluate_metrics_serverapp, number, given["evaluate_fn"](number, result.arrays))

    score(0)
    for number in range(1, (plan.rounds or 0) + 1):
        grid.round = number
        replies = grid.send_and_receive(strategy.configure_train(number, result.arrays, train_config, grid))
        if run.has_ended:
            break
        if replies:
            mean, metrics = strategy.aggregate_train(number, replies)
            run.require_model([] if mean is None else arrays_of(mean).values(), f"{type(strategy).__name__}.aggregate_train")
            result.arrays = record_of(run.arrays)
            _store(result.train_metrics_clientapp, number, metrics)
        if replies := grid.send_and_receive(strategy.configure_evaluate(number, result.arrays, test_config, grid)):
            _store(result.evaluate_metrics_clientapp, number, strategy.aggregate_evaluate(number, replies))
        score(number)
        if not run.has_ended and given.get("should_stop") is not None and given["should_stop"](number, result):
            break
    return result


def _lead_legacy(plan: Plan, run: LedRun, flags: dict[str, bool]) -> Any:
    strategy, history = plan.strategy, flwr.server.History()

    def get_model() -> Any:
        return ndarrays_to_parameters(list(run.arrays.values()))

    def score(number: int) -> None:
        if plan.evaluates:
            _require_fresh(run)
        if (found := strategy.evaluate(number, get_model())) is not None:
            history.add_loss_centralized(number, found[0])
            history.add_metrics_centralized(number, found[1])

    score(0)
    for number in range(1, (plan.rounds or 0) + 1):
        manager = plan.register(run.nodes)
        pairs = strategy.configure_fit(number, get_model(), manager)
        for _, instruction in pairs:
            run.require_model(parameters_to_ndarrays(instruction.parameters), f"{type(strategy).__name__}.configure_fit")
        count, metrics = run.train(number, dict(zip((site.node_id for site, _ in pairs), split_instructions("train", pairs))))
        if run.has_ended:
            break
        if count:
            reply = SimpleNamespace(parameters=get_model(), num_examples=1, metrics={**metrics, **flags})
            mean, pooled = strategy.aggregate_fit(number, [(site, reply) for site, _ in pairs[:count]], [])
            run.require_model(parameters_to_ndarrays(mean) if mean else [], f"{type(strategy).__name__}.aggregate_fit")
            history.add_metrics_distributed_fit(number, pooled)
        score(number)
        pairs = strategy.configure_evaluate(number, get_model(), manager)
        scores = dict(run.evaluate([site.node_id for site, _ in pairs]))
        if pairs and "loss" in scores:
            reply = SimpleNamespace(loss=scores.pop("loss"), num_examples=1, metrics=scores)
            loss, pooled = strategy.aggregate_evaluate(number, [(site, reply) for site, _ in pairs], [])
            history.add_loss_distributed(number, loss)
            history.add_metrics_distributed(number, pooled)
    return history


def _store(by_round: dict[int, Any], number: int, metrics: Any) -> None:
    if metrics is not None:
        by_round[number] = metrics


def _require_fresh(run: LedRun) -> None:
    if run.is_stale:
        raise AdapterError(
            "it must score the earlier rounds' models again to continue, but the store no longer has them. Start another run "
            "with model.from, and raise seed-node.models-kept"
        )
