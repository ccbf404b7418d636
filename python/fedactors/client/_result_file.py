"""Copies a result so that its destination is always the old file or the new one."""

from __future__ import annotations

import contextlib
import os
import secrets
import shutil
from pathlib import Path


def copy_whole(source: Path, to: Path) -> Path:
    """Builds the copy beside its destination, flushes it, and renames it once. A link is followed, and permissions are kept."""
    if to.exists() and not to.is_file():
        # A rename would replace the device itself.
        return Path(shutil.copyfile(source, to))
    target = to.resolve()
    temporary = target.with_name(f"{target.name}.new-{secrets.token_hex(6)[:11]}.tmp")
    try:
        with source.open("rb") as original, temporary.open("xb") as copy:
            if target.exists():
                shutil.copymode(target, temporary)
            shutil.copyfileobj(original, copy)
            copy.flush()
            os.fsync(copy.fileno())
        os.replace(temporary, target)
    finally:
        temporary.unlink(missing_ok=True)
    # Windows and some shares cannot flush a folder.
    with contextlib.suppress(OSError):
        folder = os.open(target.parent, os.O_RDONLY)
        try:
            os.fsync(folder)
        finally:
            os.close(folder)
    return to
