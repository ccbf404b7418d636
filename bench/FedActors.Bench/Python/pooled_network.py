"""Trains the default CNN with PyTorch on the pooled images, and prints its accuracy on the fresh ones, in percent."""

import copy
from pathlib import Path

import numpy
import torch
from PIL import Image
from torch import nn

BATCH, PATIENCE, EPOCHS_MAX = 32, 5, 50


def read(pattern: str) -> tuple[torch.Tensor, torch.Tensor]:
    files = sorted(Path().glob(pattern), key=lambda file: int(file.stem))
    images = numpy.stack([numpy.asarray(Image.open(file)) for file in files])
    return torch.tensor(images)[:, None] / 255, torch.tensor([int(file.parent.name[1:]) for file in files])


def train(images: torch.Tensor, labels: torch.Tensor) -> nn.Module:
    """Holds out as many rows as the sites do, and stops early."""
    network = nn.Sequential(
        nn.Conv2d(1, 32, 5, padding=2), nn.ReLU(), nn.MaxPool2d(2), nn.Conv2d(32, 64, 5, padding=2), nn.ReLU(), nn.MaxPool2d(2),
        nn.Flatten(), nn.Linear(3136, 512), nn.ReLU(), nn.Linear(512, 10),
    )  # fmt: skip
    kept = len(labels) * 9 // 10
    fitted = kept * 6 // 7
    adam, best, best_loss, best_epoch = torch.optim.Adam(network.parameters()), network, float("inf"), 0
    for epoch in range(EPOCHS_MAX):
        for batch in torch.randperm(fitted).split(BATCH):
            adam.zero_grad()
            torch.autograd.backward(nn.functional.cross_entropy(network(images[batch]), labels[batch]))
            adam.step()
        with torch.no_grad():
            loss = nn.functional.cross_entropy(network(images[fitted:kept]), labels[fitted:kept]).item()
        if loss < best_loss:
            best, best_loss, best_epoch = copy.deepcopy(network), loss, epoch
        if epoch - best_epoch >= PATIENCE:
            break
    return best


def main() -> None:
    torch.manual_seed(1)
    torch.set_num_threads(2)
    network = train(*read("s[0-9]/*/*.png"))
    images, labels = read("fresh/*/*.png")
    with torch.no_grad():
        answers = torch.cat([network(batch).argmax(1) for batch in images.split(200)])
    print(100 * (answers == labels).float().mean().item())


if __name__ == "__main__":
    main()
