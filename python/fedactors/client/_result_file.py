"""Copies a result so that its destination is always the old file or the new one."""

from __future__ import annotations

import contextlib
import errno
import functools
import os
import secrets
import shutil
import stat
import sys
from pathlib import Path

from ._program import FedActorsError

_POSIX_LIST, _NFS_LIST = "system.posix_acl_access", "system.nfs4_acl"


def copy_whole(source: Path, to: Path) -> Path:
    """Builds the copy beside its destination, flushes it, and renames it once. A link is followed, and the access is kept."""
    if to.exists() and not to.is_file():
        # A rename would replace the device itself.
        return Path(shutil.copyfile(source, to))
    target = to.resolve()
    temporary = target.with_name(f"{target.name}.new-{secrets.token_hex(6)[:11]}.tmp")
    try:
        # Nobody else may open the copy before it has its access.
        create = functools.partial(os.open, mode=0o600 if target.exists() else 0o666)
        with source.open("rb") as original, open(temporary, "xb", opener=create) as copy:
            if target.exists():
                _keep_access(target, temporary)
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


def _keep_access(target: Path, temporary: Path) -> None:
    """Raises unless the same people can use the new file. ReplacedAccess.cs has the same rule."""
    if sys.platform != "linux":
        shutil.copymode(target, temporary)
        return
    old, lists = target.stat(), _read_lists(target)
    # Only root can give a file away. The result counts, because some file systems refuse or ignore these calls.
    for owner in -1, old.st_uid:
        with contextlib.suppress(OSError):
            os.chown(temporary, owner, old.st_gid, follow_symlinks=False)
    with contextlib.suppress(OSError):
        # The new file may have inherited a list from its folder.
        os.removexattr(temporary, _POSIX_LIST)
    with contextlib.suppress(OSError):
        for name, value in lists.items():
            os.setxattr(temporary, name, value)
        if stat.S_IMODE(temporary.stat().st_mode) != stat.S_IMODE(old.st_mode):
            shutil.copymode(target, temporary)
    new, mode, has_list = temporary.stat(), old.st_mode, _POSIX_LIST in lists
    keeps_group = new.st_gid == old.st_gid
    is_shared_with_group = not has_list and keeps_group and mode & 0o060 == 0o060
    owner_can_read = new.st_uid == old.st_uid or is_shared_with_group or mode & stat.S_IROTH
    group_is_irrelevant = not has_list and mode >> 3 & 7 == mode & 7
    has_permissions = new.st_mode & 0o777 == mode & 0o777 and _read_lists(temporary) == lists
    if not (has_permissions and owner_can_read and (keeps_group or group_is_irrelevant)):
        raise FedActorsError(
            f"{target} is not replaced, because this user cannot give a new file its owner, group and permissions. Run as the "
            "file's owner, or remove the file first."
        )


def _read_lists(path: Path) -> dict[str, bytes]:
    lists = {}
    for name in _POSIX_LIST, _NFS_LIST:
        try:
            lists[name] = os.getxattr(path, name)
        except OSError as error:
            if error.errno not in (errno.ENODATA, errno.ENOTSUP):
                raise
    return lists
