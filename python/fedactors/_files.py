"""Loads model files into PyTorch modules."""

from __future__ import annotations

import json
import os
import warnings
from typing import Any

from ._safetensors import TensorFile, digest
from .models import TorchModel
from .models.roles import BUFFER, KEPT, Entry

_ROLES_NOTE = "fedactors.tensors"
_NAMES_IN_FOLDER = ["model.safetensors", "adapter_model.safetensors", "model.safetensors.index.json"]


def load(model: Any, path: Any) -> Any:
    """Loads the weights of a file into a PyTorch model, and returns the model.

    path: a safetensors file from a run, from Hugging Face or of a peft adapter, or the folder that contains it.

    If the file has no frozen base, the model keeps its current base weights, which must be those used in the run.
    """
    files = _open(os.fspath(path))
    known = TorchModel(model)
    places = {name: file for file in files for name in file.entries}
    found = {entry: name for entry in known.entries for name in reversed(entry.all_names) if name in places}
    missing = [entry for entry in known.entries if entry not in found and not entry.is_counter]
    roles = json.loads(files[0].notes.get(_ROLES_NOTE, "{}"))
    for entry, name in found.items():
        if (shape := places[name].entries[name]["shape"]) != entry.shape:
            raise ValueError(f"the model has {entry.name}{entry.shape}; {path} has {name}{shape}")
    floats = [entry for entry in missing if entry.role != KEPT]
    is_adapter = bool(found) and all(name == entry.adapter_name for entry, name in found.items())
    if floats and roles.get("omits_base") and found:
        _require_base(floats + [entry for entry in found if entry.name in roles["frozen"]], roles, path)
    elif lacking := [entry for entry in floats if not is_adapter or (entry.adapter_name and entry.role != BUFFER)]:
        names = ", ".join(sorted(places)[:12]) + (f" and {len(places) - 12} more" if len(places) > 12 else "")
        raise ValueError(f"the model has {lacking[0].name}{lacking[0].shape}; {path} has no such tensor. It has {names}")
    elif missing and not is_adapter and not roles.get("omits_base"):
        names = ", ".join(entry.name for entry in missing[:5])
        warnings.warn(f"{path} has no {names}: the model keeps its own values", stacklevel=2)
    for entry, name in found.items():
        places[name].fill(name, entry.value)
    return model


def _require_base(base: list[Entry], roles: dict[str, Any], path: Any) -> None:
    own = digest({entry.name: entry.value for entry in base}) or ""
    if own != roles.get("frozen_digest"):
        # Only a warning, because the same base in a different precision has a different digest.
        warnings.warn(
            f"{path} was trained on a frozen base with the digest {roles.get('frozen_digest', '')[:8]}. The tensors that it "
            f"omits, such as {base[0].name}, have the digest {own[:8]} here. Load the same base weights with the same dtype",
            stacklevel=3,
        )


def _open(path: str) -> list[TensorFile]:
    if os.path.isdir(path):
        inside = [file for name in _NAMES_IN_FOLDER if os.path.exists(file := os.path.join(path, name))]
        if not inside:
            raise FileNotFoundError(f"{path} contains none of {', '.join(_NAMES_IN_FOLDER)}")
        path = inside[0]
    if not path.endswith(".index.json"):
        return [TensorFile(path)]
    with open(path, encoding="utf-8") as index:
        shards = sorted(set(json.load(index)["weight_map"].values()))
    return [TensorFile(os.path.join(os.path.dirname(path), shard)) for shard in shards]
