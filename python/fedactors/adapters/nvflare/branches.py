"""Decides which branches a job takes when it is run without options."""

from __future__ import annotations

import ast
from typing import Any

from .classes import Module


class _Unknown(Exception):
    """The file does not show a value."""


def find_skipped(module: Module) -> set[ast.AST]:
    """Returns the code that the job is known to skip. Both branches of any other condition may run."""
    skipped: set[ast.AST] = set()
    for choice in (node for node in module.nodes if isinstance(node, ast.If)):
        try:
            branch = choice.orelse if _evaluate(choice.test, module) else choice.body
        except _Unknown:
            continue
        skipped.update(part for statement in branch for part in ast.walk(statement))
    return skipped


def _evaluate(node: ast.expr, module: Module) -> Any:
    if isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.Not):
        return not _evaluate(node.operand, module)
    if isinstance(node, ast.Compare) and len(node.ops) == 1:
        return _compare(node.ops[0], _evaluate(node.left, module), _evaluate(node.comparators[0], module))
    if isinstance(node, ast.Attribute) and _holds_options(node.value, module):
        return _find_default(node.attr, module)
    if isinstance(node, ast.Name):
        return _evaluate(_find_only_value(node, module), module)
    return _read_literal(node)


def _compare(operator: ast.cmpop, left: Any, right: Any) -> bool:
    if isinstance(operator, (ast.Eq, ast.NotEq)):
        return bool(left == right) == isinstance(operator, ast.Eq)
    if isinstance(operator, (ast.In, ast.NotIn)) and isinstance(right, (list, tuple, set)):
        return (left in right) == isinstance(operator, ast.In)
    raise _Unknown


def _find_only_value(variable: ast.Name, module: Module) -> ast.expr:
    stores = [node for node in module.nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)]
    names = [*(node.id for node in stores), *(node.arg for node in module.nodes if isinstance(node, ast.arg))]
    value = module.values_of(variable)[0]
    if names.count(variable.id) != 1 or isinstance(value, ast.Name):
        raise _Unknown
    return value


def _holds_options(node: ast.expr, module: Module) -> bool:
    """Whether this is a variable with the result of a call, such as `args = parse_args()`."""
    return isinstance(node, ast.Name) and all(isinstance(value, ast.Call) for value in module.values_of(node))


def _find_default(name: str, module: Module) -> Any:
    """Returns the default of an option of argparse."""
    is_assigned = any(
        isinstance(node, ast.Attribute) and node.attr == name and isinstance(node.ctx, ast.Store) for node in module.nodes
    )
    declarations = [node for node in module.nodes if isinstance(node, ast.Call) and _declares(node, name)]
    if is_assigned or len(declarations) != 1:
        raise _Unknown
    stated = {each.arg: each.value for each in declarations[0].keywords}
    if "default" in stated:
        return _read_literal(stated["default"])
    action = _read_literal(stated["action"]) if "action" in stated else None
    if action not in ("store_true", "store_false"):
        raise _Unknown
    return action == "store_false"


def _declares(call: ast.Call, name: str) -> bool:
    flags = [each.value for each in call.args if isinstance(each, ast.Constant) and isinstance(each.value, str)]
    return getattr(call.func, "attr", "") == "add_argument" and f"__{name}" in (flag.replace("-", "_") for flag in flags)


def _read_literal(node: ast.expr) -> Any:
    try:
        return ast.literal_eval(node)
    except (ValueError, TypeError):
        raise _Unknown from None
