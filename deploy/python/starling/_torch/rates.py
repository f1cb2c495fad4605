"""A resumed optimizer takes the learning rate that its code now gives it."""
from __future__ import annotations

from typing import Any, Iterable, Sequence

_OF_GROUP = ("lr", "initial_lr", "max_lr", "min_lr")
_OF_SCHEDULER = ("base_lrs", "max_lrs", "_last_lr")


def given(optimizers: Iterable[Any]) -> list[float]:
    """The rate of each group, of optimizers that have not yet taken a step. 0: it has none."""
    return [float(group.get("initial_lr", group.get("lr")) or 0)
            for one in optimizers for group in one.param_groups]


def adopt(parts: Iterable[Any], then: Sequence[float], now: Sequence[float]) -> None:
    """Scales restored optimizers and their schedulers from the rates `then` to the rates `now`.

    So a schedule goes on from where it was. `parts` may hold other objects, too.
    """
    parts = list(parts)
    groups = [group for one in parts for group in getattr(one, "param_groups", ())]
    if list(then) == list(now) or not len(groups) == len(then) == len(now):
        return
    factors = {id(group): new / old if old else 1.0 for group, old, new in zip(groups, then, now)}
    for group in groups:
        group.update({name: group[name] * factors[id(group)]
                      for name in _OF_GROUP if group.get(name) is not None})
    while parts:
        one = parts.pop()
        parts.extend(getattr(one, "_schedulers", ()))  # of SequentialLR and ChainedScheduler
        if hasattr(one, "scheduler"):  # Accelerate's wrapper
            parts.append(one.scheduler)
        own = getattr(getattr(one, "optimizer", None), "param_groups", ())
        for name in _OF_SCHEDULER:
            if own and name in vars(one):
                setattr(one, name, [rate * factors.get(id(group), 1.0)
                                    for rate, group in zip(vars(one)[name], own)])
