"""Automatic training of a script on its own data: validation rows, shorter loops, and Adam at unlike sites."""

import array
import json
import sys
import unittest
from pathlib import Path
from typing import Any

from built_program import InFolder, command, needs, needs_program
from test_task import HAS_TORCH, run

from fedactors._batches import SiteData, rows_of
from fedactors._evaluation import Evaluator
from fedactors._validation import describe_rows
from fedactors.models import TorchModel

if HAS_TORCH:
    import torch
    from torch.utils import data as loaders

SCRIPT = """
import fedactors, torch

def draw(site, seed):
    random = torch.Generator().manual_seed(seed + site)
    y = torch.tensor([0, 2] if site == 3 else [0, 1]).repeat(100)
    x = torch.stack([y.cos(), y.sin()], 1) * 4 + torch.randn(200, 2, generator=random)
    return torch.utils.data.DataLoader(torch.utils.data.TensorDataset(x, y), 20, shuffle=True)

model = torch.nn.Linear(2, 3)
for task in fedactors.tasks(model, data=lambda site: draw(site, 0), test=lambda site: draw(site, 9)):
    adam = torch.optim.Adam(model.parameters(), lr=0.01)
    for x, y in task.batches():
        adam.zero_grad()
        task.backward(torch.nn.functional.cross_entropy(model(x), y))
        adam.step()
"""


def list_loops(data: Any, **options: Any) -> list[list[int]]:
    """Returns the rows that three loops of one task get."""
    loops: list[list[int]] = []

    def body(task: Any) -> None:
        loops.extend([int(row) for x, _ in task.batches() for row in x] for _ in range(3))

    run(torch.nn.Linear(1, 3), data, body, **{"continues_loops": True, **options})
    return loops


@needs("torch")
class OwnRowTests(unittest.TestCase):
    def setUp(self) -> None:
        self.arrays = torch.arange(40.0).unsqueeze(1), torch.arange(40) % 2
        self.table = loaders.TensorDataset(*self.arrays)
        self.model = TorchModel(torch.nn.Linear(1, 3))

    def test_validation_rows_are_in_no_loop_and_each_loop_has_a_new_order(self) -> None:
        for data in (self.arrays, self.table, loaders.DataLoader(self.table, 7, shuffle=True)):
            evaluator, loops = Evaluator(self.model), list_loops(data, held_out=[3, 20])
            fields, labels = describe_rows(SiteData(data, 0), evaluator, 0)
            held = [int(row) for x, _ in evaluator.make_batches(SiteData(data, 0).select([3, 20]), 0) for row in x]
            self.assertEqual(({"examples": 40, "classes": 3}, [0, 1] * 20), (fields, list(array.array("f", labels))))
            self.assertEqual([list(range(40))] * 3, [sorted(loop + held) for loop in loops])
            self.assertEqual(3, len({tuple(loop) for loop in loops}))

    def test_nothing_is_held_out_of_a_sampler_or_for_an_evaluation_of_other_data(self) -> None:
        sampled = loaders.DataLoader(self.table, 7, sampler=loaders.SubsetRandomSampler(range(9)))
        for data, evaluate in ((sampled, None), ([self.arrays], None), (self.table, lambda: {"loss": 1, "examples": 5})):
            self.assertEqual({"examples": 0}, describe_rows(SiteData(data, 0), Evaluator(self.model, evaluate), 0)[0])
        self.assertTrue(run(self.model.model, self.table, lambda task: None, held_out=[3])["ignores_held_out"])

    def test_only_a_stated_limit_leaves_a_loop_empty(self) -> None:
        for options, sizes in [
            ({"batches_max": 2}, [20, 20, 20]),
            ({"steps_max": 2, "is_cut_short": True}, [20, 10, 10]),
            ({"steps_max": 5}, [40, 10, 0]),
        ]:
            self.assertEqual(sizes, [len(loop) for loop in list_loops(self.arrays, **options)])

    def test_the_loops_of_a_manual_run_start_again(self) -> None:
        first, *later = list_loops(self.arrays, steps_max=5, continues_loops=False)
        self.assertEqual([first[:10]] * 2, later)

    def test_stated_outputs_keep_the_built_in_scores_beside_an_own_metric(self) -> None:
        plain, answers = Evaluator(self.model).measure(self.table, wants_answers=True)
        both, same = Evaluator(self.model, lambda: {"extra": 7}, "logits").measure(self.table, wants_answers=True)
        self.assertEqual((plain["loss"], plain["accuracy"], answers), (both["loss"], both["accuracy"], same))
        self.assertEqual(["extra", *(each["name"] for each in plain["metrics"])], [each["name"] for each in both["metrics"]])

    def test_a_padded_batch_with_lengths_has_the_rows_of_its_labels(self) -> None:
        self.assertEqual(5, rows_of((torch.zeros(9, 5, 2), torch.zeros(5), torch.zeros(5))))


@needs("torch")
@needs_program
class UnlikeSiteTests(InFolder):
    def test_adam_learns_a_class_that_one_site_has(self) -> None:
        Path("train.py").write_text(SCRIPT)
        Path("run.conf").write_text(f"""
            name = own, threads = 1, training.automatic = true, run {{ rounds = 20, cohort = 4 }}
            data {{ source = none, centres = 4 }}
            model {{ kind = python, script = train.py }}, trainer.python = {json.dumps(sys.executable)}
        """)

        printed = command("run", "run.conf")

        # Without the class, the accuracy is at most 87.5 %.
        self.assertRegex(printed, r"accuracy 9[4-9]\.\d %.* the model of round")
        self.assertIn("validation loss 0.", printed)
