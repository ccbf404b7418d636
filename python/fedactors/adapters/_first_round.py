"""Repeats round 1 for a client that starts later, because a client may switch on a protection only in that round."""

from __future__ import annotations

import contextlib
import os
import sys
from pathlib import Path
from typing import Callable, Collection

from .._errors import warn_once
from .._frameworks import seed_task
from .._leftovers import script_modules
from ._loop import Turn


def is_named_in_code(words: Collection[str]) -> bool:
    """Whether the client's own files contain one of the words. A file counts even if it has not been imported yet."""
    loaded = [sys.argv[0], *(str(module.__file__) for module in script_modules())]
    for folder in {os.path.dirname(os.path.abspath(file)) for file in loaded}:
        for path in Path(folder).glob("*.py"):
            # The sandbox hides the files that are not part of the code.
            with contextlib.suppress(OSError):
                text = path.read_text(encoding="utf-8", errors="replace")
                if any(word in text for word in words):
                    return True
    return False


def replay(turn: Turn, train: Callable[[Turn], object]) -> None:
    """Calls `train` with round 1, before the task `turn`. The caller discards the result."""
    warn_once(
        "the client starts in the middle of the run, so it first repeats the first round for its set-up, and that result is "
        "discarded. If the client has a privacy accountant in memory, it begins again at zero."
    )
    # A generator that the set-up derives from the global ones must not repeat the noise of earlier updates.
    seed = ~turn.seed % 2**32
    seed_task(seed)
    train(Turn(1, turn.rounds, seed))
    seed_task(turn.seed % 2**32)
