"""Decides how a server app's logic runs: from a record, live beside the rounds, or not at all (decision 116)."""

from __future__ import annotations

import ast
import inspect
from dataclasses import dataclass
from typing import Any, Iterable, Iterator, Mapping

from .._errors import not_carried_over
from .._server_logic import Difference, RunFacts
from .aggregation import INSTEAD, Aggregation, is_weighted_mean, list_model_names
from .messages import Messages
from .own_code import Part, Source, State, delegates, get_callee, is_flowers, list_definitions
from .replay import ROUNDS_MAX
from .server import Plan

_TRAIN_CONFIGURATION, _TEST_CONFIGURATION = ("configure_train", "configure_fit"), ("configure_evaluate",)
_AGGREGATIONS = ("aggregate_train", "aggregate_fit", "aggregate_evaluate")
_TEST_METRICS = ("evaluate_metrics_aggr_fn", "evaluate_metrics_aggregation_fn")
_METRICS = ("train_metrics_aggr_fn", "fit_metrics_aggregation_fn", *_TEST_METRICS)
#: The arguments of Flower's own `start` that FedActors applies. Any other one is refused.
_ARGUMENTS = (
    "self", "grid", "initial_arrays", "num_rounds", "timeout", "train_config", "evaluate_config", "evaluate_fn", "should_stop",
)  # fmt: skip
_MESSAGE_PARTS = ("FitIns", "RecordDict")
_OWN_ROUNDS = "FedActors would run all of run.rounds with every site, and with the configuration of the initial model"


@dataclass(frozen=True)
class Lead:
    """Why the server must run beside the rounds."""

    reason: str
    #: Whether the recorded messages would be wrong. Otherwise the server only chooses sites.
    changes_messages: bool = True
    #: The fewest sites that it is known to choose; None if it chooses all.
    sites_min: int | None = None


