"""Runs one batch through a module and its loss."""
from __future__ import annotations

import contextlib
import functools
from typing import Any, Callable, ContextManager, Mapping, NamedTuple, cast

import torch

from starling._torch.batches import TARGET_KEYS, USE_STEP, Call, Splitter, examples_in
from starling._torch.lightning import LightningStep
from starling._torch.losses import IGNORED, DefaultLoss, flipped, loss_of, scores_of
from starling._torch.trainer_loss import TrainerLoss

_UNWATCHED = contextlib.nullcontext()
_MEANS_OF_ROWS = (torch.nn.CrossEntropyLoss, torch.nn.NLLLoss, torch.nn.BCEWithLogitsLoss)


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
        self._output_axes: int | None = None  # of a bare tensor, for more than one example
        self._ignored = self._option_of_loss("ignore_index", IGNORED)

    def run(self, batch: Any, flip: bool = False, watcher: ContextManager[Any] = _UNWATCHED,
            rows: int | None = None) -> Outcome | None:
        """Returns None for a batch without examples, or whose targets are all ignored.

        `watcher` is entered around whatever computes the loss. `rows`: how many the loader has put
        into the batch, where its tensors need not show that.
        """
        if examples_in(batch) == 0:
            return None
        if self._step is not None:
            with watcher:
                return _from_step(self._step(self._module, batch), batch, rows)
        call = self._splitter.split(batch)
        if isinstance(call.targets, torch.Tensor) and call.targets.dtype == torch.int64 and bool(
                (call.targets == self._ignored).all()):
            return None
        outputs, targets = self._forward(call, flip, watcher)
        if isinstance(outputs, torch.Tensor) and targets is not None and call.targets_as is None:
            outputs = self._with_batch_axis(outputs, examples_in(batch))
        scores = scores_of(outputs)
        if (self._loss is None and call.targets_as is None and targets is not None
                and scores is not None and loss_of(outputs) is not None):
            raise ValueError("pass loss= to Member: the module returns predictions and a single "
                             "number, which cannot be their loss because it has not seen the "
                             "targets. A loss function gets both, and the targets")
        with watcher:
            loss = _as_loss(self._compute_loss(outputs, scores, targets), "the loss function")
        examples = rows or _count(targets, examples_in(batch))
        summed = self._option_of_loss("reduction", "mean") == "sum"
        mean = loss.item() / examples if summed else loss.item()
        return Outcome(loss, examples, {"loss": mean}, scores, targets, summed)

    def sum_of_row_losses(self, batch: Any, flip: bool) -> torch.Tensor | None:
        """Adds what `run` gives for each row alone. None: only `run` can compute that.

        A batch's mean would not do: with class weights or padding, one row changes the weights
        of the others.
        """
        call = None if self._step else self._splitter.split(batch)
        if call is None or call.targets_as or not isinstance(call.targets, torch.Tensor):
            return None
        scores, targets = self._forward(call, flip, _UNWATCHED)
        if not isinstance(scores, torch.Tensor) or scores.shape[:1] != targets.shape[:1]:
            return None
        is_plain = self._loss is None or (type(self._loss) in _MEANS_OF_ROWS
                                          and self._option_of_loss("weight", None) is None
                                          and self._option_of_loss("reduction", "") == "mean")
        if is_plain and targets.ndim == 1 and not (targets == self._ignored).any():
            return _as_loss(self._compute_loss(scores, scores, targets), "loss") * len(targets)
        return torch.stack([_as_loss(self._compute_loss(one, one, target), "loss")
                            for one, target in zip(scores[:, None], targets[:, None])]).sum()

    def labelled_loss(self) -> Any:
        """The step, if it is a Trainer's loss; else None."""
        return self._step if isinstance(self._step, TrainerLoss) else None

    def figures_of_pass(self) -> dict[str, Any]:
        """Those that are no mean over the batches. They begin anew with each call."""
        return self._step.take_totals() if isinstance(self._step, LightningStep) else {}

    def begin_batch(self, index: int, **progress: int) -> None:
        """Lightning's steps take the batch's index, and may read the trainer's counters."""
        if isinstance(self._step, LightningStep):
            self._step.index = index
            vars(self._step.progress).update(progress)

    def to(self, device: str) -> None:
        if isinstance(self._loss, torch.nn.Module):
            self._loss.to(device)

    def _with_batch_axis(self, outputs: torch.Tensor, examples: int | None) -> torch.Tensor:
        """Undoes a `squeeze()` of a batch with one example."""
        if examples != 1:
            self._output_axes = outputs.ndim
        elif self._output_axes == outputs.ndim + 1:
            return outputs[None]
        elif self._output_axes is None and outputs.ndim == 0 and self._loss is None:
            raise ValueError("pass loss= to Member: for a batch of one example the module returns "
                             "one number, which could be its prediction or its loss")
        return outputs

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


def _from_step(returned: Any, batch: Any, rows: int | None) -> Outcome:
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
    examples = (int(metrics["examples"]) if "examples" in metrics
                else rows or _count(None, examples_in(batch)))
    others = {name: one for name, one in metrics.items() if name != "examples"}
    return Outcome(loss, examples, {**others, "loss": loss.item()})


def _as_loss(value: Any, source: str) -> torch.Tensor:
    if type(value).__module__.startswith("opacus."):  # of ghost clipping: it has `backward`
        return cast(torch.Tensor, value)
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
