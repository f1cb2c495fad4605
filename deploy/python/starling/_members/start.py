"""The parameters that all members begin with, in one process and across hosts."""
from __future__ import annotations

import dataclasses
import importlib
import json
from typing import Any, Callable, Mapping

from starling._members import configuration, tensor_file, tensor_format
from starling._members.factory import defines
from starling._members.library_files import LibraryFiles
from starling._members.matching import Source, Target, is_positional, match
from starling._members.module_hooks import ModuleHooks
from starling._members.returns import named_tensors, shortened
from starling._members.tensors import Tensor
from starling.client import NumPyClient

Warn = Callable[[str], None]


@dataclasses.dataclass
class Start:
    """A model as the first member has it."""

    shared: dict[str, Tensor]  # what travels, in order
    by_name: bool = False  # clients get a dict
    supports: list[str] = dataclasses.field(default_factory=list)
    # The rest is for models with entries that do not travel.
    names: list[str] = dataclasses.field(default_factory=list)
    aliases: dict[str, str] = dataclasses.field(default_factory=dict)
    unshared: dict[str, Tensor] = dataclasses.field(default_factory=dict)  # as a host sent them
    buffers: list[str] = dataclasses.field(default_factory=list)  # shared, but not trained
    # By name, of frozen parameters that are too large to send.
    frozen_hashes: dict[str, str] = dataclasses.field(default_factory=dict)
    labels: dict[str, str] = dataclasses.field(default_factory=dict)  # see `label_personal`
    configuration: dict[str, str] = dataclasses.field(default_factory=dict)  # as a host sent it
    files: LibraryFiles = LibraryFiles()
    file_hash: str | None = None  # of the tensors of `start_from`, if any; None from release 0.5.0


def source_of(initial_parameters: Any, start_from: str | None, warn: Warn) -> Source | None:
    """Returns the parameters that the user has named, if any."""
    if start_from is not None:
        try:
            file = tensor_file.read(start_from)
        except ValueError as error:
            raise ValueError(f"start_from: {error}") from None
        for text in file.warnings:
            warn(text)
        return Source(f"start_from: {start_from}", file.tensors, file.ordered, is_file=True)
    if initial_parameters is None:
        return None
    if hasattr(initial_parameters, "tensor_type"):  # Flower's Parameters
        flower = importlib.import_module("flwr.common")
        initial_parameters = flower.parameters_to_ndarrays(initial_parameters)
    label = "initial_parameters"
    return Source(label, named_tensors(initial_parameters, label), True)


def first_start(client: NumPyClient, node: int, hooks: ModuleHooks | None, config: dict[str, Any],
                source: Source | None, warn: Warn) -> Start:
    """Returns the client's parameters, or those of `source` in the client's form."""
    if hooks is not None:
        start = Start(_copies(hooks.read(hooks.shared)), names=hooks.names, aliases=hooks.aliases,
                      buffers=hooks.buffers)
    else:
        parameters = client.get_parameters(config) if defines(client, "get_parameters") else []
        tensors = named_tensors(parameters, f"get_parameters of node {node}")
        if not tensors and source is None:
            raise TypeError(f"{type(client).__name__} gives no parameters to begin with: define "
                            "get_parameters(config), or pass initial_parameters to train")
        if not tensors and source is not None:
            return start_of(source)
        start = Start(_copies(tensors), by_name=isinstance(parameters, Mapping))
    if source is not None:
        _overwrite(start, hooks, source, warn)
    return start


def start_of(source: Source) -> Start:
    """For clients that say nothing about their parameters."""
    by_name = not is_positional(source.tensors)
    tensors = named_tensors(source.tensors, source.label)
    names = list(tensors) if by_name else sorted(tensors, key=int)
    return Start({name: tensors[name].copy() for name in names}, by_name)


def to_payload(start: Start, hooks: ModuleHooks | None) -> bytes:
    """Returns what other hosts need to begin with the same model."""
    unshared: dict[str, Tensor] = {}
    if hooks is not None:
        unshared = hooks.read(hooks.local + hooks.small_frozen)
    unshared = {name: one for name, one in unshared.items() if one.dtype in tensor_format.CODES}
    notes = {"shared": list(start.shared), "by_name": start.by_name, "supports": start.supports,
             "names": start.names, "aliases": start.aliases,
             "frozen_hash": "",  # release 0.5.0 requires the key, and compares the hashes below
             "buffers": start.buffers, "labels": start.labels,
             "frozen_hashes": hooks.frozen_hashes() if hooks else None,
             "configuration": hooks.configuration if hooks else {},
             "files": dataclasses.asdict(start.files), "file_hash": start.file_hash}
    return tensor_format.encode({**start.shared, **unshared}, {"start": json.dumps(notes)})


