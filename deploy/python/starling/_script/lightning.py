"""Lets a Lightning `Trainer` exchange its parameters between its own steps.

A round that ends with an epoch is exchanged after its last batch, which a resumed run repeats. So
a resumed run never begins with the end of an epoch of which it has seen no batch.
"""
from __future__ import annotations

import functools
import importlib
import inspect
import math
import os
from typing import Any, Iterable, Mapping

import numpy as np
import torch

from starling._members.random_states import generator_states, restore_generators
from starling._script import link
from starling._script.clients import Evaluate
from starling._script.session import Session
from starling._script.torch_client import Generators, TorchClient
from starling._script.trainer_rounds import TrainerRounds, examples_of
from starling._torch.lightning import overrides
from starling._torch.private import PrivateSteps
from starling._torch.task import Task

_STRATEGIES = ("SingleDeviceStrategy", "DDPStrategy")


def _library(trainer: Any) -> Any:
    """`lightning.pytorch` or `pytorch_lightning`, whose classes differ."""
    return importlib.import_module(type(trainer.fit_loop).__module__.partition(".loops")[0])


def _averaging(trainer: Any) -> Any:
    """The trainer's `WeightAveraging`, or None."""
    kind = getattr(_library(trainer).callbacks, "WeightAveraging", ())
    return next((one for one in trainer.callbacks if isinstance(one, kind)), None)


