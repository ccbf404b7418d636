"""A protection that a Flower app or an NVFlare job asks for is applied, or the run is refused."""

from __future__ import annotations

import json
import re
import sys
from array import array
from pathlib import Path

from built_program import InFolder, attempt, command, needs, needs_program

from fedactors._frameworks import optional_module

PYTHON = f"trainer.python = {json.dumps(sys.executable)}"
WAIVER = r"trainer\.waived-protections = \[.*?\]"

# Each client adds 1 to three zeros, so two rounds without clipping or noise give 2.
SCRIPT = """
import nvflare.client as flare
while flare.is_running():
    flare.send(flare.FLModel(params={"numpy_key": flare.receive().params["numpy_key"] + 1}, meta={"NUM_STEPS_CURRENT_ROUND": 50}))
"""
SVT_JOB = "from nvflare.app_common.filters import SVTPrivacy\nrecipe.add_client_output_filter(SVTPrivacy())"
HE_JOB = "from nvflare.app_opt.pt.recipes.fedavg_he import FedAvgRecipeWithHE\nFedAvgRecipeWithHE(train_script='client.py')"
OLDER_APP = """
import flwr, numpy
from flwr.client import ClientApp, NumPyClient
from flwr.client.mod import *
from flwr.server import LegacyContext, ServerApp, ServerConfig
from flwr.server.strategy import *
from flwr.server.workflow import *
try:
    from flwr.compat.client.dpfedavg_numpy_client import DPFedAvgNumPyClient
except ImportError:
    from flwr.client.dpfedavg_numpy_client import DPFedAvgNumPyClient
try:
    from flwr.supercore.differential_privacy import add_gaussian_noise_inplace
except ImportError:
    from flwr.common.differential_privacy import add_gaussian_noise_inplace

class Site(NumPyClient):
    def fit(self, arrays, config):
        return [arrays[0] + 1], 50, {}

def make(context):
    return Site().to_client()

def plain():
    return FedAvg(initial_parameters=flwr.common.ndarrays_to_parameters([numpy.zeros(3, "float32")]))

strategy, workflow, mods, server = plain(), None, [], ServerApp()
%s
client = ClientApp(make, mods)

@server.main()
def main(grid, context):
    DefaultWorkflow(fit_workflow=workflow)(grid, LegacyContext(context, ServerConfig(num_rounds=2), strategy))
"""
MESSAGE_APP = """
import numpy
from flwr.app import ArrayRecord, Message, MetricRecord, RecordDict
from flwr.clientapp import ClientApp
from flwr.clientapp.mod import *
from flwr.serverapp import ServerApp
from flwr.serverapp.strategy import *

client, server, first = ClientApp(), ServerApp(), ArrayRecord([numpy.zeros(3, "float32")])

@client.train(mods=[%s])
def train(message, context):
    arrays = ArrayRecord([message.content["arrays"].to_numpy_ndarrays()[0] + 1])
    return Message(RecordDict({"arrays": arrays, "metrics": MetricRecord({"num-examples": 50})}), reply_to=message)

@server.main()
def main(grid, context):
    %s
"""
FIXED = "strategy = DifferentialPrivacyServerSideFixedClipping(plain(), 0.5, 10.0, 4)"
NESTED = """
class Private(DifferentialPrivacyServerSideFixedClipping): pass
class Outer(FedAvg): pass
strategy = Outer(initial_parameters=strategy.initial_parameters)
strategy.parts = {"inner": Private(plain(), 0.5, 10.0, 4)}
"""
BY_HAND = """
class Noisy(FedAvg):
    def aggregate_fit(self, *arguments):
        add_gaussian_noise_inplace([], 1.0)
strategy = Noisy(initial_parameters=strategy.initial_parameters)
"""
ACCOUNTED = """import flwr.supercore.privacy_accounting as p
    from flwr.supercore.privacy_accounting.rdp_accountant import RdpAccountant
    config = p.PrivacyConfig(1e-6, 4, p.NeighboringRelation.ADD_OR_REMOVE_ONE, p.SamplingMethod.NO_AMPLIFICATION, max_epsilon=5)
    accountant = RdpAccountant(config)
    accountant.compose(p.GaussianPrivacyEvent(2.0, 4, 4)) if %s else None
    DifferentialPrivacy%sFixedClipping(FedAvg(), 2.0, 1.0, 4, accountant=accountant).start(grid, first)
"""
LATE_IMPORT = """
import numpy
from flwr.client import ClientApp, NumPyClient
from flwr.common import ndarrays_to_parameters
from flwr.server import ServerApp
from flwr.server.strategy import FedAvg

def make(context):
    from %s.dpfedavg_numpy_client import DPFedAvgNumPyClient
    return DPFedAvgNumPyClient(NumPyClient()).to_client()

client = ClientApp(make)
server = ServerApp(strategy=FedAvg(initial_parameters=ndarrays_to_parameters([numpy.zeros(3, "float32")])))
"""
ADAPTIVE = "strategy, mods = DifferentialPrivacyClientSideAdaptiveClipping(plain(), %s), [adaptiveclipping_mod]"


