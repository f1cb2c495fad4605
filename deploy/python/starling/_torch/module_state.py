"""Sorts a module's `state_dict` into what travels and what does not."""
from __future__ import annotations

import hashlib
import importlib
import json
from typing import Any, Iterable, Mapping

import torch

from starling._members.configuration import configuration_of, difference
from starling._members.layout import TRAVELLING_FLOAT_MAX
from starling._members.library_files import LibraryFiles
from starling._members.module_hooks import FROZEN_BYTES_MAX, ModuleHooks
from starling._members.returns import require_names, shortened
from starling._members.tensor_file import hash_of_tensors
from starling._members.tensors import Tensor, to_tensor, to_torch
from starling._torch import shards

_SAMPLES = 61  # entries of each frozen tensor that are watched for changes
_SMALL_TENSOR_BYTES_MAX = 256 << 10
_ATTACHED = "attached."  # and a number: the names of further modules
_UNUSED_COPY = ".original_module."  # PEFT keeps it of each module that it trains whole


class ModuleState(ModuleHooks):
    """With `share_all`, every floating-point entry travels. `fixed` buffers count as frozen.

    One of `others` that has nothing to train is an average, and travels as its original does.
    """

    def __init__(self, module: torch.nn.Module, optimizer: Any, share_all: bool,
                 fixed: Iterable[torch.Tensor] = (), others: Iterable[torch.nn.Module] = ()
                 ) -> None:
        self._module, self._optimizer = module, optimizer
        self._parts = {"": module, **{f"{_ATTACHED}{i}.": one for i, one in enumerate(others)}}
        entries = self.entries()
        self.names = list(entries)
        self.shared, self.frozen, self.local, self.aliases = [], [], [], {}
        self._adapter = _trained_adapter(module)
        self.has_adapter = self._adapter is not None
        self._originals = self._find_originals(entries)
        self.configuration = configuration_of(module)
        self._borrowed: dict[str, torch.Tensor] = {}  # the other member's parameter, by name
        self._lends = False
        self.not_in_start: list[str] = []
        constant = {*map(id, fixed), *self._unregistered(entries)}
        averages = tuple(prefix for prefix, part in self._parts.items()
                         if prefix and not any(one.requires_grad for one in part.parameters()))
        first_with: dict[Any, str] = {}
        for name, tensor in entries.items():
            _require_plain(name, tensor)
            first = first_with.setdefault(_identity(tensor), name)
            if share_all and tensor.is_floating_point():
                self.shared.append(name)
            elif first != name:
                self.aliases[name] = first
            elif isinstance(tensor, torch.nn.Parameter) or id(tensor) in constant:
                source = self._originals.get(name, name) if name.startswith(averages) else name
                (self.shared if entries[source].requires_grad else self.frozen).append(name)
            else:
                (self.shared if _can_be_averaged(tensor) else self.local).append(name)
        self.buffers = [name for name in self.shared
                        if not isinstance(entries[name], torch.nn.Parameter)]
        self._shapes = {name: entries[name].shape for name in self.buffers}
        self.small_frozen = self.frozen if self.frozen_are_small() else _smallest(
            {name: entries[name].numel() * entries[name].element_size() for name in self.frozen})
        self._hashes: dict[str, str] = {}  # members with the same frozen parameters share it
        self._samples = self._sample_frozen()

    def entries(self) -> dict[str, torch.Tensor]:
        """Looked up each time, because a module may replace its buffers."""
        return {prefix + name: one for prefix, part in self._parts.items()
                for name, one in part.state_dict(keep_vars=True).items()}

    def _unregistered(self, entries: Mapping[str, Any]) -> list[int]:
        """Constants that a module adds to its state dict, such as the scales of QLoRA."""
        known = {_identity(one) for part in self._parts.values()
                 for one in (*part.parameters(), *part.buffers())
                 if not torch.nn.parameter.is_lazy(one) and one.layout == torch.strided}
        return [id(one) for name, one in entries.items() if type(one) is torch.Tensor
                and one.is_floating_point() and one.layout == torch.strided
                and not name.endswith("_extra_state") and _identity(one) not in known]

    def _find_originals(self, entries: Mapping[str, Any]) -> dict[str, str]:
        """For entries of further modules: the earlier one with the same shape and last names."""
        found: dict[str, str] = {}
        earlier: dict[str, str] = {}
        for prefix, part in self._parts.items() if len(self._parts) > 1 else ():
            own = list(part.state_dict(keep_vars=True))
            for name in own:
                endings = (earlier.get(name.split(".", count)[-1]) for count in range(3))
                original = next(filter(None, endings), None)
                if original and getattr(entries[original], "shape", None) == getattr(
                        entries[prefix + name], "shape", ()):
                    found[prefix + name] = original
            earlier = {**{name: prefix + name for name in own}, **earlier}
        return found

    def read(self, names: list[str]) -> dict[str, Tensor]:
        entries = self.entries()
        resized = [name for name, shape in self._shapes.items() if entries[name].shape != shape]
        if resized:
            raise ValueError(f"{shortened(resized, 3)} have changed their shape, as the observers "
                             "of quantization do: run one batch through the module before the run")
        # Once NumPy has seen a tensor's memory, the module could no longer resize it.
        return {name: to_tensor(shards.whole(one) if isinstance(one, torch.nn.Parameter)
                                else one.clone()) for name in names for one in [entries[name]]}

    def write(self, tensors: Mapping[str, Tensor]) -> None:
        entries = self.entries()
        with torch.no_grad():
            for name, tensor in tensors.items():
                if entries[name].shape != tensor.array.shape:
                    raise ValueError(f"{name!r} has the shape {tuple(entries[name].shape)}, but "
                                     f"was given {tensor.array.shape}")
                entries[name].copy_(shards.sharded_like(_as_torch(tensor), entries[name]))
        if any(name in tensors for name in self.frozen):
            self._hashes = {name: one for name, one in self._hashes.items() if name not in tensors}
            self._samples = self._sample_frozen()

    def saved(self) -> dict[str, Any]:
        """What a checkpoint holds of the entries that do not travel."""
        entries = self.entries()
        return {"entries": {name: shards.whole(entries[name])
                            for name in self.local + self.small_frozen},
                "frozen_hashes": self.frozen_hashes()}

    def restore(self, saved: Mapping[str, Any]) -> None:
        if "frozen_hashes" in saved:
            other = self.other_frozen(saved["frozen_hashes"])
        else:  # a checkpoint of release 0.3.0 or earlier has one hash of them all
            own = "" if self.frozen_are_small() else self.frozen_hash()
            other = "" if saved["frozen_hash"] == own else "other frozen parameters"
        if other:
            raise ValueError(f"it was saved with {other}: load the same file, or call "
                             "torch.manual_seed as before")
        self.write({name: to_tensor(one) for name, one in saved["entries"].items()})

    def copy_unshared_from(self, first: ModuleState) -> None:
        own, theirs = self.entries(), first.entries()
        require_names(own, theirs, "the state_dict")
        differing = [name for name in own if own[name].shape != theirs[name].shape]
        if differing:
            raise ValueError(f"the shapes of {shortened(differing)} differ")
        if other := difference(self.configuration, first.configuration):
            raise ValueError(f"the second has {other}")
        if self.shared != first.shared:
            names = sorted(set(self.shared) ^ set(first.shared))
            raise ValueError(f"{shortened(names)} are frozen or tied in only one of them"
                             if names else "their parameters are in a different order")
        with torch.no_grad():
            for name in self.frozen + self.local:
                if _identity(own[name]) != _identity(theirs[name]):
                    own[name].copy_(theirs[name])
        self._hashes, self._samples = first._hashes, self._sample_frozen()

    def share_frozen_with(self, first: ModuleState) -> bool:
        if self.frozen_are_small() or self.frozen != first.frozen:
            return False
        own, theirs = self.entries(), first.entries()
        frozen = set(self.frozen) - set(self.small_frozen)
        for name, tensor in own.items():
            other = theirs.get(name, tensor)
            if (self.aliases.get(name, name) in frozen and type(tensor) is torch.nn.Parameter
                    and (tensor.device, tensor.dtype, tensor.shape)
                    == (other.device, other.dtype, other.shape)
                    and _identity(tensor) != _identity(other)):
                tensor.data = other.data
                self._borrowed[name], first._lends = other, True
        return bool(self._borrowed)

    def release(self) -> None:
        """The copies are made on the first write, where PyTorch can do that."""
        entries = self.entries()
        copy = getattr(torch, "_lazy_clone", torch.clone)
        for name, other in self._borrowed.items():
            try:
                entries[name].data = copy(other.data)
            except RuntimeError:  # its memory is a mapped file
                other.data = other.data.clone()
                entries[name].data = copy(other.data)
        self._borrowed = {}

    def adapter_in(self, model: Mapping[str, Tensor]) -> dict[str, Tensor]:
        module: Any = self._module
        # PEFT computes a prompt from the module's own parameters, whatever it is given.
        names = self.shared if module.peft_config[self._adapter].is_prompt_learning else []
        own = {name: one.copy() for name, one in self.read(names).items()}
        self.write({name: model[name] for name in names})
        saved = self._as_adapter({name: _as_torch(one) for name, one in model.items()})
        adapter = {name: to_tensor(one).copy() for name, one in saved.items()}
        self.write(own)
        return adapter

    def frozen_are_small(self) -> bool:
        entries = self.entries()
        return sum(entries[name].numel() * entries[name].element_size()
                   for name in self.frozen) <= FROZEN_BYTES_MAX

    def frozen_hash(self) -> str:
        each = map(self._hash_of, self.frozen)
        return hashlib.blake2b("".join(each).encode(), digest_size=32).hexdigest()

    def frozen_hashes(self) -> dict[str, str]:
        small = set(self.small_frozen)
        return {name: self._hash_of(name) for name in self.frozen if name not in small}

    def _hash_of(self, name: str) -> str:
        if name not in self._hashes:
            entries = self.entries()
            self._hashes.update({one: hash_of_tensors({one: to_tensor(shards.whole(entries[one]))})
                                 for one in self.frozen if one not in self._hashes})
        return self._hashes[name]

    def layer_types(self) -> dict[str, list[str]]:
        """A layer is found by its tensor, because wrappers rename entries of the state_dict.

        The name serves for an entry that a hook computes, and tells apart layers that share one.
        """
        layers = {(prefix + name).rstrip("."): one for prefix, part in self._parts.items()
                  for name, one in part.named_modules(remove_duplicate=False)}
        owners: dict[Any, list[torch.nn.Module]] = {}
        for layer in layers.values():
            for tensor in (*layer.parameters(recurse=False), *layer.buffers(recurse=False)):
                if not torch.nn.parameter.is_lazy(tensor) and tensor.layout == torch.strided:
                    owners.setdefault(_identity(tensor), []).append(layer)
        entries, types = self.entries(), {}
        for name in self.shared:
            named = layers.get(name.rpartition(".")[0])
            holding = owners.get(_identity(entries[name]), [])
            owner = holding[0] if holding and named not in holding else named
            types[name] = [one.__name__ for one in type(owner).__mro__]
        return types

    def library_files(self, adapters_only: bool) -> LibraryFiles:
        module: Any = self._module
        if adapters_only:
            config = {**module.peft_config[self._adapter].to_dict(), "inference_mode": True}
            names = self._names_in_adapter()
            return LibraryFiles("", json.dumps(config, indent=2, default=sorted),
                                names if set(names.values()) <= set(self.names) else {})
        if not hasattr(type(module), "save_pretrained") or hasattr(module, "peft_config") \
                or not hasattr(getattr(module, "config", None), "to_json_string"):
            return LibraryFiles()
        settings = {**json.loads(module.config.to_json_string()),
                    "architectures": [type(module).__name__.removeprefix("FSDP")]}
        settings.pop("_name_or_path", None)
        return LibraryFiles(json.dumps(settings, indent=2))

    def with_own_names(self, tensors: Mapping[str, Tensor]) -> Mapping[str, Tensor]:
        entries = self.entries()
        named = {name: one for name, one in self._with_adapter_names(tensors).items()
                 if name in entries or not name.startswith(_ATTACHED)}
        # A further module that the file lacks follows its original, or else keeps its values.
        for name in self.shared if set(named) & set(entries) else ():
            if name.startswith(_ATTACHED) and name not in named:
                own, original = shards.whole(entries[name]), self._originals.get(name, "")
                if original in named and own.equal(shards.whole(entries[original]).to(own)):
                    named[name] = named[original]
                else:
                    named[name], self.not_in_start = to_tensor(own), [*self.not_in_start, name]
        return named

    def _with_adapter_names(self, tensors: Mapping[str, Tensor]) -> Mapping[str, Tensor]:
        if not self.has_adapter or set(self.shared) <= set(tensors):
            return tensors
        names = self._names_in_adapter()
        return {names.get(name, name): one for name, one in tensors.items()}

    def _names_in_adapter(self) -> dict[str, str]:
        """The entry for each name in PEFT's file; or that name again, if PEFT computes it."""
        markers = {name: torch.empty(one.shape, device="meta")
                   for name, one in self.entries().items()}
        own = {id(one): name for name, one in markers.items()}
        return {saved: own.get(id(one), saved) for saved, one in self._as_adapter(markers).items()}

    def _as_adapter(self, model: Mapping[str, torch.Tensor]) -> dict[str, torch.Tensor]:
        module: Any = self._module
        return dict(importlib.import_module("peft").get_peft_model_state_dict(
            module, model, self._adapter, save_embedding_layers=False))

    def changed_frozen(self) -> list[str]:
        changed = [name for name, sample in self._sample_frozen().items()
                   if sample != self._samples[name]]
        if changed and (self._lends or self._borrowed):
            raise ValueError(f"{shortened(changed)} were frozen at the start, so the members share "
                             "their memory, but they have changed: pass share_all=True to Member")
        return changed

    def trains_any(self, names: list[str]) -> bool:
        entries = self.entries()
        return any(entries[name].requires_grad for name in names)

    def not_in_adapter(self) -> int:
        entries = self.entries()
        saved = self._as_adapter({name: torch.empty(one.shape, device="meta")
                                  for name, one in entries.items()})
        trained = sum(entries[name].numel() for name in self.shared
                      if name in entries and entries[name].requires_grad)
        return max(0, trained - sum(one.numel() for one in saved.values()))

    def exclusive_objects(self) -> dict[int, str]:
        entries = self.entries()
        trained = [name for name in self.shared
                   if entries[name].requires_grad and entries[name].numel()]
        return {id(self._module): "one module", id(self._optimizer): "one optimizer",
                **{entries[name].data_ptr(): f"the parameter {name!r}" for name in trained}}

    def _sample_frozen(self) -> dict[str, bytes]:
        entries = self.entries() if self.frozen else {}
        samples = {}
        for name in self.frozen:
            tensor = shards.local_parts(entries[name].detach())
            count = min(_SAMPLES, tensor.numel())
            places = torch.arange(count, device=tensor.device) * tensor.numel() // max(1, count)
            picked = tensor.reshape(-1)[places] if tensor.is_contiguous() else tensor.take(places)
            samples[name] = to_tensor(picked).array.tobytes()
        return samples


