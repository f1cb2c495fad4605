"""Counts right predictions, where the task has any.

Shapes alone do not say which axis holds the classes, whether labels are shifted as in a causal
language model, or whether one output is a logit or a number. The call of the loss function says all
that, so evaluation watches for it.
"""
from __future__ import annotations

from typing import Any, Mapping, NamedTuple, Sequence

import torch
from torch.nn import functional

from starling._torch.losses import IGNORED, are_distributions, is_binary


class Tally(NamedTuple):
    right: int
    total: int


class LossWatcher(torch.overrides.TorchFunctionMode):
    """While it is entered, it keeps a tally for each classification loss that this thread calls."""

    def __init__(self) -> None:
        self.tallies: list[Tally | None] = []

    def __torch_function__(self, func: Any, types: Any, args: Sequence[Any] = (),
                           kwargs: Mapping[str, Any] | None = None) -> Any:
        options = kwargs or {}
        result = func(*args, **options)
        if func is functional.cross_entropy or func is functional.nll_loss:
            self.tallies.append(_of_classes(args[0], args[1], options.get("ignore_index", IGNORED)))
        elif func is functional.binary_cross_entropy_with_logits:
            self.tallies.append(_of_decisions(args[0] > 0, args[1]))
        elif func is functional.binary_cross_entropy:
            self.tallies.append(_of_decisions(args[0] > 0.5, args[1]))
        return result

    def tally(self, scores: torch.Tensor | None, targets: Any) -> Tally | None:
        """Returns the batch's tally; None if accuracy has no meaning or cannot be told."""
        if len(self.tallies) == 1 and self.tallies[0] is not None:
            return self.tallies[0]
        if scores is None or not isinstance(targets, torch.Tensor) or targets.is_floating_point():
            return None
        # With any other loss, only one class for each row is beyond doubt.
        if scores.ndim != 2 or scores.shape[1] < 2 or targets.shape != scores.shape[:1]:
            return None
        labels = targets.long()
        in_range = ((labels >= 0) & (labels < scores.shape[1])) | (labels == IGNORED)
        return _of_classes(scores, labels, IGNORED) if in_range.all() else None


def _of_classes(scores: torch.Tensor, targets: torch.Tensor, ignored: int) -> Tally | None:
    if targets.is_floating_point():
        if not (are_distributions(targets) and is_binary(targets)):
            return None
        targets = targets.argmax(1)
    counted = targets.long() != ignored
    predicted = scores.float().argmax(min(1, scores.ndim - 1))
    return Tally(int(((predicted == targets) & counted).sum()), int(counted.sum()))


def _of_decisions(decisions: torch.Tensor, targets: torch.Tensor) -> Tally | None:
    if not is_binary(targets):
        return None
    return Tally(int((decisions == (targets == 1)).sum()), targets.numel())
