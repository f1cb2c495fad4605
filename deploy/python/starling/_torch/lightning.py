"""Runs the steps of a LightningModule in Member's loop."""
from __future__ import annotations

import inspect
import warnings
from typing import Any, Mapping

import torch

from starling._members.returns import as_number

_HOOKS = ("setup", "backward", "optimizer_step", "optimizer_zero_grad", "lr_scheduler_step",
          "configure_gradient_clipping", "configure_callbacks", "configure_model",
          "transfer_batch_to_device")
_USE_ATTACH = "starling.attach(trainer) in a script runs Lightning's own Trainer"


def overrides(module: Any, name: str) -> bool:
    owner = next((base for base in type(module).__mro__ if name in vars(base)), None)
    return owner is not None and not owner.__module__.startswith(("lightning.",
                                                                  "pytorch_lightning."))


def optimizer_arguments(module: Any) -> dict[str, Any]:
    """Returns Member's arguments for any form of `configure_optimizers` with one optimizer."""
    if not hasattr(module, "automatic_optimization"):
        raise TypeError(f"module: expected a LightningModule, found {type(module).__name__}")
    hooks = [name for name in dir(type(module))
             if (name in _HOOKS or name.startswith("on_")) and overrides(module, name)]
    if hooks:
        warnings.warn(f"Member does not call Lightning's hooks {', '.join(hooks)}; {_USE_ATTACH}",
                      stacklevel=3)
    attached, module._trainer = module._trainer, module._trainer or _Progress()
    try:
        optimizers, schedules, pending = [], [], [module.configure_optimizers()]
    finally:
        module._trainer = attached
    for one in pending:
        if isinstance(one, (list, tuple)):
            pending += one
        elif isinstance(one, Mapping) and "optimizer" in one:
            pending += one["optimizer"], one.get("lr_scheduler")
        elif hasattr(one, "param_groups"):
            optimizers.append(one)
        elif one is not None:
            schedules.append(one if isinstance(one, Mapping) else {"scheduler": one})
    schedule = schedules[0] if schedules else {}
    if (not module.automatic_optimization or len(optimizers) != 1 or len(schedules) > 1
            or schedule.get("frequency", 1) != 1):
        raise ValueError("Member takes automatic optimization with one optimizer and at most one "
                         f"scheduler of frequency 1: {_USE_ATTACH}")
    if isinstance(schedule.get("scheduler"), torch.optim.lr_scheduler.ReduceLROnPlateau):
        warnings.warn("ReduceLROnPlateau gets the training loss, not its monitor", stacklevel=3)
    return {"optimizer": optimizers[0], "scheduler": schedule.get("scheduler"),
            "scheduler_interval": "batch" if schedule.get("interval") == "step" else "epoch"}


class _Progress:
    """Stands in for Lightning's Trainer during a step."""

    current_epoch = global_step = global_rank = local_rank = 0
    logger = None
    sanity_checking = False

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        raise ValueError(f"the module uses trainer.{name}, but in a Member the trainer has only "
                         f"current_epoch and global_step: {_USE_ATTACH}")


class LightningStep:
    """Member's `step`. What the module logs becomes the batch's metrics."""

    def __init__(self) -> None:
        self.index = 0  # of the batch
        self.progress = _Progress()
        self._metrics: dict[str, Any] = {}  # of TorchMetrics, which keep their own totals
        self._reduced: dict[str, tuple[Any, list[float]]] = {}

    def take_totals(self) -> dict[str, Any]:
        totals = {name: one.compute() for name, one in self._metrics.items()}
        totals.update({name: reduce(values) for name, (reduce, values) in self._reduced.items()})
        for one in self._metrics.values():
            one.reset()
        self._metrics, self._reduced = {}, {}
        return totals

    def __call__(self, module: Any, batch: Any) -> tuple[Any, dict[str, Any]]:
        names = () if module.training else ("validation_step", "test_step")
        name = next((one for one in names if overrides(module, one)), "training_step")
        step, logged = getattr(module, name), {}

        def log(name: str, value: Any, *_: Any, reduce_fx: Any = "mean", **__: Any) -> None:
            how = getattr(reduce_fx, "__name__", reduce_fx)
            if hasattr(value, "compute"):
                self._metrics[name] = value
                value = value._forward_cache
            elif how in ("sum", "max", "min"):
                reduce = {"sum": sum, "max": max, "min": min}[how]
                self._reduced.setdefault(name, (reduce, []))[1].append(float(value))
            elif how not in ("mean", "avg"):
                raise ValueError(f"Member cannot follow reduce_fx={how}: {_USE_ATTACH}")
            if value is not None:
                logged[name] = value

        attached, module._trainer, module.log = module._trainer, self.progress, log
        try:
            returned = step(*(batch, self.index)[:len(inspect.signature(step).parameters)])
        finally:
            module._trainer = attached
            del module.log
        loss = returned.get("loss") if isinstance(returned, Mapping) else returned
        if name == "training_step" and loss is None:
            raise ValueError(f"Member cannot skip a batch: {_USE_ATTACH}")
        if name != "training_step":  # it may return anything, such as predictions
            losses = [one for key, one in logged.items() if key.endswith("loss")]
            loss = logged.get("val_loss", losses[0] if len(losses) == 1 else loss)
            if as_number(loss) is None:
                raise ValueError(f'{name} must return its loss, or log it as "val_loss"; '
                                 + _USE_ATTACH)
            loss = torch.as_tensor(loss)
        return loss, logged
