"""The Client API. Scripts import this module as nvflare.client.api, so it uses NVFlare's names."""

from __future__ import annotations

import functools
import inspect
import sys
from typing import Any, Callable

from ..._errors import ShareableError
from .._errors import not_carried_over
from .._results import numbers_of
from .types import ConfigKey

#: Set before the script starts.
exchange: Any = None
site = ""
config: dict[str, Any] = {}


class _Context:
    rank = "0"

    def __enter__(self) -> _Context:
        return self

    def __exit__(self, *error: Any) -> None:
        shutdown()


default_context = _Context()


def get_context(ctx: Any = None) -> _Context:
    return default_context


def init(rank: Any = None, config_file: str | None = None) -> _Context:
    if config_file is not None:
        not_carried_over("config_file of flare.init", "The node's configuration has the federation's address")
    return default_context


def is_running(ctx: Any = None) -> bool:
    """Waits for the next task. Returns False once the run has ended."""
    return exchange.pending() is not None


def receive(timeout: float | None = None, ctx: Any = None) -> Any:
    request = exchange.pending()
    if request is None:
        return None
    if request.received is None:
        request.received = request.open()
    return request.received


def send(model: Any, clear_cache: bool = True, ctx: Any = None) -> None:
    request = exchange.request
    if exchange.is_closed and request.is_sent:
        not_carried_over("a model sent after the script's loop", "Only the result of a task leaves the site")
        return
    if request.received is None or request.is_sent:
        raise ShareableError("the script calls flare.send without a task. Call flare.receive() before each flare.send(...)")
    if not hasattr(model, "params"):
        raise ShareableError(f"the script passes a {type(model).__name__} to flare.send. Pass flare.FLModel(params=...)")
    request.close(model)
    request.is_sent, request.received = True, None


def system_info(ctx: Any = None) -> dict[str, str]:
    return {"site_name": get_site_name(), "job_id": get_job_id()}


def get_config(ctx: Any = None) -> dict[str, Any]:
    return {**config, **system_info(), ConfigKey.TASK_NAME: get_task_name()}


def get_job_id(ctx: Any = None) -> str:
    return "fedactors"


def get_site_name(ctx: Any = None) -> str:
    return site


def get_task_name(ctx: Any = None) -> str:
    return exchange.request.name


def is_train(ctx: Any = None) -> bool:
    return get_task_name() == "train"


def is_evaluate(ctx: Any = None) -> bool:
    return get_task_name() == "validate"


def is_submit_model(ctx: Any = None) -> bool:
    """Always False, because a site's personalised model never leaves the site."""
    return False


def log(key: str, value: Any, data_type: Any = "SCALAR", ctx: Any = None, **options: Any) -> None:
    kind = getattr(data_type, "name", data_type)
    if kind not in ("SCALAR", "SCALARS", "METRIC", "METRICS"):
        not_carried_over("parameters, tags, texts and images given to tracking writers", "Only numbers are reported")
        return
    for name, number in numbers_of(value if kind == "METRICS" else {key: value}).items():
        exchange.request.logged.setdefault(name, []).append(number)


def clear(ctx: Any = None) -> None:
    """Does nothing: `send` has already released the received model."""


def shutdown(ctx: Any = None) -> None:
    """Ends the script's loop. If the run has another task, the script starts again."""
    exchange.is_closed = True


_measured: list[Any] = []


def _decorator(finish: Callable[[Any], None]) -> Any:
    """Builds one of the older decorators, which pass the received model as the function's first argument."""

    def decorate(function: Any = None, **ignored: Any) -> Any:
        if function is None:
            return decorate

        @functools.wraps(function)
        def call(*arguments: Any, **options: Any) -> Any:
            result = function(**{**options, next(iter(inspect.signature(function).parameters)): receive()})
            finish(result)
            return result

        return call

    return decorate


def _send_trained(model: Any) -> None:
    if _measured:
        model.metrics = _measured.pop()
    send(model)


def _send_measured(metrics: Any) -> None:
    if is_train():
        _measured[:] = [metrics]
    else:
        send(sys.modules["nvflare.client"].FLModel(metrics=metrics))


train, evaluate = _decorator(_send_trained), _decorator(_send_measured)
