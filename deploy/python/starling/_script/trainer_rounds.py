"""Divides the steps of a framework's trainer into rounds."""
from __future__ import annotations

import math
from typing import Any, Generator

import torch

from starling._script.session import Session
from starling._torch.private import PrivateSteps


def examples_of(loader: Any) -> int | None:
    """Returns the rows in one pass through a loader, over all ranks; None if it has no length."""
    if isinstance(loader, (list, tuple, dict)):
        counts = list(map(examples_of, loader.values() if isinstance(loader, dict) else loader))
        return None if None in counts else sum(filter(None, counts))
    owner = loader
    while (inner := getattr(owner, "batch_sampler", None)) is not None:
        owner = inner
    sampler = getattr(owner, "sampler", None)
    is_divided = isinstance(sampler, torch.utils.data.DistributedSampler)
    for sized in (None if is_divided or owner is loader else sampler,
                  getattr(sampler if is_divided else loader, "dataset", None)):
        try:
            return len(sized)  # type: ignore[arg-type]
        except TypeError:
            continue
    return None


class TrainerRounds:
    """The trainer reports each optimizer step, and calls `exchange` once a round is due."""

    def __init__(self, session: Session) -> None:
        self.session, self.place = session, session.place
        self.private: PrivateSteps | None = None
        self._private_steps: Generator[None, None, None] | None = None
        self._steps, self._steps_left, self._is_open = 0, 0, False
        self._losses: list[Any] = []

    @property
    def has_ended(self) -> bool:
        return self.session.final_model is not None

    @property
    def is_due(self) -> bool:
        return self._is_open and self._steps_left == 0

    def steps_of_private_run(self) -> int:
        return int(self.session.private_steps_per_round() * self.place["rounds"])

    def plan(self, total: float, per_epoch: float, examples: int | None, batch: int) -> None:
        """`total` and `per_epoch` count the trainer's own steps, and are infinite if unknown."""
        place, rounds = self.place, self.place["rounds"]
        self._examples, self._batch, self._total = examples, batch, total
        self._each: float = place["local_epochs"] * per_epoch if place["local_epochs"] else 0
        if self.private:
            self._each = self.steps_of_private_run() // rounds
        self._each = self._each or place["local_steps"]
        needed = rounds * (self._each or 1)
        if not place["trains"]:
            return
        if math.isinf(self._each or total):
            raise ValueError("the length of a round is not known: set the trainer's max_steps, or "
                             "strategy.local_steps")
        if total < needed:
            raise ValueError(f"the trainer stops after {total:.0f} steps, and {rounds} rounds need "
                             f"{'' if self._each else 'at least '}{needed:.0f}: raise its epochs "
                             "or max_steps, or lower rounds.max")
        if self._each and needed < total < math.inf:
            self.session.warn(f"the run ends after {needed:.0f} of the trainer's {total:.0f} "
                              "steps, so its schedule does not finish")

    def count_step(self) -> None:
        self._steps_left -= 1

    def add_loss(self, loss: Any) -> None:
        """The losses of a step's batches add up to its loss."""
        self._losses.append(loss.detach().float().sum())

    def set_private_gradients(self) -> bool:
        """False once the budget covers no further step."""
        steps = self.session.private_steps
        if self.session.is_repeating:
            return False
        assert self.private is not None and steps is not None
        self._private_steps = self._private_steps or self.private.each(steps, False)
        return next(self._private_steps, False) is None

    def exchange(self, ends_epoch: bool = False) -> None:
        """Submits the open round, if there is one, and waits for the next.

        With `ends_epoch`, a resumed trainer must repeat the last batch; see `Session`.
        """
        if self._private_steps is not None:
            next(self._private_steps, None)  # its last checks
            self._private_steps = None
        if self._is_open:
            loss = {"loss": float(sum(self._losses)) / self._steps} if self._losses else {}
            self.session.submit(self._examples or self._steps * self._batch, loss, ends_epoch)
        number, rounds = self.session.next_round(), self.place["rounds"]
        self._is_open, self._losses = number is not None, []
        if self.session.is_repeating:
            self._steps = self._steps_left = 1
        elif number is not None:
            self._steps = self._steps_left = int(self._each or (
                self._total * number // rounds - self._total * (number - 1) // rounds))

    def reject_early_stopping(self, callbacks: list[Any], kind: type) -> None:
        if self.place["trains"] and any(isinstance(one, kind) for one in callbacks):
            raise ValueError(f"{kind.__name__} would stop one node while the others go on: remove "
                             "it, and set rounds.patience")

    def finish(self) -> None:
        """The trainer has stopped. It may have replaced the weights since the last round."""
        if self.is_due:
            self.exchange()
        if not self.has_ended:
            raise RuntimeError(
                f"the trainer has stopped in round {Session.last_round} of {self.place['rounds']}: "
                "let only the swarm stop early, with rounds.patience in place of a callback; to "
                "add rounds to a finished run, also raise the trainer's epochs or max_steps")
        self.session.load_final_model()
