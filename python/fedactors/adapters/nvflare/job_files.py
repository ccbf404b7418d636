"""Finds the jobs of a script, and the classes that they use. In NVFlare, the job attaches the protections."""

from __future__ import annotations

import ast
import os
import re
from pathlib import Path
from types import MappingProxyType
from typing import Any, Iterator, Mapping, NamedTuple

from .branches import find_skipped
from .classes import Classes, Module

_CONFIG_FOLDERS = ("", "config/", "local/", "*/config/", "jobs/*/*/config/")
_CONFIG_FILES = ("config_fed_*", "privacy.json")
_ATTACH = re.compile(r"add_((client|server)_(input|output)_|task_(data|result)_)filter")
_COMMENT = re.compile(r"""("(?:[^"\\\n]|\\.)*")|(?:#|//).*""")
_CLASS = re.compile(r"""\b(?:class_path|path|name)["']?\s*[:=]\s*["']?((?:\w+\.)*[A-Z]\w*)(?![\w./-])""")
_FILTERS = re.compile(r"""^([ \t]*).*?\btask_(?:result|data)_filters["']?\s*[:=]?\s*?(\s*\[|\n)""", re.MULTILINE)


class Use(NamedTuple):
    file: str
    #: The full name of the class; None if the file does not show it.
    name: str | None
    #: Whether the job attaches it as a filter.
    is_filter: bool
    #: Its named arguments. A value that the file does not spell out is its syntax.
    arguments: Mapping[str, Any] = MappingProxyType({})
    #: Whether the job creates it only if it is given other options than its defaults.
    is_skipped: bool = False


class JobFiles:
    def __init__(self, script: str) -> None:
        self._script = Path(script).absolute()
        folder = self._script.parent
        # NVFlare keeps a job's code in custom/, and its examples keep scripts in src/.
        self._folders = [folder, folder.parent] if folder.name in ("custom", "src") else [folder]
        self.classes = Classes([*self._folders, folder / "custom", folder / "src"])

    def uses(self) -> Iterator[Use]:
        imported = self._imported(self._script.stem, set())
        for folder in self._folders:
            for path in sorted(folder.glob("*.py")):
                yield from self._in_python(path, is_run=path.parent == self._script.parent and path.stem in imported)
            for place in _CONFIG_FOLDERS:
                paths = sorted(path for file in _CONFIG_FILES for path in folder.glob(place + file) if path.is_file())
                texts = {path: _COMMENT.sub(lambda found: found[1] or "", _read(path)) for path in paths}
                for path, text in texts.items():
                    # Only the client's configuration names the script, and a site's privacy.json covers every job.
                    job = " ".join(other for each, other in texts.items() if each.parent == path.parent)
                    if path.name == "privacy.json" or not self._is_for_another_script(job):
                        yield from _in_config(path.relative_to(folder).as_posix(), text)

    def _imported(self, name: str, found: set[str]) -> set[str]:
        """Returns the modules that run with the script."""
        if name not in found and (module := self.classes.module(name)) is not None:
            found.add(name)
            for each in module.imports.values():
                self._imported(each.partition(".")[0], found)
        return found

    def _is_for_another_script(self, text: str) -> bool:
        names = set(re.findall(r"[\w-]+\.py\b", text))
        return self._script.name not in names and any("nvflare.client" in _read(self._script.with_name(name)) for name in names)

    def _in_python(self, path: Path, is_run: bool) -> Iterator[Use]:
        """`is_run` means that the script runs the file's code, so that a filter which it merely creates is its own to apply."""
        module = Module(path, path.stem)
        if not module.nodes and re.search("nvflare.*filter", _read(path), re.IGNORECASE | re.DOTALL):
            yield Use(path.name, None, True)
        texts = [node.value for node in module.nodes if isinstance(node, ast.Constant) and isinstance(node.value, str)]
        if not is_run and self._is_for_another_script(" ".join(texts)):
            return
        skipped = find_skipped(module)
        for call in (node for node in module.nodes if isinstance(node, ast.Call)):
            if not is_run:
                arguments = {each.arg: _read_literal(module.values_of(each.value)) for each in call.keywords if each.arg}
                yield Use(path.name, module.name_of(call.func), False, arguments, call in skipped)
            for value in (each for argument in _attached(call) for each in module.values_of(argument)):
                yield Use(path.name, module.name_of(value.func) if isinstance(value, ast.Call) else None, True)


def _read(path: Path) -> str:
    try:
        return path.read_text(encoding="utf-8", errors="replace")
    except OSError as error:
        # The sandbox must not hide a job's protections.
        if isinstance(error, PermissionError) and "FEDACTORS_SHARED_FILE" in os.environ:
            raise
        return ""


def _read_literal(values: list[ast.expr]) -> Any:
    try:
        return ast.literal_eval(values[0]) if len(values) == 1 else values[0]
    except (ValueError, TypeError):
        return values[0]


def _read_arguments(text: str) -> dict[str, Any]:
    """Reads the `args` of the component whose class a configuration has just named."""
    found = re.match(r"""[^{}\[\]]*?\bargs["']?\s*[:=]?\s*\{""", text)
    body, depth = "", 1
    for letter in text[found.end() :] if found else "":
        depth += {"{": 1, "[": 1, "}": -1, "]": -1}.get(letter, 0)
        if not depth:
            break
        # Only whether a nested value is empty matters.
        body += letter if depth == 1 and letter not in "}]" else "x" * (letter.isalnum())
    pairs = re.findall(r"""["']?(\w+)["']?[ \t]*(?:[:=]|(?=x))[ \t]*("[^"]*"|[^,\n]*)""", body)
    words = {"null": None, "true": True, "false": False}
    values = ((name, value.strip().strip("\"'")) for name, value in pairs)
    return {name: int(value) if value.isdigit() else words.get(value, value) for name, value in values}


def _attached(call: ast.Call) -> list[ast.expr]:
    """Returns the filter that a call of a recipe or job attaches, if any."""
    method, options = getattr(call.func, "attr", ""), {each.arg: each.value for each in call.keywords}
    if not _ATTACH.fullmatch(method) and not (method in ("to", "to_clients", "to_server") and "filter_type" in options):
        return []
    named = [options[name] for name in ("filter", "task_filter", "obj") if name in options]
    return named or call.args[1 if method.startswith("add_task") else 0 :][:1]


def _in_config(file: str, text: str) -> Iterator[Use]:
    """Reads HOCON, JSON and YAML alike, because a site need not have their parsers."""
    parts = [(text, False), *((_block(text[found.end() :], found), True) for found in _FILTERS.finditer(text))]
    for part, is_filter in parts:
        for found in _CLASS.finditer(part):
            # A class without a module is one of NVFlare's.
            name = found[1] if "." in found[1] else f"nvflare.{found[1]}"
            yield Use(file, name, is_filter, _read_arguments(part[found.end() :]))


def _block(rest: str, key: re.Match[str]) -> str:
    """Returns the list that follows a key: up to its closing bracket or, in YAML, to the next key that is not indented more."""
    if not key[2].endswith("["):
        return re.split(rf"(?m)^[ \t]{{0,{len(key[1])}}}\w", rest)[0]
    depth = 1
    for at, letter in enumerate(rest):
        depth += {"[": 1, "]": -1}.get(letter, 0)
        if not depth:
            return rest[:at]
    return rest
