"""Errors and warnings of the package."""

from __future__ import annotations

import sys


class ShareableError(ValueError):
    """Why there is no result, in words that have nothing of the data: they may leave the site."""


_warned: set[str] = set()


def warn_once(text: str) -> None:
    """Tells what looks wrong, once."""
    if text not in _warned:
        _warned.add(text)
        print("fedactors:", text, file=sys.stderr)
