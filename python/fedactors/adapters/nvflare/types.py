"""Substitutes for the classes and constants that client scripts import, for environments without nvflare."""

from __future__ import annotations

from enum import Enum
from typing import Any


def _words(name: str, *words: str) -> Any:
    return Enum(name, {word.upper(): word for word in words}, type=str)


ParamsType = _words("ParamsType", "FULL", "DIFF")
TransferType = _words("TransferType", "FULL", "DIFF")
ExchangeFormat = _words("ExchangeFormat", "raw", "pytorch", "numpy", "keras_layer_weights")
AnalyticsDataType = _words(
    "AnalyticsDataType", "SCALAR", "SCALARS", "METRIC", "METRICS", "PARAMETER", "PARAMETERS", "TAG", "TAGS", "TEXT", "IMAGE",
    "MODEL", "LOG_RECORD", "INIT_DATA",
)  # fmt: skip


class LogWriterName(Enum):
    MLFLOW = "MLFLOW"
    TORCH_TB = "TORCH_TENSORBOARD"
    WANDB = "WEIGHTS_AND_BIASES"


class ConfigKey:
    TASK_EXCHANGE = "TASK_EXCHANGE"
    TASK_NAME = "TASK_NAME"
    EVAL_TASK_NAME = "eval_task_name"
    EXCHANGE_FORMAT = "exchange_format"
    LAUNCH_ONCE = "launch_once"
    SERVER_EXPECTED_FORMAT = "server_expected_format"
    SUBMIT_MODEL_TASK_NAME = "submit_model_task_name"
    TRAIN_TASK_NAME = "train_task_name"
    TRAIN_WITH_EVAL = "train_with_eval"
    TRANSFER_TYPE = "transfer_type"


class MetaKey:
    NUM_STEPS_CURRENT_ROUND = "NUM_STEPS_CURRENT_ROUND"
    INITIAL_METRICS = "initial_metrics"
    CURRENT_ROUND = "current_round"
    TOTAL_ROUNDS = "total_rounds"
    START_ROUND = "start_round"
    VALIDATE_TYPE = "validate_type"
    SUBMIT_MODEL_NAME = "submit_model_name"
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
        self.params, self.optimizer_params, self.metrics = params, optimizer_params, metrics
        self.meta = {} if meta is None else meta
        self.start_round, self.current_round, self.total_rounds = start_round, current_round, total_rounds

    def summary(self) -> dict[str, Any]:
        """Describes the fields that are set. A dict is represented by its size."""
        return {name: len(value) if isinstance(value, dict) else value for name, value in vars(self).items() if value}

    def __repr__(self) -> str:
        return f"FLModel(round {self.current_round}, {len(self.params or ())} tensors, metrics {self.metrics})"
