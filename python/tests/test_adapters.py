"""The Flower and NVFlare adapters, through the built command line."""

from __future__ import annotations

import inspect
import json
import os
import sys
from pathlib import Path
from unittest import mock

from built_program import PROGRAM, InFolder, attempt, command, needs, needs_program

import fedactors

PYTHON = f"trainer.python = {json.dumps(sys.executable)}"
NVFLARE = "model { kind = nvflare, script = client.py, class = model.first }"

# Site s adds s to the model, which starts at 0, and reports s as a test metric.
SCRIPT = """
import atexit, pathlib, time
import nvflare.client as flare
flare.init()
site = int(flare.get_site_name()[-1])
meta = {"NUM_STEPS_CURRENT_ROUND": %s[site - 1]}
while flare.is_running():
    w = flare.receive().params["numpy_key"]
    if flare.is_evaluate():
        flare.send(flare.FLModel(metrics={"site": site, "w": w[0]}, meta=meta))
    else:
        flare.send(flare.FLModel(params={"numpy_key": w + site}, meta=meta))
"""
# The pause exceeds the second that a process gets after its pipe is closed.
SAVE = """
assert flare.receive() is None and not flare.is_running()
time.sleep(1.2)
atexit.register(pathlib.Path(f"saved-{site}").write_text, f"{w[0]:.5f}")
"""
APP = """
import numpy
from flwr.client import NumPyClient

class Client(NumPyClient):
    def __init__(self, site):
        self.site, self.weight = site, %s[site - 1]

    def get_parameters(self, config):
        return [numpy.zeros(1)]

    def fit(self, arrays, config):
        return [arrays[0] + self.site], self.weight, {}

    def evaluate(self, arrays, config):
        return 0.0, self.weight, {"site": self.site if self.weight else float("nan"), "w": float(arrays[0][0])}

def client(context):
    return Client(context.node_config["partition-id"] + 1).to_client()
"""
MESSAGE_APP = """
import numpy
from flwr.app import ArrayRecord, Message, MetricRecord, RecordDict
from flwr.clientapp import ClientApp
from flwr.serverapp import ServerApp
from flwr.serverapp.strategy import FedAvg

client, server = ClientApp(), ServerApp()

def reply(message, context):
    site, w = context.node_config["partition-id"] + 1, message.content["arrays"].to_numpy_ndarrays()[0]
    metrics = MetricRecord({"share": [0.25, 0, 0.75][site - 1], "site": site, "w": float(w[0])})
    return Message(RecordDict({"arrays": ArrayRecord([w + site]), "metrics": metrics}), reply_to=message)

client.train()(reply)
client.evaluate()(reply)

@server.main()
def main(grid, context):
    FedAvg(weighted_by_key="share").start(grid=grid, initial_arrays=ArrayRecord([numpy.zeros(1)]))
"""
SURFACE = """
import nvflare.client as flare
from nvflare.client import tracking
from nvflare.client.config import ConfigKey
from helper import SITE

with flare.init():
    while flare.is_running():
        got, config = flare.receive(), flare.get_config()
        assert config[ConfigKey.TASK_NAME] == config[ConfigKey.TASK_EXCHANGE][ConfigKey.TRAIN_TASK_NAME]
        assert (got.meta["site_name"], got.summary()["params"]) == (SITE, 1)
        tracking.SummaryWriter(tracking.init()).add_scalar("tracked", 7)
        tracking.shutdown()
        assert flare.is_running()
        flare.send(got)
        flare.shutdown()
print(SITE, "left round", got.current_round)
"""


