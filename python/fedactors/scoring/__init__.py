"""The built-in evaluation. It runs only if outputs and labels are unambiguous, and otherwise explains what to specify."""

from .modules import score_module
from .rows import score_rows
from .scores import OUTPUTS, Scores

__all__ = ["OUTPUTS", "Scores", "score_module", "score_rows"]
