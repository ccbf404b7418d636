"""The network, the rows and the training of a drawn app. `draw.json` beside this file says which parts it has."""

import json
from pathlib import Path
from typing import Any

import torch
from torch import nn

DRAW = json.loads(Path(__file__).with_name("draw.json").read_text())
WIDTH, STEPS = 4, 3


class Network(nn.Module):
    def __init__(self) -> None:
        super().__init__()
        parts = DRAW["parts"]
        with torch.random.fork_rng():
            torch.manual_seed(DRAW["seed"])
            self.first, self.second, self.head = nn.Linear(WIDTH, WIDTH), nn.Linear(WIDTH, WIDTH), nn.Linear(WIDTH, 1)
        self.norm = nn.BatchNorm1d(WIDTH) if "statistics" in parts else nn.Identity()
        if "tied" in parts:
            self.second.weight = self.first.weight
        if "frozen" in parts:
            self.first.bias.requires_grad_(False)
        buffers = {
            "flag": torch.tensor(False),
            "counter": torch.zeros(2, dtype=torch.int32),
            "bytes": torch.arange(3, dtype=torch.uint8),
            "double": torch.zeros(2, dtype=torch.float64),
            "infinite": torch.tensor([0.0, -torch.inf]),
        }
        for name in sorted(buffers.keys() & parts):
            self.register_buffer(f"own_{name}", buffers[name])

    def forward(self, x: torch.Tensor) -> Any:
        if self.training:
            self._change_buffers(x)
        offset = 0.5 * getattr(self, "own_flag", 0)
        return self.head(self.second(torch.tanh(self.norm(self.first(x))))).squeeze(1) + offset

    def _change_buffers(self, x: torch.Tensor) -> None:
        buffers = dict(self.named_buffers(recurse=False))
        buffers.get("own_flag", torch.tensor(False)).fill_(True)
        buffers.get("own_counter", torch.tensor(0)).add_(1)
        buffers.get("own_double", torch.zeros(2, dtype=torch.float64)).lerp_(x[:, :2].mean(0).double(), 0.25)


def load(network: Network, values: dict[str, Any]) -> Network:
    """Both frameworks return the mean of equal integers as a float that may lie just below them, so this rounds it."""
    for name, target in network.state_dict().items():
        if name in values:
            value = torch.as_tensor(values[name])
            target.copy_((value if target.is_floating_point() else value.double().round()).reshape(target.shape))
    return network


def count_rows(site: int, number: int) -> int:
    return 0 if site == 1 and number in DRAW["empty_rounds"] else (12, 20, 31)[site]


def draw_rows(site: int, count: int) -> tuple[torch.Tensor, torch.Tensor]:
    x = torch.randn(count, WIDTH, generator=torch.Generator().manual_seed(DRAW["seed"] + site)) + site / 2
    return x, x[:, 0] - 2 * x[:, 1] + site


def train(network: Network, site: int, number: int, rate: float) -> int:
    """Returns the number of rows."""
    count = count_rows(site, number)
    x, y = draw_rows(site, count)
    for _ in range(STEPS if count else 0):
        network.zero_grad()
        nn.functional.mse_loss(network.train()(x), y).backward()
        with torch.no_grad():
            for parameter in network.parameters():
                parameter -= 0 if parameter.grad is None else rate * parameter.grad
    return count


def score(network: Network, site: int) -> tuple[float, int]:
    x, y = draw_rows(site, 10 + site)
    with torch.no_grad():
        return float(nn.functional.mse_loss(network.eval()(x), y)), len(x)
