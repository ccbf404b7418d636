"""Measures and freezes the running statistics of a PyTorch module's batch normalisation."""

from __future__ import annotations

import array
import collections
import contextlib
from typing import Any, Callable, Iterator

from .models import TorchModel

_NAMES = ("running_mean", "running_var")


def list_layers(trained: Any) -> list[Any]:
    """Returns the normalisation layers whose running statistics are sent."""
    if not isinstance(trained, TorchModel):
        return []
    sent = {id(tensor) for tensor in _list_statistics(trained)}
    kind = trained.torch.nn.modules.batchnorm._NormBase
    return [layer for layer in trained.model.modules() if isinstance(layer, kind) and id(layer.running_var) in sent]


def measure(trained: TorchModel, evaluate: Callable[[], Any]) -> bytes:
    """Returns the mean statistics of the batches that `evaluate` passes through the model, in the order of the vector."""
    seen: collections.Counter[int] = collections.Counter()

    def follow_batch(layer: Any, batch: Any) -> bool:
        # A single value for each channel has no variance.
        if batch.numel() == batch.shape[1]:
            return False
        seen[id(layer)] += len(batch)
        layer.momentum = len(batch) / seen[id(layer)]
        return True

    with _choosing_mode(trained, follow_batch):
        evaluate()
    return array.array("f", [value for tensor in _list_statistics(trained) for value in tensor.flatten().tolist()]).tobytes()


def freeze(trained: Any, count_steps: Callable[[], int]) -> contextlib.AbstractContextManager[None]:
    """Keeps the running statistics as they are, and lets them normalise the batch of every second step."""

    def alternate(layer: Any, batch: Any) -> bool:
        layer.momentum = 0.0
        return bool(layer.training) and count_steps() % 2 == 0

    return _choosing_mode(trained, alternate)


def _list_statistics(trained: TorchModel) -> list[Any]:
    return [tensor for name, tensor in trained.tensors if name.rpartition(".")[2] in _NAMES]


@contextlib.contextmanager
def _choosing_mode(trained: Any, uses_batch: Callable[[Any, Any], bool]) -> Iterator[None]:
    """Sets each layer's mode for one call at a time, because the script may call train() or eval() at any point."""
    before: dict[int, tuple[bool, float | None]] = {}

    def enter(layer: Any, inputs: tuple[Any, ...]) -> None:
        before[id(layer)] = (layer.training, layer.momentum)
        layer.training = uses_batch(layer, inputs[0])

    def leave(layer: Any, *_: Any) -> None:
        if id(layer) in before:
            layer.training, layer.momentum = before.pop(id(layer))

    with contextlib.ExitStack() as hooks:
        for layer in list_layers(trained):
            hooks.callback(leave, layer)
            hooks.callback(layer.register_forward_pre_hook(enter).remove)
            hooks.callback(layer.register_forward_hook(leave).remove)
        yield
