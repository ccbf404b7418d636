"""`init --model train.py`, through the built command line."""

from __future__ import annotations

import hashlib
import json
import socket
import sys
import tarfile
from pathlib import Path

from built_program import InFolder, attempt, command, needs_program

SCRIPT = """
import array, fedactors
model = {"w": array.array("f", [0.0] * fedactors.features)}
for task in fedactors.tasks(model):
    model["w"][0] += fedactors.settings["step"]
    task.count(50)
"""


@needs_program
class InitCodeTests(InFolder):
    def test_the_first_run_brings_the_packed_script_with_a_model_for_the_categories_of_all_sites(self) -> None:
        Path("train.py").write_text(SCRIPT)
        for site, kinds in (("a", "pqr"), ("b", "rst")):
            Path(f"{site}.csv").write_text("kind,y\n" + "".join(f"kind-{kinds[row % 3]},{row % 2}\n" for row in range(120)))
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        python = f"trainer.python={json.dumps(sys.executable)}"
        settings = ("run.rounds=1", "model.settings.step=1", "trainer.sandbox.kind=none", "data.csv.confirmed-copies=true",
                    python)  # fmt: skip
        printed = command("init", "--to", "fed", "--port", port, "a=a.csv", "b=b.csv", "--label", "y", "--model", "train.py",
                          *(word for setting in settings for word in ("--set", setting)))  # fmt: skip
        Path("train.py").unlink()

        command("up", "fed", "--exit-when-run-ends")

        archive = Path("fed/kits/seed-1/code.tar")
        digest = hashlib.sha256(archive.read_bytes()).hexdigest()
        with tarfile.open(archive) as code:
            self.assertEqual(["fedactors-code.json", "train.py"], code.getnames())
        for text in (digest, "for 5 features and 2 classes", "trust you with code"):
            self.assertIn(text, printed)
        self.assertIn(f"code: {digest}", command("model", "show", "fed/results/fed/model.safetensors"))

        # A run with another name gets the script that the run file names now.
        Path("better.py").write_text(SCRIPT.replace("+=", "-="))
        with open("fed/run.conf", "a") as run:
            run.write('name = second, model.script = "../better.py"\n')
        command("up", "fed", "--exit-when-run-ends")

        second = hashlib.sha256(archive.read_bytes()).hexdigest()
        self.assertNotEqual(digest, second)
        self.assertIn(f"code: {second}", command("model", "show", "fed/results/second/model.safetensors"))
        for name, warns in (("fed", True), ("second", False)):
            said = attempt("predict", "--model", f"fed/results/{name}", "--config", "fed/network.conf", "--data", "a.csv").stderr
            self.assertEqual(warns, "is not the code that trained this model" in said, said)
