"""A client that trains a PyTorch module."""
from __future__ import annotations

import math
import secrets
import warnings
from typing import Any, Callable, Iterable, Mapping, Sequence, Union

import torch

from starling._members import state_tree
from starling._members.devices import device_for
from starling._members.plan import Plan
from starling._members.returns import named_tensors, require_names, shortened
from starling._torch import lightning, own_opacus, randomness
from starling._torch.accuracy import LossWatcher
from starling._torch.batches import counting, moved, require_reusable, with_rows
from starling._torch.hugging_face import TrainerRounds
from starling._torch.means import Evaluation
from starling._torch.module_state import ModuleState
from starling._torch.task import Task
from starling._torch.trainer import INTERVALS, Trainer, device_of
from starling.client import Array, Config, NumPyClient
from starling.data import Examples

__all__ = ["Member", "loader"]

Batches = Union[Iterable[Any], Callable[[], Iterable[Any]]]


def loader(examples: Examples, part: int = 0, of: int = 1, batch: int = 32
           ) -> torch.utils.data.DataLoader[Any]:
    """Makes a DataLoader for one part of the examples, reshuffled in each epoch.

    Args:
        examples: Inputs and targets, as `starling.load_data` returns them.
        part: Which part, from 0. It also seeds the shuffling.
        of: The number of parts. A part has every `of`-th example.
        batch: The number of examples in a batch.

    Returns:
        A loader of pairs of inputs and targets. It is empty if the part has no example.
    """
    inputs, targets = (torch.from_numpy(one[part::of].copy()) for one in examples)
    return torch.utils.data.DataLoader(
        torch.utils.data.TensorDataset(inputs, targets), batch_size=batch, shuffle=len(inputs) > 0,
        generator=torch.Generator().manual_seed(part))


