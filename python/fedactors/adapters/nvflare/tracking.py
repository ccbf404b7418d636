"""The writers of nvflare.client.tracking. Their values become named metrics of the round."""

from __future__ import annotations

from typing import Any

from . import api
from .api import log


class _Sender:
    def add(self, tag: str, value: Any, data_type: Any, **options: Any) -> bool:
        log(tag, value, data_type)
        return True

    def shutdown(self) -> None:
        """Does nothing: tracking has no connection of its own."""


_sender = _Sender()


def init(rank: Any = None, config_file: str | None = None) -> _Sender:
    api.init(rank, config_file)
    return _sender


def get_context(ctx: Any = None) -> Any:
    return ctx or _sender


def shutdown(ctx: Any = None) -> None:
    """Ends the script's loop only if `ctx` is the context of the Client API."""
    if ctx is api.default_context:
        api.shutdown()


class _Writer:
    def __init__(self, ctx: Any = None) -> None:
        self.ctx = get_context(ctx)

    def flush(self) -> None:
        """Does nothing: values are sent with the task's result."""

    close = flush

    def _other(self, *arguments: Any, **options: Any) -> None:
        log("", None, "TEXT")


class SummaryWriter(_Writer):
    def add_scalar(self, tag: str, scalar: Any, global_step: int | None = None, **options: Any) -> None:
        log(tag, scalar)

    def add_scalars(self, tag: str, scalars: Any, global_step: int | None = None, **options: Any) -> None:
        log(tag, scalars)


class WandBWriter(_Writer):
    def log(self, metrics: Any, step: int | None = None) -> None:
        log("", metrics, "METRICS")


class MLflowWriter(_Writer):
    def log_metric(self, key: str, value: Any, step: int | None = None) -> None:
        log(key, value)

    def log_metrics(self, metrics: Any, step: int | None = None) -> None:
        log("", metrics, "METRICS")

    log_param = log_params = log_text = set_tag = set_tags = _Writer._other
