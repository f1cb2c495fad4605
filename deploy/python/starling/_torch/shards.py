"""Tensors that FSDP2 has divided among the ranks. Other tensors pass unchanged."""
from __future__ import annotations

import sys
from typing import Any, Mapping


def is_sharded(tensor: Any) -> bool:
    return hasattr(tensor, "device_mesh")


def whole(tensor: Any) -> Any:
    """All ranks must call it. NCCL cannot gather shards that are offloaded to the processor."""
    if not is_sharded(tensor):
        return tensor
    return tensor.detach().to(tensor.device_mesh.device_type).full_tensor()


def sharded_like(values: Any, like: Any) -> Any:
    """Returns this rank's part of `values`, which all ranks have."""
    if not is_sharded(like):
        return values
    return sys.modules["torch.distributed.tensor"].distribute_tensor(
        values.to(like.device), like.device_mesh, like.placements, src_data_rank=None)


def local_parts(tree: Any) -> Any:
    if type(tree) is dict:
        return {name: local_parts(one) for name, one in tree.items()}
    if type(tree) is list:
        return [local_parts(one) for one in tree]
    return tree.to_local() if is_sharded(tree) else tree


def shard_state(optimizer: Any) -> None:
    """Undoes `local_parts` in an optimizer's state."""
    state: Mapping[Any, dict[str, Any]] = optimizer.state
    for parameter, entries in state.items():
        for name, one in entries.items() if is_sharded(parameter) else ():
            if not is_sharded(one) and getattr(one, "shape", None) == parameter.to_local().shape:
                entries[name] = sys.modules["torch.distributed.tensor"].DTensor.from_local(
                    one, parameter.device_mesh, parameter.placements, shape=parameter.shape,
                    stride=parameter.stride())
