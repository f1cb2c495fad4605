"""Finds the arrays that are measured and not trained, such as BatchNorm's running variance.

A server optimizer must skip them: its momentum would make a variance negative.
"""
from __future__ import annotations

from typing import Mapping

from starling._members.matching import is_positional
from starling._members.tensors import Tensor

_SUFFIXES = ("running_mean", "running_var", "moving_mean", "moving_variance")  # PyTorch, Keras


def running_statistics(tensors: Mapping[str, Tensor], buffers: list[str]) -> set[str]:
    """Returns `buffers`, and the arrays that are statistics by their names or their order."""
    found = {*buffers, *(name for name in tensors if name.endswith(_SUFFIXES))}
    if is_positional(tensors):
        # A state_dict as a list has BatchNorm's mean and variance just before its counter.
        entries = list(tensors.items())
        for (mean, first), (variance, second), (_, counter) in zip(entries, entries[1:],
                                                                   entries[2:]):
            are_vectors = first.array.ndim == 1 and first.array.shape == second.array.shape
            if are_vectors and counter.is_integer and counter.array.ndim == 0:
                found.update((mean, variance))
    return found
