"""Substitutes for the classes and constants that client scripts import, for environments without nvflare."""

from __future__ import annotations

from enum import Enum
from typing import Any


def _words(name: str, *words: str) -> Any:
    return Enum(name, {word.upper(): word for word in words}, type=str)


ParamsType = _words("ParamsType", "FULL", "DIFF")
TransferType = _words("TransferType", "FULL", "DIFF")
ExchangeFormat = _words("ExchangeFormat", "raw", "pytorch", "numpy")
AnalyticsDataType = _words(
    "AnalyticsDataType", "SCALAR", "SCALARS", "METRIC", "METRICS", "PARAMETER", "PARAMETERS", "TAG", "TAGS", "TEXT", "IMAGE"
)


class MetaKey:
    NUM_STEPS_CURRENT_ROUND = "NUM_STEPS_CURRENT_ROUND"
    INITIAL_METRICS = "initial_metrics"
    CURRENT_ROUND = "current_round"
    TOTAL_ROUNDS = "total_rounds"
    JOB_ID = "job_id"
    SITE_NAME = "site_name"


class NPConstants:
    NUMPY_KEY = "numpy_key"


class ModelName:
    BEST_MODEL = "best_model"
    FINAL_MODEL = "final_model"


class FLModel:
    def __init__(
        self,
        params_type: Any = None,
        params: Any = None,
        optimizer_params: Any = None,
        metrics: Any = None,
        start_round: int | None = 0,
        current_round: int | None = None,
        total_rounds: int | None = None,
        meta: Any = None,
    ) -> None:
        self.params_type = None if params is None and params_type is None else ParamsType(params_type or "FULL")
        self.params, self.optimizer_params, self.metrics, self.meta = params, optimizer_params, metrics, meta or {}
        self.start_round, self.current_round, self.total_rounds = start_round, current_round, total_rounds

    def __repr__(self) -> str:
        return f"FLModel(round {self.current_round}, {len(self.params or ())} tensors, metrics {self.metrics})"
