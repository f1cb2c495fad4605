"""Arrays with a dtype that NumPy may lack, and conversions from and to PyTorch."""
from __future__ import annotations

import importlib
from typing import Any, Mapping, NamedTuple

import numpy as np

from starling.client import Array

BFLOAT16 = "bfloat16"


class Tensor(NamedTuple):
    """An array and the name of its dtype. PyTorch's bfloat16 is held as float32."""

    array: Array
    dtype: str

    @property
    def is_float(self) -> bool:
        return self.dtype == BFLOAT16 or self.array.dtype.kind == "f"

    @property
    def is_integer(self) -> bool:
        """Booleans count as integers."""
        return self.array.dtype.kind in "iub"

    def copy(self) -> Tensor:
        return Tensor(np.array(self.array, order="C"), self.dtype)

    def with_values(self, values: Array) -> Tensor:
        """Returns a copy of `values`, rounded to this tensor's dtype."""
        if self.dtype == BFLOAT16:
            values = from_bfloat16_bits(to_bfloat16_bits(values))
        elif self.is_integer and values.dtype.kind not in "iub":
            values = np.rint(values)
        with np.errstate(over="ignore"):
            return Tensor(np.array(values, dtype=self.array.dtype, order="C"), self.dtype)


def to_tensor(value: Any) -> Tensor:
    """Wraps an array, a PyTorch tensor or a list. The result may share memory with `value`."""
    if isinstance(value, Tensor):
        return value
    if hasattr(value, "detach"):
        value = value.detach().cpu()
        if str(value.dtype) == "torch.bfloat16":
            return Tensor(value.float().numpy(), BFLOAT16)
    array = np.asarray(value.numpy() if hasattr(value, "numpy") else value)
    return Tensor(array, array.dtype.name)


def to_bfloat16_bits(values: Array) -> Array:
    """Rounds to the nearest bfloat16, ties to even, and returns its 16 bits."""
    floats = np.array(values, dtype=np.float32).reshape(-1)
    bits = floats.view(np.uint32)
    rounded = (bits + (0x7FFF + ((bits >> 16) & 1))) >> 16
    return np.where(np.isnan(floats), 0x7FC0, rounded).astype("<u2").reshape(np.shape(values))


def from_bfloat16_bits(bits: Array) -> Array:
    widened: Array = bits.reshape(-1).astype(np.uint32) << 16
    return widened.view(np.float32).reshape(bits.shape)


def to_torch(tensor: Tensor) -> Any:
    """Returns a copy as a PyTorch tensor."""
    torch = importlib.import_module("torch")
    if tensor.dtype == BFLOAT16:
        return torch.from_numpy(np.array(tensor.array, dtype=np.float32)).bfloat16()
    return torch.from_numpy(tensor.copy().array)


def to_state_dict(tensors: Mapping[str, Tensor]) -> dict[str, Any]:
    """Returns copies as PyTorch tensors, or as arrays where PyTorch is not installed."""
    try:
        importlib.import_module("torch")
    except ModuleNotFoundError:
        return {name: tensor.copy().array for name, tensor in tensors.items()}
    return {name: to_torch(tensor) for name, tensor in tensors.items()}
