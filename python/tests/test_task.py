"""One task in this process: batches, weights, steps and state, against plain PyTorch."""

import copy
import importlib.util
import itertools
import random
import sys
import tempfile
import unittest
from unittest import mock

from fedactors import _state, _steps
from fedactors._batches import SiteData, rows_of
from fedactors._errors import ShareableError
from fedactors._leftovers import Leftovers
from fedactors._pipe import Incoming
from fedactors._serve import TRIAL_TASK
from fedactors._task import Task
from fedactors.models import TorchModel

HAS_TORCH = importlib.util.find_spec("torch") is not None
if HAS_TORCH:
    import torch
    from torch import nn
    from torch.nn.functional import cross_entropy
    from torch.utils import data as loaders


def rows(count):
    x = torch.randn(count, 4, generator=torch.Generator().manual_seed(count))
    return x, (x[:, 0] > 0).long()


def run(model, data, body, **options):
    """Runs `body(task)` as one task and returns the response."""
    trained = TorchModel(model)
    task = Task(trained, {**TRIAL_TASK, **options}, SiteData(data, 0), {}, None)
    try:
        task._begin(Incoming.of(b"".join(bytes(piece) for piece in trained.save().pieces)))
        body(task)
        return task._end()[0]
    finally:
        _steps.observe(None)


def train(model, optimizer, batches, backward=lambda loss: loss.backward(), after=lambda: None):
    for x, y in batches:
        optimizer.zero_grad()
        backward(cross_entropy(model(x), y))
        optimizer.step()
        after()


