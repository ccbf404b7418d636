"""A foreign server's logic runs or is refused, and sound clients are not refused."""

from __future__ import annotations

import json
import os
import signal
import socket
import subprocess
import sys
from pathlib import Path
from typing import Any

from built_program import PROGRAM, InFolder, attempt, command, needs, needs_program

from fedactors._safetensors import TensorFile
from fedactors.adapters._server_logic import RunFacts
from fedactors.adapters.nvflare.job_logic import list_differences

PYTHON = f"trainer.python={json.dumps(sys.executable)}"
RECIPE = "from nvflare.app_opt.pt.recipes import FedAvgRecipe, FedOptRecipe\n"
CHOICE = RECIPE + """
parser.add_argument("--kind", %s)
args = parser.parse_args()
kind = args.kind
if %s:
    FedAvgRecipe(min_clients=3)
else:
    FedOptRecipe()
"""
CONTROLLER = "from nvflare.app_common.workflows.fedavg import FedAvg\n"
CONFIG = 'workflows = [{ id = "a", path = "nvflare.app_common.workflows.%s", args { num_rounds = 3, %s } }]'
# Site s sends STEP(s, round), or nothing if that is None.
SCRIPT = """
import nvflare.client as flare
flare.init()
site = int(flare.get_site_name()[-1])
while flare.is_running():
    model = flare.receive()
    number = model.current_round + 1
    step = %s
    params = {} if step is None else {"numpy_key": model.params["numpy_key"] + [step, 0.001]}
    flare.send(flare.FLModel(params=params, meta={"NUM_STEPS_CURRENT_ROUND": 50}))
"""
# Each site adds the rate times its number from 1, and scores the distance from 10.
APP = """
import numpy
from flwr.app import ArrayRecord, ConfigRecord, Message, MetricRecord, RecordDict
from flwr.clientapp import ClientApp
from flwr.serverapp import ServerApp
from flwr.serverapp.strategy import FedAvg, FedMedian
client, server = ClientApp(), ServerApp()

@client.train()
def train(message, context):
    step = message.content["config"]["rate"] * (context.node_config["partition-id"] + 1)
    w = message.content["arrays"].to_numpy_ndarrays()[0] + step
    return Message(RecordDict({"arrays": ArrayRecord([w]), "metrics": MetricRecord({"num-examples": 50})}), reply_to=message)

@client.evaluate()
def evaluate(message, context):
    loss = abs(float(message.content["arrays"].to_numpy_ndarrays()[0][0]) - 10)
    return Message(RecordDict({"metrics": MetricRecord({"loss": loss, "num-examples": 50})}), reply_to=message)

class Own(FedAvg):
    rate, best = 4.0, float("inf")
%s

@server.main()
def main(grid, context):
    start = dict(grid=grid, initial_arrays=ArrayRecord([numpy.zeros(1)]), num_rounds=4, train_config=ConfigRecord({"rate": 1.0}))
    %s
"""
PROJECT = '[tool.flwr.app.components]\nserverapp = "parts:server"\nclientapp = "parts:client"'
PLATEAU = """
    def configure_train(self, server_round, arrays, config, grid):
        config["rate"] = self.rate
        return super().configure_train(server_round, arrays, config, grid)
    def aggregate_evaluate(self, server_round, replies):
        pooled = super().aggregate_evaluate(server_round, replies)
        self.rate, self.best = self.rate / (1 if pooled["loss"] < self.best else 2), min(self.best, pooled["loss"])
        return pooled
"""
# The first process of the server stops in its third round.
HOLDS = """        import pathlib, time
        if server_round == 3 and not (held := pathlib.Path(%r)).read_text():
            held.write_text("yes")
            time.sleep(600)
        return pooled"""