class Logic:
    """What the app overrides and passes. The strategy's configuring code runs only in `find_lead`."""

    def __init__(self, plan: Plan) -> None:
        self._plan = plan
        self.aggregation = Aggregation(plan)
        self._deciders = [
            *self._list_methods(*_TRAIN_CONFIGURATION), *self._list_functions("on_fit_config_fn"),
            *list_definitions(plan.manager, "sample"),
        ]  # fmt: skip
        self._observers = _keep_own([
            *self._list_methods(*_AGGREGATIONS, "evaluate"), *self._list_functions("evaluate_fn", *_METRICS),
        ])  # fmt: skip
        self._steering = list(self._list_steering())
        self.differences = [*self.aggregation.differences, *self._review_rounds(), *self._review_scores()]

    @property
    def reads_test_scores(self) -> bool:
        """Whether a decision can depend on the sites' evaluation of a round's model."""
        stops = self._list_functions("should_stop")
        if self._plan.own_loop is not None or "evaluate_metrics_clientapp" in State().add(*stops).words:
            return True
        scorers = _keep_own([*self._list_methods("aggregate_evaluate"), *self._list_functions(*_TEST_METRICS)])
        return any(self._steers(part) or State().add(part).writes & State().add(*stops).reads for part in scorers)

    def find_lead(self, messages: Messages, arrays: Mapping[str, Any], facts: RunFacts | None) -> Lead | None:
        """Tries the strategy's configuration on placeholder nodes, and adds to `differences` what that shows."""
        messages.until("train", min(self._plan.rounds or 1, ROUNDS_MAX), arrays)
        trial, own = messages.trial, _keep_own(self._deciders)
        name = (own or self._deciders or [Part("the strategy", None)])[0].name
        fewest = trial.sites_min if 0 < trial.sites_min < len(messages.grid.nodes) else None
        if trial.changes_model:
            self.differences.append(Difference(f"{name} sends other arrays than the global model", "Sites would get that model"))
        reasons = [
            *self._steering,
            *([f"{name} sends different messages to different sites"] if trial.differs_by_site else []),
            *([f"{name} skips rounds"] if trial.skips_rounds else []),
        ]
        if reasons and trial.has_other_arrays:
            self.differences.append(Difference(f"{name} sends arrays beside the model", "They would keep their first values"))
        if reasons:
            return Lead(reasons[0], sites_min=fewest)
        if fewest is None:
            return None
        if choosers := [part for part in own if part.owner is not None and not _keeps_selection(Source(part.function))]:
            return Lead(f"{choosers[0].name} chooses the sites of a round", changes_messages=False, sites_min=fewest)
        if facts is not None and facts.cohort != fewest and facts.can_be_led:
            fraction = "fraction_fit" if self._plan.is_legacy else "fraction_train"
            return Lead(f"{fraction} chooses {fewest} of {facts.sites} sites", changes_messages=False, sites_min=fewest)
        if facts is not None and facts.cohort != fewest:
            # The run's own sampling is part of its privacy guarantee.
            not_carried_over("the strategy's sampling of clients", "run.cohort sets how many sites take part in a round")
        return None

    def tell_unused_code(self) -> None:
        """Logs the code that sees results without steering, and that runs only in a run which the server leads."""
        for part in _keep_own([*self._list_methods(*_AGGREGATIONS), *self._list_functions(*_METRICS)]):
            not_carried_over(f"what {part.name} logs, saves or reports", "Metrics are means, weighted by the sites' examples")

    def _list_methods(self, *names: str) -> list[Part]:
        return [part for strategy in self._plan.layers() for part in list_definitions(strategy, *names)]

    def _list_functions(self, *names: str) -> list[Part]:
        found = ((name, each) for name in names for each in (*self._plan.values(name), self._plan.arguments.get(name)))
        return [Part(name, function) for name, function in found if function is not None]

    def _list_steering(self) -> Iterator[str]:
        if self._plan.own_loop is not None:
            yield f"{self._plan.own_loop.name} runs its own rounds"
        if self._list_functions("should_stop"):
            yield "should_stop can end the training early"
        yield from (f"{part.name} can change or end later rounds" for part in self._observers if self._steers(part))
        for part in _keep_own(self._list_methods(*_TRAIN_CONFIGURATION)):
            source = Source(part.function)
            if not source.nodes or source.list_reads(source.get_parameter(2), *_TRAIN_CONFIGURATION, *_MESSAGE_PARTS):
                yield f"{part.name} reads each round's model"

    def _steers(self, observer: Part, deciders: Iterable[Part] | None = None) -> bool:
        source = Source(observer.function)
        # A `raise` in the aggregation of updates rejects a malformed reply.
        can_raise = not observer.name.endswith(_AGGREGATIONS[:2]) and any(isinstance(node, ast.Raise) for node in source.nodes)
        if deciders is None and (can_raise or source.list_calls("exit", "_exit")):
            return True
        read = State().add(*(self._deciders if deciders is None else deciders)).reads
        return bool(State().add(observer).writes & {*read, id(self._plan.arguments.get("train_config"))})

    def _review_rounds(self) -> Iterator[Difference]:
        plan = self._plan
        if plan.starts_again:
            yield Difference("the server app calls start again after its first strategy", "FedActors would run only the first")
        for name in plan.stated.keys() - {*_ARGUMENTS}:
            yield Difference(f"the server app passes {name} to start", "FedActors would ignore that argument")
        if plan.own_loop is not None and not _keeps_to_strategy(Source(plan.own_loop.function)):
            yield Difference(f"{plan.own_loop.name} reads the sites' replies or changes the model itself", INSTEAD)
        for part in _keep_own(plan.workflows):
            # A subclass of one of Flower's workflows is checked as a protection.
            if not any(map(is_flowers, type(part.function).__mro__)):
                yield Difference(f"the server app passes its own {part.name}", "FedActors would run its own rounds")
        overridable = [name for base in type(plan.server).__mro__ if is_flowers(base) for name in vars(base)]
        rounds = [name for name in overridable if name.endswith(("fit", "_round", "_parameters"))]
        for part in _keep_own(list_definitions(plan.server, *rounds)):
            if not (part.name.endswith(".fit") and delegates(part.function, "fit")):
                yield Difference(f"{part.name} replaces a part of Flower's rounds", "FedActors would run its own rounds")

    def _review_scores(self) -> Iterator[Difference]:
        """A leading server gets only the pooled metrics, and the sites evaluate with the recorded configuration."""
        if not self._steering:
            return
        pooled = "FedActors has only their weighted mean, so it would not follow the app's decisions"
        for part in _keep_own(self._list_methods(*_AGGREGATIONS)):
            source = Source(part.function)
            is_selection = self.aggregation.skipped and not part.name.endswith("evaluate") and not self._steers(part)
            if source.list_reads(source.get_parameter(2), *_AGGREGATIONS) and not is_selection:
                yield Difference(f"{part.name} reads each site's reply, and {self._steering[0]}", pooled)
        for part in _keep_own(self._list_functions(*_METRICS)):
            if not is_weighted_mean(part, self._plan):
                yield Difference(f"{part.name} needs each site's metrics, and {self._steering[0]}", pooled)
        testers = _keep_own([*self._list_methods(*_TEST_CONFIGURATION), *self._list_functions("on_evaluate_config_fn")])
        testers = [part for part in testers if part.owner is None or not _only_skips_tests(Source(part.function))]
        if self.reads_test_scores and any(self._steers(part, testers) for part in self._observers if testers):
            yield Difference(f"{testers[0].name} follows the results", "The sites would evaluate with its first configuration")


