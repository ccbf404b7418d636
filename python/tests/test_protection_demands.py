"""Finding the protections that an app asks for. These tests need neither the command line nor Flower or NVFlare."""

from __future__ import annotations

import functools
import sys
import unittest
from pathlib import Path
from types import ModuleType, SimpleNamespace
from unittest import mock

from built_program import InFolder

from fedactors.adapters._advice import settings_for
from fedactors.adapters._demands import Budget, Clipping, Masks, Noise, Offer
from fedactors.adapters._protections import Protections, UnprotectedRun
from fedactors.adapters.flower import names
from fedactors.adapters.flower.protection import Protection
from fedactors.adapters.flower.reachable import named_later, reachable
from fedactors.adapters.nvflare.job_demands import demands_of_job


class Wanted:
    pass


class Unwanted:
    pass


def protections(waived: tuple[str, ...] = (), **offer: float) -> Protections:
    return Protections({"protection": {"cohort": 4, "rounds": 2, **offer}, "waived": list(waived)})


class ComparisonTests(unittest.TestCase):
    def test_only_a_protection_that_is_at_least_as_strong_meets_a_demand(self) -> None:
        for demand, enough, too_little in (
            (Noise("A", 1.1), Offer(noise_multiplier=1.1), Offer(noise_multiplier=1.0)),
            (Noise("A", 1.1), Offer(noise_multiplier=2), Offer(clip_norm=1, colluders=3)),
            (Budget("A", 8, 1e-5), Offer(epsilon=8, delta=1e-5), Offer(epsilon=8.1, delta=1e-9)),
            (Budget("A", 8, 1e-6), Offer(epsilon=1, delta=1e-7), Offer(epsilon=1, delta=1e-5)),
            (Clipping("A", 2), Offer(clip_norm=2), Offer(clip_norm=2.1, noise_multiplier=9)),
            (Clipping("A"), Offer(clip_norm=99), Offer()),
            (Clipping("A", 2, {"quantile": 0.5}), Offer(clip_norm=3, noise_multiplier=1), Offer(clip_norm=3)),
            (Masks("A"), Offer(3, colluders=1), Offer(3, noise_multiplier=9)),
            (Masks("A", threshold=4), Offer(9, colluders=3), Offer(9, colluders=2)),
            (Masks("A", threshold=4), Offer(4, colluders=2), Offer(3, colluders=1)),
            (Masks("A", shares=0.4, threshold=0.8), Offer(10, colluders=3), Offer(10, colluders=2)),
        ):
            self.assertIsNone(demand.shortfall(enough), demand)
            self.assertIsNotNone(demand.shortfall(too_little), demand)

    def test_the_advice_keeps_what_the_run_already_provides(self) -> None:
        settings = settings_for([Noise("A", 1), Clipping("A", 10)], Offer(4, 2, clip_norm=3, colluders=1))
        wanted = {"mechanism": "distributed", "noise-multiplier": 1, "epsilon": 8, "clip-norm": 3}
        others = {"run.cohort": 4, "training.clip-norm": "null", "aggregation.encryption": "secagg-plus"}
        self.assertEqual({**{f"privacy.{name}": value for name, value in wanted.items()}, **others}, settings)

    def test_masks_for_two_sites_meet_no_demand_and_cannot_share_the_noise(self) -> None:
        default = Offer(4, colluders=0)
        settings = settings_for([Noise("A", 1)], default)

        self.assertIn("no colluding site", Masks("A").shortfall(default))
        self.assertEqual(("central", 4), (settings["privacy.mechanism"], settings["run.cohort"]))
        self.assertNotIn("aggregation.encryption", settings)

    def test_the_advice_for_masks_has_a_clipping_norm_only_if_the_app_clips(self) -> None:
        self.assertEqual({"aggregation.encryption": "secagg-plus", "run.cohort": 4}, settings_for([Masks("A")], Offer(4)))
        self.assertEqual(2, settings_for([Masks("A"), Clipping("B", 2)], Offer(4))["training.clip-norm"])

    def test_a_waiver_covers_only_the_protections_that_it_names(self) -> None:
        demands = [Noise("A", 1), Masks("B")]
        with self.assertRaisesRegex(UnprotectedRun, r"^B asks for secure aggregation, but .* = \[noise, secure-aggregation\]$"):
            protections(("noise",)).require(demands)
        protections(("noise",), colluders=1).require(demands)


class ReachableTests(unittest.TestCase):
    def test_attributes_collections_closures_and_named_globals_are_followed(self) -> None:
        class Own:
            def method(self) -> object:
                return sys.modules and Wanted

        held = Wanted()
        for root in (SimpleNamespace(parts={"a": [held]}), lambda: held, functools.partial(print, held), Own()):
            found = [each for each in reachable([root]) if each is Wanted or each is Unwanted]
            self.assertEqual([Wanted], found)

    def test_code_after_an_interruption_counts_but_not_another_branch(self) -> None:
        def main(first: bool) -> None:
            Unwanted()
            if first:
                int("stop")
            else:
                Unwanted()
            Wanted()

        try:
            main(True)
        except ValueError as error:
            found = {each for each in named_later(error.__traceback__) if each is Wanted or each is Unwanted}
        self.assertEqual({Wanted}, found)