class Member(NumPyClient):
    """Trains a PyTorch module with an optimizer and a loader.

    Trainable parameters and finite floating-point buffers are sent. Frozen parameters, integer and
    boolean buffers and masks with infinities are not: all nodes start from the first client's.
    Tied parameters are sent once. Batches are moved to the module's device.

    For any other loop, such as with gradient clipping, accumulation or mixed precision, use
    `starling.attach`.

    It applies row privacy, FedProx, SCAFFOLD and, without `step`, label flipping. Checkpoints hold
    the state of the optimizer, the scheduler and the loader's generator.

    Args:
        module: The model. Each client needs its own.
        optimizer: An optimizer of the module's parameters.
        loader: The training batches: a DataLoader, a list, or a function that returns an iterator.
            A batch is a tuple of one or more inputs and then the targets, or a dict. A dict goes
            into `forward` by name, as for Hugging Face models, or has a usual key for the input
            ("input", "x", "image", ...); the targets are its "labels", "label", "target" or "y".
        test: The held-out batches, in the same form. Without them the client does not evaluate.
        loss: `loss(outputs, targets)`. Default: the loss that the module returns; else
            cross-entropy for classes and mean squared error for numbers. A ValueError asks for a
            loss where the task is not clear.
        epochs: The number of passes through `loader` in each round.
        step: `step(module, batch)` for any other batch or loss. It returns the loss, or the loss
            and a dict of the batch's metrics, in which "examples" may give the batch's size.
            Member calls `backward` and the optimizer. In evaluation `module.training` is False.
        metrics: Functions `metric(outputs, targets)` by name, evaluated on all held-out examples
            at once, or batch by batch if their shapes differ. "accuracy" is added by default
            for classification.
        scheduler: A learning-rate scheduler. ReduceLROnPlateau is given the training loss.
        scheduler_interval: When the scheduler takes a step: "batch", "epoch" or "round". It also
            takes the steps of the rounds in which the node does not train.
        share_all: Sends every floating-point entry of the `state_dict`. This is for frozen
            parameters that change: a moving average, or layers that are unfrozen later.
        freeze_batch_norm: True keeps all BatchNorm layers in evaluation mode, so that their running
            statistics stay as they are. False trains these without a warning.

    Attributes:
        module: The model.

    Raises:
        TypeError: An argument has the wrong type, or a loader can be iterated only once.
        ValueError: The optimizer belongs to another module, or `step` is combined with `loss` or
            `metrics`.
    """

    supports = frozenset(("fedprox", "label_flip", "scaffold", "row_privacy"))

    def __init__(self, module: torch.nn.Module, optimizer: torch.optim.Optimizer,
                 loader: Batches, test: Batches | None = None,
                 loss: Callable[[Any, Any], Any] | None = None, epochs: int = 1, *,
                 step: Callable[[Any, Any], Any] | None = None,
                 metrics: Mapping[str, Callable[[Any, Any], Any]] | None = None,
                 scheduler: Any = None, scheduler_interval: str = "epoch",
                 share_all: bool = False, freeze_batch_norm: bool | None = None) -> None:
        _check_model(module, optimizer, scheduler)
        _check_functions(loss, step, metrics or {})
        require_reusable(loader, "loader")
        if test is not None:
            require_reusable(test, "the test loader")
        if not hasattr(epochs, "__index__") or epochs < 0:
            raise ValueError(f"epochs: expected a whole number, at least 0, found {epochs!r}")
        if scheduler_interval not in INTERVALS:
            raise ValueError(f"scheduler_interval: found {scheduler_interval!r} "
                             f"(accepted: {', '.join(INTERVALS)})")
        self.module = module
        self._test, self._metrics, self._share_all = test, metrics or {}, share_all
        self._task = Task(module, loss, step)
        self._trainer = Trainer(module, self._task, optimizer, loader, int(epochs), scheduler,
                                scheduler_interval)
        self._state: ModuleState | None = None
        self._seed: tuple[Any, ...] | None = None
        self._alone: Callable[[], bool] = lambda: False
        self._begin_round: Callable[[Config], None] = lambda config: None
        self._epochs, self._rows = epochs, 0
        self._trainer.frozen_layers = _frozen_batch_norm(module, freeze_batch_norm)
        self._has_dropout = any(isinstance(one, torch.nn.modules.dropout._DropoutNd) and one.p > 0
                                for one in module.modules())
        if hasattr(optimizer, "noise_multiplier") and not own_opacus.is_private(optimizer):
            self.members_at_once = 1  # it may draw from the global generator, which gets a secret
        if step is not None:
            self.supports = self.supports - {"label_flip"}

    @classmethod
    def from_lightning(cls, module: Any, loader: Batches, test: Batches | None = None,
                       **options: Any) -> Member:
        """Trains with a LightningModule's `training_step` and `configure_optimizers`.

        Args:
            module: The LightningModule. Its `validation_step` or `test_step` evaluates, and what
                it logs becomes metrics. Other hooks are not called, with a warning.
            loader: The training batches.
            test: The held-out batches.
            **options: Further arguments of `Member`, such as `epochs`.

        Raises:
            ValueError: The module optimizes manually, or has several optimizers.
        """
        if any(hasattr(one, "train_dataloader") for one in (loader, test)):
            raise TypeError("Member takes loaders, and no LightningDataModule: "
                            "starling.attach(trainer) in a script runs Lightning's own Trainer")
        member = cls(module, loader=loader, test=test, step=lightning.LightningStep(),
                     **lightning.optimizer_arguments(module), **options)
        if module.training:  # Lightning keeps the mode of each layer
            member._trainer.modes = [(one, one.training) for one in module.modules()]
        return member

    @classmethod
    def from_trainer(cls, trainer: Any, **options: Any) -> Member:
        """Trains in each round as a Hugging Face Trainer does in one call of `train`.

        Args:
            trainer: It gives the model, the data, the loss, the optimizer and the schedule. Its
                callbacks and `compute_metrics` are not called, with a warning.
            **options: Further arguments of `Member`, such as `freeze_batch_norm`.

        Raises:
            ValueError: An argument of the Trainer cannot be followed, such as `deepspeed`.
        """
        rounds = TrainerRounds(trainer)
        member = cls(**rounds.arguments(), **options)
        member._begin_round = rounds.begin_round
        return member

    def get_parameters(self, config: Config) -> Sequence[Array]:
        """Returns the entries of the `state_dict` that are sent, in its order."""
        state = self._module_state()
        return [one.array for one in state.read(state.shared).values()]

    def fit(self, parameters: Any, config: Config
            ) -> tuple[Sequence[Array], int, Mapping[str, Any]]:
        """Trains for `epochs` passes, starting from `parameters`. See `NumPyClient.fit`."""
        if self._seed is None and "node" in config and self._module_state().frozen:
            warnings.warn("this Member is used inside another client, so its frozen parameters "
                          "are neither copied from the first member nor saved; pass "
                          "share_all=True, or derive the client from Member", stacklevel=2)
        self._load(parameters)
        key = self._seed and (*self._seed, "fit", config.get("round"))
        if hasattr(self._trainer.optimizer, "noise_multiplier"):
            key = (secrets.randbits(64),)
        self._begin_round(config)
        with randomness.seeded(key if self._alone() else None):
            examples, metrics = self._trainer.train(config, key and (*key, "loader"))
        return self.get_parameters(config), examples, metrics

    def evaluate(self, parameters: Any, config: Config) -> tuple[float, int, Mapping[str, Any]]:
        """Evaluates `parameters` on `test`. They may also be a result's, or a `state_dict`."""
        if self._test is None:
            return super().evaluate(parameters, config)
        self._load(parameters)
        self.module.eval()
        evaluation, device = Evaluation(self._metrics), device_of(self.module)
        key = self._seed and (*self._seed, "evaluate")
        with torch.no_grad(), randomness.generators_kept(self._test), randomness.seeded(
                key if self._alone() else None):
            batches = randomness.one_pass(counting(self._test), key and (*key, "loader"))
            for index, (batch, rows) in enumerate(map(with_rows, batches)):
                self._task.begin_batch(index)
                watcher = LossWatcher()
                outcome = self._task.run(moved(batch, device), watcher=watcher, rows=rows)
                if outcome is not None:
                    evaluation.add(outcome, watcher.tally(outcome.scores, outcome.targets))
            metrics = {**evaluation.result(), **self._task.figures_of_pass()}
        return metrics.pop("loss", math.nan), evaluation.means.examples, metrics

    def save_state(self) -> bytes:
        """Returns the training state, and the entries that are not sent.

        If the frozen parameters exceed 4 MiB, the larger ones are stored only as hashes.
        """
        return state_tree.encode({**self._trainer.state(), **self._module_state().saved()})

    def load_state(self, data: bytes) -> None:
        """Restores what `save_state` returned.

        Raises:
            ValueError: The state is damaged, or belongs to another model or optimizer.
        """
        state = self._module_state()
        try:
            saved = state_tree.decode(data)
            state.restore(saved)
            self._trainer.restore(saved)
        except (ValueError, KeyError, TypeError, AttributeError, RuntimeError) as error:
            raise ValueError(f"the saved state does not fit this member: {error}") from error

    def _join_run(self, plan: Plan, node: int, alone: Callable[[], bool]) -> ModuleState | None:
        """Called before a run. `alone()`: no other member works at the same time."""
        # A subclass with its own get_parameters is an ordinary client, and decides what travels.
        is_ordinary = type(self).get_parameters is not Member.get_parameters
        self._seed, self._alone = (plan.info["seed"], node), alone
        for device in device_for(plan.devices, node).values():
            self._trainer.to(device)
        if plan.info["private_rows"]:
            self._rows = self._trainer.protect_rows()
            if self._epochs != 1:
                plan.warn(f"{self._epochs} epochs have no effect with privacy.epsilon: the noise is"
                          " planned for strategy.local_steps or strategy.local_epochs")
        self._state = self._new_state(plan.shares_model or plan.share_all or is_ordinary)
        return None if is_ordinary else self._state

    def _new_state(self, share_all: bool) -> ModuleState:
        fixed = [one for layer in self._trainer.frozen_layers for one in layer.buffers()]
        return ModuleState(self.module, self._trainer.optimizer, self._share_all or share_all,
                           fixed)

    def _module_state(self) -> ModuleState:
        if self._state is None:
            self._state = self._new_state(False)
        return self._state

    def _load(self, parameters: Any) -> None:
        state = self._module_state()
        tensors = named_tensors(parameters, "parameters")
        names = state.names if len(tensors) == len(state.names) else state.shared
        if isinstance(parameters, Mapping):
            require_names(tensors, names, "parameters")
        elif len(tensors) == len(names):
            tensors = dict(zip(names, tensors.values()))
        else:
            raise ValueError(f"parameters: expected {len(names)} arrays, found {len(tensors)}")
        state.write(tensors)


