"""A script that unfreezes layers in a later round trains them."""

import runpy
from pathlib import Path

from built_program import InFolder, needs

SCRIPT = """
import fedactors, torch
model = torch.nn.ModuleDict({{"base": torch.nn.Linear(2, 2).requires_grad_(False), "head": torch.nn.Linear(2, 1)}})
def thaw(layer):
    for tensor in layer.parameters():
        tensor.requires_grad = True
for task in fedactors.tasks(model, data=[(torch.zeros(1, 2), torch.zeros(1))]):
    travelling = {{name.split(".")[0] for name, _ in task._model.shapes()}}
    if task.round > 2:
        {}
"""


@needs("torch")
class UnfreezingTests(InFolder):
    def test_a_frozen_base_travels_only_if_the_loop_may_unfreeze_it(self):
        for number, (line, travelling) in enumerate(
            [
                ("model.base.requires_grad_()", {"base", "head"}),
                ("model.base.weight.requires_grad = task.round > 5", {"base", "head"}),
                ("thaw(model.base)", {"base", "head"}),
                ("model.head.requires_grad_(False)", {"head"}),
                ("pass", {"head"}),
            ]
        ):
            with self.subTest(line):
                script = Path(f"train{number}.py").resolve()
                script.write_text(SCRIPT.format(line), "utf-8")
                self.assertEqual(runpy.run_path(str(script))["travelling"], travelling)
