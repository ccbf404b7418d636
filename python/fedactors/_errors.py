"""Errors and warnings of the package."""

from __future__ import annotations

import os
import sys
import traceback
from typing import Iterator


class MissingModule(SystemExit):
    """Ends the process with an exit code that tells the node to try again later."""

    EXIT_CODE = 69


class ShareableError(ValueError):
    """An error whose message contains none of the site's data and may therefore be sent to the seed node."""


#: What a site can keep from a script, with the script's exit code: EX_NOPERM, EX_NOHOST, EX_CONFIG and EX_OSERR.
LACK_EXIT_CODES = {"path": 77, "download": 68, "variable": 78, "memory": 71}
# By package and class, so that none of them must be imported.
_DOWNLOAD_ERRORS = {
    ("huggingface_hub", "LocalEntryNotFoundError"), ("requests", "ConnectionError"),
    ("socket", "gaierror"), ("urllib", "URLError"),
}  # fmt: skip
_MEMORY_ERRORS = {("builtins", "MemoryError"), ("torch", "OutOfMemoryError")}


def find_lack(error: BaseException) -> str | None:
    """Returns what the script has failed for lack of, if the site's limits can be the cause."""
    for each in _causes(error):
        if _list_kinds(each) & _MEMORY_ERRORS:
            return "memory"
        if isinstance(each, PermissionError) and each.filename is not None:
            return "path"
        if _is_failed_download(each):
            return "download"
        if isinstance(each, KeyError) and _is_raised_by_environment(each):
            return "variable"
    return None


def _causes(error: BaseException | None) -> Iterator[BaseException]:
    while error is not None:
        yield error
        error = error.__cause__


def _list_kinds(error: BaseException) -> set[tuple[str, str]]:
    return {(kind.__module__.partition(".")[0], kind.__name__) for kind in type(error).__mro__}


def _is_failed_download(error: BaseException) -> bool:
    if _list_kinds(error) & _DOWNLOAD_ERRORS:
        return True
    # These two also occur between a data loader's processes.
    is_broken = isinstance(error, (BrokenPipeError, ConnectionResetError))
    return isinstance(error, ConnectionError) and not is_broken


def _is_raised_by_environment(error: KeyError) -> bool:
    frames = [frame for frame, _ in traceback.walk_tb(error.__traceback__)]
    return bool(frames) and frames[-1].f_locals.get("self") is os.environ


def describe_lack(error: BaseException) -> dict[str, object]:
    """Returns the fields of a `failed` frame that say what the script has lacked."""
    lack = find_lack(error)
    return {"is_denied": lack == "path", "lacks": lack}


_warned: set[str] = set()


def warn_once(text: str) -> None:
    """Prints a warning once in this process."""
    if text not in _warned:
        _warned.add(text)
        print("fedactors:", text, file=sys.stderr)


def warnings(start: str) -> list[str]:
    """Returns this process's warnings that begin with the given words."""
    return sorted(text for text in _warned if text.startswith(start))
