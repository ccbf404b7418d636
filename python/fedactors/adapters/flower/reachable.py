"""Finds the objects that a part of an app can use, because Flower does not list its wrappers, workflows and mods."""

from __future__ import annotations

import dis
import gc
import sys
import sysconfig
from collections import ChainMap
from types import CodeType, FrameType, FunctionType, ModuleType, TracebackType
from typing import Any, Iterable, Iterator, Mapping

_LIBRARIES = tuple(sysconfig.get_path(name) for name in ("stdlib", "purelib", "platlib"))
_VARIABLES = ("LOAD_GLOBAL", "LOAD_NAME", "LOAD_FAST", "LOAD_DEREF", "STORE_FAST_LOAD_FAST")
# The next instruction does not follow these.
_ENDS = ("RETURN_VALUE", "RETURN_CONST", "RAISE_VARARGS", "RERAISE", "JUMP_FORWARD", "JUMP_BACKWARD", "JUMP_ABSOLUTE")


def reachable(roots: Iterable[Any]) -> list[Any]:
    """Returns the roots and what they hold or enclose, and what the app's own functions and classes among them name."""
    found: dict[int, Any] = {}
    pending = list(roots)
    while pending:
        each = pending.pop()
        if id(each) not in found and gc.is_tracked(each):
            found[id(each)] = each
            pending.extend(_parts(each))
    return list(found.values())


def named_later(trace: TracebackType | None) -> Iterator[Any]:
    """Yields what the app's interrupted functions name in the code that they would have run next."""
    while trace is not None:
        frame = trace.tb_frame
        if is_own_module(frame.f_globals.get("__name__")):
            yield from _named(_after(frame.f_code, trace.tb_lasti), ChainMap(dict(frame.f_locals), frame.f_globals))
        trace = trace.tb_next


def calls_later(trace: TracebackType | None) -> bool:
    """Whether the app's interrupted functions would have gone on to call anything."""
    while trace is not None:
        frame = trace.tb_frame
        if is_own_module(frame.f_globals.get("__name__")):
            if any(step.opname.startswith("CALL") for step in _after(frame.f_code, trace.tb_lasti)):
                return True
        trace = trace.tb_next
    return False


def starts_later(trace: TracebackType | None) -> bool:
    """Whether the app's interrupted functions would have repeated their call in a loop, or have started another strategy."""
    functions = (each for each in reachable(named_later(trace)) if type(each) is FunctionType)
    named = [each.__code__ for each in functions if is_own_module(each.__module__)]
    later = [step for code in named if code.co_name != "start" for step in dis.get_instructions(code)]
    while trace is not None:
        if is_own_module(trace.tb_frame.f_globals.get("__name__")):
            steps = _after(trace.tb_frame.f_code, trace.tb_lasti)
            if any(step.offset <= trace.tb_lasti for step in steps):
                return True
            later += steps
        trace = trace.tb_next
    return any(step.argval == "start" and step.opname in ("LOAD_ATTR", "LOAD_METHOD") for step in later) and any(
        isinstance(step.argval, tuple) and {"initial_arrays", "num_rounds"} & {*map(str, step.argval)} for step in later
    )


def is_own_module(module: str | None) -> bool:
    path = getattr(sys.modules.get(module or ""), "__file__", None)
    return bool(path) and str(module).partition(".")[0] not in ("flwr", "fedactors") and not str(path).startswith(_LIBRARIES)


def _parts(value: Any) -> Iterable[Any]:
    # Not isinstance, which would make a lazy proxy load its target.
    kind = type(value)
    if issubclass(kind, (ModuleType, FrameType)):
        return []
    if issubclass(kind, type):
        return [*vars(value).values(), *value.__bases__] if is_own_module(value.__module__) else []
    if kind is FunctionType:
        held = [value.__closure__, value.__defaults__, value.__kwdefaults__]
        is_own = is_own_module(value.__globals__.get("__name__"))
        return [*held, *_named(dis.get_instructions(value), value.__globals__)] if is_own else held
    return [kind, *gc.get_referents(value)]


def _named(instructions: Iterable[dis.Instruction], variables: Mapping[str, Any]) -> Iterator[Any]:
    """Yields the values of the variables, imports and module attributes that the instructions load."""
    value = imported = None
    for step in instructions:
        if step.opname.startswith(_VARIABLES):
            for name in step.argval if isinstance(step.argval, tuple) else [step.argval]:
                yield (value := variables.get(name))
        elif step.opname == "IMPORT_NAME":
            imported = sys.modules.get(step.argval)
        elif step.opname in ("LOAD_ATTR", "LOAD_METHOD", "IMPORT_FROM"):
            owner = imported if step.opname == "IMPORT_FROM" else value
            yield (value := vars(owner).get(step.argval) if issubclass(type(owner), ModuleType) else None)
        elif isinstance(step.argval, CodeType):
            yield from _named(dis.get_instructions(step.argval), variables)


def _after(code: CodeType, offset: int) -> list[dis.Instruction]:
    """Returns the instructions that can follow the one at the offset. A branch that was not taken is left out."""
    steps = list(dis.get_instructions(code))
    places = {step.offset: at for at, step in enumerate(steps)}
    seen: set[int] = set()
    pending = [at for at, step in enumerate(steps) if step.offset > offset][:1]
    while pending:
        if (at := pending.pop()) < len(steps) and at not in seen:
            seen.add(at)
            if steps[at].opcode in (*dis.hasjrel, *dis.hasjabs):
                pending.append(places[steps[at].argval])
            if not steps[at].opname.startswith(_ENDS):
                pending.append(at + 1)
    return [steps[at] for at in sorted(seen)]
