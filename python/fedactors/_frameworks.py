"""Access to optional frameworks."""

from __future__ import annotations

import os
from typing import Any


def device() -> str:
    """Returns the device set by `training.device`, for `model.to(fedactors.device())`."""
    wanted = os.environ.get("FEDACTORS_DEVICE", "auto")
    torch = optional_module("torch")
    is_named = torch is not None and wanted in ("cuda", "mps")
    if is_named and not (torch.cuda if wanted == "cuda" else torch.backends.mps).is_available():
        raise RuntimeError(f"training.device is {wanted}, but PyTorch finds no such device here. Set training.device = cpu")
    return wanted if wanted != "auto" else "cuda" if torch is not None and torch.cuda.is_available() else "cpu"


def optional_module(name: str) -> Any:
    """Imports a module, or returns None if it is not installed."""
    try:
        return __import__(name)
    except ImportError:
        return None
