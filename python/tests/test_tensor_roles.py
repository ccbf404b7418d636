"""Tensor roles within the trainer: which tensors are sent, which stay, and how files are loaded."""

from __future__ import annotations

import array
import contextlib
import hashlib
import io
import json
import unittest
import warnings
from pathlib import Path

from built_program import InFolder, needs

import fedactors
from fedactors._errors import ShareableError
from fedactors._pipe import Incoming
from fedactors.models import ArrayModel, TorchModel

with contextlib.suppress(ImportError):
    import torch
    from safetensors.torch import save, save_file
    from torch import nn

TASK = object()


def network(seed: int = 0):
    torch.manual_seed(seed)
    model = nn.ModuleDict({"base": nn.Linear(3, 3), "norm": nn.BatchNorm1d(3), "z": nn.Linear(3, 3), "a": nn.Linear(3, 3)})
    model.base.requires_grad_(False)
    model.a.weight = model.z.weight
    model.register_buffer("order", torch.randperm(7))
    model.register_buffer("large", torch.tensor([2**40 + seed + 1]))
    model.register_buffer("mask", torch.tensor([float(seed), float("-inf")]))
    model.register_buffer("empty", torch.zeros(0))
    return model


def arranged(model, **request):
    known = TorchModel(model)
    known.answer, _ = known.arrange({"trained": [name for name, _ in known.shapes()], **request})
    return known


def vector(known) -> bytes:
    return b"".join(bytes(piece) for piece in known.save().pieces)


def values(known) -> dict:
    flat = torch.frombuffer(bytearray(vector(known)), dtype=torch.float32)
    return dict(zip((name for name, _ in known.tensors), flat.split([tensor.numel() for _, tensor in known.tensors])))


