"""The metadata that peft needs to load a model's trained tensors as an adapter."""

from __future__ import annotations

import enum
import json
import sys
from typing import Any

from .roles import BUFFER, Entry, identity

_PREFIX = "base_model.model."


def describe_adapter(model: Any, entries: list[Entry]) -> str | None:
    """Sets the entries' adapter names and returns the text of adapter_config.json, or None unless there is exactly one adapter.
    """
    peft = sys.modules.get("peft")
    owner = next((module for module in model.modules() if isinstance(_configs(module), dict)), None) if peft else None
    if peft is None or owner is None:
        return None
    active = owner.active_adapters() if callable(owner.active_adapters) else owner.active_adapters
    if len(active) != 1:
        return None
    config = owner.peft_config[active[0]]
    saved = peft.get_peft_model_state_dict(owner, owner.state_dict(), active[0], save_embedding_layers=False)
    by_identity = {identity(entry.value): entry for entry in entries}
    # Prompt tuning and pruned adapters save tensors that peft computes; only peft can write those files.
    if not all(identity(value) in by_identity for value in saved.values()):
        return None
    # peft omits the base's buffers, although training changes some. It loads them if an adapter has them under their own names.
    named = {identity(value) for value in saved.values()}
    for name, value in owner.state_dict().items():
        entry = by_identity.get(identity(value))
        if entry is not None and identity(value) not in named and (entry.role == BUFFER or entry.integer_type):
            saved[name] = value
    for name, value in saved.items():
        by_identity[identity(value)].adapter_name = name if isinstance(owner, peft.PeftModel) else _PREFIX + name
    settings = {**config.to_dict(), "inference_mode": True}
    if config.task_type is None and isinstance(owner, peft.PeftModel):
        base = type(owner.get_base_model())
        settings["auto_mapping"] = {"base_model_class": base.__name__, "parent_library": base.__module__}
    return json.dumps(settings, default=_plain, sort_keys=True)


def _configs(module: Any) -> Any:
    # Wrappers such as torch.compile forward attributes to the inner module. Skip them, because their names have a prefix.
    is_own = "peft_config" in vars(module) or hasattr(type(module), "peft_config")
    return module.peft_config if is_own and hasattr(module, "active_adapters") else None


def _plain(value: Any) -> Any:
    return sorted(value) if isinstance(value, (set, frozenset)) else value.value if isinstance(value, enum.Enum) else str(value)