class _Client(TorchClient):
    def __init__(self, trainer: Any, state: Iterable[Any], evaluate: Evaluate | None,
                 share_all: bool) -> None:
        own = self._evaluate if trainer.enable_validation else None
        super().__init__(trainer.lightning_module, state, evaluate or own, share_all)
        self._trainer, self._loop = trainer, trainer.fit_loop.epoch_loop
        self._loader_generators = Generators(trainer.train_dataloader)
        self.batches_done = 0  # in this epoch
        self._epoch_start: Any = None
        self._resumed: Any = None
        self._repeats_last_batch = False
        self.loaders.append(self._loader_generators)
        self._judged: Any = None  # the swarm's parameters, while they are evaluated
        self._swapped_in: Any = None  # what a callback has put in their place
        self.averaging = _averaging(trainer) if self.shares_attached else None
        if self.averaging:  # Lightning validates and saves the average, so that is the model
            average = self.averaging._average_model.module
            for copy, original in zip(average.parameters(), self.module.parameters()):
                copy.requires_grad_(original.requires_grad)
            self.modules.insert(0, average)

    def evaluate(self, parameters: Any, config: Any) -> Any:
        self._judged = None if self.averaging else parameters
        try:
            return super().evaluate(parameters, config)
        finally:
            self._judged = None

    def undo_swap(self) -> None:
        """Callbacks may have swapped other weights in for this validation."""
        judged: Any = self._judged
        self._judged = None
        own: list[Any] = [] if judged is None else list(self.get_parameters({}))
        if any(not np.array_equal(a, b, equal_nan=True) for a, b in zip(own, judged or own)):
            self._swapped_in = [np.array(one) for one in own]
            self.load(judged)
            self.warn("a callback swaps in other weights, such as an average, which are not "
                      "aggregated: the run's figures and model are without them. Lightning's "
                      "WeightAveraging is aggregated, unless script.share_attached is false or "
                      "rows are private")

    def redo_swap(self) -> None:
        if self._swapped_in is not None:
            self.load(self._swapped_in)
        self._swapped_in = None

    def optimizers(self) -> list[Any]:
        return list(self._trainer.optimizers)

    def _parts(self) -> list[Any]:
        trainer = self._trainer
        return [*trainer.optimizers, *(one.scheduler for one in trainer.lr_scheduler_configs),
                trainer.precision_plugin, *filter(None, [trainer.datamodule]),
                # Those that write files keep their own account of them.
                *(one for one in trainer.callbacks
                  if not isinstance(one, _library(trainer).callbacks.Checkpoint))]

    def restored_parts(self) -> list[Any]:
        return self._parts()

    def _counters(self) -> list[Any]:
        loop = self._loop
        return [loop.automatic_optimization.optim_progress.optimizer.step.total,
                loop.manual_optimization.optim_step_progress.total, loop.batch_progress.total]

    def _random_state(self) -> Any:
        return {} if self.is_private else {"global": generator_states(),
                                           "loader": self._loader_generators.state_dict()}

    def _set_random_state(self, saved: Mapping[str, Any]) -> None:
        restore_generators(saved.get("global", {}))
        self._loader_generators.load_state_dict(saved.get("loader", []))

    def _checkpoint(self) -> dict[str, Any]:
        """Lightning's own, without what the module adds to it."""
        module = self._trainer.lightning_module
        vars(module)["on_save_checkpoint"] = lambda _: None
        checkpoint: dict[str, Any] = self._trainer._checkpoint_connector.dump_checkpoint(False)
        del vars(module)["on_save_checkpoint"]
        return checkpoint

    def _added_by_module(self) -> dict[str, Any]:
        module = self._trainer.lightning_module
        if not overrides(module, "on_save_checkpoint"):
            return {}
        usual = set(checkpoint := self._checkpoint())
        module.on_save_checkpoint(checkpoint)
        return {name: one for name, one in checkpoint.items() if name not in usual}

    def trainer_state(self) -> Any:
        return {"parts": [one.state_dict() for one in self._parts()],
                "module": self._added_by_module(),
                "counters": [one.state_dict() for one in self._counters()],
                "logged_steps": self._loop._batches_that_stepped + (self.batches_done > 0),
                "epoch": self._trainer.current_epoch, "batches": self.batches_done,
                "epoch_start": self._epoch_start if self.batches_done else self._random_state(),
                "now": self._random_state(),
                "averaged": self.averaging and [self.averaging._average_model.n_averaged,
                                                self.averaging._latest_update_epoch]}

    def restore_trainer(self, saved: Any) -> None:
        for one, state in zip(self._parts(), saved["parts"], strict=True):
            if state:
                one.load_state_dict(state)
        if saved["module"]:
            self._trainer.lightning_module.on_load_checkpoint(self._checkpoint() | saved["module"])
        if self.averaging and saved.get("averaged"):
            self.averaging._average_model.n_averaged.copy_(saved["averaged"][0])
            self.averaging._latest_update_epoch = saved["averaged"][1]
        if self._epoch_start is not None and not self._repeats_last_batch:
            return  # the trainer is running, and knows its place
        for one, state in zip(self._counters(), saved["counters"]):
            one.load_state_dict(state)
        if self._repeats_last_batch:
            self._repeats_last_batch = False
            self._loop._batches_that_stepped = saved["logged_steps"] - 1
            return self._set_random_state(saved["now"])
        batches = self._loop.batch_progress.total
        batches.completed = batches.ready  # it was saved before Lightning had counted the last
        self._loop._batches_that_stepped = saved["logged_steps"]
        progress = self._trainer.fit_loop.epoch_progress
        for one in progress.total, progress.current:
            one.ready = one.started = one.processed = one.completed = saved["epoch"]
        self._resumed = saved
        self._loop.on_run_start = self._skip_to_checkpoint

    def start_epoch(self) -> None:
        if self._resumed:
            self._set_random_state(self._resumed["epoch_start"])
        self._epoch_start = self._random_state()

    def _skip_to_checkpoint(self, batches: Any) -> None:
        """Lightning itself would repeat the epoch's first batches."""
        saved, self._resumed = self._resumed, None
        del self._loop.on_run_start
        self._loop.on_run_start(batches)
        self._repeats_last_batch = self.open_round > 0
        skipped = saved["batches"] - self._repeats_last_batch
        for _ in range(skipped):
            next(batches)
        done = self._loop.batch_progress.current
        done.ready = done.started = done.processed = done.completed = skipped
        if saved["batches"]:
            self._set_random_state(saved["now"])

    def _evaluate(self) -> dict[str, Any]:
        """The callbacks that save or stop see only the validations that Lightning plans."""
        trainer, kinds = self._trainer, _library(self._trainer).callbacks
        callbacks, logger = trainer.callbacks, trainer._logger_connector
        stage, first_batch = trainer.state.stage, logger._first_loop_iter
        trainer.callbacks = [one for one in callbacks
                             if not isinstance(one, (kinds.Checkpoint, kinds.EarlyStopping))]
        trainer.validating = True
        found = {name: value for one in self._loop.val_loop.run() for name, value in one.items()}
        trainer.callbacks, trainer.state.stage = callbacks, stage
        logger._first_loop_iter = first_batch
        for usual in ("loss", "accuracy"):
            for name in (f"val_{usual}", f"val/{usual}", f"valid_{usual}"):
                if name in found and usual not in found:
                    found[usual] = found[name]
        examples = examples_of(trainer.val_dataloaders)
        return found if examples is None else {**found, "examples": examples}


