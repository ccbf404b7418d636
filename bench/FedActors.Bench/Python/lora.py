"""Trains LoRA adapters on a frozen bfloat16 Llama, with FedActors or, given --plain, without it.

model.json has the model's sizes and how long tasks take. Each task appends a line to tasks.jsonl.
"""

import json
import sys
import time

import peft
import torch
import transformers

with open("model.json") as file:
    sizes = json.load(file)

# Generating a billion random values would dominate the run time, so the base model repeats one random block.
with torch.device("meta"):
    base = transformers.LlamaForCausalLM(transformers.LlamaConfig(**sizes["llama"])).bfloat16()
base.to_empty(device="cpu")
torch.manual_seed(1)
block = (0.02 * torch.randn(100_003)).bfloat16()
for tensor in [*base.parameters(), *base.buffers()]:
    for piece in tensor.detach().view(-1).split(len(block)):
        piece.copy_(block[: len(piece)] + (tensor.dim() == 1))
model = peft.get_peft_model(base, peft.LoraConfig(r=8, target_modules=["q_proj", "v_proj"]))
tokens = torch.randint(1000, (1, 16))


def train(batches, seconds):
    """Trains for at least that much processor time, and returns how much of it the steps took."""
    optimizer = torch.optim.AdamW([tensor for tensor in model.parameters() if tensor.requires_grad], lr=1e-4)
    spent = 0.0
    while not spent or spent < seconds:
        for x, y in batches():
            began = time.thread_time()
            optimizer.zero_grad()
            model(input_ids=x, labels=y).loss.backward()
            optimizer.step()
            spent += time.thread_time() - began
    return spent


def host_seconds():
    """The processor time of the seed node and node. Linux derives the id of a process's clock from its process id."""
    with open("hosts.txt") as file:
        return sum(time.clock_gettime(~int(process) << 3 | 2) for process in file.read().split())


if "--plain" in sys.argv:
    for _ in range(2):
        train(lambda: [(tokens, tokens)], 0)
    with open("/proc/self/status") as status:
        print(next(line.split()[1] for line in status if line.startswith("VmHWM")))
else:
    import fedactors

    for task in fedactors.tasks(model, data=[(tokens, tokens)]):
        line = {"began": time.monotonic(), "processor": time.process_time(), "hostsBegan": host_seconds()}
        line["steps"] = train(task.batches, sizes["seconds"].get(str(task.round), 0))
        with open("tasks.jsonl", "a") as file:
            print(json.dumps({**line, "ended": time.monotonic(), "hostsEnded": host_seconds()}), file=file)
