"""Translates an app's protections into the settings of a run."""

from __future__ import annotations

import math
from typing import Any, Sequence

from ._demands import Budget, Clipping, Demand, Masks, Noise, Offer

# The defaults of privacy.delta, aggregation.dropout-rate and aggregation.corruption-rate.
_DELTA, _DROPOUT_RATE, _CORRUPTION_RATE = 1e-5, 0.2, 0.1


def settings_for(demands: Sequence[Demand], run: Offer) -> dict[str, Any]:
    """Returns the settings with which the run meets all demands that can be met. They keep what the run already provides."""
    noises = [each.multiplier for each in demands if isinstance(each, Noise)]
    budgets = [each for each in demands if isinstance(each, Budget)]
    clippings = [each for each in demands if isinstance(each, Clipping)]
    masks = [each for each in demands if isinstance(each, Masks)]
    is_private = bool(noises or budgets) or run.noise_multiplier is not None
    settings: dict[str, Any] = {}
    if is_private:
        settings["privacy.mechanism"] = "distributed" if masks or run.colluders is not None else "central"
    delta = min([run.delta or _DELTA, *(each.delta for each in budgets)])
    epsilons = [each.epsilon for each in budgets]
    if noises:
        multiplier = max([*noises, run.noise_multiplier or 0])
        settings["privacy.noise-multiplier"] = multiplier
        epsilons.append(_epsilon(multiplier, run.rounds, delta))
    if epsilons:
        settings["privacy.epsilon"] = min(epsilons)
        if delta < (run.delta or _DELTA):
            settings["privacy.delta"] = delta
        # Noise needs a fixed cohort, and the run may have cohort = all.
        settings["run.cohort"] = run.cohort
    norms = [norm for norm in (run.clip_norm, *(each.norm for each in clippings)) if norm is not None]
    # Masks need no clipping norm, and one would widen them to 32 bits.
    if is_private or clippings:
        settings["privacy.clip-norm" if is_private else "training.clip-norm"] = min(norms, default=1)
    if is_private and run.noise_multiplier is None and run.clip_norm is not None:
        settings["training.clip-norm"] = "null"
    if noises and clippings and all(each.adaptive for each in clippings):
        settings["privacy.adaptive-clip.enabled"] = "true"
        settings.update({f"privacy.adaptive-clip.{name}": value for name, value in clippings[0].adaptive.items()})
    if masks:
        settings.update(_masks(masks, run, is_private))
    elif is_private and run.noise_multiplier is None and run.colluders is not None:
        settings.update(_masks_under_noise(run))
    return settings


def _masks_under_noise(run: Offer) -> dict[str, Any]:
    """Noise ends the default masks. Shared noise needs stated ones, which a run that allows sums of two sites cannot have."""
    return _masks([Masks("the run")], run, is_private=True) if run.colluders else {"privacy.mechanism": "central"}


def _epsilon(multiplier: float, rounds: int, delta: float) -> int:
    """Returns a budget that lasts for all rounds: the bound from zero-concentrated privacy, without credit for sampling."""
    rho = rounds / (2 * multiplier**2)
    return min(math.ceil(rho + 2 * math.sqrt(rho * math.log(1 / delta))), 10**6)


def _masks(masks: Sequence[Masks], run: Offer, is_private: bool) -> dict[str, Any]:
    cohort = max(run.cohort, *(each.cohort_min() for each in masks))
    colluders = max(run.colluders or 0, *(each.colluders(cohort) for each in masks))
    # Unlike secagg, secagg-plus can plan for no dropouts, which the highest thresholds need.
    settings: dict[str, Any] = {"aggregation.encryption": "secagg-plus", "run.cohort": cohort}
    if colluders > math.ceil(cohort * _CORRUPTION_RATE - 1e-9):
        settings["aggregation.corruption-rate"] = _rate(colluders, cohort)
    # Unmasking needs more surviving neighbours than there are colluders.
    if (dropouts := cohort - 2 - colluders) < math.ceil(cohort * _DROPOUT_RATE - 1e-9):
        settings["aggregation.dropout-rate"] = _rate(max(0, dropouts), cohort)
    if (weight := max(each.weight_max or 0 for each in masks)) and not is_private:
        settings["aggregation.weight-max"] = min(math.ceil(weight), 1 << 24)
    return settings


def _rate(sites: int, cohort: int) -> float:
    """Returns a short fraction of the cohort that FedActors rounds up to this many sites."""
    scale = 10 ** (len(str(cohort)) + 1)
    return sites * scale // cohort / scale
