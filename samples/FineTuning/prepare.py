"""Creates the sample's inputs: a pretrained network in net.pt, and images for a new task in pictures/."""
import math
import os
import struct

import torch
from torch import nn
from torch.nn import functional


class Net(nn.Module):
    """Classifies the direction of a bar into eight classes."""

    def __init__(self):
        super().__init__()
        self.conv = nn.Conv2d(1, 8, 5, padding=2)
        self.hidden = nn.Linear(8 * 4 * 4, 32)
        self.head = nn.Linear(32, 8)

    def forward(self, x):
        x = functional.max_pool2d(functional.relu(self.conv(x)), 4).flatten(1)
        return self.head(functional.relu(self.hidden(x)))


class Adapted(nn.Module):
    """A frozen dense layer plus a trainable low-rank correction (LoRA)."""

    def __init__(self, base, rank):
        super().__init__()
        self.base = base
        self.lora_a = nn.Parameter(torch.randn(rank, base.in_features) / math.sqrt(base.in_features))
        self.lora_b = nn.Parameter(torch.zeros(base.out_features, rank))

    def forward(self, x):
        return self.base(x) + functional.linear(functional.linear(x, self.lora_a), self.lora_b)


def draw(count):
    """Generates noisy 16 x 16 images, and the direction of the bar in each."""
    direction = torch.randint(8, (count,))
    angle = (direction * math.pi / 8).view(-1, 1, 1)
    y, x = torch.meshgrid(torch.linspace(-1, 1, 16), torch.linspace(-1, 1, 16), indexing="ij")
    bar = torch.exp(-((x * torch.sin(angle) - y * torch.cos(angle)) * 4) ** 2)
    return (bar + 0.4 * torch.randn(count, 16, 16)).clamp(0, 1), direction


def write(name, values):
    """Writes an IDX file, the format of MNIST."""
    with open(os.path.join("pictures", name), "wb") as file:
        file.write(struct.pack(f">BBBB{values.dim()}I", 0, 0, 8, values.dim(), *values.shape) + bytes(values.flatten().tolist()))


torch.manual_seed(1)
net = Net()
optimizer = torch.optim.Adam(net.parameters(), lr=0.003)
for _ in range(400):
    pictures, direction = draw(64)
    optimizer.zero_grad()
    functional.cross_entropy(net(pictures.unsqueeze(1)), direction).backward()
    optimizer.step()

# The new task has four classes, so the network gets a new head, with a LoRA adapter in front of it.
net.hidden, net.head = Adapted(net.hidden, rank=2), nn.Linear(32, 4)
torch.jit.script(net).save("net.pt")
os.makedirs("pictures", exist_ok=True)
for part, count in (("train", 2000), ("t10k", 500)):
    pictures, direction = draw(count)
    write(f"{part}-images-idx3-ubyte", (pictures * 255).byte())
    write(f"{part}-labels-idx1-ubyte", ((direction + 1) % 8 // 2).byte())
