"""A model is its whole state, and what is saved is what was scored."""

from __future__ import annotations

import contextlib
import json
import runpy
import sys
import unittest
from pathlib import Path

from built_program import InFolder, attempt, command, needs, needs_program

with contextlib.suppress(ImportError):
    import numpy
    import torch
    from safetensors.torch import load_file
    from torch import nn

    from fedactors._errors import ShareableError
    from fedactors.adapters._layouts import watching_modules
    from fedactors.adapters._tensors import ClientModel, Tensors
    from fedactors.models.unsaved import UnsavedState

NETWORK = """
import torch
from torch import nn

class Net(nn.Module):
    def __init__(self):
        super().__init__()
        self.norm, self.z, self.a = nn.BatchNorm1d(2), nn.Linear(2, 2), nn.Linear(2, 2)
        self.a.weight, self.calls, self.gain = self.z.weight, 0, 1.0
        buffers = dict(is_set=torch.tensor(False), zero=torch.zeros(2, dtype=torch.int8), order=torch.tensor([1, 0]))
        for name, value in dict(buffers, mask=torch.tensor([-torch.inf]), none=torch.zeros(0)).items():
            self.register_buffer(name, value)

    def forward(self, x):
        self.calls += 1
        if self.training:
            self.is_set.fill_(True), self.zero.fill_(-3)
        return self.gain * self.a(self.z(self.norm(x[:, self.order]) + self.zero / 3 * self.is_set).tanh())

x = 30 + 5 * torch.randn(32, 2, generator=torch.Generator().manual_seed(1))
y = (x[:, 0] > 30).long()
"""
TRAIN = """
import fedactors, torch
from network import Net, x, y

torch.manual_seed(0)
model = Net()
%s
for task in fedactors.tasks(model, data=(x, y), test=(x, y)):
    %s
    for batch, labels in task.batches():
        model.zero_grad()
        task.backward(torch.nn.functional.cross_entropy(model(batch), labels))
        for parameter in model.parameters():
            if parameter.grad is not None:
                parameter.data -= task.learning_rate * parameter.grad
"""
# Site s takes s steps, and sends each tied tensor once.
CLIENT = """
import torch, nvflare.client as flare
from network import Net, x

net = Net()
flare.init()
while flare.is_running():
    net.load_state_dict(flare.receive().params)
    for _ in range(int(flare.get_site_name()[-1])):
        net(x), net.z.weight.data.add_(1)
    flare.send(flare.FLModel(params={**dict(net.named_parameters()), **dict(net.named_buffers())}))
"""


@needs_program
@needs("torch", "safetensors")
class WholeStateTests(InFolder):
    def write(self, script: str, model: str = "kind = python") -> dict:
        Path("network.py").write_text(NETWORK)
        Path("train.py").write_text(script)
        python = f"model {{ {model}, script = train.py }}, trainer.python = {json.dumps(sys.executable)}"
        Path("run.conf").write_text(f"{python}\ndata {{ source = none, centres = 2 }}, run {{ rounds = 2, deadline = 1h }}")
        return runpy.run_path("network.py")

    def assert_score(self, model, made: dict, summary: str) -> None:
        loss = nn.functional.cross_entropy(model.eval()(made["x"]), made["y"]).item()
        self.assertAlmostEqual(loss, json.loads(summary)["loss"], 5)

    def test_a_file_has_every_tensor_in_its_type_and_gives_the_runs_score_when_loaded_strictly(self):
        made = self.write(TRAIN % ("", ""))
        summary = command("run", "run.conf", "--out", "out", "--json")

        model, saved = made["Net"](), load_file("out/model.safetensors")
        model.load_state_dict(saved, strict=True)
        self.assertEqual([name for name, own in model.state_dict().items() if own.dtype != saved[name].dtype], [])
        self.assertEqual((saved["is_set"].item(), saved["zero"].tolist()), (True, [-3, -3]))
        self.assert_score(model, made, summary)

    @needs("peft")
    def test_an_adapter_has_the_buffers_of_its_base_and_gives_the_runs_score(self):
        import peft

        made = self.write(TRAIN % ('import peft; model = peft.get_peft_model(model, peft.LoraConfig(target_modules=["a"]))', ""))
        summary = command("run", "run.conf", "--out", "out", "--json")
        command("model", "export", "--model", "out", "--format", "peft", "--to", "adapter")

        torch.manual_seed(0)
        self.assert_score(peft.PeftModel.from_pretrained(made["Net"](), "adapter"), made, summary)

    def test_an_attribute_that_the_outputs_depend_on_ends_the_run_by_name(self):
        self.write(TRAIN % ("", "model.gain = 2.0"))
        done = attempt("run", "run.conf", "--out", "out")

        self.assertNotEqual(done.returncode, 0)
        self.assertIn("no file holds calls, gain", " ".join((done.stdout + done.stderr).split()))

    def test_a_file_that_misses_a_change_which_nothing_has_watched_fails_the_run(self):
        large = """model.register_buffer("table", torch.zeros(2**20 + 1, dtype=torch.int8))
model.register_forward_hook(lambda module, _, made: made * (1 + module.table[0]))"""
        self.write(TRAIN % (large, "model.table.fill_(1)"))
        done = attempt("run", "run.conf", "--out", "out")

        self.assertNotEqual(done.returncode, 0)
        self.assertRegex(" ".join(done.stderr.split()), "model.safetensors.*does not give the outputs of the trained one")

    def test_a_foreign_clients_file_has_its_tied_tensors_and_the_mean_of_its_integers(self):
        made = self.write(CLIENT, "kind = nvflare, class = network.Net")
        command("model", "first", "run.conf", "--to", "first.safetensors")
        command("run", "run.conf", "--out", "out")

        first, saved = load_file("first.safetensors"), load_file("out/model.safetensors")
        made["Net"]().load_state_dict(saved, strict=True)
        for name in ("a.weight", "z.weight"):
            self.assertTrue(torch.allclose(saved[name], first[name] + 3), name)
        # Round 2 begins with 1.5, which the clients load as 1.
        self.assertEqual((saved["norm.num_batches_tracked"].item(), saved["zero"].dtype), (2.5, torch.int8))


