"""Trains only the later layers of a PyTorch module, at a site with too little memory for all of them."""

from __future__ import annotations

import contextlib
from typing import Any, Iterator, Sequence

from . import _session as session
from .models import TorchModel


def list_parameters(trained: Any) -> list[str] | None:
    """Returns the parameters' names from the first layer to the last, or None if layers cannot be frozen for one task."""
    # DistributedDataParallel waits for a gradient of every parameter that had one when it was created.
    if not isinstance(trained, TorchModel) or session.ranks is not None:
        return None
    return [name for name, _ in trained.model.named_parameters()]


@contextlib.contextmanager
def freeze(trained: Any, names: Sequence[str] | None) -> Iterator[None]:
    """Computes no gradients for these parameters."""
    tensors = [tensor for name, tensor in trained.tensors if name in names and tensor.requires_grad] if names else []
    for tensor in tensors:
        tensor.requires_grad_(False)
    try:
        yield
    finally:
        for tensor in tensors:
            tensor.requires_grad_(True)
