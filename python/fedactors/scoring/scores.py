"""The results of the built-in evaluation."""

from __future__ import annotations

import array

from .._errors import ShareableError
from .._metrics import Metric

#: The allowed values of the `outputs` argument of `fedactors.tasks`.
OUTPUTS = ("logits", "log-probabilities", "probabilities", "binary-logits", "binary-probabilities", "values")


class Scores:
    """Metrics by name, and the predictions from which FedActors computes AUC and per-class metrics."""

    def __init__(self) -> None:
        self.metrics: dict[str, Metric] = {}
        self.answers = array.array("f")
        self.classes = 0

    def add(self, **metrics: Metric) -> None:
        for name, metric in metrics.items():
            self.metrics[name] = metric + self.metrics.get(name, 0)


def unclear(found: str, *outputs: str) -> ShareableError:
    """Returns an error that asks the script to specify what FedActors cannot infer."""
    choices = " or ".join(f'outputs="{name}"' for name in outputs)
    fix = f"{choices}, or evaluate=your_function," if outputs else "evaluate=your_function"
    return ShareableError(
        f"the built-in evaluation does not apply: {found}. Pass {fix} to fedactors.tasks (docs/reference/evaluation.md)"
    )
