#!/usr/bin/env python3
"""Writes host_frames.hex anew: what hosts say to each other, from its pages, a second time.

Usage: make_frames.py > host_frames.hex
"""
import hashlib
import pathlib
import struct
import sys

from blake3 import blake3

sys.path.append(str(pathlib.Path(__file__).parents[4] / "messages/security/golden"))
from make import Peer, binary, counting, envelope, number, own_session, sodium, text  # noqa: E402

SWARM = b"swallows"
NOON = 500_000 * 3_600_000_000  # microseconds since 1970
HOST_A, HOST_B = Peer(1, 2), Peer(100, 101)
SCALAR_A, SCALAR_B = counting(60), counting(61)  # made for the connection
TENSOR = struct.pack("<20000f", *range(20_000))  # 80,000 bytes: it goes beside its letter


def registration(peer, swarm, *more):
    fields = (peer.id, peer.verification, peer.agreement, bytes([1]), bytes([1 + len(more)]), *more,
              b"xchacha20-poly1305", struct.pack("<Q", NOON), swarm)
    said = b"starling/registration/1" + b"".join(struct.pack("<I", len(f)) + f for f in fields)
    return said + peer.sign(said)


def array(*values):
    size = len(values)
    head = bytes([0x90 | size]) if size < 16 else b"\xdc" + struct.pack(">H", size)
    return head + b"".join(values)


def choice_of(index, fields):
    return array(number(index), fields)


def choice(index, *fields):
    return choice_of(index, array(*fields))


def greeting(peer, to):
    def with_signature(signature):
        return array(text(b"forest"), binary(registration(peer, SWARM)),
                     binary(sodium("crypto_scalarmult_base", 32, SCALAR_A)), binary(to.id),
                     number(NOON), binary(signature))

    signature = peer.sign(b"starling/greeting/1" + with_signature(bytes(64)))
    return choice_of(0, with_signature(signature))


def introduction(peer, *more):
    def with_signature(signature):
        return array(binary(registration(peer, SWARM + b"/members", *more)),
                     text(b"127.0.0.1:7600"), number(NOON), b"\xc3", binary(signature))

    signature = peer.sign(b"starling/introduction/1" + with_signature(bytes(64)))
    return b"\x01" + with_signature(signature)


def outline():
    score = b"\xcb" + struct.pack(">d", 0.5)
    update = choice(1, number(7), number(6), number(3), score, binary(b""))
    names = array(binary(blake3(TENSOR)))
    return choice(2, array(number(2), number(5), update), b"\xc2", number(20_000), number(0), names)


def vote():
    return choice(0, number(2), number(5), choice(7, number(7), number(2), binary(b"f" * 32)))


def chunk():
    return choice(3, b"\xc6" + struct.pack(">I", len(TENSOR)) + TENSOR)


def posting(peer):
    def with_signature(hops, signature):
        return array(number(0), number(NOON), number(hops), text(b"weather"), binary(b"rain"),
                     binary(peer.verification), binary(signature))

    signature = peer.sign(b"starling/posting/1/" + SWARM + with_signature(0, bytes(64)))
    return choice_of(6, with_signature(16, signature))


def errand():
    credit = choice(2, number(1 << 20))
    return choice(7, number(3), number(4), credit)


def call_frame():
    segment = array(number(1), number(9), number(4), number(70_000), binary(b"piece"))
    return choice(8, number(1 << 40), number(77), number(300), number(2), number(1), segment)


def sealed(kind, signed, sequence, payload):
    tag, root = own_session(HOST_A, HOST_B, SCALAR_A, SCALAR_B, 1, SWARM)
    return envelope(HOST_A, HOST_B, root, suite=1, kind=kind, signed=signed, session=tag,
                    sequence=NOON + sequence, payload=payload, swarm=SWARM, now=NOON)


def main():
    frames = {
        "greeting": greeting(HOST_A, HOST_B),
        "parcel": choice(1, number(70_000), number(300), binary(b"piece"), b"\xc2"),
        "credit": choice(2, number(1 << 20)),
        "introduction": introduction(HOST_A),
        "salting_introduction": introduction(HOST_A, b"salt"),
        "status": sealed(1, True, 1, choice(1, number(1), b"\xc3", number(9))),
        "outline": sealed(65, True, 2, outline()),
        "chunk_request": sealed(4, False, 3, choice(4, array(binary(bytes(range(32)))))),
        "small_chunk": sealed(3, False, 4, choice(3, binary(b"four"))),
        "vote": sealed(23, True, 5, vote()),
        "posting": sealed(6, False, 6, posting(HOST_A)),
        "errand": sealed(7, False, 7, errand()),
        "call_frame": sealed(8, False, 8, call_frame()),
        "announcement": sealed(9, False, 9,
                               choice(9, b"\xc2", number(5), array(binary(bytes(32))))),
        "forwarded_list": sealed(10, False, 10,
                                 choice(10, binary(b"h"), binary(bytes(64)), binary(b"p"))),
        # Too long for a page of digits: its hash stands for it.
        "chunk_hash": hashlib.blake2b(chunk(), digest_size=32).digest(),
    }
    for name, frame in frames.items():
        print(name, frame.hex())


if __name__ == "__main__":
    main()