STOPS_BOTH = """
    def configure_train(self, server_round, arrays, config, grid):
        return [] if self.best < 5 else super().configure_train(server_round, arrays, config, grid)
    def configure_evaluate(self, server_round, arrays, config, grid):
        if self.best < 5:
            return []
        %s
        return super().configure_evaluate(server_round, arrays, config, grid)
    def aggregate_evaluate(self, server_round, replies):
        pooled = super().aggregate_evaluate(server_round, replies)
        self.best = pooled["loss"]
        return pooled
"""
FIRST_TWO = """
    def configure_train(self, server_round, arrays, config, grid):
        chosen, messages = sorted(grid.get_node_ids())[:2], super().configure_train(server_round, arrays, config, grid)
        return [each for each in messages if each.metadata.dst_node_id in chosen]
"""
DOUBLES = """
    def aggregate_train(self, server_round, replies):
        arrays, metrics = super().aggregate_train(server_round, replies)
        return ArrayRecord([2 * each for each in arrays.to_numpy_ndarrays()]), metrics
"""
DROPS_BY_LOSS = """
    def aggregate_train(self, server_round, replies):
        return super().aggregate_train(server_round, [each for each in replies if each.content["metrics"]["loss"] < 100])
"""
WORST_SITE = PLATEAU.replace('pooled["loss"] <', 'max(each.content["metrics"]["loss"] for each in replies) <')


def read_values(path: str) -> list[float]:
    import numpy

    file = TensorFile(path)
    name, entry = next(iter(file.entries.items()))
    values = numpy.zeros(entry["shape"], {"F32": "f4", "F64": "f8"}[entry["dtype"]])
    file.fill(name, values)
    return list(values)


class JobLogicTests(InFolder):
    def review(self, name: str, text: str) -> str:
        Path("client.py").write_text("import nvflare.client")
        Path(name).write_text(text)
        facts = RunFacts(sites=3, cohort=3, rounds=2, quorum=2, can_be_led=True)
        return " ".join(each.what for each in list_differences("client.py", facts))

    def test_a_job_that_only_averages_has_no_difference(self) -> None:
        for job in (
            RECIPE + "FedAvgRecipe(name='a', min_clients=n, num_rounds=2, model=Net(), train_script='client.py', stop_cond=None)",
            RECIPE + "FedAvgRecipe(execution_lifetime=args.lifetime, keep_model_history=True, evaluate_final_model=True)",
            CHOICE % ("default='avg'", "args.kind == 'avg'"),
            CHOICE % ("action='store_true'", "not args.kind"),
            CHOICE % ("default='avg'", "kind in ('avg', 'mean')"),
            CONTROLLER + "class Saves(FedAvg):\n    def save_model(self, model): pass\nSaves(num_clients=3, start_round=0)",
        ):
            self.assertEqual("", self.review("job.py", job), job)

    def test_each_workflow_override_or_argument_that_steers_is_named(self) -> None:
        for job, named in {
            RECIPE + "FedOptRecipe()": "FedOptRecipe in job.py",
            CHOICE % ("default='opt'", "args.kind == 'avg'"): "FedOptRecipe in job.py",
            CHOICE % ("required=True", "args.kind == 'avg'"): "FedOptRecipe in job.py",
            CHOICE % ("default='avg'", "ask(args.kind)"): "FedOptRecipe in job.py",
            RECIPE + "FedAvgRecipe(stop_cond='accuracy >= 80')": "passes stop_cond",
            RECIPE + "FedAvgRecipe(not_invented_yet=3)": "passes not_invented_yet",
            RECIPE + "sites = 2\nFedAvgRecipe(min_clients=sites)": "min_clients = 2",
            CONTROLLER + "class Own(FedAvg):\n    def sample_clients(self, n): pass\nOwn()": "overrides sample_clients",
        }.items():
            self.assertIn(named, self.review("job.py", job))

    def test_a_configuration_is_read_like_a_recipe(self) -> None:
        self.assertEqual("", self.review("config_fed_server.conf", CONFIG % ("fedavg.FedAvg", "aggregation_weights {}")))
        weights = CONFIG % ("fedavg.FedAvg", 'aggregation_weights { "site-1" = 2 }')
        self.assertIn("passes aggregation_weights", self.review("config_fed_server.conf", weights))
        self.assertIn("CyclicController", self.review("config_fed_server.conf", CONFIG % ("cyclic_ctl.CyclicController", "")))


