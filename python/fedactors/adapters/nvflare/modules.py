"""Makes `import nvflare.client` return the adapter's API, whether or not nvflare is installed."""

from __future__ import annotations

import importlib
import importlib.machinery
import importlib.util
import sys
from typing import Any

from .._errors import AdapterError
from . import api, tracking, types

_CONTENTS: dict[str, dict[str, Any]] = {
    "nvflare.client.config": {name: getattr(types, name) for name in ("ConfigKey", "ExchangeFormat", "TransferType")},
    "nvflare.client.decorator": {"train": api.train, "evaluate": api.evaluate},
    "nvflare.apis.analytix": {"AnalyticsDataType": types.AnalyticsDataType, "LogWriterName": types.LogWriterName},
    "nvflare.apis.fl_constant": {"FLMetaKey": types.MetaKey},
    "nvflare.app_common.abstract.fl_model": {"FLModel": types.FLModel, "ParamsType": types.ParamsType, "MetaKey": types.MetaKey},
    "nvflare.app_common.app_constant": {"ModelName": types.ModelName},
    "nvflare.app_common.np.constants": {"NPConstants": types.NPConstants},
}


def install() -> Any:
    """Installs and returns the module nvflare.client. Of an installed nvflare, only the API and the writers are replaced."""
    spec = importlib.util.find_spec("nvflare")
    sys.modules.update({"nvflare.client.api": api, "nvflare.client.tracking": tracking})
    # A plain folder named nvflare next to the script is a namespace package, which has no origin.
    if spec is None or spec.origin is None:
        for name, contents in _CONTENTS.items():
            vars(_module(name)).update(contents)
        functions = {name: value for name, value in vars(api).items() if getattr(value, "__module__", "") == api.__name__}
        vars(_module("nvflare.client")).update(
            functions, FLModel=types.FLModel, ParamsType=types.ParamsType, AnalyticsDataType=types.AnalyticsDataType
        )
    client = importlib.import_module("nvflare.client")
    for name in ("init", "is_running", "receive", "send"):
        if getattr(client, name, None) is not getattr(api, name):
            raise AdapterError(
                f"the installed nvflare does not take {name} from nvflare.client.api, so FedActors cannot replace it. Remove "
                "nvflare, which the adapter does not need, or install an earlier release"
            )
    vars(client).update(api=api, tracking=tracking)
    return client


def _module(name: str) -> Any:
    if name not in sys.modules:
        sys.modules[name] = importlib.util.module_from_spec(importlib.machinery.ModuleSpec(name, None, is_package=True))
        parent, _, child = name.rpartition(".")
        if parent:
            setattr(_module(parent), child, sys.modules[name])
    return sys.modules[name]
