"""A client that switches on a protection only in its first round, at sites that start later."""

from __future__ import annotations

import copy
import json
import os
import pickle
import sys
import unittest
from collections import UserDict
from operator import itemgetter, methodcaller
from pathlib import Path
from unittest import mock

from built_program import PROGRAM, InFolder, command, needs, needs_program

import fedactors
from fedactors.adapters._first_round import RoundWatch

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
# Reads the round by a name that no file contains, outside the script's folder.
LIBRARY = """
def is_first(model):
    return getattr(model, "current" + "_round") == 0
"""
# The update is sent before the script looks at the round.
AFTER_SENDING = """
import nvflare.client as flare
flare.init()
while flare.is_running():
    model = flare.receive()
    flare.send(flare.FLModel(params={"numpy_key": model.params["numpy_key"] + 1}))
    print(model.current_round)
"""
NVFLARE = "kind = nvflare, script = client.py, class = model.first"
FLOWER_TEST = 'message.content["config"]["server-round"] == 1'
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

    def test_a_test_of_the_round_inside_a_library_is_noticed(self) -> None:
        Path("installed").mkdir()
        Path("installed/library.py").write_text(LIBRARY)
        self.write("import library" + (SCRIPT % "pass").replace("model.current_round == 0", "library.is_first(model)")
                   .replace("model.current_round", "0"), SAMPLED)  # fmt: skip
        with mock.patch.dict(os.environ, PYTHONPATH=os.path.abspath("installed")):
            self.assert_bounded()

    def test_an_update_that_was_sent_before_the_round_was_read_is_discarded_too(self) -> None:
        self.write(AFTER_SENDING, SAMPLED)
        self.assert_bounded()

    def write_app(self, app: str) -> None:
        Path("pyproject.toml").write_text('[tool.flwr.app.components]\nclientapp = "client:client"\nserverapp = "client:server"')
        self.write(app, SAMPLED, "kind = flower, script = pyproject.toml")

    @needs("flwr")
    def test_a_sampled_flower_client_keeps_the_state_of_its_set_up(self) -> None:
        self.write_app(APP)
        self.assert_bounded()

    @needs("flwr")
    def test_a_flower_client_may_learn_the_round_in_any_way(self) -> None:
        for test in 'message.metadata.group_id == "1"', '1 in dict(message.content["config"]).values()':
            with self.subTest(test):
                self.write_app(APP.replace(FLOWER_TEST, test))
                self.assert_bounded()

    @needs("flwr")
    def test_a_flower_client_that_ignores_the_round_gets_no_further_task(self) -> None:
        self.write_app(APP.replace(FLOWER_TEST, 'message.content["config"].get("lr", open("tasks", "a").write("x"))'))
        self.assert_bounded()
        self.assertEqual(6 * 2, len(Path("tasks").read_text()))


@needs("numpy")
class WholeTaskTests(unittest.TestCase):
    def test_a_task_is_one_step_so_that_no_later_task_seems_shortened(self) -> None:
        import numpy

        from fedactors.adapters import _loop

        task, tensors = mock.Mock(), _loop.Tensors({"w": numpy.zeros(2)})
        with mock.patch.multiple(_loop, tasks=lambda *_, **__: [task], session=mock.MagicMock()):
            _loop.serve_client(tensors, "a client", lambda turn: _loop.Result(9, {}), None, 1)
        task.count.assert_called_once_with(9, steps=1)


class RoundWatchTests(unittest.TestCase):
    def setUp(self) -> None:
        self.watch, self.config = RoundWatch(), UserDict(rate=0.1, round=1)
        self.watch.watch_keys(self.config, {"round"})

    def test_a_look_up_of_another_key_is_no_read(self) -> None:
        self.assertEqual((0.1, None, True), (self.config["rate"], self.config.get("other"), "rate" in self.config))
        self.assertFalse(self.watch.is_read)

    def test_every_other_use_is_a_read_and_behaves_as_usual(self) -> None:
        for use in itemgetter("round"), methodcaller("get", "round"), dict, repr, vars, copy.deepcopy, pickle.dumps:
            with self.subTest(use):
                self.setUp()
                self.assertEqual(use(UserDict(rate=0.1, round=1)), use(self.config))
                self.assertTrue(self.watch.is_read)

    @unittest.skipUnless(hasattr(os, "fork"), "This system cannot fork.")
    def test_a_read_in_a_forked_worker_counts(self) -> None:
        if (child := os.fork()) == 0:
            os._exit(self.config["round"])
        os.waitpid(child, 0)
        self.assertTrue(self.watch.is_read)
