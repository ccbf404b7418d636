"""The notebook client and evaluation-only runs, through the built command line."""

from __future__ import annotations

import contextlib
import io
import json
import os
import shutil
import sys
from pathlib import Path
from unittest import mock

from built_program import PROGRAM, ROOT, InFolder, command, needs, needs_program, records, write_table

import fedactors
from fedactors.client._cluster import Cluster
from fedactors.client._program import Program

TABLE = "model.kind = softmax, data { source = csv, centres = 3, csv { file = rows.csv, label = y } }, run.rounds = 3"


def weights(path: object) -> bytes:
    """The weights of a model file, without its metadata."""
    content = Path(str(path)).read_bytes()
    return content[8 + int.from_bytes(content[:8], "little") :]


class StartTests(InFolder):
    def test_start_shows_what_the_command_says(self) -> None:
        Path("start").write_text("""import sys; print("Left out: a.txt", file=sys.stderr); print('{"runId": "own"}')""")
        with contextlib.redirect_stderr(io.StringIO()) as shown:
            run = Cluster(Program(sys.executable), []).start("run.conf")
        self.assertEqual(("own", "Left out: a.txt\n"), (run.name, shown.getvalue()))


@needs_program
@mock.patch.dict(os.environ, FEDACTORS_PROGRAM=str(PROGRAM))
class LocalRunTests(InFolder):
    def setUp(self) -> None:
        super().setUp()
        write_table("rows.csv", 300, seed=1)
        Path("run.conf").write_text(TABLE)

    def test_a_run_needs_neither_pandas_nor_tqdm_and_has_the_figures_of_its_report(self) -> None:
        with mock.patch.dict(sys.modules, {"pandas": None, "tqdm.auto": None}), contextlib.redirect_stderr(io.StringIO()) as bar:
            run = fedactors.run("run.conf", {"run": {"rounds": 4}, "description": 'a "quoted" ${text}'})
            rounds, sites = run.rounds(), run.sites()
        reported = [json.loads(line) for line in run.report.with_name("rounds.jsonl").read_text().splitlines()]
        self.assertIn("4/4 loss", bar.getvalue())
        self.assertEqual([(row["round"], row["trainLoss"]) for row in reported], [(r["round"], r["train_loss"]) for r in rounds])
        self.assertEqual((reported[3]["loss"], 3), (run.metrics()["loss"], len(sites)))
        self.assertEqual(weights(run.out / "model.safetensors"), weights(run.export("copy.safetensors")))

    def test_a_stopped_run_shows_its_rounds_and_resumes(self) -> None:
        run = fedactors.start("run.conf", {"run.rounds": 1_000_000})
        self.addCleanup(run.stop)
        while len(run.rounds()) < 2:
            self.assertRaises(TimeoutError, run.wait, timeout=0.1)
        run.stop()
        resumed = fedactors.start("run.conf", {"run.rounds": 1_000_000}, out=run.out, resume=True)
        self.addCleanup(resumed.stop)
        while len(resumed.rounds()) <= len(run.rounds()):
            self.assertRaises(TimeoutError, resumed.wait, timeout=0.1)
        self.assertEqual(records(run.rounds())[1]["next_model"], records(resumed.rounds())[1]["next_model"])

    def test_a_mistake_raises_the_message_of_the_command_line(self) -> None:
        with self.assertRaisesRegex(fedactors.FedActorsError, "run.rouds.*rounds") as raised:
            fedactors.run("run.conf", {"run.rouds": 4}, progress=False)
        self.assertEqual(2, raised.exception.exit_code)
        with self.assertRaisesRegex(fedactors.FedActorsError, "nowhere is not a program"):
            fedactors.run("run.conf", program="nowhere")

    def test_an_evaluation_keeps_the_model_and_finds_the_metrics_of_the_run_that_trained_it(self) -> None:
        training = {"strategy.name": "fedadam", "run.cohort": 2}
        trained = fedactors.run("run.conf", training, progress=False)
        model = trained.out / "model.safetensors"
        with self.assertWarnsRegex(UserWarning, "strategy.name has no effect with run.rounds = 0"):
            scored = fedactors.run("run.conf", {**training, "run.rounds": 0, "model.from": model}, progress=False)
        self.assertEqual(trained.metrics(), scored.metrics())
        self.assertEqual(weights(model), weights(scored.out / "model.safetensors"))
        self.assertEqual([1, 1, 1], [site["counted"] for site in records(scored.sites())])

    def test_a_script_is_evaluated_without_entering_its_loop_and_a_failed_evaluation_fails_the_run(self) -> None:
        Path("train.py").write_text(
            "import array, fedactors\n"
            "model = {'w': array.array('f', [fedactors.settings['w']])}\n"
            "evaluate = lambda batches: {'dice': fedactors.Mean(model['w'][0] / fedactors.settings['by'] + batches.centre, 10)}\n"
            "for task in fedactors.tasks(model, evaluate=evaluate):\n"
            "    raise SystemExit('trained')\n"
        )
        Path("run.conf").write_text(
            "data { source = none, centres = 2 }, model { kind = python, script = train.py, settings.w = 3 }"
        )
        command("model", "first", "run.conf", "--to", "old.safetensors")
        settings = {"run.rounds": 0, "model.from": "old.safetensors", "model.settings.w": 0}
        run = fedactors.run("run.conf", {**settings, "model.settings.by": 4}, progress=False)
        self.assertEqual((1.25, [0.75, 1.75]), (run.metrics()["dice"], [site["dice"] for site in records(run.sites())]))
        with self.assertRaisesRegex(fedactors.FedActorsError, "could not be evaluated.*ZeroDivisionError"):
            fedactors.run("run.conf", {**settings, "model.settings.by": 0}, progress=False)

    @needs("safetensors", "numpy")
    def test_weights_are_those_that_safetensors_reads(self) -> None:
        from safetensors.numpy import load_file

        run = fedactors.run("run.conf", progress=False)
        found, wanted = run.weights(), load_file(run.out / "model.safetensors")
        self.assertEqual({name: array.tolist() for name, array in wanted.items()}, {name: found[name].tolist() for name in found})

    @needs("nbclient", "ipykernel", "torch", "pandas")
    def test_the_sample_notebook_runs(self) -> None:
        import nbclient
        import nbformat

        shutil.copytree(ROOT / "samples/Notebook", "sample", ignore=shutil.ignore_patterns("runs"))
        notebook = nbformat.read("sample/federated.ipynb", as_version=4)
        # The kernel of this Python, whichever kernels the user has installed.
        Path("kernels/own").mkdir(parents=True)
        kernel = {"argv": [sys.executable, "-m", "ipykernel_launcher", "-f", "{connection_file}"], "language": "python"}
        Path("kernels/own/kernel.json").write_text(json.dumps({**kernel, "display_name": "own"}))
        with mock.patch.dict(os.environ, JUPYTER_PATH=os.getcwd(), IPYTHONDIR=os.getcwd()):
            nbclient.NotebookClient(notebook, kernel_name="own", timeout=300).execute(cwd="sample")
        (accuracy,) = (cell.outputs[0].data["text/plain"] for cell in notebook.cells if "run.load(" in cell.source)
        self.assertGreater(float(accuracy), 0.9)


