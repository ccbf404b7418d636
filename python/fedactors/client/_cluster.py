"""Manages runs on a cluster, using an operator's kit."""

from __future__ import annotations

import os
import time
import warnings
from collections.abc import Mapping
from typing import Any

from ._program import FedActorsError, FilePath, Program, set_options
from ._progress import Progress
from ._run import Run
from ._tables import figures, flat, headline, named, table

ROUNDS_PER_REQUEST = 1000

# A failover takes less than this.
OUTAGE_SECONDS = 60

# How long metrics() waits for more sites once it has results.
STRAGGLER_SECONDS = 20


class Cluster:
    """A connection to the seed nodes listed in an operator's kit."""

    def __init__(self, program: Program, options: list[str]) -> None:
        self._program, self._options = program, options

    def status(self) -> dict[str, Any]:
        """Returns the output of fedactors status --json. "run" is the queue's current run; "runs" includes concurrent runs."""
        status: dict[str, Any] = self._ask("status")
        return status

    def members(self, run: str | None = None) -> Any:
        """Returns a table of the sites that have joined, with their state in a run (by default the queue's current run)."""
        return table([flat(row) for row in self._ask("members", *(["--run", run] if run else []))["members"]], ["name"])

    def runs(self) -> Any:
        """Returns a table of the runs in the cluster's store."""
        return table([flat(row) for row in self._ask("runs")["runs"]], ["run_id"])

    def start(self, config: FilePath, settings: Mapping[str, Any] | None = None, *, now: bool = False) -> ClusterRun:
        """Starts a run. It begins when the runs ahead of it have ended, or concurrently with now=True.

        Each run needs a new name: settings={"name": ...}. This prints the files that are sent, and whom it waits for.
        """
        options = [*set_options(settings), *(["--now"] if now else []), *self._options]
        return ClusterRun(self, self._program.ask("start", os.fspath(config), *options, shows_progress=True)["runId"])

    def get_run(self, name: str | None = None) -> ClusterRun:
        """Returns an existing run; by default the queue's current run."""
        rows = self._ask("runs")["runs"]
        names = [row["runId"] for row in rows]
        current = (self.status().get("run") or {}).get("runId")
        name = name or current or next((row["runId"] for row in reversed(rows) if not row.get("isConcurrent")), None)
        if name is None or name not in (*names, current):
            raise FedActorsError(f"the cluster has no run named {name!r}. Its runs are {names}.")
        return ClusterRun(self, name)

    def _ask(self, *arguments: str) -> Any:
        return self._program.ask(*arguments, *self._options)


