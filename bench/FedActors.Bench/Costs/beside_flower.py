"""Plays a straggler, a joiner, a killed site and a killed server, and prints the figures as JSON. It needs Linux.

Usage: beside_flower.py FOLDER FedActors CLI SEED NODE | FOLDER PlainServer | FOLDER SuperLink
"""
import contextlib
import glob
import json
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

import beside_engines

SITES, STEADY, STRAGGLER, JOINER = 4, 0, 3, 4
COST_ROUNDS, STRAGGLER_SECONDS, RESTART_SECONDS, PATIENCE = 8, 25, 45, 240


class Mark(NamedTuple):
    time: float
    site: int
    round: int


def read_marks(site: int, since: float = 0) -> list[Mark]:
    lines = (line.split() for line in Path("marks").read_text().split("\n")[:-1])
    marks = [Mark(float(at), int(number), int(round_number)) for at, number, round_number in lines]
    return [mark for mark in marks if mark.site == site and mark.time > since]


def await_mark(site: int, fits: Callable[[Mark], bool]) -> Mark:
    end = time.monotonic() + PATIENCE
    while not (found := [mark for mark in read_marks(site) if fits(mark)]):
        if time.monotonic() > end:
            raise TimeoutError(f"Site {site} has not trained. The server's log:\n{Path('server.log').read_text()[-3000:]}")
        time.sleep(0.02)
    return found[0]


def await_next(site: int = STEADY) -> Mark:
    now = time.time()
    return await_mark(site, lambda mark: mark.time > now)


def tree_seconds(pid: int | str) -> float:
    """Returns the processor time of a process and of its children, whether they have ended or not."""
    try:
        ticks = sum(map(int, Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:15]))
        children = [child for path in glob.glob(f"/proc/{pid}/task/*/children") for child in Path(path).read_text().split()]
    except OSError:
        return 0
    return ticks / os.sysconf("SC_CLK_TCK") + sum(map(tree_seconds, children))


class Federation:
    def __init__(self, engine: beside_engines.Engine) -> None:
        self._engine = engine
        self._processes: dict[int | str, subprocess.Popen] = {}

    def start(self, name: int | str) -> None:
        command = self._engine.site(name) if isinstance(name, int) else self._engine.server()
        variables = {**os.environ, "BESIDE_SITE": str(name), "BESIDE_MARKS": os.path.abspath("marks")}
        with open(f"{name}.log", "a") as log:
            self._processes[name] = subprocess.Popen(command, env=variables, stdout=log, stderr=log, start_new_session=True)

    def kill(self, name: int | str) -> None:
        process = self._processes.pop(name)
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()

    def close(self) -> None:
        for name in list(self._processes):
            self.kill(name)

    def begin(self) -> None:
        self.start("server")
        self._engine.await_server()
        for site in range(SITES):
            self.start(site)
        self._engine.submit()
        for site in range(SITES):
            await_mark(site, lambda mark: mark.round >= 3)

    def measure_cost(self) -> dict[str, float]:
        def seconds() -> float:
            return sum(tree_seconds(process.pid) for process in self._processes.values())

        first, before = await_next(), seconds()
        last = await_mark(STEADY, lambda mark: mark.round >= first.round + COST_ROUNDS)
        rounds = last.round - first.round
        return {"cost": 1000 * (seconds() - before) / rounds, "round": (last.time - first.time) / rounds}

    def measure_straggler(self) -> dict[str, float]:
        slow = Path(f"marks.slow-{STRAGGLER}")
        slow.touch()
        first = await_next()
        last = await_mark(STEADY, lambda mark: mark.time > first.time + STRAGGLER_SECONDS)
        tasks = [mark for mark in read_marks(STRAGGLER, first.time) if mark.time <= last.time]
        slow.unlink()
        rounds = last.round - first.round
        return {"slow_round": (last.time - first.time) / rounds, "slow_rounds": rounds, "slow_tasks": len(tasks)}

    def measure_joiner(self) -> dict[str, float]:
        began = time.time()
        self.start(JOINER)
        return {"joiner": await_mark(JOINER, lambda mark: mark.round > 1).time - began}

    def measure_killed_site(self) -> dict[str, float]:
        """The kill comes in the middle of a task, which is long enough for that."""
        Path(f"marks.slow-{JOINER}").touch()
        await_next(JOINER)
        running = await_next()
        self.kill(JOINER)
        killed = time.time()
        return {"killed_site": await_mark(STEADY, lambda mark: mark.round > running.round).time - killed}

    def measure_killed_server(self) -> dict[str, float]:
        """The round after the last mark may have been on its way to the site, so only later ones count."""
        last = await_next()
        self.kill("server")
        self.start("server")
        began = time.time()
        time.sleep(RESTART_SECONDS)
        later = [mark for mark in read_marks(STEADY, began) if mark.round > last.round + 1]
        return {"rounds_after_restart": len(later), **({"restart": later[0].time - began} if later else {})}


def main() -> None:
    folder, name, *programs = sys.argv[1:]
    os.chdir(folder)
    os.environ.update(FLWR_TELEMETRY_ENABLED="0", FLWR_DISABLE_UPDATE_CHECK="1", OMP_NUM_THREADS="1")
    Path("marks").touch()
    beside_engines.write_app()
    with contextlib.closing(Federation(getattr(beside_engines, name)(*programs))) as federation:
        federation.begin()
        print(json.dumps({
            **federation.measure_cost(), **federation.measure_straggler(), **federation.measure_joiner(),
            **federation.measure_killed_site(), **federation.measure_killed_server(),
        }))


if __name__ == "__main__":
    main()
