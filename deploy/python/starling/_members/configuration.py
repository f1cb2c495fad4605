"""The settings that give a model's parameters their meaning, such as the names of its labels."""
from __future__ import annotations

import json
import re
from typing import Any, Mapping

# They belong to a machine or to a way of training, or the library sets them as it goes.
_INCIDENTAL = re.compile(r"^_|dropout|pdrop|layerdrop|dtype|^output_(attentions|hidden_states)$"
                         r"|^(transformers_version|use_cache|architectures|problem_type|return_dict"
                         r"|gradient_checkpointing|initializer_range|quantization_config|auto_map"
                         r"|name_or_path|attn_implementation)$")
_ADAPTER_KEYS = ("lora_alpha", "use_rslora")
# These keep a host's fingerprints within what the others read.
_SETTINGS_MAX, _NAME_MAX = 200, 48


def configuration_of(module: Any) -> dict[str, str]:
    """Returns those of a model of Hugging Face in JSON, by name; of any other model, none."""
    found = of_config(getattr(module, "config", None))
    adapters = getattr(module, "peft_config", None)
    for adapter in adapters.values() if isinstance(adapters, Mapping) else ():
        found.update({key: _text(getattr(adapter, key)) for key in _ADAPTER_KEYS
                      if hasattr(adapter, key)})
    return found


def of_config(config: Any) -> dict[str, str]:
    if not hasattr(config, "to_json_string") or not hasattr(config, "to_dict"):
        return {}
    return dict(sorted(_flattened(config.to_dict(), "").items())[:_SETTINGS_MAX])


def difference(own: Mapping[str, str], other: Mapping[str, str]) -> str:
    """Describes the first setting that both have with different values; empty if there is none."""
    names = [name for name in own if other.get(name, own[name]) != own[name]]
    if not names:
        return ""
    more = f", and {len(names) - 1} more settings" if len(names) > 1 else ""
    return f"{names[0]}: {other[names[0]][:200]} instead of {own[names[0]][:200]}{more}"


def fingerprints(configuration: Mapping[str, str]) -> dict[str, str]:
    """As the runtime compares them with other hosts and with a checkpoint."""
    return {f"the model's {name}": value for name, value in configuration.items()}


def _flattened(settings: Mapping[str, Any], prefix: str) -> dict[str, str]:
    found: dict[str, str] = {}
    for key, value in settings.items():
        name = f"{prefix}{key}"
        if value is None or _INCIDENTAL.search(str(key)) or len(name) > _NAME_MAX \
                or not re.fullmatch(r"[\w.]+", name, re.ASCII):
            continue
        if isinstance(value, Mapping) and name.endswith("_config"):
            found.update(_flattened(value, name + "."))
        else:
            found[name] = _text(value)
    return found


def _text(value: Any) -> str:
    """A loaded configuration has texts as keys, and 16.0 where a written one has 16."""
    plain = json.loads(json.dumps(value, default=lambda one: type(one).__name__), parse_int=str,
                       parse_float=lambda number: number.removesuffix(".0"))
    return plain if isinstance(plain, str) else json.dumps(plain, sort_keys=True)
