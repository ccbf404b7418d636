"""Reads an OpenAPI description and recorded answers from standard input, and prints whatever is invalid."""

import json
import sys

from jsonschema import Draft202012Validator
from openapi_spec_validator import OpenAPIV31SpecValidator

recorded = json.load(sys.stdin)
api = recorded["api"]
for error in OpenAPIV31SpecValidator(api).iter_errors():
    print("description:", error.message[:300])
for answer in recorded["answers"]:
    name, status = f"{answer['method']} {answer['path']} {answer['status']}", str(answer["status"])
    responses = api["paths"][answer["path"]][answer["method"]]["responses"]
    content = (responses.get(status) or responses.get(f"{status[0]}XX") or responses["default"]).get("content", {})
    media = answer["media"]
    if media not in content:
        print(f"{name}: {media} is not described")
    elif media.endswith("json"):
        schema = {**api, **content[media]["schema"]}
        if not schema["$ref"].endswith("/JsonDocument"):
            schema["unevaluatedProperties"] = False  # A key that the description lacks is also a mismatch.
        for error in Draft202012Validator(schema).iter_errors(json.loads(answer["body"])):
            print(f"{name}: {error.json_path}: {error.message[:300]}")
