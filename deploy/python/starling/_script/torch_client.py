"""A script's PyTorch module and its optimizers."""
from __future__ import annotations

import secrets
import sys
from typing import Any, Callable, Iterable, Mapping

import torch

from starling._members.plan import Plan
from starling._members.returns import named_tensors, shortened
from starling._script import link, usage
from starling._script.clients import Evaluate, ScriptClient
from starling._script.plain_state import PlainState
from starling._script.step_watch import StepWatch
from starling._torch import own_opacus, randomness, rates, shards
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


def _as_one_module(model: Any) -> torch.nn.Module:
    if not isinstance(model, (list, tuple, dict)):
        return _unwrapped(model)
    named = model if isinstance(model, dict) else dict(enumerate(model))
    whole = torch.nn.Module()
    for name, one in named.items():
        if not isinstance(one, (torch.nn.Module, torch.nn.Parameter)):
            raise TypeError(f"model: {name!r} is a {type(one).__name__} among modules; pass it as "
                            "a further argument of attach")
        setattr(whole, str(name), _unwrapped(one))
    return whole


def _has_weights(one: Any) -> bool:
    return isinstance(one, torch.nn.Module) and any(
        torch.is_tensor(entry) and entry.is_floating_point()
        for entry in one.state_dict(keep_vars=True).values())


def _saveable(one: Any) -> Any:
    if isinstance(one, torch.Tensor):
        holder = torch.nn.Module()
        if isinstance(one, torch.nn.Parameter):
            holder.register_parameter("value", one)
        else:
            holder.register_buffer("value", one)
        return holder
    # Accelerate's loaders all have the method, but only some have a state.
    has_state = hasattr(one, "state_dict") and getattr(one, "use_stateful_dataloader", True)
    has_generators = isinstance(one, (torch.Generator, torch.utils.data.DataLoader))
    return Generators(one) if has_generators and not has_state else one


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
        self._counts_epochs = owner if hasattr(owner, "use_stateful_dataloader") else None
        self.has_workers = bool(getattr(owner, "persistent_workers", False))

    def state_dict(self) -> list[Any]:
        epochs = [self._counts_epochs.iteration] if self._counts_epochs is not None else []
        return [*(one.get_state() for one in self._all), *epochs]

    def load_state_dict(self, states: list[Any]) -> None:
        for one, state in zip(self._all, states):
            one.set_state(state)
        if self._counts_epochs is not None and len(states) > len(self._all):
            self._counts_epochs.iteration = states[-1]


