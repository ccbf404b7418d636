"""`draw FOLDER COUNT` writes apps and runs them under their frameworks. `compare FOLDER` reads what FedActors made of them."""

import contextlib
import importlib
import json
import logging
import random
import shutil
import sys
from pathlib import Path
from typing import Any

import hosts
import torch
from safetensors.torch import load_file, save_file

TOLERANCE, ROUNDS = 1e-5, 4
PARTS = ("tied", "frozen", "statistics", "flag", "counter", "bytes", "double", "infinite")
# Each kind of server, with the module of its client. The first seven are the short form.
SERVERS = [
    ("app_messages", "FollowsLoss"), ("app_script", "named tensors"), ("app_numpy", "DropsLateSites"),
    ("app_messages", "TakesTurns"), ("app_messages", "should_stop"), ("app_messages", "FedMedian"), ("app_numpy", "StopsSending"),
    ("app_messages", "FedAvg"), ("app_messages", "Schedule"), ("app_messages", "RatesBySite"), ("app_messages", "Logs"),
    ("app_messages", "OwnLoop"), ("app_messages", "evaluate_fn"), ("app_messages", "EqualWeights"),
    ("app_numpy", "FedAvg"), ("app_numpy", "FollowsMetric"),
    ("app_script", "whole state"), ("app_script", "differences"), ("app_script", "whole state"),
    ("app_script", "stop_cond"), ("app_script", "aggregation_weights"),
]  # fmt: skip
JOB_ARGUMENTS = {"stop_cond": "stop_cond='loss < 4'", "aggregation_weights": "aggregation_weights={'site-1': 3.0}"}


def draw(number: int) -> dict[str, Any]:
    chance, (module, server) = random.Random(number), SERVERS[number % len(SERVERS)]
    parts = {part for part in PARTS if chance.random() < 0.5}
    empty_rounds = chance.choice([[], [], [1, 2], [2], list(range(1, ROUNDS + 1))])
    if server == "differences":
        # Booleans cannot be subtracted, and neither can infinities.
        parts -= {"flag", "infinite"}
    if empty_rounds and module != "app_script":
        # Flower multiplies an empty site's arrays by 0, which turns an infinity into NaN.
        parts -= {"infinite"}
    return dict(seed=number, module=module, server=server, parts=sorted(parts), empty_rounds=empty_rounds, rounds=ROUNDS)


def write_app(folder: Path, app: dict[str, Any]) -> None:
    folder.mkdir()
    module = app["module"]
    for name in ("app_network", module):
        shutil.copy(Path(__file__).with_name(f"{name}.py"), folder)
    (folder / "draw.json").write_text(json.dumps(app))
    if module == "app_script":
        model = "kind = nvflare, script = app_script.py, class = app_network.Network"
        (folder / "job.py").write_text(
            "from nvflare.app_common.workflows.fedavg import FedAvg\n"
            f"controller = FedAvg(num_clients={hosts.SITES}, num_rounds={ROUNDS}, {JOB_ARGUMENTS.get(app['server'], '')})\n"
        )
    else:
        model = "kind = flower, script = pyproject.toml"
        (folder / "pyproject.toml").write_text(
            f'[tool.flwr.app.components]\nserverapp = "{module}:server"\nclientapp = "{module}:client"\n'
        )
    (folder / "run.conf").write_text(
        f"name = drawn, model {{ {model} }}, trainer.python = {json.dumps(sys.executable)}\n"
        f"data.centres = {hosts.SITES}, run {{ rounds = {ROUNDS}, uploads-min = 2 }}, compression.automatic = false\n"
    )


def import_network(folder: Path) -> Any:
    """Every app has modules of the same names."""
    for name in [name for name in sys.modules if name.startswith("app_")]:
        del sys.modules[name]
    sys.path.insert(0, str(folder))
    return importlib.import_module("app_network")


def run_framework(folder: Path, module: str) -> None:
    own = import_network(folder)
    network = own.Network()
    if module == "app_script":
        values = hosts.run_nvflare(folder, network.state_dict())
    else:
        values = dict(zip(network.state_dict(), hosts.run_flower(module), strict=True))
    state = own.load(network, values).state_dict()
    save_file({name: value.clone() for name, value in state.items()}, folder / "framework.safetensors")


def measure_difference(folder: Path) -> float:
    """Returns the largest difference, after loading FedActors' file strictly."""
    own, saved = import_network(folder), load_file(folder / "out" / "model.safetensors")
    network = own.Network()
    names = list(network.state_dict())
    if own.DRAW["module"] == "app_numpy":
        # These clients only number their arrays.
        saved = {names[int(number)]: value for number, value in saved.items()}
    if saved.keys() != {*names}:
        return torch.inf
    network.load_state_dict(saved, strict=True)
    expected = load_file(folder / "framework.safetensors")
    pairs = [(value.double(), expected[name].double()) for name, value in network.state_dict().items()]
    return max(float(torch.where(own == other, 0, own - other).abs().nan_to_num(torch.inf).max()) for own, other in pairs)


def compare(folders: list[Path]) -> list[dict[str, Any]]:
    differences, refused, wrong = [0.0], [], []
    for folder in folders:
        server, error = json.loads((folder / "draw.json").read_text())["server"], folder / "error.txt"
        has_model = (folder / "out" / "model.safetensors").exists()
        if error.exists() and not has_model and "replace-server-logic" in error.read_text() and server in error.read_text():
            refused.append(server)
        elif error.exists():
            wrong.append(f"{folder.name} ({server}): {error.read_text()}")
        else:
            differences.append(measure_difference(folder))
            wrong += [f"{folder.name} ({server}) differs by {differences[-1]:.2g}"] if differences[-1] > TOLERANCE else []
    versions = ", ".join(f"{name} {importlib.import_module(name).__version__}" for name in ("flwr", "nvflare"))
    return [
        {"what": "drawn apps", "value": len(folders), "unit": "apps", "atLeast": 30, "note": versions},
        {"what": "different or failed", "value": len(wrong), "unit": "apps", "atMost": 0, "note": "; ".join(wrong) or None},
        {"what": "refused before training", "value": 100 * len(refused) / len(folders), "unit": "%", "atMost": 20,
         "note": ", ".join(sorted(set(refused))) or None},
        {"what": "largest difference", "value": min(max(differences) * 1e6, 1e30), "unit": "millionths", "atMost": 10},
    ]  # fmt: skip


def main(command: str, root: str, count: str = "0") -> list[dict[str, Any]]:
    if command == "compare":
        return compare(sorted(Path(root).iterdir()))
    logging.disable(logging.WARNING)
    for number in range(int(count)):
        folder, app = Path(root, f"app-{number:02}"), draw(number)
        write_app(folder, app)
        run_framework(folder, app["module"])
    return []


if __name__ == "__main__":
    with contextlib.redirect_stdout(sys.stderr):
        figures = main(*sys.argv[1:])
    print(json.dumps([figures]))
