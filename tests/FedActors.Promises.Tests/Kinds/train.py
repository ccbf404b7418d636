"""The manual's script, with the layers of My.Loop.TwoLayers."""

from collections import OrderedDict

import fedactors
import torch
from torch import nn

outputs = fedactors.classes or fedactors.targets
model = nn.Sequential(OrderedDict(hidden=nn.Linear(fedactors.features, 16), relu=nn.ReLU(), output=nn.Linear(16, outputs)))
loss = nn.functional.cross_entropy if fedactors.classes else nn.functional.mse_loss

for task in fedactors.tasks(model):
    optimizer = torch.optim.SGD(model.parameters(), lr=task.learning_rate)
    for x, y in task.batches():
        optimizer.zero_grad()
        task.backward(loss(model(x), y))
        optimizer.step()
