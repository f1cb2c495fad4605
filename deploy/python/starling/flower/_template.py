"""Makes the messages of any round from those that the ServerApp sent in a dry run."""
from __future__ import annotations

import dataclasses
import re
import time
from typing import Any, Collection, Mapping

import numpy as np
from flwr.app import Array, ArrayRecord, ConfigRecord, Message, RecordDict

from starling.flower import _codec, _messages
from starling.flower._internals import DEFAULT_TTL, LEGACY_EVALUATE, LEGACY_TRAIN
from starling.flower._messages import Request

_ROUND_KEY = re.compile(r"((server|current|curr|cur|global|fl)[-_]?)?"
                        r"(round|rnd)([-_]?(num|number|id|idx))?", re.IGNORECASE)
_MU_KEYS = ("proximal-mu", "proximal_mu")
_RUN_AS_WRITTEN = "run the app as written, with its server"


class Template:
    """The recorded messages of one type and round. A node without its own gets the common one."""

    def __init__(self, packets: Mapping[int, _codec.Packet], nodes: int, number: int = 1) -> None:
        self._packets, self._round = packets, number
        self._first = min(packets)
        contents = [_messages.unpack_request(packet, 0)[1].content for packet in packets.values()]
        self._content = contents[0]
        if any(_models(other) != _models(self._content) for other in contents[1:]):
            raise ValueError("the ServerApp sends its nodes different arrays, but a swarm trains "
                             f"one model; {_RUN_AS_WRITTEN}")
        if len(packets) < nodes and any(other != self._content for other in contents[1:]):
            raise ValueError(f"the ServerApp configures each node differently, but only "
                             f"{len(packets)} of {nodes} in round {number}; {_RUN_AS_WRITTEN}")

    def initial_arrays(self) -> dict[str, Any]:
        arrays = named_arrays(self._content)
        if not any(array.size for array in arrays.values()):
            raise ValueError("the ServerApp's first train message has no parameters. A swarm "
                             "aggregates arrays of fixed shapes, which rules out tree models and "
                             f"secure aggregation; {_RUN_AS_WRITTEN}")
        return arrays

    def config(self) -> dict[str, Any]:
        """All values of its ConfigRecords."""
        return {key: value for record in self._content.values()
                if isinstance(record, ConfigRecord) for key, value in record.items()}

    def drop_arrays(self) -> Template:
        """Keeps only their names, to save memory."""
        blank = dict.fromkeys(named_arrays(self._content), Array(np.zeros(0)))
        packets = {}
        for node, packet in self._packets.items():
            request, message = _messages.unpack_request(packet, node)
            self._content = with_arrays(message.content, blank)
            packets[node] = _messages.pack_request(request, self._content)
        self._packets = packets
        return self

    def settings(self, node: int, round_number: int) -> tuple[str, _codec.Packet]:
        """All of a message but its arrays and its identity."""
        request, content = self._for_round(node, round_number, None)
        for name in _models(content):
            content[name] = ArrayRecord()
        return request.message_type, _codec.pack({}, content)

    def has_proximal_mu(self) -> bool:
        return any(key in self.config() for key in _MU_KEYS)

    def message(self, node: int, round_number: int, arrays: Mapping[str, Any],
                proximal_mu: float | None = None, omitted: Collection[str] = ()
                ) -> tuple[Request, Message]:
        request, content = self._for_round(node, round_number, proximal_mu)
        with_arrays(content, {name: Array(one) for name, one in arrays.items()}, omitted)
        return request, _messages.request_message(request, node, content)

    def _for_round(self, node: int, round_number: int, proximal_mu: float | None
                   ) -> tuple[Request, RecordDict]:
        packet = self._packets.get(node) or self._packets[self._first]
        request, recorded = _messages.unpack_request(packet, node)
        content = recorded.content
        for record in content.values():
            if isinstance(record, ConfigRecord):
                _update_config(record, self._round, round_number, proximal_mu)
        request = dataclasses.replace(
            request, message_id=f"{request.message_type}-{round_number}-{node}",
            group_id=str(round_number if request.group_id == str(self._round)
                         else request.group_id),
            created_at=time.time(), ttl=DEFAULT_TTL)
        return request, content


class Schedule:
    """The templates of one type. Each holds from its round on, until the settings change."""

    def __init__(self, nodes: int) -> None:
        self.templates: dict[int, Template] = {}
        self._nodes = nodes

    def add(self, number: int, packets: Mapping[int, _codec.Packet]) -> None:
        new = Template(packets, self._nodes, number)
        if not self.templates:
            self.templates[number] = new
        elif any(self.at(number).settings(node, number) != new.settings(node, number)
                 for node in packets):
            self.templates[number] = new.drop_arrays()

    def at(self, number: int) -> Template:
        return self.templates[max((one for one in self.templates if one <= number),
                                  default=min(self.templates))]

    def first_difference(self, other: Schedule) -> int | None:
        """The first round with other settings."""
        if not (self.templates and other.templates):
            return None
        return next((number for number in sorted({*self.templates, *other.templates})
                     for node in range(self._nodes) if self.at(number).settings(node, number)
                     != other.at(number).settings(node, number)), None)


def with_arrays(content: RecordDict, arrays: Mapping[str, Array], omitted: Collection[str] = ()
                ) -> RecordDict:
    """Replaces the arrays of `content`. The names are those of `named_arrays`."""
    models = _models(content)
    for name, model in models.items():
        prefix = f"{name}/" if len(models) > 1 else ""
        for key in list(model):
            if prefix + key not in arrays:
                raise ValueError(f"a message of the ServerApp has the array {prefix}{key}, which "
                                 f"is not trained; {_RUN_AS_WRITTEN}")
            model[key] = arrays[prefix + key]
            if prefix + key in omitted:
                del model[key]
    return content


def as_evaluation(train_packet: _codec.Packet) -> _codec.Packet:
    """An evaluate message with the content of a train message."""
    request, message = _messages.unpack_request(train_packet, 0)
    content = RecordDict({name.replace(LEGACY_TRAIN, LEGACY_EVALUATE): record
                          for name, record in message.content.items()})
    return _messages.pack_request(dataclasses.replace(request, message_type="evaluate"), content)


def named_arrays(content: RecordDict) -> dict[str, Any]:
    """All arrays by their keys; as RECORD/KEY if there are several ArrayRecords."""
    models = _models(content)
    arrays = {}
    for name, model in models.items():
        for key, array in model.items():
            if not array.data:  # the legacy API's placeholder for an empty list
                continue
            try:
                arrays[f"{name}/{key}" if len(models) > 1 else key] = array.numpy()
            except (TypeError, ValueError):
                raise ValueError(f"the array {key} of {name} is serialized as {array.stype!r}, "
                                 f"which only the app can read; {_RUN_AS_WRITTEN}") from None
    return arrays


def _models(content: RecordDict) -> dict[str, ArrayRecord]:
    return {name: record for name, record in content.items() if isinstance(record, ArrayRecord)}


def _update_config(config: ConfigRecord, recorded: int, round_number: int,
                   proximal_mu: float | None) -> None:
    for key, value in config.items():
        if (_ROUND_KEY.fullmatch(key) and value in (recorded, str(recorded))
                and not isinstance(value, bool)):
            config[key] = type(value)(round_number)
        elif key in _MU_KEYS and proximal_mu is not None:
            config[key] = proximal_mu
