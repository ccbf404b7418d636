"""Trains the benchmark's networks with plain FedAvg, and prints the score of each folder's last model."""

import copy
import json
import sys
from pathlib import Path
from typing import Any

import numpy
import torch
from torch import Tensor, nn
from torch.nn import functional


def convolve(inputs: int, outputs: int, stride: int = 1) -> nn.Module:
    return nn.Sequential(nn.Conv2d(inputs, outputs, 3, stride, padding=1, bias=False), nn.BatchNorm2d(outputs))


class ResNet(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.stem = convolve(1, 12, stride=2)
        self.block = nn.Sequential(convolve(12, 12), nn.ReLU(), convolve(12, 12))
        self.head = nn.Sequential(nn.ReLU(), nn.AvgPool2d(3, 2), nn.Flatten(), nn.Linear(108, 10))

    def forward(self, rows: Tensor) -> Any:
        features = self.stem(rows.reshape(-1, 1, 14, 14)).relu()
        return self.head(features + self.block(features))


class UNet(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.down, self.bottom, self.merge, self.head = convolve(1, 4), convolve(4, 8), convolve(12, 4), nn.Conv2d(4, 2, 1)

    def forward(self, rows: Tensor) -> Any:
        fine = self.down(rows.reshape(-1, 1, 12, 12)).relu()
        coarse = self.bottom(functional.max_pool2d(fine, 2)).relu()
        return self.head(self.merge(torch.cat([fine, functional.interpolate(coarse, (12, 12))], 1)).relu()).flatten(2)


class Lstm(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.embedding, self.cells, self.head = nn.Embedding(20, 12), nn.LSTM(12, 32, batch_first=True), nn.Linear(32, 20)

    def forward(self, rows: Tensor) -> Any:
        return self.head(self.cells(self.embedding(rows.long()))[0]).transpose(1, 2)


def create_signal_cnn() -> nn.Module:
    return nn.Sequential(
        nn.Unflatten(1, (1, 48)), nn.Conv1d(1, 12, 9), nn.ReLU(), nn.MaxPool1d(2), nn.Conv1d(12, 16, 5), nn.ReLU(),
        nn.AdaptiveMaxPool1d(1), nn.Flatten(), nn.Linear(16, 8),
    )  # fmt: skip


def create_frozen_base() -> nn.Module:
    return nn.Sequential(nn.Linear(196, 256).requires_grad_(False), nn.ReLU(), nn.Linear(256, 10))


def create_mobile_net() -> nn.Module:
    return nn.Sequential(
        nn.Unflatten(1, (1, 14, 14)), convolve(1, 8, stride=2), nn.ReLU(),
        nn.Conv2d(8, 8, 3, padding=1, groups=8, bias=False), nn.BatchNorm2d(8), nn.ReLU(),
        nn.Conv2d(8, 16, 1, bias=False), nn.BatchNorm2d(16), nn.ReLU(), nn.AvgPool2d(3, 2), nn.Flatten(),
        nn.Linear(144, 32), nn.BatchNorm1d(32), nn.ReLU(), nn.Linear(32, 10),
    )  # fmt: skip


class Transformer(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.characters, self.places, self.project = nn.Embedding(20, 24), nn.Embedding(12, 24), nn.Linear(24, 72)
        self.head = nn.Sequential(nn.LayerNorm(24), nn.Linear(24, 48), nn.ReLU(), nn.Linear(48, 20))

    def forward(self, rows: Tensor) -> Any:
        tokens = self.characters(rows.long()) + self.places(torch.arange(12))
        queries, keys, values = self.project(tokens).chunk(3, dim=2)
        return self.head(tokens + functional.scaled_dot_product_attention(queries, keys, values, is_causal=True)).transpose(1, 2)


def create_digit_cnn() -> nn.Module:
    return nn.Sequential(
        nn.Unflatten(1, (1, 14, 14)), nn.Conv2d(1, 8, 4, 2), nn.ReLU(), nn.Flatten(), nn.Linear(288, 40), nn.ReLU(),
        nn.Linear(40, 10),
    )  # fmt: skip


class MotifCnn(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        self.tokens = nn.Embedding(8, 8)
        self.layers = nn.Sequential(nn.Conv1d(8, 24, 4), nn.ReLU(), nn.AdaptiveMaxPool1d(1), nn.Flatten(), nn.Linear(24, 8))

    def forward(self, rows: Tensor) -> Any:
        return self.layers(self.tokens(rows.long()).transpose(1, 2))


def create_perceptron() -> nn.Module:
    return nn.Sequential(nn.Linear(196, 48), nn.ReLU(), nn.Linear(48, 32), nn.ReLU(), nn.Linear(32, 10))


NETWORKS = {
    **{"resnet": ResNet, "unet": UNet, "lstm": Lstm, "signals": create_signal_cnn, "frozen": create_frozen_base},
    **{"mobilenet": create_mobile_net, "transformer": Transformer, "digits": create_digit_cnn, "motifs": MotifCnn},
    "perceptron": create_perceptron,
}


def compute_loss(measure: str, outputs: Tensor, targets: Tensor) -> Tensor:
    if measure != "Dice":
        return functional.cross_entropy(outputs, targets)
    lesion = outputs.softmax(1)[:, 1]
    return 1 - 2 * (lesion * targets).sum() / (lesion + targets).sum()


def score(measure: str, outputs: Tensor, targets: Tensor) -> float:
    found = outputs.argmax(1)
    if measure == "Accuracy":
        return float(100 * (found == targets).sum() / len(targets))
    if measure == "Dice":
        return float(200 * (found * targets).sum() / (found + targets).sum())
    return float(functional.cross_entropy(outputs, targets))


def read_sites(file: Path, plan: dict[str, Any]) -> list[tuple[Tensor, Tensor]]:
    sites = torch.from_numpy(numpy.fromfile(file, numpy.float32)).view(plan["sites"], -1, plan["inputs"] + plan["targets"])
    return [(rows[:, : plan["inputs"]], rows[:, plan["inputs"] :].long().squeeze(1)) for rows in sites]


def create_optimiser(network: nn.Module, plan: dict[str, Any]) -> torch.optim.Optimizer:
    trained = [each for each in network.parameters() if each.requires_grad]
    if plan["network"] == "perceptron":
        return torch.optim.SGD(trained, 0.01, momentum=0.9)
    return torch.optim.Adam(trained, plan["rate"], fused=True)


def train_site(network: nn.Module, inputs: Tensor, targets: Tensor, steps: int, plan: dict[str, Any]) -> dict[str, Tensor]:
    local = copy.deepcopy(network)
    optimiser = create_optimiser(local, plan)
    epochs = 1 + steps * plan["batch"] // len(inputs)
    for rows in torch.cat([torch.randperm(len(inputs)) for _ in range(epochs)]).split(plan["batch"])[:steps]:
        optimiser.zero_grad()
        torch.autograd.backward(compute_loss(plan["measure"], local(inputs[rows]), targets[rows]))
        optimiser.step()
    return local.state_dict()


def train(folder: Path) -> float:
    """The sites are equally large, so the mean needs no weights."""
    plan = json.loads((folder / "plan.json").read_text())
    torch.manual_seed(plan["seed"])
    network = NETWORKS[plan["network"]]()
    nn.utils.vector_to_parameters(torch.from_numpy(numpy.fromfile(folder / "weights", numpy.float32)), network.parameters())
    sites = read_sites(folder / "train", plan)
    for steps in plan["steps"]:
        states = [train_site(network, inputs, targets, steps, plan) for inputs, targets in sites]
        network.load_state_dict({name: torch.stack([state[name].float() for state in states]).mean(0) for name in states[0]})
    network.eval()
    with torch.no_grad():
        scores = [score(plan["measure"], network(inputs), targets) for inputs, targets in read_sites(folder / "fresh", plan)]
    return sum(scores) / len(scores)


print(*[train(Path(folder)) for folder in sys.argv[1:]])
