"""The training loop of one round, and the state that it leaves."""
from __future__ import annotations

from typing import Any, Mapping

import torch

from starling._torch import randomness
from starling._torch.batches import moved
from starling._torch.means import Means
from starling._torch.task import Outcome, Task

INTERVALS = ("batch", "epoch", "round")


def device_of(module: torch.nn.Module) -> torch.device:
    return next((one.device for one in module.parameters()), torch.device("cpu"))


class Trainer:
    """Trains a module on a loader. `interval` says when the scheduler takes a step."""

    def __init__(self, module: torch.nn.Module, task: Task, optimizer: Any, loader: Any,
                 epochs: int, scheduler: Any, interval: str) -> None:
        self._module, self._task, self._loader, self._epochs = module, task, loader, epochs
        self.optimizer, self._scheduler, self._interval = optimizer, scheduler, interval
        self._had_batches = False
        self._mu, self._flip = 0.0, False
        self._anchors: list[tuple[torch.Tensor, torch.Tensor]] = []

    def train(self, config: Mapping[str, Any], key: tuple[Any, ...] | None
              ) -> tuple[int, dict[str, Any]]:
        """Returns the examples of one epoch and the metrics. `key` seeds the shuffling."""
        self._mu, self._flip = float(config.get("proximal_mu", 0)), bool(config.get("flip_labels"))
        if self._mu and isinstance(self.optimizer, torch.optim.SparseAdam):
            raise ValueError("strategy.kind: fedprox does not work with SparseAdam, because the "
                             "proximal term has a dense gradient: use Adam, without sparse=True")
        self._anchors = [(one, one.detach().clone()) for one in self._module.parameters()
                         if self._mu and one.requires_grad]
        self._module.train()
        means = Means()
        for epoch in range(self._epochs):
            sampler = getattr(self._loader, "sampler", None)
            if sampler is not None and hasattr(sampler, "set_epoch"):
                sampler.set_epoch((config.get("round", 1) - 1) * self._epochs + epoch)
            of_epoch = self._train_epoch(key and (*key, epoch))
            means.add(of_epoch.result(), of_epoch.examples)
            self._step_scheduler("epoch", of_epoch.result())
        self._step_scheduler("round", means.result())
        self._anchors = []
        self._module.zero_grad(set_to_none=True)
        return means.examples // max(1, self._epochs), means.result()

    def state(self) -> dict[str, Any]:
        return {"optimizer": self.optimizer.state_dict(),
                "scheduler": self._scheduler.state_dict() if self._scheduler else None,
                "generators": [one.get_state() for one in randomness.generators_of(self._loader)],
                "kinds": self._kinds()}

    def restore(self, state: Mapping[str, Any]) -> None:
        if state["kinds"] != self._kinds():
            raise ValueError(f"it was saved with the optimizer and scheduler {state['kinds']}, "
                             f"not {self._kinds()}; start_from continues with others")
        self.optimizer.load_state_dict(state["optimizer"])
        if self._scheduler:
            self._scheduler.load_state_dict(state["scheduler"])
        for generator, saved in zip(randomness.generators_of(self._loader), state["generators"]):
            generator.set_state(saved)

    def _kinds(self) -> list[str]:
        return [type(one).__name__ for one in (self.optimizer, self._scheduler) if one]

    def _train_epoch(self, key: tuple[Any, ...] | None) -> Means:
        means, device, is_empty = Means(), device_of(self._module), True
        for batch in randomness.one_pass(self._loader, key):
            is_empty = False
            outcome = self._train_batch(moved(batch, device))
            if outcome is not None:
                means.add(outcome.metrics, outcome.examples)
                self._step_scheduler("batch", outcome.metrics)
        if is_empty and self._had_batches:
            raise ValueError("the loader had batches in its first pass and has none now: it must "
                             "begin anew each time that it is iterated")
        self._had_batches = not is_empty
        return means

    def _train_batch(self, batch: Any) -> Outcome | None:
        outcome, _ = self._gradients(batch)
        if outcome is None:
            return None
        if isinstance(self.optimizer, torch.optim.LBFGS):
            self.optimizer.step(lambda: self._gradients(batch)[1])  # type: ignore[no-untyped-call]
        else:
            self.optimizer.step()
        return outcome

    def _gradients(self, batch: Any) -> tuple[Outcome | None, Any]:
        """Also returns what is minimised: with FedProx, the loss + mu / 2 * |w - w0|^2."""
        self.optimizer.zero_grad(set_to_none=True)
        outcome = self._task.run(batch, self._flip)
        if outcome is None:
            return None, None
        if not outcome.loss.requires_grad:
            raise ValueError("the loss has no gradient: return it as the module computed it, "
                             "without detach, and leave backward and the optimizer to Member")
        objective: Any = outcome.loss
        for parameter, anchor in self._anchors:
            objective = objective + self._mu / 2 * (parameter - anchor).square().sum()
        objective.backward()
        return outcome, objective.detach()

    def _step_scheduler(self, interval: str, metrics: Mapping[str, Any]) -> None:
        if self._scheduler is None or interval != self._interval or "loss" not in metrics:
            return
        if isinstance(self._scheduler, torch.optim.lr_scheduler.ReduceLROnPlateau):
            self._scheduler.step(metrics["loss"])
        else:
            self._scheduler.step()
