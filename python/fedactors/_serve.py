"""The task loop: handles requests from FedActors and yields training tasks to the script."""

from __future__ import annotations

import contextlib
import functools
import sys
from typing import Any, Callable, Iterator

from . import _files, _layer_inputs, _layers, _state, _statistics, _steps
from . import _session as session
from ._batches import SiteData, of_site
from ._errors import ShareableError, describe_lack, warn_once
from ._evaluation import Evaluator
from ._fork import FORK
from ._generators import seed_task, setting_up
from ._images import FetchedRows
from ._pipe import EVALUATE, EVALUATED, EXAMPLES, FAILED, FINISH, PART, PROTOCOL, READY, TAKEN, TRAIN, TRAINED, Incoming
from ._sites import Sites, announce_examples
from ._task import Task
from ._validation import describe_rows
from .models import ArrayModel, LinearModel, TorchModel
from .models.unsaved import UnsavedState

#: The single task of a script that is run outside FedActors.
TRIAL_TASK: dict[str, Any] = {
    **{"round": 1, "rounds": 1, "centre": 0, "site": "client-0", "seed": 1, "epochs": 1, "batch_size": 10, "learning_rate": 0.1},
    **{"momentum": 0.0, "weight_decay": 0.0, "optimizer": "sgd", "steps_max": 0, "class_weights": None},
    **{"gradient_only": False, "proximal": 0.0, "has_anchor": False, "has_correction": False},
}


def tasks(
    model: Any,
    data: Any = None,
    test: Any = None,
    labels: Any = None,
    predict: Any = None,
    *,
    evaluate: Callable[..., Any] | None = None,
    outputs: str | None = None,
) -> Iterator[Task]:
    """Yields one Task per round, after loading the global weights into the model.

    model    a torch.nn.Module, a scikit-learn linear model, or a dict of arrays.
    data     the training data: a data loader or other batches, a Dataset, a tuple or dict of arrays, or a function
             that returns one of these for a site's number. None uses the table or images in the node's configuration;
             if there are none, the script loops over its own data and calls task.count.
    test     the test data, in the same forms; None uses the node's test examples.
    labels   the classes of all sites, for a scikit-learn script that loads its own data.
    predict  for a dict of arrays: a function that returns probabilities, or values, for each example.
    evaluate a function of the test batches that returns metrics by name; it replaces the built-in evaluation.
    outputs  what the model returns, for the built-in evaluation: "logits", "probabilities", "values", ...
             (docs/reference/evaluation.md).
    """
    if session.ranks is not None:
        model = session.ranks.adopt(model)
    trained = _wrap(model, data, labels, predict)
    model = trained.model
    evaluator = Evaluator(trained, evaluate, outputs)
    if session.pipe is None:
        task = Task(trained, dict(TRIAL_TASK), SiteData(data, 0), {}, None)
        yield task
        print("fedactors: standalone run of one task:", task._end()[0])
        if test is not None or evaluate is not None:
            print("fedactors: evaluation:", evaluator.describe(of_site(test, 0)))
        return
    unsaved = UnsavedState(model) if isinstance(trained, TorchModel) else None
    copies = trained.count_copies() if isinstance(trained, TorchModel) else 1
    sees = isinstance(trained, TorchModel) and trained.sees(copies)
    ready = {
        "protocol": PROTOCOL,
        "software": trained.software,
        **trained.describe(),
        "has_tests": test is not None or evaluate is not None,
        "selects_rows": True,
        "parameter_order": _layers.list_parameters(trained),
        "measures_statistics": bool(_statistics.list_layers(trained)),
        "measures_inputs": isinstance(trained, TorchModel),
        "loads_fresh_module": unsaved is not None,
        # Only the first rank of torchrun has a pipe.
        "fetches": session.ranks is None,
        "finishes": session.finishes,
        "needs_server": session.needs_server,
        **announce_examples(data),
    }
    sites = Sites(trained, model)
    ready.update(sites.describe(), tests_per_site=test is None or callable(test) or sites.is_of_site)
    session.is_ready = True
    session.pipe.write(READY, ready, trained.save())
    sets: dict[int, Any] = {}
    stored = None
    while True:
        pipe = session.pipe
        kind, text, numbers, turn = pipe.receive()
        if kind == FINISH:
            return
        # A linear model needs little memory, and scikit-learn takes long for each call.
        if kind == EVALUATE and not isinstance(trained, LinearModel):
            evaluator.batch_size = text.get("batch_size") or evaluator.batch_size
        try:
            if kind == EXAMPLES:
                sets[text["set"]] = _examples(trained, text, numbers, sees, copies)
                pipe.write(TAKEN, {"set": text["set"]})
            elif kind == PART:
                pipe.write(TAKEN, *trained.arrange(text))
            elif kind == FORK:
                child = sites.fork(text)
                session.pipe.write(*((FORK, {"id": child}) if child else (READY, ready)))
            elif kind == _state.STATE:
                stored = numbers.read()
            elif kind == TRAIN:
                before, stored = stored, None
                session.enter(text)
                seed_task((text["seed"] + session.rank) % 2**32)
                with setting_up() if callable(data) else contextlib.nullcontext():
                    of_task = SiteData(sets.get(text["set"], data), text["centre"])
                task = Task(trained, text, of_task, turn, pipe)
                task._begin(numbers)
                session.state = task.state = {} if before is None else _state.load(before, model)
            elif text.get("wants_labels"):
                numbers.read()
                session.enter(text)
                pipe.write(EVALUATED, *describe_rows(SiteData(data, text["centre"]), evaluator, text["centre"]))
            else:
                trained.load(numbers)
                centre = max(0, text["centre"])
                if text.get("site"):
                    session.enter({**text, "centre": centre})
                if text["set"] and test is not None:
                    warn_once("test= is ignored, because data.source supplies the examples. Remove it, or set data.source = "
                              "none")
                wanted = sets[text["set"]] if text["set"] else of_site(data if text["is_training"] else test, centre)
                if text.get("rows"):
                    wanted = SiteData(wanted, centre).select(text["rows"])
                if text.get("wants_statistics"):
                    run = functools.partial(evaluator.measure, wanted, False, centre)
                    pipe.write(EVALUATED, {"examples": 0}, _statistics.measure(trained, run))
                elif text.get("wants_inputs_of"):
                    forward = functools.partial(evaluator.pass_once, wanted, centre)
                    pipe.write(EVALUATED, {"examples": 0}, _layer_inputs.collect(trained, text["wants_inputs_of"], forward))
                elif unsaved is not None and text.get("is_fresh"):
                    with unsaved.reset():
                        if text.get("file"):
                            _files.load(model, text["file"])
                        pipe.write(EVALUATED, *evaluator.measure(wanted, text["wants_answers"], centre))
                else:
                    pipe.write(EVALUATED, *evaluator.measure(wanted, text["wants_answers"], centre))
        except Exception as error:
            _fail(error)
            continue
        if kind != TRAIN:
            continue
        with _statistics.freeze(trained, task._steps_taken) if text.get("freezes_statistics") else contextlib.nullcontext():
            with _layers.freeze(trained, text.get("frozen")):
                yield task
        try:
            fields = trained.finish()
            answer, result = task._end()
            answer.update(fields, unsaved=unsaved and unsaved.list_changed())
            if task.state or before is not None:
                pipe.write(_state.STATE, {}, _state.dump(task.state, model))
            answer["is_stateless"] = sites.end_task()
        except Exception as error:
            _fail(error)
            continue
        pipe.write(TRAINED, answer, result)


