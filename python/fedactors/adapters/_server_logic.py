"""Refuses a Flower server or an NVFlare job that would give another model than FedActors does."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Iterable

from ._errors import AdapterError, not_carried_over

SETTING = "trainer.replace-server-logic = true"


@dataclass(frozen=True)
class RunFacts:
    """What the starter's machine knows of a run. See AdaptedClients.cs."""

    sites: int
    cohort: int
    rounds: int
    quorum: int
    can_be_led: bool


@dataclass(frozen=True)
class Difference:
    #: A clause that names the method or argument, and says what it does.
    what: str
    #: A sentence about what FedActors would do instead.
    instead: str


def read_facts(options: dict[str, Any]) -> RunFacts | None:
    return None if options["run"] is None else RunFacts(**options["run"])


def require_same_model(differences: Iterable[Difference], options: dict[str, Any]) -> None:
    """Raises AdapterError for any difference, unless the user has accepted FedActors' behaviour or nothing is trained."""
    differences, facts = list(dict.fromkeys(differences)), read_facts(options)
    trains = (options["protection"] is not None or options.get("record_to")) and (facts is None or facts.rounds > 0)
    if differences and trains and not options["replaces_logic"]:
        sentences = " ".join(f"{each.what}. {each.instead}." for each in differences)
        raise AdapterError(f"the model would differ from the framework's: {sentences} To accept that, set {SETTING}")
    for each in differences:
        not_carried_over(each.what, each.instead)
