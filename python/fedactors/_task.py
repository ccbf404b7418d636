"""One round of training at one site."""

from __future__ import annotations

import math
import operator
import sys
import time
from typing import Any, Iterator, Mapping

from . import _session as session
from . import _steps
from ._batches import Batches, SiteData
from ._errors import ShareableError, warn_once
from ._ignored import check_settings
from ._pipe import PROGRESS, Incoming, Pipe
from ._ranks import Ranks
from ._reports import Reports
from ._single_rows import SingleRows
from ._tensor_stream import checksums
from ._training import Training
from .models import TorchModel


class Task:
    """One round of training at one site.

    round, rounds    the current round, counted from 1, and the total number of rounds.
    site, centre     the site's name, and its number, counted from 0.
    settings         the dict of `model.settings`.
    state            a dict that persists at this site across rounds and restarts.
    examples         the size of the site's data; 0 if it is not known before training.

    The run's `training` settings are attributes too: epochs, batch_size, learning_rate, optimizer, momentum, weight_decay,
    class_weights, beta1, beta2, epsilon and steps_max.
    """

    def __init__(
        self, model: Any, options: dict[str, Any], data: SiteData, turn: dict[str, Any], pipe: Pipe | Ranks | None
    ) -> None:
        # More steps on smaller batches would give a small node more weight, so each of the run's batches is cut instead.
        self._batch_of_run = options["batch_size"]
        if rows_max := options.get("batch_max"):
            options = {**options, "batch_size": min(options["batch_size"] or rows_max, rows_max)}
        if options["gradient_only"]:
            self._batch_of_run = options["batch_size"]
        self._model, self._options, self._data, self._turn, self._pipe = model, options, data, turn, pipe
        self._read: set[str] = set()
        self._training = Training(model, options, lambda: self.progress(self._steps_taken()))
        self._reports = Reports()
        self._batches = self._passes = self._rows_skipped = self._late_batches = self._largest_batch = 0
        self._is_over = False
        # The number of examples in all batches and in the first pass; None after a batch of unknown size.
        self._rows_seen: int | None = 0
        self._rows_of_pass: int | None = 0
        self._counted: tuple[int, int | None] | None = None
        self._loss, self._losses, self._told = 0.0, 0, time.monotonic()
        # The start of the task, the end of its first batch, and the response fields that say whether it was stopped.
        self._began = self._warmed_up = self._told
        self._stopped: dict[str, Any] = {"stopped": False}
        # The factor on this rank's loss that makes the mean over the ranks the loss of the whole batch.
        self._share = 1.0
        self._last_step: int | None = None
        self._start: list[int] | None = None
        self.flaw: str | None = None
        self.examples = data.size or 0
        self.state: dict[Any, Any] = {}

    def __getattr__(self, name: str) -> Any:
        if name == "settings":
            return session.settings
        if name.startswith("_") or name not in self._options:
            known = ", ".join(sorted([*self._options, "settings", "state", "examples"]))
            raise AttributeError(f"Task has no attribute {name}; available: {known}. Custom values are in task.settings")
        self._read.add(name)
        value = self._options[name]
        is_tensor = name == "class_weights" and value and isinstance(self._model, TorchModel)
        return self._model.torch.tensor(value) if is_tensor else value

    def batches(self) -> Batches:
        """Returns the batches of all epochs, in a new order for each call of an automatic run; use it instead of a data loader.

        Iteration ends early if the run limits the number of steps or cancels the task.
        """
        if self._options.get("held_out") and "batches" not in self._read:
            self._data.hold_out(self._options["held_out"])
        self._read.add("batches")
        return Batches(self._all_batches(), self._count_batches, self._data.size)

    def backward(self, loss: Any) -> None:
        """Calls `loss.backward()` and reports the loss. With gradient accumulation, the parts of the loss are summed."""
        training = self._training
        with training.around_backward():
            (loss if self._share == 1 else loss * self._share).backward()
        step = self._batches if self._options["gradient_only"] else training.gradients
        self._add_loss(float(loss.detach()) / training.scale, is_new=step != self._last_step)
        self._last_step = step

    def note(self, loss: Any) -> None:
        """Reports the loss of a batch, for a script that does not call `backward`."""
        self._add_loss(float(loss.detach() if hasattr(loss, "detach") else loss), is_new=True)

    def report(self, metrics: Mapping[str, Any] | None = None, /, **named: Any) -> None:
        """Reports training metrics by name, as numbers or objects such as fedactors.Mean. Repeated calls are averaged."""
        self._reports.add({**(metrics or {}), **named}, self._training.rows or 0)

    def count(self, examples: Any, steps: int | None = None) -> None:
        """Sets the site's weight: the number of distinct examples that it trained on. Call this at most once per task.

        `steps` is the number of SGD steps, which FedNova needs if the loop uses no PyTorch optimizer.
        """
        if self._counted is not None:
            self.flaw = "task.count was called twice in one task. Add up the examples, and call it once after training"
        try:
            whole = int(examples)
            if whole < 0 or whole != examples:
                raise ValueError
            self._counted = (whole, None if steps is None else operator.index(steps))
        except (TypeError, ValueError, OverflowError):
            self.flaw = "task.count takes a whole number of examples, such as task.count(len(dataset))"

    def progress(self, steps: int) -> None:
        """Reports progress, at most once a second, so that `trainer.silence-max` does not end the task."""
        if self._pipe is not None and time.monotonic() - self._told > 1:
            self._told = time.monotonic()
            self._pipe.write(PROGRESS, {"steps": steps})

    def _add_loss(self, loss: float, is_new: bool) -> None:
        self._losses += is_new
        self._loss += loss * self._share
        if not math.isfinite(loss) and self.flaw is None:
            self.flaw = (
                f"the loss is {loss} in step {self._losses}. Lower the learning rate ({self._options['learning_rate']} now) "
                "or check that the features are finite"
            )

    def _epochs(self) -> int:
        return 1 if self._options["gradient_only"] else int(self._options["epochs"])

    def _count_batches(self) -> int:
        count = self._epochs() * self._data.batches_per_pass(self._batch_of_run)
        return min(count, int(self._options["steps_max"]) or sys.maxsize, int(self._options.get("batches_max", sys.maxsize)))

    def _all_batches(self) -> Iterator[Any]:
        options, single = self._options, SingleRows(self._model)
        if self._start is None and isinstance(self._model, TorchModel):
            self._start = checksums(tensor for _, tensor in self._model.tensors)
        continues = options.get("continues_loops")
        # A straggler's later loops get one batch each, because the script may divide by their number.
        if continues and 0 < options["steps_max"] <= self._batches and not options.get("is_cut_short"):
            return
        last = self._batches + options.get("batches_max", sys.maxsize)
        for epoch in range(self._epochs()):
            seed = options["seed"] + (self._passes if continues else epoch)
            self._passes += 1
            for batch, rows, share in self._data.one_pass(self._model, self._batch_of_run, seed, options.get("batch_max")):
                self._training.rows, self._share = rows, share
                if rows and rows < 2 * session.rank_count and single.would_fail():
                    self._rows_skipped += rows if self._passes == 1 else 0
                    continue
                self._rows_seen = None if rows is None or self._rows_seen is None else self._rows_seen + rows
                self._rows_of_pass = self._rows_seen if self._passes == 1 else self._rows_of_pass
                self._largest_batch = 0 if self._data.has_rows else max(self._largest_batch, rows or 0)
                with single.watching():
                    yield batch
                self._batches += 1
                self.progress(self._batches)
                if self._batches == 1:
                    self._warmed_up = time.monotonic()
                self._late_batches += self._is_over
                self._is_over = self._must_stop()
                # The request to stop arrives on another thread, so it is recorded only after the decision has read it.
                if "keep" in self._turn:
                    self._stopped = {"stopped": True, "seconds_left": self._seconds_left()}
                if self._is_over or self._batches >= last:
                    return

    def _must_stop(self) -> bool:
        is_over = "keep" in self._turn or 0 < self._options["steps_max"] <= self._batches
        stops = bool(is_over or self.flaw or self._training.flaw)
        return stops if session.ranks is None else session.ranks.holds_anywhere(stops)

    def _seconds_left(self) -> float | None:
        """Estimates the time for the remaining batches. The slow first batch is used only if there is no other."""
        try:
            left = max(0, self._count_batches() - self._batches)
        except TypeError:
            return None
        since = self._warmed_up if self._batches > 1 else self._began
        return left * (time.monotonic() - since) / max(1, self._batches - 1)

    def _steps_taken(self) -> int:
        stated = self._counted[1] if self._counted else None
        return stated or self._training.steps or self._training.gradients or self._batches

    def _weight(self) -> int:
        if self._counted is not None:
            return self._counted[0]
        if self._data.size is not None:
            return self._data.size - self._rows_skipped
        weight = self._rows_of_pass if self._passes else self._data.count()
        if weight is None:
            raise ShareableError(
                "the number of examples, which is this site's weight, is unknown. Call task.count(examples) after training"
            )
        return weight

    def _begin(self, numbers: Incoming) -> None:
        self._training.begin(numbers, self)
        self._read.clear()

    def _end(self) -> tuple[dict[str, Any], Any]:
        """Returns the JSON fields and the payload of the response."""
        _steps.observe(None)
        options, training, steps = self._options, self._training, self._steps_taken()
        if self._counted is not None and self._counted[0] == 0 and "keep" not in self._turn:
            # The site skips the round, so neither its loss nor its steps matter.
            return {"examples": 0, "steps": 1, "loss": None, **self._stopped}, self._model.save()
        if self.flaw or training.flaw:
            raise ShareableError(self.flaw or training.flaw)
        if self._turn.get("keep") is False:
            raise ShareableError("the task was cancelled")
        if (training.has_terms or options["gradient_only"]) and not training.backwards:
            raise ShareableError("the run's strategy needs gradients, but the script computed none: call task.backward(loss)")
        if training.counts_steps and not steps:
            raise ShareableError(
                f"{training.strategy} needs the number of steps, but the script uses neither task.batches() nor a PyTorch "
                "optimizer. Report it with task.count(examples, steps=n)"
            )
        check_settings(options, self._read, training.used, steps, self._passes, self._data)
        is_adaptive = training.record is not None and training.record.reweight()
        numbers = training.mean_gradient(self._batches, self._rows_seen) if options["gradient_only"] else self._model.save()
        if self._batches and self._start is not None and not options["gradient_only"]:
            if self._start == checksums(tensor for _, tensor in self._model.tensors):
                warn_once(
                    "training did not change the model. Does the script call optimizer.step() on an optimizer for this model's "
                    "parameters?"
                )
        weight, loss = self._weight(), self._loss / self._losses if self._losses else None
        reports = self._reports.answer(weight / session.rank_count)
        loops = {"late_batches": self._late_batches, "ignores_held_out": not self._batches, "largest_batch": self._largest_batch}
        loops["ignores_batch_size"] = not self._batches and "batch_size" not in self._read
        loops["is_adaptive"] = is_adaptive
        return {"examples": weight, "steps": steps or 1, "loss": loss, **self._stopped, **loops, **reports}, numbers