def _wrap(model: Any, data: Any, labels: Any, predict: Any) -> Any:
    trained: Any
    torch = sys.modules.get("torch")
    if isinstance(model, ArrayModel):
        trained = model
    elif torch is not None and isinstance(model, torch.nn.Module):
        trained = TorchModel(model)
    elif isinstance(model, dict):
        trained = ArrayModel(model, predict)
    elif any(base.__module__.startswith("sklearn.linear_model") for base in type(model).__mro__):
        if data is None and not session.features:
            raise ValueError("scikit-learn needs the number of features: pass data to fedactors.tasks, or set data.source")
        trained = LinearModel(model, labels or list(range(session.classes)))
        trained.size(session.features or len(of_site(data, 0)[0][0]))
    else:
        raise ValueError(
            f"cannot train a {type(model).__name__}: pass a torch.nn.Module, a linear model of scikit-learn, or a dict of arrays"
        )
    if not trained.trained:
        raise ValueError("the model has no parameters to train")
    return trained


def _examples(trained: Any, text: dict[str, Any], numbers: Incoming, are_pictures: bool, copies: int) -> tuple[Any, Any]:
    """Converts the examples that a node sends to the model's input format."""

    def convert(features: bytearray) -> Any:
        rows = trained.rows(features, text["features"], False)
        rows = rows.repeat(1, copies) if copies > 1 else rows
        return rows.view(-1, copies * session.picture[0], *session.picture[1:]) if are_pictures and session.picture else rows

    x = FetchedRows(text, convert) if text.get("is_fetched") else convert(numbers.read(4 * text["rows"] * text["features"]))
    y = trained.rows(numbers.read(), text["targets"] or 1, text["classes"] > 0)
    return x, y.reshape(-1) if isinstance(trained, LinearModel) and text["targets"] == 1 else y


def _fail(error: Exception) -> None:
    """Responds with the failure. The process can still handle the next task."""
    _steps.observe(None)
    is_shareable = isinstance(error, ShareableError)
    reason = str(error) if is_shareable else f"{type(error).__name__}: {error}"
    assert session.pipe is not None
    session.pipe.write(FAILED, {"reason": reason, "is_tellable": is_shareable, **describe_lack(error)})
