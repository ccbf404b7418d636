"""A progress bar that uses tqdm if it is installed, and otherwise one line of text."""

from __future__ import annotations

import sys
import warnings
from typing import Any, NamedTuple

WIDTH = 24


class Progress(NamedTuple):
    """A run's progress. text holds the latest metrics, or what the run is waiting for."""

    done: int
    total: int
    text: str = ""
    is_over: bool = False


class ProgressBar:
    def __init__(self) -> None:
        self._shown: Progress | None = None
        self._length = 0
        try:
            with warnings.catch_warnings():
                # tqdm warns if a notebook lacks ipywidgets, and falls back to text.
                warnings.simplefilter("ignore")
                from tqdm.auto import tqdm
            self._bar: Any = tqdm(unit="round")
        except ImportError:
            self._bar = None

    def show(self, progress: Progress) -> None:
        if progress == self._shown:
            return
        self._shown = progress
        if self._bar is not None:
            self._bar.total = progress.total or None
            self._bar.update(progress.done - self._bar.n)
            self._bar.set_postfix_str(progress.text)
            return
        filled = WIDTH * progress.done // progress.total if progress.total else 0
        line = f"[{'#' * filled:<{WIDTH}}] {progress.done}/{progress.total or '?'} {progress.text}"
        print(f"\r{line:<{self._length}}", end="", file=sys.stderr, flush=True)
        self._length = len(line)

    def close(self) -> None:
        if self._bar is not None:
            self._bar.close()
        elif self._shown is not None:
            print(file=sys.stderr)
