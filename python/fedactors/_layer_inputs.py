"""Collects the inputs of a PyTorch module's last linear layer during an evaluation."""

from __future__ import annotations

import array
import contextlib
from typing import Any, Callable

from .models import TorchModel


def collect(trained: Any, weights: str, evaluate: Callable[[], Any]) -> bytes:
    """Returns the inputs row by row; none if the layer is tied, is not the last, or does not get one row each."""
    if not isinstance(trained, TorchModel):
        return b""
    tensors = trained.named()
    wanted = tensors.get(weights)
    if wanted is None or sum(tensor is wanted for tensor in tensors.values()) != 1:
        return b""
    rows = array.array("f")
    is_last = False

    def observe(layer: Any, inputs: tuple[Any, ...]) -> None:
        nonlocal is_last
        is_last = layer.weight is wanted and len(inputs) == 1 and inputs[0].dim() == 2
        if is_last:
            rows.extend(inputs[0].flatten().tolist())

    with contextlib.ExitStack() as hooks:
        for layer in trained.model.modules():
            if isinstance(layer, trained.torch.nn.Linear):
                hooks.callback(layer.register_forward_pre_hook(observe).remove)
        evaluate()
    return rows.tobytes() if is_last else b""
