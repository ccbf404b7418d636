"""Scores a PyTorch module: finds the input and label in a batch, runs the module, and interprets its outputs."""

from __future__ import annotations

import inspect
import re
import sys
from typing import Any, Iterable, Mapping

from .. import _session as session
from .._metrics import Mean, Perplexity
from .readings import IGNORED, Readings
from .scores import Scores, unclear

LABEL_KEYS = ("labels", "label", "target", "targets", "y", "mask", "seg")
INPUT_KEYS = ("x", "input", "inputs", "image", "images", "img", "features")
# Operations between the last layer and the output that do not change the values.
_RESHAPES = re.compile("View|Squeeze|Unsqueeze|Reshape|Permute|Transpose|Select|Slice|Clone|ToCopy|Alias")


def score_module(module: Any, batches: Iterable[Any], outputs: str | None, wants_answers: bool) -> Scores:
    readings = Readings("values" if outputs is None and session.targets else outputs, wants_answers)
    own = Scores()
    inputs: Any = None
    for batch in batches:
        inputs, labels = _split(module, batch)
        if isinstance(labels, (list, tuple)) and all(isinstance(label, (int, float)) for label in labels):
            labels = sys.modules["torch"].tensor(labels)
        made = _call(module, inputs)
        loss = made.get("loss") if isinstance(made, Mapping) else getattr(made, "loss", None)
        logits = _logits(made)
        if loss is not None and isinstance(inputs, dict) and "labels" in inputs:
            _add_own_loss(own, module, loss, logits, labels)
            if not _has_row_classes(logits, labels):
                continue
        if logits is None or not hasattr(labels, "dim"):
            found = f"the model returns a {type(made).__name__}" if logits is None else f"a label is a {type(labels).__name__}"
            raise unclear(f"{found}, not a tensor")
        if any(_is_same(each, labels) for each in _parts(inputs)) and not labels.is_floating_point():
            raise unclear("the labels equal the inputs, and it is not known how the loss shifts them")
        readings.add(logits, labels, is_logits=hasattr(made, "logits"))
    if not readings.has_batches:
        return own
    scores = readings.choose(lambda: _last_operation(module, inputs))
    scores.metrics.update(own.metrics)
    return scores


def _split(module: Any, batch: Any) -> tuple[Any, Any]:
    """Returns the module's input (a dict if it is passed by keyword) and the labels."""
    if isinstance(batch, (tuple, list)):
        if len(batch) != 2:
            raise unclear(f"a test batch is not a pair of input and label: its length is {len(batch)}")
        x, y = batch
        return dict(x) if isinstance(x, Mapping) and _taken(module, x) else (x,), y
    if not isinstance(batch, Mapping):
        raise unclear(f"a test batch is a {type(batch).__name__}, not a pair (x, y) or a dict")
    taken = _taken(module, batch)
    # A mask that the module accepts as an argument is an input, not a label.
    keys = [key for key in LABEL_KEYS if key in batch and (key != "mask" or key not in taken)]
    if keys and ("labels" in keys or len(keys) == 1):
        labels = batch[keys[0]]
        others = [key for key, part in batch.items() if key != keys[0] and hasattr(part, "dim")]
        if set(taken) - {keys[0]}:
            inputs = {key: batch[key] for key in taken if key != keys[0] or key == "labels"}
            return {**inputs, "labels": labels} if keys[0] == "label" and "labels" in _names(module) else inputs, labels
        others = others if len(others) == 1 else [key for key in others if key in INPUT_KEYS]
        if len(others) == 1:
            return (batch[others[0]],), labels
    raise unclear(f"a test batch has the keys {', '.join(map(str, batch))}, and it is not clear which are input and label")


def _names(module: Any) -> list[str]:
    base = module.get_base_model() if hasattr(module, "get_base_model") else getattr(module, "_orig_mod", module)
    try:
        return list(inspect.signature(base.forward).parameters)
    except (TypeError, ValueError):
        return []


def _taken(module: Any, batch: Mapping[str, Any]) -> list[str]:
    """Returns the keys of a batch that are parameters of the module's forward method."""
    return [name for name in _names(module) if name in batch]


def _parts(inputs: Any) -> list[Any]:
    return [part for key, part in inputs.items() if key != "labels"] if isinstance(inputs, dict) else list(inputs)


def _is_same(part: Any, labels: Any) -> bool:
    if getattr(part, "shape", None) != labels.shape or labels.dim() < 2 or part.dtype != labels.dtype:
        return False
    return labels.shape[1] > 1 and bool(((part == labels) | (labels == IGNORED)).all()) and bool((labels > 0).any())


def _call(module: Any, inputs: Any) -> Any:
    return module(**inputs) if isinstance(inputs, dict) else module(*inputs)


def _logits(made: Any) -> Any:
    if isinstance(made, Mapping):
        # torchvision's segmentation models return their logits under "out".
        made = made.get("logits", made.get("out"))
    made = getattr(made, "logits", made)
    return made if isinstance(made, sys.modules["torch"].Tensor) else None


def _has_row_classes(logits: Any, labels: Any) -> bool:
    return bool(
        logits is not None and logits.dim() == 2 and logits.shape[1] > 1 and labels.dim() == 1 and not labels.is_floating_point()
    )


def _add_own_loss(scores: Scores, module: Any, loss: Any, logits: Any, labels: Any) -> None:
    """Adds the loss of a model that computes it from `labels`, as Hugging Face models do."""
    if logits is None or logits.dim() != 3 or labels.is_floating_point() or logits.shape[:2] != labels.shape:
        scores.add(loss=Mean(loss.mean(), len(labels)))
        return
    # Infer from the model's loss whether it predicts the next token or the current one.
    torch, own = sys.modules["torch"], float(loss.mean())
    in_place, next_token = labels, torch.nn.functional.pad(labels[:, 1:], (0, 1), value=IGNORED)
    found = [_token_loss(logits, targets) for targets in (in_place, next_token)]
    is_causal = abs(found[1] - own) <= abs(found[0] - own) or own != own
    targets, mean = (next_token, found[1]) if is_causal else (in_place, found[0])
    count = int((targets != IGNORED).sum())
    if count and abs(mean - own) > 0.02 * max(1.0, abs(own)):
        # The loss has terms other than the cross-entropy.
        scores.add(loss=Mean(own, len(labels)))
        return
    scores.add(loss=Mean(mean, count))
    names = " ".join(type(each).__name__ for each in module.modules())
    if is_causal or re.search("MaskedLM|ConditionalGeneration|Seq2SeqLM", names):
        scores.add(perplexity=Perplexity(mean, count))
    else:
        best = logits.topk(2, -1)
        right = (best.indices[..., 0] == targets) & (best.values[..., 0] > best.values[..., 1])
        scores.add(accuracy=Mean(right.sum().item() / max(1, count), count))


def _token_loss(logits: Any, targets: Any) -> float:
    """Returns the mean token loss, one sequence at a time, because a float32 copy of all logits can exceed the model's size."""
    cross_entropy = sys.modules["torch"].nn.functional.cross_entropy
    count = int((targets != IGNORED).sum())
    total = sum(float(cross_entropy(row.float(), target, reduction="sum")) for row, target in zip(logits, targets))
    return total / count if count else float("inf")


def _last_operation(module: Any, inputs: Any) -> str:
    """Returns the name of the operation that produces the output, from the autograd graph; empty if there is no graph."""
    with sys.modules["torch"].enable_grad():
        node = _logits(_call(module, inputs)).grad_fn
    while node is not None and _RESHAPES.search(node.name()):
        node = node.next_functions[0][0]
    return "" if node is None else str(node.name())
