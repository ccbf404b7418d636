"""Access to optional frameworks, and their random seeds."""

from __future__ import annotations

import importlib.util
import os
import random
import sys
from typing import Any

from ._errors import warn_once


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


def seed_all(number: int) -> None:
    random.seed(number)
    if "numpy" in sys.modules:
        sys.modules["numpy"].random.seed(number)
    if "torch" in sys.modules and hasattr(sys.modules["torch"], "manual_seed"):
        sys.modules["torch"].manual_seed(number)


#: Libraries that draw privacy noise from the global generators.
NOISE_LIBRARIES = ("opacus", "tensorflow_privacy", "nvflare.app_common.filters.svt_privacy")
_has_trained = False


def seed_task(number: int) -> None:
    """Seeds the random generators for training. Privacy noise must not use this random seed, which seed nodes know."""
    global _has_trained
    _has_trained = True
    library = next((name for name in NOISE_LIBRARIES if name in sys.modules), None)
    if library is None:
        seed_all(number)
    else:
        seed_secretly(library)


def seed_secretly(noise_source: str) -> None:
    warn_once(f"{noise_source} adds noise, so this site uses a secret random seed instead of the run's random seed")
    random.seed()
    if "numpy" in sys.modules:
        sys.modules["numpy"].random.seed()
    if hasattr(sys.modules.get("torch"), "manual_seed"):
        sys.modules["torch"].manual_seed(int.from_bytes(os.urandom(7), "little"))


class SeedAtImport:
    """Seeds each framework when it is imported, so that the initial model is reproducible in any import order."""

    def __init__(self, number: int) -> None:
        self._number, self._names = number, {"numpy", "torch"} - set(sys.modules)

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> Any:
        if name in NOISE_LIBRARIES and _has_trained:
            seed_secretly(name)
        if name not in self._names:
            return None
        self._names.remove(name)
        spec: Any = importlib.util.find_spec(name)
        # A library such as transformers looks a framework up before it imports it.
        self._names.add(name)
        if spec is not None and spec.loader is not None:
            run = spec.loader.exec_module

            def run_and_seed(module: Any) -> None:
                self._names.discard(name)
                run(module)
                seed_all(self._number)

            spec.loader.exec_module = run_and_seed
        return spec
