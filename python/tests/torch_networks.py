"""Plain PyTorch networks: the references for the TorchSharp trainer's tests and benchmarks."""

from collections import OrderedDict

import torch
from torch import nn

LENGTH = 12


def named(**layers):
    return nn.Sequential(OrderedDict(layers))


def cnn(side, classes):
    return named(
        image=nn.Unflatten(1, (1, side, side)),
        conv1=nn.Conv2d(1, 32, 5, padding=2), relu1=nn.ReLU(), pool1=nn.MaxPool2d(2),
        conv2=nn.Conv2d(32, 64, 5, padding=2), relu2=nn.ReLU(), pool2=nn.MaxPool2d(2),
        flatten=nn.Flatten(), fc1=nn.Linear(64 * (side // 4) ** 2, 512), relu3=nn.ReLU(), fc2=nn.Linear(512, classes))


class Residual(nn.Module):
    def __init__(self, inputs, outputs):
        super().__init__()
        stride = outputs // inputs
        self.conv1, self.bn1 = nn.Conv2d(inputs, outputs, 3, stride, 1, bias=False), nn.GroupNorm(32, outputs)
        self.conv2, self.bn2 = nn.Conv2d(outputs, outputs, 3, 1, 1, bias=False), nn.GroupNorm(32, outputs)
        shortcut = [] if stride == 1 else [nn.Conv2d(inputs, outputs, 1, stride, bias=False), nn.GroupNorm(32, outputs)]
        self.downsample = nn.Sequential(*shortcut)

    def forward(self, x):
        return self.bn2(self.conv2(self.bn1(self.conv1(x)).relu_())).add_(self.downsample(x)).relu_()


def resnet18(side, classes):
    parts = {f"layer{part + 1}": nn.Sequential(Residual(max(64, width // 2), width), Residual(width, width))
             for part, width in enumerate((64, 128, 256, 512))}
    return named(
        image=nn.Unflatten(1, (1, side, side)), conv1=nn.Conv2d(1, 64, 3, padding=1, bias=False), bn1=nn.GroupNorm(32, 64),
        relu=nn.ReLU(inplace=True), **parts, pool=nn.AdaptiveAvgPool2d(1), flatten=nn.Flatten(), fc=nn.Linear(512, classes))


class Characters(nn.Module):
    def __init__(self, classes):
        super().__init__()
        self.embedding = nn.Embedding(classes, 8)
        self.lstm = nn.LSTM(8, 256, 2, batch_first=True)
        self.fc = nn.Linear(256, classes)

    def forward(self, x):
        return self.fc(self.lstm(self.embedding(x.long()))[0][:, -1])


def built_in(kind, features, classes):
    return Characters(classes) if kind == "lstm" else {"cnn": cnn, "resnet18": resnet18}[kind](int(features**0.5), classes)


class Block(nn.Module):
    """Maps [rows, LENGTH, width] to the same shape. Subclasses adapt the layout to their layer."""

    def __init__(self, layer):
        super().__init__()
        self.layer = layer

    def forward(self, x):
        return self.layer(x).tanh()


class Numbers(Block):
    def forward(self, x):
        return self.layer(x.unsqueeze(2) - 2).tanh()


class Codes(Block):
    def forward(self, x):
        return self.layer(x.long()).tanh()


class Channels(Block):
    def forward(self, x):
        return self.layer(x.transpose(1, 2)).transpose(1, 2).tanh()


class Image(Block):
    def forward(self, x):
        return self.layer(x.transpose(1, 2).unflatten(2, (3, 4))).flatten(2).transpose(1, 2).tanh()


class Recurrent(Block):
    def forward(self, x):
        return self.layer(x)[0].tanh()


class Attention(Block):
    def __init__(self, layer):
        super().__init__(layer)
        self.register_buffer("mask", torch.full((LENGTH, LENGTH), -torch.inf).triu(1))

    def forward(self, x):
        steps = x.transpose(0, 1)
        return (x + self.layer(steps, steps, steps, attn_mask=self.mask)[0].transpose(0, 1)).tanh()


class Encoder(Block):
    def forward(self, x):
        return self.layer(x.transpose(0, 1)).transpose(0, 1).tanh()


class Rows(Block):
    def forward(self, x):
        return self.layer(x.flatten(1)).view(x.shape).tanh()


def tied(width):
    pair = nn.Sequential(nn.Linear(width, width), nn.Linear(width, width))
    pair[1].weight = pair[0].weight
    return pair


def transposed(width):
    layer = nn.Linear(width, width)
    layer.weight = nn.Parameter(layer.weight.detach().t())
    return layer


BLOCKS = {
    "numbers": lambda n: Numbers(nn.Linear(1, n)),
    "embedding": lambda n: Codes(nn.Embedding(5, n, padding_idx=0)),
    "dense": lambda n: Block(nn.Linear(n, n)),
    "tied": lambda n: Block(tied(n)),
    "frozen": lambda n: Block(nn.Linear(n, n).requires_grad_(False)),
    "transposed": lambda n: Block(transposed(n)),
    "dropout": lambda _: Block(nn.Dropout(0.3)),
    "conv1d": lambda n: Channels(nn.Conv1d(n, n, 3, padding=1, groups=2)),
    "conv2d": lambda n: Image(nn.Conv2d(n, n, 3, padding=1)),
    "channels-last": lambda n: Image(nn.Conv2d(n, n, 3, padding=1).to(memory_format=torch.channels_last)),
    "batch-norm": lambda n: Rows(nn.BatchNorm1d(LENGTH * n, eps=0.01)),
    "batch-norm-2d": lambda n: Image(nn.BatchNorm2d(n)),
    "cumulative-norm": lambda n: Channels(nn.BatchNorm1d(n, momentum=None)),
    "untracked-norm": lambda n: Channels(nn.BatchNorm1d(n, track_running_stats=False)),
    "instance-norm": lambda n: Channels(nn.InstanceNorm1d(n, affine=True, track_running_stats=True)),
    "group-norm": lambda n: Channels(nn.GroupNorm(2, n)),
    "layer-norm": lambda n: Block(nn.LayerNorm(n)),
    "rnn": lambda n: Recurrent(nn.RNN(n, n, batch_first=True)),
    "gru": lambda n: Recurrent(nn.GRU(n, n // 2, batch_first=True, bidirectional=True)),
    "lstm": lambda n: Recurrent(nn.LSTM(n, n, 2, batch_first=True)),
    "attention": lambda n: Attention(nn.MultiheadAttention(n, 2)),
    "encoder": lambda n: Encoder(nn.TransformerEncoderLayer(n, 2, 8, dropout=0.0, activation="gelu")),
}


def drawn(blocks, width, outputs):
    """The counterpart of My.Networks.Drawn."""
    layers = [BLOCKS[name](width) for name in blocks]
    return named(layers=nn.Sequential(*layers, nn.Flatten(), nn.Linear(LENGTH * width, outputs)))
