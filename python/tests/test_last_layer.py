"""The inputs of a script's last layer, and the layer that a run fits to their sums."""

import array
import json
import sys
import unittest
from pathlib import Path

from built_program import InFolder, command, needs, needs_program
from test_task import HAS_TORCH

from fedactors import _layer_inputs
from fedactors._reweighting import GradientRecord
from fedactors._safetensors import TensorFile
from fedactors.models import TorchModel

if HAS_TORCH:
    import torch

DATA = """
import torch

def draw(classes, rows, seed):
    y = torch.tensor(classes).repeat(rows)
    noise = torch.randn(len(y), 12, generator=torch.Generator().manual_seed(seed))
    return 2 * torch.nn.functional.one_hot(y, 12) + noise + noise[:, :1], y

def create():
    return torch.nn.Sequential(torch.nn.Linear(12, 10), torch.nn.Tanh(), torch.nn.Linear(10, 6))
"""

SCRIPT = DATA + """
import fedactors

model = create()
for task in fedactors.tasks(model, data=lambda site: torch.utils.data.TensorDataset(*draw([2 * site, 2 * site + 1], 700, site))):
    adam = torch.optim.Adam(model.parameters(), lr=0.001)
    for x, y in task.batches():
        adam.zero_grad()
        task.backward(torch.nn.functional.cross_entropy(model(x), y))
        adam.step()
"""


@needs("torch")
class LayerInputTests(unittest.TestCase):
    def setUp(self):
        self.model = torch.nn.Sequential(torch.nn.Linear(4, 4), torch.nn.ReLU(), torch.nn.Linear(4, 4))
        self.rows = torch.randn(10, 4)

    def collect(self, name):
        found = _layer_inputs.collect(TorchModel(self.model), name, lambda: [self.model(part) for part in self.rows.split(3)])
        return torch.tensor(array.array("f", found))

    def test_the_last_layer_gives_its_inputs_in_the_order_of_the_rows(self):
        torch.testing.assert_close(self.collect("2.weight"), self.model[:2](self.rows).flatten().detach())

    def test_an_earlier_layer_gives_none(self):
        self.assertEqual(0, len(self.collect("0.weight")))

    def test_a_tied_layer_gives_none(self):
        self.model[0].weight = self.model[2].weight
        self.assertEqual(0, len(self.collect("2.weight")))

    def test_a_layer_that_gets_sequences_gives_none(self):
        self.rows = self.rows[:, None]
        self.assertEqual(0, len(self.collect("2.weight")))


@needs("torch")
class OptimiserTests(unittest.TestCase):
    def test_only_an_optimiser_that_normalises_most_gradients_is_adaptive(self):
        adam, sgd = torch.optim.Adam, torch.optim.SGD
        for large, small in [(adam, adam), (adam, sgd), (sgd, adam), (sgd, sgd)]:
            with self.subTest(large=large.__name__, small=small.__name__):
                torch.manual_seed(1)
                model = torch.nn.Sequential(torch.nn.Linear(30, 8), torch.nn.Tanh(), torch.nn.Linear(8, 2))
                record = GradientRecord(TorchModel(model))
                model(torch.randn(10, 30)).square().mean().backward()
                for optimiser in large(model[0].parameters(), lr=0.01), small(model[2].parameters(), lr=0.01):
                    record.add_gradients(optimiser)
                    optimiser.step()

                self.assertEqual(large is adam, record.reweight())


@needs("torch")
@needs("sklearn")
@needs_program
class LastLayerRunTests(InFolder):
    def test_the_fitted_layer_predicts_like_scikit_learn_on_the_pooled_rows(self):
        from sklearn.discriminant_analysis import LinearDiscriminantAnalysis

        Path("train.py").write_text(SCRIPT)
        Path("run.conf").write_text(f"""
            name = classes, threads = 1, training.automatic = true, run {{ rounds = 3, cohort = 3 }}
            data {{ source = none, centres = 3 }}
            model {{ kind = python, script = train.py }}, trainer.python = {json.dumps(sys.executable)}
        """)

        self.assertIn("last layer fitted", command("run", "run.conf", "--out", "result"))

        own = {}
        exec(DATA, own)
        model, file = own["create"](), TensorFile("result/model.safetensors")
        for name, value in model.state_dict().items():
            file.fill(name, value)
        sites = [own["draw"]([2 * site, 2 * site + 1], 700, site) for site in range(3)]
        rows, labels = (torch.cat(part) for part in zip(*sites))
        fresh, truth = own["draw"](list(range(6)), 500, 9)
        with torch.no_grad():
            peer = LinearDiscriminantAnalysis(solver="lsqr", shrinkage=0.03).fit(model[:2](rows).numpy(), labels.numpy())
            ours, theirs = model(fresh).argmax(1), torch.tensor(peer.predict(model[:2](fresh).numpy()))
        # The run holds a seventh of the rows out.
        self.assertGreater((ours == theirs).float().mean(), 0.97)
        self.assertAlmostEqual(float((theirs == truth).float().mean()), float((ours == truth).float().mean()), delta=0.01)
