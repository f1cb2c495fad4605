"""The training loop of one round, and the state that it leaves."""
from __future__ import annotations

import contextlib
import warnings
from typing import Any, Mapping, Sized

import torch

from starling._torch import own_opacus, randomness, rates
from starling._torch.batches import counting, moved, with_rows
from starling._torch.corrections import Corrections
from starling._torch.means import Means
from starling._torch.private import PrivateSteps
from starling._torch.task import Outcome, Task

INTERVALS = ("batch", "epoch", "round")
_PLATEAU = torch.optim.lr_scheduler.ReduceLROnPlateau


def device_of(module: torch.nn.Module) -> torch.device:
    return next((one.device for one in module.parameters()), torch.device("cpu"))


def _steps_per_epoch(private_steps: Mapping[str, Any]) -> int:
    return max(1, int(1 / private_steps["sample_rate"] + 0.5))


class Trainer:
    """Trains a module on a loader. `interval` says when the scheduler takes a step."""

    def __init__(self, module: torch.nn.Module, task: Task, optimizer: Any, loader: Any,
                 epochs: int, scheduler: Any, interval: str) -> None:
        self._module, self._task, self._loader, self._epochs = module, task, loader, epochs
        self.optimizer, self._scheduler, self._interval = optimizer, scheduler, interval
        self._given_rates = rates.given([optimizer])
        self._had_batches = False
        self._rows: int | None = None  # of the present batch
        self._flip, self._steps = False, 0
        self._round: int | None = 0  # the last one that it has trained in; None: unknown
        self._private: PrivateSteps | None = None
        self.frozen_layers: list[torch.nn.Module] = []  # they stay in evaluation mode
        self.modes: list[tuple[torch.nn.Module, bool]] = []  # that layers have in training

    def protect_rows(self) -> int:
        """Prepares for `config["private_steps"]`, and returns the number of rows."""
        if own_opacus.is_private(self.optimizer):
            raise ValueError("privacy.epsilon adds the noise itself: pass the module, the "
                             "optimizer and the loader without Opacus's make_private")
        for one, new in (self.optimizer, "SGD or Adam"), (self._scheduler, "a fixed schedule"):
            if isinstance(one, (torch.optim.LBFGS, torch.optim.SparseAdam, _PLATEAU)):
                raise ValueError(f"privacy.epsilon gives only dense, noisy gradients and no loss, "
                                 f"which is not enough for {type(one).__name__}: use {new}")
        self._private = PrivateSteps(self._module, self._task, self._loader, self.frozen_layers)
        return self._private.rows

    def to(self, device: str) -> None:
        try:
            self._module.to(device)
        except (RuntimeError, AssertionError) as error:
            raise ValueError(f"devices: {device} cannot be used: {error!s:.200}") from error
        self._task.to(device)
        self.optimizer.load_state_dict(self.optimizer.state_dict())  # which moves its state

    def train(self, config: Mapping[str, Any], key: tuple[Any, ...] | None
              ) -> tuple[int, dict[str, Any]]:
        """Returns the examples of one epoch and the metrics. `key` seeds the shuffling."""
        self._flip = bool(config.get("flip_labels"))
        self._corrections = Corrections(self._module, self.optimizer, config)
        self._module.train()
        for layer, mode in self.modes:
            layer.training = mode
        for layer in self.frozen_layers:
            layer.eval()
        self._catch_up(config)
        try:
            trained = (self._train_privately(config) if "private_steps" in config
                       else self._train_epochs(config, key))
            self._corrections.finish()
        finally:
            del self._corrections
            self._module.zero_grad(set_to_none=True)
        self._round = config.get("round")
        return trained

    def _train_privately(self, config: Mapping[str, Any]) -> tuple[int, dict[str, Any]]:
        assert self._private is not None
        steps, number = config["private_steps"], config["round"]
        epoch, first = _steps_per_epoch(steps), (number - 1) * steps["count"]
        self._task.begin_batch(first % epoch, current_epoch=first // epoch, global_step=first)
        with contextlib.closing(self._private.each(steps, self._flip)) as each:
            for taken, _ in enumerate(each, first + 1):
                self._task.begin_batch(taken % epoch, current_epoch=taken // epoch,
                                       global_step=taken)
                self._corrections.apply()
                self.optimizer.step()
                period = {"batch": 1, "epoch": epoch, "round": steps["count"]}[self._interval]
                if self._scheduler and taken % period == 0:
                    self._scheduler.step()
        return steps["rows"], {}

    def _catch_up(self, config: Mapping[str, Any]) -> None:
        """Takes the scheduler's steps of the rounds in which this node has not trained."""
        last, previous = self._round, config.get("round", 0) - 1
        if (last is None or last >= previous or not self._scheduler
                or isinstance(self._scheduler, _PLATEAU)):
            return
        each, period = self._epochs, 1
        if self._interval == "round":
            each = 1
        elif steps := config.get("private_steps"):
            each = steps["count"]
            period = _steps_per_epoch(steps) if self._interval == "epoch" else 1
        elif self._interval == "batch":
            try:
                each *= len(self._loader)
            except TypeError:
                each *= sum(1 for _ in randomness.one_pass(self._loader, None))
        warnings.filterwarnings("ignore", r"Detected call of `lr_scheduler.step\(\)` before")
        for _ in range(last * each // period, previous * each // period):
            self._scheduler.step()
        self._round = previous

    def _train_epochs(self, config: Mapping[str, Any], key: tuple[Any, ...] | None
                      ) -> tuple[int, dict[str, Any]]:
        if own_opacus.is_private(self.optimizer):
            own_opacus.use_secret_generators(self.optimizer, self._loader, device_of(self._module))
        means = Means()
        for epoch in range(self._epochs):
            overall = (config.get("round", 1) - 1) * self._epochs + epoch
            self._task.begin_batch(0, current_epoch=overall)
            sampler = getattr(self._loader, "sampler", None)
            if sampler is not None and hasattr(sampler, "set_epoch"):
                sampler.set_epoch(overall)
            of_epoch = self._train_epoch(key and (*key, epoch))
            means.add(of_epoch.result(), of_epoch.examples)
            self._step_scheduler("epoch", of_epoch.result())
        self._step_scheduler("round", means.result())
        rows = getattr(self._loader, "dataset", None)
        if own_opacus.is_private(self.optimizer) and isinstance(rows, Sized):
            return len(rows), means.result()  # the sizes of its batches are secret
        return means.examples // max(1, self._epochs), means.result()

    def state(self) -> dict[str, Any]:
        return {"optimizer": self.optimizer.state_dict(),
                "scheduler": self._scheduler.state_dict() if self._scheduler else None,
                "generators": [one.get_state() for one in randomness.generators_of(self._loader)],
                "kinds": self._kinds(), "round": self._round, "steps": self._steps,
                "opacus": own_opacus.history_of(self.optimizer), "rates": self._given_rates}

    def restore(self, state: Mapping[str, Any]) -> None:
        if state["kinds"] != self._kinds():
            raise ValueError(f"it was saved with the optimizer and scheduler {state['kinds']}, "
                             f"not {self._kinds()}; start_from continues with others")
        self.optimizer.load_state_dict(state["optimizer"])
        if self._scheduler:
            self._scheduler.load_state_dict(state["scheduler"])
        rates.adopt([self.optimizer, self._scheduler], state.get("rates", []), self._given_rates)
        for generator, saved in zip(randomness.generators_of(self._loader), state["generators"]):
            generator.set_state(saved)
        self._round, self._steps = state.get("round"), state.get("steps", 0)
        if own_opacus.is_private(self.optimizer):
            own_opacus.restore_history(self.optimizer, state.get("opacus"))

    def _kinds(self) -> list[str]:
        return [type(one).__name__ for one in (self.optimizer, self._scheduler) if one]

    def _train_epoch(self, key: tuple[Any, ...] | None) -> Means:
        means, device, is_empty = Means(), device_of(self._module), True
        batches = map(with_rows, randomness.one_pass(counting(self._loader), key))
        for index, (batch, self._rows) in enumerate(batches):
            self._task.begin_batch(index, global_step=self._steps)
            self._steps += 1
            is_empty = False
            outcome = self._train_batch(moved(batch, device))
            if outcome is not None:
                means.add(outcome.metrics, outcome.examples)
                self._step_scheduler("batch", outcome.metrics)
        if is_empty and self._had_batches:
            raise ValueError("the loader had batches in its first pass and has none now: it must "
                             "begin anew each time that it is iterated")
        self._had_batches = not is_empty
        means.set(self._task.figures_of_pass())
        return means

    def _train_batch(self, batch: Any) -> Outcome | None:
        outcome = self._gradients(batch)
        if own_opacus.is_private(self.optimizer):
            if outcome is None:
                own_opacus.set_empty_gradients(self.optimizer)
            if self.optimizer.pre_step():  # which replaces the gradients
                self._corrections.apply()
                self.optimizer.original_optimizer.step()
        elif outcome is not None and isinstance(self.optimizer, torch.optim.LBFGS):
            self.optimizer.step(lambda: self._objective(batch))  # type: ignore[no-untyped-call]
        elif outcome is not None:
            self._corrections.apply()
            self.optimizer.step()
        return outcome

    def _objective(self, batch: Any) -> Any:
        outcome = self._gradients(batch)
        assert outcome is not None
        self._corrections.apply()
        return outcome.loss.detach() + self._corrections.penalty()

    def _gradients(self, batch: Any) -> Outcome | None:
        self.optimizer.zero_grad(set_to_none=True)
        outcome = self._task.run(batch, self._flip, rows=self._rows)
        if outcome is None:
            return None
        loss: Any = outcome.loss
        if not getattr(loss, "requires_grad", True):
            raise ValueError("the loss has no gradient: return it as the module computed it, "
                             "without detach, and leave backward and the optimizer to Member")
        loss.backward()
        return outcome

    def _step_scheduler(self, interval: str, metrics: Mapping[str, Any]) -> None:
        if self._scheduler is None or interval != self._interval or "loss" not in metrics:
            return
        if isinstance(self._scheduler, _PLATEAU):
            self._scheduler.step(metrics["loss"])
        else:
            self._scheduler.step()
