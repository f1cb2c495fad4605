"""The data and the model."""
from __future__ import annotations

import functools
from typing import Any

import numpy as np
from sklearn.datasets import load_digits  # type: ignore[import-untyped]
from sklearn.linear_model import LogisticRegression  # type: ignore[import-untyped]

CLASSES, PIXELS = 10, 64


@functools.cache
def load_partition(partition: int, partitions: int) -> tuple[Any, Any, Any, Any]:
    """Training inputs and labels, then held-out ones. Every partition has every class."""
    inputs, labels = load_digits(return_X_y=True)
    rows = np.argsort(labels, kind="stable")[partition::partitions]
    test, train = rows[::5], np.delete(rows, np.s_[::5])
    return inputs[train] / 16, labels[train], inputs[test] / 16, labels[test]


def initial_arrays() -> list[Any]:
    return [np.zeros((CLASSES, PIXELS)), np.zeros(CLASSES)]


def make_model(arrays: list[Any], iterations: int = 1) -> Any:
    model = LogisticRegression(max_iter=iterations, warm_start=True)
    model.classes_ = np.arange(CLASSES)
    model.coef_, model.intercept_ = arrays
    return model
