"""The protections that an app can ask for, and whether a run provides them."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import ClassVar, Union

#: The values of trainer.waived-protections.
NOISE, CLIPPING, MASKS, FILTERS = KINDS = ("noise", "clipping", "secure-aggregation", "filters")

# The advice has 12 digits, and must pass the comparison.
_TOLERANCE = 1e-9


@dataclass(frozen=True)
class Offer:
    """What a run does to protect updates. See ProtectionOffer.cs."""

    cohort: int = 1
    rounds: int = 1
    clip_norm: float | None = None
    noise_multiplier: float | None = None
    epsilon: float | None = None
    delta: float | None = None
    #: How many sites can collude with the aggregator without unmasking an update; None without secure aggregation.
    colluders: int | None = None


@dataclass(frozen=True)
class Noise:
    """Gaussian noise on the sum of clipped updates."""

    kind: ClassVar[str] = NOISE
    source: str
    multiplier: float

    def describe(self) -> str:
        return f"differential privacy with a noise multiplier of {self.multiplier:.6g}"

    def shortfall(self, run: Offer) -> str | None:
        if run.noise_multiplier is None:
            return "adds no noise"
        is_enough = run.noise_multiplier >= self.multiplier * (1 - _TOLERANCE)
        return None if is_enough else f"has a noise multiplier of {run.noise_multiplier:.6g}"


@dataclass(frozen=True)
class Budget:
    """The most privacy that all rounds together may spend."""

    kind: ClassVar[str] = NOISE
    source: str
    epsilon: float
    delta: float

    def describe(self) -> str:
        return f"a privacy budget with an epsilon of {self.epsilon:.6g} and a delta of {self.delta:.6g}"

    def shortfall(self, run: Offer) -> str | None:
        if run.epsilon is None or run.delta is None:
            return "adds no noise"
        is_within = run.epsilon <= self.epsilon * (1 + _TOLERANCE) and run.delta <= self.delta * (1 + _TOLERANCE)
        return None if is_within else f"may spend an epsilon of {run.epsilon:.6g} with a delta of {run.delta:.6g}"


@dataclass(frozen=True)
class Clipping:
    kind: ClassVar[str] = CLIPPING
    source: str
    #: The bound, or the first bound if it adapts; None if the app leaves it to the server.
    norm: float | None = None
    #: The settings of privacy.adaptive-clip; empty for a fixed bound.
    adaptive: dict[str, float] = field(default_factory=dict)

    def describe(self) -> str:
        if self.norm is None:
            return "clipping"
        return f"{'adaptive clipping from' if self.adaptive else 'clipping to'} a norm of {self.norm:.6g}"

    def shortfall(self, run: Offer) -> str | None:
        if run.clip_norm is None:
            return "does not clip updates"
        # An adaptive bound has no upper limit. What protects the sites is the noise, which grows with the bound.
        if self.norm is None or (self.adaptive and run.noise_multiplier is not None):
            return None
        return None if run.clip_norm <= self.norm * (1 + _TOLERANCE) else f"clips to a norm of {run.clip_norm:.6g}"


@dataclass(frozen=True)
class Masks:
    """Secure aggregation. A float counts as a fraction: `shares` of the cohort, and `threshold` of the shares."""

    kind: ClassVar[str] = MASKS
    source: str
    shares: float = 1.0
    threshold: float = 2
    weight_max: float | None = None

    def describe(self) -> str:
        if self.threshold == 2:
            return "secure aggregation"
        unit = "shares" if isinstance(self.threshold, int) else "of the shares"
        return f"secure aggregation with a threshold of {self.threshold:.6g} {unit}"

    def cohort_min(self) -> int:
        return max(3, self.threshold if isinstance(self.threshold, int) else 0)

    def colluders(self, cohort: int) -> int:
        """Returns how many colluders the threshold withstands. All other sites together can always subtract their updates."""
        shares = self.shares if isinstance(self.shares, int) else round(self.shares * cohort)
        if shares < 3:
            shares = cohort
        elif shares < cohort and shares % 2 == 0 and not isinstance(self.shares, int):
            # A site has as many neighbours on one side as on the other, and keeps one share.
            shares += 1
        threshold = self.threshold if isinstance(self.threshold, int) else max(2, round(self.threshold * shares))
        return min(threshold - 1, cohort - 2)

    def shortfall(self, run: Offer) -> str | None:
        if run.colluders is None:
            return "does not mask updates"
        if run.cohort < self.cohort_min():
            return f"may have rounds of only {run.cohort} sites"
        if run.colluders == 0:
            return "has masks that withstand no colluding site"
        is_enough = run.colluders >= self.colluders(run.cohort)
        return None if is_enough else f"has masks that {run.colluders + 1} colluding sites can remove"


@dataclass(frozen=True)
class Unmatched:
    """A protection that FedActors does not have, or whose strength cannot be read. Only a waiver lets the run start."""

    kind: str
    source: str
    what: str
    #: A sentence about what comes closest.
    nearest: str

    def describe(self) -> str:
        return self.what

    def shortfall(self, run: Offer) -> str | None:
        return "has no equivalent"


Demand = Union[Noise, Budget, Clipping, Masks, Unmatched]
