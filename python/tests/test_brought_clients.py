"""Flower apps and NVFlare scripts that `start` sends to real nodes, or that `up` runs."""

from __future__ import annotations

import json
import re
import socket
import subprocess
import sys
from pathlib import Path

from built_program import PROGRAM, InFolder, attempt, command, needs, needs_program

PYTHON = f"trainer.python={json.dumps(sys.executable)}"
# The score is 0.125 plus a quarter for each round.
SCRIPT = """
# /// script
# dependencies = ["numpy%s"]
# ///
import nvflare.client as flare
flare.init()
while flare.is_running():
    w = flare.receive().params["numpy_key"]
    if flare.is_evaluate():
        flare.send(flare.FLModel(metrics={"accuracy": 0.125 + 0.25 * float(w[0])}))
    else:
        flare.send(flare.FLModel(params={"numpy_key": w + 1}, meta={"NUM_STEPS_CURRENT_ROUND": %d}))
"""
CLIENT = """
from flwr.app import ArrayRecord, Message, MetricRecord, RecordDict
from flwr.clientapp import ClientApp

app = ClientApp()

@app.train()
def train(message, context):
    w, count = message.content["arrays"].to_numpy_ndarrays()
    metrics = MetricRecord({"num-examples": 9, "train_loss": float(w[0])})
    return Message(RecordDict({"arrays": ArrayRecord([w + 1, count]), "metrics": metrics}), reply_to=message)
"""
SERVER = """
import json, numpy
from flwr.app import ArrayRecord, MetricRecord
from flwr.serverapp import ServerApp
from flwr.serverapp.strategy import FedAvg

app = ServerApp()

def score(number, arrays):
    assert number != %d, "no test rows"
    return MetricRecord({"half": float(arrays.to_numpy_ndarrays()[0][0]) / 2})

@app.main()
def main(grid, context):
    first = ArrayRecord([numpy.zeros(1), numpy.array([7])])
    result = FedAvg().start(grid=grid, initial_arrays=first, num_rounds=context.run_config["rounds"], evaluate_fn=score)
    with open("saved.json", "w") as file:
        json.dump({
            "arrays": [array.tolist() for array in result.arrays.to_numpy_ndarrays()],
            "scores": [each["half"] for each in result.evaluate_metrics_serverapp.values()],
            "losses": [each["train_loss"] for each in result.train_metrics_clientapp.values()],
        }, file)
"""
LEGACY_SERVER = """
import numpy
from flwr.common import ndarrays_to_parameters
from flwr.server import ServerApp, ServerAppComponents, ServerConfig
from flwr.server.strategy import FedAvg

def components(context):
    strategy = FedAvg(
        initial_parameters=ndarrays_to_parameters([numpy.zeros(1)]),
        evaluate_fn=lambda number, arrays, config: (float(arrays[0][0]), {"round": number}),
    )
    return ServerAppComponents(strategy=strategy, config=ServerConfig(num_rounds=2))

app = ServerApp(server_fn=components)
"""
LEGACY_CLIENT = """
from flwr.client import NumPyClient

class app(NumPyClient):
    def fit(self, arrays, config):
        return [arrays[0] + 1], 9, {}
"""
# Softmax regression at three sites of unequal size. As a script, it runs Flower's own FedAvg and saves the model.
WHOLE_APP = """
import json, types, numpy
from flwr.app import ArrayRecord, Context, Message, MetricRecord, RecordDict
from flwr.clientapp import ClientApp
from flwr.serverapp import ServerApp
from flwr.serverapp.strategy import FedAvg

client, app = ClientApp(), ServerApp()

@client.train()
def train(message, context):
    site, (w,) = context.node_config["partition-id"], message.content["arrays"].to_numpy_ndarrays()
    x = numpy.random.default_rng(site).normal(site / 3, 1, ((100, 350, 1200)[site], 300)).astype("float32")
    y = numpy.eye(5, dtype="float32")[x[:, :5].argmax(1)]
    for _ in range(10):
        odds = numpy.exp(x @ w)
        w = w - 0.02 * x.T @ (odds / odds.sum(1, keepdims=True) - y) / len(x)
    return Message(RecordDict({"arrays": ArrayRecord([w]), "metrics": MetricRecord({"num-examples": len(x)})}), reply_to=message)

@app.main()
def main(grid, context):
    first = ArrayRecord([numpy.zeros((300, 5), "float32")])
    result = FedAvg(fraction_evaluate=0).start(grid=grid, initial_arrays=first, num_rounds=5)
    with open("saved.json", "w") as file:
        json.dump(result.arrays.to_numpy_ndarrays()[0].ravel().tolist(), file)

if __name__ == "__main__":
    from fedactors.adapters.flower.server import adopt_identity

    def deliver(messages, timeout):
        return [client(m, Context(1, 2, {"partition-id": m.metadata.dst_node_id - 2}, RecordDict(), {})) for m in messages]

    adopt_identity()
    main(types.SimpleNamespace(get_node_ids=lambda: [2, 3, 4], send_and_receive=deliver), None)
"""
PROJECT = """
[tool.flwr.app.components]
clientapp = "client:app"
serverapp = "server:app"
[tool.flwr.app.config]
rounds = 4
"""


