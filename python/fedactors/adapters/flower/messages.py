"""The messages between a strategy and its client, for the Message API and for the older NumPyClient API."""

from __future__ import annotations

import contextlib
import copy
import logging
import sys
import traceback
from dataclasses import dataclass, field
from typing import Any, Dict, Iterable, Iterator, Mapping, Tuple

from flwr.common import Array, ArrayRecord, ConfigRecord, Message, RecordDict, ndarrays_to_parameters, parameters_to_ndarrays

from ..._errors import ShareableError, warn_once
from ..._generators import keeping_random
from .._errors import AdapterError, OtherWorkflow, not_carried_over
from .._first_round import RoundWatch
from .server import Grid, Plan

_LEGACY = {"train": "fit", "evaluate": "evaluate"}
# A node does not know how many sites the run has.
_PLACEHOLDERS = 100
#: A message's type, the key of its model, and its other records.
Parts = Tuple[str, str, Dict[str, Any]]


def record_of(arrays: Mapping[str, Any]) -> Any:
    return ArrayRecord({name: Array(value) for name, value in arrays.items()})


def arrays_of(record: Any) -> dict[str, Any]:
    if any(array.stype != "numpy.ndarray" for array in record.values()):
        raise OtherWorkflow("the app serializes its parameters itself. Only NumPy arrays and PyTorch tensors can be averaged")
    return {name: array.numpy() for name, array in record.items() if array.data}


@contextlib.contextmanager
def _quietly() -> Iterator[None]:
    """Keeps a strategy's sampling of placeholder nodes out of the log and out of the client's random state."""
    logger = logging.getLogger("flwr")
    was_disabled, logger.disabled = logger.disabled, True
    try:
        with keeping_random():
            yield
    finally:
        logger.disabled = was_disabled


def _is_making_reply() -> bool:
    """Whether the caller is Flower's Message, which copies a request's group_id into the reply."""
    return any(frame.f_code is Message.__init__.__code__ for frame, _ in traceback.walk_stack(None))


def split_message(message: Any, model: Any = None) -> Parts:
    """`model` tells the model's record from other arrays. Without it, the first one is taken."""
    records = message.content.array_records
    key = next((key for key, each in records.items() if each is model), next(iter(records), "arrays"))
    return message.metadata.message_type, key, {name: each for name, each in message.content.items() if name != key}


def split_instructions(kind: str, pairs: Iterable[tuple[Any, Any]]) -> list[Parts]:
    name = _LEGACY[kind]
    return [(kind, f"{name}ins.parameters", {f"{name}ins.config": ConfigRecord(ins.config)}) for _, ins in pairs]


@dataclass
class Trial:
    """What the strategy's training messages to placeholder nodes have shown."""

    sites_min: int = sys.maxsize
    differs_by_site: bool = False
    skips_rounds: bool = False
    changes_model: bool = False
    has_other_arrays: bool = False
    #: The texts in their configurations.
    texts: set[str] = field(default_factory=set)

    def add(self, made: list[Parts], keeps_model: bool) -> None:
        self.skips_rounds |= not made
        self.sites_min = min(self.sites_min, len(made) or self.sites_min)
        self.differs_by_site |= any(each != made[0] for each in made)
        self.changes_model |= not keeps_model
        for record in (record for _, _, others in made for record in others.values()):
            self.has_other_arrays |= isinstance(record, ArrayRecord)
            self.texts.update(list_texts(record))


def list_texts(record: Any) -> list[str]:
    values = (item for value in record.values() for item in (value if isinstance(value, list) else [value]))
    return [value if isinstance(value, str) else repr(value) for value in values if isinstance(value, (str, bytes))]


