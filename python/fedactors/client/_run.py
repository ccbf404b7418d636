"""The base class of local runs and cluster runs."""

from __future__ import annotations

import abc
import contextlib
import os
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any, TypeVar

from .._files import load
from .._safetensors import TensorFile
from .._values import TYPES
from ._program import FedActorsError, FilePath, Program
from ._progress import Progress, ProgressBar
from ._tables import flat, table

AnyRun = TypeVar("AnyRun", bound="Run")


class Run(abc.ABC):
    """A run that has been started. Tables are pandas data frames, or lists of dicts if pandas is not installed."""

    _poll_seconds: float

    def __init__(self, program: Program) -> None:
        self._program = program
        # A caller who has been told that the result is partial, and then exports it, wants that model.
        self._accepts_partial = False

    def follow(self: AnyRun, *, progress: bool = True, timeout: float | None = None) -> AnyRun:
        """Shows a progress bar until the run has ended. Raises FedActorsError if it fails.

        Raises TimeoutError after timeout seconds. The run continues after a timeout or an interrupt.
        """
        bar, began = ProgressBar() if progress else None, time.monotonic()
        try:
            while True:
                now = self._poll()
                if bar is not None:
                    bar.show(now)
                if now.is_over:
                    return self
                if timeout is not None and time.monotonic() - began >= timeout:
                    raise TimeoutError(f"the run is still active after {timeout} s, with {now.done} rounds done. "
                                       f"{now.text}".strip())
                time.sleep(self._poll_seconds)
        finally:
            if bar is not None:
                bar.close()

    def wait(self: AnyRun, timeout: float | None = None) -> AnyRun:
        """Like follow, but without a progress bar."""
        return self.follow(progress=False, timeout=timeout)

    def rounds(self) -> Any:
        """Returns a table with one row for each committed round and a column for each metric."""
        return table([flat(row) for row in self._rounds()], ["round"])

    def sites(self) -> Any:
        """Returns a table with one row for each site: how often it took part, and the metrics that it disclosed."""
        return table([flat(row) for row in self._centres().get("rows") or []], ["centre"])

    def terms(self, analysis: str | None = None) -> Any:
        """Returns a table of the terms of a fitted analysis; by default the first analysis that has terms."""
        results = self.results()
        fitted = {each["name"]: each["terms"] for each in results["analyses"] if each.get("terms")}
        name = analysis or next(iter(fitted), None)
        if name is None or name not in fitted:
            raise FedActorsError(f"the run has no fitted analysis named {name!r}. Those with terms are {list(fitted)}.")
        return table([flat(term) for term in fitted[name]], ["name"])

    def export(self, to: FilePath, format: str | None = None, *, partial: bool = False) -> Path:
        """Writes the run's model (its best one, with run.best-by) as safetensors, onnx or peft, like fedactors model export."""
        chosen = ["--format", format] if format else []
        accepted = ["--partial"] if partial or self._accepts_partial else []
        self._program.ask("model", "export", *self._model_options(), "--to", os.fspath(to), *chosen, *accepted)
        return Path(to)

    def load(self, model: Any) -> Any:
        """Loads the run's weights into a model, like fedactors.load, and returns the model."""
        with self._fetched() as path:
            return load(model, path)

    def weights(self) -> dict[str, Any]:
        """Returns the tensors of the run's model as NumPy arrays, by name. bfloat16 becomes float32."""
        import numpy

        with self._fetched() as path:
            file, arrays = TensorFile(path), {}
            for name, entry in file.entries.items():
                arrays[name] = numpy.empty(entry["shape"], "float32" if entry["dtype"] == "BF16" else TYPES[entry["dtype"]])
                file.fill(name, arrays[name])
            return arrays

    @contextlib.contextmanager
    def _fetched(self) -> Iterator[Path]:
        with tempfile.TemporaryDirectory() as folder:
            yield self.export(Path(folder, "model.safetensors"))

    @abc.abstractmethod
    def metrics(self) -> dict[str, Any]:
        """Returns the metrics of the run's model over all sites, by name."""

    @abc.abstractmethod
    def results(self) -> dict[str, Any]:
        """Waits for an analysis run to end and returns its result, with "analysis", "analyses" and "participants"."""

    @abc.abstractmethod
    def stop(self) -> None:
        """Stops the run. Committed rounds are kept."""

    @abc.abstractmethod
    def _poll(self) -> Progress:
        """Returns the current progress. Raises FedActorsError if the run has failed."""

    @abc.abstractmethod
    def _rounds(self) -> list[dict[str, Any]]: ...

    @abc.abstractmethod
    def _centres(self) -> dict[str, Any]: ...

    @abc.abstractmethod
    def _model_options(self) -> list[str]: ...