@needs("torch", "safetensors")
class TensorRolesTests(InFolder):
    def test_each_tensor_is_described_once_with_its_role_and_all_its_names(self):
        described = TorchModel(network()).describe()

        travelling = {tensor["name"]: tensor.get("role") for tensor in described["parameters"]}
        parameters = dict.fromkeys(["a.bias", "a.weight", "norm.bias", "norm.weight", "z.bias"])
        self.assertEqual(travelling, {**parameters, "norm.running_mean": "buffer", "norm.running_var": "buffer"})
        self.assertEqual(described["parameters"][1]["aliases"], ["z.weight"])
        staying = {tensor["name"]: tensor["role"] for tensor in described["others"]}
        kept = dict.fromkeys(["large", "mask", "order"], "kept")
        self.assertEqual(staying, {"base.bias": "frozen", "base.weight": "frozen", "norm.num_batches_tracked": "kept", **kept})

    def test_the_digest_of_a_base_is_that_of_its_float32_file_in_any_type_and_layout(self):
        model = network().bfloat16()
        model.base.weight.data = model.base.weight.data.t().contiguous().t()
        file = save({f"base.{name}": tensor.float().contiguous() for name, tensor in model.base.state_dict().items()})

        self.assertEqual(arranged(model).answer["frozen_digest"], hashlib.sha256(file).hexdigest())
        self.assertEqual(arranged(model.float()).answer["frozen_digest"], hashlib.sha256(file).hexdigest())

    def test_replaced_tensors_are_followed(self):
        def assign(model):
            model.load_state_dict({name: tensor.clone() for name, tensor in model.state_dict().items()}, assign=True)

        def rebind(model):
            model.norm.running_mean = model.norm.running_mean.clone()

        for replace in (lambda model: model.double(), assign, rebind):
            model = network()
            known = arranged(model)
            first = vector(known)
            replace(model)
            model.norm.running_mean += 2
            model.norm.bias.data += 3
            known.finish()
            self.assertEqual((values(known)["norm.running_mean"][0], values(known)["norm.bias"][0]), (2, 3))
            known.load(Incoming.of(first), TASK)
            self.assertEqual((model.norm.running_mean[0], model.norm.bias[0]), (0, 0))

    def test_what_cannot_be_followed_is_refused_by_name(self):
        def untie(model):
            model.a.weight = nn.Parameter(model.a.weight + 1)

        for change, message in [
            (untie, "a.weight and z.weight were one tied tensor"),
            (lambda model: model.base.bias.data.add_(1e-5), "base.bias is frozen"),
            (lambda model: model.add_module("late", nn.Linear(1, 1, bias=False)), "late.weight was added"),
            (lambda model: setattr(model.z, "bias", nn.Parameter(torch.zeros(4))), r"z.bias had the shape \[3\]"),
        ]:
            model = network()
            known = arranged(model)
            change(model)
            self.assertRaisesRegex(ShareableError, message, known.finish)

    def test_a_cast_to_sixteen_bits_is_reported_and_does_not_count_as_a_change_of_the_base(self):
        model = network()
        known = arranged(model)
        known.load(Incoming.of(vector(known)), TASK)
        model.bfloat16()
        self.assertEqual(known.finish()["rounded"]["a.weight"], "BF16")
        known.load(Incoming.of(vector(known)), TASK)
        model.float()
        self.assertEqual(known.finish()["rounded"]["a.weight"], "BF16")

    def test_a_site_trains_with_its_own_integers_and_is_evaluated_with_those_of_the_file(self):
        model = network()
        known, first = arranged(model), model.order.clone()
        model.order += 1
        with contextlib.redirect_stderr(io.StringIO()) as said:
            known.finish()
        known.load(Incoming.of(vector(known)))
        self.assertTrue(torch.equal(model.order, first))
        self.assertIn("order changes in training", said.getvalue())
        known.load(Incoming.of(vector(known)), TASK)
        self.assertTrue(torch.equal(model.order, first + 1))

    def test_a_constant_buffer_that_the_run_moves_is_named(self):
        model = nn.Linear(1, 1, bias=False)
        model.register_buffer("positions", torch.zeros(1))
        known = TorchModel(model)
        with contextlib.redirect_stderr(io.StringIO()) as said:
            for noise in (0, 0, 0.1):
                self.assertEqual(said.getvalue(), "")
                known.load(Incoming.of(array.array("f", [noise, 1])), TASK)
                known.finish()
        self.assertIn("the buffer positions never changes", said.getvalue())

    def test_the_tensors_that_stay_are_saved_exactly(self):
        model, other = network(0), network(1)
        known = arranged(model)
        known.arrange({"trained": [entry.name for entry in known.rest], "save_to": "rest"})

        self.assertNotEqual(arranged(other).answer["kept_digest"], known.answer["kept_digest"])
        self.assertEqual(arranged(other, file="rest").answer, known.answer)
        for name in ("order", "large", "mask", "base.weight"):
            self.assertTrue(torch.equal(other.state_dict()[name], model.state_dict()[name]), name)

    def test_load_takes_a_sharded_bfloat16_checkpoint_with_either_name_of_a_tied_tensor(self):
        wanted = network(1).bfloat16().state_dict()
        for absent in ("a.weight", "z.weight"):
            names = [name for name in wanted if name != absent]
            for shard in (0, 1):
                save_file({name: wanted[name] for name in names[shard::2]}, f"{shard}.safetensors")
            index = {"weight_map": {name: f"{at % 2}.safetensors" for at, name in enumerate(names)}}
            Path("model.safetensors.index.json").write_text(json.dumps(index))

            found = fedactors.load(network(0), ".").state_dict()

            self.assertEqual([name for name in wanted if not torch.equal(found[name], wanted[name].to(found[name].dtype))], [])

    def test_load_names_what_a_file_lacks(self):
        whole = {name: tensor.clone() for name, tensor in network().state_dict().items()}
        save_file({name: tensor for name, tensor in whole.items() if name != "base.bias"}, "partial")
        save_file({name: tensor for name, tensor in whole.items() if name != "order"}, "older")
        Path("cut").write_bytes(Path("older").read_bytes()[:-1])

        self.assertRaisesRegex(ValueError, r"the model has base.bias\[3\]", fedactors.load, network(), "partial")
        self.assertRaisesRegex(ValueError, "cut is truncated", fedactors.load, network(), "cut")
        self.assertWarnsRegex(UserWarning, "older has no order", fedactors.load, network(), "older")

    def test_load_is_silent_about_the_counters_that_files_of_earlier_releases_lack(self):
        state = network().state_dict()
        save_file({name: tensor.clone() for name, tensor in state.items() if name != "norm.num_batches_tracked"}, "released")

        with warnings.catch_warnings():
            warnings.simplefilter("error")
            fedactors.load(network(), "released")

    def test_load_warns_if_the_base_that_a_file_omits_is_another_one(self):
        roles = {"omits_base": True, "frozen": [], "frozen_digest": arranged(network(0)).answer["frozen_digest"]}
        trained = {name: tensor.clone() for name, tensor in network().state_dict().items() if not name.startswith("base")}
        save_file(trained, "tuned", {"fedactors.tensors": json.dumps(roles)})

        with warnings.catch_warnings():
            warnings.simplefilter("error")
            fedactors.load(network(0), "tuned")
        self.assertWarnsRegex(UserWarning, "such as base.bias", fedactors.load, network(1), "tuned")


class ArrayRolesTests(unittest.TestCase):
    def test_integers_of_a_dict_are_kept_and_named_entries_are_buffers(self):
        class Arrays(dict):
            buffers = frozenset({"mean"})

        model = Arrays(w=array.array("d", [1]), mean=array.array("f", [2]), ids=array.array("q", [3]))
        known = ArrayModel(model, None)
        known.load(Incoming.of(array.array("f", [5, 4])))

        self.assertEqual([tensor.get("role") for tensor in known.describe()["parameters"]], ["buffer", None])
        self.assertEqual({name: list(held) for name, held in model.items()}, {"w": [4], "mean": [5], "ids": [3]})
