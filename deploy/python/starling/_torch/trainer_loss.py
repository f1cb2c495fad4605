"""The loss of a Hugging Face `Trainer`, and what is known about how it treats rows."""
from __future__ import annotations

from typing import Any, Mapping

import torch

from starling._torch.batches import examples_in
from starling._torch.losses import IGNORED

_LIBRARY = ("transformers.trainer", "trl.trainer.sft_trainer")
_TOKENS_AT_ONCE = 4096


def is_overridden(trainer: Any, method: str) -> bool:
    return getattr(type(trainer), method).__module__ not in _LIBRARY


def follows_a_metric(args: Any) -> bool:
    return any(word in str(args.lr_scheduler_type).lower() for word in ("plateau", "greedy"))


def has_own_steps(trainer: Any, loader: Any) -> bool:
    """Whether a step is other than the loss of rows that are all drawn alike."""
    batches = getattr(loader, "batch_sampler", None)
    sampler = getattr(getattr(batches, "batch_sampler", batches), "sampler", None)
    is_uniform = (isinstance(sampler, torch.utils.data.RandomSampler) and not sampler.replacement
                  and len(sampler) == len(loader.dataset))
    return not is_uniform or is_overridden(trainer, "training_step")


class TrainerLoss:
    """A `step` that calls the Trainer's `compute_loss`."""

    def __init__(self, trainer: Any) -> None:
        self._trainer = trainer

    def __call__(self, module: Any, batch: Mapping[str, Any]) -> Any:
        return self.of_batch(module, batch)

    def of_batch(self, module: Any, batch: Mapping[str, Any]) -> Any:
        trainer, device = self._trainer, next(module.parameters()).device
        counted = {}
        if trainer.compute_loss_func is not None:
            counted["num_items_in_batch"] = trainer.get_batch_samples(iter([batch]), 1, device)[1]
        with torch.autocast(device.type, torch.bfloat16, enabled=bool(trainer.args.bf16)):
            return trainer.compute_loss(module, dict(batch), **counted)

    def labels_by_row(self, batch: Mapping[str, Any]) -> torch.Tensor:
        labels, module = batch.get("labels"), self._trainer.model
        if labels is None:
            return torch.ones(examples_in(batch) or 0, dtype=torch.int64)
        is_causal = (labels.ndim == 2 and getattr(module, "can_generate", bool)()
                     and not module.config.is_encoder_decoder)
        counted = (labels[:, 1:] if is_causal else labels) != IGNORED
        counts: torch.Tensor = counted.reshape(len(labels), -1).sum(1)
        return counts

    def why_not_by_label(self, batch: Mapping[str, Any]) -> str | None:
        """Why a batch's loss is not known to be the mean over its labels."""
        trainer = self._trainer
        if is_overridden(trainer, "compute_loss") or trainer.compute_loss_func is not None:
            return "a loss of your own may mix the rows of a batch"
        if trainer.args.bf16:
            return "with bf16, a row's gradient is rounded differently in each batch"
        return None if "labels" in batch else "the batches have no labels"

    def rows_at_once(self, batch: Mapping[str, Any]) -> int:
        """At least the Trainer's batch, and more of short texts."""
        short = _TOKENS_AT_ONCE // batch["input_ids"].shape[-1] if "input_ids" in batch else 0
        return int(max(2, self._trainer.args.per_device_train_batch_size, short))
