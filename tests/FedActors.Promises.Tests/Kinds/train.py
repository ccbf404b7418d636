"""The manual's script, with the layers of My.Loop.TwoLayers."""

from collections import OrderedDict

import fedactors
import torch
from torch import nn

outputs = fedactors.classes or fedactors.targets
model = nn.Sequential(OrderedDict(hidden=nn.Linear(fedactors.features, 16), relu=nn.ReLU(), output=nn.Linear(16, outputs)))
loss = nn.functional.cross_entropy if fedactors.classes else nn.functional.mse_loss

# This is torch.optim.SGD's step. That class imports PyTorch's compiler, which doubles the start of each trainer.
for task in fedactors.tasks(model):
    for x, y in task.batches():
        model.zero_grad()
        task.backward(loss(model(x), y))
        with torch.no_grad():
            for weights in model.parameters():
                weights.add_(weights.grad, alpha=-task.learning_rate)
