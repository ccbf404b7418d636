"""The protections that the server side of a Flower app asks for. FedActors does not run that side."""

from __future__ import annotations

import math
from typing import Any, Iterator, Sequence

from .._demands import CLIPPING, MASKS, NOISE, Budget, Clipping, Demand, Masks, Noise, Unmatched
from .._errors import not_carried_over
from . import names
from .library import find
from .unknown import unknown_protections

_UNREADABLE = {
    NOISE: ("differential privacy", "privacy.mechanism, privacy.noise-multiplier and privacy.clip-norm"),
    CLIPPING: ("clipping", "training.clip-norm"),
    MASKS: ("secure aggregation", "aggregation.encryption"),
}


def privacy_wrappers() -> tuple[Any, ...]:
    return find(*names.FIXED, *names.ADAPTIVE, *names.DPFEDAVG)


def demands_of_server(objects: Sequence[Any]) -> list[Demand]:
    """Returns the demands among the objects that the server app would have used."""
    readers = [
        *((base, NOISE, _fixed) for base in find(*names.FIXED)),
        *((base, NOISE, _adaptive) for base in find(*names.ADAPTIVE)),
        *((base, NOISE, _dpfedavg) for base in find(*names.DPFEDAVG)),
        *((base, MASKS, _workflow) for base in find(*names.WORKFLOWS)),
    ]
    demands: list[Demand] = []
    bases = tuple(base for base, _, _ in readers)
    instances = [each for each in objects if issubclass(type(each), bases)]
    for each in instances:
        base, kind, read = next(reader for reader in readers if isinstance(each, reader[0]))
        try:
            demands += read(base.__name__, each)
        except AttributeError:
            demands.append(_unreadable(kind, base.__name__))
    # Code that FedActors never runs may create a wrapper, or call Flower's functions. Its numbers are then unknown.
    unread = [(base, kind) for base, kind, _ in readers if not any(isinstance(each, base) for each in instances)]
    if not any(each.kind in (NOISE, CLIPPING) for each in demands):
        unread += [(each, NOISE) for each in noise_functions()]
        unread += [(each, CLIPPING) for each in find(*names.CLIPPING_FUNCTIONS)]
    used = {id(each) for each in objects}
    unread = [(each, kind) for each, kind in unread if id(each) in used] + unknown_protections(objects)
    demands += [_unreadable(kind, each.__name__) for each, kind in unread]
    return demands + _budgets(objects)


def noise_functions() -> tuple[Any, ...]:
    return find(*names.NOISE_FUNCTIONS)


def release_accountants(objects: Sequence[Any]) -> None:
    """Leaves accounting to the run. A wrapper's accountant is never charged here, and would reject the placeholder nodes."""
    tell_of_accountants(objects)
    for wrapper in _accounted(objects):
        wrapper.accountant = None


def tell_of_accountants(objects: Sequence[Any]) -> None:
    if _accounted(objects):
        not_carried_over(
            "the account of the server app's accountant",
            "It omits this run's rounds, so read the spent budget in the run's summary or with fedactors status",
        )


def release_adaptive_bounds(objects: Sequence[Any]) -> None:
    """Leaves clipping to the run. A wrapper's bound adapts only when it aggregates, so clients would keep the first one."""
    wrappers, older = find(*names.ADAPTIVE), find("DPFedAvgAdaptive")
    for each in objects:
        if issubclass(type(each), wrappers):
            each.clipping_norm = math.inf
        # Noise that clients add is proportional to the bound.
        elif issubclass(type(each), older) and each.server_side_noising:
            each.clip_norm = math.inf


def _unreadable(kind: str, name: str) -> Unmatched:
    what, settings = _UNREADABLE[kind]
    return Unmatched(
        kind, f"the server app's use of {name}", f"{what} of unknown strength",
        f"Start one of Flower's wrappers or workflows first, so that its numbers can be read, or set {settings} yourself and "
        "waive the app's protection",
    )  # fmt: skip


def _accounted(objects: Sequence[Any]) -> list[Any]:
    wrappers = privacy_wrappers()
    return [each for each in objects if issubclass(type(each), wrappers) and getattr(each, "accountant", None) is not None]


def _budgets(objects: Sequence[Any]) -> list[Demand]:
    """Reads the budgets of the wrappers' accountants, and of those that the app's own code charges."""
    source, kinds = "the server app's accountant", find(names.BUDGET)
    accountants = [wrapper.accountant for wrapper in _accounted(objects)]
    configs: list[Any] = [getattr(each, "config", None) for each in accountants]
    configs += [each for each in objects if issubclass(type(each), kinds)]
    nearest = "Set privacy.epsilon and privacy.delta to the budget that is left, and waive the app's protection"
    try:
        limits = {(float(each.max_epsilon), float(each.target_delta)) for each in configs if each.max_epsilon is not None}
    except AttributeError:
        return [Unmatched(NOISE, source, "a privacy budget of unknown size", nearest)]
    if limits and any(getattr(each, "num_releases", 0) for each in accountants):
        return [Unmatched(NOISE, source, "a privacy budget that is partly spent", nearest)]
    return [Budget(source, epsilon, delta) for epsilon, delta in sorted(limits)]


def _noisy(source: str, multiplier: float, clipping: Clipping) -> Iterator[Demand]:
    if multiplier > 0:
        yield Noise(source, float(multiplier))
    yield clipping


def _fixed(source: str, wrapper: Any) -> Iterator[Demand]:
    return _noisy(source, wrapper.noise_multiplier, Clipping(source, float(wrapper.clipping_norm)))


def _adaptive(source: str, wrapper: Any) -> Iterator[Demand]:
    # Flower states the share of clipped updates, and FedActors that of the others.
    quantile = 1 - wrapper.target_clipped_quantile
    return _adapting(source, wrapper, wrapper.clipping_norm, quantile, wrapper.clipped_count_stddev)


def _dpfedavg(source: str, wrapper: Any) -> Iterator[Demand]:
    if isinstance(wrapper, find("DPFedAvgAdaptive")):
        return _adapting(source, wrapper, wrapper.clip_norm, wrapper.clip_norm_target_quantile, wrapper.clip_count_stddev)
    return _noisy(source, wrapper.noise_multiplier, Clipping(source, float(wrapper.clip_norm)))


def _adapting(source: str, wrapper: Any, norm: float, quantile: float, count_noise: float) -> Iterator[Demand]:
    # The wrapper keeps only the multiplier of the sum. Recover the overall one (Andrew et al. 2021, theorem 1).
    multiplier = wrapper.noise_multiplier and abs((wrapper.noise_multiplier**-2 + (2 * count_noise) ** -2) ** -0.5)
    settings = {
        "quantile": min(max(quantile, 0.001), 0.999),
        "learning-rate": min(wrapper.clip_norm_lr, 10),
        "count-noise": count_noise,
    }
    return _noisy(source, multiplier, Clipping(source, float(norm), settings))


def _workflow(source: str, workflow: Any) -> Iterator[Demand]:
    yield Masks(source, workflow.num_shares, workflow.reconstruction_threshold, workflow.max_weight)
