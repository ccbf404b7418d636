"""Errors and warnings of the package."""

from __future__ import annotations

import sys


class MissingModule(SystemExit):
    """Ends the process with an exit code that tells the node to try again later."""

    EXIT_CODE = 69


class ShareableError(ValueError):
    """An error whose message contains none of the site's data and may therefore be sent to the seed node."""


#: The exit code of a script that was denied a path (EX_NOPERM).
DENIED_EXIT_CODE = 77


def is_denied(error: BaseException | None) -> bool:
    """Whether the error or one of its causes is a refused access to a file or folder."""
    if error is None:
        return False
    return (isinstance(error, PermissionError) and error.filename is not None) or is_denied(error.__cause__)


_warned: set[str] = set()


def warn_once(text: str) -> None:
    """Prints a warning once in this process."""
    if text not in _warned:
        _warned.add(text)
        print("fedactors:", text, file=sys.stderr)


def warnings(start: str) -> list[str]:
    """Returns this process's warnings that begin with the given words."""
    return sorted(text for text in _warned if text.startswith(start))
