"""Named metrics through the product: in one process, in the simulator, and under masks on a cluster."""

import csv
import json
import math
import sys
from pathlib import Path

from built_program import InFolder, attempt, command, needs_program

# After r rounds the one weight is r. Site s has 10 * (s + 1) test tokens, each with the loss (s + 1) * loss(r).
SCRIPT = """
import array, fedactors
model = {"w": array.array("f", [0])}
def site(centre):
    return fedactors.settings.get("site", centre)
def evaluate(batches):
    number, at = site(batches.centre) + 1, round(model["w"][0])
    if fedactors.settings.get("fails"):
        raise ValueError("a secret row")
    loss = number * (0.25 + abs(at - 2) / 4)
    return {"perplexity": fedactors.Perplexity(loss, 10 * number), "größe, [mm]": fedactors.Mean(-at, 7), "bad": BAD}
BAD = fedactors.Mean(float(fedactors.settings.get("bad", 0)), 7)
for task in fedactors.tasks(model, data=([[0.0]] * 8, [0] * 8), evaluate=evaluate):
    model["w"][0] += 1
    task.report(tokens=fedactors.Sum(100), round=task.round)
"""
SHARED = f'model {{ kind = python, script = "{{}}" }}\ndata.source = none\ntrainer.python = "{sys.executable}"\n'
# The weight counts the rounds only if the server takes the plain mean.
MANUAL = "training.automatic = false\n"
MASKS = "aggregation.encryption = secagg-plus, training.clip-norm = 2\n"


def perplexity(number, sites=(1, 2, 3, 4)):
    return math.exp(sum(site * site for site in sites) / sum(sites) * (0.25 + abs(number - 2) / 4))


@needs_program
class NamedMetricsTests(InFolder):
    def setUp(self):
        super().setUp()
        Path("train.py").write_text(SCRIPT, "utf-8")
        self.shared = SHARED.replace("{}", str(Path("train.py").resolve()))
        run = "name = t, data.centres = 4, threads = 1, run { rounds = 4, cohort = 4 }"
        Path("run.conf").write_text(f"{self.shared}{MANUAL}{run}\n")

    def test_metrics_are_pooled_by_their_counts_and_choose_the_best_model(self):
        best = ("--set", "run.best-by=perplexity", "--set", "run.patience=1")
        summary = json.loads(command("run", "run.conf", "--out", "out", "--report", "report", "--json", *best))
        self.assertEqual((summary["best"]["by"], summary["best"]["round"], summary["committedRounds"]), ("perplexity", 2, 3))
        self.assertAlmostEqual(summary["namedMetrics"]["perplexity"], perplexity(2))
        self.assertEqual(summary["namedMetricCounts"]["perplexity"], 100)
        with open("report/rounds.csv", encoding="utf-8") as file:
            rows = list(csv.DictReader(file))
        for number, row in enumerate(rows, 1):
            self.assertAlmostEqual(float(row["perplexity"]), perplexity(number))
            found = [float(row[name]) for name in ("größe, [mm]", "train_tokens", "train_round")]
            self.assertEqual(found, [-number, 400, number])

    def test_an_own_name_needs_a_direction_and_can_have_a_target(self):
        by = ("simulate", "run.conf", "--set", 'run.best-by="größe, [mm]"')
        refused = attempt(*by)
        self.assertIn("run.best-direction = max or min", refused.stderr)
        Path("run.conf").write_text(Path("run.conf").read_text() + MASKS)
        summary = json.loads(command(*by, "--set", "run.best-direction=min", "--set", "run.target=-3", "--json"))
        self.assertEqual((summary["endReason"], summary["best"]["round"]), ("target-reached", 3))
        self.assertEqual(summary["namedMetrics"]["train_tokens"], 400)

    def test_a_missing_metric_and_one_that_is_no_number_are_each_told_once(self):
        missing = command("run", "run.conf", "--out", "missing", "--set", "run.best-by=dice")
        self.assertEqual(missing.count("run.best-by = dice has nothing to compare: the evaluation returns only perplexity"), 1)
        bad = command("run", "run.conf", "--out", "bad", "--set", "model.settings.bad=nan")
        self.assertEqual(bad.count('"bad" of evaluate is not a finite number'), 1)
        self.assertNotIn("NaN", bad)

    def test_one_problem_hides_no_other_and_a_metric_of_some_sites_says_so(self):
        odd = '[{"dice": 0.5, "auc": "high"}, {"dice": float("nan")}, {"dice": 0.5, "iou": 0.1}, {"dice": 0.5}][number - 1]'
        Path("train.py").write_text(SCRIPT.replace('"bad": BAD}', f'"num_examples": 9, **{odd}}}'), "utf-8")
        said = command("run", "run.conf", "--out", "odd", "--set", "run.best-by=nope", "--set", "run.best-direction=max")
        for cause in (
            '"auc" of evaluate is a str',
            '"dice" of evaluate is not a finite',
            '"iou" is reported by only 1 of 4',
            "nope has",
        ):
            self.assertIn(cause, said)

    def test_a_seed_sees_the_totals_of_masked_sites_round_by_round(self):
        Path("first.conf").write_text(self.shared)
        command("model", "first", "first.conf", "--to", "first.safetensors")
        Path("seed.conf").write_text(
            f"name = t, model {{ kind = python, from = first.safetensors }}, data {{ source = none, centres = 5 }}\n{MASKS}"
            f"{MANUAL}run {{ rounds = 3, cohort = 5, members-min = 5, uploads-min = 3 }}\n"
        )
        nodes = {f"site{number}": f"{self.shared}trainer.settings.site = {number}" for number in range(4)}
        policy = 'node.policy { runs = ["*"], metrics = [examples, test-loss] }'
        nodes["broken"] = f"{self.shared}trainer.settings.fails = true\n{policy}"
        self.start_cluster("seed.conf", nodes)
        self.wait_for("seed.log", "summed with secure aggregation")

        rounds = json.loads(command("rounds", "--kit", "olga", "--json"))["rounds"]
        for number, row in enumerate(rounds, 1):
            self.assertAlmostEqual(row["namedMetrics"]["perplexity"], perplexity(number))
            self.assertEqual((row["accepted"], row["namedMetrics"]["train_tokens"]), (5, 400))
        self.assertEqual(len(rounds), 3)
        self.assertIn("on the test data of 4 sites, the model of round 3", command("status", "--kit", "olga"))
        self.assertNotIn("perplexity", json.dumps(json.loads(command("centres", "--kit", "olga", "--json"))["rows"]))
        self.assertEqual(Path("broken.log").read_text().count("a secret row"), 1)
        self.assertNotIn("a secret row", Path("seed.log").read_text())
        self.assertIn("perplexity", command("site", "log", "--kit", "site0"))
        self.assertNotIn("tokens", command("site", "log", "--kit", "broken"))
