"""What the host of isolated code accepts from its sandbox."""
import json
import socket
import threading

import pytest

from starling._isolation.host import Host


def framed(value):
    text = value if isinstance(value, bytes) else json.dumps(value).encode()
    return len(text).to_bytes(4, "little") + text


@pytest.mark.parametrize("message", [
    b"\xff\xff\xff\xff", framed(b"[" * 5000), framed(b"\xff"), framed(7), framed(["result", 3, 0]),
    *(framed(["call", 0, value]) for value in (
        ["bytes", 1 << 40], ["bytes", -1], ["bytes", "a"], ["yours", 0], ["pickle", ""], []))],
    ids=lambda message: message[4:40].hex())
def test_a_malformed_message_ends_the_channel(message):
    before = set(threading.enumerate())
    near, far = socket.socketpair()
    with near, far, pytest.raises(ValueError):
        far.sendall(message)
        Host(near, {"kind": "client"}).listen()
    for worker in set(threading.enumerate()) - before:
        worker.join(60)
        assert not worker.is_alive()


@pytest.mark.parametrize("kind, name", [("client", "make_key"), ("client", "load_data"),
                                        ("client", "network_open"), ("flower", "run")])
def test_only_the_steps_of_the_plan_s_kind_are_served(kind, name):
    with socket.socket(socket.AF_UNIX) as unused, pytest.raises(ValueError, match="cannot call"):
        Host(unused, {"kind": kind}).serve(name, ["[]", "", {}])
