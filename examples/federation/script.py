"""Predicts blood pressure from age, as a training script. Submit it with code.yaml."""
from __future__ import annotations

import numpy as np

import starling

table = starling.this_node().table()
targets = (table["pressure"] - 130) / 20
inputs = np.column_stack([np.ones(len(targets)), (table["age"] - 55) / 15])
model = {"weights": np.zeros(2, np.float32)}


def evaluate() -> dict[str, float]:
    return {"examples": len(targets), "loss": np.mean((inputs @ model["weights"] - targets) ** 2)}


for one in starling.attach(model, evaluate=evaluate).rounds():
    model["weights"] -= 0.05 * (inputs @ model["weights"] - targets) @ inputs / len(targets)
    one.submit(examples=len(targets))
