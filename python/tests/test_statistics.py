"""The running statistics of batch normalisation: measured at a site, frozen, and chosen by a run."""

import array
import copy
import json
import sys
import unittest
from pathlib import Path

from built_program import InFolder, command, needs, needs_program
from test_task import HAS_TORCH

from fedactors import _statistics
from fedactors._safetensors import TensorFile
from fedactors.models import TorchModel

if HAS_TORCH:
    import torch

SCRIPT = """
import fedactors, torch

def draw(site, seed):
    x = torch.randn(200, 3, generator=torch.Generator().manual_seed(seed + site))
    return torch.utils.data.DataLoader(torch.utils.data.TensorDataset(x + 3 * site, (x.sum(1) > 0).long()), 20, shuffle=True)

def evaluate(batches):
    model.eval()
    outputs, labels = (torch.cat(part) for part in zip(*((model(x), y) for x, y in batches)))
    return {"loss": torch.nn.functional.cross_entropy(outputs, labels), "accuracy": (outputs.argmax(1) == labels).float().mean()}

model = torch.nn.Sequential(torch.nn.Linear(3, 8), torch.nn.BatchNorm1d(8), torch.nn.ReLU(), torch.nn.Linear(8, 2))
for task in fedactors.tasks(model, data=lambda site: draw(site, 0), test=lambda site: draw(site, 9), evaluate=evaluate):
    adam = torch.optim.Adam(model.parameters(), lr=0.01)
    model.train()
    for x, y in task.batches():
        adam.zero_grad()
        task.backward(torch.nn.functional.cross_entropy(model(x), y))
        adam.step()
"""


@needs("torch")
class StatisticsLayerTests(unittest.TestCase):
    def setUp(self):
        torch.manual_seed(1)
        self.model = torch.nn.Sequential(torch.nn.Linear(3, 4), torch.nn.BatchNorm1d(4), torch.nn.Tanh(), torch.nn.BatchNorm1d(4))
        self.batches = (5 + 2 * torch.randn(60, 3)).split(20)

    def test_the_measured_statistics_are_those_of_pytorchs_own_update(self):
        reference = copy.deepcopy(self.model)
        torch.optim.swa_utils.update_bn(self.batches, reference)

        def evaluate():
            self.model.eval()
            return [self.model(batch) for batch in (*self.batches, self.batches[0][:1])]

        measured = array.array("f", _statistics.measure(TorchModel(self.model), evaluate))

        wanted = torch.cat([value for name, value in sorted(reference.state_dict().items()) if "running" in name])
        torch.testing.assert_close(torch.tensor(measured), wanted)
        self.assertEqual((False, 0.1), (self.model[1].training, self.model[1].momentum))

    def test_frozen_statistics_stay_and_normalise_every_second_batch(self):
        by_batch, by_stored = copy.deepcopy(self.model).train(), copy.deepcopy(self.model).eval()
        outputs = []

        with _statistics.freeze(TorchModel(self.model), lambda: len(outputs)):
            for batch in self.batches:
                outputs.append(self.model.train()(batch))

        for output, reference, batch in zip(outputs, (by_batch, by_stored, by_batch), self.batches):
            torch.testing.assert_close(output, reference(batch))
        torch.testing.assert_close(self.model[1].running_mean, torch.zeros(4))


@needs("torch")
@needs_program
class StatisticsRunTests(InFolder):
    def test_sites_with_different_offsets_get_their_own_statistics(self):
        Path("train.py").write_text(SCRIPT)
        Path("run.conf").write_text(f"""
            name = offsets, threads = 1, training.automatic = true, run {{ rounds = 18, cohort = 3 }}
            data {{ source = none, centres = 3 }}
            model {{ kind = python, script = train.py }}, trainer.python = {json.dumps(sys.executable)}
        """)

        summary = json.loads(command("run", "run.conf", "--out", "result", "--site-models", "sites", "--json"))

        self.assertIn("normalisation-misfit", json.dumps(summary))
        self.assertGreater(summary["accuracy"], 0.93)
        self.assertEqual(3, len(list(Path("sites").glob("*.safetensors"))))
        for file in ("result/model.safetensors", *Path("sites").iterdir()):
            self.assertEqual(set(self.create_model().state_dict()), set(TensorFile(str(file)).entries))

    @staticmethod
    def create_model():
        return torch.nn.Sequential(torch.nn.Linear(3, 8), torch.nn.BatchNorm1d(8), torch.nn.ReLU(), torch.nn.Linear(8, 2))
