"""Records the updates of ResNet-18 in FedAvg on Fashion-MNIST: record_updates.py DATA DESTINATION SITES ROUNDS."""

import copy
import gzip
import sys
from pathlib import Path

import torch
from torchvision.models import resnet18

STEPS, BATCH = 5, 32


def read(name: str, head: int) -> torch.Tensor:
    return torch.frombuffer(bytearray(gzip.decompress(Path(sys.argv[1], name).read_bytes())[head:]), dtype=torch.uint8)


def train(site: int) -> dict[str, torch.Tensor]:
    """Returns a site's update. The site draws its own classes five times as often as the others."""
    local = copy.deepcopy(model)
    optimizer = torch.optim.SGD(local.parameters(), lr=0.02)
    for rows in torch.multinomial(1.0 + 4 * (labels % sites == site), STEPS * BATCH).split(BATCH):
        optimizer.zero_grad()
        torch.nn.functional.cross_entropy(local(images[rows].expand(-1, 3, -1, -1) / 255), labels[rows]).backward()
        optimizer.step()
    before = model.state_dict()
    return {name: value - before[name] for name, value in local.state_dict().items() if value.is_floating_point()}


images, labels = read("train-images-idx3-ubyte.gz", 16).view(-1, 1, 28, 28), read("train-labels-idx1-ubyte.gz", 8).long()
sites, rounds = int(sys.argv[3]), int(sys.argv[4])
torch.manual_seed(1)
model = resnet18(num_classes=10)
state = model.state_dict()
for number in range(1, rounds + 1):
    for index, update in enumerate([train(site) for site in range(sites)]):
        torch.save(update, Path(sys.argv[2], f"{number}.{index}.pt"))
        for key, change in update.items():
            state[key] += change / sites
