"""A plain PyTorch training loop. It prints its version, the seconds of each pass after the first, and its peak memory."""

import pathlib
import sys
import time

import torch
import torch_networks


def main(kind: str, features: int, classes: int, examples: int, batch: int, threads: int, passes: int) -> None:
    torch.set_num_threads(threads)
    x = torch.randint(classes, (examples, features)).float() if kind == "lstm" else torch.rand(examples, features)
    y = torch.randint(classes, (examples,))
    model = torch_networks.built_in(kind, features, classes)
    optimizer = torch.optim.SGD(model.parameters(), lr=0.01)
    clock = time.process_time if threads == 1 else time.perf_counter
    seconds = []
    for _ in range(1 + passes):
        start = clock()
        for rows in torch.randperm(examples).split(batch):
            optimizer.zero_grad()
            torch.nn.functional.cross_entropy(model(x[rows]), y[rows]).backward()
            optimizer.step()
        seconds.append(clock() - start)
    kilobytes = pathlib.Path("/proc/self/status").read_text().split("VmHWM:")[1].split()[0]
    print(torch.__version__, *seconds[1:], int(kilobytes) / 1024)


main(sys.argv[1], *map(int, sys.argv[2:]))
