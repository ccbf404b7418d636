"""XGBoost and LightGBM for `fedactors bench trees`. Reads a JSON request from its argument and prints a JSON result."""

import fcntl
import importlib
import json
import multiprocessing
import os
import socket
import struct
import sys
import time
from pathlib import Path
from typing import Any

Json = dict[str, Any]
REQUEST: Json = json.loads(sys.argv[1])
FOLDER = Path(REQUEST["folder"])
CLASSES: int = REQUEST["classes"]
CATEGORICAL: list[bool] = REQUEST["categorical"]
WORKERS = 4


def library() -> Any:
    return importlib.import_module(REQUEST["library"].lower())


def read(name: str) -> tuple[Any, Any]:
    import numpy

    values = numpy.fromfile(FOLDER / name)
    rows = len(values) // (len(CATEGORICAL) + 1)
    return values[:-rows].reshape(rows, -1), values[-rows:]


def megabytes(field: str) -> float:
    line = next(line for line in Path("/proc/self/status").read_text().splitlines() if line.startswith(field))
    return int(line.split()[1]) * 1024 / 1e6


def fit_xgboost(features: Any, labels: Any) -> tuple[Any, Any]:
    objective = {0: "reg:squarederror", 2: "binary:logistic"}.get(CLASSES, "multi:softprob")
    options = dict(tree_method="hist", max_depth=6, eta=0.1, max_bin=256, nthread=REQUEST["threads"], objective=objective)
    types = ["c" if is_category else "q" for is_category in CATEGORICAL]
    data = library().QuantileDMatrix(features, labels, feature_types=types, enable_categorical=True, nthread=REQUEST["threads"])
    return library().train(options | ({"num_class": CLASSES} if CLASSES > 2 else {}), data, REQUEST["trees"]), data


def fit_lightgbm(features: Any, labels: Any) -> tuple[Any, Any]:
    objective = {0: "l2", 2: "binary"}.get(CLASSES, "multiclass")
    options = dict(max_depth=6, num_leaves=64, learning_rate=0.1, lambda_l2=1, num_threads=REQUEST["threads"], verbose=-1)
    options |= dict(objective=objective, num_class=CLASSES if CLASSES > 2 else 1)
    categories = [i for i, is_category in enumerate(CATEGORICAL) if is_category]
    data = library().Dataset(features, labels, categorical_feature=categories)
    return library().train(options, data, REQUEST["trees"]), data


def save(predictions: Any) -> None:
    import numpy

    (numpy.c_[1 - predictions, predictions] if CLASSES == 2 else predictions).astype(float).tofile(FOLDER / "predictions")


def train() -> Json:
    """Trains on the table in memory, binning included, and predicts the test rows if there are any."""
    is_xgboost = library().__name__ == "xgboost"
    features, labels = read("training")
    before, began = megabytes("VmRSS"), time.perf_counter()
    model, data = (fit_xgboost if is_xgboost else fit_lightgbm)(features, labels)
    result: Json = dict(seconds=time.perf_counter() - began, peakMegabytes=megabytes("VmHWM"), megabytesBefore=before)
    if (FOLDER / "test").exists():
        save((model.inplace_predict if is_xgboost else model.predict)(read("test")[0]))
    if is_xgboost and not any(CATEGORICAL):
        # A column's first and last cuts are bounds, not edges between bins.
        starts, cuts = data.get_quantile_cut()
        result["edges"] = [cuts[int(start) + 1 : int(end) - 1].tolist() for start, end in zip(starts, starts[1:], strict=False)]
    return result


def predict() -> Json:
    """Applies an exported model to a float32 matrix, which is XGBoost's fastest input."""
    model = library().Booster({"nthread": 1}, model_file=FOLDER / "model.json")
    features, times = read("training")[0].astype("float32"), []
    for _ in range(3):
        began = time.perf_counter()
        predictions = model.inplace_predict(features, validate_features=False)
        times.append(time.perf_counter() - began)
    save(predictions)
    return dict(seconds=min(times))


def isolate() -> None:
    """Enters a new network namespace that has only loopback, because XGBoost's workers listen on every interface."""
    set_flags, up = 0x8914, 1
    os.unshare(os.CLONE_NEWUSER | os.CLONE_NEWNET)
    with socket.socket() as control:
        fcntl.ioctl(control, set_flags, struct.pack("16sH22x", b"lo", up))


def work(arguments: Json) -> float:
    features, labels = read("training")
    collective = library().collective
    with collective.CommunicatorContext(**arguments):
        share = len(labels) // WORKERS
        own = slice(collective.get_rank() * share, (collective.get_rank() + 1) * share)
        times = []
        for _ in range(3):
            collective.broadcast("start together", 0)
            began = time.perf_counter()
            fit_xgboost(features[own], labels[own])
            times.append(time.perf_counter() - began)
        return min(times)


def collective() -> Json:
    """Trains with four worker processes that add their histograms over plain TCP."""
    isolate()
    tracker = library().tracker.RabitTracker(n_workers=WORKERS, host_ip="127.0.0.1")
    tracker.start()
    with multiprocessing.get_context("spawn").Pool(WORKERS) as pool:
        seconds = pool.map_async(work, [tracker.worker_args()] * WORKERS, chunksize=1).get(timeout=300)
    tracker.wait_for()
    return dict(seconds=max(seconds))


TASKS = {"train": train, "predict": predict, "collective": collective}

if __name__ == "__main__":
    print(json.dumps(TASKS[REQUEST["task"]]() | {"note": f"version {library().__version__}"}))
