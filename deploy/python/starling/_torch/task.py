"""Runs one batch through a module and its loss."""
from __future__ import annotations

import contextlib
import functools
from typing import Any, Callable, ContextManager, Mapping, NamedTuple

import torch

from starling._torch.batches import TARGET_KEYS, USE_STEP, Call, Splitter, examples_in
from starling._torch.losses import IGNORED, DefaultLoss, flipped, loss_of, scores_of

_UNWATCHED = contextlib.nullcontext()


class Outcome(NamedTuple):
    """What one batch gave. `loss` is for `backward`; `metrics` has its mean as "loss"."""

    loss: torch.Tensor
    examples: int
    metrics: dict[str, Any]
    scores: torch.Tensor | None = None
    targets: Any = None
    is_summed: bool = False  # the loss function adds up, and `metrics` has its sum per example


class Task:
    """A module with the user's `step`, the user's `loss`, its own loss, or the default one."""

    def __init__(self, module: torch.nn.Module, loss: Callable[[Any, Any], Any] | None,
                 step: Callable[[Any, Any], Any] | None) -> None:
        self._module, self._loss, self._step = module, loss, step
        self._splitter = Splitter(module)
        self._default_loss = DefaultLoss()
        self._ignored = self._option_of_loss("ignore_index", IGNORED)

    def run(self, batch: Any, flip: bool = False, watcher: ContextManager[Any] = _UNWATCHED
            ) -> Outcome | None:
        """Returns None for a batch without examples, or whose targets are all ignored.

        `watcher` is entered around whatever computes the loss.
        """
        if examples_in(batch) == 0:
            return None
        if self._step is not None:
            with watcher:
                return _from_step(self._step(self._module, batch), batch)
        call = self._splitter.split(batch)
        if isinstance(call.targets, torch.Tensor) and call.targets.dtype == torch.int64 and bool(
                (call.targets == self._ignored).all()):
            return None
        outputs, targets = self._forward(call, flip, watcher)
        scores = scores_of(outputs)
        with watcher:
            loss = _as_loss(self._compute_loss(outputs, scores, targets), "the loss function")
        examples = _count(targets, examples_in(batch))
        summed = self._option_of_loss("reduction", "mean") == "sum"
        mean = loss.item() / examples if summed else loss.item()
        return Outcome(loss, examples, {"loss": mean}, scores, targets, summed)

    def _forward(self, call: Call, flip: bool, watcher: ContextManager[Any]) -> tuple[Any, Any]:
        forward = functools.partial(self._module, *call.args, **call.kwargs)
        name, targets = call.targets_as, call.targets
        if name is None or (self._loss is not None and not self._splitter.needs(name)):
            with watcher if targets is None else _UNWATCHED:
                outputs = forward()
            return outputs, flipped(targets, scores_of(outputs), self._ignored) if flip else targets
        if flip:
            with torch.no_grad():  # only the outputs say how many classes there are
                targets = flipped(targets, scores_of(forward(**{name: targets})), self._ignored)
        with watcher if self._loss is None else _UNWATCHED:
            return forward(**{name: targets}), targets

    def _compute_loss(self, outputs: Any, scores: torch.Tensor | None, targets: Any) -> Any:
        own = loss_of(outputs) if self._loss is None else None
        if own is not None:
            return own
        if targets is None:
            raise ValueError("a batch has no targets and the module returns no loss: use pairs of "
                             f"inputs and targets, or dicts with one of {TARGET_KEYS}; or "
                             f"{USE_STEP}")
        if self._loss is not None:
            function = getattr(self._loss, "func", self._loss)
            wants_tensor = (getattr(function, "__module__", "") or "").startswith("torch.")
            return self._loss(scores if wants_tensor and scores is not None else outputs, targets)
        if scores is None or not isinstance(targets, torch.Tensor):
            raise ValueError(f"pass loss= to Member: there is no default loss for outputs of type "
                             f"{type(outputs).__name__} and targets of type "
                             f"{type(targets).__name__}")
        return self._default_loss(scores, targets)

    def _option_of_loss(self, name: str, default: Any) -> Any:
        """Reads it from a loss module, or from a functools.partial."""
        return getattr(self._loss, "keywords", {}).get(name, getattr(self._loss, name, default))


def _from_step(returned: Any, batch: Any) -> Outcome:
    metrics: Mapping[str, Any] = {}
    if isinstance(returned, Mapping) and "loss" in returned:
        metrics = {name: one for name, one in returned.items() if getattr(one, "ndim", 0) == 0
                   and (hasattr(one, "item") or isinstance(one, (int, float)))}
        returned = returned["loss"]
    elif isinstance(returned, (tuple, list)):
        if len(returned) != 2 or not isinstance(returned[1], Mapping):
            raise TypeError("step must return the loss, or (loss, dict of metrics)")
        returned, metrics = returned
    loss = _as_loss(returned, "step")
    examples = int(metrics["examples"]) if "examples" in metrics else _count(None,
                                                                             examples_in(batch))
    others = {name: one for name, one in metrics.items() if name != "examples"}
    return Outcome(loss, examples, {**others, "loss": loss.item()})


def _as_loss(value: Any, source: str) -> torch.Tensor:
    if not isinstance(value, torch.Tensor):
        raise TypeError(f"{source} must return the loss as a tensor, found {type(value).__name__}")
    return value.mean() if value.ndim else value


def _count(targets: Any, otherwise: int | None) -> int:
    if isinstance(targets, (list, tuple)) and targets and not isinstance(targets[0], torch.Tensor):
        return len(targets)
    count = examples_in(targets) or otherwise
    if count is None:
        raise ValueError("the size of a batch without tensors is not known: use a step function "
                         'that returns (loss, {"examples": n})')
    return count
