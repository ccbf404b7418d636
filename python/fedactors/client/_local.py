"""Manages local runs, which have all sites in one process."""

from __future__ import annotations

import atexit
import contextlib
import json
import os
import subprocess
import tempfile
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ._program import FedActorsError, FilePath, Program, failure, set_options, warn_of
from ._progress import Progress
from ._result_file import copy_whole
from ._run import Run
from ._tables import figures, headline


class LocalRun(Run):
    """A fedactors run process. It is stopped when this Python process exits."""

    _poll_seconds = 0.1

    def __init__(self, program: Program, arguments: list[str], out: Path) -> None:
        super().__init__(program)
        #: The folder with the run's rounds and model.safetensors.
        self.out = out
        #: The HTML report, written when the run ends.
        self.report = out.with_name(f"{out.name}-report") / "index.html"
        self._files = tempfile.TemporaryDirectory(prefix="fedactors-")
        self._summary, self._log, self._progress = (Path(self._files.name, name) for name in ("summary", "log", "progress"))
        self._is_stopped = self._has_warned = False
        self._rows: list[dict[str, Any]] = []
        self._offset = 0
        places = ["--out", str(out), "--report", str(self.report.parent), "--progress", str(self._progress)]
        with self._summary.open("wb") as summary, self._log.open("wb") as log:
            # Use a new session, so that interrupting a notebook cell does not end the run.
            self._process = subprocess.Popen(
                [*program.command, "run", *arguments, *places, "--json"],
                stdin=subprocess.DEVNULL,
                stdout=summary,
                stderr=log,
                env=program.environment,
                start_new_session=True,
            )
        atexit.register(self._close)

    def __repr__(self) -> str:
        code = self._process.poll()
        return f"<LocalRun {self.out}: {'running' if code is None else 'finished' if code == 0 else f'exit code {code}'}>"

    def summary(self) -> dict[str, Any]:
        """Waits for the run to end and returns the output of fedactors run --json."""
        self.wait()
        summary: dict[str, Any] = json.loads(self._summary.read_text("utf-8") or "{}")
        return summary

    def results(self) -> dict[str, Any]:
        """Waits for an analysis run to end and returns its result, with "analysis", "analyses" and "participants"."""
        summary = self.summary()
        if "analyses" not in summary:
            raise FedActorsError("the run trains a model and has no analyses; use metrics() instead.")
        return summary

    def metrics(self) -> dict[str, Any]:
        """Waits for the run to end and returns the metrics of its model over all sites, by name."""
        summary = self.summary()
        measured = {name: summary.get(name) for name in ("loss", "accuracy", "measuredOn", "metrics", "namedMetrics")}
        return figures(measured)

    def export(self, to: FilePath, format: str | None = None, *, partial: bool = False) -> Path:
        if format == "safetensors" or (format is None and Path(to).suffix == ".safetensors"):
            return copy_whole(self._model_file(), Path(to))
        return super().export(to, format, partial=partial)

    def log(self) -> str:
        """Returns the warnings, errors and script output so far."""
        return self._log.read_text("utf-8", errors="replace")

    def stop(self) -> None:
        """Stops the run. start(..., out=run.out, resume=True) continues it."""
        if self._process.poll() is None:
            self._is_stopped = True
            self._process.terminate()
            self._process.wait()

    def _close(self) -> None:
        self.stop()
        self._files.cleanup()

    def _poll(self) -> Progress:
        code = self._process.poll()
        rows = self._read_progress()
        if not self._has_warned and (rows or code is not None):
            self._has_warned = True
            warn_of(self.log())
        if code and not self._is_stopped:
            raise failure(self.log(), code)
        last = rows[-1] if rows else {}
        return Progress(last.get("round", 0), last.get("rounds", 0), headline(last), code is not None)

    def _read_progress(self) -> list[dict[str, Any]]:
        if self._progress.exists():
            with self._progress.open("rb") as file:
                file.seek(self._offset)
                complete = file.read().rpartition(b"\n")
            self._offset += len(complete[0]) + len(complete[1])
            self._rows += map(json.loads, complete[0].splitlines())
        return self._rows

    def _rounds(self) -> list[dict[str, Any]]:
        if self._process.poll() and not self._is_stopped and not self._read_progress():
            self._poll()
        return [{name: value for name, value in row.items() if name != "rounds"} for row in self._read_progress()]

    def _centres(self) -> dict[str, Any]:
        return self.summary().get("centres") or {}

    def _model_options(self) -> list[str]:
        return ["--model", str(self._model_file())]

    @contextlib.contextmanager
    def _fetched(self) -> Iterator[Path]:
        yield self._model_file()

    def _model_file(self) -> Path:
        path = self.wait().out / "model.safetensors"
        if not path.exists():
            raise FedActorsError(f"{path} does not exist: the run was stopped before it had written a model.")
        return path


def start(
    config: FilePath,
    settings: Mapping[str, Any] | None = None,
    *,
    out: FilePath | None = None,
    resume: bool = False,
    program: FilePath | None = None,
) -> LocalRun:
    """Starts fedactors run in the background.

    config    the run file.
    settings  overrides, such as {"run.rounds": 5}.
    out       the folder for rounds and model; by default a new one under runs/.
    resume    continues the run in out.
    program   the path of the fedactors command, if it is neither on the PATH nor in the variable FEDACTORS_PROGRAM.
    """
    if resume and out is None:
        raise ValueError("resume=True needs the folder of the run to continue: pass out=...")
    arguments = [os.fspath(config), *set_options(settings), *(["--resume"] if resume else [])]
    found = Program(program)
    if out is None:
        os.makedirs("runs", exist_ok=True)
        out = tempfile.mkdtemp(prefix=f"{Path(config).stem}-{time.strftime('%Y%m%d-%H%M%S')}-", dir="runs")
    return LocalRun(found, arguments, Path(out).resolve())


def run(
    config: FilePath,
    settings: Mapping[str, Any] | None = None,
    *,
    out: FilePath | None = None,
    resume: bool = False,
    program: FilePath | None = None,
    progress: bool = True,
) -> LocalRun:
    """Starts a run like start, and shows a progress bar until it ends. An interrupt stops it."""
    started = start(config, settings, out=out, resume=resume, program=program)
    try:
        return started.follow(progress=progress)
    finally:
        started.stop()


def check(
    config: FilePath,
    settings: Mapping[str, Any] | None = None,
    *,
    run: FilePath | None = None,
    seconds: float | None = None,
    program: FilePath | None = None,
) -> dict[str, Any]:
    """Runs fedactors check --json with these options and returns its report. "problems" is empty if the check passed."""
    options = [*(["--run", os.fspath(run)] if run else []), *(["--seconds", str(seconds)] if seconds else [])]
    report: dict[str, Any] = Program(program).ask("check", os.fspath(config), *set_options(settings), *options, accepted=(0, 1))
    return report
