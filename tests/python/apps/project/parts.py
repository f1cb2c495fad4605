"""Four classes. A site has only two of them, and as many rows as its file has bytes, plus 40."""
import pathlib

import torch
from torch import nn


def rows(labels, seed):
    noise = torch.randn(len(labels), 4, generator=torch.Generator().manual_seed(seed))
    return torch.eye(4)[labels] * 2 + noise, labels


def training_rows(path):
    text = pathlib.Path(path).read_text()
    first = sum(map(ord, text)) % 3
    return rows(torch.arange(40 + len(text) % 50) % 2 + first, len(text))


def network(width):
    return nn.Sequential(nn.Linear(4, width), nn.Tanh(), nn.Dropout(0.1)), nn.Linear(width, 4)


def figures(model):
    inputs, labels = rows(torch.arange(200) % 4, 0)
    with torch.no_grad():
        return {"examples": 200, "loss": float(nn.functional.cross_entropy(model(inputs), labels))}