class ProtectionCase(InFolder):
    def write(self, model: str, files: dict[str, str]) -> None:
        for name, text in files.items():
            Path(name).write_text(text)
        self.base = f"name = test, model {{ {model} }}, {PYTHON}, data.centres = 4, run.rounds = 2"
        self.configure("")

    def configure(self, settings: str) -> None:
        Path("run.conf").write_text(f"{self.base}\n{settings}")

    def refusal(self, settings: str = "", *words: str) -> str:
        self.configure(settings)
        done = attempt(*(words or ("check", "run.conf")))
        text = " ".join(done.stderr.split())
        self.assertNotEqual(0, done.returncode, done.stdout)
        self.assertRegex(text, WAIVER)
        return text

    def advice(self, settings: str = "") -> str:
        return re.search(r"do the same[^:]*: (.*?)\. [A-Z]", self.refusal(settings))[1]

    def trained(self, settings: str = "") -> float:
        """Returns a value of the model after both rounds, without the rounding error of masks."""
        self.configure(settings)
        out = Path(f"out-{len(list(Path().glob('out-*')))}")
        self.assertRegex(command("run", "run.conf", "--out", out), r"round +2\b")
        return round(array("f", (out / "model.safetensors").read_bytes()[-4:])[0], 5)


@needs_program
@needs("numpy")
class NvflareProtectionTests(ProtectionCase):
    def write_job(self, job: str) -> None:
        files = {"client.py": SCRIPT, "model.py": "def first(): return [0.0] * 3", "job.py": job}
        self.write("kind = nvflare, script = client.py, class = model.first", files)

    def test_every_command_refuses_a_filter_until_it_is_waived(self) -> None:
        self.write_job(SVT_JOB)
        init = ("init", "--to", "fed", "--run", "run.conf", "a", "b", "c", "d")
        for words in (("check", "run.conf"), ("run", "run.conf"), ("simulate", "run.conf"), init):
            self.assertIn("SVTPrivacy in job.py asks for differential privacy", self.refusal("", *words))
        self.refusal("privacy.mechanism = central, trainer.waived-protections = [noise]")
        self.assertEqual(2, self.trained(re.search(WAIVER, self.refusal())[0]))

    def test_the_advice_for_homomorphic_encryption_works_with_any_number_of_sites(self) -> None:
        self.write_job(HE_JOB)
        for sites in (3, 4, 11):
            waived = f"trainer.waived-protections = [filters], data.centres = {sites}"
            self.assertAlmostEqual(2, self.trained(f"{waived}, {self.advice(waived)}"), places=3)
        self.assertIn("with at least 3 sites", self.refusal("data.centres = 2"))

    def test_a_run_that_sends_no_updates_is_not_refused(self) -> None:
        self.write_job(SVT_JOB)
        command("model", "first", "run.conf", "--to", "first.safetensors")
        Path("client.py").write_text(SCRIPT.replace("params={", "metrics={'a': flare.is_evaluate()}, params={"))
        command("run", "run.conf", "--set", "run.rounds=0", "--set", "model.from=first.safetensors")

    def test_only_a_site_can_waive_and_the_operator_sees_why_it_declines(self) -> None:
        self.write_job(HE_JOB)
        # The long name makes the reason as long as that of an app with several protections.
        Path("job.py").rename(f"job{'_long' * 40}.py")
        command("model", "first", "run.conf", "--to", "first.safetensors")
        run = f"model {{ kind = nvflare, from = {json.dumps(str(Path('first.safetensors').absolute()))} }}, data.centres = 3"
        Path("open.conf").write_text(
            f"name = open, {run}, run {{ rounds = 1, members-min = 3, uploads-min = 3 }}\n"
            "aggregation.encryption = none, trainer.waived-protections = [secure-aggregation, filters]"
        )
        Path("seed.conf").write_text('include "open.conf"\nseed-node.sites = [a, b, c]')
        own = f'model {{ kind = nvflare, script = "../client.py", class = model.first }}, {PYTHON}, data.centres = 1'
        own += ", node.policy.permissions = [unmasked-updates]"
        self.start_cluster("seed.conf", {name: f"{own}, trainer.waived-protections = [filters]" for name in "abc"})
        self.wait_for("seed.log", "the run has failed")
        Path("next.conf").write_text('include "open.conf"\nname = next')
        declined = attempt("start", "next.conf", "--kit", "olga", "--wait")
        advice = re.search(r"do the same: (.*?)\. [A-Z]", " ".join((declined.stdout + declined.stderr).split()))[1]
        self.assertRegex(" ".join(command("status", "--kit", "olga").split()), f"asks for secure aggregation.*{WAIVER}")
        Path("next.conf").write_text(f'include "open.conf"\nname = masked, {advice}')
        command("start", "next.conf", "--kit", "olga", "--wait")


