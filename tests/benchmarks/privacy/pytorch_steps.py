#!/usr/bin/env python3
"""Examples per second of PyTorch and Opacus on one thread, with random data in memory.

Usage: pytorch_steps.py mlp|cnn-small plain|hooks|ghost BATCH SECONDS
training.py runs this with a Python that has the packages of opacus.txt. It prints JSON.
"""
import json
import sys
import time
import warnings

import opacus
import torch
from torch import nn
from torch.utils.data import DataLoader, TensorDataset

ROWS = 60_000


def network(name: str) -> nn.Module:
    if name == "mlp":
        return nn.Sequential(nn.Flatten(), nn.Linear(784, 128), nn.ReLU(), nn.Linear(128, 10))
    return nn.Sequential(nn.Conv2d(1, 32, 3, padding=1), nn.MaxPool2d(2), nn.ReLU(),
                         nn.Conv2d(32, 64, 3, padding=1), nn.MaxPool2d(2), nn.ReLU(),
                         nn.Flatten(), nn.Linear(3136, 128), nn.ReLU(), nn.Linear(128, 10))


def examples_per_second(name: str, mode: str, batch: int, seconds: float) -> float:
    inputs, labels = torch.rand(ROWS, 1, 28, 28), torch.randint(0, 10, (ROWS,))
    model, loss = network(name), nn.CrossEntropyLoss()
    optimizer = torch.optim.SGD(model.parameters(), lr=0.01)
    if mode != "plain":
        made = opacus.PrivacyEngine().make_private(
            module=model, optimizer=optimizer, criterion=loss, noise_multiplier=1, max_grad_norm=1,
            data_loader=DataLoader(TensorDataset(inputs, labels), batch_size=batch),
            grad_sample_mode=mode)
        model, optimizer = made[:2]
        loss = made[2] if mode == "ghost" else loss

    def step() -> None:
        # Indexing is faster than Opacus's loader, and a constant size spares the allocator.
        rows = torch.randint(0, ROWS, (batch,))
        optimizer.zero_grad(set_to_none=True)
        loss(model(inputs.index_select(0, rows)), labels[rows]).backward()
        optimizer.step()

    for _ in range(2):
        step()
    start, steps = time.perf_counter(), 0
    while steps == 0 or time.perf_counter() - start < seconds:
        step()
        steps += 1
    return steps * batch / (time.perf_counter() - start)


if __name__ == "__main__":
    warnings.simplefilter("ignore")
    torch.set_num_threads(1)
    torch.manual_seed(1)
    speed = examples_per_second(sys.argv[1], sys.argv[2], int(sys.argv[3]), float(sys.argv[4]))
    print(json.dumps({"samples_per_second": speed,
                      "versions": f"PyTorch {torch.__version__}, Opacus {opacus.__version__}"}))
