"""Decides whether a strategy's aggregation is the weighted mean, which is all that masks reveal."""

from __future__ import annotations

import ast
import contextlib
import itertools
import math
from typing import Any, Iterator
from unittest import mock

from .._server_logic import Difference
from .library import find
from .own_code import Part, Source, State, get_callee, is_flowers, list_definitions
from .server import Plan
from .server_demands import privacy_wrappers

# Only advice. Whether a strategy is refused does not depend on this table.
_CLOSEST = {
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
INSTEAD = "FedActors would use strategy.name and aggregation.rule, which by default take the weighted mean"
_FLAGS_MAX, _PROBED_REPLIES = 4, 5


class Aggregation:
    def __init__(self, plan: Plan) -> None:
        self._plan, self._method = plan, "aggregate_fit" if plan.is_legacy else "aggregate_train"
        self.differences: list[Difference] = []
        #: The values of flags in a reply with which the strategy leaves that reply out. A site can apply them itself.
        self.skipped: list[dict[str, bool]] = []
        #: Values of those flags with which it keeps a reply.
        self.kept: dict[str, bool] = {}
        for strategy in plan.layers():
            self._review(strategy)

    def _review(self, strategy: Any) -> None:
        for part in list_definitions(strategy, self._method):
            if not part.is_own:
                self._review_flowers(part)
                return
            source = Source(part.function)
            if not _returns_mean(source, self._method):
                self.differences.append(Difference(f"{part.name} computes or changes the model itself", INSTEAD))
                return
            last = max(call.end_lineno for call in source.list_calls(self._method))
            replies = source.get_parameter(2)
            is_plain = all(read.lineno > last for read in source.list_reads(replies, self._method))
            if not (is_plain and source.list_uses(replies)) and not self._learn_selection():
                self.differences.append(Difference(f"{part.name} chooses or changes the sites' replies by their values", INSTEAD))

    def _review_flowers(self, part: Part) -> None:
        # The run is checked for what Flower's privacy wrappers do.
        means = [vars(each).get(self._method) for each in (*find("FedAvg"), *privacy_wrappers())]
        if part.function not in means and not getattr(part.function, "__isabstractmethod__", False):
            closest = _CLOSEST.get(part.name.partition(".")[0])
            instead = f"{INSTEAD}; the closest match is {closest}" if closest else INSTEAD
            self.differences.append(Difference(f"{part.name} does not return the weighted mean of the sites' models", instead))

    def _learn_selection(self) -> bool:
        """Whether the code before the mean only leaves out replies by their own flags. The code after it does not run."""
        read: dict[str, bool] = {}
        try:
            outcomes = self._try_flags(read)
        except Exception:
            return False
        if any(outcome is None for _, outcome in outcomes):
            return False
        self.skipped = [flags for flags, is_kept in outcomes if not is_kept]
        self.kept = next((flags for flags, is_kept in outcomes if is_kept), {})
        return len(self.skipped) < len(outcomes)

    def _try_flags(self, read: dict[str, bool]) -> list[tuple[dict[str, bool], bool | None]]:
        """Tries all values of the flags, and begins again whenever the strategy reads another flag."""
        names = list(read)
        if len(names) > _FLAGS_MAX:
            return [({}, None)]
        cases = [dict(zip(names, values)) for values in itertools.product((False, True), repeat=len(names))]
        rounds = sorted({1, 2, self._plan.rounds or 1})
        passed = [self._pass_replies(number, cases * _PROBED_REPLIES, read) for number in rounds]
        if len(read) > len(names):
            return self._try_flags(read)
        outcomes = [{kept for each in passed for kept in each[at :: len(cases)]} for at in range(len(cases))]
        return [(flags, outcome.pop() if len(outcome) == 1 else None) for flags, outcome in zip(cases, outcomes)]

    def _pass_replies(self, number: int, cases: list[dict[str, bool]], read: dict[str, bool]) -> list[bool]:
        """Returns whether each reply reaches Flower's mean."""
        probes = [_Probe(flags, read) for flags in cases]
        arguments = ([(_Probe({}, read), probe) for probe in probes], []) if self._plan.is_legacy else (probes,)
        reached: list[int] = []
        with contextlib.ExitStack() as patches:
            for base in find("FedAvg"):
                patches.enter_context(mock.patch.object(base, self._method, _report_replies, create=True))
            try:
                getattr(self._plan.strategy, self._method)(number, *arguments)
            except _Reached as found:
                reached = [id(each[1] if self._plan.is_legacy else each) for each in found.replies]
        if len(set(reached)) < len(reached) or not set(reached) <= set(map(id, probes)):
            raise TypeError("the replies are repeated or replaced")
        return [id(probe) in reached for probe in probes]


class _Reached(BaseException):
    def __init__(self, replies: Any) -> None:
        self.replies = list(replies)


def _report_replies(self: Any, server_round: int, replies: Any = None, *rest: Any, results: Any = None, **named: Any) -> None:
    raise _Reached(results if replies is None else replies)


class _Probe:
    """Stands for a reply and for all that follows from it. Only the truth of a named entry can be tested."""

    def __init__(self, flags: dict[str, bool], read: dict[str, bool], key: str | None = None) -> None:
        vars(self).update(_flags=flags, _read=read, _key=key)

    def _derive(self, *arguments: Any, **options: Any) -> _Probe:
        return _Probe(self._flags, self._read)

    def _refuse(self, *arguments: Any) -> Any:
        raise TypeError("the strategy depends on a single site's values")

    def get(self, key: Any, default: Any = None) -> _Probe:
        return _Probe(self._flags, self._read, key if isinstance(key, str) else None)

    def has_content(self) -> bool:
        return True

    def has_error(self) -> bool:
        return False

    def __bool__(self) -> bool:
        self._read[self._key or self._refuse()] = True
        return bool(self._flags.get(self._key, False))

    def __iter__(self) -> Iterator[_Probe]:
        return iter([self._derive()])

    def __format__(self, form: str) -> str:
        return "?"

    def __getattr__(self, name: str) -> Any:
        if name.startswith("__"):
            raise AttributeError(name)
        return self._derive()

    @property  # type: ignore[misc]
    def __class__(self) -> type:
        # Apps check the type of a flag.
        return bool if self._key else _Probe

    __getitem__ = get
    __call__ = __add__ = __radd__ = __mul__ = __rmul__ = __truediv__ = _derive
    __setattr__ = __setitem__ = __contains__ = __eq__ = __ne__ = __lt__ = __le__ = __gt__ = __ge__ = _refuse


def list_model_names(source: Source, *methods: str) -> tuple[set[str], set[str]]:
    """Returns the variables that get the whole result of these methods, and those that get its model."""
    wholes, models = set(), set()
    for node in source.nodes:
        if isinstance(node, ast.Assign) and (get_callee(node.value) in methods or getattr(node.value, "id", None) in wholes):
            target = node.targets[0]
            if isinstance(target, ast.Name):
                wholes.add(target.id)
            elif isinstance(target, ast.Tuple) and isinstance(target.elts[0], ast.Name):
                models.add(target.elts[0].id)
    return wholes, models


def _returns_mean(source: Source, method: str) -> bool:
    """Whether an override returns the model of the method that it overrides, unchanged."""
    wholes, models = list_model_names(source, method)
    if any(len(source.list_uses(name, ast.Store)) > 1 or source.is_changed(name) for name in wholes | models):
        return False

    def is_sound(statement: Any) -> bool:
        value = statement.value
        if get_callee(value) == method or getattr(value, "id", None) in wholes:
            return True
        model = value.elts[0] if isinstance(value, ast.Tuple) else value
        if isinstance(model, ast.Subscript):
            return getattr(model.value, "id", None) in wholes
        if not isinstance(model, ast.Constant):
            return getattr(model, "id", None) in models
        # A round without a model is sound only if it has had no replies.
        test = getattr(source.get_parent(statement), "test", None)
        allowed = {*source.parameters[2:], *wholes, *models}
        return test is not None and {each.id for each in ast.walk(test) if isinstance(each, ast.Name)} <= allowed

    returns = [node for node in source.nodes if isinstance(node, ast.Return)]
    return bool(source.list_calls(method)) and bool(returns) and all(map(is_sound, returns))


def is_weighted_mean(part: Part, plan: Plan) -> bool:
    """Whether a function that aggregates metrics gives the same result if each site reports the pooled metrics."""
    from flwr.common import MetricRecord, RecordDict

    names, counts, values = {"loss", "accuracy", *State().add(part).words} - {plan.weight_key}, (2, 3, 11), (0.75, 0.125, 0.5)

    def aggregate(weights: tuple[int, ...], scores: tuple[float, ...]) -> Any:
        sites = [(weight, dict.fromkeys(names, score)) for weight, score in zip(weights, scores)]
        if plan.is_legacy:
            return part.function(sites)
        records = [RecordDict({"metrics": MetricRecord({**each, plan.weight_key: weight})}) for weight, each in sites]
        return part.function(records, plan.weight_key)

    mean = sum(count * value for count, value in zip(counts, values)) / sum(counts)
    try:
        own, pooled = aggregate(counts, values), aggregate((1, 1, 1), (mean, mean, mean))
        return is_flowers(part.function) or all(math.isclose(own[name], pooled[name]) for name in own)
    except Exception:
        return False
