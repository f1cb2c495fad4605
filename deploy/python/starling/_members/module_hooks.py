"""What a run needs from a client that shares only a part of its model, as a PyTorch Member does."""
from __future__ import annotations

import abc
from typing import Any, Mapping

from starling._members.library_files import LibraryFiles
from starling._members.returns import shortened
from starling._members.tensors import Tensor

# Frozen parameters up to this size are sent to other hosts once, and are kept in checkpoints.
# Of more, only the smallest are, and the others are compared by their hashes.
FROZEN_BYTES_MAX = 4 << 20


class ModuleHooks(abc.ABC):
    """A model's entries by name. Each is in exactly one of shared, frozen, local and aliases."""

    names: list[str]  # all of them, in order
    shared: list[str]  # what get_parameters returns
    buffers: list[str]  # those of `shared` that are not parameters
    frozen: list[str]  # parameters that are not trained
    small_frozen: list[str]  # those of `frozen` that are sent and saved
    local: list[str]  # buffers that cannot be averaged
    aliases: dict[str, str]  # a tied entry, and the first entry with the same memory
    configuration: dict[str, str]  # see `configuration_of`
    has_adapter: bool  # it is a PEFT model that trains one adapter

    @abc.abstractmethod
    def read(self, names: list[str]) -> dict[str, Tensor]:
        """The result may share memory with the model."""

    @abc.abstractmethod
    def write(self, tensors: Mapping[str, Tensor]) -> None:
        """Overwrites these entries."""

    @abc.abstractmethod
    def copy_unshared_from(self, first: Any) -> None:
        """Takes over the frozen and local entries from the hooks of another member."""

    @abc.abstractmethod
    def share_frozen_with(self, first: Any) -> bool:
        """Lets large frozen entries use another member's memory. Returns whether any does."""

    @abc.abstractmethod
    def release(self) -> None:
        """From now on, a change of its frozen entries affects no other member."""

    @abc.abstractmethod
    def adapter_in(self, model: Mapping[str, Tensor]) -> dict[str, Tensor]:
        """Returns the tensors from which PEFT loads the adapter in `model`."""

    @abc.abstractmethod
    def frozen_are_small(self) -> bool:
        """Whether they have at most FROZEN_BYTES_MAX."""

    @abc.abstractmethod
    def frozen_hash(self) -> str:
        """Computed at most once while the frozen entries stay as they are."""

    @abc.abstractmethod
    def frozen_hashes(self) -> dict[str, str]:
        """Of the frozen entries that are not in `small_frozen`, by name."""

    def other_frozen(self, hashes: Mapping[str, str]) -> str:
        """Names those that differ."""
        own = self.frozen_hashes()
        names = [name for name in {**own, **hashes} if own.get(name) != hashes.get(name)]
        return f"other frozen parameters, {shortened(names, 3)}" if names else ""

    @abc.abstractmethod
    def layer_types(self) -> dict[str, list[str]]:
        """For each shared entry, the names of its layer's class and of the bases of that."""

    @abc.abstractmethod
    def library_files(self, adapters_only: bool) -> LibraryFiles:
        """What the model's library needs beside model.safetensors."""

    @abc.abstractmethod
    def with_own_names(self, tensors: Mapping[str, Tensor]) -> Mapping[str, Tensor]:
        """Renames the entries of a file that PEFT has saved."""

    @abc.abstractmethod
    def changed_frozen(self) -> list[str]:
        """Cheaply finds frozen entries that were trained after all, since `write` or the copy."""

    @abc.abstractmethod
    def trains_any(self, names: list[str]) -> bool:
        """Whether one of these entries needs a gradient now."""

    @abc.abstractmethod
    def not_in_adapter(self) -> int:
        """How many trained numbers PEFT's adapter file would lack."""

    @abc.abstractmethod
    def exclusive_objects(self) -> dict[int, str]:
        """Describes, by address, what two members cannot use at the same time."""
