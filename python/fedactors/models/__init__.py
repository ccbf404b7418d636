"""One class for each kind of model, which transfers the model's tensors to and from FedActors."""

from .arrays import ArrayModel
from .linear import LinearModel
from .pytorch import TorchModel

__all__ = ["ArrayModel", "LinearModel", "TorchModel"]