class FlowerDemandTests(unittest.TestCase):
    """Uses empty classes and functions with the names of Flower's."""

    def setUp(self) -> None:
        self.fixed, self.adaptive, self.workflow = (
            type(name, (SimpleNamespace,), {})
            for name in (
                "DifferentialPrivacyServerSideFixedClipping", "DifferentialPrivacyClientSideAdaptiveClipping", "SecAggWorkflow",
            )
        )  # fmt: skip

        def secagg_mod() -> None: ...
        def fixedclipping_mod() -> None: ...

        modules = {f"flwr{name}": ModuleType(name) for name in ("", ".server.strategy", ".server.workflow", ".client.mod")}
        for module in modules.values():
            vars(module).update({each.__name__: each for each in (self.fixed, self.adaptive, self.workflow)})
        self.mods = modules["flwr.client.mod"]
        vars(self.mods).update(secagg_mod=secagg_mod, fixedclipping_mod=fixedclipping_mod)
        self.moved = modules["flwr.moved"] = ModuleType("moved")
        for name in ("add_gaussian_noise_inplace", *names.CLIPPING_FUNCTIONS):
            self.define(f"def {name}(): ...")
        # Another test may have loaded the real Flower.
        others = {name: module for name, module in sys.modules.items() if not name.startswith("flwr.")}
        patch = mock.patch.dict(sys.modules, {**others, **modules}, clear=True)
        patch.start()
        self.addCleanup(patch.stop)

    def define(self, code: str) -> None:
        vars(self.moved)["__name__"] = "flwr.moved"
        exec(code, vars(self.moved))

    def accounted(self, **accountant: object) -> object:
        config = SimpleNamespace(max_epsilon=3, target_delta=1e-6)
        return self.fixed(noise_multiplier=0.7, clipping_norm=3, accountant=SimpleNamespace(**{"config": config, **accountant}))

    def refusal(self, server: object = None, mod: str = "") -> str:
        protection = Protection(protections())
        with self.assertRaises(UnprotectedRun) as caught:
            protection.check([getattr(self.mods, mod, None)], [server], list)
        return str(caught.exception)

    def test_a_function_is_found_in_any_module(self) -> None:
        self.assertIn("use of clip_by_l2 asks for clipping of unknown strength", self.refusal(self.moved.clip_by_l2))

    def test_a_release_that_lacks_a_required_name_is_refused_unless_its_protection_is_waived(self) -> None:
        del self.moved.add_gaussian_noise_inplace
        with self.assertRaisesRegex(UnprotectedRun, r"Flower lacks add_gaussian_noise_inplace, .* = \[noise\]$"):
            Protection(protections())
        Protection(protections(("noise",))).check(None, [], list)

    def test_a_protection_under_a_new_name_is_refused(self) -> None:
        self.define("def add_laplace_noise(): ...\nclass SecAggNext: ...")
        self.define("class PrivacyBudgetSpent(Exception): ...\nclass Grid: ...")
        self.assertIn("add_laplace_noise asks for differential privacy", self.refusal(self.moved.add_laplace_noise))
        self.assertIn("SecAggNext asks for secure aggregation", self.refusal(self.moved.SecAggNext()))
        Protection(protections()).check(None, [self.moved.PrivacyBudgetSpent, self.moved.Grid()], list)

    def test_the_budget_of_an_accountant_binds_the_run(self) -> None:
        self.assertIn("privacy.epsilon = 3, privacy.delta = 0.000001,", self.refusal(self.accounted()))
        offer = {"noise_multiplier": 0.7, "clip_norm": 3, "delta": 1e-6}
        with self.assertRaisesRegex(UnprotectedRun, "may spend an epsilon of 4"):
            Protection(protections(epsilon=4, **offer)).check(None, [self.accounted()], list)
        Protection(protections(epsilon=3, **offer)).check(None, [wrapper := self.accounted()], list)
        self.assertIsNone(wrapper.accountant)

    def test_a_budget_that_cannot_be_read_or_is_partly_spent_is_refused(self) -> None:
        self.assertIn("budget of unknown size", self.refusal(self.accounted(config=None)))
        self.assertIn("partly spent", self.refusal(self.accounted(num_releases=2)))

    def test_a_subclass_inside_another_wrapper_is_found(self) -> None:
        own = type("Own", (self.fixed,), {})(noise_multiplier=0.7, clipping_norm=3)
        self.assertRegex(self.refusal(SimpleNamespace(inner=own)), "noise-multiplier = 0.7, .*privacy.clip-norm = 3\\.")

    def test_a_class_that_only_has_the_name_of_a_wrapper_is_no_demand(self) -> None:
        Protection(protections()).check(None, [type(self.fixed.__name__, (), {})()], list)

    def test_the_noise_of_the_count_is_added_back_and_the_quantile_is_turned_round(self) -> None:
        wrapper = self.adaptive(
            noise_multiplier=3.75, clipped_count_stddev=2.5, clipping_norm=0.1, target_clipped_quantile=0.3, clip_norm_lr=0.2
        )
        self.assertRegex(self.refusal(wrapper), "noise-multiplier = 3, .*quantile = 0.7, .*count-noise = 2.5")

    def test_the_threshold_of_a_workflow_becomes_a_share_of_colluders(self) -> None:
        workflow = self.workflow(num_shares=1.0, reconstruction_threshold=3, clipping_range=8.0, max_weight=200.0)
        self.assertRegex(self.refusal(workflow), "encryption = secagg-plus, .*corruption-rate = 0.5, .*weight-max = 200")

    def test_a_masking_mod_without_a_workflow_asks_for_secure_aggregation(self) -> None:
        self.assertIn("secagg_mod asks for secure aggregation", self.refusal(mod="secagg_mod"))

    def test_a_clipping_mod_without_a_bound_asks_for_clipping(self) -> None:
        self.assertIn("fixedclipping_mod asks for clipping", self.refusal(mod="fixedclipping_mod"))


