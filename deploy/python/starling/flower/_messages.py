"""The requests of a ServerApp and the replies of a ClientApp, as packets."""
from __future__ import annotations

import dataclasses
import math
import time
from typing import Any

from flwr.app import Error, Message, Metadata, RecordDict

from starling.flower._codec import Packet, pack, rejecting_malformed, unpack
from starling.flower._internals import SERVER_NODE_ID, make_message
from starling.flower._project import Project, Value

#: Node n has this Flower node id plus n. Flower reserves the smallest ids.
FIRST_NODE_ID = 1000


@dataclasses.dataclass(frozen=True)
class Request:
    """A request without its content."""

    app: str
    run_config: dict[str, Value]
    run_id: int
    message_id: str
    message_type: str
    group_id: str
    created_at: float
    ttl: float

    @property
    def expires_at(self) -> float:
        return self.created_at + self.ttl


def app_label(project: Project) -> str:
    return f"{project.name} {project.version}".strip()


def pack_request(request: Request, content: RecordDict) -> Packet:
    return pack(vars(request), content)


def unpack_request(packet: Packet, node: int) -> tuple[Request, Message]:
    """Raises ValueError for a malformed packet."""
    fields, content = unpack(packet)
    with rejecting_malformed():
        request = Request(**fields)
        texts = request.app, request.message_id, request.message_type, request.group_id
        if not (content is not None and all(isinstance(text, str) for text in texts)
                and isinstance(request.run_id, int) and _is_time(request.created_at)
                and _is_time(request.ttl)
                and all(isinstance(v, (int, float, str)) for v in request.run_config.values())):
            raise TypeError("a field of the request has the wrong type")
        return request, request_message(request, node, content)


def request_message(request: Request, node: int, content: RecordDict) -> Message:
    return make_message(Metadata(
        run_id=request.run_id, message_id=request.message_id, src_node_id=SERVER_NODE_ID,
        dst_node_id=FIRST_NODE_ID + node, reply_to_message_id="", group_id=request.group_id,
        created_at=request.created_at, ttl=request.ttl, message_type=request.message_type), content)


def pack_reply(reply: Message) -> Packet:
    fields: dict[str, Any] = {"created_at": reply.metadata.created_at, "ttl": reply.metadata.ttl}
    if reply.has_error():
        reason = reply.error.reason
        fields.update(code=reply.error.code, reason=None if reason is None else str(reason))
        return pack(fields, None)
    return pack(fields, reply.content)


def unpack_reply(packet: Packet, request: Request, node: int) -> Message:
    """Raises ValueError for a malformed packet.

    Who replied, and to what, is taken from the request: a node cannot claim to be another.
    """
    fields, content = unpack(packet)
    with rejecting_malformed():
        if not (_is_time(fields["created_at"]) and _is_time(fields["ttl"])):
            raise TypeError("a time of the reply is not a number")
        metadata = _reply_metadata(request, node, fields["created_at"], fields["ttl"])
        if content is not None:
            return make_message(metadata, content)
        if not (isinstance(fields["code"], int)
                and isinstance(fields["reason"], (str, type(None)))):
            raise TypeError("the error of the reply has the wrong type")
        return make_message(metadata, Error(fields["code"], fields["reason"]))


def error_reply(request: Request, node: int, code: int, reason: str) -> Message:
    now = time.time()
    metadata = _reply_metadata(request, node, now, max(request.expires_at - now, 0))
    return make_message(metadata, Error(code, reason))


def _reply_metadata(request: Request, node: int, created_at: float, ttl: float) -> Metadata:
    return Metadata(
        run_id=request.run_id, message_id=f"reply-{request.message_id}",
        src_node_id=FIRST_NODE_ID + node, dst_node_id=SERVER_NODE_ID,
        reply_to_message_id=request.message_id, group_id=request.group_id,
        created_at=created_at, ttl=ttl, message_type=request.message_type)


def _is_time(value: Any) -> bool:
    return isinstance(value, (int, float)) and not math.isnan(value)
