"""Runs what a Hugging Face `Trainer` describes in Member's loop."""
from __future__ import annotations

import importlib
import warnings
from typing import Any, Mapping

import torch

from starling._torch.batches import examples_in
from starling._torch.losses import IGNORED


class TrainerRounds:
    """A round is one call of `trainer.train()`: with a new optimizer state and a whole schedule."""

    def __init__(self, trainer: Any) -> None:
        self._library = importlib.import_module("transformers")
        if not isinstance(trainer, self._library.Trainer):
            raise TypeError(f"trainer: expected a transformers.Trainer, found {trainer!r:.60}")
        self._trainer, self._args = trainer, trainer.args
        self._check()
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
                "test": test, "epochs": self._epochs, "step": self._step}

    def begin_round(self, config: Mapping[str, Any]) -> None:
        args, self._private, self._taken = self._args, "private_steps" in config, 0
        steps = (config["private_steps"]["count"] if self._private
                 else len(self._loader) * self._epochs)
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

    def _step(self, module: Any, batch: Any) -> Any:
        """Accumulates the gradients of all parts of the batch but the last."""
        rows, size = examples_in(batch) or 1, self._args.per_device_train_batch_size
        if rows <= size or not torch.is_grad_enabled():
            return self._loss(module, dict(batch))
        parts = [{key: value[first:first + size] for key, value in batch.items()}
                 for first in range(0, rows, size)]
        counts = [_labels_in(module, part) for part in parts]
        total: Any = torch.zeros((), requires_grad=True)
        for part, count in zip(parts, counts):
            if count:
                total.backward()
                total = total.item() + self._loss(module, part) * count / sum(counts)
        return total

    def _loss(self, module: Any, inputs: dict[str, Any]) -> Any:
        device = next(module.parameters()).device
        with torch.autocast(device.type, torch.bfloat16, enabled=bool(self._args.bf16)):
            return self._trainer.compute_loss(module, inputs)

    def _check(self) -> None:
        trainer, args = self._trainer, self._args
        found = {name: getattr(args, name, None)
                 for name in ("fp16", "deepspeed", "fsdp", "neftune_noise_alpha")}
        found.update({
            "a fraction of an epoch": args.max_steps <= 0 and args.num_train_epochs % 1,
            "a data set without a length": not hasattr(trainer.train_dataset, "__len__"),
            "a scheduler of your own": trainer.lr_scheduler is not None,
            "a schedule that follows a metric": "plateau" in str(args.lr_scheduler_type).lower(),
            "a training_step of your own":
                type(trainer).training_step is not self._library.Trainer.training_step})
        if any(found.values()):
            raise ValueError(f"Member cannot follow a Trainer with "
                             f"{', '.join(name for name in found if found[name])}: remove that, "
                             "or call trainer.train() in a NumPyClient")
        usual = ("DefaultFlow", "Progress", "NotebookProgress", "Printer")
        unused = [name for one in trainer.callback_handler.callbacks
                  if not (name := type(one).__name__).startswith(usual)]
        unused += ["compute_metrics"] if trainer.compute_metrics else []
        if unused:
            warnings.warn(f"Member does not call the Trainer's {', '.join(unused)}", stacklevel=4)


def _plain_loader(prepared: Any, rows: int, **options: Any) -> Any:
    """Without Accelerate's wrapper, which hides the rows and fixes the device."""
    return torch.utils.data.DataLoader(prepared.dataset, rows, collate_fn=prepared.collate_fn,
                                       **options)


def _labels_in(module: Any, part: Mapping[str, Any]) -> int:
    labels = part.get("labels")
    if labels is None:
        return examples_in(part) or 0
    is_causal = (labels.ndim == 2 and getattr(module, "can_generate", bool)()
                 and not module.config.is_encoder_decoder)
    return int(((labels[:, 1:] if is_causal else labels) != IGNORED).sum())