def from_payload(payload: bytes) -> Start:
    """Any bytes give a start or a ValueError."""
    try:
        tensors, metadata = tensor_format.decode(payload)
        notes = tensor_format.parse_json(metadata["start"], "its description")
        shared = named_tensors({name: tensors.pop(name) for name in notes["shared"]}, "a tensor")
        hashes = notes["frozen_hashes"] or {}
        return Start(shared, bool(notes["by_name"]), [str(one) for one in notes["supports"]],
                     [str(one) for one in notes["names"]],
                     {str(a): str(b) for a, b in notes["aliases"].items()},
                     tensors, [str(one) for one in notes["buffers"]],
                     {name: str(one) for name, one in hashes.items()},
                     {name: str(one) for name, one in notes.get("labels", {}).items()},
                     {name: str(one) for name, one in notes.get("configuration", {}).items()},
                     LibraryFiles.of_notes(notes.get("files", {})), notes.get("file_hash"))
    except (ValueError, KeyError, TypeError, AttributeError) as error:
        raise ValueError(f"the first host's initial parameters cannot be read: {error}") from None


def adopt(start: Start, hooks: ModuleHooks | None, first: Start, warn: Warn) -> None:
    """Replaces `start`, and what `hooks` has beside it, with the first host's parameters."""
    label = "the first host's model"
    if hooks is None or not first.names:
        _overwrite(start, hooks, Source(label, first.shared, True), warn)
        if start.by_name and set(start.shared) == set(first.shared):
            start.shared = {name: start.shared[name] for name in first.shared}
        return
    if list(first.shared) != hooks.shared:
        differing = sorted(set(first.shared) ^ set(hooks.shared)) or "their order"
        raise ValueError(f"{label} trains other parameters than this host's; they differ in "
                         f"{differing if isinstance(differing, str) else shortened(differing)}")
    if other := configuration.difference(hooks.configuration, first.configuration):
        raise ValueError(f"the first node's model has {other}; all nodes need the same "
                         "configuration, so name the labels in the code and not from the data")
    if other := hooks.other_frozen(first.frozen_hashes):
        raise ValueError(f"{label} has {other}, and they are too large to be sent: load the same "
                         "file on every host, or call torch.manual_seed before making the module")
    _overwrite(start, hooks, Source(label, {**first.shared, **first.unshared}, True),
               warn if hooks.frozen_are_small() else lambda _text: None)


def label_personal(start: Start, hooks: ModuleHooks, parts: list[str], warn: Warn) -> None:
    """The runtime chooses by parts of names, so a label has the `type:` that it matches."""
    types = hooks.layer_types() if parts else {}
    for name, classes in types.items():
        matched = [part for part in parts if part.startswith("type:")
                   and any(part.removeprefix("type:") in one for one in classes)]
        start.labels[name] = " ".join([name, *matched])
    norms = {name: any(part in start.labels[name] for part in parts)
             for name, classes in types.items() if "_BatchNorm" in classes}
    shared = sorted({name.rpartition(".")[0] for name, is_own in norms.items() if not is_own})
    if shared and 2 * sum(norms.values()) > len(norms):
        warn(f"strategy.personal has most BatchNorm layers, but {shortened(shared)} are shared: "
             "`type:BatchNorm` names all of them")


def _overwrite(start: Start, hooks: ModuleHooks | None, source: Source, warn: Warn) -> None:
    whole = start.shared if hooks is None else hooks.read(hooks.names)
    if hooks is not None:
        source = source._replace(tensors=hooks.with_own_names(source.tensors))
        if hooks.has_adapter and set(source.tensors) <= set(start.shared):  # all that PEFT saves
            whole = start.shared
    found = match(source, Target(whole, list(start.shared), start.aliases), warn)
    start.shared = {name: found[name] for name in start.shared}
    if hooks is not None:
        hooks.write(found)


def _copies(tensors: Mapping[str, Tensor]) -> dict[str, Tensor]:
    return {name: one.copy() for name, one in tensors.items()}
