"""Finds and calls the command line."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import warnings
from collections.abc import Mapping
from pathlib import Path
from typing import Any, Union

FilePath = Union[str, "os.PathLike[str]"]

ERROR, WARNING = "fedactors: error: ", "fedactors: warning: "


class FedActorsError(RuntimeError):
    """A command or a run failed. exit_code is the command's exit code, or None if no command failed."""

    def __init__(self, message: str, exit_code: int | None = None) -> None:
        super().__init__(message)
        self.exit_code = exit_code


class Program:
    def __init__(self, path: FilePath | None) -> None:
        named = path or os.environ.get("FEDACTORS_PROGRAM")
        found = next(filter(None, map(_command, [named] if named else _usual_places())), None)
        if found is None:
            raise FedActorsError(
                f"{named} is not a program. Specify the fedactors command, or the ./fedactors launcher of a clone."
                if named
                else "the command fedactors is not on the PATH. Install it (dotnet tool install --global FedActors.Tool), or "
                     "specify it with program=... or the variable FEDACTORS_PROGRAM."
            )
        self.command: list[str] = found
        # trainer.python defaults to python3. Put this interpreter first, so that scripts use the notebook's environment.
        path_variable = os.pathsep.join([os.path.dirname(sys.executable), os.environ.get("PATH", os.defpath)])
        self.environment = {**os.environ, "PATH": path_variable, "NO_COLOR": "1"}

    def ask(self, *arguments: str, accepted: tuple[int, ...] = (0,), shows_progress: bool = False) -> Any:
        """Runs a command with --json and returns its parsed output."""
        words = [*self.command, *arguments, "--json"]
        options: dict[str, Any] = {"stdin": subprocess.DEVNULL, "encoding": "utf-8", "errors": "replace", "env": self.environment}
        done = _run_aloud(words, options) if shows_progress else subprocess.run(words, capture_output=True, **options)
        warn_of(done.stderr)
        if done.returncode not in accepted or not done.stdout.strip():
            raise failure(done.stderr, done.returncode)
        return json.loads(done.stdout)


def _run_aloud(words: list[str], options: dict[str, Any]) -> subprocess.CompletedProcess[str]:
    """Prints a command's notices as they come. Its standard output is read afterwards, so it must be short."""
    lines = []
    with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.PIPE, **options) as process:
        assert process.stdout is not None and process.stderr is not None
        try:
            for line in process.stderr:
                lines.append(line)
                if not line.startswith((ERROR, WARNING)):
                    print(line, end="", file=sys.stderr, flush=True)
            output = process.stdout.read()
            return subprocess.CompletedProcess(words, process.wait(), output, "".join(lines))
        finally:
            process.kill()


def failure(output: str, exit_code: int) -> FedActorsError:
    """Builds an error from the command's message and its last lines of output, which include any script traceback."""
    before, marker, message = output.rpartition(ERROR)
    if not marker:
        before, message = output, f"fedactors ended with exit code {exit_code}"
    others = [line for line in before.splitlines() if line.strip() and not line.startswith(WARNING)][-20:]
    return FedActorsError("\n".join([message.strip(), *(["", "Its last output:", *others] if others else [])]), exit_code)


def warn_of(output: str) -> None:
    for line in output.splitlines():
        if line.startswith(WARNING):
            warnings.warn_explicit(line[len(WARNING) :], UserWarning, "fedactors", 0)


def set_options(settings: Mapping[str, Any] | None) -> list[str]:
    """Converts settings to --set options. JSON is valid HOCON, and a mapping is merged into its section."""
    return [
        word
        for path, value in (settings or {}).items()
        for word in ("--set", f"{path}={json.dumps(value, ensure_ascii=False, allow_nan=False, default=_plain)}")
    ]


def _plain(value: Any) -> Any:
    if isinstance(value, os.PathLike):
        return os.path.abspath(value)
    if hasattr(value, "tolist"):
        return value.tolist()
    raise TypeError(f"a setting must be a number, string, path, list or dict, not a {type(value).__name__}")


def _usual_places() -> list[FilePath]:
    """Returns the default locations: next to this package, the launcher of its clone, and the installed tool."""
    home = Path(__file__).resolve().parents[2].parent
    return [home / "FedActors.Cli.dll", home / "fedactors", "fedactors", os.path.expanduser("~/.dotnet/tools/fedactors")]


def _command(path: FilePath) -> list[str] | None:
    name = os.path.expanduser(path)
    if name.endswith(".dll"):
        return ["dotnet", os.path.abspath(name)] if os.path.isfile(name) else None
    found = shutil.which(name)
    return [os.path.abspath(found)] if found else None
