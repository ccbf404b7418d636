"""The random seeds of optional frameworks."""

import importlib.util
import subprocess
import sys
import unittest
from pathlib import Path

SCRIPT = """
import importlib.util, sys
from fedactors._generators import SeedAtImport
sys.meta_path.insert(0, SeedAtImport(7))
importlib.util.find_spec("numpy")
import numpy
assert numpy.random.rand() == numpy.random.RandomState(7).rand()
"""


class SeedAtImportTests(unittest.TestCase):
    @unittest.skipUnless(importlib.util.find_spec("numpy"), "needs numpy")
    def test_a_framework_is_seeded_although_a_library_has_looked_it_up(self) -> None:
        subprocess.run([sys.executable, "-c", SCRIPT], cwd=Path(__file__).resolve().parents[1], check=True)
