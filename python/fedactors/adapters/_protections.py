"""Refuses a run that lacks a protection which the site's app asks for."""

from __future__ import annotations

from decimal import Decimal
from typing import Any, Iterable, Mapping, Sequence

from .. import _session as session
from .._errors import ShareableError, warn_once
from ._advice import settings_for
from ._demands import KINDS, Demand, Offer, Unmatched


class UnprotectedRun(ShareableError):
    """The message names classes, files and numbers of the app, but nothing about the site's data."""


def _joined(parts: Iterable[str]) -> str:
    *others, last = dict.fromkeys(parts)
    return f"{', '.join(others)} and {last}" if others else last


def _written(value: Any) -> str:
    return value if isinstance(value, str) else f"{Decimal(f'{value:.12g}'):f}"


def _asked(demands: Sequence[Demand]) -> str:
    sources: dict[str, list[str]] = {}
    for demand in demands:
        sources.setdefault(demand.source, []).append(demand.describe())
    return "; ".join(f"{source} asks for {_joined(parts)}" for source, parts in sources.items())


class Protections:
    def __init__(self, options: dict[str, Any]) -> None:
        #: None if the process sends no updates, as when it writes the initial model.
        self.offer = None if options["protection"] is None else Offer(**options["protection"])
        self._waived: list[str] = options["waived"]

    def require(self, demands: Sequence[Demand]) -> None:
        """Raises UnprotectedRun unless the run meets every demand that the site has not waived."""
        if self.offer is None:
            if demands:
                warn_once(f"{_asked(demands)}. Each run that trains is checked for this.")
            return
        unmet = [each for each in demands if each.shortfall(self.offer)]
        if refused := [each for each in unmet if each.kind not in self._waived]:
            if session.start.get("is_trial"):
                raise UnprotectedRun(f"{_asked(refused)}, so each run is checked first")
            raise UnprotectedRun(self._refusal([each for each in demands if each.kind not in self._waived], refused, self.offer))
        if unmet:
            warn_once(f"{_asked(unmet)}. This site trains even without that, because of trainer.waived-protections.")

    def require_names(self, framework: str, missing: Mapping[str, str]) -> None:
        """Refuses the run if the framework lacks a name by which a protection is recognised. `missing` has each name's kind."""
        refused = {name: kind for name, kind in missing.items() if kind not in self._waived}
        if refused and self.offer is not None:
            kinds = [kind for kind in KINDS if kind in self._waived or kind in refused.values()]
            raise UnprotectedRun(
                f"the installed {framework} lacks {_joined(refused)}, so FedActors cannot tell whether the app asks for "
                f"{_joined(refused.values())}. Install a release that FedActors knows, or upgrade FedActors. To train without "
                f"that protection, each site sets trainer.waived-protections = [{', '.join(kinds)}]"
            )

    def _refusal(self, demands: Sequence[Demand], refused: Sequence[Demand], run: Offer) -> str:
        unmatched = [each for each in refused if isinstance(each, Unmatched)]
        sentences = []
        if matched := [each for each in refused if not isinstance(each, Unmatched)]:
            settings = settings_for(demands, run)
            lines = (f"{name} = {_written(value)}" for name, value in settings.items())
            sites = settings.get("run.cohort", 0)
            sentences += [
                f"{_asked(matched)}, but the run {_joined(str(each.shortfall(run)) for each in matched)}",
                f"These settings of the run do the same{f', with at least {sites} sites' if sites > run.cohort else ''}: "
                + ", ".join(lines),
            ]
        for nearest in dict.fromkeys(each.nearest for each in unmatched):
            sentences.append(f"{_asked([each for each in unmatched if each.nearest == nearest])}, which FedActors cannot apply")
            sentences.append(nearest)
        kinds = [kind for kind in KINDS if kind in self._waived or any(each.kind == kind for each in refused)]
        sentences.append(f"To train without that protection, each site sets trainer.waived-protections = [{', '.join(kinds)}]")
        return ". ".join(sentences)