def describe_unled(lead: Lead, facts: RunFacts | None) -> Difference | None:
    """Returns why the run cannot follow a leading server, or None."""
    if facts is not None and not facts.can_be_led:
        return Difference(f"{lead.reason}, which a private or asynchronous run does not allow", _OWN_ROUNDS)
    if facts is not None and lead.sites_min is not None and lead.sites_min < facts.quorum:
        return Difference(
            f"{lead.reason}, and a round then has {lead.sites_min} of the {facts.quorum} sites that the run needs",
            f"Set run.uploads-min = {lead.sites_min}, which for one site means no masks, or FedActors would ask every site",
        )
    return None


def describe_replaced(lead: Lead) -> Difference:
    return Difference(lead.reason, _OWN_ROUNDS)


def _keep_own(parts: Iterable[Part]) -> list[Part]:
    return [part for part in parts if part.is_own and not inspect.isbuiltin(part.function)]


def _keeps_selection(method: Source) -> bool:
    """Whether an override of `configure_train` leaves the choice of sites to Flower's."""
    returns = [node.value for node in method.nodes if isinstance(node, ast.Return)]
    reads_sites = method.list_reads(method.get_parameter(len(method.parameters) - 1), *_TRAIN_CONFIGURATION)
    return bool(returns) and all(get_callee(value) in _TRAIN_CONFIGURATION for value in returns) and not reads_sites


def _only_skips_tests(method: Source) -> bool:
    """Whether an override of `configure_evaluate` returns nothing, or else Flower's messages for unchanged arguments."""
    returned = [node.value for node in method.nodes if isinstance(node, ast.Return)]
    choices = [each for value in returned for each in ([value.body, value.orelse] if isinstance(value, ast.IfExp) else [value])]

    def is_plain(value: Any) -> bool:
        if get_callee(value) not in _TEST_CONFIGURATION:
            return isinstance(value, ast.List) and not value.elts
        given = [*value.args, *(each.value for each in value.keywords)]
        return all(getattr(each, "id", None) in method.parameters for each in given)

    uses = (
        [*method.list_reads(name, *_TEST_CONFIGURATION), *method.list_uses(name, ast.Store)] for name in method.parameters[2:]
    )
    return bool(choices) and all(map(is_plain, choices)) and not any(uses)


def _keeps_to_strategy(loop: Source) -> bool:
    """Whether a loop gives all replies to its strategy, and trains on from the model that the strategy returns."""
    exchanges = loop.list_calls("send_and_receive")
    if not exchanges or not all(loop.is_passed_on(call, _AGGREGATIONS) for call in exchanges):
        return False
    _, models = list_model_names(loop, "aggregate_train")
    sent = [(call.args[1:2] or [each.value for each in call.keywords if each.arg == "arrays"])[0]
            for call in loop.list_calls("configure_train")]  # fmt: skip

    def is_model(node: Any, seen: frozenset[str] = frozenset()) -> bool:
        name = getattr(node, "id", None)
        if name is None or name in seen:
            return name is not None
        sources = [loop.get_parent(use) for use in loop.list_uses(name, ast.Store)]
        return not loop.is_changed(name) and all(
            name in models if isinstance(each, ast.Tuple) else is_model(getattr(each, "value", None), seen | {name})
            for each in sources
        )

    return bool(sent) and all(map(is_model, sent))
