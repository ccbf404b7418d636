"""Makes sure that each protection of a Flower app is applied, either by its client or by the run."""

from __future__ import annotations

import functools
import math
from typing import Any, Callable, Sequence

from ..._generators import seed_secretly
from .._demands import MASKS, Clipping, Demand, Masks
from .._protections import Protections
from . import names
from .library import find, load, replace
from .reachable import reachable
from .server_demands import demands_of_server, noise_functions, release_accountants, release_adaptive_bounds
from .unknown import missing_names, unknown_protections


class Protection:
    """Create this before the app is imported, because it replaces functions of flwr."""

    def __init__(self, protections: Protections) -> None:
        self._protections = protections
        load()
        protections.require_names("Flower", missing_names())
        self._masks = {mod.__name__: self._replace_masks(mod) for mod in find(*names.MASKING_MODS)}
        for function in noise_functions():
            replace(function, _secretly(function))
        #: Entries that the client needs in each message's configuration, and that the strategy does not supply.
        self.config: dict[str, float] = {}
        #: The bound that the adapter enforces itself, because the run's bound may adapt and exceed it.
        self.clip_norm: float | None = None
        #: Whether the client has a mod that adds noise.
        self.adds_noise = False
        #: What the server asks for: from its record, and after `check` from its objects.
        self.of_server: list[Demand] = []

    def check(self, client: Any, server: Sequence[Any], first_config: Callable[[], Any]) -> None:
        """Raises UnprotectedRun if the run lacks something. `first_config` returns the keys of round 1's configuration."""
        of_client, of_server = reachable([client]), reachable(server)
        used, local = {id(each) for each in of_client}, find(names.NOISE_MOD)
        self.adds_noise = any(issubclass(type(each), local) for each in of_client)
        self.of_server += demands_of_server(of_server)
        release_accountants(of_server)
        demands = list(self.of_server)
        if not any(isinstance(each, Masks) for each in demands):
            demands += [Masks(name) for name, mod in self._masks.items() if id(mod) in used]
            demands += [Masks(each.__name__) for each, kind in unknown_protections(of_client) if kind == MASKS]
        offer = self._protections.offer
        if offer is not None and offer.noise_multiplier is not None:
            release_adaptive_bounds(of_server)
            fixed = [each for each in demands if isinstance(each, Clipping) and not each.adaptive]
            self.clip_norm = min((each.norm for each in fixed if each.norm and not each.shortfall(offer)), default=None)
        clippers = [
            *((mod, "clipping_norm") for mod in find(*names.CLIPPING_MODS)),
            *((wrapper, "dpfedavg_clip_norm") for wrapper in find(names.CLIPPING_CLIENT)),
        ]
        for clipper, key in clippers:
            if id(clipper) in used and key not in first_config():
                # The run's bound applies, so the client gets none of its own.
                demands.append(Clipping(clipper.__name__))
                self.config[key] = math.inf
        self._protections.require(demands)

    def _replace_masks(self, mod: Any) -> Any:
        """Replaces a mod that expects a handshake with Flower's server. The node masks the update instead."""
        demand, protections = Masks(mod.__name__), self._protections

        def leave_to_node(message: Any, context: Any, call_next: Any) -> Any:
            # An app can choose the mod in a way that `check` does not see.
            if message.metadata.message_type.startswith("train"):
                protections.require([demand])
            return call_next(message, context)

        replace(mod, leave_to_node)
        return leave_to_node


def _secretly(add_noise: Any) -> Any:
    """Flower draws noise from NumPy's global generator, which otherwise follows a random seed that seed nodes know."""

    @functools.wraps(add_noise)
    def call(*arguments: Any, **options: Any) -> Any:
        seed_secretly("the Flower client")
        return add_noise(*arguments, **options)

    return call
