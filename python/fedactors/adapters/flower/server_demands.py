"""The protections that the server side of a Flower app asks for. FedActors does not run that side."""

from __future__ import annotations

import math
from typing import Any, Iterator, Sequence

from .._demands import CLIPPING, MASKS, NOISE, Clipping, Demand, Masks, Noise, Unmatched
from .library import find

_STRATEGIES = "server.strategy serverapp.strategy"
# The bases of the Message API's wrappers, from which an app can derive its own.
_BASES = "serverapp.strategy.dp_fixed_clipping serverapp.strategy.dp_adaptive_clipping"
_FUNCTIONS = "common.differential_privacy common.dp"
_UNREADABLE = {
    NOISE: ("differential privacy", "privacy.mechanism, privacy.noise-multiplier and privacy.clip-norm"),
    CLIPPING: ("clipping", "training.clip-norm"),
    MASKS: ("secure aggregation", "aggregation.encryption"),
}


def _wrappers(clipping: str) -> tuple[Any, ...]:
    names = [f"DifferentialPrivacy{side}Side{clipping}Clipping" for side in ("Server", "Client")]
    base = "DifferentialPrivacyFixedClippingBase" if clipping == "Fixed" else "DifferentialPrivacyAdaptiveBase"
    return (*find(_STRATEGIES, *names), *find(_BASES, base))


def privacy_wrappers() -> tuple[Any, ...]:
    return (*_wrappers("Fixed"), *_wrappers("Adaptive"), *find(_STRATEGIES, "DPFedAvgAdaptive", "DPFedAvgFixed"))


def demands_of_server(objects: Sequence[Any]) -> list[Demand]:
    """Returns the demands among the objects that the server app would have used."""
    readers = [
        *((base, NOISE, _fixed) for base in _wrappers("Fixed")),
        *((base, NOISE, _adaptive) for base in _wrappers("Adaptive")),
        *((base, NOISE, _dpfedavg) for base in find(_STRATEGIES, "DPFedAvgAdaptive", "DPFedAvgFixed")),
        *((base, MASKS, _workflow) for base in find("server.workflow", "SecAggWorkflow", "SecAggPlusWorkflow")),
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
        unread += [(each, CLIPPING) for each in find(
            _FUNCTIONS, "clip_inputs_inplace", "adaptive_clip_inputs_inplace", "compute_clip_model_update",
            "compute_adaptive_clip_model_update", "clip_by_l2",
        )]  # fmt: skip
    used = {id(each) for each in objects}
    return demands + [_unreadable(kind, each.__name__) for each, kind in unread if id(each) in used]


def noise_functions() -> tuple[Any, ...]:
    return find(
        _FUNCTIONS, "add_gaussian_noise_inplace", "add_gaussian_noise_to_params", "add_localdp_gaussian_noise_to_params",
        "add_gaussian_noise",
    )  # fmt: skip


def release_adaptive_bounds(objects: Sequence[Any]) -> None:
    """Leaves clipping to the run. A wrapper's bound adapts only when it aggregates, so clients would keep the first one."""
    wrappers, older = _wrappers("Adaptive"), find(_STRATEGIES, "DPFedAvgAdaptive")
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
    if isinstance(wrapper, find(_STRATEGIES, "DPFedAvgAdaptive")):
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
