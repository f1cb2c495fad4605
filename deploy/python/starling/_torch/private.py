"""DP-SGD for a module, with the runtime's sampling, noise and ledger."""
from __future__ import annotations

from typing import Any, Generator, Sequence

import torch
from torch.utils import data

from starling import _native
from starling._members.returns import shortened
from starling._torch import randomness
from starling._torch.row_gradients import RowGradients
from starling._torch.task import Task


class PrivateSteps:
    """Raises ValueError for a loader or a layer with which rows cannot be protected."""

    def __init__(self, module: torch.nn.Module, task: Task, loader: Any,
                 frozen_layers: Sequence[torch.nn.Module]) -> None:
        check_layers(module, frozen_layers)
        rows, collate = rows_of(loader)
        self.rows = len(rows)
        self._module, self._gradients = module, RowGradients(module, task, rows, collate)

    def each(self, steps: dict[str, Any], flip: bool) -> Generator[None, None, None]:
        """Yields whenever the parameters hold a noisy gradient, as long as the budget lasts."""
        parameters, guard = self._gradients.parameters, ChangeGuard(self._module)
        try:
            with self._gradients.ready(flip):
                for _ in range(steps["count"]):
                    drawn = steps.get("runtime", _native).private_step_begin(steps["handle"],
                                                                             self.rows)
                    if drawn is None:
                        break
                    positions, seed = drawn
                    with randomness.secret(seed, parameters[0].device):
                        total = self._gradients.clipped_sum(positions, steps["clip"])
                    guard.require_unchanged()
                    set_noisy_gradients(parameters, total, steps)
                    yield
                    guard.remember()
            guard.require_unchanged()
        finally:
            self._module.zero_grad(set_to_none=True)
        steps["taken"] = True


def set_noisy_gradients(parameters: Sequence[torch.Tensor], clipped_sum: torch.Tensor,
                        steps: dict[str, Any]) -> None:
    noisy = torch.from_numpy(steps.get("runtime", _native).private_step_finish(
        steps["handle"], clipped_sum.cpu().numpy()))
    for one, part in zip(parameters, torch.split(noisy, [one.numel() for one in parameters])):
        one.grad = part.reshape(one.shape).to(one)


class ChangeGuard:
    """Only a noisy step may change a module."""

    def __init__(self, module: torch.nn.Module) -> None:
        self._module = module
        self.remember()

    def device(self) -> torch.device:
        return next(self._module.parameters()).device

    def remember(self) -> None:
        self._before = {name: one.clone() for name, one in self._entries().items()}

    def require_unchanged(self) -> None:
        entries, before = self._entries(), self._before
        changed = [name for name, one in entries.items() if name not in before or not (
            one.equal(before[name]) or one.nan_to_num().equal(before[name].nan_to_num()))]
        for name in before.keys() & changed:
            entries[name].copy_(before[name])
        if changed:
            raise ValueError(f"the module changes {shortened(changed)} in its forward pass, which "
                             "would reveal rows without noise: keep them constant")

    def _entries(self) -> dict[str, torch.Tensor]:
        """All but large frozen parameters, which never leave this process with an update."""
        return {name: one.detach() for name, one in self._module.state_dict(keep_vars=True).items()
                if one.requires_grad or not isinstance(one, torch.nn.Parameter)
                or one.numel() <= 1 << 16}


def check_layers(module: torch.nn.Module, frozen: Sequence[torch.nn.Module]) -> None:
    faults = []
    for name, layer in module.named_modules():
        if isinstance(layer, torch.nn.modules.batchnorm._BatchNorm):
            if layer in frozen and layer.track_running_stats:
                continue
            remedy = (f"torch.nn.GroupNorm(1, {layer.num_features}), or keep pretrained statistics "
                      "with Member's freeze_batch_norm=True, or a script's layer.eval()")
        elif getattr(layer, "track_running_stats", False):
            remedy = "one with track_running_stats=False"
        elif getattr(layer, "max_norm", None) is not None:
            remedy = "one without max_norm"
        else:
            continue
        faults.append(f"\n  replace {name!r}, a {type(layer).__name__}, by {remedy}")
    if faults:
        raise ValueError("privacy.epsilon: these layers would keep or mix rows without noise:"
                         + "".join(faults))


def rows_of(loader: Any) -> tuple[Any, Any]:
    """Returns the rows that a loader holds, and the function that makes a batch of some."""
    if isinstance(loader, (list, tuple)) and all(
            isinstance(batch, (list, tuple)) and all(map(torch.is_tensor, batch))
            for batch in loader):
        return [row for batch in loader for row in zip(*batch, strict=True)], data.default_collate
    if (not isinstance(loader, data.DataLoader) or loader.batch_size is None
            or isinstance(loader.dataset, data.IterableDataset)):
        raise ValueError("privacy.epsilon: rows are sampled by their index, so pass a DataLoader "
                         "with a batch_size over an indexed data set, or a list of tuples of "
                         "tensors")
    if isinstance(loader.sampler, data.SubsetRandomSampler):
        chosen = sorted(set(map(int, loader.sampler.indices)))
        return data.Subset(loader.dataset, chosen), loader.collate_fn
    if type(loader.sampler) not in (data.RandomSampler, data.SequentialSampler):
        raise ValueError(f"privacy.epsilon: every row has the same chance in a private step, so "
                         f"the {type(loader.sampler).__name__} cannot be used: remove it, and "
                         "select rows with torch.utils.data.Subset")
    return loader.dataset, loader.collate_fn
