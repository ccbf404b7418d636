"""Access to optional frameworks, and their random seeds."""

from __future__ import annotations

import importlib.util
import os
import random
import sys
from typing import Any


def device() -> str:
    """The device that `training.device` names, for `model.to(fedactors.device())`."""
    wanted = os.environ.get("FEDACTORS_DEVICE", "auto")
    torch = optional_module("torch")
    return wanted if wanted != "auto" else "cuda" if torch is not None and torch.cuda.is_available() else "cpu"


def optional_module(name: str) -> Any:
    """A module that may be missing."""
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


class SeedAtImport:
    """Seeds a framework when it is imported, so that the first model follows from the run's seed in any order of imports."""

    def __init__(self, number: int) -> None:
        self._number, self._names = number, {"numpy", "torch"} - set(sys.modules)

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> Any:
        if name not in self._names:
            return None
        self._names.remove(name)
        spec: Any = importlib.util.find_spec(name)
        if spec is not None and spec.loader is not None:
            run = spec.loader.exec_module

            def run_and_seed(module: Any) -> None:
                run(module)
                seed_all(self._number)

            spec.loader.exec_module = run_and_seed
        return spec