def read_saved() -> dict:
    """Returns what the server has saved, without the rounding error of masks."""
    return json.loads(Path("app/saved.json").read_text(), parse_float=lambda text: round(float(text), 5))


@needs_program
@needs("numpy")
class BroughtClientTests(InFolder):
    def init(self, *options: str) -> str:
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", 0))
            port = probe.getsockname()[1]
        confines = subprocess.check_output([sys.executable, Path(__file__).with_name("kernel_confines.py")]).strip() == b"True"
        sandbox = [] if confines else ["--set", "trainer.sandbox.kind=none"]
        return command("init", "--to", "first", "--port", port, "--set", PYTHON, *sandbox, *options, "north", "south")

    def serve(self) -> None:
        self.init("--no-run", "--set", "data.source=none")
        with open("up.log", "w") as log:
            up = subprocess.Popen(["dotnet", str(PROGRAM), "up", "first", "--no-browser"], stdout=log, stderr=log)
        self.addCleanup(up.wait)
        self.addCleanup(up.terminate)
        self.wait_for("up.log", "No run is active")

    def start(self, name: str, *options: str) -> str:
        done = attempt("start", "--set", f"name={name}", *options, "--wait", "--kit", "first/kits/operator")
        return " ".join((done.stdout + done.stderr).split())

    def send_script(self, name: str, version: str = "", steps: int = 200) -> str:
        Path("client.py").write_text(SCRIPT % (version, steps))
        Path("model.py").write_text("def first(): return [0.0]")
        return self.start(name, "--model", "client.py", "--class", "model.first", "--set", "run.rounds=3")

    def write_app(self, server: str, client: str = CLIENT) -> None:
        Path("app").mkdir(exist_ok=True)
        for name, text in ("pyproject.toml", PROJECT), ("client.py", client), ("server.py", server):
            Path("app", name).write_text(text)

    def test_scores_without_a_count_and_other_versions(self) -> None:
        self.serve()
        output = self.send_script("counted")
        self.assertRegex(output, r"Unlike NVFlare.*compression\.automatic=false.*run\.deadline=1h")
        self.assertRegex(output, r"metrics: test_accuracy 0\.8750 on the test data of 2 sites, the model of round 3")
        self.assertNotRegex(output, "400 (test )?rows")

        output = self.send_script("small", steps=1)
        self.assertNotIn("0.8750", output)
        self.assertIn("NUM_STEPS_CURRENT_ROUND", output)

        output = self.send_script("light", steps=4)
        self.assertRegex(output, "trainer.weight-scale = 1000.*has failed")
        self.assertNotIn("attempt 5", output)

        self.assertIn("node.policy.other-versions = true", self.send_script("pinned", version="<1"))
        for site in "north", "south":
            with open(f"first/kits/{site}/node.conf", "a") as file:
                file.write("\nnode.policy.other-versions = true\n")
        self.assertRegex(self.send_script("accepted", version="<1"), r"0\.8750.*other versions.*numpy [\d.]+ at north, south")

    def test_a_slow_evaluation_of_the_final_model_is_awaited(self) -> None:
        self.serve()
        slow = "if flare.is_evaluate():\n        import time; time.sleep(7 if w[0] else 0)"
        Path("client.py").write_text((SCRIPT % ("", 200)).replace("if flare.is_evaluate():", slow))
        Path("model.py").write_text("def first(): return [0.0]")
        output = self.start("slow", "--model", "client.py", "--class", "model.first", "--set", "run.rounds=2")
        self.assertRegex(output, r"metrics: test_accuracy 0\.6250 on the test data of 2 sites, the model of round 2")

    @needs("flwr")
    def test_the_server_side_scores_each_round_and_gets_the_result(self) -> None:
        self.serve()
        self.write_app(SERVER % -1)
        output = self.start("whole", "--model", "app")
        self.assertRegex(output, r"4 of 4 rounds.* the app's server: half 2(\.0000)?, the model of round 4")
        saved = {"arrays": [[4], [7]], "scores": [0, 0.5, 1, 1.5, 2], "losses": [0, 1, 2, 3]}
        self.assertEqual(saved, read_saved())

        self.write_app(SERVER % 2)
        output = self.start("failing", "--model", "app", "--set", "run.rounds=3")
        self.assertRegex(output, "has not scored the models of rounds 2-3: .*no test rows")
        self.assertEqual([[3], [7]], read_saved()["arrays"])

    @needs("flwr")
    def test_up_runs_the_rounds_and_the_evaluation_of_a_legacy_server(self) -> None:
        self.write_app(LEGACY_SERVER, LEGACY_CLIENT)
        self.assertIn("Unlike Flower", self.init("--model", "app"))
        output = command("up", "first", "--exit-when-run-ends")
        self.assertIn("2 of 2 rounds committed", output)
        self.assertRegex(output, r"the app's server: loss 2(\.0000)?, round 2, the model of round 2")

    @needs("flwr")
    def test_the_default_masks_give_the_model_of_flowers_own_strategy(self) -> None:
        self.write_app(WHOLE_APP, "from server import client as app")
        subprocess.run([sys.executable, "app/server.py"], check=True, capture_output=True)
        self.init("--model", "app", "west")
        command("up", "first", "--exit-when-run-ends")

        theirs, ours = (json.loads(Path(folder, "saved.json").read_text()) for folder in (".", "app"))
        self.assertGreater(max(theirs), 0.1)
        self.assertLess(max(abs(a - b) for a, b in zip(theirs, ours, strict=True)), 1e-5)
        for site in "north", "south", "west":
            log = command("site", "log", "--kit", f"first/kits/{site}")
            self.assertEqual(5, len(re.findall(r"\(update, round \d, \d+ bytes, masked,", log)), log)

    @needs("flwr")
    def test_the_server_side_warns_that_its_accountant_omits_the_run(self) -> None:
        wrapper = "from flwr.serverapp.strategy import DifferentialPrivacyServerSideFixedClipping as Private\n"
        wrapper += "private = Private(FedAvg(), 1, 1, 2)\nprivate.accountant = object()\napp = ServerApp()"
        self.write_app((SERVER % -1).replace("app = ServerApp()", wrapper).replace("FedAvg().start", "private.start"))
        self.init("--model", "app", "--set", "trainer.waived-protections=[noise, clipping]")
        done = attempt("up", "first", "--exit-when-run-ends")
        self.assertIn("4 of 4 rounds committed", done.stdout)
        self.assertIn("not carried over: the account", done.stdout + done.stderr)

    @needs("flwr")
    def test_an_app_that_averages_no_model_is_told_what_does_its_job(self) -> None:
        Path("app").mkdir()
        Path("app/lifelines.py").touch()
        queries = "grid.send_and_receive([])"
        self.write_app("import lifelines" + (SERVER % -1).replace("first = ArrayRecord", f"{queries}; first = ArrayRecord"))
        self.assertIn("--analysis kaplan-meier", attempt("init", "--to", "x", "--set", PYTHON, "--model", "app", "a", "b").stderr)
