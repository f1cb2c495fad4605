"""Trains a PyTorch model that is split over several nodes. Each loads only its own blocks.

>>> model = starling.split.Decoder("HuggingFaceTB/SmolLM2-360M", length=128)  # doctest: +SKIP
>>> starling.split.train(model, torch.optim.AdamW, load_examples)             # doctest: +SKIP

With `split.parts` in the swarm file, `starling run --script` starts the script for each stage.
"""
from __future__ import annotations

import importlib
import os
from typing import Any, Callable, Sequence

from starling._members.keywords import whole_number
from starling._script import link, versions

__all__ = ["Decoder", "Model", "train"]


class Model:
    """A model that can be cut between its blocks.

    PyTorch's generator is seeded for each block, so the cut changes neither initial values nor
    dropout. The result holds the parameters that require a gradient, as "first.NAME",
    "blocks.NUMBER.NAME" and "last.NAME".

    Args:
        blocks: The number of blocks.
        block: Makes the block of this number, from 0: a module from one float32 tensor to one of
            the same shape. The blocks should be equally large, and cannot share parameters.
        ends: Makes the modules before and after the blocks, which may share parameters.
        shape: That of one example between two blocks.
        loss: Returns the mean loss of the last module's outputs and the targets. Default:
            cross-entropy over the last dimension, which also gives an accuracy. Whole numbers
            as targets count one by one, apart from -100; other targets count by their examples.
    """

    def __init__(self, blocks: int, block: Callable[[int], Any],
                 ends: Callable[[], tuple[Any, Any]], shape: Sequence[int],
                 loss: Callable[[Any, Any], Any] | None = None) -> None:
        self.blocks = whole_number("blocks", blocks, 1, 4096)
        self.shape = tuple(whole_number("shape", size, 1, 1 << 24) for size in shape)
        self.block, self.ends, self.loss = block, ends, loss

    def _inputs(self, inputs: Any, targets: Any) -> Any:
        return inputs

    def _loss_and_logits(self, last: Any, hidden: Any, targets: Any) -> tuple[Any, Any]:
        """The logits are None if the outputs are something else."""
        outputs = last(hidden)
        if self.loss:
            return self.loss(outputs, targets), None
        functional = importlib.import_module("torch.nn.functional")
        return functional.cross_entropy(outputs.flatten(0, -2), targets.flatten(),
                                        reduction="sum") / int((targets != -100).sum()), outputs

    def _text(self, prompt: str) -> Any:
        raise ValueError("split.prompt: only a starling.split.Decoder has a tokenizer")

    def _saved_name(self, name: str) -> str:
        return name

    def _files(self) -> dict[str, bytes]:
        return {}

    def _fingerprints(self) -> dict[str, str]:
        return {}


class Decoder(Model):
    """A causal language model of Hugging Face, in float32, with its own forward pass and loss.

    An example is a pair: `length` tokens, and the token that follows each. Pad on the right, with
    the target -100. The tokens may come in a dict, as "input_ids" beside an "attention_mask".
    `starling export --format transformers` joins the result.

    Args:
        name: A folder with safetensors, or a name on the Hugging Face Hub.
        length: The tokens of one example.
        lora: A `peft.LoraConfig`. Only its adapters are then trained and saved.

    Raises:
        ValueError: More than one tensor passes between its blocks, as with an auxiliary loss; or
            the kind of adapter is not supported.
    """

    def __init__(self, name: str | os.PathLike[str], length: int, lora: Any = None) -> None:
        module = importlib.import_module("starling._torch.decoder_parts")
        versions.require_supported("transformers", "peft")
        self._parts = module.DecoderParts(os.fspath(name), length, lora)
        super().__init__(len(self._parts.blocks), self._parts.block, self._parts.ends,
                         self._parts.shape)

    def _inputs(self, inputs: Any, targets: Any) -> Any:
        return self._parts.tokens_of(inputs, targets)

    def _loss_and_logits(self, last: Any, hidden: Any, targets: Any) -> tuple[Any, Any]:
        if self.loss:
            return super()._loss_and_logits(last, hidden, targets)
        return tuple(last.loss_and_logits(hidden, targets))

    def _text(self, prompt: str) -> Any:
        return importlib.import_module("starling._torch.growing_text").GrowingText(
            self._parts.tokenizer(), prompt, self.shape[0],
            getattr(self._parts.config, "eos_token_id", None))

    def _saved_name(self, name: str) -> str:
        return str(self._parts.saved_name(name))

    def _files(self) -> dict[str, bytes]:
        return dict(self._parts.files())

    def _fingerprints(self) -> dict[str, str]:
        return dict(self._parts.fingerprints())


def train(model: Model, optimizer: Callable[[list[Any]], Any],
          data: Callable[[], tuple[Any, Any]], *, scheduler: Callable[[Any], Any] | None = None
          ) -> None:
    """Works as this node's stage until the run ends.

    The swarm file sets `strategy.batch`, `micro_batches`, `local_steps` or `local_epochs`, and
    `clip`. A step's loss is the mean over all of its targets.

    Args:
        model: What to train.
        optimizer: Makes an optimizer for a list of parameters. Each block gets its own.
        data: Returns the training and the held-out examples; the latter may be None. Each is a
            sequence of (inputs, targets), such as a `TensorDataset`. Only stage 0 calls it.
            Pipelines with the same `data_path` divide the training examples.
        scheduler: Makes a learning rate scheduler for an optimizer. It advances with each step.

    Raises:
        RuntimeError: No swarm with `split.parts` has started the script, or PyTorch is before 2.0.
        TypeError: An argument is not of its kind.
    """
    if not isinstance(model, Model):
        raise TypeError(f"model: expected a starling.split.Model, found {type(model).__name__}")
    for name, value in (("optimizer", optimizer), ("data", data)):
        if not callable(value):
            raise TypeError(f"{name}: expected a function that makes it, found "
                            f"{type(value).__name__}")
    place = link.place()
    if place is None or place.get("parts", 1) < 2:
        raise RuntimeError("starling.split.train needs a swarm file with split.parts of 2 or more: "
                           "starling run SWARM.yaml --script SCRIPT.py")
    stage = importlib.import_module("starling._script.stage")
    # Before 2.0, PyTorch reads an optimizer's state only in the way that can run a file's code.
    versions.require("torch", "2.0", "a split model")
    stage.Stage(place, model, optimizer, scheduler, data).serve()
