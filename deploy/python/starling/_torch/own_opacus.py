"""For an optimizer that the user has made private with Opacus's `PrivacyEngine`."""
from __future__ import annotations

import inspect
import secrets
import warnings
from typing import Any

import torch


def is_private(optimizer: Any) -> bool:
    return hasattr(optimizer, "noise_multiplier") and hasattr(optimizer, "original_optimizer")


def use_secret_generators(optimizer: Any, loader: Any, device: torch.device) -> None:
    """Otherwise noise and batches would come from the global generator, which the swarm seeds."""
    for owner, place in (optimizer, device), (getattr(loader, "batch_sampler", None), "cpu"):
        if getattr(owner, "generator", False) is None:
            setattr(owner, "generator", torch.Generator(place).manual_seed(secrets.randbits(63)))


def set_empty_gradients(optimizer: Any) -> None:
    """The accounting assumes that an empty batch gets noise as well."""
    for parameter in optimizer.params:
        parameter.grad = torch.zeros_like(parameter)
        parameter.grad_sample = parameter.new_zeros((0, *parameter.shape))


def history_of(optimizer: Any) -> list[Any] | None:
    """Returns the accountant's own list. Only the optimizer's hook refers to it."""
    hook = getattr(optimizer, "step_hook", None)
    held = inspect.getclosurevars(hook).nonlocals.values() if inspect.isfunction(hook) else ()
    return next((one.history for one in held if hasattr(one, "history")), None)


def restore_history(optimizer: Any, saved: list[Any] | None) -> None:
    history = history_of(optimizer)
    if history is None or saved is None:
        missed = "all steps before this resume"
    else:
        history[:] = max(history, saved, key=lambda entries: sum(one[2] for one in entries))
        missed = "any steps that followed the checkpoint before the run stopped"
    warnings.warn(f"Opacus's epsilon leaves out {missed}; the swarm's section `privacy` has a "
                  "ledger that counts them", stacklevel=2)
