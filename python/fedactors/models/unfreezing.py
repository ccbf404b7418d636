"""Detects scripts that unfreeze parameters in their task loop, since the set of sent tensors is fixed before the first task."""

from __future__ import annotations

import ast
import linecache
from typing import Iterator

from .._leftovers import script_frames


def unfreezes_in_loop() -> bool:
    """Whether the loop, or a function in its file that it references, may set requires_grad. Undetected changes fail the task."""
    for frame in script_frames():
        try:
            tree = ast.parse("".join(linecache.getlines(frame.f_code.co_filename)))
        except (SyntaxError, ValueError):
            continue
        for loop in ast.walk(tree):
            if isinstance(loop, ast.For) and loop.lineno <= frame.f_lineno <= (loop.iter.end_lineno or loop.lineno):
                return any(_unfreezes(node) for node in _reached(loop, tree))
    return False


def _reached(loop: ast.For, tree: ast.AST) -> Iterator[ast.AST]:
    functions = {node.name: node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef)}
    waiting: list[ast.AST] = [*loop.body]
    while waiting:
        for node in ast.walk(waiting.pop()):
            yield node
            name = node.id if isinstance(node, ast.Name) else node.attr if isinstance(node, ast.Attribute) else None
            if name in functions:
                waiting.append(functions.pop(name))


def _unfreezes(node: ast.AST) -> bool:
    if isinstance(node, ast.Assign) and any(getattr(target, "attr", None) == "requires_grad" for target in node.targets):
        values = [node.value]
    elif isinstance(node, ast.Call) and getattr(node.func, "attr", None) == "requires_grad_":
        values = [*node.args, *(keyword.value for keyword in node.keywords)]
    else:
        return False
    return not (values and isinstance(values[0], ast.Constant) and not values[0].value)
