"""Gives round 1 to a client that starts later, because a client may switch on a protection only in that round.

Such a client's first task is labelled as round 1. If nothing reads that label, the result is the one that the true round would
have had, and it counts. Otherwise it is discarded, and the client gets the task again with the true round.
"""

from __future__ import annotations

import contextlib
import dataclasses
import mmap
from typing import TYPE_CHECKING, Any, Callable, Collection, Iterator

from .._errors import warn_once
from .._generators import seed_task

if TYPE_CHECKING:
    from ._loop import Turn


class RoundWatch:
    """Notices whether any code, in the client or in a library, reads the parts of a task that show its round."""

    def __init__(self) -> None:
        # Shared memory, so that a read in a forked worker counts too.
        self._flag = mmap.mmap(-1, 1)
        self._is_paused = False
        self._classes: list[tuple[Any, type]] = []

    @property
    def is_read(self) -> bool:
        return self._flag[0] == 1

    def note_read(self) -> None:
        if not self._is_paused:
            self._flag[0] = 1
            # The client can now copy or pickle the objects as usual.
            self.stop()

    def stop(self) -> None:
        for target, original in self._classes:
            object.__setattr__(target, "__class__", original)
        self._classes.clear()

    @contextlib.contextmanager
    def paused(self) -> Iterator[None]:
        was_paused, self._is_paused = self._is_paused, True
        try:
            yield
        finally:
            self._is_paused = was_paused

    def watch_attributes(self, target: Any, shows_round: Callable[[str], bool]) -> None:
        self._replace_class(target, shows_round, {})

    def watch_keys(self, mapping: Any, keys: Collection[str]) -> None:
        """Every use of the mapping counts, except a look-up of another key. The mapping must not be a `dict`."""

        def watched(method: Any) -> Any:
            def look_up(target: Any, key: Any, *rest: Any, **options: Any) -> Any:
                if key in keys:
                    self.note_read()
                with self.paused():
                    return method(target, key, *rest, **options)

            return look_up

        methods = {name: watched(getattr(type(mapping), name)) for name in ("__getitem__", "__contains__", "get")}
        self._replace_class(mapping, lambda name: name not in methods, methods)

    def _replace_class(self, target: Any, shows_round: Callable[[str], bool], methods: dict[str, Any]) -> None:
        original: Any = type(target)

        def get_attribute(target: Any, name: str) -> Any:
            if name != "__class__" and shows_round(name):
                self.note_read()
            return original.__getattribute__(target, name)

        self._classes.append((target, original))
        watched = type(original.__name__, (original,), {**methods, "__getattribute__": get_attribute})
        object.__setattr__(target, "__class__", watched)


def as_first(turn: Turn) -> Turn:
    """Keeps the task's random seed, so a generator that the set-up derives does not repeat the noise of earlier rounds."""
    return dataclasses.replace(turn, round=1)


def begin_again(turn: Turn) -> None:
    """Prepares the true task, after the result of round 1 has been discarded."""
    warn_once(
        "the client starts in the middle of the run, so it has first repeated the first round for its set-up, and that result is "
        "discarded. If the client has a privacy accountant in memory, it begins again at zero."
    )
    seed_task(turn.seed % 2**32)
