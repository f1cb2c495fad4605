"""One block of a split model, or its two ends, with an optimizer of its own."""
from __future__ import annotations

import functools
import io
import time
from typing import Any, Callable

import torch

from starling._members.tensor_file import hash_of_tensors
from starling._members.tensors import to_tensor
from starling._torch import rates


def seed_for(seed: int, unit: int) -> None:
    torch.default_generator.manual_seed((seed * 1_000_003 + unit) % 2**63)


class Unit:
    def __init__(self, modules: dict[str, torch.nn.Module]) -> None:
        self.modules = modules
        named: dict[torch.Tensor, str] = {}
        for prefix, module in modules.items():
            if any(getattr(one, "running_mean", None) is not None for one in module.modules()):
                raise ValueError("a split model cannot have batch normalisation, whose statistics "
                                 "need the whole batch; use layer or group normalisation")
            for name, one in module.named_parameters(prefix):
                named.setdefault(one, name)
        self.parameters = list(named)
        self.trained = {name: one for one, name in named.items() if one.requires_grad}
        for name, value in self.trained.items():
            if value.dtype != torch.float32 or value.device.type != "cpu":
                raise ValueError(f"{name} is {value.dtype} on {value.device} (accepted: trained "
                                 "parameters in float32 on the CPU)")
        self.size = sum(one.numel() for one in self.trained.values())
        self._stepped: list[Any] = []
        self._given_rates: list[float] = []
        self._first_buffers = {name: one.clone() for name, one in self._buffers().items()}
        self.unsaved = [*(name for name in named.values() if name not in self.trained),
                        *self._first_buffers]

    def _buffers(self) -> dict[str, torch.Tensor]:
        """Those of the state dict; the others are caches."""
        return {name: one for prefix, module in self.modules.items()
                for name, one in module.state_dict(prefix=prefix + ".", keep_vars=True).items()
                if isinstance(one, torch.Tensor) and not isinstance(one, torch.nn.Parameter)}

    @functools.cached_property
    def frozen_hash(self) -> str:
        """Of the parameters that are not trained; empty if there are none."""
        frozen = [one for one in self.parameters if not one.requires_grad]
        return hash_of_tensors({str(i): to_tensor(one) for i, one in enumerate(frozen)}
                               ) if frozen else ""

    def add_optimizer(self, optimizer: Callable[..., Any], scheduler: Callable[..., Any] | None
                      ) -> None:
        if self.trained:
            made = optimizer(list(self.trained.values()))
            self._stepped = [made, scheduler(made)] if scheduler else [made]
            self._given_rates = rates.given([made])

    def gradients(self) -> list[torch.Tensor]:
        return [one.grad for one in self.trained.values() if one.grad is not None]

    def step(self, factor: float) -> None:
        for name, now in self._buffers().items():
            if name not in self._first_buffers or not torch.equal(now, self._first_buffers[name]):
                raise ValueError(f"training changes the buffer {name}, which a split model neither "
                                 "saves nor aggregates (accepted: constant buffers, and caches "
                                 "with persistent=False)")
        for gradient in self.gradients() if factor != 1 else ():
            gradient.mul_(factor)
        for one in self._stepped:
            one.step()
        self.clear()

    def clear(self) -> None:
        for one in self.trained.values():
            one.grad = None

    def save(self) -> memoryview:
        states = [one.state_dict() for one in self._stepped]
        torch.save({"states": states, "frozen_hash": self.frozen_hash, "rates": self._given_rates},
                   data := io.BytesIO())
        return data.getbuffer()

    def restore(self, data: bytes) -> None:
        saved = torch.load(io.BytesIO(data), weights_only=True)
        states = saved if isinstance(saved, list) else saved["states"]  # earlier releases: a list
        if states is not saved and saved["frozen_hash"] != self.frozen_hash:
            raise ValueError(f"the checkpoint was saved with other frozen parameters in "
                             f"{', '.join(self.modules)}: load the same base model")
        if len(states) != len(self._stepped):
            raise ValueError("the checkpoint was saved with another optimizer or scheduler")
        for one, state in zip(self._stepped, states):
            one.load_state_dict(state)
        if states is not saved:
            rates.adopt(self._stepped, saved.get("rates", []), self._given_rates)

    def profile(self, forward: Callable[[], torch.Tensor], timed: bool) -> list[int]:
        """Returns its parameters, the trained ones, the numbers that it keeps, and nanoseconds."""
        kept: dict[int, int] = {}

        def count(tensor: torch.Tensor) -> torch.Tensor:
            kept[tensor.untyped_storage().data_ptr()] = tensor.untyped_storage().nbytes() // 4
            return tensor.detach()

        with torch.autograd.graph.saved_tensors_hooks(count, lambda tensor: tensor):
            forward()
        for one in self.parameters:
            kept.pop(one.untyped_storage().data_ptr(), None)
        times = []
        for _ in range(3 * timed):
            began = time.perf_counter_ns()
            torch.autograd.backward(forward().sum())
            times.append(time.perf_counter_ns() - began)
        size = sum(one.numel() for one in self.parameters)
        return [size, self.size, sum(kept.values()), sorted(times)[1] if timed else 1 + size]