class _Exchange:
    """The hooks of a Lightning callback."""

    def __init__(self, state: Iterable[Any], evaluate: Evaluate | None, share_all: bool) -> None:
        self._arguments = state, evaluate, share_all
        self._client: Any = None
        self._has_trained, self._steps_before = False, 0

    def on_train_start(self, trainer: Any, module: Any) -> None:
        if type(trainer.strategy).__name__ not in _STRATEGIES or trainer.ckpt_path:
            raise ValueError(
                "ckpt_path would put one node ahead of the others: resume the swarm with --resume"
                if trainer.ckpt_path else
                f"attach cannot follow the {type(trainer.strategy).__name__} (accepted: one "
                "device, or ddp); to shard a model, call fully_shard and write the loop")
        self._client = _Client(trainer, *self._arguments)
        self._rounds = rounds = TrainerRounds(Session(self._client))
        rounds.reject_early_stopping(trainer.callbacks, _library(trainer).callbacks.EarlyStopping)
        total = trainer.estimated_stepping_batches
        if rounds.place["private_rows"]:
            self._protect_rows(trainer, module, total)
        batches, size = trainer.num_training_batches, trainer.accumulate_grad_batches
        rounds.plan(math.inf if total < 0 else total,
                    batches if math.isinf(batches) else math.ceil(batches / size),
                    examples_of(trainer.train_dataloader),
                    (getattr(trainer.train_dataloader, "batch_size", 1) or 1) * size
                    * trainer.world_size)
        rounds.exchange()

    def on_train_epoch_start(self, trainer: Any, module: Any) -> None:
        self._client.batches_done = 0
        if self._rounds.is_due:
            self._rounds.exchange()
        if self._rounds.has_ended:
            raise StopIteration  # which ends Lightning's loop of epochs
        self._client.start_epoch()

    def on_train_batch_start(self, trainer: Any, *_: Any, **_named: Any) -> None:
        self._steps_before = trainer.global_step

    def on_train_batch_end(self, trainer: Any, module: Any, outputs: Any, batch: Any,
                           batch_idx: int) -> None:
        rounds, self._client.batches_done = self._rounds, batch_idx + 1
        if isinstance(outputs, Mapping) and torch.is_tensor(outputs.get("loss")):
            rounds.add_loss(outputs["loss"])
        if trainer.fit_loop._should_accumulate():
            return
        self._check_steps_of_batch(trainer)
        rounds.count_step()
        is_last = trainer.is_last_batch or batch_idx + 1 == trainer.num_training_batches
        if rounds.is_due:
            if averaging := self._client.averaging:  # it ignores Lightning's calls that follow
                averaging.on_train_batch_end(trainer, module, outputs, batch, batch_idx)
                if is_last:
                    averaging.on_train_epoch_end(trainer, module)
            rounds.exchange(is_last)
        if rounds.has_ended:
            trainer.should_stop = True
            trainer.fit_loop.min_epochs = trainer.fit_loop.epoch_loop.min_steps = 0

    def on_train_end(self, trainer: Any, module: Any) -> None:
        self._client.batches_done = 0
        vars(module).pop("training_step", None)
        self._rounds.finish()
        self._has_trained = True

    def on_fit_end(self, trainer: Any, module: Any) -> None:
        """Later callbacks may have replaced the weights in `on_train_end`."""
        if self._has_trained and not self._client.averaging:
            self._rounds.session.load_final_model()

    def on_validation_batch_start(self, *_: Any, **_named: Any) -> None:
        if self._client:
            self._client.undo_swap()

    def on_validation_epoch_end(self, *_: Any) -> None:
        if self._client:
            self._client.redo_swap()

    def _check_steps_of_batch(self, trainer: Any) -> None:
        each = trainer.global_step - self._steps_before
        if each > 1 and 0 < trainer.max_steps < each * trainer.estimated_stepping_batches:
            raise ValueError(f"max_steps counts each of the {each} optimizer steps of a batch, so "
                             "the trainer would stop before the last round: set max_epochs instead")

    def _protect_rows(self, trainer: Any, module: Any, total: float) -> None:
        """The trainer's own batches then only count the steps."""
        rounds, real_step = self._rounds, module.training_step
        if not module.automatic_optimization or any(
                one.interval == "epoch" or one.reduce_on_plateau
                for one in trainer.lr_scheduler_configs):
            raise ValueError("privacy.epsilon needs automatic optimization, and schedulers with "
                             'the interval "step": the length of an epoch reveals that of the data')
        takes = len(inspect.signature(real_step).parameters)

        def step(_: Any, batch: Any) -> Any:
            batch = module._on_before_batch_transfer(trainer.precision_plugin.convert_input(batch))
            loss = real_step(*(trainer.strategy.batch_to_device(batch), 0)[:takes])
            return loss["loss"] if isinstance(loss, Mapping) else loss

        rounds.private = PrivateSteps(module, Task(module, None, step), trainer.train_dataloader,
                                      [one for one in module.modules() if not one.training])
        self._client.rows = rounds.private.rows
        if total != trainer.max_steps or trainer.accumulate_grad_batches != 1:
            raise ValueError("privacy.epsilon plans the steps: give the Trainer max_steps="
                             f"{rounds.steps_of_private_run()}, and neither max_epochs nor "
                             "accumulate_grad_batches")
        module.training_step = functools.partial(_private_step, rounds, module)


def _private_step(rounds: TrainerRounds, module: Any, batch: Any, batch_idx: int) -> Any:
    """Returns a loss whose gradient is the noisy one."""
    if not rounds.set_private_gradients():
        return None
    return sum((one * one.grad.clone()).sum() for one in module.parameters() if one.requires_grad)


def attach_trainer(trainer: Any, state: Iterable[Any], evaluate: Evaluate | None, share_all: bool
                   ) -> None:
    place = link.place() or {}
    if place["nodes_here"] > 1:  # so that their logs and checkpoints do not mix
        own = f"node-{place['number']}"
        trainer._default_root_dir = os.path.join(trainer.default_root_dir, own)
        for logger in trainer.loggers:
            if type(logger).__name__ in ("CSVLogger", "TensorBoardLogger"):
                logger._name = os.path.join(logger.name, own)
    callback = type("Starling", (_Exchange, _library(trainer).Callback), {})
    trainer.callbacks.insert(0, callback(state, evaluate, share_all))
