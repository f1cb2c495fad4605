"""Looks at the optimizer steps of a script for mistakes that would otherwise be silent."""
from __future__ import annotations

import inspect
from typing import Any, Callable, Iterable, Iterator

import torch

from starling._members.returns import shortened


def _names_in_script() -> Iterator[tuple[torch.Tensor, str]]:
    """By the variables of the functions that are running, the outermost last."""
    frame = inspect.currentframe()
    while frame := frame and frame.f_back:
        if frame.f_globals.get("__name__", "").partition(".")[0] in ("starling", "torch"):
            continue
        for name, one in list(frame.f_locals.items()):
            if issubclass(type(one), torch.nn.Module):
                yield from ((tensor, path) for path, tensor in one.named_parameters(name))
            elif issubclass(type(one), torch.Tensor):
                yield one, name


def _rates(optimizer: Any) -> list[float]:
    return [one["lr"] for one in optimizer.param_groups if isinstance(one.get("lr"), float)]


class StepWatch:
    def __init__(self, warn: Callable[[str], None], reject: Callable[[str], None]) -> None:
        self._warn, self._reject = warn, reject
        self._known: dict[int, torch.Tensor] = {}
        self._checked: set[int] | None = None  # the optimizers, in this round
        self._remedy = ""
        self._optimizer: Any = None
        self.first_rates: list[float] = []
        self._rates_before_resume: list[float] = []

    def begin_round(self, aggregated: Iterable[torch.Tensor], optimizer: Any, remedy: str) -> None:
        self._known.update({id(one): one for one in aggregated})
        self._checked, self._optimizer, self._remedy = set(), optimizer, remedy

    def end_round(self) -> None:
        self._checked = None

    def resume(self, first_rates: list[float], optimizer: Any) -> None:
        """`optimizer` has its saved state; None if a schedule or a counter is saved with it."""
        self.first_rates = first_rates
        self._rates_before_resume = _rates(optimizer) if optimizer else []

    def after_step(self, optimizer: Any, *_: Any) -> None:
        if self._checked is None or id(optimizer) in self._checked:
            return
        self._checked.add(id(optimizer))
        stray = [one for group in optimizer.param_groups for one in group["params"]
                 if one.grad is not None and id(one) not in self._known]
        if stray:
            names: dict[int, str] = {}
            for one, name in _names_in_script():
                names.setdefault(id(one), name)
            listed = [names.get(id(one), f"a tensor of {tuple(one.shape)}") for one in stray]
            # Another optimizer may work on something temporary, such as an adversarial input.
            tell = self._reject if optimizer is self._optimizer else self._warn
            tell(f"an optimizer trains {shortened(listed)}, which are not aggregated, so each node "
                 f"has its own: {self._remedy}")
        if optimizer is self._optimizer:
            self._check_rates(_rates(optimizer))

    def _check_rates(self, now: list[float]) -> None:
        before, self._rates_before_resume = self._rates_before_resume, []
        if before and before != now == self.first_rates:
            self._warn(f"the learning rate was {before[0]:.3g} at the checkpoint, and has started "
                       f"over at {now[0]:.3g}: keep the script's step counter in a dict, and pass "
                       "that to attach")
        self.first_rates = self.first_rates or now
