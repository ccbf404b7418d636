"""Reads the functions that an app overrides or passes. Running them could write files or contact a service."""

from __future__ import annotations

import ast
import dis
import functools
import inspect
import logging
import textwrap
from dataclasses import dataclass, field
from types import CodeType, FunctionType, MethodType, ModuleType
from typing import Any, Iterator

from .reachable import is_own_module

_CONSTANTS = (type(None), bool, int, float, complex, str, bytes, frozenset, range, logging.Logger)


def is_flowers(value: Any) -> bool:
    return (getattr(value, "__module__", None) or "").startswith("flwr.")


@dataclass(frozen=True)
class Part:
    """A method of a strategy or server, or a function that the app passes to one."""

    #: How messages name it.
    name: str
    function: Any
    owner: Any = None

    @property
    def is_own(self) -> bool:
        return not is_flowers(self.function)


def list_definitions(owner: Any, *names: str) -> Iterator[Part]:
    """Yields each definition of these methods, beginning with the one that a call reaches first."""
    for name in names:
        for place in (owner, *type(owner).__mro__):
            if name in getattr(place, "__dict__", ()):
                label = place.__name__ if isinstance(place, type) else type(owner).__name__
                yield Part(f"{label}.{name}", vars(place)[name], owner)


class Source:
    """The syntax of a function. A lambda, or a function without source, has no nodes."""

    def __init__(self, function: Any) -> None:
        self.nodes: list[Any] = []
        self.parameters: list[str] = []
        try:
            tree = ast.parse(textwrap.dedent(inspect.getsource(function))).body[0]
        except (OSError, TypeError, SyntaxError):
            return
        if isinstance(tree, ast.FunctionDef):
            self.nodes = list(ast.walk(tree))
            self.parameters = [each.arg for each in (*tree.args.posonlyargs, *tree.args.args, tree.args.vararg) if each]
        self._parents = {child: node for node in self.nodes for child in ast.iter_child_nodes(node)}

    def get_parent(self, node: Any) -> Any:
        parent = self._parents.get(node)
        return self.get_parent(parent) if isinstance(parent, (ast.keyword, ast.Starred)) else parent

    def get_parameter(self, position: int) -> str:
        """The last parameter stands for those after it, because it may be `*arguments`."""
        return self.parameters[min(position, len(self.parameters) - 1)] if self.parameters else ""

    def list_calls(self, *names: str) -> list[Any]:
        return [node for node in self.nodes if get_callee(node) in names]

    def list_uses(self, name: str, kind: type = ast.Load) -> list[Any]:
        return [node for node in self.nodes if isinstance(node, ast.Name) and node.id == name and isinstance(node.ctx, kind)]

    def list_reads(self, name: str, *receivers: str) -> list[Any]:
        """Returns the uses of a variable that do more than count its items or pass it to one of the receivers."""
        return [node for node in self.list_uses(name) if not self.is_passed_on(node, receivers, name)]

    def is_passed_on(self, node: Any, receivers: tuple[str, ...], name: str = "") -> bool:
        parent = self.get_parent(node)
        if get_callee(parent) in ("list", "tuple") or isinstance(parent, ast.Dict):
            return self.is_passed_on(parent, receivers, name)
        if isinstance(parent, ast.Assign) and len(parent.targets) == 1 and isinstance(target := parent.targets[0], ast.Name):
            return target.id == name or all(self.get_parent(use) is not parent and self._ends_at(use, receivers)
                                            for use in self.list_uses(target.id))  # fmt: skip
        return self._ends_at(node, receivers)

    def _ends_at(self, node: Any, receivers: tuple[str, ...]) -> bool:
        parent = self.get_parent(node)
        is_test = isinstance(parent, ast.If) or isinstance(getattr(parent, "op", None), ast.Not)
        return is_test or get_callee(parent) in (*receivers, "len")

    def is_changed(self, name: str) -> bool:
        """Whether the function assigns to a part of the variable, or calls a method of it that may do so."""
        for node in self.list_uses(name):
            while isinstance(parent := self.get_parent(node), (ast.Attribute, ast.Subscript)) and parent.value is node:
                node = parent
            is_called = isinstance(parent, ast.Call) and parent.func is node
            method = getattr(node, "attr", "")
            if not isinstance(node.ctx, ast.Load) or (is_called and not method.startswith(("to_", "count_", *_READERS))):
                return True
        return False


