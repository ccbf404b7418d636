"""Runs on a cluster, seen with an operator's kit."""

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

# A change of leader takes less than this.
OUTAGE_SECONDS = 60

# How long metrics() waits for further sites once it has figures.
STRAGGLER_SECONDS = 20


class Cluster:
    """The seed nodes that an operator's kit names."""

    def __init__(self, program: Program, options: list[str]) -> None:
        self._program, self._options = program, options

    def status(self) -> dict[str, Any]:
        """What fedactors status --json prints: "run" is the current run of the queue, and "runs" also has the concurrent ones."""
        status: dict[str, Any] = self._ask("status")
        return status

    def members(self, run: str | None = None) -> Any:
        """A table of the sites that have joined, with what they do in a run: by default the current one of the queue."""
        return table([flat(row) for row in self._ask("members", *(["--run", run] if run else []))["members"]], ["name"])

    def runs(self) -> Any:
        """A table of the runs in the cluster's store."""
        return table([flat(row) for row in self._ask("runs")["runs"]], ["run_id"])

    def start(self, config: FilePath, settings: Mapping[str, Any] | None = None, *, now: bool = False) -> ClusterRun:
        """Starts a run. It begins when those before it have ended, or with now=True at once, beside them.

        Each run needs a new name: settings={"name": ...}.
        """
        options = [*set_options(settings), *(["--now"] if now else [])]
        return ClusterRun(self, self._ask("start", os.fspath(config), *options)["runId"])

    def get_run(self, name: str | None = None) -> ClusterRun:
        """A run that has been started, by default the current one of the queue."""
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
    """A run on a cluster. It does not depend on this Python process."""

    _poll_seconds = 1.5

    def __init__(self, cluster: Cluster, name: str) -> None:
        super().__init__(cluster._program)
        self.name, self._cluster = name, cluster
        self._last, self._answered_at = Progress(0, 0), time.monotonic()

    def __repr__(self) -> str:
        return f"<ClusterRun {self.name}>"

    def metrics(self, timeout: float = 60) -> dict[str, Any]:
        """The metrics of the run's model over all sites, by name.

        Waits for the end of the run, and then up to timeout seconds for the sites to evaluate the model.
        """
        self.wait()
        began = time.monotonic()
        while True:
            centres, waited = self._centres(), time.monotonic() - began
            found = _final_metrics(centres)
            # Masked sums come at once. Otherwise each site reports in its own time, and some policies allow no report.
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
        """What fedactors results --json prints. Waits for the end of the run; to is a folder for the report and the models."""
        results: dict[str, Any] = self._ask("results", "--wait", *(["--to", os.fspath(to)] if to else []))
        return results

    def pause(self) -> None:
        """Lets the open round finish and starts no other."""
        self._ask("pause")

    def resume(self) -> None:
        """Continues a paused run."""
        self._ask("resume")

    def stop(self) -> None:
        """Stops the run permanently. Committed rounds are kept."""
        self._ask("stop", "--yes")

    def _measured_by_seed(self, round: int | None) -> dict[str, Any]:
        """The metrics on a seed node's own test examples, if it has any."""
        rows = self._ask("rounds", *(["--from", str(round)] if round else []), "--count", "1")["rounds"]
        if not rows or rows[0].get("evaluatedLoss") is None:
            return {}
        return figures({"loss": rows[0]["evaluatedLoss"], "accuracy": rows[0].get("evaluatedAccuracy"), "measuredOn": "test"})

    def _poll(self) -> Progress:
        try:
            status = self._cluster.status()
            current = status.get("run")
            if not current or current["runId"] != self.name:
                current = next((run for run in status.get("runs") or [] if run["runId"] == self.name), current)
            runs = self._cluster._ask("runs")["runs"] if current and current["runId"] != self.name else []
            if any(row["runId"] == self.name and row.get("isConcurrent") for row in runs):
                # The leader has yet to take it up, or it ended a while ago.
                current, runs = self._ask("status")["run"], []
        except FedActorsError:
            if time.monotonic() - self._answered_at > OUTAGE_SECONDS:
                raise
            return self._last._replace(text="no seed node answers")
        self._answered_at = time.monotonic()
        if current is None:
            return self._last._replace(text="no seed node leads")
        self._last = self._progress_among(runs, current) if runs else self._progress_of(current)
        return self._last

    def _progress_of(self, run: dict[str, Any]) -> Progress:
        is_over = run["phase"] == "ended"
        if is_over and run.get("isFailing"):
            raise FedActorsError(f"run {self.name}: {run.get('detail')}")
        text = (run.get("detail") or run.get("purpose")) if not is_over else None
        return Progress(run["committed"], run["roundsMax"], text or headline(run), is_over)

    def _progress_among(self, runs: list[dict[str, Any]], current: dict[str, Any]) -> Progress:
        """Another run is the current one. The store lists runs in the order in which they are led."""
        names = [row["runId"] for row in runs]
        if self.name not in names:
            return Progress(0, 0, f"queued behind {current['runId']}")
        own = runs[names.index(self.name)]
        is_later = current["runId"] not in names[names.index(self.name) :]
        if is_later and own["wish"] != "stop" and not own["committed"]:
            return Progress(0, 0, f"queued behind {current['runId']}")
        if not own["committed"] and own["wish"] != "stop":
            raise FedActorsError(f"run {self.name} has ended without a committed round; the seed node's log has the reason.")
        return Progress(own["committed"], self._last.total or own["committed"], self._last.text, is_over=True)

    def _rounds(self) -> list[dict[str, Any]]:
        rows: list[dict[str, Any]] = []
        while True:
            page = self._ask("rounds", "--from", str(len(rows) + 1), "--count", str(ROUNDS_PER_REQUEST))["rounds"]
            rows += page
            if len(page) < ROUNDS_PER_REQUEST:
                return _as_local(rows)

    def _centres(self) -> dict[str, Any]:
        centres: dict[str, Any] = self._ask("centres")
        return centres

    def _model_options(self) -> list[str]:
        return ["--run", self.name, *self._cluster._options]

    def _ask(self, *arguments: str) -> Any:
        return self._cluster._ask(*arguments, "--run", self.name)


