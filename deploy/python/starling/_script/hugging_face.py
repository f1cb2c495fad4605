"""Lets a Hugging Face `Trainer` exchange its parameters between its own steps."""
from __future__ import annotations

import contextlib
import functools
import math
import os
import pathlib
import tempfile
from typing import Any, Iterable, Iterator

import torch
import transformers

from starling._members.random_states import restore_generators
from starling._script import link
from starling._script.clients import Evaluate
from starling._script.session import Session
from starling._script.torch_client import TorchClient
from starling._script.trainer_rounds import TrainerRounds, examples_of
from starling._torch import rates, trainer_loss
from starling._torch.private import PrivateSteps
from starling._torch.task import Task

_STATE_FILE = "trainer_state.json"
_NOT_FIGURES = ("runtime", "samples_per_second", "steps_per_second", "model_preparation_time",
                "num_tokens", "jit_compilation_time")


@contextlib.contextmanager
def _replaced(owner: Any, **attributes: Any) -> Iterator[None]:
    before = {name: vars(owner)[name] for name in attributes if name in vars(owner)}
    vars(owner).update(attributes)
    try:
        yield
    finally:
        for name in attributes:
            vars(owner).pop(name, None)
        vars(owner).update(before)


class _Client(TorchClient):
    def __init__(self, trainer: Any, state: Iterable[Any], evaluate: Evaluate | None,
                 share_all: bool) -> None:
        own = self._evaluate if trainer.eval_dataset is not None else None
        super().__init__(trainer.model, state, evaluate or own, share_all)
        self._trainer = trainer
        self.resumed: Any = None

    def optimizers(self) -> list[Any]:
        return [self._trainer.optimizer] if self._trainer.optimizer else []

    def _parts(self) -> list[Any]:
        trainer = self._trainer
        return [one for one in (trainer.optimizer, trainer.lr_scheduler, trainer.accelerator.scaler)
                if one is not None]

    def restored_parts(self) -> list[Any]:
        return []

    def trainer_state(self) -> Any:
        with tempfile.TemporaryDirectory() as folder:
            self._trainer.state.save_to_json(file := pathlib.Path(folder, _STATE_FILE))
            return {"state": file.read_text("utf-8"),
                    "parts": [one.state_dict() for one in self._parts()]}

    def restore(self, saved: Any) -> None:
        super().restore(saved)
        self.resumed = saved

    def restore_trainer(self, saved: Any) -> None:
        """The Trainer makes its optimizer later, and then calls `restore_parts`."""

    def restore_parts(self, _folder: str) -> None:
        given = self.given_rates()
        for one, state in zip(self._parts(), self.resumed["trainer"]["parts"], strict=True):
            one.load_state_dict(state)
        rates.adopt(self._parts(), self.resumed.get("rates", []), given)

    def restore_random(self, _folder: str) -> None:
        restore_generators(self.resumed["generators"])

    def _evaluate(self) -> dict[str, Any]:
        """The Trainer's callbacks and log see only the evaluations that it plans itself."""
        trainer, examples = self._trainer, 0
        loop, logged = trainer.evaluation_loop, len(trainer.state.log_history)

        def counting_loop(*arguments: Any, **named: Any) -> Any:
            nonlocal examples
            output = loop(*arguments, **named)
            examples += output.num_samples
            return output

        with _replaced(trainer.callback_handler, callbacks=[]), _replaced(
                trainer.control, **vars(trainer.control)), _replaced(
                trainer, evaluation_loop=counting_loop):
            found = trainer.evaluate()
        del trainer.state.log_history[logged:]
        return {"examples": examples,
                **{name.removeprefix("eval_"): value for name, value in found.items()
                   if name.startswith("eval_") and not name.endswith(_NOT_FIGURES)}}


class _Exchange(transformers.TrainerCallback):  # type: ignore[misc]
    def __init__(self, trainer: Any, rounds: TrainerRounds) -> None:
        self._trainer, self._rounds = trainer, rounds

    def on_train_begin(self, args: Any, state: Any, control: Any, train_dataloader: Any,
                       **_: Any) -> None:
        try:
            per_epoch: float = math.ceil(len(train_dataloader) / args.gradient_accumulation_steps)
        except TypeError:
            per_epoch = math.inf
        self._rounds.plan(state.max_steps, per_epoch, examples_of(train_dataloader),
                          self._trainer.get_total_train_batch_size(args))
        self._rounds.exchange()
        if self._rounds.has_ended:
            raise _NothingToTrain

    def on_step_end(self, args: Any, state: Any, control: Any, **_: Any) -> None:
        self._rounds.count_step()
        if self._rounds.is_due:
            self._rounds.exchange()
        if self._rounds.has_ended:
            control.should_training_stop = True


