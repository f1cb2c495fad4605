"""Messages between processes: what goes in comes out, and any other bytes are rejected."""
import contextlib
import json
import math
import random

import numpy as np
import pytest
from flwr.app import Array, ArrayRecord, ConfigRecord, Error, Message, MetricRecord, RecordDict

from starling.flower import _codec, _messages

REQUEST = _messages.Request("app 1", {"lr": 0.1}, 7, "id", "train.tune", "3", 100.0, 50.0)
CONTENT = RecordDict({
    "model": ArrayRecord([np.arange(6).reshape(2, 3), np.array(True), np.zeros(0, np.uint8)]),
    "own": ArrayRecord({"tree": Array("", (), "custom", b"\0\xff")}),
    "metrics": MetricRecord({"big": 2 ** 70, "infinite": math.inf, "list": [0.5, 1.0], "none": []}),
    "config": ConfigRecord({"bytes": b"\0", "keys": [b"a", b""], "text": "é\ud800", "flag": True})})
REQUEST_MESSAGE = _messages.request_message(REQUEST, 2, CONTENT)
SEEDS = [_messages.pack_request(REQUEST, CONTENT),
         _messages.pack_reply(Message(CONTENT, reply_to=REQUEST_MESSAGE)),
         _messages.pack_reply(Message(Error(2, "reason"), reply_to=REQUEST_MESSAGE))]


def read_both_ways(data):
    """Anything but a value or a ValueError fails the test."""
    with contextlib.suppress(ValueError):
        _messages.unpack_request(_codec.from_bytes(data), 0)
    with contextlib.suppress(ValueError):
        _messages.unpack_reply(_codec.from_bytes(data), REQUEST, 0)


def test_records_keep_their_values_types_and_order():
    request, message = _messages.unpack_request(_codec.from_bytes(_codec.to_bytes(SEEDS[0])), 2)
    assert request == REQUEST and message.content == CONTENT
    assert repr(message.content) == repr(CONTENT) and list(message.content) == list(CONTENT)


def test_a_list_that_has_grown_by_append_still_travels():
    record = MetricRecord({"losses": [1]})
    record["losses"].append(np.float32(0.5))
    assert _codec.unpack(_codec.pack({}, RecordDict({"m": record})))[1]["m"]["losses"] == [1, 0.5]


def test_a_reply_is_from_the_node_that_was_asked():
    metadata = _messages.unpack_reply(SEEDS[1], REQUEST, 5).metadata
    assert (metadata.src_node_id, metadata.reply_to_message_id) == (1005, "id")


@pytest.mark.parametrize("data", [
    b"", b"SFL2" + bytes(8), b"SFL1" + b"\xff" * 8, _codec.to_bytes(SEEDS[1])[:-1],
    _codec.to_bytes(SEEDS[1]) + b"\0", _codec.to_bytes(_codec.Packet(b"[" * 100_000, ())),
    _codec.to_bytes(_codec.Packet(b'[{"created_at": NaN, "ttl": 1}, []]', ()))], ids=len)
def test_malformed_bytes_are_rejected(data):
    with pytest.raises(ValueError, match="malformed Flower message"):
        _messages.unpack_reply(_codec.from_bytes(data), REQUEST, 0)


def test_changed_bytes_give_a_message_or_a_value_error():
    generator = random.Random(1)
    for _ in range(1500):
        data = bytearray(_codec.to_bytes(generator.choice(SEEDS)))
        data[generator.randrange(len(data))] = generator.choice(b'\0\xff019-e"[]{},:')
        read_both_ways(bytes(data))


def replacements(value):
    """The JSON value with each of its parts in turn replaced by a value of each type."""
    yield from [None, True, -1, 10 ** 400, 0.5, "x", [], [[]], {}, {"blob": 99}]
    if isinstance(value, list):
        for index, item in enumerate(value):
            yield from ([*value[:index], new, *value[index + 1:]] for new in replacements(item))
    if isinstance(value, dict):
        for key, item in value.items():
            yield from ({**value, key: new} for new in replacements(item))


def test_a_header_of_any_shape_gives_a_message_or_a_value_error():
    for seed in SEEDS:
        for header in replacements(json.loads(seed.header)):
            read_both_ways(_codec.to_bytes(seed._replace(header=json.dumps(header).encode())))
