"""Each site's comparison with its own model, against scikit-learn and XGBoost on the same rows."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from built_program import InFolder, command, needs, needs_program

# The time column makes each site's last rows its test rows.
RUN = """partition.kind = natural
data { source = csv, centres = 3, time-column = day, ignored = [day], test-share = 0.875 }
data.csv { file = all.csv, key = site, label = y }"""
ROWS = {"large": 8000, "other": 1600, "small": 400}


@needs_program
@needs("pandas", "sklearn", "xgboost")
class OwnModelTests(InFolder):
    def test_a_linear_model_is_as_good_as_scikit_learns_whatever_the_run_sets(self) -> None:
        from sklearn.linear_model import LogisticRegression

        found = self.check("model.kind = softmax, training.automatic = true", LogisticRegression(), 1.03)
        idle = self.compare("model.kind = softmax, run.rounds = 1, training { steps-max = 1, learning-rate = 1e-6 }", "idle")

        self.assertIn("The global model predicts this site's rows better", found["small"]["method"])
        self.assertIn("own model predicts its rows better", found["other"]["method"])
        self.assertEqual(found["large"]["statistics"]["brierOwn"], idle["large"]["statistics"]["brierOwn"])

    def test_a_dense_network_is_as_good_as_scikit_learns(self) -> None:
        from sklearn.neural_network import MLPClassifier

        reference = MLPClassifier((200, 200), early_stopping=True, validation_fraction=0.2, random_state=1)
        self.check("model.kind = mlp, run.rounds = 1", reference, 1.05)

    def test_trees_are_as_good_as_xgboosts(self) -> None:
        from sklearn.model_selection import GridSearchCV
        from xgboost import XGBClassifier

        trees = XGBClassifier(learning_rate=0.1, n_jobs=1)
        reference = GridSearchCV(trees, {"n_estimators": [10, 20, 40]}, scoring="neg_log_loss", cv=3)
        # With run.best-by the saved model is the tested one. Otherwise it is a refit, which has learnt the test rows.
        saved = self.check("model { kind = trees, trees.count = 3 }, run.best-by = loss", reference, 1.05)
        refitted = self.compare("model { kind = trees, trees.count = 3 }", "refitted")

        for site in ROWS:
            before, after = saved[site]["statistics"], refitted[site]["statistics"]
            self.assertEqual(before["rows"], after["rows"])
            self.assertAlmostEqual(before["brierFederated"], after["brierFederated"], 5)
            self.assertAlmostEqual(before["brierOwn"], after["brierOwn"], delta=0.05 * before["brierOwn"])

    def setUp(self) -> None:
        import numpy
        import pandas

        super().setUp()
        random = numpy.random.default_rng(1)
        self.table = pandas.DataFrame([(site, day) for site in ROWS for day in range(ROWS[site])], columns=["site", "day"])
        self.x = random.normal(size=(len(self.table), 12)).round(3)
        # At one site, the first column has the opposite effect.
        log_odds = 0.5 * self.x[:, 1:8].sum(1) + self.x[:, 0] * numpy.where(self.table.site == "other", -1, 1) - 1
        self.y = random.logistic(size=len(log_odds)) < log_odds
        columns = pandas.DataFrame(50 + 10 * self.x).add_prefix("x").round(2)
        self.table.join(columns).assign(y=numpy.where(self.y, "yes", "no")).to_csv("all.csv", index=False)

    def compare(self, settings: str, folder: str) -> dict[str, Any]:
        Path("run.conf").write_text(f"{RUN}\n{settings}")
        summary = json.loads(command("run", "run.conf", "--out", folder, "--json"))
        return {each["site"]: each for each in summary["comparisons"]}

    def check(self, settings: str, reference: Any, ratio_max: float) -> dict[str, Any]:
        import pandas
        from sklearn.metrics import brier_score_loss, roc_auc_score

        found = self.compare(settings, "out")
        command("predict", "--model", "out/model.safetensors", "--data", "all.csv", "--to", "predicted.csv")
        federated = pandas.read_csv("predicted.csv")["P(yes)"]
        ratios = []
        for site, rows in ROWS.items():
            own = self.table.index[self.table.site == site]
            train, test, figures = own[:rows // 8], own[rows // 8:], found[site]["statistics"]
            alone = reference.fit(self.x[train], self.y[train]).predict_proba(self.x[test])[:, 1]
            ratios.append(figures["brierOwn"] / brier_score_loss(self.y[test], alone))
            self.assertEqual(len(test), figures["rows"])
            self.assertAlmostEqual(brier_score_loss(self.y[test], federated[test]), figures["brierFederated"], 5)
            self.assertAlmostEqual(roc_auc_score(self.y[test], federated[test]), figures["aucFederated"], 3)
        # A much better own model would have seen test rows.
        self.assertTrue(0.85 < sum(ratios) / len(ratios) < ratio_max, ratios)
        return found