_READERS = ("items", "keys", "values", "get", "numpy", "copy")


def get_callee(node: Any) -> str | None:
    if not isinstance(node, ast.Call):
        return None
    return getattr(node.func, "attr", None) or getattr(node.func, "id", None)


def delegates(function: Any, name: str) -> bool:
    """Whether an override calls the method that it overrides."""
    return bool(Source(function).list_calls(name))


@dataclass
class State:
    """The variables, attributes and objects that some functions can read and change. In doubt, they can."""

    reads: set[Any] = field(default_factory=set)
    writes: set[Any] = field(default_factory=set)
    #: The names of the attributes that they load, and the strings that they contain.
    words: set[str] = field(default_factory=set)
    _owners: dict[int, Any] = field(default_factory=dict)
    _seen: set[int] = field(default_factory=set)

    def add(self, *parts: Part) -> State:
        for part in parts:
            self._owners[id(part.owner)] = part.owner
            if part.is_own:
                self._visit(part.function)
            else:
                code = getattr(part.function, "__code__", None)
                self.reads.update(("attribute", name) for name in getattr(code, "co_names", ()))
        known = -1
        while known < len(self._seen):
            known = len(self._seen)
            for owner in list(self._owners.values()):
                for word in list(self.words):
                    self._visit(inspect.getattr_static(owner, word, None))
        return self

    def _visit(self, value: Any) -> None:
        if id(value) in self._seen or issubclass(type(value), _CONSTANTS):
            return
        self._seen.add(id(value))
        if type(value) is FunctionType:
            self._visit_function(value)
        elif type(value) is MethodType:
            self._visit_all(value.__func__, value.__self__)
        elif type(value) in (staticmethod, classmethod):
            self._visit(value.__func__)
        elif type(value) is functools.partial:
            self._visit_all(value.func, *value.args, *value.keywords.values())
        elif type(value) is tuple:
            self._visit_all(*value)
        elif issubclass(type(value), (type, ModuleType)):
            if is_own_module(value.__module__ if isinstance(value, type) else value.__name__):
                self._owners[id(value)] = value
        elif not inspect.isroutine(value) and not inspect.isdatadescriptor(value):
            self._owners[id(value)] = value
            self.reads.add(id(value))
            self.writes.add(id(value))
            if is_own_module(type(value).__module__):
                self._visit(inspect.getattr_static(value, "__call__", None))

    def _visit_all(self, *values: Any) -> None:
        for value in values:
            self._visit(value)

    def _visit_function(self, function: Any) -> None:
        cells = dict(zip(function.__code__.co_freevars, function.__closure__ or ()))
        self._visit(getattr(function, "__wrapped__", None))
        if not is_own_module(function.__module__):
            return
        self._visit(function.__defaults__)
        for step in _list_steps(function.__code__):
            name, used = step.argval, self.writes if step.opname.startswith("STORE") else self.reads
            if step.opname.endswith("_GLOBAL"):
                used.add(("attribute", name))
                self._visit(function.__globals__.get(name))
            elif step.opname.endswith("_DEREF") and name in cells:
                used.add(id(cells[name]))
                self._visit(_read_cell(cells[name]))
            elif step.opname.endswith(("_ATTR", "_METHOD")):
                used.add(("attribute", name))
                self.words.add(name)
            elif step.opname == "LOAD_CONST" and isinstance(name, str):
                self.words.add(name)


def _list_steps(code: CodeType) -> Iterator[dis.Instruction]:
    for step in dis.get_instructions(code):
        yield from _list_steps(step.argval) if isinstance(step.argval, CodeType) else [step]


def _read_cell(cell: Any) -> Any:
    try:
        return cell.cell_contents
    except ValueError:
        return None