@needs_program
@needs("numpy")
@mock.patch.dict(os.environ, FEDACTORS_PROGRAM=str(PROGRAM))
class AdapterTests(InFolder):
    def write(self, client: str, settings: str = "", model: str = NVFLARE) -> None:
        Path("client.py").write_text(client)
        Path("model.py").write_text("def first(): return [0.0]")
        Path("run.conf").write_text(f"name = test, {model}, {PYTHON}, data.centres = 2, run.rounds = 2\n{settings}")

    def write_app(self, client: str, settings: str, components: str = "") -> None:
        Path("pyproject.toml").write_text(f'[tool.flwr.app.components]\nclientapp = "client:client"\n{components}')
        self.write(client, f"data.centres = 3, {settings}", "model { kind = flower, script = pyproject.toml }")

    def output(self) -> str:
        done = attempt("run", "run.conf")
        return " ".join((done.stdout + done.stderr).split())

    def assert_mean(self, mean: float, rounds: int = 2) -> None:
        metrics = fedactors.run("run.conf", progress=False).metrics()
        self.assertAlmostEqual(mean, metrics["site"], places=9)
        self.assertAlmostEqual(rounds * mean, metrics["w"], places=4)

    def test_code_after_the_loop_runs_after_a_run_but_not_after_a_check(self) -> None:
        self.write(SCRIPT % [1, 3] + SAVE)
        command("check", "run.conf")
        self.assertEqual([], list(Path().glob("saved-*")))
        command("run", "run.conf")
        self.assertEqual(["3.50000", "3.50000"], [path.read_text() for path in Path().glob("saved-*")])

    def test_code_after_the_loop_runs_on_a_node_after_each_run(self) -> None:
        self.write(SCRIPT % [100, 300] + SAVE)
        command("model", "first", "run.conf", "--to", "first.safetensors")
        first = json.dumps(os.path.abspath("first.safetensors"))
        Path("seed.conf").write_text(
            f"name = test, model {{ kind = nvflare, from = {first} }}, data.centres = 2, run {{ rounds = 2, members-min = 2 }}"
        )
        for site in (1, 2):
            Path(f"saved-{site}").touch()
        own = f'{NVFLARE}, model.script = "../client.py", {PYTHON}, data.centres = 1'
        own += ", node.policy.permissions = [unmasked-updates]"
        self.start_cluster("seed.conf", {"site-1": own, "site-2": f"{own}, node.exit-when-run-ends = true"})
        self.wait_for("saved-1", "3.5")
        self.wait_for("saved-2", "3.5")
        alone = {"name": "next", "run.members-min": 1, "run.uploads-min": 1, "model.arguments": ["x"]}
        fedactors.connect("olga").start("seed.conf", alone).wait(timeout=120)
        self.wait_for("saved-1", "2.0")

    def test_an_error_or_a_hang_after_the_loop_is_reported(self) -> None:
        self.write(SCRIPT % [1, 1] + "time.sleep(600) if site == 1 else 1 / 0", "trainer.silence-max = 3 s")
        self.assertRegex(self.output(), "did not finish.*trainer.silence-max.*did not finish.*ZeroDivisionError")

    def test_a_run_that_began_with_the_earlier_default_deadline_resumes(self) -> None:
        self.write(SCRIPT % [1, 1])
        command("run", "run.conf", "--set", "run.deadline=60s", "--rounds", 1)
        self.assertNotEqual(0, attempt("run", "run.conf", "--resume", "--set", "run.deadline=1h").returncode)
        self.assertRegex(command("run", "run.conf", "--resume"), r"round +2\b")

    def test_tracking_configuration_and_shutdown_behave_as_in_nvflare(self) -> None:
        Path("helper.py").write_text("import nvflare.client as flare\nSITE = flare.get_site_name()")
        self.write(SURFACE)
        output = self.output()
        self.assertRegex(output, "site-2 left round 0.*site-2 left round 1")
        self.assertRegex(output, "train_tracked 7")

    def test_fractional_steps_give_the_weighted_mean(self) -> None:
        self.write(SCRIPT % [0.5, 2], "trainer.weight-scale = 10")
        self.assert_mean((0.5 * 1 + 2 * 2) / 2.5)

    def test_a_weight_is_never_rounded_in_silence(self) -> None:
        self.write(SCRIPT % [2.5, 1562.5])
        output = self.output()
        self.assertIn("Set trainer.weight-scale", output)
        self.assertIn("rounded to a whole number", output)

    def test_zero_steps_have_the_weight_one_as_in_nvflare(self) -> None:
        self.write(SCRIPT % [0, 3])
        self.assert_mean((1 * 1 + 3 * 2) / 4)

    @needs("flwr")
    def test_a_flower_client_without_examples_contributes_nothing(self) -> None:
        self.write_app(APP % [1, 0, 3], "run.rounds = 8")
        self.assert_mean((1 * 1 + 3 * 3) / 4, rounds=8)

    @needs("flwr")
    def test_fractional_flower_weights_give_the_weighted_mean(self) -> None:
        self.write_app(MESSAGE_APP, "trainer.weight-scale = 100", 'serverapp = "client:server"')
        self.assert_mean(0.25 * 1 + 0.75 * 3)

    @needs("flwr")
    def test_a_flower_app_stops_its_own_rounds(self) -> None:
        from flwr.serverapp.strategy import Strategy

        if "should_stop" not in inspect.signature(Strategy.start).parameters:
            self.skipTest("This flwr has no should_stop.")
        parts = "trainer.weight-scale = 100", 'serverapp = "client:server"'
        self.write_app(MESSAGE_APP.replace("grid=grid", "grid=grid, should_stop=lambda *_: True"), *parts)
        self.assert_mean(0.25 * 1 + 0.75 * 3, rounds=1)
        self.write_app(MESSAGE_APP.replace("grid=grid", "grid=grid, should_stop=None, timeout=5"), *parts)
        self.assert_mean(0.25 * 1 + 0.75 * 3)
