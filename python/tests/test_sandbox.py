"""The sandbox, through the built command line."""

from __future__ import annotations

import ctypes
import json
import select
import shutil
import subprocess
import sys
from pathlib import Path

from built_program import PROGRAM, ROOT, InFolder, attempt, needs_program

PAGE = (ROOT / "docs" / "reference" / "site-code.md").read_text()
# Runs a command as on a kernel without Landlock: its first system call answers ENOSYS.
WITHOUT_LANDLOCK = """
import ctypes, os, struct, sys
steps = [(0x20, 0, 0, 0), (0x15, 0, 1, 444), (6, 0, 0, 0x50000 + 38), (6, 0, 0, 0x7FFF0000)]
code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
libc = ctypes.CDLL(None)
libc.prctl(38, 1, 0, 0, 0)
libc.prctl(22, 2, struct.pack("HP", len(steps), ctypes.addressof(code)), 0, 0)
os.execvp(sys.argv[1], sys.argv[1:])
"""
LOOP = """
import array, fedactors
for task in fedactors.tasks({"w": array.array("f", [0])}):
    pass
"""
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
        probe = Path(__file__).with_name("kernel_confines.py")
        if subprocess.check_output([sys.executable, str(probe)], text=True).strip() != "True":
            self.skipTest("This kernel lacks Landlock, or forbids seccomp's listeners or inspection.")
        self.assertNotIn("unavailable", self.notes[0])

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

    def init(self, folder: str, *options: str, wrapper: tuple[str, ...] = ()) -> subprocess.CompletedProcess:
        for site, first in (("a", 30), ("b", 35)):
            rows = "".join(f"{first + row * 7 % 23},{'yes' if row % 2 else 'no'}\n" for row in range(40))
            Path(f"{site}.csv").write_text(f"age,died\n{rows}")
        words = ["init", "--to", folder, "--label", "died", "a=a.csv", "b=b.csv", *options]
        if not wrapper:
            return attempt(*words)
        return subprocess.run([*wrapper, "dotnet", str(PROGRAM), *words], capture_output=True, text=True)

    def test_init_drops_a_missing_sandbox_only_for_the_users_own_script_and_says_so(self) -> None:
        Path("train.py").write_text(LOOP)
        older, dropped = (sys.executable, "-c", WITHOUT_LANDLOCK), "trainer.sandbox.kind = none"

        self.assertIn(dropped, self.init("own", "--model", "train.py", wrapper=older).stdout)
        self.assertIn(dropped, Path("own/kits/a/node.conf").read_text())
        self.assertIn("is declined at a, b", self.init("plain", wrapper=older).stdout)
        self.assertNotIn("unavailable", self.init("confined", "--model", "train.py").stdout)
        for folder in ("plain", "confined"):
            self.assertNotIn(dropped, Path(folder, "kits/a/node.conf").read_text())

    def test_init_keeps_the_sandbox_of_a_remote_site(self) -> None:
        Path("train.py").write_text(LOOP)
        older, dropped = (sys.executable, "-c", WITHOUT_LANDLOCK), "trainer.sandbox.kind = none"
        # A site without a table is accepted only if the initial model is given.
        header = json.dumps({"w": {"dtype": "F32", "shape": [1], "data_offsets": [0, 4]}}).encode()
        Path("first.safetensors").write_bytes(len(header).to_bytes(8, "little") + header + bytes(4))

        done = self.init("own", "remote", "--model", "train.py", "--set", "model.from=first.safetensors", wrapper=older)

        self.assertIn("is declined at remote", done.stdout, done.stderr)
        self.assertIn(dropped, Path("own/kits/a/node.conf").read_text())
        self.assertNotIn(dropped, Path("own/kits/remote/node.conf").read_text())

    def test_the_researchers_trial_meets_the_limits_of_the_sites(self) -> None:
        Path("train.py").write_text(f"open({str(Path('outside').resolve())!r}, 'w')\n{LOOP}")

        refused = self.init("first", "--model", "train.py")

        self.assertRegex(refused.stderr, r"PermissionError.*\(train.py, line 1\).*It ran in the sandbox")
        self.assertFalse(Path("outside").exists())
        self.assertEqual(0, self.init("second", "--model", "train.py", "--set", "trainer.sandbox.kind=none").returncode)

    def test_the_trial_reads_what_the_sites_let_code_read(self) -> None:
        shared = Path("shared.txt").resolve()
        shared.write_text("text")
        Path("train.py").write_text(f"open({str(shared)!r})\n{LOOP}")

        allowed = self.init("first", "--model", "train.py", "--set", f'trainer.sandbox.files=["{shared}"]')

        self.assertEqual(0, allowed.returncode, allowed.stderr)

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
