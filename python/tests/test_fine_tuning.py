"""Fine-tuning through the built program, checked with PyTorch, transformers and peft."""

from __future__ import annotations

import json
import os
import re
import runpy
import sys
from pathlib import Path

from built_program import ROOT, InFolder, attempt, command, needs, needs_program

import fedactors

os.environ["HF_HUB_OFFLINE"] = "1"

TEXTS = """
import torch

def load_texts(site, split):
    draw = torch.Generator().manual_seed(site + 100 * (split == "test"))
    rows = (torch.randint(0, 32, (16 + 8 * site, 1), generator=draw) + torch.arange(12)) % 32
    return [{"input_ids": row, "labels": row} for row in rows]
"""

NETWORK = """
import torch
from torch import nn

class Net(nn.Module):
    def __init__(self):
        super().__init__()
        self.base, self.z, self.a = nn.Linear(4, 4).requires_grad_(False), nn.Linear(4, 4), nn.Linear(4, 4)
        self.a.weight = self.z.weight
        self.idle = nn.Linear(8, 8).bfloat16()
        self.register_buffer("order", torch.randperm(4))
        self.register_buffer("mask", torch.tensor([0, 0, 0, float("-inf")]))

    def forward(self, x):
        return self.a(self.z(self.base(x[:, self.order])).tanh()) + self.mask

x = torch.randn(30, 4, generator=torch.Generator().manual_seed(1))
y = x[:, :3].argmax(1)
"""

TRAIN = """
import fedactors, torch
from network import Net, x, y

model = Net()
for task in fedactors.tasks(model, data=(x, y), test=(x, y)):
    for batch, labels in task.batches():
        model.zero_grad()
        task.backward(torch.nn.functional.cross_entropy(model(batch), labels))
        for parameter in model.parameters():
            if parameter.grad is not None:
                parameter.data -= task.learning_rate * parameter.grad
"""


def configure(settings: str) -> None:
    script = f"model {{ kind = python, script = train.py }}, trainer.python = {json.dumps(sys.executable)}"
    run = "data { source = none, centres = 2 }, run { rounds = 2, deadline = 10 min }"
    Path("run.conf").write_text(f"{script}\n{run}\n{settings}")


@needs_program
@needs("torch", "safetensors")
class FineTuningTests(InFolder):
    def network(self) -> dict:
        Path("network.py").write_text(NETWORK)
        Path("train.py").write_text(TRAIN)
        return runpy.run_path("network.py")

    def test_noise_leaves_the_base_alone_and_the_file_gives_the_model_that_was_measured(self):
        import torch
        from safetensors.torch import load_file

        made = self.network()
        configure("privacy { mechanism = central, noise-multiplier = 0.1, clip-norm = 1, epsilon = 100000 }")
        command("model", "first", "run.conf", "--to", "first.safetensors")
        summary = json.loads(command("run", "run.conf", "--out", "out", "--json"))

        first, last = load_file("first.safetensors"), load_file("out/model.safetensors")
        unchanged = {name for name in first if torch.equal(first[name], last[name])}
        self.assertEqual(unchanged, {"base.bias", "base.weight", "mask", "order"})
        model = made["Net"]()
        model.load_state_dict(last)
        self.assertAlmostEqual(torch.nn.functional.cross_entropy(model(made["x"]), made["y"]).item(), summary["loss"], 5)

    def test_a_base_with_a_head_of_another_size_starts_a_run_and_a_pickle_is_named(self):
        import torch
        from safetensors.torch import load_file, save_file

        self.network()
        layers = "nn.Sequential(nn.Linear(4, 6).requires_grad_(False), nn.Linear(6, 3, bias=False))"
        Path("train.py").write_text(TRAIN.replace("Net()", layers.replace("nn.", "torch.nn.")))
        start = {"0.weight": torch.ones(6, 4) / 4, "0.bias": torch.ones(6), "1.weight": torch.ones(9, 6)}
        save_file(start, "base.safetensors")
        torch.save(start, "base.pt")
        configure("model.from = base.safetensors")

        ran = attempt("run", "run.conf", "--out", "out")
        pickled = attempt("run", "run.conf", "--set", "model.from=base.pt")

        self.assertIn("1.weight[3, 6] (the file has [9, 6])", ran.stdout + ran.stderr)
        self.assertTrue(torch.equal(load_file("out/model.safetensors")["0.weight"], start["0.weight"]))
        self.assertIn("safetensors.torch.save_file", pickled.stderr)

    def test_a_checkpoint_starts_a_run_that_names_a_tied_tensor_by_its_other_name_and_an_idle_one_stays(self):
        import torch
        from safetensors.torch import load_file, save_file

        start = self.network()["Net"]().float().state_dict()
        start["idle.weight"] += 1e-4
        save_file({name: tensor for name, tensor in start.items() if name != "a.weight"}, "checkpoint.safetensors")
        trained = 'training.parameters = ["z.weight", "idle.*", "base.bias"]'
        configure(f"model.from = checkpoint.safetensors, strategy.name = fedadam, {trained}")
        command("run", "run.conf", "--out", "out")

        last = load_file("out/model.safetensors")
        changed = {name for name in start if not torch.equal(start[name].float(), last[name])}
        self.assertEqual(changed, {"a.weight", "z.weight", "base.bias"})

    @needs("transformers", "peft", "accelerate")
    def test_the_manuals_lora_script_learns_and_peft_loads_the_adapter_that_was_measured(self):
        import peft
        import torch
        import transformers

        torch.manual_seed(0)
        sizes = {"hidden_size": 32, "intermediate_size": 32, "num_hidden_layers": 1, "num_attention_heads": 2}
        config = transformers.LlamaConfig(vocab_size=32, tie_word_embeddings=True, initializer_range=0.2, **sizes)
        transformers.LlamaForCausalLM(config).bfloat16().save_pretrained("base")
        manual = (ROOT / "docs" / "reference" / "python.md").read_text()
        script = next(code for code in re.findall(r"```python\n(.*?)```", manual, re.S) if "Trainer(" in code)
        Path("train.py").write_text(script)
        Path("texts.py").write_text(TEXTS)
        configure("training.learning-rate = 0.02, data.centres = 1")

        summary = json.loads(command("run", "run.conf", "--out", "out", "--json"))
        command("model", "export", "--model", "out", "--format", "peft", "--to", "adapter")

        def base():
            return transformers.AutoModelForCausalLM.from_pretrained("base", dtype=torch.bfloat16)

        def perplexity(model) -> float:
            return model.eval()(input_ids=rows, labels=rows).loss.exp().item()

        rows = torch.stack([row["input_ids"] for row in runpy.run_path("texts.py")["load_texts"](0, "test")])
        tuned = perplexity(peft.PeftModel.from_pretrained(base(), "adapter"))
        self.assertAlmostEqual(tuned / summary["namedMetrics"]["perplexity"], 1, 2)
        self.assertLess(tuned, 0.8 * perplexity(base()))
        for source in ("out", "adapter"):
            fresh = peft.get_peft_model(base(), peft.LoraConfig.from_pretrained("adapter"))
            self.assertAlmostEqual(perplexity(fedactors.load(fresh, source)), tuned, 4)
