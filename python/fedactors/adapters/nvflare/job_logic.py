"""What the server of an NVFlare job does beyond averaging the sites' models. FedActors reads the job, and never runs it."""

from __future__ import annotations

import ast
import re
from typing import Iterator

from .._errors import not_carried_over
from .._server_logic import Difference, RunFacts
from .job_files import JobFiles, Use

# NVFlare marks the components that make the global model only by their modules and names.
_COMPONENT = re.compile(
    r"\.(workflows|aggregators|shareablegenerators|ccwf)\.|(Recipe\w*|Job|Controller|Aggregator|ShareableGenerator)$|FedOpt"
)
# These take the weighted mean, or train nothing. Every other component is refused.
_MEANS = re.compile(
    r"(Numpy|PT|TF|Sklearn)?FedAvg(Recipe(WithHE)?|Job)?|(Base)?FedJob|Recipe|ScatterAndGather|InitializeGlobalWeights|\w*Eval\w*"
    r"|(HE)?InTimeAccumulateWeightedAggregator|(Full|HE)ModelShareableGenerator"
)
# These arguments say what to run and where, or how to keep and send it. Every other argument is refused.
_NEUTRAL = re.compile(
    r"name|(initial_)?model(_params)?|initial_ckpt|(num|n|min|mandatory)_clients|num_rounds|train_(script|args)|command|framework"
    r"|launch_\w+|per_site_config|key_metric(_mode)?|\w+_(id|kind|format|timeout|filename|path|dir|persistor|locator|task_name)"
    r"|task_name|params_transfer_type|\w*(memory|cache|offload|_every_n_|_period|fed_event|analytics)\w*|meta_props"
    r"|wait_time_after_min_received|allow_empty_global_weights|ignore_result_error|encrypt_layers|\w+_selector|\w+_generator"
    r"|execution_lifetime|fail_fast|enable_disk_aggregation|\w*model_history\w*|\w+_writer|auto_validate|evaluate_final_model"
)
# What the averaging components do if an argument is left out.
_DEFAULTS = {"start_round": 0, "weigh_by_local_iter": True}
_CLOSEST = {
    "stop_cond": "run.best-by with run.target ends a run at a score",
    "patience": "run.best-by with run.patience ends a run that has stopped improving",
}
_MEAN = "FedActors would average all sites' models by their steps, for all of run.rounds"


def list_differences(script: str, facts: RunFacts | None) -> list[Difference]:
    files = JobFiles(script)
    differences: list[Difference] = []
    for use in files.uses():
        lineage = list(files.classes.lineage(use.name)) if use.name and not use.is_filter else []
        base = next((name for name in lineage if name.startswith("nvflare.") and _is_component(name)), None)
        if base is None:
            continue
        found = [*_review_class(files, use, lineage, base), *_review_arguments(use, facts)]
        if not use.is_skipped:
            differences += found
            continue
        for each in found:
            not_carried_over(each.what, "The job skips that with its default options, and FedActors follows those")
    return differences


def _is_component(name: str) -> bool:
    last = name.rpartition(".")[2]
    is_class = last[:1].isupper() and not last.endswith(("Config", "Type"))
    return is_class and bool(_COMPONENT.search(name) or _MEANS.fullmatch(last))


def _review_class(files: JobFiles, use: Use, lineage: list[str], base: str) -> Iterator[Difference]:
    name = lineage[0].rpartition(".")[2]
    overridden = [method for each in lineage for method in files.classes.list_methods(each)]
    steering = [method for method in overridden if method not in ("__init__", "save_model")]
    if not _MEANS.fullmatch(base.rpartition(".")[2]):
        yield Difference(f"{name} in {use.file} makes the global model in its own way", _MEAN)
    elif steering and "Eval" not in base:
        yield Difference(f"{name} in {use.file} overrides {', '.join(steering)}", _MEAN)


def _review_arguments(use: Use, facts: RunFacts | None) -> Iterator[Difference]:
    name = str(use.name).rpartition(".")[2]
    if "Eval" in name or not (_MEANS.fullmatch(name) or not str(use.name).startswith("nvflare.")):
        return
    for argument, value in use.arguments.items():
        is_empty = not isinstance(value, ast.AST) and value in (None, "", {}, [])
        is_usual = is_empty or (argument in _DEFAULTS and value == _DEFAULTS[argument])
        # A component is reviewed where the job creates it.
        if not is_usual and not _NEUTRAL.fullmatch(argument) and argument != "aggregator":
            closest = f"; {_CLOSEST[argument]}" if argument in _CLOSEST else ""
            yield Difference(f"{use.file} passes {argument} to {name}", f"{_MEAN}{closest}")
    chooser = "min_clients" if "Recipe" in name else "num_clients"
    count = use.arguments.get(chooser)
    if facts is not None and type(count) is int and count < facts.cohort:
        yield Difference(
            f"{use.file} passes {chooser} = {count} to {name}, which draws that many sites for a round",
            f"FedActors would ask {facts.cohort}, unless you set run.cohort = {count}",
        )
