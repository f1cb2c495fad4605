"""Assigns devices to clients and to worker processes."""
from __future__ import annotations

import os
import re
from typing import Any, Sequence


def read_devices(devices: Any) -> list[str]:
    """Takes a list of PyTorch's devices or their names, or names with commas between them."""
    if devices is None:
        return []
    listed = devices if isinstance(devices, (list, tuple)) else str(devices).split(",")
    names = [str(one).strip() for one in listed]
    if not names or not all(re.fullmatch(r"(cpu|cuda|mps|xpu)(:\d+)?", one) for one in names):
        raise ValueError(f"devices: found {devices!r:.60} (accepted: cpu, cuda, mps or xpu, each "
                         'with an optional number, as in "cuda:0,cuda:1")')
    return names


def device_for(devices: Sequence[str], index: int) -> dict[str, str]:
    """Returns the entry of a config. Devices are assigned in turn."""
    return {"device": devices[index % len(devices)]} if devices else {}


def for_worker(devices: Sequence[str], index: int) -> tuple[list[str], dict[str, str]]:
    """Returns a worker's devices and environment. It sees only its own GPU, as "cuda:0"."""
    if not devices:
        return [], {}
    device = devices[index % len(devices)]
    kind, _, number = device.partition(":")
    if kind != "cuda":
        return [device], {"CUDA_VISIBLE_DEVICES": ""}
    gpu = number or "0"
    if (visible := os.environ.get("CUDA_VISIBLE_DEVICES")) is not None:
        if not visible or int(gpu) > visible.count(","):
            raise ValueError(f"devices: there is no {device} with CUDA_VISIBLE_DEVICES={visible}")
        gpu = visible.split(",")[int(gpu)]
    return ["cuda:0"], {"CUDA_VISIBLE_DEVICES": gpu}
