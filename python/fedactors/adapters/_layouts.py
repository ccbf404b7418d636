"""Watches a client's PyTorch modules, because plain arrays do not show which of them are buffers or share their storage."""

from __future__ import annotations

import contextlib
import sys
from typing import Any, Iterator, NamedTuple, Tuple

from ..models.roles import identity


class Slot(NamedTuple):
    """One entry of a state dict."""

    name: str
    shape: tuple[int, ...]
    is_buffer: bool
    #: The first name of the entry's tensor, which differs from `name` only if the tensor is tied.
    storage: str


Layout = Tuple[Slot, ...]


def _describe(module: Any, state: dict[str, Any]) -> Layout:
    buffers = {
        f"{path}.{name}".lstrip(".")
        for path, part in module.named_modules(remove_duplicate=False)
        for name, _ in part.named_buffers(recurse=False)
    }
    first_names: dict[Any, str] = {}
    return tuple(
        Slot(name, tuple(getattr(value, "shape", ())), name in buffers, first_names.setdefault(identity(value), name))
        for name, value in state.items()
    )


@contextlib.contextmanager
def watching_modules(layouts: list[Layout]) -> Iterator[list[Layout]]:
    """Adds the layout of each module whose state dict is created or loaded in this context."""
    module = getattr(getattr(sys.modules.get("torch"), "nn", None), "Module", None)
    if module is None:
        yield layouts
        return
    create, load = module.state_dict, module.load_state_dict

    def note(owner: Any, state: dict[str, Any]) -> None:
        if (layout := _describe(owner, state)) not in layouts:
            layouts.append(layout)

    def state_dict(self: Any, *arguments: Any, **options: Any) -> Any:
        state = create(self, *arguments, **options)
        if not arguments and not options.get("prefix"):
            note(self, state)
        return state

    def load_state_dict(self: Any, *arguments: Any, **options: Any) -> Any:
        result = load(self, *arguments, **options)
        note(self, create(self))
        return result

    module.state_dict, module.load_state_dict = state_dict, load_state_dict
    try:
        yield layouts
    finally:
        module.state_dict, module.load_state_dict = create, load
