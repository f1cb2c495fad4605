"""Opacus's objects for a script's own loop, with the batches and the noise of the host."""
from __future__ import annotations

import warnings
from typing import Any, Iterator, Mapping

import opacus
import torch

from starling._script.session import Session
from starling._script.torch_client import TorchClient
from starling._torch import own_opacus, private, randomness
from starling._torch.row_gradients import clipped_sum_of


class _Steps:
    """Between drawing a batch and its step, nothing else may change the model."""

    def __init__(self, session: Session, module: torch.nn.Module) -> None:
        self.session, self.guard = session, private.ChangeGuard(module)
        self.drawn: list[int] | None = None
        self.round, self.taken = 0, 0

    def end_round(self) -> None:
        if self.round != Session.last_round:
            raise RuntimeError("privacy.epsilon: train with the loader that make_private returns")
        self.guard.require_unchanged()


class _Loader(opacus.data_loader.DPDataLoader):  # type: ignore[misc]
    def __init__(self, steps: _Steps, rows: Any, collate: Any) -> None:
        super().__init__(rows, sample_rate=1, collate_fn=collate)
        self._steps, self._collate = steps, collate

    def __len__(self) -> int:
        return self._steps.session.private_steps_per_round()

    def __iter__(self) -> Iterator[Any]:
        own, steps = self._steps, self._steps.session.private_steps
        if own.session.is_repeating:
            yield _emptied(self._collate([self.dataset[0]]))
            return
        if steps is None:
            raise RuntimeError("the private loader has batches only within a round")
        if own.round != Session.last_round:
            own.round, own.taken = Session.last_round, 0
            own.guard.remember()
        elif own.taken == steps["count"]:
            own.session.warn("a second pass through the private loader has no batches: the noise "
                             "is planned for strategy.local_steps or strategy.local_epochs")
        while own.taken < steps["count"]:
            if own.drawn is not None:
                raise RuntimeError("privacy.epsilon: take one optimizer step for each batch")
            drawn = own.session.private_step_begin(None, len(self.dataset))
            if drawn is None:
                return
            own.drawn, own.taken = drawn[0], own.taken + 1
            with randomness.secret(drawn[1], own.guard.device()):
                batch = self._collate([self.dataset[i] for i in own.drawn or [0]])
                yield batch if own.drawn else _emptied(batch)


def _emptied(batch: Any) -> Any:
    if isinstance(batch, Mapping):
        return {name: _emptied(one) for name, one in batch.items()}
    if isinstance(batch, (list, tuple)):
        return [_emptied(one) for one in batch]
    return batch[:0] if isinstance(batch, torch.Tensor) and batch.ndim else batch


class _Optimizer(opacus.optimizers.DPOptimizer):  # type: ignore[misc]
    def __init__(self, steps: _Steps, optimizer: Any) -> None:
        super().__init__(optimizer, noise_multiplier=float("nan"), max_grad_norm=float("nan"),
                         expected_batch_size=None, loss_reduction="sum")
        self._steps = steps

    def step(self, closure: Any = None) -> None:
        own, steps = self._steps, self._steps.session.private_steps
        if closure is not None:
            with torch.enable_grad():
                closure()
        if own.session.is_repeating:
            return self._forget_row_gradients()
        if steps is None or own.drawn is None:
            raise RuntimeError("privacy.epsilon: each step needs a new batch of the private loader")
        rows, own.drawn = len(own.drawn), None
        gradients = [_row_gradients(one, rows) for one in self.params]
        own.guard.require_unchanged()
        private.set_noisy_gradients(self.params, clipped_sum_of(gradients, steps["clip"]), steps)
        self.original_optimizer.step()
        self._forget_row_gradients()
        own.guard.remember()

    def _forget_row_gradients(self) -> None:
        for one in self.params:
            one.grad_sample = None


def _row_gradients(parameter: Any, rows: int) -> torch.Tensor:
    found = getattr(parameter, "grad_sample", None)
    if found is None or rows == 0:
        return torch.zeros(rows, parameter.numel(), device=parameter.device)
    if not isinstance(found, torch.Tensor) or len(found) != rows:
        raise RuntimeError("privacy.epsilon: call backward once for each batch of the private "
                           "loader, with one row in each place of its first axis")
    return found.float().reshape(rows, -1)


def make_private(session: Session, module: Any, optimizer: Any, loader: Any, loss_reduction: str
                 ) -> tuple[Any, Any, Any]:
    client = session.client
    if not isinstance(client, TorchClient) or module is not client.module:
        raise ValueError("module: expected the module that was passed to attach")
    if own_opacus.is_private(optimizer):
        raise ValueError("optimizer: pass the plain one, without Opacus's make_private")
    private.check_layers(module, [one for one in module.modules() if not one.training])
    rows, collate = private.rows_of(loader)
    steps = _Steps(session, module)
    warnings.filterwarnings("ignore", "Full backward hook is firing")
    client.rows, client.on_end_of_round = len(rows), steps.end_round
    return (opacus.GradSampleModule(module, loss_reduction=loss_reduction),
            _Optimizer(steps, optimizer), _Loader(steps, rows, collate))
