"""Trains the cases of TorchEqualityTests with plain PyTorch, and writes the inputs and results to each case's folder."""

import json
import pathlib
import sys
import types
import warnings

import torch
import torch_networks
from safetensors.torch import save_file
from torch.nn import functional


def write_table(case, folder):
    x = torch.randint(5, (case.rows, case.features)).float()
    x = x if case.kind == "lstm" else x + torch.randint(1, 64, x.shape) / 64
    y = torch.arange(case.rows) * case.classes // case.rows if case.classes else torch.randint(-64, 64, (case.rows, 1)) / 64
    lines = [[*(f"x{i + 1}" for i in range(case.features)), "y"]]
    lines += [[*row.tolist(), f"class{label}" if case.classes else label.item()] for row, label in zip(x, y)]
    (folder / "rows.csv").write_text("".join(",".join(map(str, line)) + "\n" for line in lines))
    return x, y


def save(tensors, path):
    save_file({name: value.contiguous().clone() for name, value in tensors.items()}, path)


def train(case, network, x, y, loss_of):
    settings = {"lr": case.rate, "weight_decay": case.decay}
    optimizer = (torch.optim.Adam(network.parameters(), eps=case.epsilon, **settings) if case.adam
                 else torch.optim.SGD(network.parameters(), momentum=case.momentum, **settings))
    anchors = [(parameter, parameter.detach().clone()) for parameter in network.parameters()]
    batches = [rows for order in case.orders for rows in torch.tensor(order).split(case.batch)]
    torch.manual_seed(case.task_seed)
    for rows in [rows for rows in batches if len(rows) > 1 or "batch-norm" not in case.blocks][:3]:
        optimizer.zero_grad()
        distance = sum((parameter - anchor).square().sum() for parameter, anchor in anchors)
        (loss_of(network(x[rows]), y[rows]) + case.proximal / 2 * distance).backward()
        optimizer.step()


def run(folder):
    case = types.SimpleNamespace(**json.loads((folder / "case.json").read_text()))
    torch.manual_seed(case.number)
    x, y = write_table(case, folder)
    network = (torch_networks.drawn(case.blocks, case.width, case.classes or 1) if case.blocks
               else torch_networks.built_in(case.kind, case.features, case.classes))
    save(network.state_dict(), folder / "first.safetensors")
    if case.kind == "torchscript":
        torch.jit.script(network).save(folder / "net.pt")
    loss_of = functional.cross_entropy if case.classes else functional.mse_loss
    train(case, network, x, y, loss_of)
    with torch.no_grad():
        output = network.eval()(x)
    results = {"loss": loss_of(output, y).view(1), "scores": output.softmax(1) if case.classes else output}
    results["accuracy"] = (output.argmax(1) == y.flatten()).float().mean().view(1)
    save(network.state_dict(), folder / "trained.safetensors")
    save(results, folder / "results.safetensors")


if __name__ == "__main__":
    warnings.simplefilter("ignore")
    torch.set_num_threads(1)
    for each in sorted(pathlib.Path(sys.argv[1]).iterdir()):
        run(each)
