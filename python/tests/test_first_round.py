"""A client that switches on a protection only in its first round, at sites that start later."""

from __future__ import annotations

import json
import os
import sys
from pathlib import Path
from unittest import mock

from built_program import PROGRAM, InFolder, command, needs, needs_program

import fedactors

# Each client bounds a step of 100 to 1, so every round moves the model by exactly 1.
SCRIPT = """
import os, pathlib, numpy, nvflare.client as flare
flare.init()
bound, site = 100, flare.get_site_name()
while flare.is_running():
    model = flare.receive()
    if model.current_round == 0:
        bound, noise = 1, numpy.random.default_rng(numpy.random.randint(2**31))
    with open(f"noise-{site}", "a") as file:
        print(noise.random(), file=file)
    if (model.current_round, site) == (2, "site-2") and not os.path.exists("failed"):
        pathlib.Path("failed").touch()
        %s
    flare.send(flare.FLModel(params={"numpy_key": model.params["numpy_key"] + bound}, meta={"NUM_STEPS_CURRENT_ROUND": 9}))
"""
APP = """
import numpy
from flwr.app import ArrayRecord, ConfigRecord, Message, MetricRecord, RecordDict
from flwr.clientapp import ClientApp
from flwr.serverapp import ServerApp
from flwr.serverapp.strategy import FedAvg

client, server = ClientApp(), ServerApp()

@client.train()
def train(message, context):
    if message.content["config"]["server-round"] == 1:
        context.state["own"] = ConfigRecord({"bound": 1})
    w = message.content["arrays"].to_numpy_ndarrays()[0] + context.state.get("own", {"bound": 100})["bound"]
    return Message(RecordDict({"arrays": ArrayRecord([w]), "metrics": MetricRecord({"num-examples": 9})}), reply_to=message)

@server.main()
def main(grid, context):
    FedAvg().start(grid=grid, initial_arrays=ArrayRecord([numpy.zeros(1)]))
"""
NVFLARE = "kind = nvflare, script = client.py, class = model.first"
SAMPLED = "data.centres = 5, run.cohort = 2"


@needs_program
@needs("numpy")
@mock.patch.dict(os.environ, FEDACTORS_PROGRAM=str(PROGRAM))
class FirstRoundTests(InFolder):
    def write(self, client: str, settings: str, model: str = NVFLARE) -> None:
        Path("client.py").write_text(client)
        Path("model.py").write_text("def first(): return [0.0]")
        python = f"trainer.python = {json.dumps(sys.executable)}"
        Path("run.conf").write_text(f"name = test, model {{ {model} }}, {python}, run.rounds = 6, {settings}")

    def assert_bounded(self) -> None:
        (weights,) = fedactors.run("run.conf", progress=False).weights().values()
        self.assertAlmostEqual(6, float(weights[0]), places=4)

    def test_a_site_that_the_first_round_did_not_select_is_set_up(self) -> None:
        self.write(SCRIPT % "pass", SAMPLED)
        self.assert_bounded()

    def test_a_restarted_process_is_set_up_and_draws_fresh_noise(self) -> None:
        self.write(SCRIPT % "os._exit(9)", "data.centres = 2")
        self.assert_bounded()
        draws = Path("noise-site-2").read_text().split()
        self.assertGreater(len(draws), 6)
        self.assertEqual(len(draws), len(set(draws)))

    def test_a_script_that_fails_within_its_process_is_set_up_again(self) -> None:
        self.write(SCRIPT % "flare.send(flare.FLModel(params={}))", "data.centres = 2")
        self.assert_bounded()
        self.assertTrue(Path("failed").exists())

    def test_a_script_that_ignores_the_round_gets_no_further_task(self) -> None:
        self.write((SCRIPT % "pass").replace("model.current_round", "0"), SAMPLED)
        command("run", "run.conf")
        self.assertEqual(6 * 2, sum(len(path.read_text().split()) for path in Path().glob("noise-*")))

    @needs("flwr")
    def test_a_sampled_flower_client_keeps_the_state_of_its_set_up(self) -> None:
        Path("pyproject.toml").write_text('[tool.flwr.app.components]\nclientapp = "client:client"\nserverapp = "client:server"')
        self.write(APP, SAMPLED, "kind = flower, script = pyproject.toml")
        self.assert_bounded()
