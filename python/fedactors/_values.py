"""Operations on one tensor: a PyTorch tensor, a NumPy array or an array.array. Large ones are handled in pieces."""

from __future__ import annotations

import array
import copy
import ctypes
import math
import sys
from typing import Any, Iterator

from ._tensor_stream import outgoing, pieces, read_into

#: Maps safetensors dtype names to those of PyTorch and NumPy.
TYPES = {
    "BOOL": "bool",
    "U8": "uint8",
    "I8": "int8",
    "I16": "int16",
    "U16": "uint16",
    "I32": "int32",
    "U32": "uint32",
    "I64": "int64",
    "U64": "uint64",
    "F8_E4M3": "float8_e4m3fn",
    "F8_E5M2": "float8_e5m2",
    "F16": "float16",
    "BF16": "bfloat16",
    "F32": "float32",
    "F64": "float64",
    "C64": "complex64",
}
_NAMES = {name: code for code, name in TYPES.items()}
_TYPECODES = dict(zip(["F32", "F64", "U8", "I8", "I16", "U16", "I32", "U32", "I64", "U64"], "fdBbhHiIqQ"))
_EXACT_MAX = 1 << 24


def is_torch(value: Any) -> bool:
    return hasattr(value, "data_ptr")


def shape_of(value: Any) -> list[int]:
    return list(value.shape) if hasattr(value, "shape") else [len(value)]


def type_of(value: Any) -> str:
    """Returns the safetensors name of the dtype, or the framework's name if safetensors has no such dtype."""
    if not hasattr(value, "dtype"):
        kind = "F" if value.typecode in "fd" else "U" if value.typecode.isupper() else "I"
        return f"{kind}{8 * value.itemsize}"
    name = str(value.dtype).replace("torch.", "")
    return _NAMES.get(name, name)


def is_float(value: Any) -> bool:
    return type_of(value).startswith(("F", "BF", "float"))


def size_of(dtype: str) -> int:
    """Returns the size of one value in bytes."""
    return 1 if dtype == "BOOL" else int(dtype.split("_")[0].lstrip("BFUIC")) // 8


def has_infinity(value: Any) -> bool:
    if is_torch(value):
        return any(bool(piece.float().isinf().any()) for piece in pieces(value.detach()))
    return bool(sys.modules["numpy"].isinf(value).any()) if hasattr(value, "dtype") else any(map(math.isinf, value))


def is_small_integer(value: Any) -> bool:
    """Whether the tensor has integers or booleans, all of which float32 holds exactly."""
    return type_of(value) in TYPES and not is_float(value) and file_type(value) == "F32"


def file_type(value: Any) -> str:
    """Returns the dtype used in digests: float32, unless that would change an integer or lose an imaginary part."""
    dtype = type_of(value)
    if is_float(value) or size_of(dtype) < 4:
        return "F32"
    if dtype == "C64":
        return dtype
    least, most = (value.min(), value.max()) if hasattr(value, "dtype") else (min(value), max(value))
    return "F32" if int(least) >= -_EXACT_MAX and int(most) <= _EXACT_MAX else dtype


def buffers(value: Any, dtype: str = "F32") -> Iterator[Any]:
    """Yields the tensor's bytes in C order, as float32 or in its own dtype."""
    if is_torch(value) and dtype == "F32":
        yield from outgoing(value.numel(), [value]).pieces
    elif is_torch(value):
        for piece in pieces(value.detach()):
            flat = piece.cpu().contiguous()
            yield ctypes.string_at(flat.data_ptr(), flat.numel() * flat.element_size())
    elif hasattr(value, "dtype"):
        yield sys.modules["numpy"].ascontiguousarray(value, dtype=TYPES[dtype]).reshape(-1)
    else:
        yield array.array(_TYPECODES[dtype], value.tolist())


def fill(value: Any, source: Any, dtype: str = "F32") -> None:
    """Overwrites the tensor with the next values from an Incoming or a binary file."""
    rounds = dtype == "F32" and not is_float(value)
    if is_torch(value) and dtype == "F32" and not rounds:
        read_into(value, source)
    elif is_torch(value):
        torch = sys.modules["torch"]
        for piece in pieces(value.detach()):
            read = torch.frombuffer(_read(source, piece.numel(), dtype), dtype=getattr(torch, TYPES[dtype])).view(piece.shape)
            piece.copy_(read.round() if rounds else read)
    elif hasattr(value, "dtype"):
        numpy = sys.modules["numpy"]
        data = _read(source, value.size, dtype)
        # bfloat16 is the upper half of a float32.
        read = (numpy.frombuffer(data, "<u2").astype("<u4") << 16).view("<f4") if dtype == "BF16" else None
        read = numpy.frombuffer(data, TYPES[dtype]) if read is None else read
        value[...] = (read.round() if rounds else read).reshape(value.shape)
    else:
        read = array.array(_TYPECODES[dtype], _read(source, len(value), dtype)).tolist()
        value[:] = array.array(value.typecode, map(round, read) if rounds else read)


def clone(value: Any) -> Any:
    return value.detach().clone() if is_torch(value) else copy.copy(value)


def assign(value: Any, other: Any) -> None:
    if is_torch(value):
        value.detach().copy_(other)
    else:
        value[... if hasattr(value, "dtype") else slice(None)] = other


def equal(value: Any, other: Any) -> bool:
    """Whether `value` equals `other` after conversion to the dtype of `value`."""
    if shape_of(value) != shape_of(other):
        return False
    if is_torch(value):
        other = other.to(value.device, value.dtype)
    same = (value == other) if not hasattr(value, "dtype") else ((value == other) | ((value != value) & (other != other))).all()
    return bool(same)


def _read(source: Any, count: int, dtype: str) -> bytearray:
    data = bytearray(count * size_of(dtype))
    if source.readinto(data) != len(data):
        raise EOFError("the data ends within a tensor")
    return data
