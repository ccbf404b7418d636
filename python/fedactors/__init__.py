"""Trains your model in a FedActors federation by wrapping your existing training loop (docs/guides/python.md).

    import fedactors

    for task in fedactors.tasks(model):          # once per round, with the global weights loaded
        for x, y in task.batches():              # the batches of all epochs that the run specifies
            optimizer.zero_grad()
            task.backward(loss(model(x), y))     # instead of loss.backward()
            optimizer.step()

Requires Python 3.8 or later. PyTorch and scikit-learn are optional.
"""

from __future__ import annotations

import sys
from typing import Any

if sys.version_info < (3, 8):  # noqa: UP036
    raise ImportError(
        f"fedactors needs Python 3.8 or later, but this is {sys.version.split()[0]}: set trainer.python to a newer one"
    )

from . import _pipe, _session
from ._files import load
from ._frameworks import device
from ._metrics import Mean, Perplexity, Ratio, RootMean, Sum
from ._serve import tasks
from ._task import Task
from .client import FedActorsError, check, connect, run, start

#: The version of the trainer protocol.
PROTOCOL = _pipe.PROTOCOL
#: The number of features, classes and target values of the node's examples; 0 if the script loads its own data.
features, classes, targets = _session.features, _session.classes, _session.targets
#: Channels, height and width if the node supplies images; otherwise None.
picture = _session.picture
#: The number of sites that this run simulates; 1 on a node.
centres = _session.centres


def __getattr__(name: str) -> Any:
    """`settings` is the dict of `model.settings`; `site` and `centre` are the site's name and number."""
    if name not in ("settings", "site", "centre"):
        raise AttributeError(f"module 'fedactors' has no attribute {name!r}")
    return getattr(_session, name)


__all__ = ["PROTOCOL", "Task", "centres", "classes", "device", "features", "load", "picture", "targets", "tasks"]
__all__ += ["FedActorsError", "check", "connect", "run", "start"]
__all__ += ["Mean", "Perplexity", "Ratio", "RootMean", "Sum"]
