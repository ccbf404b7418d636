"""Records in release_losses.json the losses with which `fedactors bench auto-releases` compares the present code.

Usage: release_losses.py DATA_FOLDER RELEASE=BUILT_CLONE...
A release that the file already has for a table is not run again. The pooled reference is recorded with the first one.
"""

import json
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

import pandas
import peer

FILE = Path(__file__).with_suffix(".json")
SEEDS = (1, 2, 3)


def run(clone: str, folder: Path, *arguments: str) -> str:
    program = Path(clone, "artifacts/bin/FedActors.Cli/release/FedActors.Cli.dll")
    return subprocess.run(["dotnet", program, *arguments], cwd=folder, check=True, capture_output=True, text=True).stdout


def train(task: dict[str, Any], source: Path, clone: str, seed: int) -> dict[str, Any]:
    """Uses the settings of AutoQualityBench."""
    with tempfile.TemporaryDirectory(prefix="fedactors-quality-") as name:
        folder = Path(name)
        contest = peer.Contest(folder, task | {"source": str(source), "horizon": None}, seed)
        (folder / "run.conf").write_text(
            f"model.kind = auto, training.automatic = true, partition.kind = natural, seed = {seed}\n"
            "data { source = csv, csv { file = sites.csv, label = outcome, key = site }, test-share = 0 }\n"
            f"data.regression = {json.dumps(task['loss'] != 'log loss')}\n")
        queries = json.loads(run(clone, folder, "run", "run.conf", "--out", "out", "--json"))["committedRounds"]
        run(clone, folder, "predict", "--model", "out/model.safetensors", "--data", "fresh.csv", "--to", "predictions.csv")
        return contest.score(pandas.read_csv(folder / "predictions.csv"), "pooled" not in task) | {"queries": queries}


def main(data: Path, clones: dict[str, str]) -> None:
    every = json.loads(FILE.read_text())
    for task in every:
        source = data / task["published"]
        for release in [each for each in clones if each not in task["runs"] and source.exists()]:
            scores = [train(task, source, clones[release], seed) for seed in SEEDS]
            task["runs"][release] = {
                "losses": [round(each["ours"], 6) for each in scores], "queries": [each["queries"] for each in scores]}
            if "pooled" not in task:
                task["pooled"] = [round(each["pooled"], 6) for each in scores]
            FILE.write_text("[\n" + ",\n".join(map(json.dumps, every)) + "\n]\n")


if __name__ == "__main__":
    main(Path(sys.argv[1]), dict(argument.split("=", 1) for argument in sys.argv[2:]))
