"""Weights the changes of an adaptive optimizer by their gradients, as GradientRecord.cs does. See decision record 72."""

from __future__ import annotations

from typing import Any

from .models import TorchModel

FACTOR_MAX, EPSILON = 4, 1e-8


class GradientRecord:
    """The sums of a task's gradients and of their squares, for each parameter that an optimizer has stepped."""

    def __init__(self, model: TorchModel) -> None:
        self._torch, self._model = model.torch, model
        self._sums: dict[Any, tuple[Any, Any, Any]] = {}
        self._stepped: dict[Any, int] = {}

    def add_gradients(self, optimizer: Any) -> None:
        """Call it before each step, when the script has unscaled and clipped the gradients."""
        stepped = [each for group in optimizer.param_groups for each in group["params"] if each.grad is not None]
        self._stepped.update((weights, weights.numel()) for weights in stepped)
        if isinstance(optimizer, self._torch.optim.SGD):
            return
        for weights in stepped:
            gradient = weights.grad.detach()
            gradient = (gradient.to_dense() if gradient.is_sparse else gradient).float()
            if weights not in self._sums:
                self._sums[weights] = weights.detach().clone(), self._torch.zeros_like(gradient), self._torch.zeros_like(gradient)
            _, total, squares = self._sums[weights]
            total.add_(gradient)
            squares.addcmul_(gradient, gradient)

    def reweight(self) -> bool:
        """Changes the parameters that are sent, if they have followed the normalised gradients rather than the plain ones.

        Returns whether most of the trained weights have.
        """
        adapted = 0
        for weights in (tensor for _, tensor in self._model.tensors if tensor in self._sums):
            received, total, squares = (each.to(weights.device).float() for each in self._sums.pop(weights))
            descent, sizes = received - weights.detach().float(), squares.sqrt()
            if _project(descent, total / (sizes + EPSILON)) > _project(descent, total):
                usual = squares[squares > 0].mean().sqrt()
                weights.detach().copy_(received - descent * (sizes / usual).clamp(max=FACTOR_MAX))
                adapted += weights.numel()
        return 2 * adapted > sum(self._stepped.values())


def _project(vector: Any, direction: Any) -> float:
    return float((vector * direction).sum() / direction.norm())
