"""The site's side of a strategy: the terms that it adds to gradients, and what it needs to know about the script's steps."""

from __future__ import annotations

import collections
import contextlib
import gc
import sys
from typing import Any, Callable, Iterator

from . import _steps
from ._errors import ShareableError
from ._pipe import Incoming
from ._reweighting import GradientRecord
from .models import TorchModel

#: Strategies whose formulas divide by the number of SGD steps.
COUNTING = ("fednova", "scaffold")


class Training:
    """The gradients and steps of one task."""

    def __init__(self, model: Any, options: dict[str, Any], progress: Callable[[], None]) -> None:
        self._model, self._options, self._progress = model, options, progress
        self.strategy: str = options.get("strategy") or ("fedsgd" if options["gradient_only"] else "")
        self.counts_steps = self.strategy in COUNTING
        self.has_terms = bool(options["proximal"] or options["has_correction"])
        #: The reason why the script's training violates the strategy's assumptions, or None.
        self.flaw: str | None = None
        #: The hyperparameters, such as learning rates, of the first step of each of the script's optimizers.
        self.used: dict[str, set[Any]] = collections.defaultdict(set)
        #: The number of backward passes, and the number of those that started a new gradient.
        self.backwards = self.gradients = 0
        #: The size of the current batch of task.batches(); None if the script uses its own loop.
        self.rows: int | None = None
        #: None unless the task's changes are reweighted.
        self.record = GradientRecord(model) if options.get("reweights") and isinstance(model, TorchModel) else None
        self._steps: collections.Counter[int] = collections.Counter()
        self._rates: dict[int, float] = {}
        self._terms: dict[str, tuple[Any, Any]] = {}
        self._sums: dict[str, Any] = {}
        self._scaler: Any = None
        self._has_stepped = True

    @property
    def steps(self) -> int:
        """The number of PyTorch optimizer steps. Optimizers of different parameters count as stepping together."""
        return max(self._steps.values(), default=0)

    @property
    def scale(self) -> float:
        """The factor by which a GradScaler multiplies losses."""
        return 1.0 if self._scaler is None else float(self._scaler.get_scale())

    def begin(self, numbers: Incoming, task: Any) -> None:
        """Loads the model, and reads the anchor and the correction that follow it."""
        needs_gradients = self.has_terms or self._options["gradient_only"]
        if needs_gradients and not isinstance(self._model, TorchModel):
            raise ShareableError(
                "the run's strategy needs gradients, which are available only for PyTorch models (task.backward). Use a "
                "strategy that needs only trained weights, such as fedavg or fedadam"
            )
        self._model.load(numbers, task)
        if self.has_terms:
            tensors = self._model.tensors
            anchors = corrections = [None] * len(tensors)
            if self._options["has_anchor"]:
                anchors = self._model.read_vector(numbers)
            elif self._options["proximal"]:
                anchors = [tensor.detach().clone() for _, tensor in tensors]
            if self._options["has_correction"]:
                corrections = self._model.read_vector(numbers)
            self._terms = {name: (anchor, correction) for (name, _), anchor, correction in zip(tensors, anchors, corrections)}
        _steps.observe(self, with_backward=needs_gradients or self.counts_steps)

    def scaled_by(self, scaler: Any) -> None:
        self._scaler = scaler

    @contextlib.contextmanager
    def around_backward(self) -> Iterator[None]:
        """Adds the strategy's terms once to each new gradient, as if they were part of the loss, before any clipping."""
        tensors = self._model.tensors if isinstance(self._model, TorchModel) else []
        if self._has_stepped or not any(_has_gradient(tensor) for _, tensor in tensors):
            self.gradients += 1
        self._has_stepped = False
        empty = [(name, tensor) for name, tensor in tensors if name in self._terms and not _has_gradient(tensor)]
        with _steps.unobserved():
            yield
        self.backwards += 1
        self._progress()
        if empty or self._options["gradient_only"]:
            with self._model.torch.no_grad():
                self._add_terms(empty)
                if self._options["gradient_only"]:
                    self._collect()

    def before_step(self, optimizer: Any) -> None:
        self._has_stepped = True
        self._progress()
        if self.record is not None:
            self.record.add_gradients(optimizer)
        for group in optimizer.param_groups:
            if group["params"]:
                key = id(group["params"][0])
                if key not in self._steps:
                    for name in ("lr", "momentum", "weight_decay"):
                        self.used[name].add(float(group.get(name) or 0))
                if self.counts_steps and self.flaw is None:
                    self.flaw = self._formula_flaw(optimizer, group, key)
                self._steps[key] += 1
            if self._options["gradient_only"]:
                for parameter in group["params"]:
                    parameter.grad = None

    def mean_gradient(self, batches: int, rows: int | None) -> Any:
        """Returns the mean gradient over the examples as a payload. `batches` and `rows` are the totals of task.batches()."""
        if not batches and self.backwards > 1:
            raise ShareableError(
                f"{self.strategy} needs the mean gradient over the examples, but the batch sizes of the script's own loop are "
                "unknown. Loop over task.batches(), or use a strategy that needs only trained weights, such as fedavg"
            )
        if batches and not rows:
            raise ShareableError(f"{self.strategy} weights batches by their size, which cannot be determined for these batches")
        if self.steps < batches and (self.steps or self._has_optimizer()):
            raise ShareableError(
                f"{self.strategy} averages the gradients of batches itself, but the script does not step after each batch: it "
                "accumulates gradients, or a GradScaler has overflowed. Step after each batch, or use a strategy such as fedavg"
            )
        total = rows if batches else 1
        by_id = {id(tensor): self._sums[name] / total for name, tensor in self._model.tensors if name in self._sums}
        zeros = self._model.torch.zeros_like
        return self._model.save(lambda tensor: by_id[id(tensor)] if id(tensor) in by_id else zeros(tensor))

    def _add_terms(self, tensors: list[tuple[str, Any]]) -> None:
        scale, mu = self.scale, self._options["proximal"]
        for name, tensor in tensors:
            if tensor.grad is not None:
                anchor, correction = self._terms[name]
                if tensor.grad.is_sparse:
                    tensor.grad = tensor.grad.to_dense()
                if mu:
                    tensor.grad.add_(tensor - anchor.to(tensor.device), alpha=mu * scale)
                if correction is not None:
                    tensor.grad.add_(correction.to(tensor.device), alpha=scale)

    def _collect(self) -> None:
        """Accumulates and clears the gradients, so that optimizer steps have no effect. For a GradScaler they are zeroed instead.
        """
        weight = (self.rows or 1) / self.scale
        for name, tensor in self._model.tensors:
            if tensor.grad is not None:
                self._sums[name] = self._sums.get(name, 0) + tensor.grad.to_dense().float() * weight
                tensor.grad = None if self._scaler is None else tensor.grad.zero_()

    def _has_optimizer(self) -> bool:
        kind = self._model.torch.optim.Optimizer
        return any(issubclass(type(found), kind) for found in gc.get_objects())

    def _formula_flaw(self, optimizer: Any, group: dict[str, Any], key: int) -> str | None:
        """Describes how a step differs from the SGD that the strategy's formula assumes, or returns None."""
        rate, momentum = float(group.get("lr") or 0), self._options["momentum"]
        needs_rate = self.has_terms and rate != self._options["learning_rate"]
        is_moving = momentum and any(optimizer.state.get(p, {}).get("momentum_buffer") is not None for p in group["params"])
        if not isinstance(optimizer, sys.modules["torch"].optim.SGD) or group["nesterov"] or group["dampening"]:
            found, fix = "another optimizer", "Use torch.optim.SGD without nesterov and dampening"
        elif group["momentum"] != momentum:
            found, fix = "a momentum other than training.momentum", "Pass task.momentum to the optimizer"
        elif self._rates.setdefault(key, rate) != rate:
            found, fix = "a learning rate that changes within a round", "Remove the scheduler, or use strategy.schedule"
        elif needs_rate:
            found, fix = "a learning rate other than training.learning-rate", "Pass task.learning_rate to the optimizer"
        elif is_moving and key not in self._steps:
            found, fix = "momentum from an earlier round", "Create the optimizer inside the loop over tasks"
        else:
            return None
        return f"{self.strategy} requires SGD with the run's training settings, but the script uses {found}. {fix}"


def _has_gradient(tensor: Any) -> bool:
    return tensor.grad is not None and (tensor.grad.is_sparse or bool(tensor.grad.any()))
