"""Seeds the global random generators of Python, NumPy and PyTorch.

Seed nodes know the run's random seed, and code may draw privacy noise from any generator. A node's training tasks therefore get
secret seeds. Everything else follows the run's random seed, so that a restart builds the same model and splits the same rows.
"""

from __future__ import annotations

import contextlib
import enum
import functools
import hashlib
import importlib.util
import pickle
import random
import secrets
import sys
from typing import Any, Iterator

from ._errors import warn_once

#: Libraries that draw privacy noise from the global generators. Their noise is secret also in a local run.
NOISE_LIBRARIES = ("opacus", "tensorflow_privacy", "nvflare.app_common.filters.svt_privacy")


class _Phase(enum.Enum):
    SET_UP = enum.auto()
    EVALUATION = enum.auto()
    #: A training task of a local run.
    LOCAL_TRAINING = enum.auto()
    NODE_TRAINING = enum.auto()
    #: A task of code that is known to add noise.
    NOISE = enum.auto()


_is_at_node = _has_trained = False
_phase, _task_seed = _Phase.SET_UP, 0
#: For each generator that the code has seeded in its set-up, what it has made of that generator.
_own_seeds: dict[str, bytes] = {}
#: The last seed that PyTorch got from this module.
_torch_seed: int | None = None


def begin(number: int, is_at_node: bool) -> None:
    """Call this before any of the user's code runs."""
    global _is_at_node
    _is_at_node = is_at_node
    sys.meta_path.insert(0, SeedAtImport(number))
    for name in _loaded():
        _watch(name)
    seed_set_up(number)


def seed_set_up(number: int) -> None:
    """Seeds the generators for code that builds the model and splits the rows."""
    _enter(_Phase.SET_UP)
    _seed_all(number)


def seed_evaluation(number: int) -> None:
    _enter(_Phase.EVALUATION)
    _seed_all(number)


def seed_task(number: int, trains: bool = True) -> None:
    global _has_trained, _task_seed
    _has_trained, _task_seed = True, number
    if library := next((name for name in NOISE_LIBRARIES if name in sys.modules), None):
        seed_secretly(library)
    elif not trains:
        seed_evaluation(number)
    elif _is_at_node:
        _enter(_Phase.NODE_TRAINING)
        for name in _loaded():
            _seed(name, _choose_training_seed(name))
    else:
        _enter(_Phase.LOCAL_TRAINING)
        _seed_all(number)


def seed_secretly(noise_source: str) -> None:
    warn_once(f"{noise_source} adds noise, so this site uses a secret random seed instead of the run's random seed")
    _enter(_Phase.NOISE)
    for name in _loaded():
        _seed(name, secrets.randbits(256))


@contextlib.contextmanager
def setting_up() -> Iterator[None]:
    """Marks a part of a task that builds the model or splits the rows. A node runs it as a local run does."""
    if _phase is not _Phase.NODE_TRAINING:
        yield
        return
    seed_set_up(_task_seed)
    try:
        yield
    finally:
        seed_task(_task_seed)


@contextlib.contextmanager
def keeping_random() -> Iterator[None]:
    """Undoes what other code than the client does to Python's generator."""
    state, own_seeds = random.getstate(), dict(_own_seeds)
    try:
        yield
    finally:
        random.setstate(state)
        _own_seeds.update(own_seeds)


def _loaded() -> list[str]:
    has_torch = hasattr(sys.modules.get("torch"), "manual_seed")
    return ["random", *(["numpy"] if "numpy" in sys.modules else []), *(["torch"] if has_torch else [])]


def _enter(phase: _Phase) -> None:
    global _phase
    _note_torch_seed()
    _phase = phase


def _choose_training_seed(name: str) -> int:
    """Code that seeds a generator gets repeatable draws, which are as secret as its seed and differ between tasks."""
    if name not in _own_seeds:
        return secrets.randbits(256)
    return int.from_bytes(hashlib.sha256(_own_seeds[name] + f" {_task_seed}".encode()).digest(), "little")


def _seed_all(number: int) -> None:
    for name in _loaded():
        _seed(name, number)


def _seed(name: str, number: int) -> None:
    global _torch_seed
    if name == "torch":
        _torch_seed = number % 2**63
        sys.modules["torch"].manual_seed(_torch_seed)
        return
    own_seeds = dict(_own_seeds)
    if name == "random":
        random.seed(number)
    else:
        # NumPy takes a longer seed as a list of words.
        words = [(number >> shift) % 2**32 for shift in range(0, number.bit_length(), 32)]
        sys.modules["numpy"].random.seed(number if number < 2**32 else words)
    _own_seeds.clear()
    _own_seeds.update(own_seeds)


def _note_torch_seed() -> None:
    if _is_at_node and _phase is _Phase.SET_UP and _torch_seed is not None:
        if (found := sys.modules["torch"].initial_seed()) != _torch_seed:
            _own_seeds["torch"] = str(found).encode()


def _watch(name: str) -> None:
    """Notes when the set-up seeds a generator. Only PyTorch's remembers its seed."""
    if not _is_at_node or name == "torch":
        return
    module = random if name == "random" else sys.modules["numpy"].random
    getter, setter = ("getstate", "setstate") if name == "random" else ("get_state", "set_state")
    plain_seed, plain_restore = module.seed, getattr(module, setter)

    @functools.wraps(plain_seed)
    def seed(*arguments: Any, **options: Any) -> None:
        plain_seed(*arguments, **options)
        if _phase is _Phase.SET_UP:
            _own_seeds[name] = pickle.dumps(getattr(module, getter)())

    @functools.wraps(plain_restore)
    def restore(*arguments: Any, **options: Any) -> None:
        plain_restore(*arguments, **options)
        # Code that restores a state has meant its seed only for the lines in between.
        if _phase is _Phase.SET_UP:
            _own_seeds.pop(name, None)

    vars(module).update({"seed": seed, setter: restore})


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
                _watch(name)
                if _phase in (_Phase.NODE_TRAINING, _Phase.NOISE):
                    _seed(name, secrets.randbits(256))
                else:
                    _note_torch_seed()
                    _seed_all(self._number)

            spec.loader.exec_module = run_and_seed
        return spec
