"""fedactors check, through the built command line."""

from __future__ import annotations

import os
from pathlib import Path
from unittest import mock

from built_program import PROGRAM, InFolder, command, needs, needs_program, write_table

import fedactors

SCRIPT = "data { source = none, centres = 1 }, model { kind = python, script = train.py }\n"
ARRAYS = """
import array, time, fedactors
model = {"w": array.array("f", [0, 0]), "idle": array.array("f", [0])}
for task in fedactors.tasks(model, data=([[1.0]] * 4000, [0] * 4000)):
    for x, y in task.batches():
        %s
"""
NETWORK = """
import torch, fedactors
model = torch.nn.Sequential(torch.nn.Linear(3, 5), torch.nn.BatchNorm1d(5), torch.nn.Linear(5, 2))
model[0].requires_grad_(False)
x = torch.randn(40, 3)
data = (x, (x[:, 0] > 0).long())
evaluate = lambda batches: {"dice": fedactors.Mean(fedactors.settings["dice"], 40)}
for task in fedactors.tasks(model, data=data, test=data, evaluate=evaluate):
    optimizer = torch.optim.SGD(model.parameters(), lr=task.learning_rate)
    for x, y in task.batches():
        optimizer.zero_grad()
        task.backward(torch.nn.functional.cross_entropy(model(x), y))
        optimizer.step()
"""


def leaving(report: dict) -> dict:
    return {(metric["of"], metric["name"]): metric["leaves"] for metric in report["metrics"]}


@needs_program
@mock.patch.dict(os.environ, FEDACTORS_PROGRAM=str(PROGRAM))
class CheckTests(InFolder):
    def check_arrays(self, step: str, settings: str = "") -> dict:
        Path("train.py").write_text(ARRAYS % step)
        Path("run.conf").write_text(SCRIPT + settings)
        return fedactors.check("run.conf", seconds=0.3)

    @needs("torch")
    def test_a_node_is_told_the_roles_of_its_tensors_and_what_its_policy_lets_leave(self) -> None:
        Path("train.py").write_text(NETWORK)
        policy = 'policy { runs = ["*"], cohort-min = 5, settings = [dice], metrics = [examples, named-metrics] }'
        Path("node.conf").write_text(SCRIPT + f'node {{ seeds = ["https://localhost:1"], {policy} }}')
        Path("run.conf").write_text(SCRIPT + "model.settings.dice = 0.25, training.epochs = 2, run.deadline = 1 h")
        report = fedactors.check("node.conf", run="run.conf")

        roles: dict = {}
        for tensor in report["tensors"]:
            roles[tensor["role"], tensor["travels"]] = roles.get((tensor["role"], tensor["travels"]), 0) + tensor["values"]
        self.assertEqual({("parameter", True): 22, ("buffer", True): 10, ("frozen", False): 20, ("kept", False): 1}, roles)
        self.assertEqual(
            (40, 128, 128, 3600), tuple(report[k] for k in ("examples", "uploadBytes", "downloadBytes", "deadlineSeconds"))
        )
        sent = {("training", "examples"): "clear", ("test", "dice"): "clear"}
        self.assertEqual({**sent, ("training", "steps"): "no", ("training", "loss"): "no"}, leaving(report))
        self.assertEqual(0.25, report["metrics"][-1]["value"])
        of_policy, of_masks = report["problems"]
        self.assertIn("cohort-min", of_policy)
        self.assertIn("unmasked-updates", of_masks)
        self.assertEqual(["node.conf", "run.conf", "train.py"], sorted(os.listdir()))

    def test_a_slow_task_is_stopped_early_and_held_against_the_deadline(self) -> None:
        report = self.check_arrays("time.sleep(0.05); model['w'][0] += 0.001", "training.epochs = 10")
        self.assertTrue(report["isEstimated"])
        self.assertGreaterEqual(report["roundSeconds"], 10 * 400 * 0.05)
        self.assertRegex(report["problems"][0], "run.deadline is")
        self.assertRegex(" ".join(report["warnings"]), "no test examples.*has not changed them: idle")

    def test_a_script_that_fails_or_learns_nothing_or_too_much_is_a_problem(self) -> None:
        for step, words in (
            ("pass", "did not change any tensor"),
            ("1 / 0", "ZeroDivisionError"),
            ("model['w'][1] = 5e12", "w changed by"),
        ):
            with self.subTest(step):
                self.assertIn(words, " ".join(self.check_arrays(step)["problems"]))

    def test_a_large_value_is_a_problem_only_under_a_stated_limit(self) -> None:
        step = "model['w'][1] = 5000"
        self.assertEqual([], self.check_arrays(step)["problems"])
        self.assertIn("run.update-value-max (1000)", self.check_arrays(step, "run.update-value-max = 1000")["problems"][0])

    def test_a_table_is_checked_with_the_model_and_masks_of_the_run(self) -> None:
        write_table("rows.csv", 200, seed=1)
        Path("node.conf").write_text(
            'data { source = csv, csv { file = rows.csv, label = y } }, node.seeds = ["https://localhost:1"]'
        )
        Path("run.conf").write_text(
            "data.source = declared, model { kind = mlp, hidden = [7] }, aggregation.encryption = secagg-plus\n"
            "training.clip-norm = 0.001, run { cohort = 4, uploads-min = 3 }"
        )
        text = command("check", "node.conf", "--run", "run.conf")
        self.assertRegex(
            text, f"(?s)4 tensors, {2 * 7 + 7 + 7 * 2 + 2} values, sent.*initial model, sent masked: loss.*clipped to 0.001"
        )
        with self.assertRaisesRegex(fedactors.FedActorsError, "check node.conf --run run.conf"):
            fedactors.check("run.conf")
