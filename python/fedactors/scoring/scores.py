"""What the built-in evaluation finds."""

from __future__ import annotations

import array

from .._errors import ShareableError
from .._metrics import Metric

#: What `outputs=` of `fedactors.tasks` may say.
OUTPUTS = ("logits", "log-probabilities", "probabilities", "binary-logits", "binary-probabilities", "values")


class Scores:
    """Metrics by name, and the answers from which FedActors computes AUC and figures by class."""

    def __init__(self) -> None:
        self.metrics: dict[str, Metric] = {}
        self.answers = array.array("f")
        self.classes = 0

    def add(self, **metrics: Metric) -> None:
        for name, metric in metrics.items():
            self.metrics[name] = metric + self.metrics.get(name, 0)


def unclear(found: str, *outputs: str) -> ShareableError:
    """Asks the script to say what FedActors cannot know."""
    choices = " or ".join(f'outputs="{name}"' for name in outputs)
    fix = f"{choices}, or evaluate=your_function," if outputs else "evaluate=your_function"
    return ShareableError(f"the built-in evaluation does not apply: {found}. Pass {fix} to fedactors.tasks (docs/EVALUATION.md)")
