"""PyTorch modules."""

from __future__ import annotations

import sys
from typing import Any, Callable

from .. import _session as session
from .._errors import ShareableError, warn_once
from .._pipe import Incoming, Outgoing
from .._tensor_stream import outgoing, read_into


class TorchModel:
    """A torch.nn.Module. Buffers of floats, such as the means of BatchNorm, travel; counters do not; weights that are tied go once."""

    def __init__(self, model: Any) -> None:
        self.torch, self.model = sys.modules["torch"], model
        self.tensors, seen = [], set()
        for name, tensor in sorted(model.state_dict(keep_vars=True).items()):
            if tensor.is_floating_point() and tensor.data_ptr() not in seen:
                seen.add(tensor.data_ptr())
                self.tensors.append((name, tensor))
        self.trained = any(tensor.requires_grad for _, tensor in self.tensors)
        where = self.tensors[0][1].device if self.tensors else "cpu"
        self.software = f"PyTorch {self.torch.__version__} on {'the processor' if str(where) == 'cpu' else where}"

    def sees(self) -> bool:
        """Whether the model takes pictures as such, and not as rows. What goes wrong with one example will go wrong with the first batch: it is said before that."""
        flaws = []
        for shape in ([session.picture] if session.picture else []) + ([[session.features]] if session.features else []):
            try:
                made = self.predict(self.torch.zeros(1, *shape))
                if not isinstance(made, self.torch.Tensor) or made.dim() not in (1, 2):
                    raise ValueError(
                        "its forward lacks a return"
                        if made is None
                        else f"it answers with {list(getattr(made, 'shape', [type(made).__name__]))}, and not with a row for each example"
                    )
            except Exception as error:
                flaws.append(
                    f"the model fails when it is asked with a float32 tensor {[1, *shape]}, as the node's examples are: {type(error).__name__}: {error}"
                )
                continue
            self.doubt(made)
            return shape is session.picture
        for flaw in flaws[:1]:
            other = next((tensor.dtype for _, tensor in self.tensors if tensor.dtype != self.torch.float32), None)
            warn_once(flaw + (f". The model has tensors of {other}: call model.float()" if other else ""))
        return False

    def doubt(self, made: Any) -> None:
        """Says what is odd about the answer to one example."""
        width, wanted = made.numel(), session.classes or session.targets
        if width < wanted and (width, session.classes) != (1, 2):
            warn_once(
                f"the model answers with {width} values for each example; the data have {wanted} {'classes' if session.classes else 'values'}"
            )
        elif session.classes and width > 1 and made.min() >= 0 and abs(float(made.sum()) - 1) < 1e-4:
            warn_once(
                "the model's answers add up to 1, as after a softmax. cross_entropy applies one itself: if that is the loss, return the values before it"
            )

    def shapes(self) -> list[tuple[str, list[int]]]:
        return [(name, list(tensor.shape)) for name, tensor in self.tensors]

    def read_vector(self, numbers: Incoming) -> list[Any]:
        """The next vector, as float32 tensors with the shapes and devices of the model's."""
        parts = [self.torch.empty(tensor.shape, dtype=self.torch.float32, device=tensor.device) for _, tensor in self.tensors]
        for part in parts:
            read_into(part, numbers)
        return parts

    def train_only(self, names: list[str], numbers: Incoming) -> None:
        """Trains these tensors from now on. The others keep the values that came, and normalisation over batches among them its means."""
        self.load(numbers)
        rest = [tensor for name, tensor in self.tensors if name not in names]
        for tensor in rest:
            tensor.requires_grad_(False)
        for module in self.model.modules():
            if any(buffer is tensor for buffer in module.buffers(recurse=False) for tensor in rest):
                module.eval()
                module.train = lambda mode=True, module=module: module
        self.tensors = [(name, tensor) for name, tensor in self.tensors if name in names]
        if not any(tensor.requires_grad for _, tensor in self.tensors):
            raise ShareableError("training.parameters names nothing that can be trained: " + ", ".join(names))

    def load(self, numbers: Incoming, task: Any = None) -> None:
        for _, tensor in self.tensors:
            tensor.grad = None
            read_into(tensor, numbers)

    def save(self, of: Callable[[Any], Any] = lambda tensor: tensor) -> Outgoing:
        return outgoing(sum(tensor.numel() for _, tensor in self.tensors), (of(tensor) for _, tensor in self.tensors))

    def rows(self, numbers: Any, width: int, is_class: bool) -> Any:
        made = self.torch.frombuffer(numbers, dtype=self.torch.float32) if len(numbers) else self.torch.empty(0)
        return made.long() if is_class else made.view(-1, width)

    def take(self, rows: Any, chosen: list[int]) -> Any:
        return rows[self.torch.tensor(chosen)].to(self.tensors[0][1].device)

    def predict(self, x: Any) -> Any:
        # Some modules may be held in the mode for answers: each goes back to its own.
        training = [module for module in self.model.modules() if module.training]
        self.model.eval()
        try:
            with self.torch.no_grad():
                made = self.model(x.to(self.tensors[0][1].device))
            return made.cpu() if isinstance(made, self.torch.Tensor) else made
        finally:
            for module in training:
                module.training = True
