"""Model files that FedActors has written."""

from __future__ import annotations

import json
import struct
from typing import Any

from .models import TorchModel


def load(model: Any, path: Any) -> Any:
    """Gives a PyTorch model the weights of a file that FedActors has written, and returns it."""
    with open(path, "rb") as file:
        head = json.loads(file.read(struct.unpack("<Q", file.read(8))[0]))
        numbers = bytearray(file.read())
    known = TorchModel(model)
    with known.torch.no_grad():
        for name, tensor in known.tensors:
            if name not in head or head[name]["shape"] != list(tensor.shape):
                raise ValueError(
                    f"the model has {name}{list(tensor.shape)}; {path} has {name + str(head[name]['shape']) if name in head else 'no such tensor, but ' + ', '.join(sorted(head))}"
                )
            tensor.copy_(
                known.torch.frombuffer(
                    numbers, dtype=known.torch.float32, offset=head[name]["data_offsets"][0], count=tensor.numel()
                ).view(tensor.shape)
            )
    return model
