"""A script's PyTorch module and its optimizers."""
from __future__ import annotations

import secrets
import sys
from typing import Any, Callable, Iterable, Mapping

import torch

from starling._members.plan import Plan
from starling._members.returns import named_tensors
from starling._script import link
from starling._script.clients import Evaluate, ScriptClient
from starling._torch import own_opacus, randomness, shards
from starling._torch.corrections import Corrections
from starling._torch.module_state import ModuleState
from starling.client import Config, Parameters

# PyTorch 1 has no hooks for optimizers.
_after_each_step = getattr(sys.modules["torch.optim.optimizer"],
                           "register_optimizer_step_post_hook", None)
_WRAPPERS = {"DistributedDataParallel": "module", "DataParallel": "module",
             "OptimizedModule": "_orig_mod", "AbstractGradSampleModule": "_module"}


def _unwrapped(module: Any) -> torch.nn.Module:
    """So that the model's names are those that it has by itself."""
    for base in type(module).__mro__:
        if base.__name__ == "FullyShardedDataParallel":
            raise TypeError("attach takes a model with FSDP2's fully_shard, and not FSDP1")
        if base.__name__ in _WRAPPERS:
            return _unwrapped(getattr(module, _WRAPPERS[base.__name__]))
    inner: torch.nn.Module = module
    return inner


def _innermost(optimizer: Any) -> Any:
    """Opacus, Accelerate and Lightning wrap the optimizer that takes the step."""
    for name in ("original_optimizer", "_optimizer", "optimizer"):
        if isinstance(inner := vars(optimizer).get(name), torch.optim.Optimizer):
            return _innermost(inner)
    return optimizer


class Generators:
    """Lets a checkpoint hold a generator, or those of a loader."""

    def __init__(self, owner: Any) -> None:
        is_one = isinstance(owner, torch.Generator)
        self._all = [owner] if is_one else randomness.generators_of(owner)

    def state_dict(self) -> list[torch.Tensor]:
        return [one.get_state() for one in self._all]

    def load_state_dict(self, states: list[torch.Tensor]) -> None:
        for one, state in zip(self._all, states):
            one.set_state(state)


class TorchClient(ScriptClient):
    """A trainer's adapter replaces `optimizers`, `trainer_state` and `restore_trainer`."""

    def __init__(self, module: Any, state: Iterable[Any], evaluate: Evaluate | None,
                 share_all: bool) -> None:
        has_generators = (torch.Generator, torch.utils.data.DataLoader)
        super().__init__([Generators(one) if isinstance(one, has_generators)
                          and not hasattr(one, "state_dict") else one for one in state], evaluate)
        self.module, self._share_all = _unwrapped(module), share_all
        self._hooks: list[Any] = []
        self._corrections: list[Corrections] = []
        self.on_end_of_round: Callable[[], None] = lambda: None
        own = {id(one) for one in self.module.parameters()}
        for optimizer in TorchClient.optimizers(self):
            if own.isdisjoint(id(one) for part in optimizer.param_groups for one in part["params"]):
                raise ValueError("the optimizer has none of the model's parameters: make it from "
                                 "this model's parameters(), after fully_shard if you use that")

    def optimizers(self) -> list[Any]:
        return [one for one in self.state if hasattr(one, "param_groups")]

    def trainer_state(self) -> Any:
        return None

    def restore_trainer(self, saved: Any) -> None:
        optimizers = self.optimizers()
        scheduled = any("initial_lr" in group for one in optimizers for group in one.param_groups)
        has_scheduler = any(hasattr(one, "optimizer") for one in self.state)
        if not optimizers or (scheduled and not has_scheduler):
            self.warn(f"the {'scheduler' if optimizers else 'optimizer'} was not passed to attach, "
                      "so the resumed run starts it anew")

    def _join_run(self, _plan: Plan, _node: int, _alone: Callable[[], bool]) -> ModuleState:
        if _after_each_step:
            _after_each_step(link.report_progress)
        self._entries = ModuleState(self.module, None, self._share_all)
        return self._entries

    def get_parameters(self, config: Config) -> Parameters:
        return [one.array for one in self._entries.read(self._entries.shared).values()]

    def load(self, parameters: Any) -> None:
        self._entries.write(dict(zip(self._entries.shared,
                                     named_tensors(parameters, "parameters").values())))

    def begin_round(self, config: Config) -> None:
        optimizers = self.optimizers()
        if not optimizers:
            super().begin_round(config)
        if any(hasattr(one, "noise_multiplier") for one in optimizers):
            torch.manual_seed(secrets.randbits(63))  # a script's seed is no secret
        if "gradient_correction" in config or config.get("proximal_mu"):
            for one in optimizers:
                self._correct(_innermost(one), config)

    def end_round(self) -> None:
        self.on_end_of_round()
        while self._hooks:
            self._hooks.pop().remove()
            self._corrections.pop().finish()

    def figures(self) -> Any:
        modes = [(one, one.training) for one in self.module.modules()]
        self.module.eval()
        with torch.no_grad(), torch.random.fork_rng(_devices_in_use()):
            found = super().figures()
        for one, mode in modes:
            one.training = mode
        return found

    def saved(self) -> dict[str, Any]:
        cuda = [torch.cuda.get_rng_state(one) for one in _devices_in_use() if not self.is_private]
        return {**shards.local_parts(super().saved()), **self._entries.saved(), "cuda": cuda,
                "trainer": self.trainer_state(),
                "opacus": [own_opacus.history_of(one) for one in self.optimizers()]}

    def restore(self, saved: Mapping[str, Any]) -> None:
        self._entries.restore(saved)
        super().restore(saved)
        for device, state in zip(_devices_in_use(), saved["cuda"]):
            torch.cuda.set_rng_state(state, device)
        for optimizer, history in zip(self.optimizers(), saved["opacus"]):
            shards.shard_state(optimizer)
            if own_opacus.is_private(optimizer):
                own_opacus.restore_history(optimizer, history)
        self.restore_trainer(saved["trainer"])

    def _correct(self, optimizer: Any, config: Config) -> None:
        if not _after_each_step:
            raise ValueError("FedProx and SCAFFOLD in a script need PyTorch 2")
        corrections = Corrections(self.module, optimizer, config)

        def before_step(_: Any, args: tuple[Any, ...], named: dict[str, Any]) -> Any:
            closure = args[1] if len(args) > 1 else named.get("closure")
            if getattr(optimizer, "grad_scale", None) is not None:
                raise ValueError("FedProx and SCAFFOLD need unscaled gradients: call "
                                 "scaler.unscale_(optimizer), or do not use fused=True")
            if closure is None:
                return corrections.apply()

            def corrected() -> Any:
                loss = closure()
                corrections.apply()
                return loss if loss is None else loss + corrections.penalty()

            return args[:1], {**named, "closure": corrected}

        self._corrections.append(corrections)
        self._hooks.append(optimizer.register_step_pre_hook(before_step))


def _devices_in_use() -> list[int]:
    cuda: Any = torch.cuda
    return [cuda.current_device()] if cuda.is_initialized() else []
