"""The Grid of a dry run: it records what a ServerApp sends, and answers with probes."""
from __future__ import annotations

import contextlib
import dataclasses
from typing import Any, Iterable, Mapping

from flwr.app import Message

from starling.flower import _messages
from starling.flower._clients import Clients
from starling.flower._codec import Packet
from starling.flower._grid import BaseGrid
from starling.flower._no_writes import writes_discarded
from starling.flower._probes import Probes
from starling.flower._project import Project
from starling.flower._template import Schedule, Template, as_evaluation


@dataclasses.dataclass
class Recording:
    """The messages of all rounds, and what else the ServerApp has shown."""

    train: Schedule
    evaluate: Schedule
    rounds: int | None  #: The app's own number.
    recorded: int = 0  #: The rounds that it has begun.
    addressed: int = 0  #: The nodes of its first round.
    guesses_evaluation: bool = False
    strategies: list[str] = dataclasses.field(default_factory=list)  #: Wrappers come first.
    replaced: list[str] = dataclasses.field(default_factory=list)  #: By a section of the swarm.
    weighted_by: str | None = None
    samples_nodes: bool = False
    evaluates_centrally: bool = False
    drops_missing: bool = False  #: An array that no reply has is no longer sent.
    differences: list[str] = dataclasses.field(default_factory=list)  #: From the swarm's algorithm.


class Recorded(BaseException):
    """Unwinds the ServerApp, past its `except Exception`."""


class RecordingGrid(BaseGrid):
    """Messages before the first train message go to the real clients."""

    def __init__(self, project: Project, clients: Clients, info: Mapping[str, Any],
                 own_rounds: int | None, probes: Probes) -> None:
        super().__init__(project, clients.size)
        self.recording = Recording(Schedule(clients.size), Schedule(clients.size), own_rounds)
        self.info, self.probes = info, probes
        self.wanted: int | None = info["rounds"] if "rounds.max" in info["keys_set"] else None
        #: The round in which a loop of the app's own is stopped. The second shows the first mean.
        self.last: int | None = min(own_rounds or 10_000, max(2, self.wanted or 10_000))
        self.guards = contextlib.ExitStack()
        self._clients, self._local_nodes = clients, info["local_nodes"]
        self._replies: dict[str, Message] = {}
        self._open: dict[str, dict[int, Packet]] = {"train": {}, "evaluate": {}}

    def push_messages(self, messages: Iterable[Message]) -> list[str]:
        listed = list(messages)
        kinds = [one.metadata.message_type.partition(".")[0] for one in listed]
        if "train" in kinds:
            self._enter_round(listed[kinds.index("train")])
        elif not self.recording.recorded:
            return [self._answer(message) for message in listed]
        elif listed:
            self.probes.compare(listed[0].content)
        message_ids = [self._probe(message, kind) for message, kind in zip(listed, kinds)]
        if self.recording.recorded == self.last:
            raise Recorded
        return message_ids

    def close_round(self) -> None:
        recording, packets = self.recording, self._open
        self._open = {"train": {}, "evaluate": {}}
        recording.addressed = recording.addressed or len(packets["train"])
        for schedule, kind in (recording.train, "train"), (recording.evaluate, "evaluate"):
            if packets[kind]:
                schedule.add(recording.recorded, packets[kind])

    def guess_evaluation(self) -> None:
        """For a ServerApp that has not got past its first train messages."""
        if self.recording.recorded == 1 and self._open["train"] and not self._open["evaluate"]:
            self.recording.guesses_evaluation = True
            self._open["evaluate"] = {node: as_evaluation(packet)
                                      for node, packet in self._open["train"].items()}

    def _enter_round(self, first: Message) -> None:
        node, request = self._accept(first)
        if not self.recording.recorded:
            Template({node: _messages.pack_request(request, first.content)}, 1).initial_arrays()
            self._clients.states.follow_caller()
            self.guards.enter_context(writes_discarded())
        elif node not in self._open["train"] and self.probes.is_current(first.content):
            return  # it sends the messages of a round one by one
        self.close_round()
        self.recording.recorded += 1
        self.probes.begin_round(first.content)

    def _probe(self, message: Message, kind: str) -> str:
        node, request = self._accept(message)
        if kind not in self._open:
            raise ValueError(f"it sends {request.message_type} between its rounds")
        packet = self._open[kind][node] = _messages.pack_request(request, message.content)
        copy = _messages.unpack_request(packet, node)[1]
        content = self.probes.reply(node, copy.content if kind == "train" else None)
        self._replies[request.message_id] = Message(content, reply_to=copy)
        return request.message_id

    def _pull(self, message_ids: list[str] | None) -> list[Message]:
        self._check_running()
        wanted = list(self._replies) if message_ids is None else message_ids
        return [self._replies.pop(key) for key in wanted if key in self._replies]

    def send_and_receive(self, messages: Iterable[Message], *,
                         timeout: float | None = None) -> list[Message]:
        return self.pull_messages(self.push_messages(messages))

    def _answer(self, message: Message) -> str:
        node, request = self._accept(message)
        if node not in self._local_nodes:
            if request.message_type != "get_parameters":
                raise ValueError(f"the ServerApp sends {request.message_type} to node {node} "
                                 "before training, but without a server it reaches only the "
                                 "nodes of this process")
            node = min(self._local_nodes, default=node)
        reply = self._clients.handle(node, _messages.pack_request(request, message.content))
        self._replies[request.message_id] = _messages.unpack_reply(reply, request, node)
        return request.message_id
