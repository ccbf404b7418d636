"""The wheel, and the copies of the package beside a program."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

from built_program import BUILT, PROGRAM, ROOT, InFolder, needs, needs_program

import build_wheel

MODULES = sorted(path.relative_to(ROOT / "python").as_posix() for path in ROOT.glob("python/fedactors/**/*.py"))


def python(*arguments: object, path: str = "") -> str:
    """Runs Python without the checkout on its path."""
    environment = {**os.environ, "PYTHONPATH": path}
    done = subprocess.run([sys.executable, *map(str, arguments)], env=environment, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout.strip()


class WheelTests(InFolder):
    @needs("pip")
    def test_pip_installs_the_whole_typed_package_offline_and_nothing_else(self) -> None:
        wheel = python("-S", ROOT / "python/build_wheel.py", "packages", "1.2.3-rc.1")
        python("-m", "pip", "install", "--no-index", "--no-compile", "--disable-pip-version-check", "--target", "site", wheel)
        self.assertEqual(["fedactors", "fedactors-1.2.3rc1.dist-info"], sorted(os.listdir("site")))
        self.assertEqual(MODULES, sorted(path.relative_to("site").as_posix() for path in Path("site").glob("**/*.py")))
        self.assertTrue(Path("site/fedactors/py.typed").exists())
        where = python("-S", "-c", "import fedactors; print(fedactors.__file__)", path="site")
        self.assertEqual(Path("site/fedactors/__init__.py").resolve(), Path(where).resolve())

    def test_the_wheel_has_the_version_of_the_programs(self) -> None:
        (version,) = re.findall("<Version>(.*)</Version>", (ROOT / "Directory.Build.props").read_text())
        self.assertEqual(build_wheel.python_version(version), build_wheel.project_field("version"))

    def test_nuget_versions_become_python_versions(self) -> None:
        wanted = {"0.1.1": "0.1.1", "2.0.0-beta": "2.0.0b0", "1.0.0+abc": "1.0.0", "1.0.0-My-Test.7": "1.0.0.dev0+my.test.7"}
        self.assertEqual(wanted, {version: build_wheel.python_version(version) for version in wanted})


@needs_program
class ShippedPackageTests(InFolder):
    def test_the_single_file_beside_the_program_is_the_whole_package(self) -> None:
        shutil.copy(BUILT / "python/fedactors.py", ".")
        Path("train.py").write_text(
            "import array, json, sys, fedactors\n"
            "from fedactors import tasks\n"
            "print(json.dumps({path.split('fedactors.py/')[1]: source.decode() "
            "for path, source in fedactors.__loader__.sources.items()}), file=open('modules.json', 'w'))\n"
            "for task in tasks({'w': array.array('f', [0])}, data=([[1.0]] * 7, [0] * 7)):\n"
            "    print('rows', sum(len(y) for _, y in task.batches()))\n"
        )
        self.assertIn("rows 7", python("-S", "train.py"))
        modules = json.loads(Path("modules.json").read_text())
        self.assertEqual({name: (BUILT / "python" / name).read_text("utf-8") for name in MODULES}, modules)

    def test_a_trainer_ignores_an_installed_package_of_another_version(self) -> None:
        python("-m", "venv", "--without-pip", "venv")
        (packages,) = Path("venv").glob("lib/python*/site-packages")
        for place in (packages, Path("on-path"), Path(".")):
            (place / "fedactors").mkdir(parents=True)
            (place / "fedactors/__init__.py").write_text("raise ImportError('another version')")
        Path("train.py").write_text(
            "import array, fedactors\n"
            "for task in fedactors.tasks({'w': array.array('f', [0])}, data=([[1.0]], [0])):\n"
            "    list(task.batches())\n"
        )
        Path("run.conf").write_text(
            "run.rounds = 1, data { source = none, centres = 1 }, model { kind = python, script = train.py }\n"
            f'trainer.python = "{Path("venv/bin/python").absolute()}"'
        )
        environment = {**os.environ, "PYTHONPATH": str(Path("on-path").absolute())}
        done = subprocess.run(["dotnet", str(PROGRAM), "run", "run.conf"], env=environment, capture_output=True, text=True)
        self.assertEqual(0, done.returncode, done.stderr)
