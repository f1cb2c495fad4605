"""Reads the tensors of one block of a Hugging Face decoder, or those outside its blocks."""
from __future__ import annotations

import contextlib
import copy
import re
from pathlib import Path
from typing import Any, Callable, Iterator, Mapping

import torch
from safetensors import safe_open
from transformers.utils import logging


@contextlib.contextmanager
def _quietly() -> Iterator[None]:
    library: Any = logging
    level, has_bar = library.get_verbosity(), library.is_progress_bar_enabled()
    library.set_verbosity_error()
    library.disable_progress_bar()
    try:
        yield
    finally:
        library.set_verbosity(level)
        if has_bar:
            library.enable_progress_bar()


class StoredWeights:
    def __init__(self, name: str, whole: Any, layers: str, shards: Mapping[str, str],
                 find: Callable[[str], Path | None]) -> None:
        self._name, self._whole, self._layers = name, whole, layers
        self._shards, self._find = shards, find
        self._block_number = re.compile(rf"(?:^|\.){re.escape(layers.rpartition('.')[2])}\.(\d+)\.")

    def load(self, module: torch.nn.Module, block: int | None) -> None:
        """Gives its parameters memory and values. Adapters get only memory."""
        prefix = "" if block is None else f"{self._layers}.{block}."
        names: dict[torch.Tensor, list[str]] = {}
        for name, one in module.state_dict(prefix=prefix, keep_vars=True).items():
            names.setdefault(one, []).append(name.replace(".base_layer.", "."))
        wanted = {one: tied for one, tied in names.items() if ".lora_" not in tied[0]}
        stored = self._read(block)
        if any(self._value(stored, one, tied) is None for one, tied in wanted.items()):
            stored = self._converted(stored, block)
        for one, tied in names.items():
            values = torch.empty(one.shape, dtype=one.dtype)
            if one in wanted:
                if (found := self._value(stored, one, tied)) is None:
                    raise ValueError(f"{self._name}: its safetensors lack {tied[0]} of the shape "
                                     f"{tuple(one.shape)}")
                values.copy_(found)
            swap: Any = torch.utils.swap_tensors
            swap(one, torch.nn.Parameter(values, one.requires_grad)
                 if isinstance(one, torch.nn.Parameter) else values)

    def _value(self, stored: Mapping[str, torch.Tensor], own: torch.Tensor, names: list[str]
               ) -> torch.Tensor | None:
        short = [name.removeprefix(self._whole.base_model_prefix + ".") for name in names]
        return next((stored[name] for name in names + short
                     if name in stored and stored[name].shape == own.shape), None)

    def _read(self, block: int | None) -> dict[str, torch.Tensor]:
        """The tensors are mapped, and take no memory before they are used."""
        def is_wanted(name: str) -> bool:
            found = self._block_number.search(name)
            return (int(found[1]) if found else None) == block

        files = {file for name, file in self._shards.items() if is_wanted(name)}
        stored = {}
        for path in filter(None, map(self._find, sorted(files) or ["model.safetensors"])):
            with safe_open(path, "pt") as file:
                stored.update({name: file.get_tensor(name) for name in file.keys()
                               if is_wanted(name)})
        return stored

    def _converted(self, stored: dict[str, torch.Tensor], block: int | None
                   ) -> dict[str, torch.Tensor]:
        """Transformers renames and joins the tensors of some models as it loads them."""
        kind, config, layers = type(self._whole), copy.deepcopy(self._whole.config), self._layers
        if block is not None:  # it would allocate the embedding
            config.vocab_size, config.pad_token_id = 1, None

        def without_other_blocks(model: Any, *arguments: Any, **keywords: Any) -> None:
            kind.__init__(model, *arguments, **keywords)
            blocks = model.get_submodule(layers)
            for number in set(range(len(blocks))) - {block}:
                blocks[number] = torch.nn.Identity()

        part: Any = type(kind.__name__, (kind,), {"__init__": without_other_blocks,
                                                  "__module__": kind.__module__})
        with _quietly(), torch.random.fork_rng([]):
            model, report = part.from_pretrained(
                None, config=config, state_dict=stored, dtype=torch.float32,
                output_loading_info=True, ignore_mismatched_sizes=True)
        unread = {*report["missing_keys"],
                  *(one if isinstance(one, str) else one[0] for one in report["mismatched_keys"])}
        return {name: one for name, one in model.state_dict().items() if name not in unread}