def _final_metrics(centres: dict[str, Any]) -> dict[str, Any]:
    """The metrics that are of the exported model. Until the sites have evaluated it, the seed shows those of an earlier one."""
    final = {
        name: centres.get(name)
        for name in ("metrics", "namedMetrics")
        if centres.get(f"{name}Round") == centres.get("exportedRound")
    }
    found = figures(final)
    return found and {**found, "measured_on": "test"}


def _as_local(rows: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Adds the columns that local runs have under other names. loss is the training loss only if no round has a test loss."""
    is_tested = any(row.get("evaluatedLoss") is not None or "loss" in named(row) for row in rows)
    loss = "evaluatedLoss" if is_tested else "trainLoss"
    return [{**row, "counted": row["accepted"], "loss": row.get(loss), "accuracy": row.get("evaluatedAccuracy")} for row in rows]


def connect(kit: FilePath | None = None, *, seed: str | None = None, program: FilePath | None = None) -> Cluster:
    """Connects to a cluster, and raises FedActorsError if no seed node answers.

    kit      the folder of an operator's kit; by default the variable FEDACTORS_KIT.
    seed     the https address of a seed node, instead of those in the kit.
    program  the command fedactors, if it is neither on the PATH nor in the variable FEDACTORS_PROGRAM.
    """
    kit = kit or os.environ.get("FEDACTORS_KIT")
    if not kit:
        raise ValueError("name the folder of an operator's kit: fedactors.connect('kits/olga')")
    options = ["--kit", os.path.abspath(os.path.expanduser(kit)), *(["--seed", seed] if seed else [])]
    cluster = Cluster(Program(program), options)
    cluster.status()
    return cluster
