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
from transformers import AutoConfig, AutoModelForCausalLM, AutoTokenizer
from transformers.utils import cached_file

from starling._members import configuration
from starling._torch.decoder_frame import IGNORED, Frame, Probe
from starling._torch.decoder_weights import StoredWeights

OTHER_FILES = ("generation_config.json", "tokenizer.json", "tokenizer_config.json", "vocab.json",
               "merges.txt", "tokenizer.model", "special_tokens_map.json", "chat_template.jinja")


class _Block(torch.nn.Module):
    def __init__(self, layer: torch.nn.Module, number: int, probe: Probe) -> None:
        super().__init__()
        self.layer, self._number, self._call_of = layer, number, probe.call_of

    def forward(self, hidden: torch.Tensor) -> Any:
        _, arguments, keywords = self._call_of(self._number, *hidden.shape[:2])
        outputs = self.layer(hidden, *arguments, **keywords)
        return outputs[0] if isinstance(outputs, (tuple, list)) else outputs


class _Embedding(torch.nn.Module):
    def __init__(self, frame: Frame) -> None:
        super().__init__()
        self.frame = frame

    def forward(self, tokens: torch.Tensor) -> Any:
        return self.frame.embed(tokens)


def _on_meta(_module: Any, _name: str, parameter: Any) -> Any:
    """Buffers and other tensors keep the values that the model computes for them."""
    return None if parameter.is_meta else torch.nn.Parameter(parameter.to("meta"),
                                                             parameter.requires_grad)


def _unsupported_setting(config: Any) -> str:
    settings = config.to_dict()
    if settings.get("quantization_config"):
        return "it is quantized"
    if settings.get("output_router_logits"):
        return ("with output_router_logits, its auxiliary loss needs the routers of all blocks at "
                "once; set that to false in config.json")
    if any(value for name, value in settings.items() if "layerdrop" in name):
        return "it skips blocks at random; set layerdrop to 0 in config.json"
    return ""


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
        most = getattr(self.config, "max_position_embeddings", None) or length
        if not 1 < length <= most:
            raise ValueError(f"length: {length} (accepted: 2 to {max(2, most)})")
        self.config.dtype = torch.float32
        with torch.nn.modules.module.register_module_parameter_registration_hook(_on_meta):
            factory: Any = AutoModelForCausalLM
            self._whole = factory.from_config(self.config)
            self._layers = self._name_of_layers()
            if lora is not None:
                self._add_adapters(lora)
        self.blocks = self._whole.get_submodule(self._layers)
        self._probe = self._checked_probe()
        self.shape = self._probe.call_of(0, 1, length).hidden.shape[1:]
        index = self._find("model.safetensors.index.json")
        self._shards = json.loads(index.read_text())["weight_map"] if index else {}
        self._stored = StoredWeights(name, self._whole, self._layers, self._shards, self._find)

    def block(self, number: int) -> torch.nn.Module:
        layer = copy.deepcopy(self.blocks[number])
        self._stored.load(layer, number)
        for one in list[Any](layer.modules()):
            if self._lora and hasattr(one, "reset_lora_parameters"):
                one.reset_lora_parameters("default", self._lora.init_lora_weights)
        return _Block(layer, number, self._probe)

    def ends(self) -> tuple[torch.nn.Module, torch.nn.Module]:
        frame = Frame(self._whole, self.blocks, self._probe.returned)
        self._stored.load(frame.model, None)
        return _Embedding(frame), frame

    def tokens_of(self, inputs: Any, targets: torch.Tensor) -> torch.Tensor:
        """Causal attention hides padding on the right, so no mask needs to travel."""
        tokens: torch.Tensor = inputs if torch.is_tensor(inputs) else inputs["input_ids"]
        pad, first = (getattr(self.config, f"{kind}_token_id", None) for kind in ("pad", "bos"))
        has_target = (targets != IGNORED).flip(1).cummax(1).values.flip(1)  # there or later
        if not torch.is_tensor(inputs) and "attention_mask" in inputs:
            is_misplaced = ((inputs["attention_mask"] == 0) & has_target).any()
        else:
            leading = tokens[:, :2 if pad == first else 1] == (-1 if pad is None else pad)
            is_misplaced = (leading.all(1) & (targets[:, 0] == IGNORED) & has_target[:, 0]).any()
        if is_misplaced:
            raise ValueError("data: an example has padding before a target, which the blocks would "
                             "attend to (accepted: padding on the right, with the target -100)")
        return tokens

    def tokenizer(self) -> Any:
        try:
            factory: Any = AutoTokenizer
            return factory.from_pretrained(self._name)
        except Exception as error:
            raise ValueError(f"split.prompt: {self._name} has no usable tokenizer") from error

    def saved_name(self, name: str) -> str:
        where, _, rest = name.partition(".")
        name = (f"{self._layers}.{rest.replace('.layer.', '.', 1)}" if where == "blocks"
                else rest.removeprefix("frame.model."))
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

    def _name_of_layers(self) -> str:
        lists = {name: sum(one.numel() for one in module.parameters())
                 for name, module in self._whole.named_modules()
                 if isinstance(module, torch.nn.ModuleList)}
        if not lists:
            raise self._rejection("it has no list of blocks")
        return str(max(lists, key=lists.__getitem__))

    def _checked_probe(self) -> Probe:
        constants = [name for name, one in self._whole.state_dict(keep_vars=True).items()
                     if not one.requires_grad and not self._lora]
        if why := _unsupported_setting(self.config) or (
                constants and f"its export would lack {constants[0]}; train LoRA adapters"):
            raise self._rejection(why)
        try:
            return Probe(self._whole, self.blocks)
        except ValueError as error:
            raise self._rejection(str(error)) from error

    def _rejection(self, why: str) -> ValueError:
        return ValueError(f"{self._name}, a {self.config.model_type}, cannot be split: {why}")

    def _find(self, file: str) -> Path | None:
        found = cached_file(self._name, file, _raise_exceptions_for_missing_entries=False)
        return Path(found) if found else None
