#!/usr/bin/env python3
"""Writes members.hex anew: what members say to each other, from its page, a second time.

Usage: make_members.py > members.hex
"""
import struct

from make_frames import HOST_A, HOST_B, NOON, SWARM, array, binary, choice, envelope, number, text
from make import session_root  # found where make_frames looks

TRUE, FALSE = b"\xc3", b"\xc2"
ADDRESS = b"127.0.0.1:7700"
INCARNATION = 1 << 40


def wide(n):
    return struct.pack("<Q", n)


def after_length(t):
    return wide(len(t)) + t


def record(peer, name, incarnation, status, roles):
    """The rumour and its signature."""
    signature = peer.sign(after_length(b"starling/member/1") + peer.id + after_length(name)
                          + after_length(ADDRESS) + wide(incarnation) + wide(status) + wide(roles))
    return choice(0, binary(peer.id), text(name), text(ADDRESS), number(incarnation),
                  number(status), number(roles), binary(signature)), signature


def accusation(subject, accuser, incarnation):
    signature = accuser.sign(after_length(b"starling/accusation/1") + subject.id + accuser.id
                             + wide(incarnation))
    return choice(1, binary(subject.id), binary(accuser.id), number(incarnation),
                  binary(signature))


def prefix(octets):
    return int.from_bytes(octets[:8], "big")


def mix(x):
    x = (x + 0x9e3779b97f4a7c15) % 2**64
    x = (x ^ x >> 30) * 0xbf58476d1ce4e5b9 % 2**64
    x = (x ^ x >> 27) * 0x94d049bb133111eb % 2**64
    return x ^ x >> 31


def fingerprint(peer, incarnation, suspected, signature):
    return mix(mix(prefix(peer.id) ^ mix(2 * incarnation + suspected)) ^ prefix(signature))


def main():
    here, signed_a = record(HOST_A, b"ant", 1, 0, 0)
    suspect, signed_b = record(HOST_B, b"bee", INCARNATION, 0, 0x12345678)
    left, _ = record(HOST_B, b"", INCARNATION + 1, 1, 0)
    charge = accusation(HOST_B, HOST_A, INCARNATION)
    prints = {HOST_A: fingerprint(HOST_A, 1, 0, signed_a),
              HOST_B: fingerprint(HOST_B, INCARNATION, 1, signed_b)}
    view = sum(prints.values()) % 2**64
    views = [0] * 64
    for peer, value in prints.items():
        views[peer.id[0] >> 2] += value
    listed = array(number(prefix(HOST_B.id)), number(INCARNATION), number(1), TRUE)
    gone = array(number(prefix(HOST_A.id)), number(1), number(0), FALSE)
    messages = {
        "ping": choice(0, number(7), number(view), array(here, suspect, charge)),
        "ping_request": choice(1, number(1 << 31), binary(HOST_B.id), array()),
        "ack": choice(2, number(7), number(view), array(charge)),
        "nack": choice(3, number(300)),
        "news": choice(4, array(left)),
        "compare_lists": choice(5, array(*map(number, views))),
        "list_part": choice(6, number(0), number(2**64 - 1), array(listed, gone), array()),
        "question": choice(6, number(1), number(0), array(), array(number(prefix(HOST_B.id)))),
    }
    for name, message in messages.items():
        print(name, message.hex())
    swarm = SWARM + b"/members"
    for name in "datagram", "salted":
        sealed = envelope(HOST_A, HOST_B, session_root(HOST_A, HOST_B, 1, swarm), suite=1, kind=2,
                          signed=True, sequence=NOON + 1, payload=messages["ping"], swarm=swarm,
                          now=NOON, salted=name == "salted")
        print(name, (b"\x02" + sealed).hex())


if __name__ == "__main__":
    main()
