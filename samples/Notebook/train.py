import fedactors
import network
import torch

model = network.make()

for task in fedactors.tasks(model, data=network.examples, test=lambda site: network.examples(site, "test")):
    optimizer = torch.optim.SGD(model.parameters(), lr=task.learning_rate)
    for x, y in task.batches():
        optimizer.zero_grad()
        task.backward(torch.nn.functional.cross_entropy(model(x), y))
        optimizer.step()
