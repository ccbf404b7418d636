"""Trains your model in a federation of FedActors: three lines around a loop that exists (docs/TRAINERS.md).

    import fedactors

    for task in fedactors.tasks(model):          # once a round; the model has the weights that arrived
        for x, y in task.batches():              # as many passes over the examples as the run wants
            optimizer.zero_grad()
            task.backward(loss(model(x), y))     # in the place of loss.backward()
            optimizer.step()

It needs Python 3.8 and your framework: PyTorch, scikit-learn, or neither.
"""

from __future__ import annotations

import sys
from typing import Any

if sys.version_info < (3, 8):  # noqa: UP036
    raise ImportError(
        f"fedactors needs Python 3.8 or later, and this is {sys.version.split()[0]}: name another one in trainer.python"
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
#: Features, classes and target values of each example that the node supplies; 0 where the script has its own data.
features, classes, targets = _session.features, _session.classes, _session.targets
#: Channels, height and width where the node supplies images, else None.
picture = _session.picture
#: The number of sites that this run simulates; 1 at a node.
centres = _session.centres


def __getattr__(name: str) -> Any:
    """`settings` is the dict of `model.settings`; `site` and `centre` are the site's name and number."""
    if name not in ("settings", "site", "centre"):
        raise AttributeError(f"module 'fedactors' has no attribute {name!r}")
    return getattr(_session, name)


__all__ = ["PROTOCOL", "Task", "centres", "classes", "device", "features", "load", "picture", "targets", "tasks"]
__all__ += ["FedActorsError", "check", "connect", "run", "start"]
__all__ += ["Mean", "Perplexity", "Ratio", "RootMean", "Sum"]
