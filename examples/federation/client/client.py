"""Predicts blood pressure from age. A site calls `make_client` for each of its nodes."""
from __future__ import annotations

from typing import Any

import numpy as np


class Regression:
    def __init__(self, path: str, rate: float) -> None:
        table = np.genfromtxt(path, delimiter=",", names=True)
        self.inputs = np.column_stack([np.ones(len(table)), (table["age"] - 55) / 15])
        self.targets = (table["pressure"] - 130) / 20
        self.rate = rate

    def get_parameters(self, config: Any) -> list[Any]:
        return [np.zeros(2, np.float32)]

    def fit(self, parameters: list[Any], config: Any) -> tuple[list[Any], int, dict[str, float]]:
        errors = self.inputs @ parameters[0] - self.targets
        step = self.rate * errors @ self.inputs / len(errors)
        return [(parameters[0] - step).astype(np.float32)], len(errors), {}

    def evaluate(self, parameters: list[Any], config: Any) -> tuple[float, int, dict[str, float]]:
        errors = self.inputs @ parameters[0] - self.targets
        return float(np.mean(errors ** 2)), len(errors), {}


def make_client(path: str, config: dict[str, float]) -> Regression:
    return Regression(path, config.get("rate", 0.3))