def _frozen_batch_norm(module: torch.nn.Module, freeze: bool | None) -> list[torch.nn.Module]:
    layers = {name: one for name, one in module.named_modules()
              if isinstance(one, torch.nn.modules.batchnorm._BatchNorm)}
    seem_frozen = [name for name, one in layers.items()
                   if not one.training and not any(p.requires_grad for p in one.parameters())]
    if freeze is None and seem_frozen:
        warnings.warn(f"{shortened(seem_frozen)} are frozen, but training will change their "
                      "running statistics: pass freeze_batch_norm=True to keep them, or False",
                      stacklevel=3)
    return list(layers.values()) if freeze else []


def _check_model(module: Any, optimizer: Any, scheduler: Any) -> None:
    if not isinstance(module, torch.nn.Module):
        raise TypeError(f"module: expected a torch.nn.Module, found {module!r:.60}")
    if isinstance(optimizer, type) or not hasattr(optimizer, "param_groups"):
        raise TypeError("optimizer: expected one such as torch.optim.SGD(module.parameters(), "
                        f"lr=0.1), found {optimizer!r:.60}")
    own = {id(one) for one in module.parameters()}
    if not any(id(one) in own for group in optimizer.param_groups for one in group["params"]):
        raise ValueError("the optimizer has none of the module's parameters, so the module would "
                         "not learn: make it from this module's parameters()")
    if scheduler is not None and getattr(scheduler, "optimizer", optimizer) is not optimizer:
        raise ValueError("the scheduler belongs to another optimizer")
    if hasattr(scheduler, "step_update"):
        raise TypeError("Member cannot step timm's schedulers: use starling.attach and your loop")


def _check_functions(loss: Any, step: Any, metrics: Any) -> None:
    if not isinstance(metrics, Mapping):
        raise TypeError(f"metrics: expected a dict of functions by name, found {metrics!r:.60}")
    given = {"loss": loss, "step": step, **{f"metrics[{k!r}]": one for k, one in metrics.items()}}
    for name, function in given.items():
        if function is not None and (isinstance(function, type) or not callable(function)):
            raise TypeError(f"{name}: expected a function or an instance, found {function!r:.60}")
    if step is not None and (loss is not None or metrics):
        raise ValueError("step computes the loss and the metrics itself: omit loss and metrics")
