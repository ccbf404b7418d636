"""What a PyTorch module holds outside its state dict: plain attributes, and buffers that are not persistent."""

from __future__ import annotations

import contextlib
import sys
from typing import Any, Iterator, NamedTuple

from .. import _values
from .._leftovers import script_modules

# Larger values are compared by identity, because they are usually data or constants.
_VALUES_MAX, _ITEMS_MAX, _DEPTH_MAX = 1 << 20, 1000, 3
_ABSENT = object()


class _Scope(NamedTuple):
    prefix: str
    #: The attributes of an object, or the buffers of a module.
    values: dict[str, Any]
    first: dict[str, Any]


class UnsavedState:
    """Remembers these values as a fresh module has them. A copy of the module would not do, because scripts refer to it."""

    def __init__(self, model: Any) -> None:
        self._torch, self._model = sys.modules["torch"], model
        self._built_in = set(vars(self._torch.nn.Module()))
        # A file has no values for a buffer that is added or filled later.
        self._names = {name for name, value in model.state_dict().items() if self._torch.is_tensor(value) and value.numel()}
        self._saved = self._find_saved()
        self._scopes: list[_Scope] = []
        for path, module in model.named_modules():
            self._add(f"{path}.".lstrip("."), vars(module))
            # A scripted module keeps its buffers in C++.
            if isinstance(module._buffers, dict):
                self._add(f"{path}.".lstrip("."), module._buffers)
        # The script's own helper objects, such as a scaler, belong to the module that holds them.
        own = {module.__name__ for module in script_modules()} | {"__main__"}
        for scope in list(self._scopes):
            for name, value in scope.first.items():
                if type(value).__module__ in own and hasattr(value, "__dict__") and not isinstance(value, self._torch.nn.Module):
                    self._add(f"{scope.prefix}{name}.", vars(value))

    def list_changed(self) -> list[str]:
        return [scope.prefix + name for scope, name in self._find_changes()]

    @contextlib.contextmanager
    def reset(self) -> Iterator[None]:
        """Gives the module its first values. Afterwards it has the present ones again."""
        present = [dict(scope.values) for scope in self._scopes]
        for scope, name in self._find_changes():
            now, first = scope.values.pop(name, None), self._copy(scope.first.get(name, _ABSENT))
            if self._torch.is_tensor(now) and self._torch.is_tensor(first):
                # The script may have moved or cast the whole module.
                first = first.to(now.device, now.dtype if now.is_floating_point() else first.dtype)
            if first is not _ABSENT:
                scope.values[name] = first
        try:
            yield
        finally:
            for scope, values in zip(self._scopes, present):
                scope.values.clear()
                scope.values.update(values)

    def _find_saved(self) -> set[int]:
        return {id(value) for name, value in self._model.state_dict(keep_vars=True).items() if name in self._names}

    def _add(self, prefix: str, values: dict[str, Any]) -> None:
        first = {name: self._copy(value) for name, value in values.items() if name not in self._built_in}
        self._scopes.append(_Scope(prefix, values, first))

    def _find_changes(self) -> list[tuple[_Scope, str]]:
        self._saved = self._find_saved()
        changes = []
        for scope in self._scopes:
            for name in sorted({*scope.first, *scope.values} - self._built_in):
                now = scope.values.get(name, _ABSENT)
                # Libraries wrap methods, for example for mixed precision, and that is no state of the model.
                if id(now) not in self._saved and not callable(now) and not self._equal(now, scope.first.get(name, _ABSENT)):
                    changes.append((scope, name))
        return changes

    def _is_array(self, value: Any) -> bool:
        if self._torch.is_tensor(value):
            return value.layout == self._torch.strided and not value.is_meta and value.numel() <= _VALUES_MAX
        numpy = sys.modules.get("numpy")
        return numpy is not None and type(value) is numpy.ndarray and value.dtype.kind in "fiub" and value.size <= _VALUES_MAX

    def _copy(self, value: Any, depth: int = 0) -> Any:
        if self._is_array(value) and id(value) not in self._saved:
            return _values.clone(value)
        if type(value) not in (list, tuple, set, dict) or len(value) > _ITEMS_MAX or depth == _DEPTH_MAX:
            return value
        if type(value) is dict:
            return {key: self._copy(item, depth + 1) for key, item in value.items()}
        return set(value) if type(value) is set else type(value)(self._copy(item, depth + 1) for item in value)

    def _equal(self, now: Any, first: Any, depth: int = 0) -> bool:
        if now is first:
            return True
        if self._is_array(now) and self._is_array(first):
            return _values.is_torch(now) == _values.is_torch(first) and _values.equal(now, first)
        if type(now) is not type(first) or depth > _DEPTH_MAX:
            return False
        if type(now) is dict:
            return bool(now.keys() == first.keys()) and all(self._equal(now[key], first[key], depth + 1) for key in now)
        if type(now) in (list, tuple):
            return len(now) == len(first) and all(self._equal(left, right, depth + 1) for left, right in zip(now, first))
        return isinstance(now, (int, float, str, bytes, set)) and bool(now == first)