class RunCase(InFolder):
    def train(self, *settings: str) -> Any:
        """Returns the model's values, or else the command's errors."""
        out = f"out-{len(os.listdir())}"
        done = attempt("run", "run.conf", "--out", out, *(word for each in settings for word in ("--set", each)))
        self.output = " ".join((done.stdout + done.stderr).split())
        return read_values(f"{out}/model.safetensors") if done.returncode == 0 else self.output

    def write_run(self, model: str) -> None:
        Path("run.conf").write_text(f"name = test, model {{ {model} }}, {PYTHON}, data.centres = 3, run.rounds = 4")

    def init(self, *options: str) -> None:
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", 0))
            port = probe.getsockname()[1]
        command("init", "--to", "first", "--port", port, "--set", PYTHON, *options, "north", "south", "east")

    def up(self, *options: str) -> list[float]:
        self.init(*options)
        self.output = command("up", "first", "--exit-when-run-ends")
        return read_values("first/results/first/model.safetensors")


@needs_program
@needs("numpy")
class SoundClientTests(RunCase):
    def write(self, step: str) -> None:
        Path("client.py").write_text(SCRIPT % step)
        Path("model.py").write_text("def first(): return [0.0, 0.0]")
        self.write_run("kind = nvflare, script = client.py, class = model.first")

    def test_a_site_without_rows_skips_its_rounds_and_returns(self) -> None:
        self.write("1 if site < 3 else 4 if number > 3 else None")
        values = self.up("--model", "client.py", "--class", "model.first", "--set", "run.rounds=5", "--set", "run.deadline=1h")
        self.assertAlmostEqual(3 * 1 + 2 * 2, values[0], places=4)
        self.assertIn("east in rounds 1 to 3 (it has no examples to train on)", self.output)

    def test_large_values_count_beside_small_ones_with_and_without_masks(self) -> None:
        self.write("2e6 * site")
        for masks in "none", "auto":
            large, small = self.train(f"aggregation.encryption={masks}", "run.attempts-max=1")
            self.assertAlmostEqual(1, large / 16e6, places=6)
            self.assertAlmostEqual(0.004, small, places=5)

    def test_a_far_larger_update_of_one_site_is_refused_and_so_is_any_above_a_stated_limit(self) -> None:
        self.write("1e7 if site == 3 else 1")
        self.assertAlmostEqual(4, self.train()[0], places=4)
        self.write("2000")
        self.assertIn("run.update-value-max", self.train("run.update-value-max=1024", "run.attempts-max=1"))

    def test_one_setting_accepts_the_mean_instead_of_a_jobs_logic(self) -> None:
        self.write("1")
        Path("job.py").write_text(RECIPE + "FedOptRecipe()")
        self.assertRegex(self.train(), "FedOptRecipe in job.py.*trainer.replace-server-logic = true")
        self.assertAlmostEqual(4, self.train("trainer.replace-server-logic=true")[0], places=4)


