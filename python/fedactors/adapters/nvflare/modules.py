"""Makes `import nvflare.client` give the adapter's API, with or without an installed nvflare."""

from __future__ import annotations

import importlib
import importlib.machinery
import importlib.util
import sys
from typing import Any

from . import api, tracking, types

_CONTENTS: dict[str, dict[str, Any]] = {
    "nvflare.client.config": {"TransferType": types.TransferType, "ExchangeFormat": types.ExchangeFormat},
    "nvflare.client.decorator": {"train": api.train, "evaluate": api.evaluate},
    "nvflare.apis.analytix": {"AnalyticsDataType": types.AnalyticsDataType},
    "nvflare.apis.fl_constant": {"FLMetaKey": types.MetaKey},
    "nvflare.app_common.abstract.fl_model": {"FLModel": types.FLModel, "ParamsType": types.ParamsType, "MetaKey": types.MetaKey},
    "nvflare.app_common.app_constant": {"ModelName": types.ModelName},
    "nvflare.app_common.np.constants": {"NPConstants": types.NPConstants},
}


def install() -> Any:
    """Returns the module nvflare.client. An installed nvflare keeps everything but the API's connection and the writers."""
    spec = importlib.util.find_spec("nvflare")
    sys.modules.update({"nvflare.client.api": api, "nvflare.client.tracking": tracking})
    # A mere folder of that name beside the script has no origin.
    if spec is None or spec.origin is None:
        for name, contents in _CONTENTS.items():
            vars(_module(name)).update(contents)
        functions = {name: value for name, value in vars(api).items() if getattr(value, "__module__", "") == api.__name__}
        vars(_module("nvflare.client")).update(
            functions, FLModel=types.FLModel, ParamsType=types.ParamsType, AnalyticsDataType=types.AnalyticsDataType
        )
    client = importlib.import_module("nvflare.client")
    vars(client).update(api=api, tracking=tracking)
    return client


def _module(name: str) -> Any:
    if name not in sys.modules:
        sys.modules[name] = importlib.util.module_from_spec(importlib.machinery.ModuleSpec(name, None, is_package=True))
        parent, _, child = name.rpartition(".")
        if parent:
            setattr(_module(parent), child, sys.modules[name])
    return sys.modules[name]
