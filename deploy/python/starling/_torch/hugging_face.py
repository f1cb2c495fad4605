"""Runs what a Hugging Face `Trainer` describes in Member's loop."""
from __future__ import annotations

import importlib
import warnings
from typing import Any, Mapping

import torch

from starling._torch.batches import examples_in
from starling._torch.trainer_loss import TrainerLoss, follows_a_metric, has_own_steps

_USE_ATTACH = "starling.attach(trainer) in a script runs the Trainer itself"


class TrainerRounds:
    """A round is one call of `trainer.train()`: with a new optimizer state and a whole schedule."""

    def __init__(self, trainer: Any) -> None:
        self._library = importlib.import_module("transformers")
        if not isinstance(trainer, self._library.Trainer):
            raise TypeError(f"trainer: expected a transformers.Trainer, found {trainer!r:.60}")
        self._trainer, self._args = trainer, trainer.args
        self._check()
        self._warns_of_warm_up = True
        if self._args.gradient_checkpointing:
            trainer.model.gradient_checkpointing_enable(
                self._args.gradient_checkpointing_kwargs or {"use_reentrant": False})
        self._optimizer = trainer.create_optimizer()
        self._rates = [group["lr"] for group in self._optimizer.param_groups]
        self._optimizer.register_step_pre_hook(self._before_step)
        self._schedule: Any = None
        self._private, self._taken = False, 0
        rows = self._args.per_device_train_batch_size * self._args.gradient_accumulation_steps
        prepared, steps = trainer.get_train_dataloader(), self._args.max_steps
        self._epochs = 1 if steps > 0 else int(self._args.num_train_epochs)
        sampler = torch.utils.data.RandomSampler(prepared.dataset,
                                                 num_samples=steps * rows if steps > 0 else None)
        self._loader = _plain_loader(prepared, rows, sampler=sampler,
                                     drop_last=self._args.dataloader_drop_last)

    def arguments(self) -> dict[str, Any]:
        """Returns those of Member."""
        trainer = self._trainer
        test = None if trainer.eval_dataset is None else _plain_loader(
            trainer.get_eval_dataloader(), self._args.per_device_eval_batch_size)
        return {"module": trainer.model, "optimizer": self._optimizer, "loader": self._loader,
                "test": test, "epochs": self._epochs, "step": _AccumulatedLoss(trainer)}

    def begin_round(self, config: Mapping[str, Any]) -> None:
        args, self._private, self._taken = self._args, "private_steps" in config, 0
        steps = (config["private_steps"]["count"] if self._private
                 else len(self._loader) * self._epochs)
        if self._warns_of_warm_up and args.get_warmup_steps(steps) >= steps > 1:
            warnings.warn(f"the schedule restarts in each round, whose {steps} steps never get "
                          f"past the warm-up; {_USE_ATTACH}", stacklevel=2)
        self._warns_of_warm_up = False
        self._optimizer.state.clear()
        for group, rate in zip(self._optimizer.param_groups, self._rates):
            group["lr"] = group["initial_lr"] = rate
        self._schedule = self._library.get_scheduler(
            args.lr_scheduler_type, self._optimizer, args.get_warmup_steps(steps), steps,
            args.lr_scheduler_kwargs)

    def _before_step(self, *_: Any) -> None:
        if self._taken:
            self._schedule.step()
        self._taken += 1
        if self._args.max_grad_norm and not self._private:  # there, privacy.clip takes its place
            torch.nn.utils.clip_grad_norm_(self._trainer.model.parameters(),
                                           self._args.max_grad_norm)

    def _check(self) -> None:
        trainer, args = self._trainer, self._args
        found = {name: getattr(args, name, None)
                 for name in ("fp16", "deepspeed", "fsdp", "neftune_noise_alpha")}
        found.update({
            "a fraction of an epoch": args.max_steps <= 0 and args.num_train_epochs % 1,
            "a data set without a length": not hasattr(trainer.train_dataset, "__len__"),
            "a scheduler of your own": trainer.lr_scheduler is not None or any(
                getattr(type(trainer), name) is not getattr(self._library.Trainer, name)
                for name in ("create_scheduler", "create_optimizer_and_scheduler")),
            "several evaluation sets": isinstance(trainer.eval_dataset, dict),
            "a schedule that follows a metric": follows_a_metric(args),
            "a training_step of your own":
                type(trainer).training_step is not self._library.Trainer.training_step})
        found["a sampler of your own"] = not any(found.values()) and has_own_steps(
            trainer, trainer.get_train_dataloader())
        if any(found.values()):
            raise ValueError(f"Member cannot follow a Trainer with "
                             f"{', '.join(name for name in found if found[name])}: "
                             f"{_USE_ATTACH}")
        usual = ("DefaultFlow", "Progress", "NotebookProgress", "Printer")
        unused = [name for one in trainer.callback_handler.callbacks
                  if not (name := type(one).__name__).startswith(usual)]
        unused += ["compute_metrics"] if trainer.compute_metrics else []
        if unused:
            warnings.warn(f"Member does not call the Trainer's {', '.join(unused)}; "
                          f"{_USE_ATTACH}", stacklevel=4)


def _plain_loader(prepared: Any, rows: int, **options: Any) -> Any:
    """Without Accelerate's wrapper, which hides the rows and fixes the device."""
    return torch.utils.data.DataLoader(prepared.dataset, rows, collate_fn=prepared.collate_fn,
                                       **options)


class _AccumulatedLoss(TrainerLoss):
    def __call__(self, module: Any, batch: Mapping[str, Any]) -> Any:
        """Accumulates the gradients of all parts of the batch but the last."""
        rows, size = examples_in(batch) or 1, self._trainer.args.per_device_train_batch_size
        if rows <= size or not torch.is_grad_enabled():
            return self.of_batch(module, batch)
        parts = [{key: value[first:first + size] for key, value in batch.items()}
                 for first in range(0, rows, size)]
        counts = [int(self.labels_by_row(part).sum()) for part in parts]
        total: Any = torch.zeros((), requires_grad=True)
        for part, count in zip(parts, counts):
            if count:
                total.backward()
                total = total.item() + self.of_batch(module, part) * count / sum(counts)
        return total
