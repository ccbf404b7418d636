"""A site whose script runs as several processes under torchrun. Rank 0 talks to FedActors, and the other ranks follow it."""

from __future__ import annotations

import datetime
import json
import os
import sys
from typing import Any

from ._metrics import Metric, MetricSet
from ._pipe import FAILED, PROGRESS, TRAINED, Incoming, Pipe, Request, die_with_parent, release_standard_streams
from ._tensor_stream import checksums

# The next task may be days away. FedActors ends a task that hangs, after trainer.silence-max.
PATIENCE = datetime.timedelta(days=365)


class Ranks:
    """Takes the place of the pipe: every rank receives each request, and their responses become the site's."""

    def __init__(self, is_at_node: bool) -> None:
        import torch
        import torch.distributed as dist

        self._torch, self._dist = torch, dist
        self._group: Any = None
        self._model: Any = None
        die_with_parent()
        store, self.rank, self.count = next(dist.rendezvous("env://"))
        if self.rank == 0 and not is_at_node:
            raise SystemExit("rank 0 must run on the node's machine: give torchrun another --node-rank here")
        self._pipe = Pipe() if self.rank == 0 else None
        if self._pipe is not None:
            store.set("fedactors/start", json.dumps(self._pipe.start))
        elif is_at_node:
            release_standard_streams()
        self.start: dict[str, Any] = json.loads(store.get("fedactors/start"))
        # Rank 0 may host the store, which must outlive this call.
        self._store = store

    def adopt(self, model: Any) -> Any:
        """Returns the module without its DistributedDataParallel, so that its tensors have the names of other sites."""
        if not isinstance(model, self._torch.nn.Module) or not self._dist.is_initialized():
            raise ValueError(
                "with trainer.torchrun, call torch.distributed.init_process_group before fedactors.tasks, and train a "
                "torch.nn.Module in DistributedDataParallel"
            )
        self._group = self._dist.new_group(backend="gloo", timeout=PATIENCE)
        self._model = model.module if isinstance(model, self._torch.nn.parallel.DistributedDataParallel) else model
        return self._model

    def receive(self) -> Request:
        if self._pipe is None:
            return self._follow()
        # If rank 0 exits between requests, the others notice it. During a request, only torchrun can end one that hangs.
        self._pipe.exit_code = 0
        kind, text, numbers, turn = self._pipe.receive()
        self._pipe.exit_code = 1
        payload = numbers.read()
        self._dist.broadcast_object_list([kind, text, len(payload)], 0, self._group)
        self._broadcast(payload)
        return kind, text, Incoming.of(payload), turn

    def write(self, kind: int, text: dict[str, Any], numbers: Any = b"") -> None:
        if kind != PROGRESS and self._group is not None:
            kind, text = self._agree(kind, text)
        if self._pipe is not None:
            self._pipe.write(kind, text, b"" if kind == FAILED else numbers)

    def holds_anywhere(self, holds: bool) -> bool:
        """Returns whether a condition holds at some rank. Every rank must ask."""
        total = self._torch.tensor(int(holds))
        self._dist.all_reduce(total, group=self._group)
        return bool(total)

    def _follow(self) -> Request:
        head: list[Any] = [None] * 3
        try:
            self._dist.broadcast_object_list(head, 0, self._group)
        except RuntimeError:
            # Rank 0 has exited, as it does at the end of a run.
            sys.stderr.flush()
            os._exit(0)
        payload = bytearray(head[2])
        self._broadcast(payload)
        return head[0], head[1], Incoming.of(payload), {}

    def _broadcast(self, payload: bytearray) -> None:
        if payload:
            self._dist.broadcast(self._torch.frombuffer(payload, dtype=self._torch.uint8), 0, self._group)

    def _agree(self, kind: int, text: dict[str, Any]) -> tuple[int, dict[str, Any]]:
        """Returns the site's response, which is a failure if any rank has failed."""
        weights = checksums(self._model.parameters()) if kind == TRAINED else None
        responses: list[Any] = [None] * self.count
        self._dist.all_gather_object(responses, (kind, text, weights), self._group)
        failures = [other for other_kind, other, _ in responses if other_kind == FAILED]
        if failures:
            return FAILED, failures[0]
        if kind != TRAINED:
            return kind, text
        if any(other != weights for _, _, other in responses):
            reason = "the ranks of trainer.torchrun ended with different weights. Call the model through DistributedDataParallel"
            return FAILED, {"reason": reason, "is_tellable": True}
        return kind, _combine([other for _, other, _ in responses])


def _combine(responses: list[dict[str, Any]]) -> dict[str, Any]:
    """Averages the ranks' losses and pools their metrics."""
    losses = [response["loss"] for response in responses if response["loss"] is not None]
    metrics = MetricSet("task.report")
    for response in responses:
        for fields in response["metrics"]:
            metrics.add(fields["name"], Metric.of(fields), fields["count"])
    return {
        **responses[0],
        "loss": sum(losses) / len(losses) if losses else None,
        "metrics": metrics.answer()["metrics"],
        "problem": next((response["problem"] for response in responses if response["problem"]), None),
        "is_stateless": all(response["is_stateless"] for response in responses),
    }