class ClusterRun(Run):
    """A run on a cluster. It continues even if this Python process exits."""

    _poll_seconds = 1.5

    def __init__(self, cluster: Cluster, name: str) -> None:
        super().__init__(cluster._program)
        self.name, self._cluster = name, cluster
        self._last, self._answered_at = Progress(0, 0), time.monotonic()

    def __repr__(self) -> str:
        return f"<ClusterRun {self.name}>"

    def metrics(self, timeout: float = 60) -> dict[str, Any]:
        """Returns the metrics of the run's model over all sites, by name.

        Waits for the run to end, and then up to timeout seconds for the sites to evaluate the model.
        """
        self.wait()
        if self._ask("status")["run"].get("isStudy"):
            results = self.results()
            return figures({name: results.get(name) for name in ("loss", "accuracy", "measuredOn", "metrics")})
        began = time.monotonic()
        while True:
            centres, waited = self._centres(), time.monotonic() - began
            found = _final_metrics(centres)
            # With secure aggregation, all metrics arrive at once. Otherwise sites report one by one, if their policies allow.
            reported = [row.get("round") for row in centres.get("rows") or [] if row["counted"]]
            is_complete = not any(reported) or all(each == centres.get("exportedRound") for each in reported)
            if found and (is_complete or waited >= min(timeout, STRAGGLER_SECONDS)):
                return found
            if not found and (of_seed := self._measured_by_seed(centres.get("exportedRound"))):
                return of_seed
            if waited >= timeout:
                warnings.warn(
                    f"no site has reported metrics for the model of run {self.name} within {timeout} s. "
                    "Sites need test examples, and a node.policy that allows their metrics.",
                    stacklevel=2,
                )
                return {}
            time.sleep(self._poll_seconds)

    def results(self, to: FilePath | None = None) -> dict[str, Any]:
        """Waits for the run to end and returns the output of fedactors results --json.

        to: a folder to write the report and the models to.
        """
        results: dict[str, Any] = self._ask("results", "--wait", *(["--to", os.fspath(to)] if to else []))
        return results

    def pause(self) -> None:
        """Pauses the run after the open round."""
        self._ask("pause")

    def resume(self) -> None:
        """Continues a paused run."""
        self._ask("resume")
        self._accepts_partial = False

    def stop(self) -> None:
        """Stops the run permanently. Committed rounds are kept."""
        self._ask("stop", "--yes")

    def _measured_by_seed(self, round: int | None) -> dict[str, Any]:
        """Returns the metrics on the seed node's own test examples, if it has any."""
        rows = self._ask("rounds", *(["--from", str(round)] if round else []), "--count", "1")["rounds"]
        if not rows or rows[0].get("evaluatedLoss") is None:
            return {}
        return figures({"loss": rows[0]["evaluatedLoss"], "accuracy": rows[0].get("evaluatedAccuracy"), "measuredOn": "test"})

    def _poll(self) -> Progress:
        try:
            status = self._cluster.status()
            listed = [run for run in (status.get("run"), *(status.get("runs") or [])) if run]
            current = next((run for run in listed if run["runId"] == self.name), None)
            if current is None and (listed or status.get("isIdle")):
                current = self._ask("status")["run"]
        except FedActorsError:
            if time.monotonic() - self._answered_at > OUTAGE_SECONDS:
                raise
            return self._last._replace(text="no seed node responds")
        self._answered_at = time.monotonic()
        if current is None:
            return self._last._replace(text="there is no leader")
        self._last = self._progress_of(current)
        return self._last

    def _progress_of(self, run: dict[str, Any]) -> Progress:
        is_over = run["phase"] == "ended"
        if is_over and run.get("partial"):
            self._accepts_partial = True
            raise FedActorsError(f"run {self.name}: {run.get('detail')}. export() and load() fetch the partial model.")
        if is_over and run.get("isFailing"):
            raise FedActorsError(f"run {self.name}: {run.get('detail')}")
        text = (run.get("detail") or run.get("purpose")) if not is_over else None
        return Progress(run["committed"], run["roundsMax"], text or headline(run), is_over)

    def _rounds(self) -> list[dict[str, Any]]:
        rows: list[dict[str, Any]] = []
        while True:
            page = self._ask("rounds", "--from", str(len(rows) + 1), "--count", str(ROUNDS_PER_REQUEST))["rounds"]
            rows += page
            if len(page) < ROUNDS_PER_REQUEST:
                return _as_local(rows)

    def _centres(self) -> dict[str, Any]:
        centres: dict[str, Any] = self._ask("sites")
        return centres

    def _model_options(self) -> list[str]:
        return ["--run", self.name, *self._cluster._options]

    def _ask(self, *arguments: str) -> Any:
        return self._cluster._ask(*arguments, "--run", self.name)


def _final_metrics(centres: dict[str, Any]) -> dict[str, Any]:
    """Returns the exported model's metrics. Until the sites have evaluated it, the seed node reports an earlier model's."""
    final = {
        name: centres.get(name)
        for name in ("metrics", "namedMetrics")
        if centres.get(f"{name}Round") == centres.get("exportedRound")
    }
    found = figures(final)
    return found and {**found, "measured_on": "test"}


def _as_local(rows: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Adds the column names that local runs use. loss is the training loss only if no round has a test loss."""
    is_tested = any(row.get("evaluatedLoss") is not None or "loss" in named(row) for row in rows)
    loss = "evaluatedLoss" if is_tested else "trainLoss"
    return [{**row, "counted": row["accepted"], "loss": row.get(loss), "accuracy": row.get("evaluatedAccuracy")} for row in rows]


def connect(kit: FilePath | None = None, *, seed: str | None = None, program: FilePath | None = None) -> Cluster:
    """Connects to a cluster, and raises FedActorsError if no seed node responds.

    kit      the folder of an operator's kit; by default the variable FEDACTORS_KIT.
    seed     the https or wss address of a seed node, instead of those in the kit.
    program  the path of the fedactors command, if it is neither on the PATH nor in the variable FEDACTORS_PROGRAM.
    """
    kit = kit or os.environ.get("FEDACTORS_KIT")
    if not kit:
        raise ValueError("pass the folder of an operator's kit: fedactors.connect('kits/olga')")
    options = ["--kit", os.path.abspath(os.path.expanduser(kit)), *(["--seed", seed] if seed else [])]
    cluster = Cluster(Program(program), options)
    cluster.status()
    return cluster