class NvflareDemandTests(InFolder):
    def asked(self, files: dict[str, str], script: str = "client.py") -> list[str]:
        """Returns the source and kind of each demand."""
        root = Path(str(len(list(Path().iterdir()))))
        for name, text in {script: "import nvflare.client", **files}.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text)
        return sorted({f"{each.source}: {each.kind}" for each in demands_of_job(str(root / script))})

    def test_a_filter_is_found_under_any_name_and_through_its_ancestors(self) -> None:
        own = "import nvflare.app_common.filters as f\nclass Base(f.ExcludeVars): pass\nclass Own(Base): pass"
        for job, name in (
            ("from nvflare.app_common.filters.svt_privacy import SVTPrivacy as S\nS()", "SVTPrivacy"),
            ("import nvflare.app_common.filters\nnvflare.app_common.filters.PercentilePrivacy()", "PercentilePrivacy"),
            ("from nvflare.app_common.filters import *\nSVTPrivacy()", "SVTPrivacy"),
            ("from parts import Own\nOwn()", "Own"),
            ("from vendor import Blur\nblur = Blur()\njob.to(blur, 'site-1', filter_type=FilterType.TASK_RESULT)", "Blur"),
        ):
            files = {"job.py": job, "parts/__init__.py": "from .own import Own", "parts/own.py": own}
            self.assertEqual([f"{name} in job.py: filters"], self.asked(files))
        self.assertEqual(["job.py: filters"], self.asked({"job.py": "for f in all: recipe.add_server_output_filter(filter=f)"}))

    def test_a_configuration_is_read_in_each_format_and_place(self) -> None:
        for name, text in (
            ("config_fed_client.json", '{"task_result_filters": [{"tasks": [], "filters": [{"path": "v.Blur"}]}], "path": "B"}'),
            ("config/config_fed_server.conf", 'task_data_filters = [{ tasks = [a], filters = [{ path = "v.Blur" }] }]'),
            ("app/config/config_fed_client.yml", "task_result_filters:\n- filters:\n  - path: v.Blur\ncomponents:\n- path: v.B"),
            ("local/privacy.json", '{"scopes": [{"name": "public", "task_result_filters": [{"name": "Blur"}]}]}'),
        ):
            self.assertEqual([f"Blur in {name}: filters"], self.asked({name: text}))
        encrypting = {"config/config_fed_client.conf": 'path = "nvflare.app_opt.he.model_encryptor.HEModelEncryptor"'}
        kinds = [each.partition(": ")[2] for each in self.asked(encrypting, "custom/client.py")]
        self.assertEqual(["filters", "secure-aggregation"], kinds)

    def test_mentions_encodings_and_the_jobs_of_other_scripts_are_no_demands(self) -> None:
        private = "from nvflare.app_common.filters import SVTPrivacy\nSVTPrivacy()\n"
        for files in (
            {"job.py": "from nvflare.app_common.filters import SVTPrivacy\n# SVTPrivacy()\nprint('SVTPrivacy')"},
            {"job.py": "from nvflare.app_opt.pt.quantization import ModelQuantizer as Q\nrecipe.add_client_output_filter(Q())"},
            {"job.py": f"{private}run('other.py')", "other.py": "import nvflare.client"},
            {"client.py": "import own", "own.py": private},
            {"config_fed_client.conf": "task_result_filters = [\n # { name = SVTPrivacy }\n]\ncomponents = [{ path = v.B }]"},
        ):
            self.assertEqual([], self.asked(files), files)
