"""Builds single blocks of a Hugging Face decoder, and reads only their tensors."""
from __future__ import annotations

import copy
import hashlib
import importlib
import json
import tempfile
from pathlib import Path
from typing import Any

import torch
from safetensors import safe_open
from transformers import AutoConfig, AutoModelForCausalLM
from transformers.utils import cached_file

from starling._members import configuration

#: Their own `forward` does nothing between the embedding, the blocks and the output layer.
ARCHITECTURES = ("gpt2", "llama", "mistral", "qwen2", "qwen3")
OTHER_FILES = ("generation_config.json", "tokenizer.json", "tokenizer_config.json", "vocab.json",
               "merges.txt", "tokenizer.model", "special_tokens_map.json", "chat_template.jinja")


class _Block(torch.nn.Module):
    def __init__(self, layer: torch.nn.Module, arguments: dict[str, Any]) -> None:
        super().__init__()
        self.layer, self._arguments = layer, arguments

    def forward(self, hidden: torch.Tensor) -> Any:
        outputs = self.layer(hidden, **self._arguments)  # without a mask, SDPA is causal
        return outputs[0] if isinstance(outputs, tuple) else outputs


class _Embedding(torch.nn.ModuleDict):
    def forward(self, tokens: torch.Tensor) -> Any:
        if "embed_tokens" in self:
            return self["embed_tokens"](tokens)
        return self["drop"](self["wte"](tokens) + self["wpe"](torch.arange(tokens.shape[1])))


class _Output(torch.nn.ModuleDict):
    def forward(self, hidden: torch.Tensor) -> Any:
        norm, head = self.values()
        return head(norm(hidden))


def _hash_of_weights(path: Path) -> str:
    """Leaves out the header, whose metadata depend on who has written the file."""
    digest = hashlib.sha256()
    with path.open("rb") as file:
        file.seek(int.from_bytes(file.read(8), "little"), 1)
        while piece := file.read(1 << 20):
            digest.update(piece)
    return digest.hexdigest()


