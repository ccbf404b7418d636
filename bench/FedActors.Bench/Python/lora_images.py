"""Saves a small vision transformer with new LoRA adapters as TorchScript. Arguments: the folder of IDX files, and the output.

The base is pretrained on transposed training images, so the adapters must learn to classify upright ones.
"""

import gzip
import sys
from pathlib import Path

import peft
import torch
import transformers
from torch.nn import functional


class Transformer(transformers.ViTForImageClassification):
    def forward(self, images: torch.Tensor) -> torch.Tensor:
        return super().forward(images).logits


def read(name: str, header: int) -> torch.Tensor:
    path = Path(sys.argv[1], name)
    contents = path.read_bytes() if path.exists() else gzip.decompress(path.with_suffix(".gz").read_bytes())
    return torch.frombuffer(bytearray(contents), dtype=torch.uint8)[header:]


def pretrain(base: Transformer) -> None:
    images, labels = read("train-images-idx3-ubyte", 16).view(-1, 1, 28, 28), read("train-labels-idx1-ubyte", 8)
    optimizer = torch.optim.Adam(base.parameters(), lr=0.001)
    for rows in torch.arange(10_000).split(50):
        optimizer.zero_grad()
        functional.cross_entropy(base(images[rows].mT / 255), labels[rows].long()).backward()
        optimizer.step()


torch.manual_seed(1)
sizes = {"hidden_size": 128, "intermediate_size": 128, "num_hidden_layers": 2, "num_attention_heads": 4}
base = Transformer(transformers.ViTConfig(image_size=28, patch_size=14, num_channels=1, num_labels=10, **sizes))
pretrain(base)
layers = [name for name, layer in base.named_modules() if isinstance(layer, torch.nn.Linear) and layer is not base.classifier]
model = peft.get_peft_model(base, peft.LoraConfig(r=16, lora_alpha=32, target_modules=layers))
torch.jit.trace(model.get_base_model().eval(), torch.zeros(2, 1, 28, 28)).save(sys.argv[2])
