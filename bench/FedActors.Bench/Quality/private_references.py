"""Pooled DP-SGD in PyTorch, with the noise of several sites that trust no other. The accountant is Google's dp_accounting."""

import functools
import itertools
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

import dp_accounting
import torch
from torch import Tensor, nn

DELTA = 1e-6
BATCH = 1024

Array = Any
Clipper = Callable[[nn.Sequential, Tensor, Tensor, float], list[Tensor]]


class Setting(NamedTuple):
    rate: float
    clip: float
    epochs: int


TABLE_SETTINGS = [Setting(*each) for each in itertools.product([0.003, 0.01, 0.03], [1, 5], [10, 40])]
IMAGE_SETTINGS = [Setting(*each) for each in itertools.product([0.003, 0.01, 0.02], [0.1, 2], [8, 20])]


@functools.cache
def calibrate(epsilon: float, rate: float, steps: int) -> float:
    def event(noise: float) -> Any:
        step = dp_accounting.PoissonSampledDpEvent(rate, dp_accounting.GaussianDpEvent(noise))
        return dp_accounting.SelfComposedDpEvent(step, steps)

    bracket = dp_accounting.ExplicitBracketInterval(0.9, 200)
    return float(dp_accounting.calibrate_dp_mechanism(dp_accounting.rdp.RdpAccountant, event, epsilon, DELTA, bracket, tol=1e-3))


def bound_epsilon(multipliers: list[float], delta: float) -> float:
    """Returns a lower bound on the epsilon of Gaussian releases with these noise multipliers."""
    create = dp_accounting.pld.privacy_loss_distribution.from_gaussian_mechanism
    losses = (create(noise, pessimistic_estimate=False, use_connect_dots=False).self_compose(len(list(same)))
              for noise, same in itertools.groupby(sorted(multipliers)))
    return float(functools.reduce(lambda one, other: one.compose(other), losses).get_epsilon_for_delta(delta))


def measure_losses(outputs: Tensor, labels: Tensor) -> Tensor:
    if labels.is_floating_point():
        return (outputs[:, 0] - labels) ** 2 / 2
    return nn.functional.cross_entropy(outputs, labels, reduction="none")


def clip_dense(model: nn.Sequential, rows: Tensor, labels: Tensor, bound: float) -> list[Tensor]:
    """A dense layer's gradient for one row is an outer product, so its norm needs only the inputs and the errors."""
    inputs, outputs = [], []
    for layer in model:
        before, rows = rows, layer(rows)
        if isinstance(layer, nn.Linear):
            inputs.append(before.detach())
            outputs.append(rows)
    errors = torch.autograd.grad(measure_losses(rows, labels).sum(), outputs)
    squares = torch.stack([(x.square().sum(1) + 1) * error.square().sum(1) for x, error in zip(inputs, errors, strict=True)])
    factors = (bound / squares.sum(0).sqrt().clamp(min=bound))[:, None]
    return [part for x, error in zip(inputs, errors, strict=True) for part in ((factors * error).T @ x, (factors * error).sum(0))]


def clip_any(model: nn.Sequential, rows: Tensor, labels: Tensor, bound: float) -> list[Tensor]:
    def loss(parameters: dict[str, Tensor], row: Tensor, label: Tensor) -> Tensor:
        return measure_losses(torch.func.functional_call(model, parameters, row[None]), label[None]).sum()

    detached = {name: value.detach() for name, value in model.named_parameters()}
    gradients = list(torch.func.vmap(torch.func.grad(loss), in_dims=(None, 0, 0))(detached, rows, labels).values())
    factors = bound / torch.stack([each.flatten(1).square().sum(1) for each in gradients]).sum(0).sqrt().clamp(min=bound)
    return [torch.tensordot(factors, each, dims=1) for each in gradients]


def create_model(family: str, features: int, outputs: int) -> tuple[nn.Sequential, Clipper]:
    if family == "cnn":
        # The small tanh network that N. Papernot et al., AAAI 2021, designed for DP-SGD.
        return nn.Sequential(
            nn.Conv2d(1, 16, 8, 2, 2), nn.Tanh(), nn.MaxPool2d(2, 1), nn.Conv2d(16, 32, 4, 2), nn.Tanh(), nn.MaxPool2d(2, 1),
            nn.Flatten(), nn.Linear(512, 32), nn.Tanh(), nn.Linear(32, outputs)), clip_any
    if family == "mlp":
        return nn.Sequential(nn.Linear(features, 32), nn.ReLU(), nn.Linear(32, outputs)), clip_dense
    return nn.Sequential(nn.Linear(features, outputs)), clip_dense


def predict(
    family: str, train: tuple[Array, Array], fresh: Array, epsilon: float, sites: int, settings: list[Setting], seed: int
) -> Iterator[Array]:
    """Yields the class probabilities or numbers of one model for each setting."""
    rows, labels = torch.tensor(train[0], dtype=torch.float32), torch.tensor(train[1])
    is_number = labels.is_floating_point()
    labels, rate = labels.float() if is_number else labels, min(1, BATCH / len(rows))
    for setting in settings:
        torch.manual_seed(seed)
        model, clip = create_model(family, rows.shape[1], 1 if is_number else int(labels.max()) + 1)
        steps = round(setting.epochs / rate)
        noise = setting.clip * calibrate(epsilon, rate, steps) * sites ** 0.5
        optimiser = torch.optim.Adam(model.parameters(), setting.rate)
        schedule = torch.optim.lr_scheduler.LinearLR(optimiser, 1, 0.1, steps)
        for _ in range(steps):
            batch = torch.rand(len(rows)) < rate
            for parameter, total in zip(model.parameters(), clip(model, rows[batch], labels[batch], setting.clip), strict=True):
                parameter.grad = (total + noise * torch.randn_like(total)) / (rate * len(rows))
            optimiser.step()
            schedule.step()
        outputs = model(torch.tensor(fresh, dtype=torch.float32)).detach()
        yield (outputs[:, 0] if is_number else outputs.softmax(1)).double().numpy()
