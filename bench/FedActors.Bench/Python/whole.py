"""Trains every value of a float32 model whose sizes are in model.json."""

import json

import fedactors
import torch

with open("model.json") as file:
    sizes = json.load(file)

width = sizes["width"]
row = torch.randn(width) / width
model = torch.nn.ParameterList(torch.nn.Parameter(row.repeat(width, 1)) for _ in range(sizes["layers"]))
examples = torch.randn(2, width)

for task in fedactors.tasks(model, data=[(examples, examples)]):
    for x, y in task.batches():
        # Train one layer at a time, so that the gradients do not double the memory use.
        for weight in model:
            task.backward(torch.nn.functional.mse_loss(x @ weight, y))
            torch.optim.SGD([weight], lr=task.learning_rate).step()
            weight.grad = None