@needs_program
@needs("flwr")
class FlowerLogicTests(RunCase):
    def write(self, methods: str = "", call: str = "Own().start(**start)") -> None:
        Path("app").mkdir(exist_ok=True)
        Path("app/parts.py").write_text(APP % (methods, call))
        Path("app/pyproject.toml").write_text(PROJECT)
        self.write_run("kind = flower, script = app/pyproject.toml")

    def serve(self, *options: str) -> None:
        self.init("--no-run", "--set", "data.source=none", *options)
        with open("up.log", "w") as log:
            up = subprocess.Popen(["dotnet", str(PROGRAM), "up", "first"], stdout=log, stderr=log)
        self.addCleanup(up.wait)
        self.addCleanup(up.terminate)
        self.wait_for("up.log", "fedactors start")

    def test_sites_that_state_no_partition_are_asked_for_it(self) -> None:
        self.write()
        self.serve()
        done = attempt("start", "--model", "app", "--set", PYTHON, "--wait", "--kit", "first/kits/operator")
        self.assertNotEqual(0, done.returncode)
        self.assertIn("reads partition-id, which this site has not stated", Path("up.log").read_text())

    def test_an_early_stop_may_also_end_the_evaluation(self) -> None:
        self.write(STOPS_BOTH % "")
        self.assertAlmostEqual(3 * 2, self.train()[0], places=4)
        self.write(STOPS_BOTH % 'config["best"] = self.best')
        self.assertIn("Own.configure_evaluate follows the results", self.train())

    def test_a_rate_follows_the_scores_in_one_process_and_on_a_cluster(self) -> None:
        self.write(PLATEAU, 'numpy.save("saved", Own().start(**start).arrays.to_numpy_ndarrays()[0])')
        self.assertAlmostEqual(8 + 8 + 4 + 2, self.train()[0], places=4)
        self.assertAlmostEqual(4 * 8, self.train("trainer.replace-server-logic=true")[0], places=4)
        self.assertAlmostEqual(8 + 8 + 4 + 2, self.up("--model", "app")[0], places=4)
        self.assertTrue(Path("app/saved.npy").exists())

    def test_a_repeated_start_leads_the_run_that_a_killed_one_has_begun(self) -> None:
        self.write(PLATEAU.replace("        return pooled", HOLDS % os.path.abspath("held")))
        Path("held").touch()
        self.serve("--set", "data.centres=3")
        start = ["start", "--model", "app", "--set", "name=led", "--set", PYTHON, "--wait", "--to", "led"]
        start += ["--kit", "first/kits/operator"]
        with subprocess.Popen(["dotnet", str(PROGRAM), *start], start_new_session=True) as first:
            try:
                self.wait_for("held", "yes")
            finally:
                os.killpg(first.pid, signal.SIGKILL)

        self.assertIn("has already begun", attempt(*start).stderr)
        self.assertAlmostEqual(8 + 8 + 4 + 2, read_values("led/model.safetensors")[0], places=4)

    def test_a_strategy_chooses_the_sites_on_a_cluster(self) -> None:
        self.write(FIRST_TWO)
        self.assertAlmostEqual(4 * 1.5, self.up("--model", "app")[0], places=4)

    def test_a_fraction_draws_as_many_sites_as_in_flower(self) -> None:
        self.write(call="Own(fraction_train=0.5).start(**start)")
        self.train()
        self.assertIn("8 updates counted", self.output)

    def test_a_strategy_ends_the_run_from_its_own_code(self) -> None:
        stops = """
    def configure_train(self, server_round, arrays, config, grid):
        is_done = arrays.to_numpy_ndarrays()[0][0] > 3
        return [] if is_done else super().configure_train(server_round, arrays, config, grid)"""
        self.write(stops)
        self.assertAlmostEqual(2 * 2, self.train()[0], places=4)

    def test_logic_that_needs_more_than_the_mean_is_refused_by_name(self) -> None:
        for methods, call, named in (
            (DOUBLES, "Own().start(**start)", "Own.aggregate_train computes or changes the model"),
            (DROPS_BY_LOSS, "Own().start(**start)", "Own.aggregate_train chooses or changes the sites' replies"),
            (WORST_SITE, "Own().start(**start)", "Own.aggregate_evaluate reads each site's reply"),
            ("", "FedMedian().start(**start)", "FedMedian.aggregate_train.*aggregation.rule = median"),
            ("", "for _ in range(2): Own().start(**start)", "calls start again"),
        ):
            self.write(methods, call)
            self.assertRegex(self.train(), f"{named}.*trainer.replace-server-logic")
