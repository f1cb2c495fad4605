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
from starling._script import link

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
            cross-entropy over the last dimension, which also gives an accuracy.
    """

    def __init__(self, blocks: int, block: Callable[[int], Any],
                 ends: Callable[[], tuple[Any, Any]], shape: Sequence[int],
                 loss: Callable[[Any, Any], Any] | None = None) -> None:
        self.blocks = whole_number("blocks", blocks, 1, 4096)
        self.shape = tuple(whole_number("shape", size, 1, 1 << 24) for size in shape)
        self.block, self.ends, self.loss = block, ends, loss

    def _saved_name(self, name: str) -> str:
        return name

    def _files(self) -> dict[str, bytes]:
        return {}

    def _fingerprints(self) -> dict[str, str]:
        return {}


class Decoder(Model):
    """A language model of Hugging Face: GPT-2, Llama, Mistral, Qwen2 or Qwen3, in float32.

    An example is a pair: `length` tokens, and the token that follows each. Pad on the right, with
    the target -100. `starling export --format transformers` joins the result.

    Args:
        name: A folder with safetensors, or a name on the Hugging Face Hub.
        length: The tokens of one example.
        lora: A `peft.LoraConfig`. Only its adapters are then trained and saved.

    Raises:
        ValueError: The architecture or the kind of adapter is not supported.
    """

    def __init__(self, name: str | os.PathLike[str], length: int, lora: Any = None) -> None:
        module = importlib.import_module("starling._torch.decoder_parts")
        self._parts = module.DecoderParts(os.fspath(name), length, lora)
        config = self._parts.config
        super().__init__(config.num_hidden_layers, self._parts.block, self._parts.ends,
                         (length, config.hidden_size))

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
    `clip`. A step's loss is the mean of its micro-batches' losses, weighted by their examples.

    Args:
        model: What to train.
        optimizer: Makes an optimizer for a list of parameters. Each block gets its own.
        data: Returns the training and the held-out examples; the latter may be None. Each is a
            sequence of (inputs, targets), such as a `TensorDataset`. Only stage 0 calls it.
            Pipelines with the same `data_path` divide the training examples.
        scheduler: Makes a learning rate scheduler for an optimizer. It advances with each step.

    Raises:
        RuntimeError: No swarm with `split.parts` has started the script.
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
    stage.Stage(place, model, optimizer, scheduler, data).serve()