class _NothingToTrain(Exception):
    """A Trainer cannot be told to stop before its first step."""


def _check(trainer: Any) -> None:
    args = trainer.args
    found = {"model_init": trainer.model_init, "deepspeed": trainer.is_deepspeed_enabled,
             "fsdp": trainer.is_fsdp_enabled, "auto_find_batch_size": args.auto_find_batch_size}
    if any(found.values()):
        raise ValueError(f"a Trainer with {', '.join(filter(found.get, found))} replaces its model "
                         "during train(), which attach cannot follow: remove that; to shard a "
                         "model, call fully_shard and write the loop")


def _protect_rows(trainer: Any, rounds: TrainerRounds) -> None:
    """The Trainer's own batches then only count the steps."""
    args, loader = trainer.args, trainer.get_train_dataloader()
    found = {"fp16": args.fp16, "packing": getattr(args, "packing", False),
             "a schedule that follows a metric": trainer_loss.follows_a_metric(args),
             "its own sampler or training_step": trainer_loss.has_own_steps(trainer, loader)}
    if any(found.values()):
        raise ValueError("privacy.epsilon draws and clips single rows, so the Trainer cannot have "
                         + ", ".join(filter(found.get, found)))
    model = trainer.model
    rounds.private = PrivateSteps(
        model, Task(model, None, trainer_loss.TrainerLoss(trainer)),
        torch.utils.data.DataLoader(loader.dataset, collate_fn=loader.collate_fn), [])
    rounds.session.client.rows = rounds.private.rows
    args.max_steps, args.gradient_accumulation_steps = rounds.steps_of_private_run(), 1
    for name in ("activation_checkpointing", "gradient_checkpointing"):
        if vars(args).get(name):
            setattr(args, name, False)  # Opacus's hooks would see each layer twice


def _training_step(real_step: Any, rounds: TrainerRounds, model: Any, *arguments: Any,
                   **named: Any) -> Any:
    if rounds.private is None:
        loss = real_step(model, *arguments, **named)
        rounds.add_loss(loss)
        return loss
    model.train()
    rounds.set_private_gradients()
    return torch.zeros((), device=next(model.parameters()).device)


def _train(trainer: Any, real_train: Any, client: _Client, resume_from_checkpoint: Any = None,
           **named: Any) -> Any:
    if resume_from_checkpoint:
        raise ValueError("resume_from_checkpoint would put one node ahead of the others: resume "
                         "the swarm with --resume, or pass the weights with --start-from")
    rounds = TrainerRounds(Session(client))
    rounds.reject_early_stopping(trainer.callback_handler.callbacks,
                                 transformers.EarlyStoppingCallback)
    if trainer.args.load_best_model_at_end:
        rounds.session.warn("load_best_model_at_end has no effect, because each node would choose "
                            "by its own rows: the trainer ends with the swarm's model, which "
                            "rounds.patience makes the best of all nodes' figures")
    if rounds.place["private_rows"]:
        _protect_rows(trainer, rounds)
    rounds.session.peek()
    own: dict[str, Any] = {
        "training_step": functools.partial(_training_step, trainer.training_step, rounds)}
    trainer.add_callback(exchange := _Exchange(trainer, rounds))
    with tempfile.TemporaryDirectory() as folder:
        if client.resumed:
            state = client.resumed["trainer"]["state"]
            pathlib.Path(folder, _STATE_FILE).write_text(state, "utf-8")
            own.update(_load_from_checkpoint=lambda _: None, _load_rng_state=client.restore_random,
                       _load_optimizer_and_scheduler=client.restore_parts)
        try:
            with _replaced(trainer, **own):
                output = real_train(folder if client.resumed else None, **named)
        except _NothingToTrain:
            output = transformers.trainer_utils.TrainOutput(trainer.state.global_step, math.nan, {})
    trainer.remove_callback(exchange)
    rounds.finish()
    return output


def attach_trainer(trainer: Any, state: Iterable[Any], evaluate: Evaluate | None, share_all: bool
                   ) -> None:
    _check(trainer)
    client = _Client(trainer, state, evaluate, share_all)
    place = link.place() or {}
    if place["nodes"] > 1:  # they would delete each other's checkpoints, also between hosts
        trainer.args.output_dir = os.path.join(trainer.args.output_dir, f"node-{place['number']}")
    Session(client).load_start_file()
    trainer.train = functools.partial(_train, trainer, trainer.train, client)
