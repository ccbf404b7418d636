"""Which draws of a site's code follow the run's random seed, and which are secret."""

from __future__ import annotations

import json
import subprocess
import sys
import unittest

from built_program import ROOT, needs

# Each draw of a name is made in several forks of one process, which stand for federations with the same random seed.
HARNESS = """
import json, os, random, sys
from fedactors import _generators as generators
generators.begin(7, is_at_node=%s)
def draw():
    import numpy
    return [random.random(), numpy.random.rand(), *([sys.modules["torch"].rand(2).tolist()] if "torch" in sys.modules else [])]
def show(name, code):
    found = []
    for _ in range(2):
        reader, writer = os.pipe()
        if os.fork() == 0:
            # Python gives a fork's generator a new seed.
            generators.seed_set_up(7)
            names = dict(globals())
            exec(code, names)
            os.write(writer, json.dumps(names["found"]).encode())
            os._exit(0)
        os.close(writer)
        found.append(json.loads(os.read(reader, 9999)))
        os.wait()
    print(json.dumps([name, ["same" if a == b else "secret" for a, b in zip(*found)]]), flush=True)
"""
TRAIN = "generators.seed_task(3); found = draw()"


@unittest.skipUnless(sys.platform == "linux", "The test forks.")
@needs("numpy")
class GeneratorTests(unittest.TestCase):
    def check(self, cases: dict[str, str], is_at_node: bool = True, imports: str = "") -> None:
        """`cases` has the code, and what Python's, NumPy's and PyTorch's draws must be."""
        script = "\n".join([HARNESS % is_at_node, imports, *(f"show({code!r}, {code!r})" for code in cases)])
        lines = subprocess.check_output([sys.executable, "-c", script], cwd=ROOT / "python", text=True).splitlines()
        self.assertEqual(cases, {code: " ".join(kinds) for code, kinds in map(json.loads, lines)})

    def test_a_local_run_repeats_its_draws(self) -> None:
        self.check({TRAIN: "same same"}, is_at_node=False)

    def test_a_framework_that_is_first_imported_in_a_task_is_secret_too(self) -> None:
        self.check({TRAIN: "secret secret"})

    def test_only_a_nodes_training_is_secret(self) -> None:
        self.check({
            "found = draw()": "same same",
            TRAIN: "secret secret",
            "generators.seed_task(3); generators.seed_evaluation(7); found = draw()": "same same",
            f"generators.seed_evaluation(7); {TRAIN}": "secret secret",
            "generators.seed_task(3); found = generators.setting_up()(draw)()": "same same",
            "generators.seed_task(3); generators.setting_up()(draw)(); found = draw()": "secret secret",
        }, imports="import numpy")  # fmt: skip

    def test_a_generator_that_the_code_seeds_is_as_secret_as_that_seed(self) -> None:
        self.check({
            f"numpy.random.seed(1); generators.seed_evaluation(7); {TRAIN}": "secret same",
            f"random.seed(1)\nwith generators.keeping_random(): pass\n{TRAIN}": "same secret",
            "generators.seed_task(3); random.seed(1); found = draw()": "same secret",
            f"random.seed(); numpy.random.seed(); {TRAIN}": "secret secret",
            f"state = numpy.random.get_state(); numpy.random.seed(1); numpy.random.set_state(state); {TRAIN}": "secret secret",
            f"generators.seed_evaluation(7); random.seed(1); {TRAIN}": "secret secret",
            f"random.seed(1); sys.modules['opacus'] = sys; {TRAIN}": "secret secret",
            f"random.seed(1); {TRAIN}; generators.seed_task(4); assert draw()[0] != found[0]": "same secret",
        }, imports="import numpy")  # fmt: skip

    @needs("torch")
    def test_pytorch_follows_the_same_rules(self) -> None:
        self.check({
            "found = draw()": "same same same",
            TRAIN: "secret secret secret",
            f"torch.manual_seed(1); generators.seed_evaluation(7); {TRAIN}": "secret secret same",
            f"torch.seed(); {TRAIN}": "secret secret secret",
            f"with torch.random.fork_rng(): torch.manual_seed(1)\n{TRAIN}": "secret secret secret",
        }, imports="import torch")  # fmt: skip
