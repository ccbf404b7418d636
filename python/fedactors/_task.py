"""One round of training at one site."""

from __future__ import annotations

import math
import random
import sys
import time
from typing import Any, Iterator, Mapping

from ._batches import Batches, count_examples
from ._errors import ShareableError, warn_once
from ._pipe import PROGRESS, Incoming, Pipe
from ._tensor_stream import checksums
from ._reports import Reports
from .models import TorchModel


class Task:
    """One round's training. It has what the run has set: round, centre, epochs, batch_size, learning_rate, optimizer, momentum, weight_decay, class_weights, ..."""

    def __init__(self, model: Any, options: dict[str, Any], data: Any, turn: dict[str, Any], pipe: Pipe | None) -> None:
        self._options = options
        self._looked_at: set[str] = set()
        self._model, self._data, self._turn, self._pipe = model, data, turn, pipe
        self._batches = self._backwards = self._seen = self._rows = 0
        self._loss, self._losses, self._told = 0.0, 0, time.monotonic()
        self._gradient: dict[str, Any] = {}
        self._terms: list[tuple[Any, Any, Any]] = []
        self._start: list[int] | None = None
        self.flaw: str | None = None
        self._reports = Reports()
        self.examples = count_examples(data)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_") or name not in self._options:
            raise AttributeError(f"a task has no {name}; it has {', '.join(sorted(self._options))}")
        self._looked_at.add(name)
        value = self._options[name]
        return (
            self._model.torch.tensor(value)
            if name == "class_weights" and value and isinstance(self._model, TorchModel)
            else value
        )

    def _unheeded(self) -> str | None:
        """A setting that the script passes over would make this site train otherwise than the run says, and nobody would notice."""
        wanted = {
            name: value
            for name, value in self._options.items()
            if value and (name in ("momentum", "weight_decay", "class_weights") or (name == "optimizer" and value != "sgd"))
        }
        if self._options["has_correction"]:
            wanted["learning_rate"] = self._options["learning_rate"]
        for name, value in {} if self._options["gradient_only"] else wanted.items():
            if name not in self._looked_at:
                return f"the run has training.{name.replace('_', '-')} = {value}, and the script does not look at task.{name}. Pass it to the optimizer or the loss, or remove the setting"
        return None

    def batches(self) -> Batches:
        """(x, y) of one batch after the other, over all passes, in the place of a data loader. It ends early where the run wants fewer steps, or the result no more."""
        return Batches(self._all_batches(), self._count_batches, self.examples)

    def _count_batches(self) -> int:
        each = (
            -(-self.examples // (self._options["batch_size"] or self.examples))
            if isinstance(self._data, tuple)
            else len(self._data)
        )
        return min(
            (1 if self._options["gradient_only"] else self._options["epochs"]) * each, self._options["steps_max"] or sys.maxsize
        )

    def _all_batches(self) -> Iterator[Any]:
        for epoch in range(1 if self._options["gradient_only"] else self._options["epochs"]):
            for x, y in self._pass(epoch):
                self._rows = len(y)
                self._seen += len(y)
                yield x, y
                self._batches += 1
                self.progress(self._batches)
                if (
                    self.flaw
                    or "keep" in self._turn
                    or (self._options["steps_max"] and self._batches >= self._options["steps_max"])
                ):
                    return

    def _pass(self, epoch: int) -> Iterator[Any]:
        if not isinstance(self._data, tuple):
            yield from self._data
            return
        x, y = self._data
        order = list(range(len(y)))
        random.Random(self._options["seed"] + epoch).shuffle(order)
        size = self._options["batch_size"] or len(order)
        for at in range(0, len(order), size):
            yield self._model.take(x, order[at : at + size]), self._model.take(y, order[at : at + size])

    def backward(self, loss: Any) -> None:
        """loss.backward(), and what the run's strategy adds to the gradients. Notes the loss."""
        loss.backward()
        self.note(float(loss.detach()))
        self._backwards += 1
        if not self._batches:
            self.progress(self._backwards)
        torch = self._model.torch
        with torch.no_grad():
            for tensor, anchor, correction in self._terms:
                if tensor.grad is not None:
                    if anchor is not None:
                        tensor.grad.add_(tensor - anchor, alpha=self._options["proximal"])
                    if correction is not None:
                        tensor.grad.add_(correction)
            if self._options["gradient_only"]:
                # Without gradients the optimizer takes no step.
                rows = self._rows or 1
                for name, tensor in self._model.tensors:
                    if tensor.grad is not None:
                        self._gradient[name] = self._gradient.get(name, 0) + tensor.grad * rows
                        tensor.grad = None

    def note(self, loss: Any) -> None:
        """Tells the loss of a batch, where backward does not."""
        self._losses += 1
        self._loss += loss
        if not math.isfinite(loss) and self.flaw is None:
            self.flaw = f"the loss is {loss} in step {self._losses}. Lower the learning rate ({self._options['learning_rate']} now) or check that the features are finite"

    def report(self, metrics: Mapping[str, Any] | None = None, /, **named: Any) -> None:
        """Reports metrics of training by name: numbers, or fedactors.Mean and the like. Several calls are averaged."""
        self._reports.add({**(metrics or {}), **named}, self._rows)

    def progress(self, steps: int) -> None:
        """Tells that the task goes on: once a second at most."""
        if self._pipe is not None and time.monotonic() - self._told > 1:
            self._told = time.monotonic()
            self._pipe.write(PROGRESS, {"steps": steps})

    def _begin(self, numbers: Incoming) -> None:
        self._gradient = {}
        if self._options["gradient_only"] or self._options["proximal"] or self._options["has_correction"]:
            if not isinstance(self._model, TorchModel):
                raise ShareableError(
                    "the run's strategy needs gradients, which only PyTorch models have here (task.backward). Use a strategy whose centres simply train, such as fedavg or fedadam"
                )
            self._load_with_terms(numbers)
        else:
            self._model.load(numbers, self)
        if isinstance(self._model, TorchModel):
            self._start = checksums(tensor for _, tensor in self._model.tensors)

    def _load_with_terms(self, numbers: Incoming) -> None:
        """Loads the model, and reads the anchor and the correction that follow it."""
        tensors = [tensor for _, tensor in self._model.tensors]
        anchors = corrections = [None] * len(tensors)
        if self._options["proximal"] and not self._options["has_anchor"]:
            anchors = self._model.read_vector(numbers)
            for tensor, anchor in zip(tensors, anchors):
                tensor.detach().copy_(anchor)
                tensor.grad = None
        else:
            self._model.load(numbers, self)
        if self._options["has_anchor"]:
            received = self._model.read_vector(numbers)
            anchors = received if self._options["proximal"] else anchors
        if self._options["has_correction"]:
            corrections = self._model.read_vector(numbers)
        self._terms = list(zip(tensors, anchors, corrections))

    def _end(self) -> tuple[dict[str, Any], Any]:
        """Text and numbers of the answer."""
        if self.flaw is not None:
            raise ShareableError(self.flaw)
        if self._turn.get("keep") is False:
            raise ShareableError("the task was cancelled")
        if self._unheeded() is not None:
            raise ShareableError(self._unheeded())
        if self._terms and not self._backwards:
            raise ShareableError("the run's strategy needs gradients: call task.backward(loss) in the place of loss.backward()")
        numbers = self._model.save()
        if (
            self._batches
            and isinstance(self._model, TorchModel)
            and self._options["learning_rate"]
            and not self._options["gradient_only"]
            and self._start == checksums(tensor for _, tensor in self._model.tensors)
        ):
            warn_once(
                "training has left the model as it was. Does the script call optimizer.step(), of an optimizer for this model's parameters?"
            )
        if self._options["gradient_only"]:
            zeros, seen = self._model.torch.zeros_like, max(1, self._seen)
            by_id = {id(tensor): self._gradient[name] / seen for name, tensor in self._model.tensors if name in self._gradient}
            numbers = self._model.save(lambda tensor: by_id.get(id(tensor), zeros(tensor)))
        loss = self._loss / self._losses if self._losses else None
        steps = self._batches or self._backwards or 1
        return {"examples": self.examples, "steps": steps, "loss": loss, **self._reports.answer(self.examples)}, numbers
