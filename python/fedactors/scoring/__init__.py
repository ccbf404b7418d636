"""The built-in evaluation. It runs only if the meaning of outputs and labels is certain, and otherwise says what to write."""

from .modules import score_module
from .rows import score_rows
from .scores import OUTPUTS, Scores

__all__ = ["OUTPUTS", "Scores", "score_module", "score_rows"]
