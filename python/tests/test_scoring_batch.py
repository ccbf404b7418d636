"""A script's model scores no more examples at once than it trains on."""

import json
import sys
from pathlib import Path

from built_program import InFolder, command, needs, needs_program

SCRIPT = """
import os, fedactors, torch
from torch.utils.data import DataLoader, TensorDataset

def draw(site):
    if os.path.exists("no-data"):
        raise FileNotFoundError("this machine has no data")
    x = torch.arange(200.0).view(100, 2).sin()
    return x, (x[:, 0] > 0).long()

def note(model, inputs):
    with open("passes", "a") as file:
        print(len(inputs[0]), file=file)

model = torch.nn.Linear(2, 2)
model.register_forward_pre_hook(note)
for task in fedactors.tasks(model, data=DATA, test=draw):
    sgd = torch.optim.SGD(model.parameters(), lr=task.learning_rate)
    for x, y in task.batches():
        sgd.zero_grad()
        task.backward(torch.nn.functional.cross_entropy(model(x), y))
        sgd.step()
"""


def write_run(data: str, settings: str = "") -> None:
    Path("train.py").write_text(SCRIPT.replace("DATA", data))
    Path("run.conf").write_text(f"""
        name = own, threads = 1, training.automatic = true, run {{ rounds = 2, cohort = 1 }}
        data {{ source = none, centres = 1 }}
        model {{ kind = python, script = train.py }}, trainer.python = {json.dumps(sys.executable)}
        {settings}
    """)


def largest_pass() -> int:
    return max(map(int, Path("passes").read_text().split()))


@needs("torch")
@needs_program
class ScoringBatchTests(InFolder):
    def test_arrays_are_scored_in_the_batches_of_the_run(self) -> None:
        write_run("draw", "training.batch-size = 3")

        self.assertIn("validation loss 0.", command("run", "run.conf"))
        self.assertEqual(3, largest_pass())

    def test_arrays_are_scored_in_the_batches_of_the_training_loader(self) -> None:
        write_run("lambda site: DataLoader(TensorDataset(*draw(site)), 5)")

        self.assertIn("validation loss 0.", command("run", "run.conf"))
        self.assertEqual(5, largest_pass())

    def test_the_initial_model_needs_no_data(self) -> None:
        write_run("draw")
        Path("no-data").touch()

        self.assertIn("6 parameters", command("model", "first", "run.conf", "--to", "first.safetensors"))
