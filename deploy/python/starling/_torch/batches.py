"""From a loader to the arguments of a module's `forward`."""
from __future__ import annotations

import copy
import inspect
from typing import Any, Iterable, Iterator, Mapping, NamedTuple

import numpy as np
import torch

TARGET_KEYS = ("labels", "label", "targets", "target", "y", "label_ids", "class")
INPUT_KEYS = ("input", "inputs", "x", "image", "images", "img", "pixel_values", "features",
              "data", "input_ids")
USE_STEP = "pass step=lambda module, batch: ... to Member, and return the loss from it"


class Call(NamedTuple):
    """A batch, taken apart. `targets_as` names the argument that takes the targets, if any."""

    args: tuple[Any, ...]
    kwargs: dict[str, Any]
    targets: Any
    targets_as: str | None


def require_reusable(loader: Any, name: str) -> None:
    if isinstance(loader, Iterator):
        raise TypeError(f"{name} is an iterator, which is empty after the first round: pass a "
                        "DataLoader, a list, or a function that returns a new iterator")
    if isinstance(loader, torch.utils.data.TensorDataset) or isinstance(
            loader, (torch.Tensor, np.ndarray, Mapping, str)):
        raise TypeError(f"{name}: expected a loader of batches, found {type(loader).__name__}; "
                        "wrap the data in a torch.utils.data.DataLoader")
    if not (callable(loader) or isinstance(loader, Iterable) or hasattr(loader, "__getitem__")):
        raise TypeError(f"{name}: expected a loader of batches, found {type(loader).__name__}")


def moved(batch: Any, device: torch.device) -> Any:
    """Returns the batch with its tensors and numeric arrays on `device`."""
    if isinstance(batch, np.ndarray) and batch.dtype.kind in "fiub":
        return torch.tensor(np.array(batch), device=device)
    if hasattr(batch, "to"):
        return batch.to(device)
    if isinstance(batch, Mapping):
        return {key: moved(value, device) for key, value in batch.items()}
    if isinstance(batch, (tuple, list)):
        parts = [moved(value, device) for value in batch]
        return type(batch)(*parts) if hasattr(batch, "_fields") else type(batch)(parts)
    return batch


def examples_in(batch: Any) -> int | None:
    """Returns the length of the first tensor in a batch."""
    if isinstance(batch, torch.Tensor):
        return len(batch) if batch.ndim else None
    parts = batch.values() if isinstance(batch, Mapping) else batch
    if isinstance(batch, (Mapping, tuple, list)):
        return next((count for count in map(examples_in, parts) if count is not None), None)
    return None


class Counted(NamedTuple):
    """A batch, and the number of rows that it was made of."""

    batch: Any
    rows: int | None


class _CountingCollate(NamedTuple):
    collate: Any

    def __call__(self, rows: list[Any]) -> Counted:
        return Counted(self.collate(rows), len(rows))


def counting(loader: Any) -> Any:
    """Only the default `collate_fn` is known to put the rows on the first axis of a tensor."""
    data = torch.utils.data
    if callable(loader) and not hasattr(loader, "__iter__"):
        return lambda: counting(loader())
    if (type(loader) is not data.DataLoader or loader.batch_sampler is None
            or loader.collate_fn is data.default_collate):
        return loader
    if "_counting_copy" not in vars(loader):  # one copy, so that persistent workers stay
        counted = copy.copy(loader)
        vars(counted).update(collate_fn=_CountingCollate(loader.collate_fn), _iterator=None)
        vars(loader)["_counting_copy"] = counted
    return vars(loader)["_counting_copy"]


def with_rows(batch: Any) -> Counted:
    return batch if isinstance(batch, Counted) else Counted(batch, None)


class Splitter:
    """Takes batches apart according to the signature of a module's `forward`."""

    def __init__(self, module: torch.nn.Module) -> None:
        inner: Any = getattr(module, "_orig_mod", module)  # of torch.compile
        if isinstance(inner, (torch.nn.DataParallel, torch.nn.parallel.DistributedDataParallel)):
            inner = inner.module
        try:
            parameters = list(inspect.signature(inner.forward).parameters.values())
        except (TypeError, ValueError):
            parameters = []
        named = [one for one in parameters
                 if one.kind in (one.POSITIONAL_OR_KEYWORD, one.KEYWORD_ONLY)]
        self._names = [one.name for one in named]
        self._required = [one.name for one in named if one.default is one.empty]
        self._takes_any = any(one.kind is one.VAR_KEYWORD for one in parameters)
        self._decodes_targets = getattr(getattr(inner, "config", None), "is_encoder_decoder", False)

    def needs(self, name: str) -> bool:
        """Whether `forward` cannot do without the targets, even if it computes no loss."""
        return name in self._required or bool(self._decodes_targets)

    def split(self, batch: Any) -> Call:
        if isinstance(batch, Mapping):
            key = next((key for key in TARGET_KEYS if key in batch), None)
            args, kwargs = self._from_mapping({k: v for k, v in batch.items() if k != key})
            return Call(args, kwargs, batch[key] if key else None, self._targets_as(key, kwargs))
        if not isinstance(batch, (tuple, list)):
            return Call((batch,), {}, None, None)
        if len(batch) < 2:
            return Call(tuple(batch), {}, None, None)
        args, kwargs = tuple(batch[:-1]), {}
        inputs_needed = len(set(self._required) - set(TARGET_KEYS))
        if len(args) == 1 and isinstance(args[0], Mapping):
            args, kwargs = self._from_mapping(args[0])
        elif len(args) == 1 and isinstance(args[0], (tuple, list)) and inputs_needed > 1:
            args = tuple(args[0])
        elif self._names and len(args) > len(self._names):
            raise ValueError(f"a batch has {len(args)} inputs before its targets, but forward "
                             f"takes {len(self._names)}: {USE_STEP}")
        free = self._names[len(args):]
        return Call(args, kwargs, batch[-1],
                    next((name for name in ("labels", "targets") if name in free), None))

    def _from_mapping(self, inputs: Mapping[str, Any]) -> tuple[tuple[Any, ...], dict[str, Any]]:
        tensors = {key: one for key, one in inputs.items() if isinstance(one, torch.Tensor)}
        named = {key: one for key, one in inputs.items() if key in self._names}
        absent = [name for name in self._required if name not in inputs and name not in TARGET_KEYS]
        if not absent and (named or self._takes_any):
            return (), {**(tensors if self._takes_any else {}), **named}
        if len(absent) <= 1:
            if absent and absent[0] in ("batch", "sample"):
                return (inputs,), {}
            others = [key for key in tensors if key not in named]
            usual = others if len(others) == 1 else [key for key in others if key in INPUT_KEYS]
            if len(usual) == 1:
                first = {absent[0]: inputs[usual[0]]} if absent and named else {}
                return (() if first else (inputs[usual[0]],)), {**first, **named}
        raise ValueError(f"it is not clear how a batch with the inputs {list(inputs)} goes into "
                         f"forward({', '.join(self._names)}): {USE_STEP}")

    def _targets_as(self, key: str | None, kwargs: Mapping[str, Any]) -> str | None:
        if key is None or key in self._names:
            return key
        if "labels" in self._names or (self._takes_any and key == "labels" and kwargs):
            return "labels"
        return None