@needs_program
@needs("flwr")
class FlowerProtectionTests(ProtectionCase):
    def write_app(self, app: str) -> None:
        project = '[tool.flwr.app.components]\nclientapp = "app:client"\nserverapp = "app:server"'
        self.write("kind = flower, script = pyproject.toml", {"pyproject.toml": project, "app.py": app})

    def assert_advice_works(self, *parts: str, settings: str = "") -> float:
        advice = self.advice(settings)
        for part in parts:
            self.assertIn(part, f"{advice},")
        return self.trained(f"{settings}\n{advice}")

    def test_the_advice_for_each_wrapper_has_its_numbers_and_adds_noise(self) -> None:
        for code in (
            FIXED,
            NESTED,
            "strategy, mods = DifferentialPrivacyClientSideFixedClipping(plain(), 0.5, 10.0, 4), [fixedclipping_mod]",
            "strategy, make = DPFedAvgFixed(plain(), 4, 10.0, 0.5), lambda context: DPFedAvgNumPyClient(Site()).to_client()",
            "strategy = DPFedAvgAdaptive(plain(), 40, 10.0, 0.5)",
            "strategy = DifferentialPrivacyServerSideAdaptiveClipping(plain(), 0.5, 40, 10.0)",
        ):
            with self.subTest(code):
                self.write_app(OLDER_APP % code)
                self.assertNotEqual(2, self.assert_advice_works("noise-multiplier = 0.5,", "privacy.clip-norm = 10,"))

    def test_a_weaker_or_different_protection_is_refused_and_a_stronger_one_trains(self) -> None:
        self.write_app(OLDER_APP % FIXED)
        private = "privacy { mechanism = central, epsilon = 100, noise-multiplier = %s, clip-norm = %s }"
        self.assertIn("has a noise multiplier of 0.4", self.refusal(private % (0.4, 10)))
        self.assertIn("clips to a norm of 11", self.refusal(private % (0.5, 11)))
        self.assert_advice_works("distributed", settings="aggregation.encryption = secagg, training.clip-norm = 10")
        self.trained(private % (0.6, 9))
        self.assertEqual(2, self.trained("trainer.waived-protections = [noise, clipping]"))

    def test_an_adaptive_run_does_not_raise_the_fixed_bound_of_the_app(self) -> None:
        self.write_app(OLDER_APP % "strategy = DifferentialPrivacyServerSideFixedClipping(plain(), 0, 0.5, 4)")
        adaptive = "adaptive-clip { enabled = true, learning-rate = 2, count-noise = 0.01 }"
        run = f"privacy {{ mechanism = central, epsilon = 1e6, noise-multiplier = 0.01, clip-norm = 0.5, {adaptive} }}"
        self.assertLess(self.trained(run), 2 * 0.5 / 3**0.5 + 0.03)

    def test_an_adaptive_mod_leaves_the_bound_to_the_run(self) -> None:
        self.write_app(OLDER_APP % (ADAPTIVE % "0.01, 4, 0.5, 0.2, 2.0, 0.01"))
        value = self.assert_advice_works("quantile = 0.8,", "learning-rate = 2,", "count-noise = 0.01,")
        self.assertAlmostEqual(0.5 / 3**0.5 + 1, value, delta=0.06)

    def test_the_advice_for_secure_aggregation_meets_the_threshold(self) -> None:
        for code, sites, part in (
            ("mods = [lambda *arguments: secaggplus_mod(*arguments)]", 3, "encryption = secagg-plus,"),
            ("workflow, mods = SecAggWorkflow(4, max_weight=500), [secagg_mod]", 5, "weight-max = 500,"),
            ("workflow = SecAggPlusWorkflow(1.0, 0.9)", 10, "corruption-rate = 0.8,"),
        ):
            with self.subTest(code):
                self.write_app(OLDER_APP % code)
                self.assertAlmostEqual(2, self.assert_advice_works(part, settings=f"data.centres = {sites}"), places=2)
        weak = "data.centres = 10, aggregation.encryption = secagg"
        self.assertIn("5 colluding sites can remove", self.refusal(weak))

    def test_noise_with_secure_aggregation_is_distributed(self) -> None:
        self.write_app(OLDER_APP % f"{FIXED}\nworkflow = SecAggPlusWorkflow(3, 2)")
        self.assert_advice_works("mechanism = distributed,", "encryption = secagg-plus,")

    def test_a_clipping_mod_without_a_wrapper_needs_a_bound_from_the_run_or_the_strategy(self) -> None:
        self.write_app(OLDER_APP % "mods = [fixedclipping_mod]")
        self.assertAlmostEqual(2 / 3**0.5, self.assert_advice_works("training.clip-norm = 1,"), places=4)
        self.write_app(OLDER_APP % "mods = [fixedclipping_mod]; strategy.on_fit_config_fn = lambda _: {'clipping_norm': 0.5}")
        self.assertAlmostEqual(1 / 3**0.5, self.trained(), places=4)

    def test_noise_in_server_code_that_is_never_run_needs_a_waiver(self) -> None:
        self.write_app(OLDER_APP % BY_HAND)
        self.assertIn("unknown strength", self.refusal("privacy.mechanism = central"))

    def test_a_wrapper_that_the_app_does_not_use_is_no_demand(self) -> None:
        self.write_app(OLDER_APP % FIXED.replace("strategy =", "unused ="))
        self.assertEqual(2, self.trained())

    def test_noise_that_a_client_adds_does_not_follow_the_random_seed(self) -> None:
        for mod in ("type('Own', (LocalDpMod,), {})(9, 1, 1, 0.1)", "lambda *arguments: LocalDpMod(9, 1, 1, 0.1)(*arguments)"):
            self.write_app(OLDER_APP % f"mods = [{mod}]")
            self.assertEqual(3, len({2, self.trained(), self.trained()}))

    def test_the_message_api_is_treated_alike(self) -> None:
        if optional_module("flwr.serverapp.strategy") is None:
            self.skipTest("This flwr has no strategies for the Message API.")
        private = "DifferentialPrivacy%sClipping(FedAvg(), 0.5, %s).start(grid, first)"
        for mods, start in (
            ("", private % ("ServerSideFixed", "10.0, 4")),
            ("fixedclipping_mod", private % ("ClientSideFixed", "10.0, 4")),
            ("adaptiveclipping_mod", private % ("ClientSideAdaptive", "40, 10.0")),
        ):
            self.write_app(MESSAGE_APP % (mods, start))
            self.assertNotEqual(2, self.assert_advice_works("noise-multiplier = 0.5,", "privacy.clip-norm = 10,"))
        self.write_app(MESSAGE_APP % ("", f"FedAvg().start(grid, first); {start}"))
        self.assertIn("unknown strength", self.refusal())
        self.write_app(MESSAGE_APP % ("LocalDpMod(9, 1, 1, 0.1)", f"FedAvg().start(grid, first) if first else {start}"))
        self.assertEqual(3, len({2, self.trained(), self.trained()}))

    def test_the_budget_of_a_real_accountant_ends_the_run(self) -> None:
        if None in (optional_module("flwr.supercore.privacy_accounting"), optional_module("dp_accounting")):
            self.skipTest("This Python has no accountant for Flower.")
        for mods, side in ("", "ServerSide"), ("fixedclipping_mod", "ClientSide"):
            self.write_app(MESSAGE_APP % (mods, ACCOUNTED % (False, side)))
            self.configure(f"run.rounds = 30, {self.advice('run.rounds = 30')}")
            done = attempt("run", "run.conf", "--out", side)
            self.assertRegex(done.stdout, r"delta 1E-6 has been used, .* above the limit of 5 \(budget-spent")
            self.assertIn("not carried over: the account", done.stdout + done.stderr)
        self.write_app(MESSAGE_APP % ("", ACCOUNTED % (True, "ServerSide")))
        self.assertIn("partly spent", self.refusal())

    def test_a_protection_that_is_imported_inside_a_function_is_found(self) -> None:
        module = "flwr.compat.client" if optional_module("flwr.compat.client.dpfedavg_numpy_client") else "flwr.client"
        self.write_app(LATE_IMPORT % module)
        self.assertIn("DPFedAvgNumPyClient asks for clipping", self.refusal())