@needs("torch", "safetensors")
class ModuleStateTests(unittest.TestCase):
    def test_a_tie_that_only_the_clients_module_shows_completes_its_result(self):
        model = nn.Sequential(nn.Linear(1, 1, bias=False), nn.Linear(1, 1, bias=False))
        model[1].weight = model[0].weight
        tensors = Tensors({name: torch.zeros(1, 1) for name in model.state_dict()})
        with watching_modules(tensors.layouts):
            model.load_state_dict(tensors.current(copy=True))
        tensors.take({"0.weight": torch.ones(1, 1)}, is_difference=True)

        self.assertEqual([value.item() for value in tensors.current(copy=False).values()], [1, 1])

    def test_a_client_gets_its_own_types_unless_the_mean_of_integers_is_a_fraction(self):
        tensors = Tensors({"w": numpy.zeros(1), "flag": numpy.array(False), "count": numpy.array(0), "seed": numpy.array(2**40)})
        tensors.arrays["flag"][...], tensors.arrays["count"][...] = 0.9999999, 1.5

        found = {name: (value.dtype.name, value.item()) for name, value in tensors.current(copy=True).items()}
        self.assertEqual(found, dict(w=("float64", 0), flag=("bool", True), count=("float64", 1.5), seed=("int64", 2**40)))

    def test_a_client_that_changes_what_cannot_be_averaged_is_refused_by_name(self):
        tensors = Tensors({"w": numpy.zeros(1), "least": numpy.array([numpy.inf])})
        model = ClientModel(tensors, "a test")
        model.arrange({"trained": ["w"]})
        tensors.take({"w": numpy.ones(1), "least": numpy.array([numpy.inf])})
        model.finish()
        tensors.take({"w": numpy.ones(1), "least": numpy.ones(1)})

        self.assertRaisesRegex(ShareableError, "the client changes least", model.finish)

    def test_what_no_state_dict_holds_is_listed_and_reset_for_a_while(self):
        model = nn.Sequential(nn.Linear(1, 1), nn.LSTM(1, 1))
        model.register_buffer("mean", torch.zeros(1), persistent=False)
        model.register_buffer("grown", torch.zeros(0))
        model[0].history, model.rate = [], 1
        state = UnsavedState(model)
        model.eval().double()
        self.assertEqual(state.list_changed(), [])

        model.mean += 1
        model[0].history.append(2)
        model.grown, model.scale = torch.ones(1), 3
        self.assertEqual(sorted(state.list_changed()), ["0.history", "grown", "mean", "scale"])
        with state.reset():
            self.assertEqual((model.mean.item(), model[0].history, len(model.grown), hasattr(model, "scale")), (0, [], 0, False))
        self.assertEqual((model.mean.item(), model[0].history, len(model.grown), model.scale), (1, [2], 1, 3))
