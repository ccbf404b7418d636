"""Streams PyTorch tensors to and from float32 values in pieces, so that the model is never copied whole."""

from __future__ import annotations

import ctypes
import sys
from typing import Any, Iterable, Iterator

from ._pipe import Outgoing

PIECE_VALUES = 1 << 20


def read_into(tensor: Any, source: Any) -> None:
    """Fills a tensor of any type, layout and device with the next float32 values of an Incoming or a binary file."""
    torch = sys.modules["torch"]
    for piece in pieces(tensor.detach()):
        is_direct = piece.dtype == torch.float32 and piece.device.type == "cpu" and piece.is_contiguous()
        flat = piece if is_direct and type(piece) is torch.Tensor else torch.empty(piece.shape, dtype=torch.float32, device="cpu")
        if source.readinto(_memory_of(flat)) != 4 * piece.numel():
            raise EOFError(f"the data ends within a tensor of shape {list(tensor.shape)}")
        # Copying a tensor to itself moves nothing, but tells autograd that it has changed.
        piece.copy_(flat)


def outgoing(values: int, tensors: Iterable[Any]) -> Outgoing:
    """Returns a payload of the tensors as float32, in order. They are read while the frame is written."""
    return Outgoing(4 * values, _buffers(tensors))


def checksums(tensors: Iterable[Any]) -> list[int]:
    """Returns a checksum for each tensor, which almost certainly changes if any bit does."""
    torch = sys.modules["torch"]
    integers = {1: torch.int8, 2: torch.int16, 4: torch.int32, 8: torch.int64}
    bits = (tensor.detach().view(integers[tensor.element_size()]) for tensor in tensors)
    return [int(tensor.sum(dtype=tensor.dtype)) for tensor in bits]


def pieces(tensor: Any) -> Iterator[Any]:
    """Yields views of at most PIECE_VALUES values that cover a tensor in C order."""
    if tensor.numel() <= PIECE_VALUES:
        yield from [tensor] if tensor.numel() else []
    elif rows := PIECE_VALUES // tensor[0].numel():
        yield from tensor.split(rows)
    else:
        for row in tensor:
            yield from pieces(row)


def _buffers(tensors: Iterable[Any]) -> Iterator[Any]:
    torch = sys.modules["torch"]
    for tensor in tensors:
        for piece in pieces(tensor.detach()):
            yield _memory_of(piece.to("cpu", torch.float32).contiguous())


def _memory_of(flat: Any) -> Any:
    """Tensors have no buffer protocol, and NumPy may be missing."""
    buffer: Any = (ctypes.c_char * (4 * flat.numel())).from_address(flat.data_ptr())
    # The attribute keeps the memory alive.
    buffer.owner = flat
    return buffer
