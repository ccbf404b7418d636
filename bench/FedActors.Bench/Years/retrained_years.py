"""Measures `fedactors bench years-models`. Prints its rows as JSON, and each month's outcome on standard error."""

import argparse
import csv
import json
import math
import random
import sys
import tempfile
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from hospital import DAMAGES, Hospital, draw_patient, write_rows
from invited_sites import OPERATOR, Federation, wait_until

FRESH_ROWS = 20_000
ARRIVAL, DEPARTURE = 3, 5


@dataclass
class Totals:
    sound: int = 0
    damaged: int = 0
    comparisons: int = 0
    not_accepted: list[str] = field(default_factory=list)
    accepted_damage: list[str] = field(default_factory=list)
    wrong_signs: list[str] = field(default_factory=list)

    def list_figures(self) -> list[dict[str, Any]]:
        def count(what: str, found: list[str], whole: int) -> dict[str, Any]:
            return {"what": what, "value": len(found), "unit": "months", "atMost": 0, "note": "; ".join([f"of {whole}", *found])}

        wrong = 100 * len(self.wrong_signs) / max(1, self.comparisons)
        return [
            count("sound months that were not accepted", self.not_accepted, self.sound),
            count("damaged months that were accepted", self.accepted_damage, self.damaged),
            {"what": "clear verdicts with the opposite sign on fresh rows", "value": wrong, "unit": "%", "atMost": 5,
             "note": "; ".join([f"of {self.comparisons} comparisons", *self.wrong_signs])},
        ]


class Year:
    """Even years have keys. A site arrives, another is revoked, and two exports are damaged."""

    def __init__(self, number: int, cluster: Federation, totals: Totals) -> None:
        self.number, self.cluster, self.totals = number, cluster, totals
        self.draws, self.has_key = random.Random(number), number % 2 == 0
        sizes = {"north": (600, 40), "south": (500, 40), "west": (400, 40), "island": (150, 3)}
        self.sites = [Hospital(name, *size, self.has_key, self.draws) for name, size in sizes.items()]
        fresh = [draw_patient(self.draws) for _ in range(FRESH_ROWS)]
        self.risks = [risk for _, risk in fresh]
        write_rows(cluster.folder / "fresh.csv", [row for row, _ in fresh])

    def play(self, months: int, model: str) -> None:
        damages = {4: DAMAGES[(2 * self.number) % len(DAMAGES)], 9: DAMAGES[(2 * self.number + 1) % len(DAMAGES)]}
        self.cluster.found()
        self.join(self.sites, month=1)
        self.cluster.run("start", "--set", "name=base", "--label", "readmitted", "--model", model, "--wait", *OPERATOR)
        for month in range(2, months + 1):
            for site in self.sites:
                site.export(self.cluster.folder, month, damages.get(month) if site.name == "south" else None)
            self.change_members(month)
            self.retrain(month, damages.get(month))

    def join(self, sites: list[Hospital], month: int) -> None:
        for site in sites:
            site.export(self.cluster.folder, month)
        key = ["--set", "data.table.stay.role=row-key"] if self.has_key else []
        self.cluster.invite([site.name for site in sites], ["--consent", *key])

    def change_members(self, month: int) -> None:
        if month == ARRIVAL:
            self.sites.append(Hospital("east", 500, 40, self.has_key, self.draws))
            self.join(self.sites[-1:], month)
        if month == DEPARTURE:
            self.cluster.run("revoke", "west", "--ca", "first/ca", *OPERATOR)
            self.cluster.end("west")
            self.sites = [site for site in self.sites if site.name != "west"]

    def retrain(self, month: int, damage: str | None) -> None:
        name = f"year {self.number}, month {month}" + (f" ({damage})" if damage else "")
        ended = self.cluster.run("retrain", "base", "--to", "deployed", "--json", *OPERATOR, check=False)
        answer = json.loads(ended.stdout or "{}")
        verdict = answer.get("verdict") or {}
        print(f"{name}: exit code {ended.returncode}. {verdict or ended.stderr.strip()}", file=sys.stderr, flush=True)
        if damage:
            self.totals.damaged += 1
            self.totals.accepted_damage += [name] if ended.returncode == 0 else []
            return
        self.totals.sound += 1
        self.totals.not_accepted += [name] if ended.returncode != 0 else []
        if loss := verdict.get("loss"):
            sign = (loss["lower"] > 0) - (loss["upper"] < 0)
            self.check_sign(name, sign, "island", answer["run"], answer["predecessor"], "global")
            for site in self.sites:
                self.check_site(f"{name}, {site.name}", site.name, answer["run"])

    def locate_models(self, site: str, run: str) -> Path:
        folder = self.cluster.folder / "first" / "kits" / site / "state" / "models" / run
        wait_until(f"{site} has a model of {run}", (folder / "model.safetensors").exists)
        return folder

    def check_site(self, name: str, site: str, run: str) -> None:
        result = json.loads((self.locate_models(site, run) / "result.json").read_text(encoding="utf-8"))["result"]
        earlier = result["assessment"].get("earlier") or {}
        if earlier.get("shouldSwitch") is not None:
            is_better = "Switch to the recommended model" in result["method"]
            self.check_sign(name, (not earlier["shouldSwitch"]) - is_better, site, run, earlier["run"], "model")

    def check_sign(self, name: str, sign: int, site: str, run: str, earlier: str, kind: str) -> None:
        """The sign is 1 if the new model was called clearly worse, and -1 if clearly better."""
        self.totals.comparisons += 1
        if sign == 0:
            return
        new, old = (self.measure(self.locate_models(site, each) / f"{kind}.safetensors") for each in (run, earlier))
        self.totals.wrong_signs += [name] if sign * (new - old) < 0 else []

    def measure(self, model: Path) -> float:
        """Returns the expected log loss on the fresh rows."""
        self.cluster.run("predict", "--model", str(model), "--data", "fresh.csv", "--to", "predictions.csv")
        path = self.cluster.folder / "predictions.csv"
        with path.open(encoding="utf-8-sig") as file:
            predicted = [min(max(float(row["P(yes)"]), 1e-9), 1 - 1e-9) for row in csv.DictReader(file)]
        path.unlink()
        pairs = zip(self.risks, predicted, strict=True)
        return -sum(risk * math.log(share) + (1 - risk) * math.log(1 - share) for risk, share in pairs) / FRESH_ROWS


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path)
    parser.add_argument("--years", type=int, nargs="+", default=[1, 2, 3, 4])
    parser.add_argument("--months", type=int, default=12)
    parser.add_argument("--model", default="auto")
    arguments, totals = parser.parse_args(), Totals()
    for number in arguments.years:
        with tempfile.TemporaryDirectory(prefix="fedactors-year-") as folder:
            cluster = Federation(["dotnet", str(arguments.build.resolve())], Path(folder))
            try:
                Year(number, cluster, totals).play(arguments.months, arguments.model)
            finally:
                cluster.close()
    print(json.dumps([totals.list_figures()]))


if __name__ == "__main__":
    main()
