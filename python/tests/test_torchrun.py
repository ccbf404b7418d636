"""A site whose script runs as several processes under torchrun, beside the same script as one process."""

import json
import os
import socket
import subprocess
import sys
import time
import unittest
from pathlib import Path

from built_program import ROOT, InFolder, attempt, command, needs, needs_program, write_table

SCRIPT = """
import os, pathlib, time
import fedactors, torch
from torch import distributed, nn

os.environ["GLOO_SOCKET_IFNAME"] = "lo"
pathlib.Path(f"{os.getpid()}.pid").touch()
fault = fedactors.settings.get("fault")
model = nn.Sequential(nn.Linear(fedactors.features, 4), nn.Tanh(), nn.Linear(4, fedactors.classes))
if distributed.is_torchelastic_launched():
    distributed.init_process_group("gloo")
    if fault != "unwrapped":
        model = nn.parallel.DistributedDataParallel(model)

# The first optimizer imports much, which must not count as silence.
torch.optim.SGD(model.parameters()).step()

for task in fedactors.tasks(model):
    if fault in ("dies", "hangs") and distributed.get_rank() == 1 and not os.path.exists(f"struck-{task.round}"):
        pathlib.Path(f"struck-{task.round}").touch()
        if task.round == 2:
            os._exit(3) if fault == "dies" else time.sleep(600)
    optimizer = torch.optim.SGD(model.parameters(), lr=task.learning_rate)
    for x, y in task.batches():
        optimizer.zero_grad()
        task.backward(nn.functional.cross_entropy(model(x), y))
        optimizer.step()
        task.report(rows=fedactors.Sum(len(y)))
"""

# Batches of 7 rows cannot be halved, and the last of the 50 training rows leaves one rank without a row.
RUN = f"""model {{ kind = python, script = train.py }}, trainer.python = {json.dumps(sys.executable)}
data {{ source = csv, centres = 1, test-share = 0.5, csv {{ file = rows.csv, label = y }} }}
run.rounds = 3, training {{ automatic = false, batch-size = 7, epochs = 2 }}"""
LOCAL = 'trainer.torchrun = [--standalone, "--local-addr=127.0.0.1", "--nproc-per-node=2"]'


@needs_program
@needs("torch")
@unittest.skipUnless(sys.platform == "linux", "The test names Linux's loopback interface.")
class TorchrunTests(InFolder):
    def setUp(self):
        super().setUp()
        Path("train.py").write_text(SCRIPT)
        write_table("rows.csv", 100, seed=1)

    def configure(self, settings):
        Path("run.conf").write_text(f"{RUN}\n{settings}")

    def train(self, settings, folder):
        self.configure(settings)
        return json.loads(command("run", "run.conf", "--out", folder, "--json"))

    def assert_same_model(self, one, other):
        import torch

        import fedactors

        def load(folder):
            model = torch.nn.Sequential(torch.nn.Linear(2, 4), torch.nn.Tanh(), torch.nn.Linear(4, 2))
            fedactors.load(model, f"{folder}/model.safetensors")
            return model.state_dict()

        torch.testing.assert_close(load(one), load(other), atol=1e-5, rtol=0)

    def assert_no_process_is_left(self):
        def is_alive(file):
            try:
                return Path(f"/proc/{file.stem}/stat").read_text().split()[2] != "Z"
            except OSError:
                return False

        deadline = time.monotonic() + 20
        while alive := [file.stem for file in Path().glob("*.pid") if is_alive(file)]:
            self.assertLess(time.monotonic(), deadline, f"these processes still run: {alive}")
            time.sleep(0.1)

    def test_two_ranks_train_the_model_of_one_process_also_if_a_rank_dies_or_hangs(self):
        single = self.train("", "single")
        for fault in ("dies", "hangs"):
            with self.subTest(fault):
                for struck in Path().glob("struck-*"):
                    struck.unlink()
                ranks = self.train(f"{LOCAL}, model.settings.fault = {fault}, trainer.silence-max = 15s", fault)

                self.assertEqual((3, 1), (ranks["committedRounds"], ranks["failedAttempts"]))
                self.assert_same_model("single", fault)
                self.assertAlmostEqual(single["loss"], ranks["loss"], places=4)
                self.assert_no_process_is_left()

    def test_a_rank_on_another_machine_takes_its_part_of_the_rows(self):
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", 0))
            place = ["--nnodes=2", "--master-addr=127.0.0.1", f"--master-port={probe.getsockname()[1]}"]
        other = subprocess.Popen(
            [sys.executable, "-m", "torch.distributed.run", *place, "--node-rank=1", "train.py"],
            env={**os.environ, "FEDACTORS_RANKS": "1", "PYTHONPATH": str(ROOT / "python")},
        )
        self.addCleanup(other.wait)
        self.addCleanup(other.terminate)

        ranks = self.train(f"trainer.torchrun = {json.dumps([*place, '--node-rank=0'])}", "ranks")
        single = self.train("", "single")

        self.assert_same_model("single", "ranks")
        # In each of two epochs, the rank without a row repeats one, which has no weight.
        self.assertEqual([100, 102], [next(iter(run["namedMetrics"].values())) for run in (single, ranks)])
        self.assert_no_process_is_left()

    def test_ranks_that_do_not_share_their_gradients_are_refused(self):
        self.configure(f"{LOCAL}, model.settings.fault = unwrapped, run.attempts-max = 1")
        done = attempt("run", "run.conf")

        self.assertNotEqual(0, done.returncode)
        self.assertIn("ended with different weights", " ".join((done.stdout + done.stderr).split()))

    def test_a_limit_that_would_not_apply_to_the_ranks_is_refused(self):
        for name, value in (("trainer.memory-max", "1GB"), ("trainer.sandbox.installed-code", "true")):
            self.configure(f"{LOCAL}, {name} = {value}")
            self.assertRegex(" ".join(attempt("run", "run.conf").stderr.split()), f"trainer.torchrun.*{name}")
