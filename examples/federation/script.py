"""Predicts blood pressure from age, as a training script. Submit it with code.yaml."""
from __future__ import annotations

import numpy as np

import starling

table = np.genfromtxt(str(starling.this_node().data_path), delimiter=",", names=True)
inputs = np.column_stack([np.ones(len(table)), (table["age"] - 55) / 15])
targets = (table["pressure"] - 130) / 20
model = {"weights": np.zeros(2, np.float32)}


def evaluate() -> dict[str, float]:
    return {"examples": len(table), "loss": np.mean((inputs @ model["weights"] - targets) ** 2)}


for one in starling.attach(model, evaluate=evaluate).rounds():
    model["weights"] -= 0.05 * (inputs @ model["weights"] - targets) @ inputs / len(table)
    one.submit(examples=len(table))
