"""Handles a last batch of one row, on which batch normalisation cannot train."""

from __future__ import annotations

import contextlib
from typing import Any, Iterator

from ._errors import warn_once
from .models import TorchModel

_needing_two: set[int] = set()


class SingleRows:
    """Detects from a task's first batch whether the model would fail on a batch of one row."""

    def __init__(self, model: Any) -> None:
        _needing_two.clear()
        self._layers = []
        if isinstance(model, TorchModel):
            kind = model.torch.nn.modules.batchnorm._BatchNorm
            self._layers = [layer for layer in model.model.modules() if isinstance(layer, kind)]

    @contextlib.contextmanager
    def watching(self) -> Iterator[None]:
        hooks, self._layers = [layer.register_forward_pre_hook(_note) for layer in self._layers], []
        try:
            yield
        finally:
            for hook in hooks:
                hook.remove()

    def would_fail(self) -> bool:
        if _needing_two:
            warn_once("a batch of one row is skipped, because batch normalisation needs two")
        return bool(_needing_two)


def _note(layer: Any, inputs: Any) -> None:
    if layer.training and inputs and inputs[0].dim() >= 2 and inputs[0].shape[2:].numel() == 1:
        _needing_two.add(id(layer))
