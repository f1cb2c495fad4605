"""The parts of a module's output, the default loss, and flipped labels."""
from __future__ import annotations

from typing import Any, Mapping

import torch
from torch.nn import functional

IGNORED = -100  # PyTorch's default ignore_index


def scores_of(outputs: Any) -> torch.Tensor | None:
    """Returns the logits or predictions among a module's outputs."""
    if isinstance(outputs, torch.Tensor):
        return outputs if outputs.ndim else None
    if isinstance(outputs, Mapping):
        return next((outputs[key] for key in ("logits", "out") if key in outputs), None)
    if hasattr(outputs, "logits"):
        return scores_of(outputs.logits)
    if isinstance(outputs, (tuple, list)):
        return next((one for one in outputs if isinstance(one, torch.Tensor) and one.ndim), None)
    return None


def loss_of(outputs: Any) -> torch.Tensor | None:
    """Returns the loss, if the module has computed one."""
    if isinstance(outputs, Mapping):
        outputs = outputs.get("loss")
    elif hasattr(outputs, "loss"):
        outputs = outputs.loss
    elif isinstance(outputs, (tuple, list)):
        return next((one for one in outputs if torch.is_tensor(one) and not one.ndim), None)
    elif getattr(outputs, "ndim", 1):
        return None
    return outputs if isinstance(outputs, torch.Tensor) else None


def is_binary(targets: torch.Tensor) -> bool:
    return bool(((targets == 0) | (targets == 1)).all())


def are_distributions(targets: torch.Tensor) -> bool:
    """Whether each example has a probability for each class, along axis 1."""
    if targets.ndim < 2 or targets.shape[1] < 2 or not targets.is_floating_point():
        return False
    sums = targets.float().sum(1)
    return bool((targets >= 0).all() and ((sums - 1).abs() < 1e-2).all())


class DefaultLoss:
    """Cross-entropy for classes, squared error for numbers; it asks where that is not clear.

    The first batch decides the task.
    """

    def __init__(self) -> None:
        self._class_axis: int | None = None
        self._has_soft_labels: bool | None = None

    def __call__(self, scores: torch.Tensor, targets: torch.Tensor) -> torch.Tensor:
        if scores.numel() != targets.numel() and not targets.is_floating_point():
            if targets.ndim == scores.ndim and targets.shape[1] == 1:
                targets = targets.squeeze(1)
            if self._class_axis is None:
                self._class_axis = _class_axis(scores, targets)
            return functional.cross_entropy(scores.movedim(self._class_axis, 1), targets.long())
        if scores.squeeze().shape != targets.squeeze().shape:
            raise _no_default(scores, targets, "the shapes differ")
        targets = targets.reshape(scores.shape)
        soft = self._has_soft_labels is not False and are_distributions(targets)
        if not targets.is_floating_point() or (
                not soft and self._has_soft_labels is None and is_binary(targets)):
            raise _no_default(scores, targets, "for labels 0 and 1 use a binary cross-entropy, as "
                              "in torch.nn.BCEWithLogitsLoss(); for numbers, torch.nn.MSELoss()")
        if self._has_soft_labels and not soft:
            raise _no_default(scores, targets, "only some batches hold class probabilities")
        self._has_soft_labels = soft
        if soft:
            return functional.cross_entropy(scores, targets)
        dtype = torch.promote_types(torch.float32, scores.dtype)
        return functional.mse_loss(scores.to(dtype), targets.to(dtype))


def _class_axis(scores: torch.Tensor, targets: torch.Tensor) -> int:
    second = scores.shape[:1] + scores.shape[2:] == targets.shape
    last = scores.shape[:-1] == targets.shape
    if second and last and scores.ndim == 3:
        raise _no_default(scores, targets, "the classes could be on either of two axes")
    if not second and not last:
        raise _no_default(scores, targets, "the shapes do not fit")
    return 1 if second else -1


def _no_default(scores: torch.Tensor, targets: torch.Tensor, why: str) -> ValueError:
    return ValueError(f"pass loss= to Member: there is no default loss for outputs of shape "
                      f"{tuple(scores.shape)} and {targets.dtype} targets of shape "
                      f"{tuple(targets.shape)}; {why}")


def flipped(targets: Any, scores: torch.Tensor | None, ignored: int) -> torch.Tensor:
    """Class c of n becomes n - 1 - c and a number changes its sign, as in the built-in attack."""
    if not isinstance(targets, torch.Tensor) or scores is None:
        raise ValueError("label_flip needs batches with one tensor of targets, and a module that "
                         "returns its logits or predictions; use an attack such as sign_flip")
    classes = round(scores.numel() / max(1, targets.numel()))
    if classes > 1 and not targets.is_floating_point():
        labels = targets.long()
        is_class = (labels >= 0) & (labels < classes) & (labels != ignored)
        return torch.where(is_class, classes - 1 - labels, labels).to(targets.dtype)
    if are_distributions(targets):
        return targets.flip(1)
    return (targets == 0).to(targets.dtype) if is_binary(targets) else -targets
