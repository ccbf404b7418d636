"""The manual's lines for XGBoost, against `fedactors predict`."""

from __future__ import annotations

import csv
import os
import random
import re
import sys
from pathlib import Path
from typing import Any
from unittest import mock

from built_program import ROOT, InFolder, command, needs, needs_program

COLUMNS = {
    "zip": ["02139", "01002", "10001", "60601"],
    "branch": ["11", "12", "13.0", "14"],
    "owner": ["True", "False"],
    "ticked": ["x", ""],
    "pain": ["None", "mild", "", "Very_severe", "NA", "very severe"],
    "city": ["Genève", "Zürich", "Örebro", "Bern"],
    "applied": ["2024-03-01 10:30:00", "2024-03-01 16:30:00", "2024-03-02", "2024-03-02T04:00:00+02:00"],
    "dose [mg]": ["1.5 mg", "-999", "2.5 mg", "unknown", "0.5 mg", "7.5 mg"],
    "share": ["5%", "12.5 %", "-", "80%"],
    "births": ["0", "1", "2", ">2"],
}
RUN = """model { kind = trees, trees { count = 40, depth = 4 } }
data { source = csv, csv { file = applicants.csv, label = y, categorical = [branch], missing = ["-999"] } }"""


@needs_program
@needs("pandas", "xgboost")
class XGBoostExportTests(InFolder):
    def test_the_lines_of_the_manual_give_the_probabilities_of_predict_and_never_guess(self) -> None:
        import numpy
        import pandas

        self.export()
        page = (ROOT / "docs" / "reference" / "boosted-trees.md").read_text(encoding="utf-8")
        lines = re.findall(r"```python\n(.*?)```", page, re.S)[0]
        printed: list[Any] = []
        names: dict[str, Any] = {"print": printed.append}
        with mock.patch.object(sys, "path", [os.getcwd(), *sys.path]):
            exec(lines, names)

        model, matrix = names["model"], names["matrix"]
        self.assertEqual(len(COLUMNS), len(model.get_score()))
        numpy.testing.assert_allclose(printed[0], pandas.read_csv("predicted.csv")["P(yes)"], atol=1e-4)
        frame = pandas.read_csv("applicants.csv", dtype={"zip": str}, keep_default_na=False)
        numpy.testing.assert_array_equal(printed[0], model.predict(matrix(model, frame.rename(columns=str.upper))))
        self.assertWarnsRegex(UserWarning, "Basel", matrix, model, frame.assign(city="Basel"))
        self.assertRaisesRegex(ValueError, "01/02/2024", matrix, model, frame.assign(applied="01/02/2024"))
        self.assertRaisesRegex(ValueError, "1,234", matrix, model, frame.assign(share="1,234"))
        self.assertRaisesRegex(ValueError, 'column "zip"', matrix, model, frame.drop(columns="zip"))

    def export(self) -> None:
        draw = random.Random(1)
        with open("applicants.csv", "w", newline="", encoding="utf-8") as file:
            writer = csv.writer(file)
            writer.writerow([*COLUMNS, "y"])
            for _ in range(800):
                cells = [draw.choice(list(enumerate(values))) for values in COLUMNS.values()]
                writer.writerow([*(cell for _, cell in cells), "yes" if sum(place % 2 for place, _ in cells) > 5 else "no"])
        Path("run.conf").write_text(RUN)
        command("run", "run.conf", "--out", "out")
        command("model", "export", "--model", "out/model.safetensors", "--to", "model.json")
        command("predict", "--model", "out/model.safetensors", "--data", "applicants.csv", "--to", "predicted.csv")
