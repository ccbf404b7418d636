"""Compares requirements with this Python's packages. A node runs this file by its path; see CodeRequirements.cs."""

from __future__ import annotations

import glob
import importlib
import importlib.metadata
import importlib.util
import json
import os
import sys
from typing import Any, Iterator

# The trainer supplies these, and replaces Flower's simulation engine.
_SUPPLIED, _UNUSED_EXTRAS = {"fedactors", "nvflare"}, {("flwr", "simulation")}
_LISTED_MAX = 200


def _library(*names: str) -> Any:
    """Imports the first of these modules that exists. An environment without them usually has pip's copies."""
    wheels = glob.glob(os.path.join(os.path.dirname(os.__file__), "ensurepip", "_bundled", "pip-*.whl"))
    before = list(sys.path)
    sys.path += wheels + glob.glob("/usr/share/python-wheels/pip-*.whl")
    try:
        for name in (*names, f"pip._vendor.{names[-1]}"):
            try:
                return importlib.import_module(name)
            except ImportError:
                continue
    finally:
        sys.path[:] = before
    raise ImportError(names[-1].split(".")[0])


def _declared(question: dict[str, Any]) -> list[str]:
    if question["script"] is None and question["project"] is None:
        return []
    read = _library("tomllib", "tomli").loads
    table = read(question["project"]).get("project", {}) if question["script"] is None else read(question["script"])
    packages = table.get("dependencies", [])
    if not isinstance(packages, list) or not all(isinstance(each, str) for each in packages):
        raise ValueError("dependencies must be a list of strings")
    return ([f"python{table['requires-python']}"] if "requires-python" in table else []) + packages


def _shortfalls(text: str, extra: str, seen: set[tuple[str, str]]) -> Iterator[tuple[str, str | None]]:
    """Yields each package that does not meet a requirement or its extras, with its version if it is installed."""
    wanted = _library("packaging.requirements").Requirement(text)
    name = wanted.name.lower()
    applies = wanted.marker is None or wanted.marker.evaluate({"extra": extra})
    is_of_base = extra and (wanted.marker is None or wanted.marker.evaluate({"extra": ""}))
    if name in _SUPPLIED or not applies or is_of_base:
        return
    try:
        version = ".".join(map(str, sys.version_info[:3])) if name == "python" else importlib.metadata.version(name)
        if not wanted.specifier.contains(version, prereleases=True):
            yield name, version
        for each in sorted({(name, each) for each in wanted.extras} - seen):
            seen.add(each)
            for inner in importlib.metadata.requires(name) or []:
                yield from _shortfalls(inner, each[1], seen)
    except importlib.metadata.PackageNotFoundError:
        yield name, None


def _describe(name: str, version: str | None) -> str:
    return f"{name} is not installed" if version is None else f"{name} {version} is installed"


def answer(question: dict[str, Any]) -> dict[str, list[str]]:
    # Looking for a top-level module does not import it.
    absent = [name for name in question["imports"] if name not in sys.modules and importlib.util.find_spec(name) is None]
    declared: list[str] = []
    versions: list[str] = []
    try:
        declared = _declared(question)
        unmet = {text: found for text in declared if (found := list(_shortfalls(text, "", set(_UNUSED_EXTRAS))))}
        lacking = {text: ", ".join(_describe(*each) for each in found) for text, found in unmet.items()}
        others = dict(each for found in unmet.values() for each in found)
        if all(others.values()) and not absent:
            versions = [f"{name} {version}" for name, version in others.items()]
    except ImportError as error:
        lacking = {str(error): "it is needed to read the requirements"}
    except (ValueError, TypeError, AttributeError, RecursionError) as error:
        lacking = {"valid requirements in PEP 723 comments or pyproject.toml": " ".join(str(error).split())}
    # A package's name can differ from its module's, so a missing package would otherwise be named twice.
    lacking = lacking or dict.fromkeys(absent, "the script imports it, and it is not installed")
    standard = getattr(sys, "stdlib_module_names", ())
    return {
        "declared": (declared or [name for name in question["imports"] if name not in standard])[:_LISTED_MAX],
        "missing": list(lacking)[:_LISTED_MAX],
        # Empty unless nothing is missing but the stated versions.
        "other_versions": versions[:_LISTED_MAX],
        "details": [f"{text} ({found})" for text, found in lacking.items()][:_LISTED_MAX],
    }


if __name__ == "__main__":
    sys.path[:] = [folder for folder in sys.path if os.path.realpath(folder) != os.path.dirname(os.path.realpath(__file__))]
    print(json.dumps(answer(json.loads(sys.stdin.buffer.readline()))))
