"""The Python members of this process, from making them to the final model."""
from __future__ import annotations

import contextlib
import dataclasses
import threading
from typing import Any, Callable, Iterator, Mapping

import numpy as np

from starling._members import configuration
from starling._members import start as starts
from starling._members.factory import defines
from starling._members.failures import Failures
from starling._members.flat_member import FlatMember, Shared
from starling._members.layout import Layout, Memory
from starling._members.library_files import LibraryFiles
from starling._members.matching import Source, has_fractions, is_positional
from starling._members.module_hooks import ModuleHooks
from starling._members.plan import Plan
from starling._members.random_states import RandomStates
from starling._members.returns import shortened
from starling._members.shared_modules import share_a_module
from starling._members.statistics import running_statistics
from starling._members.tensor_file import hash_of_tensors
from starling._members.tensors import Tensor
from starling._members.torch_threads import ThreadLimit, usable_cores
from starling.client import Array, NumPyClient

SUPPORTED = ("fedprox", "label_flip", "scaffold", "row_privacy")


class LocalMembers:
    """Makes the clients on the calling thread, in order, so that seeds have their usual effect."""

    def __init__(self, factory: Callable[[int], NumPyClient], plan: Plan) -> None:
        self._factory, self._plan = factory, plan
        self.shares_model = plan.shares_model
        self._alone = threading.Event()  # set where members never work at the same time
        self.failures = Failures(plan.info, plan.warn)
        self._clients: dict[int, NumPyClient] = {}
        self._hooks: dict[int, ModuleHooks | None] = {}
        for node in plan.info["local_nodes"]:  # one by one, so that frozen weights exist once
            self._clients[node] = factory(node)
            self._hooks[node] = self._hooks_of(self._clients[node], node)
        self._lone = {node: self._lone_client(node) for node in self._clients
                      if plan.info["alone"]}
        cores = plan.info.get("cores") or usable_cores()
        # Clients that take turns of their own accord, as Flower's do, say how many run at once.
        limits = [getattr(one, "members_at_once", None) for one in self._clients.values()]
        self._at_once = min(plan.threads or cores, len(limits), *filter(None, limits))
        plain = [one for one in self._clients.values() if not hasattr(one, "_join_run")]
        # Private steps seed the global generator in secret, for dropout.
        self._take_turns = self._at_once > 1 and (plan.info["private_rows"]
                                                  or share_a_module(plain) or self._must_repeat())
        if self._take_turns:
            self._at_once = 1
        if self._at_once <= 1:
            self._alone.set()
        self._states = RandomStates(with_torch=bool(plain))
        self._states.follow_caller()
        self._states.are_saved = not plan.info["private_rows"]
        self.threads = ThreadLimit(self._at_once, cores)
        self._first = min(self._clients, default=-1)
        self._members: dict[int, FlatMember] = {}
        self._resumes = False
        self._has_grown = False
        self._public_local: dict[str, Tensor] = {}  # local buffers, before any training
        self._check_that_nothing_is_shared()
        if plan.adapters_only and not all(one and one.has_adapter for one in self._hooks.values()):
            raise ValueError("adapters_only needs a Member whose module is a PEFT model with one "
                             "adapter")
        first = self._hooks.get(self._first)
        if plan.adapters_only and first and (count := first.not_in_adapter()):
            plan.reject(f"adapters_only: PEFT's adapter file would lack {count} trained "
                        "parameters; list their modules in modules_to_save, or save the "
                        "whole model")

    def agree_on_start(self, source: Source | None,
                       exchange: Callable[[bytes], bytes | None] | None) -> None:
        """`exchange` trades this host's payload for the first host's, as `exchange_start` does."""
        hooks, warn = self._hooks.get(self._first), self._plan.warn
        start = self._own_start(self._first, source) if self._clients else None
        if start and exchange:
            start.files = self._library_files() if hooks else start.files
            start.file_hash = hash_of_tensors(source.tensors) if source and source.is_file else ""
        payload = starts.to_payload(start, hooks) if start and exchange else b""
        agreed = exchange(payload) if exchange else None
        if agreed and agreed != payload:
            start = self._adopt(start, starts.from_payload(agreed), source)
        elif agreed is None:
            self.warn_of_late_start()
        # A host without nodes that has heard no start still needs the names and shapes.
        self._start = start or self._own_start(0, source)
        for node, other in self._hooks.items():
            if node != self._first:
                self._align(other, node)
        if hooks and self._plan.joint_model:
            self._public_local = {name: one.copy() for name, one in hooks.read(hooks.local).items()}
        layout = Layout(self._start.shared, self._plan.reject)
        if layout.size == 0:
            raise ValueError("the members have no parameters to train: all are empty or frozen")
        self._shared = Shared(layout, self._start.by_name, self._plan.config_for, self.threads,
                              warn, self._plan.reject, self._states, self.failures)
        if self._take_turns:
            self._shared.turns = threading.RLock()
        for node, (_, lone) in self._lone.items():
            self._align(lone, node)

    def warn_of_late_start(self) -> None:
        hooks = self._hooks.get(self._first)
        if hooks and hooks.frozen and self._plan.info["host"]:
            self._plan.warn("this host's frozen parameters cannot be compared with those of the "
                            "others, which are running already: make sure that they are the same")

    def options(self) -> dict[str, Any]:
        """Returns the members' options for `_native.run`."""
        layout, start = self._shared.layout, self._start
        statistics = running_statistics(start.shared, start.buffers)
        if self._plan.info["personal"] and is_positional(start.shared):
            raise ValueError("strategy.personal needs names: let get_parameters return a dict")
        return {"member": self._member, "lone_member": self._lone_member,
                "start": layout.first_vector(),
                "rows": lambda node: getattr(self._clients.get(node), "_rows", 0),
                "layout": [(start.labels.get(name, name), begin, size, name in statistics)
                           for name, begin, size in layout.blocks()],
                "arrays": layout.arrays_json(),
                "shares_model": self.shares_model, "supports": start.supports,
                "fingerprints": list(self._fingerprints().items())}

    def prepare_to_resume(self) -> None:
        self._resumes = True
        if self._clients:  # the members' states have them; older checkpoints had no offsets
            self._shared.layout.restore_origins({})
        if not all(defines(client, "save_state") for client in self._clients.values()):
            self._plan.warn("a checkpoint holds only the parameters of a client without save_state "
                            "and load_state: the resumed run starts without whatever else the "
                            "client keeps, such as optimizer state")

    def sharing_all(self) -> LocalMembers | None:
        """Returns the same clients with all their floats in the vector; None if they are now."""
        has_moments = any(getattr(one, "_sends_moments", False) for one in self._clients.values())
        if self._members or (len(self._start.names) <= len(self._start.shared) and not has_moments):
            return None
        self.release()
        unused = dict(self._clients)
        return LocalMembers(lambda node: unused.pop(node) if node in unused
                            else self._factory(node),
                            dataclasses.replace(self._plan, share_all=True))

    @contextlib.contextmanager
    def adding(self, clients: Mapping[int, NumPyClient]) -> Iterator[None]:
        """Keeps the new clients unless the block raises. All keep their objects from then on."""
        had_grown, self._has_grown = self._has_grown, True
        try:
            for node, client in clients.items():
                self._clients[node], self._hooks[node] = client, self._hooks_of(client, node)
                self._align(self._hooks[node], node)
            self._check_that_nothing_is_shared()
            yield
        except Exception:
            self._has_grown = had_grown
            for node in clients:
                self._clients.pop(node, None)
                self._hooks.pop(node, None)
            raise

    def release(self) -> None:
        """After the run, the user may change each module by itself."""
        for hooks in filter(None, self._hooks.values()):
            hooks.release()

    def reset_local_buffers(self) -> None:
        """Gives them the values that they have in a joint model."""
        for hooks in filter(None, self._hooks.values()):
            hooks.write(self._public_local)

    def config_files(self) -> dict[str, bytes]:
        return self._library_files().config_files()

    def trained_names(self) -> list[str]:
        return self._shared.layout.names

    def adapter_files(self, model: Mapping[str, Tensor], metadata: Mapping[str, str]
                      ) -> dict[str, bytes]:
        hooks, files = self._hooks.get(self._first), self._library_files()
        adapter = hooks.adapter_in(model) if hooks else files.renamed(model)
        if not adapter:
            self._plan.warn("only a running member can write PEFT's files for this adapter; "
                            "model.safetensors has its parameters")
        return files.adapter_files(adapter, metadata) if adapter else {}

    def final_model(self, vector: Array, node: int | None = None,
                    joint: Mapping[str, Tensor] | None = None, with_frozen: bool = True
                    ) -> dict[str, Tensor]:
        """Returns the whole model. What does not travel is that of `node`, or of the first member.

        In a private run that has no noise, so it keeps its initial value instead. Frozen
        parameters are those of `joint`, if it is given.
        """
        if vector.size < self._shared.layout.size:
            vector = self._shared.layout.completed(vector, lambda name: any(
                one in self._start.labels.get(name, name) for one in self._plan.info["personal"]))
        # Only members that the runtime has used have loaded their state from a checkpoint.
        node = min(self._members, default=self._first) if node is None else node
        start, hooks = self._start, self._hooks.get(node)
        self._require_same_frozen()
        tensors = self._shared.layout.decode(vector, self._final_memory(vector))
        if hooks is None:
            tensors.update({name: one.copy() for name, one in start.unshared.items()})
        else:
            tensors.update({name: joint[name] for name in hooks.frozen if joint})
            rest = [name for name in hooks.frozen * with_frozen + hooks.local
                    if name not in tensors]
            tensors.update({name: one.copy() for name, one in hooks.read(rest).items()})
        tensors.update(self._public_local)
        sources = {name: start.aliases.get(name, name) for name in start.names or tensors}
        missing = [name for name, source in sources.items() if source not in tensors]
        if missing and with_frozen:
            self._plan.warn(f"no member runs here, so the model lacks the frozen parameters "
                            f"{shortened(missing)}: load it with strict=False")
        return {name: tensors[source] for name, source in sources.items() if source in tensors}

    def _library_files(self) -> LibraryFiles:
        hooks = self._hooks.get(self._first)
        return hooks.library_files(self._plan.adapters_only) if hooks else self._start.files

    def _fingerprints(self) -> dict[str, str]:
        """The runtime compares them with a checkpoint, and with hosts that come late."""
        hooks = self._hooks.get(self._first)
        if hooks is None:
            return {}
        found = configuration.fingerprints(hooks.configuration)
        # A member's own state has these hashes too, and names the parameters that differ.
        if self._plan.info["host"] and (large := hooks.frozen_hashes()):
            found["the large frozen parameters"] = " ".join(large.values())
        return found

    def _must_repeat(self) -> bool:
        """Dropout draws from one global generator, so with a seed its members take turns."""
        return "swarm.seed" in self._plan.info["keys_set"] and not self._plan.threads and any(
            getattr(one, "_has_dropout", False) for one in self._clients.values())

    def _require_same_frozen(self) -> None:
        used = [one.hooks for one in self._members.values() if one.hooks and self._resumes]
        if len({hooks.frozen_hash() for hooks in used}) > 1:
            raise ValueError("some members had no state in the checkpoint, and have trained with "
                             "other frozen parameters than the rest: make the modules as in the "
                             "first run, with the same torch.manual_seed")

    def _final_memory(self, vector: Array) -> Memory:
        members = [self._members[node] for node in sorted(self._members)]
        memory = Memory(members[0].memory.kept if members and not self._plan.joint_model else {})
        for member in members:
            memory.changed |= member.memory.changed
        memory.floats = set(self._shared.floats_since)
        if not members:  # nobody here has seen whether integers come back as floats
            memory.floats.update(self._shared.layout.names_where(
                vector, lambda part: np.asarray(has_fractions(Tensor(part, "float32")))))
        return memory

    def _member(self, node: int) -> FlatMember:
        """Called by the runtime, and again when it restarts a node."""
        if (node in self._members and not self._has_grown) or node not in self._clients:
            client = self._factory(node)
            if client is not self._clients.get(node):
                hooks = self._hooks_of(client, node)
                self._align(hooks, node)
                self._clients[node], self._hooks[node] = client, hooks
        member = FlatMember(self._clients[node], node, self._hooks[node], self._shared)
        self._members[node] = member
        return member

    def _lone_client(self, node: int) -> tuple[NumPyClient, ModuleHooks | None]:
        client, used = self._factory(node), self._clients[node]
        if client is used or getattr(client, "module", client) is getattr(used, "module", used):
            raise ValueError("evaluation.alone needs a second, untrained client for each node: "
                             "pass a function that makes a new one each time")
        return client, self._hooks_of(client, node)

    def _lone_member(self, node: int) -> FlatMember:
        client, hooks = self._lone.pop(node) if node in self._lone else self._lone_client(node)
        getattr(client, "forget_state", lambda: None)()
        return FlatMember(client, node, hooks, dataclasses.replace(
            self._shared, failures=self.failures.while_alone(),
            config=lambda node, number, _: self._plan.config_for(node, number, False)))

    def _hooks_of(self, client: NumPyClient, node: int) -> ModuleHooks | None:
        join = getattr(client, "_join_run", None)
        if join is None:
            return None
        hooks: ModuleHooks | None = join(self._plan, node, self._alone.is_set)
        for other in filter(None, list(self._hooks.values())[:len(self._plan.devices) or 1]):
            if hooks and hooks.share_frozen_with(other):
                break
        return hooks

    def _own_start(self, node: int, source: Source | None) -> starts.Start:
        clients = list(self._clients.values()) or [self._factory(node)]
        hooks = self._hooks[node] if self._clients else self._hooks_of(clients[0], node)
        start = starts.first_start(clients[0], node, hooks, {"round": 0, "node": node}, source,
                                   self._plan.warn)
        if hooks:
            starts.label_personal(start, hooks, self._plan.info["personal"], self._plan.warn)
        start.supports = [name for name in SUPPORTED
                          if all(name in getattr(one, "supports", ()) for one in clients)]
        if not all(self._hooks.values() if self._clients else [hooks]):  # Member's own loop
            start.supports = [name for name in start.supports if name in SUPPORTED[:2]]
        return start

    def _adopt(self, start: starts.Start | None, first: starts.Start, source: Source | None
               ) -> starts.Start:
        if source and source.is_file and first.file_hash not in (
                None, start.file_hash if start else hash_of_tensors(source.tensors)):
            raise ValueError(f"{source.label}: all begin with the parameters of the first host "
                             "that has a member; give the same model to that host")
        if start is None:
            return first
        starts.adopt(start, self._hooks[self._first], first, self._plan.warn)
        return start

    def _align(self, hooks: ModuleHooks | None, node: int) -> None:
        first = self._hooks.get(self._first)
        if hooks is None or first is None:
            return
        try:
            hooks.copy_unshared_from(first)
        except ValueError as error:
            raise ValueError(f"the members of nodes {node} and {self._first} have different "
                             f"models: {error}") from None

    def _check_that_nothing_is_shared(self) -> None:
        owners: dict[int, int] = {}
        for node, hooks in self._hooks.items():
            for address, what in (hooks.exclusive_objects() if hooks else {}).items():
                if owners.setdefault(address, node) == node:
                    continue
                message = (f"the members of nodes {owners[address]} and {node} share {what}: make "
                           "a new module and optimizer for each node")
                if self._at_once > 1:
                    raise ValueError(message)
                self._plan.warn(message)  # they take turns, so only the optimizer's state mixes
                return
