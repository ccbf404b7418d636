"""Observes PyTorch's backward passes, optimizer steps and loss scaling during a task, in any training loop."""

from __future__ import annotations

import contextlib
import functools
import sys
from typing import Any, Callable, Iterator, Protocol


class Observer(Protocol):
    def around_backward(self) -> Any: ...

    def before_step(self, optimizer: Any) -> None: ...

    def scaled_by(self, scaler: Any) -> None: ...


_observer: Observer | None = None
_wrapped: set[Any] = set()


def observe(observer: Observer | None, with_backward: bool = False) -> None:
    """Sets or clears the observer. Backward passes are wrapped only if a strategy needs them."""
    global _observer
    _observer = observer
    torch = sys.modules.get("torch")
    if observer is None or not hasattr(torch, "optim"):
        return
    assert torch is not None
    scaler = getattr(getattr(torch, "amp", None), "GradScaler", torch.cuda.amp.GradScaler)
    _wrap(scaler, "scale", lambda to, used, *_: _told(to.scaled_by, used))
    if with_backward:
        _wrap(torch.autograd, "backward", lambda to, *_: to.around_backward())
    register = getattr(sys.modules["torch.optim.optimizer"], "register_optimizer_step_pre_hook", None)
    if register is None:
        # PyTorch 1 has no hooks.
        for kind in _subclasses(torch.optim.Optimizer):
            if "step" in vars(kind):
                _wrap(kind, "step", lambda to, optimizer, *_: _told(to.before_step, optimizer))
    elif register not in _wrapped:
        _wrapped.add(register)
        register(_before_step)


@contextlib.contextmanager
def unobserved() -> Iterator[None]:
    """Suspends observation for nested calls, such as the backward passes of gradient checkpointing."""
    global _observer
    observer, _observer = _observer, None
    try:
        yield
    finally:
        _observer = observer


def _before_step(optimizer: Any, *_: Any) -> None:
    if _observer is not None:
        _observer.before_step(optimizer)


def _told(tell: Callable[[Any], None], value: Any) -> Any:
    tell(value)
    return contextlib.nullcontext()


def _wrap(owner: Any, name: str, context: Callable[..., Any]) -> None:
    if (owner, name) in _wrapped:
        return
    _wrapped.add((owner, name))
    original = getattr(owner, name)

    @functools.wraps(original)
    def observed(*arguments: Any, **named: Any) -> Any:
        with contextlib.nullcontext() if _observer is None else context(_observer, *arguments):
            return original(*arguments, **named)

    setattr(owner, name, observed)


def _subclasses(kind: type) -> list[type]:
    return [each for child in kind.__subclasses__() for each in (child, *_subclasses(child))]
