"""The initial model of a script, which NVFlare takes from the job's recipe."""

from __future__ import annotations

import ast
import importlib
import os
import sys
from typing import Any, Mapping

import numpy

from .._errors import AdapterError
from .types import NPConstants


def first_model(expression: str | None, checkpoint: str | None) -> dict[str, Any]:
    """Returns the `params` of the first task. If both are set, the class supplies names and dtypes, and the file the values."""
    if expression is None and checkpoint is None:
        raise AdapterError(
            'no initial model is set. NVFlare takes it from the recipe; here, set model.class = "model.Net" (module and class), '
            "or set model.checkpoint to a .pt, .npy, .npz or .safetensors file"
        )
    made = None if expression is None else _make(expression)
    if checkpoint is None:
        return _params(made, "model.class")
    saved = _params(_read(checkpoint), "model.checkpoint")
    if made is None:
        return saved
    if not hasattr(made, "load_state_dict"):
        raise AdapterError("model.class does not create a PyTorch module, so it cannot load model.checkpoint. Remove one of the "
                           "two")
    try:
        made.load_state_dict({name: sys.modules["torch"].as_tensor(value) for name, value in saved.items()})
    except RuntimeError as error:
        raise AdapterError(f"model.checkpoint does not fit model.class: {' '.join(str(error).split())}") from None
    return _params(made, "model.class")


def _make(expression: str) -> Any:
    path, bracket, rest = expression.partition("(")
    module, _, name = path.strip().replace(":", ".").rpartition(".")
    wrong = f'model.class is "{expression}"'
    try:
        call: Any = ast.parse(f"f({rest}" if bracket else "f()", mode="eval").body
        arguments = [ast.literal_eval(each) for each in call.args]
        options = {each.arg: ast.literal_eval(each.value) for each in call.keywords}
    except (AttributeError, SyntaxError, ValueError):
        module = ""
    if not module:
        raise AdapterError(f'{wrong}. Write module and class, with constants as arguments: "model.Net(classes=3)"')
    make = getattr(importlib.import_module(module), name, None)
    if make is None:
        raise AdapterError(f"{wrong}, but the module {module} has no {name}")
    try:
        return make(*arguments, **options)
    except TypeError as error:
        raise AdapterError(f'{wrong}: {error}. Pass its arguments in parentheses: "{path}(name=value)"') from None


def _read(path: str) -> Any:
    if not os.path.isfile(path):
        raise AdapterError(f"model.checkpoint: {path} does not exist. The path is relative to the configuration file")
    extension = os.path.splitext(path)[1]
    if extension in (".npy", ".npz"):
        return numpy.load(path)
    if extension == ".safetensors":
        return importlib.import_module("safetensors.torch" if "torch" in sys.modules else "safetensors.numpy").load_file(path)
    torch = importlib.import_module("torch")
    try:
        saved = torch.load(path, map_location="cpu", weights_only=True)
    except Exception:
        raise AdapterError(
            f"model.checkpoint: {os.path.basename(path)} is not a state dict. Write it with torch.save(model.state_dict(), ...)"
        ) from None
    # NVFlare and Lightning checkpoints nest the tensors under a key.
    inner = (saved.get(key) for key in ("model", "state_dict") if isinstance(saved, Mapping))
    return next((each for each in inner if isinstance(each, Mapping)), saved)


def _params(model: Any, setting: str) -> dict[str, Any]:
    if hasattr(model, "layers") and hasattr(model, "get_weights"):
        # NVFlare builds a Keras model from this attribute.
        if not model.built and hasattr(model, "_input_shape"):
            model.build(model._input_shape)
        params = {layer.name: layer.get_weights() for layer in model.layers}
        # Keras numbers layers per process; reset it so that the script's model gets the same names.
        importlib.import_module("keras").backend.clear_session()
        return params
    if hasattr(model, "state_dict"):
        return dict(model.state_dict())
    if isinstance(model, Mapping):
        return dict(model)
    if isinstance(model, (list, numpy.ndarray)):
        is_float = isinstance(model, numpy.ndarray) and model.dtype.kind == "f"
        return {NPConstants.NUMPY_KEY: model if is_float else numpy.array(model, "float32")}
    raise AdapterError(f"{setting} produces a {type(model).__name__}. Use a PyTorch or Keras model, an array or a dict of arrays")
