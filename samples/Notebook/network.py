"""The network and its synthetic data: points inside or outside a circle. Each site samples its own part of the plane."""

import math

import torch


def make():
    return torch.nn.Sequential(torch.nn.Linear(2, 32), torch.nn.ReLU(), torch.nn.Linear(32, 2))


def examples(site, part="train"):
    generator = torch.Generator().manual_seed(2 * site + (part == "test"))
    centre = torch.tensor([math.cos(1.6 * site), math.sin(1.6 * site)])
    x = 0.6 * centre + 0.8 * torch.randn(300 if part == "train" else 100, 2, generator=generator)
    return x, (x.norm(dim=1) < 1.1).long()
