"""Trains the CNN of the FedAvg paper on generated images, which two DataLoader workers supply."""

import fedactors
import torch
from torch import nn
from torch.utils.data import DataLoader, TensorDataset

model = nn.Sequential(
    *(nn.Conv2d(1, 32, 5, padding=2), nn.ReLU(), nn.MaxPool2d(2)),
    *(nn.Conv2d(32, 64, 5, padding=2), nn.ReLU(), nn.MaxPool2d(2)),
    *(nn.Flatten(), nn.Linear(3136, 512), nn.ReLU(), nn.Linear(512, 10)),
)
images = TensorDataset(torch.rand(256, 1, 28, 28), torch.randint(10, (256,)))
for task in fedactors.tasks(model, data=DataLoader(images, batch_size=32, shuffle=True, num_workers=2)):
    optimizer = torch.optim.SGD(model.parameters(), lr=task.learning_rate)
    for x, y in task.batches():
        optimizer.zero_grad()
        task.backward(nn.functional.cross_entropy(model(x), y))
        optimizer.step()
