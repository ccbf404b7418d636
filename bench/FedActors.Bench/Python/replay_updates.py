"""Applies the updates of record_updates.py in place of training."""

import json
from pathlib import Path

import fedactors
import torch
from torchvision.models import resnet18

recording = json.loads(Path("model.json").read_text())
updates: dict[str, dict[str, torch.Tensor]] = {}
torch.set_num_threads(1)
torch.manual_seed(1)
model = resnet18(num_classes=10)
state = model.state_dict()
for task in fedactors.tasks(model, data=torch.utils.data.TensorDataset(torch.zeros(1000), torch.zeros(1000))):
    site = task.centre % recording["sites"]
    updates = updates or {path.stem: torch.load(path) for path in Path(recording["folder"]).glob(f"*.{site}.pt")}
    for name, change in updates[f"{task.round}.{site}"].items():
        state[name] += change
