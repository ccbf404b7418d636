"""Resolves the classes that a job names, without running it. Running a job would start NVFlare's simulator."""

from __future__ import annotations

import ast
import contextlib
from pathlib import Path
from typing import Iterator, Sequence


class Module:
    """A Python file. One that cannot be read or parsed is empty."""

    def __init__(self, path: Path, name: str) -> None:
        self.name = name
        self.nodes: list[ast.AST] = []
        with contextlib.suppress(OSError, SyntaxError, ValueError):
            self.nodes = list(ast.walk(ast.parse(path.read_bytes())))
        package = name.split(".") if path.stem == "__init__" else name.split(".")[:-1]
        #: The full name behind each imported name. Those of `import *` have the key "*".
        self.imports: dict[str, str] = {}
        for node in self.nodes:
            if isinstance(node, ast.Import):
                self.imports.update({each.asname or each.name: each.name for each in node.names})
            elif isinstance(node, ast.ImportFrom):
                origin = [*(package[: len(package) + 1 - node.level] if node.level else []), *filter(None, [node.module])]
                self.imports.update({each.asname or each.name: ".".join([*origin, each.name]) for each in node.names})
        self.classes = {node.name: node for node in self.nodes if isinstance(node, ast.ClassDef)}

    def name_of(self, node: ast.AST) -> str | None:
        """Returns the full name of a class as the file writes it, such as `filters.Noise`; None for other expressions."""
        if isinstance(node, ast.Attribute):
            owner = node.value.id if isinstance(node.value, ast.Name) else None
            owner = self.name_of(node.value) if owner is None else self.imports.get(owner, owner)
            return owner and f"{owner}.{node.attr}"
        if not isinstance(node, ast.Name):
            return None
        if node.id in self.classes:
            return f"{self.name}.{node.id}"
        return self.imports.get(node.id) or self.imports.get("*", "*").replace("*", node.id)

    def values_of(self, node: ast.expr) -> list[ast.expr]:
        """Returns what the file assigns to a variable, or else the expression itself."""
        if not isinstance(node, ast.Name):
            return [node]
        assignments = (each for each in self.nodes if isinstance(each, ast.Assign))
        return [each.value for each in assignments if node.id in (getattr(to, "id", None) for to in each.targets)] or [node]


class Classes:
    """The classes of the modules in some folders."""

    def __init__(self, folders: Sequence[Path]) -> None:
        self._folders = folders
        self._modules: dict[str, Module | None] = {}

    def module(self, name: str) -> Module | None:
        if name not in self._modules:
            stem = name.replace(".", "/")
            paths = (folder / file for folder in self._folders for file in (f"{stem}.py", f"{stem}/__init__.py"))
            self._modules[name] = next((Module(path, name) for path in paths if name and path.is_file()), None)
        return self._modules[name]

    def list_methods(self, name: str) -> list[str]:
        """Returns the methods of a class that the folders define."""
        owner, _, last = name.rpartition(".")
        module = None if name.startswith("nvflare.") else self.module(owner)
        body = module.classes[last].body if module is not None and last in module.classes else []
        return [node.name for node in body if isinstance(node, ast.FunctionDef)]

    def lineage(self, name: str, seen: tuple[str, ...] = ()) -> Iterator[str]:
        """Yields the full names of a class and of its ancestors, as far as the folders define them."""
        yield name
        owner, _, last = name.rpartition(".")
        if name in seen or name.startswith("nvflare.") or (module := self.module(owner)) is None:
            return
        bases = map(module.name_of, module.classes[last].bases) if last in module.classes else [module.imports.get(last)]
        for base in filter(None, bases):
            yield from self.lineage(base, (*seen, name))
