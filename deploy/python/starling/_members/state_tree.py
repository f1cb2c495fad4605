"""Stores the state of an optimizer or a scheduler as JSON and tensors, without pickle."""
from __future__ import annotations

import collections
import json
from typing import Any, Mapping

import numpy as np

from starling._members import tensor_format
from starling._members.tensors import Tensor, to_tensor, to_torch


def encode(tree: Any) -> bytes:
    """Functions in a dict are left out: the object that is restored has its own."""
    tensors: dict[str, Tensor] = {}
    text = json.dumps(_to_json(tree, tensors, "state"))
    return tensor_format.encode(tensors, {"tree": text})


def decode(data: bytes) -> Any:
    """Any bytes give a tree or a ValueError."""
    tensors, metadata = tensor_format.decode(data)
    try:
        return _from_json(tensor_format.parse_json(metadata["tree"], "the state"), tensors)
    except (KeyError, TypeError, RecursionError) as error:
        raise ValueError(f"it is not the state of a Member: {error!r:.100}") from None


def _to_json(value: Any, tensors: dict[str, Tensor], path: str) -> Any:
    if isinstance(value, np.generic):
        value = value.item()
    if value is None or isinstance(value, (int, float, str)):
        return value
    if isinstance(value, Mapping):
        return ["counter" if isinstance(value, collections.Counter) else "dict",
                [[_to_json(key, tensors, path), _to_json(one, tensors, f"{path}.{key}")]
                 for key, one in value.items() if not callable(one)]]
    if isinstance(value, (list, tuple)):
        return ["list" if isinstance(value, list) else "tuple",
                [_to_json(one, tensors, path) for one in value]]
    if isinstance(value, np.ndarray) or hasattr(value, "to_dense"):
        is_sparse = getattr(value, "is_sparse", False)
        tensor = to_tensor(getattr(value, "to_dense")() if is_sparse else value)
        if tensor.dtype in tensor_format.CODES:
            name = str(len(tensors))
            tensors[name] = tensor
            return ["array" if isinstance(value, np.ndarray) else "tensor", name]
    raise TypeError(f"a checkpoint cannot hold {path}, a {type(value).__name__} (accepted: "
                    "tensors, numbers, texts, and lists and dicts of them)")


def _from_json(node: Any, tensors: dict[str, Tensor]) -> Any:
    if not isinstance(node, list):
        return node
    kind, content = node
    if kind == "tensor":
        return to_torch(tensors.pop(content))  # once each, which limits the memory
    if kind == "array":
        return tensors.pop(content).copy().array
    if kind in ("dict", "counter"):
        items = {_from_json(key, tensors): _from_json(one, tensors) for key, one in content}
        return collections.Counter(items) if kind == "counter" else items
    return {"list": list, "tuple": tuple}[kind](_from_json(one, tensors) for one in content)