def _as_torch(tensor: Tensor) -> torch.Tensor:
    """Avoids a copy where PyTorch can use the array's memory."""
    flags = tensor.array.flags
    if flags.writeable and flags.c_contiguous and tensor.array.dtype.kind != "V":
        return torch.from_numpy(tensor.array)
    copy: torch.Tensor = to_torch(tensor)
    return copy


def _trained_adapter(module: Any) -> str | None:
    """That of a PEFT model, if it has just one. Others, such as DPO's reference, are frozen."""
    names = list(getattr(module, "peft_config", ()))
    if len(names) > 1:
        trained = {part for name, one in module.named_parameters() if one.requires_grad
                   for part in name.split(".")}
        names = [one for one in names if one in trained]
    return names[0] if len(names) == 1 else None


def _smallest(sizes: Mapping[str, int]) -> list[str]:
    """Of these bytes by name, those that are likely to be drawn anew by each process."""
    chosen = []
    for is_copy, room in (True, 4 * FROZEN_BYTES_MAX), (False, FROZEN_BYTES_MAX):
        for name in sorted(sizes, key=sizes.__getitem__):
            fits = sizes[name] <= (room if is_copy else min(room, _SMALL_TENSOR_BYTES_MAX))
            if fits and (_UNUSED_COPY in name) == is_copy:
                chosen.append(name)
                room -= sizes[name]
    return chosen


def _identity(tensor: torch.Tensor) -> Any:
    if tensor.numel() == 0 or shards.is_sharded(tensor):
        return id(tensor)
    return tensor.device, tensor.data_ptr(), tensor.dtype, tensor.shape, tensor.stride()


def _can_be_averaged(buffer: torch.Tensor) -> bool:
    return buffer.is_floating_point() and bool(
        (buffer.double().abs() <= TRAVELLING_FLOAT_MAX).all())


def _require_plain(name: str, entry: Any) -> None:
    if torch.nn.parameter.is_lazy(entry):
        raise ValueError(f"{name!r} belongs to a lazy module: run one batch through it first")
    if not isinstance(entry, torch.Tensor) or entry.layout != torch.strided or entry.is_quantized:
        raise TypeError(f"the state_dict's entry {name!r} is not a dense tensor; a buffer can be "
                        "left out of it with register_buffer(..., persistent=False)")
    if entry.is_complex() and entry.requires_grad:
        raise TypeError(f"the parameter {name!r} is complex (accepted: real floats); store it as "
                        "pairs, and use torch.view_as_complex in forward")
