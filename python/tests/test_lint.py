"""The linter and the type checker count as tests."""

import importlib.util
import os
import subprocess
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class LintTests(unittest.TestCase):
    def test_all_python_in_the_repository_passes_ruff(self) -> None:
        self.require_success(ROOT, "ruff", "check", "--no-cache", "--output-format", "concise", ".")

    def test_the_package_passes_mypy(self) -> None:
        self.require_success(ROOT / "python", "mypy", "--cache-dir", os.devnull)

    def require_success(self, folder: Path, tool: str, *arguments: str) -> None:
        if importlib.util.find_spec(tool) is None:
            self.skipTest(f"{sys.executable} has no {tool}; ./fedactors test --all installs it if micromamba is on the PATH.")
        done = subprocess.run([sys.executable, "-m", tool, *arguments], cwd=folder, capture_output=True, text=True)
        self.assertEqual(0, done.returncode, f"\n{done.stdout}{done.stderr}")
