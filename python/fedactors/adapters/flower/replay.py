"""Records a server app's messages on the researcher's machine, and replays them at a site without the server's code."""

from __future__ import annotations

import base64
from types import SimpleNamespace
from typing import Any, Collection, Mapping

import numpy
from flwr.common import Array, ArrayRecord, ConfigRecord, MetricRecord

from ..._errors import ShareableError
from .._errors import not_carried_over
from .._tensors import Tensors
from .messages import Messages, Parts, list_texts
from .server import Plan

ROUNDS_MAX = 1000
_RECORDS = {kind.__name__: kind for kind in (ConfigRecord, MetricRecord, ArrayRecord)}
# Stands for a value that equals the round's number, so that most records do not depend on the number of rounds.
_ROUND = {"is": "the round"}


def _plain(value: Any) -> Any:
    if isinstance(value, Array):
        return {"dtype": value.dtype, "shape": list(value.shape), "stype": value.stype, "data": _plain(value.data)}
    if isinstance(value, bytes):
        return {"base64": base64.b64encode(value).decode()}
    return [_plain(item) for item in value] if isinstance(value, list) else value


def _restored(value: Any, number: int) -> Any:
    if isinstance(value, list):
        return [_restored(item, number) for item in value]
    if not isinstance(value, dict):
        return value
    if "dtype" in value:
        return Array(value["dtype"], tuple(value["shape"]), value["stype"], _restored(value["data"], number))
    return number if value == _ROUND else base64.b64decode(value["base64"])


def _changes(rounds: list[Any]) -> list[Any]:
    """Returns the rounds whose message differs from the one before, each with that message."""
    values = [
        (number, name, key, value)
        for number, message in enumerate(rounds, 1) if message is not None
        for name, record in message[2].items() for key, value in record.items()
    ]  # fmt: skip
    others = {(name, key) for number, name, key, value in values if type(value) is not int or value != number}
    counters = {(name, key) for number, name, key, _ in values if number > 1 or key == "server-round"} - others
    changes: list[Any] = []
    for number, message in enumerate(rounds, 1):
        plain = message and [*message[:2], {
            name: [type(record).__name__, {key: _ROUND if (name, key) in counters else _plain(record[key]) for key in record}]
            for name, record in message[2].items()
        }]  # fmt: skip
        if not changes or changes[-1][1] != plain:
            changes.append([number, plain])
    return changes


def write_instruction(number: int, parts: Parts) -> dict[str, Any]:
    records = {name: [type(record).__name__, {key: _plain(record[key]) for key in record}] for name, record in parts[2].items()}
    return {"round": number, "message": [*parts[:2], records]}


def read_instruction(instruction: dict[str, Any], types: Collection[str], texts: Collection[str]) -> Parts:
    """Returns a leading server's message. The site has approved only the record, so only numbers and flags may be new."""
    parts = _restore_message(instruction["message"], instruction["round"])
    has_new_text = any(text not in texts for record in parts[2].values() for text in list_texts(record))
    if parts[0] not in types or has_new_text or any(isinstance(record, ArrayRecord) for record in parts[2].values()):
        raise ShareableError(
            "the server's message has a type, a text or arrays that its record lacks. A server that follows the results may "
            "change only numbers and flags"
        )
    return parts


def _restore_message(message: list[Any], number: int) -> Parts:
    return message[0], message[1], {
        name: _RECORDS[form]({key: _restored(value, number) for key, value in values.items()})
        for name, (form, values) in message[2].items()
    }  # fmt: skip


def describe(plan: Plan, messages: Messages, tensors: Tensors, rounds: int, evaluates: bool) -> dict[str, Any]:
    """Returns the fields of the record. The values of averaged arrays are left out, because the initial model has them."""
    arrays, count = tensors.current(copy=False), min(rounds, ROUNDS_MAX)
    sent = {kind: _changes(messages.until(kind, count, arrays)) for kind in ("train", "evaluate")[: 1 + evaluates]}
    if rounds > count:
        not_carried_over(f"changes of the strategy's configuration after round {count}", "Later rounds get the last one")
    return {
        "is_legacy": plan.is_legacy,
        "rounds": plan.rounds,
        "weighted_by_key": next(iter(plan.values("weighted_by_key")), None),
        "arrays": [
            [name, array.dtype.name, array.shape, 0 if name in tensors.shared or not array.size else array.tolist()]
            for name, array in arrays.items()
        ],
        "buffers": sorted(tensors.buffers),
        **sent,
    }


class Replay(Messages):
    def __init__(self, record: dict[str, Any]) -> None:
        strategy = SimpleNamespace(weighted_by_key=record["weighted_by_key"], fraction_evaluate=int("evaluate" in record))
        self.plan, self._record = Plan(strategy, record["is_legacy"], record["rounds"]), record
        super().__init__(self.plan)
        self.skipped, self.trial.texts = record.get("skipped_replies", []), set(record.get("texts", []))

    def tensors(self) -> Tensors:
        tensors = Tensors({name: numpy.full(shape, values, dtype) for name, dtype, shape, values in self._record["arrays"]})
        tensors.buffers = set(self._record["buffers"])
        return tensors

    def _configure(self, kind: str, number: int, arrays: Mapping[str, Any], record: Any) -> Any:
        message = next(message for since, message in reversed(self._record[kind]) if since <= number)
        return message and _restore_message(message, number)
