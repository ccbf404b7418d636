"""The possible interpretations of a module's outputs and labels. Each batch can rule some out; one is chosen at the end."""

from __future__ import annotations

import re
import sys
from typing import Any, Callable

from .._errors import warn_once
from .._metrics import Mean, Perplexity, Ratio
from .scores import Scores, unclear

#: The label that PyTorch's losses skip by default.
IGNORED = -100
#: The maximum number of classes or values for which FedActors computes per-class metrics.
ANSWERS_MAX = 1000


class Readings:
    """Scores every interpretation that is still possible, so that one pass over the data is enough."""

    def __init__(self, outputs: str | None, wants_answers: bool) -> None:
        self._torch = sys.modules["torch"]
        self._stated = "logits" if outputs == "log-probabilities" else outputs
        self._wants_answers = wants_answers
        self._open: dict[str, Scores] = {}
        self.has_batches = False
        # Properties that hold for all batches so far.
        self._labels_are_shares = self._labels_are_one_hot = self._are_logits = self._outputs_are_shares = True
        self._are_tokens = self._has_ignored = self._has_float_labels = self._has_255 = self._has_foreground = False
        self._shapes = ""

    def add(self, made: Any, labels: Any, is_logits: bool) -> None:
        self._shapes = f"outputs {list(made.shape[1:])} and {_kind(labels)} labels {list(labels.shape[1:])} per example"
        tolerance = max(1e-4, 2 * self._torch.finfo(made.dtype).eps) if made.is_floating_point() else 1e-4
        if labels.shape[:1] == (1,) and made.shape[:1] != (1,):
            made = made.unsqueeze(0)  # The model squeezed a batch of one.
        if made.dim() == 0 or labels.dim() == 0 or len(made) != len(labels):
            raise unclear("outputs and labels do not have one row for each example")
        made, labels = made.detach().float().cpu(), labels.cpu()
        self._are_logits &= is_logits
        self._outputs_are_shares &= not bool(((made < 0) | (made > 1)).any())
        self._has_255 |= bool((labels == 255).any())
        self._has_foreground |= bool(((labels > 0) & (labels != 255)).any())
        self._has_float_labels |= labels.is_floating_point()
        if _squeezed(made) == _squeezed(labels):
            found = self._element_wise(made, labels.reshape(made.shape), tolerance)
        elif labels.is_floating_point() and not bool((labels == labels.round()).all()) or self._stated == "values":
            found = {}
        else:
            found = self._class_wise(made, labels.long(), tolerance)
            # Segmentation masks of class numbers are often floats.
            if labels.is_floating_point() and self._stated is None and made.dim() < 4:
                found = {}
        if self._stated is not None:
            found = {name: score for name, score in found.items() if name in (self._stated, f"binary-{self._stated}")}
        if not self.has_batches:
            self._open, self.has_batches = {name: Scores() for name in found}, True
        self._open = {name: scores for name, scores in self._open.items() if name in found}
        if not self._open:
            stated = f' do not fit outputs="{self._stated}"' if self._stated else " are ambiguous"
            raise unclear(self._shapes + stated)
        for name, scores in self._open.items():
            found[name](scores)

    def choose(self, last_operation: Callable[[], str]) -> Scores:
        """Returns the scores of the only consistent interpretation, or raises an error that says how to specify one."""
        found = self._open
        if self._has_255 and not self._has_foreground and set(found) != {"values"}:
            raise unclear("the only label above 0 is 255, which may mean foreground or ignored")
        if self._stated is not None:
            return found.get(self._stated) or next(iter(found.values()))
        if self._are_tokens and not self._has_ignored:
            raise unclear(f"there are {self._shapes}, and it is not known whether a label stands for padding", "logits")
        if "probabilities" in found:
            return found["probabilities"]
        if "values" not in found:
            if self._outputs_are_shares and not self._are_logits and last_operation().startswith("Sigmoid"):
                raise unclear("the outputs come from a sigmoid, and do not add up to 1 over the classes", "logits")
            return found["logits"]
        if not self._labels_are_shares:
            return found["values"]
        if "logits" in found:
            raise unclear("each row of labels adds up to 1", "logits", "binary-logits", "values")
        if "binary-logits" not in found:
            raise unclear("all labels are between 0 and 1, or are -1", "values", "binary-logits", "binary-probabilities")
        name = "binary-logits"
        if "binary-probabilities" in found and not self._are_logits:
            operation = last_operation()
            if operation.startswith("Sigmoid"):
                name = "binary-probabilities"
            elif not re.match("Addmm|Mm|Convolution|Add|Linear|Mkldnn", operation):
                raise unclear("all outputs are in [0, 1], so they may be probabilities", "probabilities", "logits")
        if self._has_float_labels:
            warn_once(f'all labels are 0 or 1, so the evaluation uses outputs="{name}". For a regression pass outputs="values"')
        return found[name]

    def _element_wise(self, made: Any, labels: Any, tolerance: float) -> dict[str, Callable[[Scores], None]]:
        """Handles one label per output: regression, binary and multi-label classification, or one-hot rows."""
        is_whole, labels = not labels.is_floating_point(), labels.float()
        kept = labels != IGNORED
        if is_whole and self._stated != "values":
            kept &= labels != 255
        is_binary = bool(((labels == 0) | (labels == 1) | ~kept).all())
        are_shares = bool((((labels >= 0) & (labels <= 1)) | ~kept).all())
        # -1 often stands for the negative class, or for a missing label.
        self._labels_are_shares &= are_shares or bool(((labels == 0) | (labels.abs() == 1) | ~kept).all())
        if is_whole and not is_binary and self._stated is None:
            raise unclear(f"there are {self._shapes}, with labels other than 0 and 1", "values")
        found: dict[str, Callable[[Scores], None]] = {"values": lambda scores: self._values(scores, made, labels)}
        if is_binary or (are_shares and self._stated is not None):
            found["binary-logits"] = lambda scores: self._binary(scores, made, labels, kept, is_logits=True)
            if self._outputs_are_shares:
                found["binary-probabilities"] = lambda scores: self._binary(scores, made, labels, kept, is_logits=False)
        self._labels_are_one_hot &= made.dim() > 1 and made.shape[1] > 1 and _adds_up(labels, 1, 1e-4)
        if self._labels_are_one_hot:
            found.update(self._classes_along(made, labels.argmax(1), 1, tolerance, None if is_binary else labels))
        return found

    def _class_wise(self, made: Any, labels: Any, tolerance: float) -> dict[str, Callable[[Scores], None]]:
        """Handles one class label per example, pixel or token."""
        if labels.dim() == made.dim() and labels.shape[1:2] == (1,):
            labels = labels.squeeze(1)
        axes = [axis for axis in {1, made.dim() - 1} if axis and made.shape[:axis] + made.shape[axis + 1 :] == labels.shape]
        if len(axes) != 1 and (not axes or made.dim() == 3):
            return {}
        axis = min(axes)
        classes = made.shape[axis]
        # A label that cannot be a class must be the loss's ignore_index.
        ignored = (labels < 0) | ((labels == 255) & (classes <= 255))
        if bool((~ignored & (labels >= classes)).any()):
            raise unclear(f"a label is not one of the model's classes 0 to {classes - 1}")
        self._has_ignored |= bool(ignored.any())
        self._are_tokens = made.dim() == 3
        return self._classes_along(made, labels.masked_fill(ignored, IGNORED), axis, tolerance, None)

    def _classes_along(self, made: Any, labels: Any, axis: int, tolerance: float, soft: Any) -> dict[str, Callable[..., None]]:
        def score(scores: Scores, logs: Any) -> None:
            self._classes(scores, made.movedim(axis, -1), logs.movedim(axis, -1), labels, soft)

        found = {"logits": lambda scores: score(scores, made.log_softmax(axis))}
        if _adds_up(made, axis, tolerance) or (self._stated == "probabilities" and _adds_up(made, axis, 0.02)):
            found["probabilities"] = lambda scores: score(scores, made.clamp_min(1e-30).log())
        return found

    def _classes(self, scores: Scores, made: Any, logs: Any, labels: Any, soft: Any) -> None:
        kept, classes = labels != IGNORED, made.shape[-1]
        scores.classes = classes if labels.dim() == 1 else 0
        made, logs, true = made[kept], logs[kept], labels[kept]
        count = len(true)
        losses = -logs.gather(1, true[:, None]) if soft is None else -(soft.movedim(1, -1)[kept] * logs)
        best = made.topk(2, -1)
        # A tie counts as wrong.
        answer = best.indices[:, 0].masked_fill(best.values[:, 0] == best.values[:, 1], -1)
        right, loss = answer == true, losses.double().sum().item()
        scores.add(loss=Ratio(loss, count), accuracy=Ratio(right.sum(), count))
        if labels.dim() == 2:
            scores.add(perplexity=Perplexity(loss / max(1, count), count))
        elif labels.dim() > 2:
            scores.add(dice=Ratio(2 * (right & (true > 0)).sum(), (answer > 0).sum() + (true > 0).sum()))
        elif self._wants_answers and classes <= ANSWERS_MAX:
            scores.answers.extend(self._torch.cat([true[:, None].float(), logs.exp()], 1).flatten().tolist())

    def _binary(self, scores: Scores, made: Any, labels: Any, kept: Any, is_logits: bool) -> None:
        has_pixels, is_single = made.dim() > 3 or (made.dim() == 3 and made.shape[1] > 1), made.numel() == len(made)
        made, labels = made[kept].double(), labels[kept].double()
        if is_logits:
            losses = self._torch.nn.functional.binary_cross_entropy_with_logits(made, labels, reduction="none")
        else:
            losses = -(labels * made.clamp_min(1e-30).log() + (1 - labels) * (1 - made).clamp_min(1e-30).log())
        threshold, true = 0 if is_logits else 0.5, labels > 0.5
        yes, no = made > threshold, made < threshold
        scores.add(loss=Ratio(losses.sum(), len(made)), accuracy=Ratio((yes & true).sum() + (no & ~true).sum(), len(made)))
        if not is_single:
            scores.add(**{"dice" if has_pixels else "micro-f1": Ratio(2 * (yes & true).sum(), yes.sum() + true.sum())})
            return
        scores.classes = 2
        if self._wants_answers:
            share = made.sigmoid() if is_logits else made
            scores.answers.extend(self._torch.stack([true.double(), 1 - share, share], 1).flatten().tolist())

    def _values(self, scores: Scores, made: Any, labels: Any) -> None:
        made, labels = made.reshape(len(made), -1), labels.reshape(len(made), -1)
        scores.add(loss=Mean((made.double() - labels).square().mean(), len(made)))
        if self._wants_answers and made.shape[1] <= ANSWERS_MAX:
            scores.answers.extend(self._torch.cat([labels, made], 1).flatten().tolist())


def _squeezed(tensor: Any) -> list[int]:
    return [size for size in tensor.shape[1:] if size != 1]


def _kind(labels: Any) -> str:
    return "float" if labels.is_floating_point() else "integer"


def _adds_up(values: Any, axis: int, tolerance: float) -> bool:
    return bool((values >= 0).all()) and bool(((values.sum(axis) - 1).abs() <= tolerance).all())