class TorchClient(ScriptClient):
    """A trainer's adapter replaces `optimizers`, `trainer_state` and `restore_trainer`."""

    def __init__(self, module: Any, state: Iterable[Any], evaluate: Evaluate | None,
                 share_all: bool) -> None:
        place = link.place() or {}
        # Private steps protect only the first module.
        self.shares_attached = place.get("shares_attached", True) and not place.get("private_rows")
        state = list(map(_saveable, state))
        others = [one for one in state if self.shares_attached and _has_weights(one)]
        super().__init__([one for one in state if not any(one is other for other in others)],
                         evaluate)
        self.module, self._share_all = _as_one_module(module), share_all
        #: The first has the plain names in the model's file.
        self.modules = [self.module, *map(_unwrapped, others)]
        self.loaders = [one for one in self.state if isinstance(one, Generators)]
        self._remedy = ("privacy.epsilon protects one module, so make one of them all"
                        if place.get("private_rows") else "pass their modules to attach"
                        + ", without script.share_attached: false" * (not self.shares_attached))
        self._given_rates: list[float] = []
        self._hooks: list[Any] = []
        self._corrections: list[Corrections] = []
        is_meant = not place.get("shares_attached", True)
        self._steps = StepWatch(lambda text: self.warn(text),
                                lambda text: (self.warn if is_meant else self.reject)(text))
        self.on_end_of_round: Callable[[], None] = lambda: None
        own = set(map(id, self._parameters()))
        for optimizer in TorchClient.optimizers(self):
            if own.isdisjoint(id(one) for part in optimizer.param_groups for one in part["params"]):
                raise ValueError("the optimizer has none of the model's parameters: make it from "
                                 "this model's parameters(), after fully_shard if you use that; "
                                 f"or if it trains others, {self._remedy}")

    def _parameters(self) -> list[torch.Tensor]:
        return [one for module in self.modules for one in module.parameters()]

    def _devices(self) -> list[int]:
        """Those whose generators the model draws from."""
        cuda: Any = torch.cuda
        if not cuda.is_initialized():
            return []
        own = {one.device.index for one in self._parameters() if one.is_cuda}
        return sorted(own) or [cuda.current_device()]

    def check(self, place: Mapping[str, Any]) -> None:
        if list(self._entries.entries()) != self._entries.names:
            raise ValueError("the model has got other layers or names after attach: call attach "
                             "when the model is complete")
        super().check(place)
        if missing := self._entries.not_in_start:
            self.warn(f"--start-from lacks {shortened(missing, 3)}; these keep the script's values")
        usage.watch_torch_save()
        if _after_each_step:
            _after_each_step(link.report_progress)
            _after_each_step(self._steps.after_step)
        for one in self.state if place["nodes"] > 1 else ():
            if _has_weights(one):
                self.warn(f"the attached {type(one).__name__} is not aggregated, so each node has "
                          f"its own: {self._remedy}")
            elif hasattr(one, "shadow_params"):
                self.warn(f"the attached {type(one).__name__} is no module, so each node has its "
                          "own average: use torch.optim.swa_utils.AveragedModel")

    def attached_states(self) -> Any:
        return shards.local_parts(super().attached_states())

    def optimizers(self) -> list[Any]:
        return [one for one in self.state if hasattr(one, "param_groups")]

    def given_rates(self) -> list[float]:
        """Those that the optimizers had before they first trained or were restored."""
        self._given_rates = self._given_rates or rates.given(self.optimizers())
        return self._given_rates

    def restored_parts(self) -> list[Any]:
        """The optimizers and schedulers that `restore` loads, among other objects."""
        return self.state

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
        self._entries = ModuleState(self.modules[0], None, self._share_all, others=self.modules[1:])
        return self._entries

    def get_parameters(self, config: Config) -> Parameters:
        return [one.array for one in self._entries.read(self._entries.shared).values()]

    def load(self, parameters: Any) -> None:
        self._entries.write(dict(zip(self._entries.shared,
                                     named_tensors(parameters, "parameters").values())))

    def begin_round(self, config: Config) -> None:
        optimizers = self.optimizers()
        self.given_rates()
        if not optimizers:
            super().begin_round(config)
        self._steps.begin_round(self._parameters(), optimizers and _innermost(optimizers[0]),
                                self._remedy)
        if any(hasattr(one, "noise_multiplier") for one in optimizers):
            torch.manual_seed(secrets.randbits(63))  # a script's seed is no secret
        if "gradient_correction" in config or config.get("proximal_mu"):
            for one in optimizers:
                self._correct(_innermost(one), config)

    def end_round(self) -> None:
        self._steps.end_round()
        self.on_end_of_round()
        while self._hooks:
            self._hooks.pop().remove()
            self._corrections.pop().finish()

    def figures(self) -> Any:
        modes = [(one, one.training) for module in self.modules for one in module.modules()]
        for module in self.modules:
            module.eval()
        with torch.no_grad(), torch.random.fork_rng(self._devices()):
            found = super().figures()
        for one, mode in modes:
            one.training = mode
        return found

    def saved(self) -> dict[str, Any]:
        cuda = [torch.cuda.get_rng_state(one) for one in self._devices() if not self.is_private]
        return {**super().saved(), **self._entries.saved(), "cuda": cuda,
                "trainer": self.trainer_state(), "first_rates": self._steps.first_rates,
                "opacus": [own_opacus.history_of(one) for one in self.optimizers()],
                "rates": self.given_rates()}

    def restore(self, saved: Mapping[str, Any]) -> None:
        given = self.given_rates()
        self._entries.restore(saved)
        super().restore(saved)
        for device, state in zip(self._devices(), saved["cuda"]):
            torch.cuda.set_rng_state(state, device)
        for optimizer, history in zip(self.optimizers(), saved["opacus"]):
            shards.shard_state(optimizer)
            if own_opacus.is_private(optimizer):
                own_opacus.restore_history(optimizer, history)
        self.restore_trainer(saved["trainer"])
        rates.adopt(self.restored_parts(), saved.get("rates", []), given)
        has_schedule = saved["trainer"] is not None or any(
            isinstance(one, PlainState) or hasattr(one, "optimizer") for one in self.state)
        self._steps.resume(saved.get("first_rates", []),
                           None if has_schedule else next(iter(self.optimizers()), None))
        if any(one.has_workers for one in self.loaders):
            self.warn("a checkpoint cannot hold a loader's persistent workers, so the resumed run "
                      "draws other batches than an undisturbed one: set persistent_workers=False")

    def _correct(self, optimizer: Any, config: Config) -> None:
        if not _after_each_step:
            raise ValueError("FedProx and SCAFFOLD in a script need PyTorch 2")
        corrections = Corrections(self.module, optimizer, config, self._entries.entries())

        def before_step(_: Any, args: tuple[Any, ...], named: dict[str, Any]) -> Any:
            closure = args[1] if len(args) > 1 else named.get("closure")
            if getattr(optimizer, "found_inf", None) is not None and optimizer.found_inf.any():
                return None  # a fused optimizer is called after an overflow, and takes no step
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
