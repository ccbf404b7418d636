"""One process of the command line that runs many commands, because starting it costs more than most commands do.

The other side is CliWorker in tests/FedActors.Cli.Tests.
"""

from __future__ import annotations

import atexit
import json
import os
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import IO

END = "\ufdd0"


class CommandWorker:
    def __init__(self, program: Path, hook: Path) -> None:
        environment, pipe = {**os.environ, "DOTNET_STARTUP_HOOKS": str(hook)}, subprocess.PIPE
        self._process = subprocess.Popen(
            ["dotnet", str(program)], cwd=program.parent, env=environment, stdin=pipe, stdout=pipe, stderr=pipe, encoding="utf-8"
        )
        atexit.register(self._process.communicate)

    def run(self, arguments: list[str]) -> subprocess.CompletedProcess:
        print(json.dumps([os.getcwd(), *arguments]), file=self._process.stdin, flush=True)
        with ThreadPoolExecutor(2) as readers:
            output, errors = readers.map(read_to_end, [self._process.stdout, self._process.stderr])
        code = self._process.stdout.readline()
        assert code, f"The process ended before {arguments} returned:\n{output}{errors}"
        return subprocess.CompletedProcess(arguments, int(code), output, errors)


def read_to_end(stream: IO[str]) -> str:
    return "".join(iter(lambda: stream.read(1) or END, END))