@unittest.skipUnless(HAS_TORCH, "PyTorch is not installed")
class BatchTests(unittest.TestCase):
    def test_the_weight_is_what_one_pass_gives(self):
        class Stream(loaders.IterableDataset):
            def __iter__(self):
                return ({"id": row} for row in range(23))

        table = loaders.TensorDataset(torch.arange(45), torch.zeros(45))
        dicts = [{"id": row, "more": {"text": "a", "x": torch.zeros(3)}} for row in range(45)]
        for name, data in {
            "subset": loaders.Subset(table, range(7)),
            "sampler": loaders.DataLoader(table, 10, sampler=loaders.SubsetRandomSampler(range(12))),
            "with replacement": loaders.DataLoader(table, 10, sampler=loaders.WeightedRandomSampler([1] * 45, 70)),
            "drop_last": loaders.DataLoader(table, 10, drop_last=True),
            "batch sampler": loaders.DataLoader(table, batch_sampler=[[0, 1, 2], [7]]),
            "stream": loaders.DataLoader(Stream(), 10),
            "dicts": loaders.DataLoader(dicts, 10),
            "dict of arrays": {"id": torch.arange(31), "pair": (torch.zeros(31, 2), list(range(31)))},
            "three arrays": (torch.arange(9), torch.zeros(9), torch.zeros(9, 5)),
            "generator": lambda centre: ((torch.arange(size), torch.zeros(size)) for size in (5, 2)),
        }.items():
            with self.subTest(name):
                seen = []

                def body(task, seen=seen):
                    seen.extend(len(batch["id"] if isinstance(batch, dict) else batch[0]) for batch in task.batches())

                weight = run(nn.Linear(1, 1), data, body, epochs=2)["examples"]
                self.assertEqual(2 * weight, sum(seen))
                if name not in ("stream", "generator"):
                    self.assertEqual(weight, run(nn.Linear(1, 1), data, lambda task: None)["examples"])

    def test_rows_are_counted_in_any_structure(self):
        image, z = torch.zeros(3, 8, 8), torch.zeros
        for batch in [
            {"input_ids": z(5, 7), "labels": z(5, 7), "scale": z(()), "names": list("abcde")},
            ((z(5, 2), z(5, 3)), z(5)),
            ([z(5, 3, 8, 8), z(5, 3, 8, 8)], z(5)),
            ((image,) * 5, ({"boxes": z(2, 4)},) * 5),
            (z(9, 5), z(5)),
        ]:
            self.assertEqual(5, rows_of(batch))
        self.assertIsNone(rows_of({"a": z(2), "b": z(3)}))

    def test_a_batch_of_one_row_is_skipped_only_if_batch_normalisation_would_fail(self):
        wide = nn.Sequential(nn.Unflatten(1, (2, 2)), nn.BatchNorm1d(2), nn.Flatten())
        for model, used in [(nn.BatchNorm1d(4), 20), (wide, 21), (nn.Linear(4, 2), 21)]:
            optimizer = torch.optim.SGD(model.parameters(), lr=0.1)
            answer = run(model, rows(21), lambda task, m=model, o=optimizer: train(m, o, task.batches()))
            self.assertEqual((used, -(-used // 10)), (answer["examples"], answer["steps"]))


@unittest.skipUnless(HAS_TORCH, "PyTorch is not installed")
class StepTests(unittest.TestCase):
    def setUp(self):
        torch.manual_seed(0)
        self.model, (self.x, self.y) = nn.Linear(4, 2), rows(40)
        self.batches = list(zip(self.x.split(10), self.y.split(10)))

    def test_an_accumulated_loss_is_reported_whole_with_an_optimizer_written_by_hand(self):
        def body(task):
            for _ in range(2):
                self.model.zero_grad()
                for x, y in self.batches:
                    task.backward(cross_entropy(self.model(x), y) / 4)

        answer = run(self.model, self.batches, body)
        self.assertEqual(2, answer["steps"])
        self.assertAlmostEqual(cross_entropy(self.model(self.x), self.y).item(), answer["loss"], places=6)

    def test_steps_that_the_formula_does_not_describe_are_refused(self):
        parameters = list(self.model.parameters())
        moving, slowing = torch.optim.SGD(parameters, lr=0.1, momentum=0.5), torch.optim.SGD(parameters, lr=0.1)
        train(self.model, moving, self.batches)
        for optimizer, momentum, reason in [
            (torch.optim.Adam(parameters), 0, "another optimizer"),
            (torch.optim.SGD(parameters, lr=0.1, momentum=0.9), 0, "a momentum other than"),
            (moving, 0.5, "momentum from an earlier round"),
            (slowing, 0, "a learning rate that changes"),
        ]:

            def body(task, optimizer=optimizer):
                train(self.model, optimizer, self.batches, after=lambda: slowing.param_groups[0].update(lr=0.01 * task.seed))
                slowing.param_groups[0]["lr"] = 0.1

            with self.subTest(reason), self.assertRaisesRegex(ShareableError, reason):
                run(self.model, self.batches, body, strategy="fednova", momentum=momentum)

    def test_single_batches_are_not_drawn_from_data_in_a_fixed_order(self):
        def body(task):
            train(self.model, torch.optim.SGD(self.model.parameters(), lr=0.1), task.batches())

        with self.assertRaisesRegex(ShareableError, "shuffle=True"):
            run(self.model, self.batches, body, gradient_only=True, steps_max=1)

    @unittest.skipUnless(importlib.util.find_spec("accelerate"), "transformers and accelerate are not installed")
    def test_the_trainer_of_hugging_face_gets_the_proximal_term_once_in_each_step(self):
        import transformers

        class Net(nn.Linear):
            anchor = None

            def forward(self, x, labels):
                term = 0 if self.anchor is None else sum(((p - a) ** 2).sum() for p, a in zip(self.parameters(), self.anchor))
                return {"loss": cross_entropy(super().forward(x), labels) + 2.0 / 2 * term}

        def fit(model):
            with tempfile.TemporaryDirectory() as folder:
                arguments = transformers.TrainingArguments(
                    folder, per_device_train_batch_size=5, gradient_accumulation_steps=2, num_train_epochs=1, learning_rate=0.1,
                    max_grad_norm=0.3, save_strategy="no", report_to=[], disable_tqdm=True, use_cpu=True,
                )  # fmt: skip
                examples = [{"x": x, "labels": y} for x, y in zip(self.x, self.y)]
                trainer = transformers.Trainer(model, arguments, train_dataset=examples)
                trainer.remove_callback(transformers.PrinterCallback)
                trainer.train()

        model = Net(4, 2)
        by_hand, plain = copy.deepcopy(model), copy.deepcopy(model)
        by_hand.anchor = [parameter.detach().clone() for parameter in model.parameters()]
        fit(by_hand)
        fit(plain)

        answer = run(model, None, lambda task: (fit(model), task.count(40)), proximal=2.0)

        self.assertEqual((40, 4), (answer["examples"], answer["steps"]))
        self.assertLess((model.weight - by_hand.weight).abs().max(), 1e-6)
        self.assertGreater((model.weight - plain.weight).abs().max(), 1e-3)

    def test_an_optimizer_in_the_state_trains_the_model_of_another_process(self):
        optimizer = torch.optim.Adam(self.model.parameters())
        train(self.model, optimizer, self.batches)
        other = copy.deepcopy(self.model)

        loaded = _state.load(_state.dump({"optimizer": optimizer}, self.model), other)["optimizer"]
        train(self.model, optimizer, self.batches)
        train(other, loaded, self.batches)

        self.assertTrue(torch.equal(self.model.weight, other.weight))

    def test_what_a_task_leaves_in_the_script_is_noticed(self):
        def leaves(made, change):
            model = nn.Sequential(nn.Linear(4, 2), nn.BatchNorm1d(2))
            kept = made(model)
            with mock.patch("fedactors._leftovers.script_frames", return_value=[sys._getframe()]):
                with mock.patch("fedactors._leftovers.script_modules", return_value=[]):
                    leftovers = Leftovers([tensor for _, tensor in TorchModel(model).tensors])
            change(model, kept)
            return leftovers.exist()

        def step(model, optimizer):
            train(model, optimizer or torch.optim.Adam(model.parameters()), self.batches)

        self.assertFalse(leaves(lambda model: None, step))
        self.assertTrue(leaves(lambda model: torch.optim.Adam(model.parameters()), step))
        self.assertTrue(leaves(lambda model: torch.Generator(), lambda model, draw: torch.rand(1, generator=draw)))
        self.assertTrue(leaves(lambda model: {"a": [random.Random(1)]}, lambda model, draws: draws["a"][0].random()))
        self.assertTrue(leaves(lambda model: itertools.count(), lambda model, numbers: next(numbers)))