class DecoderParts:
    def __init__(self, name: str, length: int, lora: Any) -> None:
        self._name, self._lora = name, None
        self.config: Any = AutoConfig.from_pretrained(name)
        kind = self.config.model_type
        if kind not in ARCHITECTURES or getattr(self.config, "quantization_config", None):
            raise ValueError(f"{name} is a {kind} (accepted: {', '.join(ARCHITECTURES)}, not "
                             "quantized); describe its blocks with starling.split.Model")
        most = min(self.config.max_position_embeddings,
                   getattr(self.config, "sliding_window", None) or length)
        if not 1 < length <= most:
            raise ValueError(f"length: {length} (accepted: 2 to {max(2, most)})")
        self.config.dtype = torch.float32
        with torch.device("meta"):
            factory: Any = AutoModelForCausalLM
            self._whole = factory.from_config(self.config, attn_implementation="sdpa")
            self._prefix = self._whole.base_model_prefix
            self._layers = f"{self._prefix}.{'h' if kind == 'gpt2' else 'layers'}"
            if lora is not None:
                self._add_adapters(lora)
        self._arguments: dict[str, Any] = {}
        if kind != "gpt2":
            rotary = type(self._whole.base_model.rotary_emb)(self.config)
            self._arguments["position_embeddings"] = rotary(torch.zeros(1),
                                                            torch.arange(length)[None])
        index = self._find("model.safetensors.index.json")
        self._shards = json.loads(index.read_text())["weight_map"] if index else {}

    def block(self, number: int) -> torch.nn.Module:
        layer = self._whole.get_submodule(f"{self._layers}.{number}")
        block = _Block(copy.deepcopy(layer), self._arguments)
        self._load(block, f"blocks.{number}")
        for one in list[Any](block.modules()):
            if self._lora and hasattr(one, "reset_lora_parameters"):
                one.reset_lora_parameters("default", self._lora.init_lora_weights)
        return block

    def ends(self) -> tuple[torch.nn.Module, torch.nn.Module]:
        inner = dict(self._whole.base_model.named_children())
        first = {name: inner[name] for name in ("embed_tokens", "wte", "wpe", "drop")
                 if name in inner}
        last = {name: inner[name] for name in ("norm", "ln_f") if name in inner}
        both = copy.deepcopy(torch.nn.ModuleDict({
            "first": _Embedding(first), "last": _Output({**last, "lm_head": self._whole.lm_head})}))
        self._load(both, "")
        return both["first"], both["last"]

    def saved_name(self, name: str) -> str:
        name = self._name_in_model(name)
        return "base_model.model." + name.replace(".default.", ".") if self._lora else name

    def files(self) -> dict[str, bytes]:
        with tempfile.TemporaryDirectory() as folder:
            (self._lora or self.config).save_pretrained(folder)
            paths = [*Path(folder).iterdir(), *map(self._find, () if self._lora else OTHER_FILES)]
            return {path.name: path.read_bytes() for path in paths if path}

    def fingerprints(self) -> dict[str, str]:
        """Of the configuration, and of those files of weights that this machine has."""
        found = configuration.fingerprints(configuration.configuration_of(self._whole))
        for file in sorted(set(self._shards.values())) or ["model.safetensors"]:
            path = cached_file(self._name, file, local_files_only=True,
                               _raise_exceptions_for_missing_entries=False,
                               _raise_exceptions_for_connection_errors=False)
            if path:
                found[f"the weights in {file}"] = _hash_of_weights(Path(path))
        return found

    def _add_adapters(self, lora: Any) -> None:
        peft = importlib.import_module("peft")
        accepted = "lora: only a LoraConfig with plain adapters on the blocks' linear layers works"
        if not isinstance(lora, peft.LoraConfig) or lora.layer_replication or (
                lora.init_lora_weights not in (True, "gaussian") or lora.use_dora):
            raise ValueError(accepted)
        self._lora = peft.get_peft_model(self._whole, copy.deepcopy(lora)).peft_config["default"]
        for name, one in self._whole.named_parameters():
            if one.requires_grad and not (name.startswith(self._layers) and ".lora_" in name):
                raise ValueError(f"{accepted}, and this one trains {name}")

    def _name_in_model(self, name: str) -> str:
        where, _, rest = name.partition(".")
        if where == "blocks":
            return f"{self._layers}.{rest.replace('.layer.', '.', 1)}"
        return rest if rest.startswith("lm_head.") else f"{self._prefix}.{rest}"

    def _find(self, file: str) -> Path | None:
        found = cached_file(self._name, file, _raise_exceptions_for_missing_entries=False)
        return Path(found) if found else None

    def _load(self, module: torch.nn.Module, prefix: str) -> None:
        paths: dict[str, Path | None] = {}
        for own, parameter in module.named_parameters(prefix):
            name = self._name_in_model(own).replace(".base_layer.", ".")
            values = torch.empty(parameter.shape)
            if ".lora_" not in name:
                names = (name, name.removeprefix(self._prefix + "."))
                file = self._shards.get(names[0], self._shards.get(names[1], "model.safetensors"))
                paths[file] = paths.get(file) or self._find(file)
                self._read(paths[file], names, values)
            swap: Any = torch.utils.swap_tensors
            swap(parameter, torch.nn.Parameter(values, parameter.requires_grad))

    def _read(self, path: Path | None, names: tuple[str, str], into: torch.Tensor) -> None:
        if path is not None:
            with safe_open(path, "pt") as file:
                for name in set(names) & set(file.keys()):
                    if (stored := file.get_tensor(name)).shape == into.shape:
                        into.copy_(stored)
                        return
        raise ValueError(f"{self._name}: its safetensors lack {names[0]} of the shape "
                         f"{tuple(into.shape)}")
