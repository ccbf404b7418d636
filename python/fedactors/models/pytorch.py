"""PyTorch modules."""

from __future__ import annotations

import contextlib
import sys
from typing import Any

from .. import _session as session
from .. import _values
from .._errors import ShareableError, warn_once
from .._pipe import Incoming
from .._tensor_stream import checksums, read_into
from .peft import describe_adapter
from .roles import BUFFER, FROZEN, KEPT, PARAMETER, Entry, TensorSet, identity
from .unfreezing import unfreezes_in_loop

# The number of values of each frozen tensor that are compared after a task. Comparing a whole base would be too slow.
_SAMPLED_VALUES = 1024
# A larger frozen base is never sent, even if the loop unfreezes parameters.
_UNFROZEN_VALUES_MAX = 100_000_000


class TorchModel(TensorSet):
    """A torch.nn.Module. The roles of its tensors are fixed when fedactors.tasks begins."""

    def __init__(self, model: Any) -> None:
        self.torch, self.model = sys.modules["torch"], model
        for name, tensor in [*model.named_parameters(), *model.named_buffers()]:
            if self.torch.nn.parameter.is_lazy(tensor):
                raise ValueError(f"{name} belongs to a lazy module and has no shape yet. Call the model once before the loop")
        frozen = sum(tensor.numel() for tensor in model.parameters() if not tensor.requires_grad)
        self._unfreezes = 0 < frozen <= _UNFROZEN_VALUES_MAX and unfreezes_in_loop()
        if self._unfreezes:
            warn_once("the loop over tasks sets requires_grad, so the parameters that are frozen now are sent too")
        self._buffer_ids = {id(buffer) for buffer in model.buffers()}
        super().__init__()
        self.adapter = describe_adapter(model, self.entries)
        self._samples: dict[Entry, Any] = {}
        # The buffers' checksums at the start of the previous task and of this one.
        self._received: tuple[dict[str, int], dict[str, int]] = ({}, {})
        self._changed: set[str] = set()
        self.trained = any(entry.role in (PARAMETER, FROZEN) for entry in self.entries)
        self.software = f"PyTorch {self.torch.__version__} on {'the processor' if str(self.device) == 'cpu' else self.device}"

    @property
    def tensors(self) -> list[tuple[str, Any]]:
        """The tensors that are sent, as the model holds them now. The script may replace them at any time."""
        self.refresh()
        return [(entry.name, entry.value) for entry in self.vector]

    @property
    def device(self) -> Any:
        return next((tensor.device for tensor in self.model.parameters()), "cpu")

    def named(self) -> dict[str, Any]:
        return {name: value for name, value in self.model.state_dict(keep_vars=True).items() if self.torch.is_tensor(value)}

    def role_of(self, name: str, value: Any) -> str:
        if value.is_meta or value.is_sparse or (value.is_complex() and (value.requires_grad or value.element_size() != 8)):
            found = "on the meta device" if value.is_meta else "sparse" if value.is_sparse else "complex"
            raise ValueError(
                f"{name} is {found}, but only dense, real tensors with values can be federated. Convert it, or register it as a "
                "buffer with persistent=False"
            )
        if not value.is_floating_point():
            return KEPT
        if value.requires_grad and value.is_leaf:
            return PARAMETER
        # Keras holds the statistics of batch normalisation in parameters without gradients.
        if isinstance(value, self.torch.nn.Parameter) and not name.endswith(("moving_mean", "moving_variance")):
            return PARAMETER if self._unfreezes else FROZEN
        return KEPT if _values.has_infinity(value) else BUFFER

    def describe(self) -> dict[str, Any]:
        last = next(reversed(dict(self.model.named_parameters())), None)
        return {**super().describe(), "adapter": self.adapter, "last_parameter": last}

    def is_buffer(self, entry: Entry) -> bool:
        # Quantised weights are integer parameters, and some layers compute further entries of their state dict.
        return super().is_buffer(entry) and id(entry.value) in self._buffer_ids

    def restrict(self, trains: bool) -> None:
        weights = [entry for entry in self.rest if entry.role in (PARAMETER, FROZEN)]
        self._samples = {entry: self._sample(entry.value) for entry in weights if entry.value.element_size() > 1}
        if not trains:
            return
        for entry in weights:
            entry.value.requires_grad_(False)
        for entry in self.vector:
            if entry.role in (PARAMETER, FROZEN):
                entry.value.requires_grad_(True)
        # Freeze batch normalisation layers whose statistics are not sent.
        still = {id(entry.value) for entry in self.rest if entry.role == BUFFER}
        for module in self.model.modules():
            if any(id(buffer) in still for buffer in module.buffers(recurse=False)):
                module.eval()
                module.train = lambda mode=True, module=module: module

    def load(self, numbers: Incoming, task: Any = None) -> None:
        super().load(numbers, task)
        for entry in self.vector:
            for tensor in entry.values:
                tensor.grad = None
        if task is not None:
            self._received = (self._received[1], self._buffer_checksums())

    def finish(self) -> dict[str, Any]:
        named = self.refresh()
        known = {identity(value) for entry in self.entries for value in entry.values}
        for name, tensor in named.items():
            if identity(tensor) not in known and tensor.numel() and tensor.is_floating_point():
                late = f"{name} was added to the model after fedactors.tasks began, so it is not sent. Add it before the loop"
                if tensor.requires_grad:
                    raise ShareableError(late)
                warn_once(late)
        for entry, sample in self._samples.items():
            # The script may have cast the model to 16 bits and back.
            now, types = self._sample(entry.value), (sample.dtype, self.torch.bfloat16, self.torch.float16)
            if not any(_values.equal(now, sample.to(dtype)) for dtype in types):
                raise ShareableError(
                    f"{entry.name} is frozen and is not sent, but the script has changed it. To train it, list it in "
                    "training.parameters, or freeze it only inside the loop over tasks. To average it, make it a buffer"
                )
        self._warn_of_moved_constants()
        return super().finish()

    def read_vector(self, numbers: Incoming) -> list[Any]:
        """Reads the next vector as float32 tensors with the same shapes and devices as the model's."""
        parts = [self.torch.empty(tensor.shape, dtype=self.torch.float32, device=tensor.device) for _, tensor in self.tensors]
        for part in parts:
            read_into(part, numbers)
        return parts

    def _buffer_checksums(self) -> dict[str, int]:
        buffers = [entry for entry in self.vector if entry.role == BUFFER]
        return dict(zip((entry.name for entry in buffers), checksums(entry.value for entry in buffers)))

    def _warn_of_moved_constants(self) -> None:
        before, received = self._received
        self._changed |= {name for name, checksum in self._buffer_checksums().items() if checksum != received.get(name)}
        if moved := [name for name in before if before[name] != received[name] and name not in self._changed]:
            warn_once(
                f"the buffer {moved[0]} never changes in local training, but does in the global model. If it is a constant, "
                "protect it from noise and compression: omit it from training.parameters, or register it with persistent=False"
            )

    def _sample(self, tensor: Any) -> Any:
        step = tensor.numel() // _SAMPLED_VALUES | 1
        return tensor.detach().reshape(-1)[::step].clone()

    def count_copies(self) -> int:
        """Returns 3 if the images are grey and the model was written for colour, so that each is repeated; otherwise 1."""
        if not session.picture or session.picture[0] != 1 or self._accepts(1):
            return 1
        # Only the script may be able to run the model. Its first convolution then tells.
        first = next((tensor for tensor in self.model.parameters() if tensor.dim() == 4), None)
        return 3 if self._accepts(3) or (first is not None and first.shape[1] == 3) else 1

    def _accepts(self, channels: int) -> bool:
        assert session.picture is not None
        for shape in ([channels, *session.picture[1:]], [channels * session.features]):
            with contextlib.suppress(Exception):
                self.predict(self.torch.zeros(2, *shape))
                return True
        return False

    def sees(self, copies: int = 1) -> bool:
        """Whether the model takes images in their original shape instead of as flat rows. Warns if it fails on one example."""
        flaws = []
        picture = [copies * session.picture[0], *session.picture[1:]] if session.picture else None
        for shape in ([picture] if picture else []) + ([[copies * session.features]] if session.features else []):
            try:
                made = self.predict(self.torch.zeros(1, *shape))
                if not isinstance(made, self.torch.Tensor) or made.dim() not in (1, 2):
                    found = list(getattr(made, "shape", [type(made).__name__]))
                    wrong = f"it returns {found} instead of a row for each example"
                    raise ValueError("its forward method returns None" if made is None else wrong)
            except Exception as error:
                flaws.append(
                    f"the model fails on a float32 tensor {[1, *shape]}, the format of the node's examples: "
                    f"{type(error).__name__}: {error}"
                )
                continue
            self.doubt(made)
            return shape is picture
        for flaw in flaws[:1]:
            other = next((tensor.dtype for _, tensor in self.tensors if tensor.dtype != self.torch.float32), None)
            warn_once(flaw + (f". The model has tensors of {other}: call model.float()" if other else ""))
        return False

    def doubt(self, made: Any) -> None:
        """Warns if the output for one example looks wrong."""
        width, wanted = made.numel(), session.classes or session.targets
        if width < wanted and (width, session.classes) != (1, 2):
            warn_once(
                f"the model returns {width} values for each example; the data has {wanted} "
                f"{'classes' if session.classes else 'values'}"
            )
        elif session.classes and width > 1 and made.min() >= 0 and abs(float(made.sum()) - 1) < 1e-4:
            warn_once(
                "the model's outputs add up to 1, as after a softmax. cross_entropy applies softmax itself: if that is the "
                "loss, return the logits"
            )

    def rows(self, numbers: Any, width: int, is_class: bool) -> Any:
        made = self.torch.frombuffer(numbers, dtype=self.torch.float32) if len(numbers) else self.torch.empty(0)
        return made.long() if is_class else made.view(-1, width)

    def take(self, rows: Any, chosen: list[int]) -> Any:
        return rows[self.torch.tensor(chosen)].to(self.device)

    def predict(self, x: Any) -> Any:
        # Some modules may be held in evaluation mode, so restore each module's own mode.
        training = [module for module in self.model.modules() if module.training]
        self.model.eval()
        try:
            with self.torch.no_grad():
                made = self.model(x.to(self.device))
            return made.cpu() if isinstance(made, self.torch.Tensor) else made
        finally:
            for module in training:
                module.training = True
