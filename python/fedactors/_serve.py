"""The task loop: answers the requests of FedActors and yields the training tasks to the script."""

from __future__ import annotations

import sys
from typing import Any, Callable, Iterator

from . import _session as session
from ._batches import count_examples
from ._errors import ShareableError
from ._evaluation import Evaluator
from ._frameworks import seed_all
from ._pipe import EVALUATED, EXAMPLES, FAILED, PART, PROTOCOL, READY, TAKEN, TRAIN, TRAINED
from ._task import Task
from .models import ArrayModel, LinearModel, TorchModel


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
    """Gives one Task after the other, for as long as the federation wants; before each, the model gets the weights that arrived.

    model    a torch.nn.Module, a linear model of scikit-learn, or a dict of arrays.
    data     what this site trains on: a data loader, or a pair (x, y). None takes the table or pictures of the node's configuration.
             Where one process trains for several centres it may be a function of the centre's number.
    test     the same, for measuring models; None measures on what the node keeps for testing.
    labels   the classes of all centres, for scikit-learn with data of its own.
    predict  for a dict of arrays: a function that gives probabilities, or values, for each example.
    evaluate a function of the test batches that returns metrics by name; it replaces the built-in evaluation.
    outputs  what the model returns, for the built-in evaluation: "logits", "probabilities", "values", ... (docs/EVALUATION.md).
    """
    if data is None and not session.features:
        raise ValueError(
            "there is nothing to train on: give fedactors.tasks the data, or have the node's configuration name a table or pictures (data.source)"
        )
    pipe: Any = session.pipe
    trained: Any
    torch = sys.modules.get("torch")
    if torch is not None and isinstance(model, torch.nn.Module):
        trained = TorchModel(model)
    elif isinstance(model, dict):
        trained = ArrayModel(model, predict)
    elif any(base.__module__.startswith("sklearn.linear_model") for base in type(model).__mro__):
        trained = LinearModel(model, labels or list(range(session.classes)))
    else:
        raise ValueError(
            f"a {type(model).__name__} is nothing that can be trained here: give a torch.nn.Module, a linear model of scikit-learn, or a dict of arrays"
        )

    def fail(error: Exception) -> None:
        is_shareable = isinstance(error, ShareableError)
        pipe.write(
            FAILED, {"reason": str(error) if is_shareable else f"{type(error).__name__}: {error}", "is_tellable": is_shareable}
        )

    def own(source: Any, centre: int) -> Any:
        return source(centre) if callable(source) and not hasattr(source, "dataset") else source

    if isinstance(trained, LinearModel):
        trained.size(session.features or len(own(data, 0)[0][0]))
    if not trained.trained or not trained.shapes():
        raise ValueError("the model has no parameters to train")
    evaluator = Evaluator(trained, evaluate, outputs)
    if pipe is None:
        options = {
            "round": 1,
            "centre": 0,
            "seed": 1,
            "epochs": 1,
            "batch_size": 10,
            "learning_rate": 0.1,
            "momentum": 0.0,
            "weight_decay": 0.0,
            "optimizer": "sgd",
            "steps_max": 0,
            "gradient_only": False,
            "proximal": 0.0,
            "has_anchor": False,
            "has_correction": False,
            "class_weights": None,
        }
        task = Task(trained, options, own(data, 0), {}, None)
        yield task
        print("fedactors: one task without a federation:", task._end()[0])
        return
    sees = isinstance(trained, TorchModel) and trained.sees()
    counts = [] if data is None else [count_examples(own(data, centre)) for centre in range(session.centres)]
    pipe.write(
        READY,
        {
            "protocol": PROTOCOL,
            "software": trained.software,
            "parameters": [{"name": name, "shape": shape} for name, shape in trained.shapes()],
            "examples": counts,
            "has_tests": test is not None or evaluate is not None,
            "tests_per_site": test is None or callable(test),
        },
        trained.save(),
    )
    sets = {}
    while True:
        kind, text, numbers, turn = pipe.questions.get()
        if kind == EXAMPLES:
            x, y = (
                trained.rows(numbers.read(4 * text["rows"] * text["features"]), text["features"], False),
                trained.rows(numbers.read(), text["targets"] or 1, text["classes"] > 0),
            )
            x = x.view(-1, *session.picture) if sees and session.picture else x
            sets[text["set"]] = (x, y.reshape(-1) if isinstance(trained, LinearModel) and text["targets"] == 1 else y)
            pipe.write(TAKEN, {"set": text["set"]})
            continue
        try:
            if kind == PART:
                if not isinstance(trained, TorchModel):
                    raise ShareableError("only models of PyTorch can be trained in part. Remove training.parameters")
                trained.train_only(text["trained"], numbers)
                pipe.write(TAKEN, {"set": 0})
                continue
            if kind == TRAIN:
                seed_all(text["seed"])
                task = Task(trained, text, sets.get(text["set"]) or own(data, text["centre"]), turn, pipe)
                task._begin(numbers)
            else:
                trained.load(numbers)
                centre = max(0, text["centre"])
                wanted = sets[text["set"]] if text["set"] else own(data if text["is_training"] else test, centre)
                pipe.write(EVALUATED, *evaluator.measure(wanted, text["wants_answers"], centre))
                continue
        except Exception as error:  # Told as the reason; the process is good for the next task.
            fail(error)
            continue
        yield task
        try:
            answer = task._end()
        except Exception as error:
            fail(error)
            continue
        pipe.write(TRAINED, *answer)
