"""The part of onnxruntime's Python API that the manual uses. Debian has no such package, so each call goes to the test,
which runs it in Microsoft.ML.OnnxRuntime: one line of JSON on standard output, and the answer on standard input."""
import json
import types

import numpy


def _ask(request):
    print(json.dumps(request), flush=True)
    return json.loads(input())


def _tensor(array):
    if array.dtype == numpy.float32:
        return {"shape": array.shape, "float32": array.tobytes().hex()}
    if array.dtype.kind in "OU":
        return {"shape": array.shape, "strings": array.ravel().tolist()}
    raise TypeError(f"no input has the type {array.dtype}")


class InferenceSession:
    def __init__(self, path):
        self._metadata = _ask({"open": path})

    def get_modelmeta(self):
        return types.SimpleNamespace(custom_metadata_map=self._metadata)

    def get_inputs(self):
        inputs = _ask({"inputs": True})
        return [types.SimpleNamespace(name=name, type=f"tensor({kind.lower()})") for name, kind in inputs.items()]

    def run(self, output_names, input_feed):
        assert output_names is None
        outputs = _ask({"run": {name: _tensor(array) for name, array in input_feed.items()}})
        return [numpy.array(output["values"], output["type"]).reshape(output["shape"]) for output in outputs]
