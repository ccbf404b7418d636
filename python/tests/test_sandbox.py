"""The sandbox, through the built command line."""

from __future__ import annotations

import ctypes
import json
import select
import shutil
import subprocess
from pathlib import Path

from built_program import PROGRAM, ROOT, InFolder, attempt, needs_program

PAGE = (ROOT / "docs" / "SANDBOX.md").read_text()
WAITING = """
import array, subprocess, time, fedactors
for task in fedactors.tasks({"w": array.array("f", [0])}, data=([[1.0]], [0])):
    print(subprocess.Popen(["sleep", "60"], start_new_session=True).pid)
    time.sleep(60)
"""


@needs_program
class SandboxTests(InFolder):
    def setUp(self) -> None:
        super().setUp()
        Path("kit").mkdir()
        self.notes = self.check("")["notes"]
        if "the sandbox is unavailable" in self.notes[0]:
            self.skipTest(self.notes[0])

    def check(self, settings: str) -> dict:
        Path("kit/node.conf").write_text(f'node.seeds = ["https://localhost:1"]\n{settings}')
        done = attempt("check", "kit/node.conf", "--sandbox", "--json")
        report = json.loads(done.stdout)
        self.assertEqual(int(not report["hasPassed"]), done.returncode)
        return report

    def test_check_reports_what_the_page_shows_and_tries_the_kit(self) -> None:
        for note in self.notes:
            self.assertTrue(note in PAGE or any(map(str.isdigit, note)), note)
        self.assertIn("cannot open the kit", self.notes[-1])
        self.assertIn("CAN open the kit", self.check("trainer.sandbox.kind = none")["notes"][-1])
        self.assertFalse(self.check("trainer.sandbox.files = [absent]")["isAvailable"])
        self.assertFalse(self.check("trainer.python = absent")["hasPassed"])

    def test_the_wrapper_of_the_page_hides_the_kit(self) -> None:
        trial = ["bwrap", "--unshare-all", "--ro-bind", "/", "/", "--proc", "/proc", "/usr/bin/python3", "-V"]
        if not shutil.which("bwrap") or subprocess.run(trial, capture_output=True).returncode:
            self.skipTest("This test needs bubblewrap, user namespaces and /usr/bin/python3.")
        self.assertIn("cannot open the kit", self.check(PAGE.split("```hocon")[-1].split("```")[0])["notes"][-1])

    def test_no_process_outlives_a_host_that_is_killed(self) -> None:
        Path("train.py").write_text(WAITING)
        Path("run.conf").write_text(
            "data { source = none, centres = 1 }, model { kind = python, script = train.py }\n"
            "trainer.sandbox.installed-code = true"
        )
        with subprocess.Popen(["dotnet", str(PROGRAM), "check", "run.conf"], stderr=subprocess.PIPE, text=True) as host:
            child = next(int(line) for line in host.stderr if line.strip().isdigit())
            # A descriptor from pidfd_open, which conda's Python lacks, becomes readable when the process ends.
            with open(ctypes.CDLL(None).syscall(434, child, 0), "rb", buffering=0) as ended:
                self.assertEqual([], select.select([ended], [], [], 0)[0])
                host.kill()
                self.assertEqual([ended], select.select([ended], [], [], 20)[0])
