"""The built command line, for tests that use it as a user does. Nothing here starts a build."""

from __future__ import annotations

import csv
import functools
import importlib.util
import os
import random
import socket
import subprocess
import tempfile
import time
import unittest
from pathlib import Path
from unittest import mock

from command_worker import CommandWorker

ROOT = Path(__file__).resolve().parents[2]
# The launcher builds Release, and a plain `dotnet build` builds Debug.
BUILDS = [ROOT / "artifacts" / "bin" / "FedActors.Cli" / name for name in ("release", "debug")]
BUILT = next((folder for folder in BUILDS if (folder / "FedActors.Cli.dll").exists()), BUILDS[0])
PROGRAM = BUILT / "FedActors.Cli.dll"
WORKER_HOOK = BUILT.parents[1] / "FedActors.Cli.Tests" / BUILT.name / "FedActors.Cli.Tests.dll"

needs_program = unittest.skipUnless(PROGRAM.exists(), "The command line is not built; ./fedactors test builds it.")


def needs(*modules: str):
    missing = [name for name in modules if importlib.util.find_spec(name) is None]
    return unittest.skipIf(missing, f"This Python lacks {', '.join(missing)}; name one that has it in FEDACTORS_PYTHON.")


@functools.cache
def worker() -> CommandWorker:
    return CommandWorker(PROGRAM, WORKER_HOOK)


def attempt(*arguments: object) -> subprocess.CompletedProcess:
    """Runs a command that may fail. Commands share one process if the command line's tests are built."""
    words = [str(argument) for argument in arguments]
    if WORKER_HOOK.exists():
        return worker().run(words)
    return subprocess.run(["dotnet", str(PROGRAM), *words], capture_output=True, text=True)


def command(*arguments: object) -> str:
    done = attempt(*arguments)
    assert done.returncode == 0, f"{arguments} ended with code {done.returncode}:\n{done.stdout}{done.stderr}"
    return done.stdout


def write_table(path: str | Path, rows: int, seed: int) -> None:
    """Writes a table with columns a and b, and a class y that depends on a with noise."""
    draw = random.Random(seed)
    with open(path, "w", newline="") as file:
        values = [(draw.gauss(50, 10), draw.gauss(0, 1)) for _ in range(rows)]
        csv.writer(file).writerows([("a", "b", "y"), *((a, b, "yes" if a + draw.gauss(0, 8) > 50 else "no") for a, b in values)])


def records(table) -> list[dict]:
    """Returns the rows of a client table, with or without pandas."""
    return table if isinstance(table, list) else table.to_dict("records")


class InFolder(unittest.TestCase):
    """Runs each test in a new folder."""

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory(prefix="fedactors-test-")
        self.addCleanup(folder.cleanup)
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(folder.name)

    def start_cluster(self, config: str, nodes: dict[str, str]) -> None:
        """Starts a seed node and nodes with these additions to their node.conf. The operator's kit is olga."""
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", 0))
            port = probe.getsockname()[1]
        issue, seed = ("provision", "issue", "--ca", "ca"), ("--seed", f"https://localhost:{port}")
        command("provision", "init", "ca", "--federation", "test")
        place = ("--host", "localhost", "--listen", f"127.0.0.1:{port}")
        command(*issue, "--role", "seed", "--name", "seed", *place, "--run", config, "--to", "seed")
        command(*issue, "--role", "operator", "--name", "olga", *seed, "--to", "olga")
        for name, settings in nodes.items():
            command(*issue, "--role", "node", "--name", name, *seed, "--to", name)
            with open(f"{name}/node.conf", "a") as file:
                file.write(f"\n{settings}\n")
        for name in ("seed", *nodes):
            host = BUILT / ("FedActors.Seed.dll" if name == "seed" else "FedActors.Node.dll")
            with open(f"{name}.log", "w") as log:
                process = subprocess.Popen(
                    ["dotnet", str(host), "--kit", name, "--with-parent"], stdin=subprocess.PIPE, stdout=log, stderr=log
                )
            self.addCleanup(process.communicate)
            self.addCleanup(process.kill)
        self.wait_for("seed.log", "this seed leads")

        # The client polls a cluster with dozens of commands, so they share a process too.
        def run(words: list[str], *_: object, **__: object) -> subprocess.CompletedProcess:
            return attempt(*words[2:])

        shared = mock.patch.multiple("fedactors.client._program", subprocess=mock.Mock(run=run), _run_aloud=run)
        shared.start()
        self.addCleanup(shared.stop)

    def wait_for(self, path: str, text: str) -> None:
        deadline = time.monotonic() + 120
        while text not in Path(path).read_text():
            self.assertLess(time.monotonic(), deadline, f"{path} lacks '{text}':\n{Path(path).read_text()}")
            time.sleep(0.1)