class Messages:
    """Gets each round's configuration from the app's own strategy, so that schedules and FedProx's mu reach the client."""

    def __init__(self, plan: Plan, sites: int | None = None) -> None:
        self._plan, self.grid, self.trial = plan, Grid(sites or _PLACEHOLDERS), Trial()
        plan.limit_minimums(len(self.grid.nodes))
        self._manager = plan.register(self.grid.nodes) if plan.is_legacy else None
        self._configs = {kind: plan.arguments.get(f"{kind}_config") or ConfigRecord() for kind in _LEGACY}
        self._rounds: dict[str, list[Parts | None]] = {kind: [] for kind in _LEGACY}
        #: The training message that a leading server has sent for a round, instead of the recorded one.
        self.instructed: dict[int, Parts] = {}
        #: See `Aggregation.skipped`.
        self.skipped: list[dict[str, bool]] = []

    def first_arrays(self) -> dict[str, Any] | None:
        """Returns the initial arrays, or None if the strategy would request them from a client."""
        if not self._plan.is_legacy:
            return arrays_of(self._plan.arguments["initial_arrays"])
        parameters = self._plan.strategy.initialize_parameters(self._manager)
        return None if parameters is None else {str(at): array for at, array in enumerate(parameters_to_ndarrays(parameters))}

    def until(self, kind: str, round_number: int, arrays: Mapping[str, Any], record: Any = None) -> list[Any]:
        """Returns the parts of the message of each round up to this one; None for a round without a message."""
        rounds, record = self._rounds[kind], record or record_of(arrays)
        # A strategy may be stateful, so call it once for every round, including those before a restart.
        while len(rounds) < round_number:
            with _quietly():
                rounds.append(self._configure(kind, len(rounds) + 1, arrays, record))
        return rounds[:round_number]

    def request(self, kind: str, round_number: int, arrays: Mapping[str, Any], node: int) -> Any:
        """Builds the message for `train` or `evaluate`."""
        record = record_of(arrays)
        found = self.instructed.get(round_number) if kind == "train" else None
        found = found or next((each for each in reversed(self.until(kind, round_number, arrays, record)) if each), None)
        if found is None:
            raise ShareableError(f"the app's strategy has sent no {kind} message up to round {round_number}")
        message_type, key, others = found
        content = RecordDict({key: record, **copy.deepcopy(others)})
        return Message(content, dst_node_id=node, message_type=message_type, group_id=str(round_number))

    def watch_round(self, first: Any, round_number: int, arrays: Mapping[str, Any], watch: RoundWatch) -> None:
        """Watches whatever distinguishes the training message of round 1 from that of the given round."""
        later = self.request("train", round_number, arrays, first.metadata.dst_node_id)
        if first.metadata.message_type != later.metadata.message_type or list(first.content) != list(later.content):
            watch.note_read()
            return
        for name, record in first.content.items():
            other = later.content[name]
            if keys := {key for key in {*record, *other} if record.get(key) != other.get(key)}:
                watch.watch_keys(record, keys)
        watch.watch_attributes(first.metadata, lambda name: name == "group_id" and not _is_making_reply())

    def _configure(self, kind: str, number: int, arrays: Mapping[str, Any], record: Any) -> Any:
        strategy = self._plan.strategy
        self.grid.forget_waiting()
        if self._plan.is_legacy:
            model = ndarrays_to_parameters(list(arrays.values()))
            tensors = list(model.tensors)
            pairs = getattr(strategy, f"configure_{_LEGACY[kind]}")(number, model, self._manager)
            made, keeps_model = split_instructions(kind, pairs), all(ins.parameters.tensors == tensors for _, ins in pairs)
        else:
            before = dict(record)
            messages = list(getattr(strategy, f"configure_{kind}")(number, record, self._configs[kind], self.grid))
            made = [split_message(message, record) for message in messages]
            keeps_model = all(dict(message.content.get(key, {})) == before for message, (_, key, _) in zip(messages, made))
        if kind == "train":
            self.trial.add(made, keeps_model)
        elif not keeps_model or any(each != made[0] for each in made):
            not_carried_over("the strategy's own evaluate messages for each client", "All get the first, with the global model")
        return copy.deepcopy(made[0]) if made else None

    def result(self, kind: str, reply: Any) -> tuple[Any, dict[str, Any], Any]:
        """Returns the weight, the metrics and the array records of a client's reply."""
        content = content_of(reply)
        if self._plan.is_legacy:
            name = f"{_LEGACY[kind]}res"
            if content[f"{name}.status"]["code"] != 0:
                raise ShareableError(f"the Flower client does not implement {_LEGACY[kind]}, or reports that it has failed")
            metrics = {**content.get(f"{name}.loss", {}), **content[f"{name}.metrics"]}
            return self._weigh(kind, content, content[f"{name}.num_examples"]["num_examples"]), metrics, content.array_records
        metrics = {name: value for record in content.metric_records.values() for name, value in record.items()}
        key = self._plan.weight_key
        if key not in metrics:
            raise ShareableError(f'the {kind} reply has no "{key}", which is the weight of the site. Add it to the MetricRecord')
        for name in content.config_records:
            not_carried_over(f'the ConfigRecord "{name}" of the {kind} reply', "Only arrays and metrics leave the site")
        return self._weigh(kind, content, metrics.pop(key)), metrics, content.array_records

    def _weigh(self, kind: str, content: Any, stated: Any) -> Any:
        """Returns 0 for an update that the strategy would leave out."""
        records = [*content.metric_records.values(), *content.config_records.values()]
        values = {name: value for record in records for name, value in record.items()}
        for flags in self.skipped if kind == "train" else []:
            if all(bool(values.get(name)) == value for name, value in flags.items()):
                warn_once(f"the strategy leaves out a reply with {flags}, so this site then reports no examples.")
                return 0
        return stated


def content_of(reply: Any) -> Any:
    if not isinstance(reply, Message):
        raise ShareableError(f"the Flower client returned a {type(reply).__name__}. Return Message(content, reply_to=message)")
    if reply.has_error():
        raise AdapterError(f"the Flower client replied with an error: {reply.error.reason}")
    return reply.content