@needs_program
@mock.patch.dict(os.environ, FEDACTORS_PROGRAM=str(PROGRAM))
class ClusterRunTests(InFolder):
    def test_an_operator_trains_and_then_evaluates_in_the_clear_and_under_masks(self) -> None:
        Path("run.conf").write_text(
            "name = first, model.kind = softmax, data { source = declared, centres = 4 }, run { rounds = 3, members-min = 4 }"
        )
        sites = {}
        for number, name in enumerate("abcd"):
            write_table(f"{name}.csv", 400, seed=number)
            sites[name] = f'data {{ source = csv, csv {{ file = "../{name}.csv", label = y, test-share = 0.5 }} }}'
        self.start_cluster("run.conf", sites)
        cluster = fedactors.connect("olga")
        first = cluster.get_run("first").wait(timeout=120)
        self.assertEqual([(1, 4), (2, 4), (3, 4)], [(row["round"], row["counted"]) for row in records(first.rounds())])
        trained, model = first.metrics(), first.export("first.safetensors")

        evaluation = {"run.rounds": 0, "model.from": model}
        clear = cluster.start("run.conf", {**evaluation, "name": "clear"}).wait(timeout=120)
        self.assertAlmostEqual(trained["accuracy"], clear.metrics()["accuracy"], places=9)
        self.assertEqual(weights(model), weights(clear.export("clear.safetensors")))

        masks = {"aggregation.encryption": "secagg-plus", "run.uploads-min": 3}
        masked = cluster.start("run.conf", {**evaluation, **masks, "name": "masked"}).wait(timeout=120)
        self.assertEqual(trained, masked.metrics())
        self.assertEqual([None] * 4, [site.get("accuracy") for site in records(masked.sites())])
        self.assertIn("nothing is trained", command("site", "log", "--kit", "a"))
        self.assertEqual(trained, first.wait().metrics())

        # A run that waits for a fifth site holds up the queue, but not a run that is started now.
        cluster.start("run.conf", {"name": "waiting", "run.members-min": 5, "data.centres": 5})
        beside = cluster.start("run.conf", {**evaluation, "name": "beside"}, now=True).wait(timeout=120)
        self.assertEqual(clear.metrics(), beside.metrics())
        phases = [(run["runId"], run["phase"]) for run in cluster.status()["runs"]]
        self.assertEqual([("waiting", "waiting"), ("beside", "ended")], phases)
        self.assertEqual("waiting", cluster.get_run().name)
