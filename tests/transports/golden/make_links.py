#!/usr/bin/env python3
"""Writes links.hex anew: the bytes of docs/protocols/links.md and nat.md, a second time.

Usage: make_links.py > links.hex
"""
import ctypes
import hashlib
import pathlib
import struct
import sys

sys.path.append(str(pathlib.Path(__file__).parents[2] / "messages/security/golden"))
from make import Peer, counting, sodium  # noqa: E402

PIECE = b"piece"
NONCE = 0x0807060504030201
LATER = 0x010203  # microseconds after a session has begun
TOKEN = counting(0x20, 16)


def datagram(kind, token, payload=b"", sent_at=1, echo=0):
    return struct.pack("<BBHQII", 0xd1, kind, len(payload), token, sent_at, echo) + payload


def datagrams():
    """A client opens a session and sends 1,170 bytes, of which the first fragment is lost."""
    asked = b"\x01\x02\x03" + struct.pack("<QQ", NONCE, 120)  # address, nonce, half minutes
    hashed = sodium("crypto_shorthash", 8, asked, ctypes.c_ulonglong(len(asked)),
                    counting(0x30, 16))
    cookie = struct.unpack("<Q", hashed)[0]
    last = struct.pack("<IIII", 1, 0, 1164, 1170) + bytes([7] * 6)
    return {
        "hello": datagram(1, NONCE, bytes(8)),
        "challenge": datagram(2, NONCE, struct.pack("<Q", cookie), sent_at=0),
        "open": datagram(3, cookie, struct.pack("<Q", NONCE)),
        "welcome": datagram(4, cookie),
        "data": datagram(5 | 0x80, cookie, last, sent_at=LATER),
        "ack": datagram(6, cookie, struct.pack("<II", 0, 1024) + b"\x01", LATER, LATER),
        "goodbye": datagram(8, cookie, sent_at=LATER),
        "unknown": datagram(9, cookie, sent_at=0),
    }


def several():
    """A frame goes over one of several channels and is acknowledged, and the sender ends."""
    def head(kind, number):
        return struct.pack("<BQ", kind, number)

    return {
        "route_hello": b"\x01" + TOKEN + struct.pack("<I", 2),
        "route_ack": head(3, 0) + struct.pack("<Q", 1024),
        "route_data": head(2, 0) + PIECE,
        "route_data_acknowledged": head(3, 1) + struct.pack("<Q", 1025),
        "route_ping": head(5, 0),
        "route_pong": head(6, 0),
        "route_goodbye": head(4, 1),
    }


def ways():
    def at(last, port):
        return bytes(10) + b"\xff\xff\x0a\x00\x00" + bytes([last]) + struct.pack("<H", port)

    def places(*some):
        return bytes([len(some)]) + b"".join(some) + bytes(19 * (4 - len(some)))

    peer = Peer(1, 2)
    own = places(at(1, 1000) + b"\x00", at(2, 65535) + b"\x02")
    said = peer.verification + struct.pack("<Q", NONCE) + own
    signature = peer.sign(b"starling/nat/enrolment/1" + said)
    other = hashlib.sha256(Peer(3, 4).verification).digest()
    fields = [
        ("hello", peer.verification + bytes(30)),
        ("challenge", struct.pack("<Q", NONCE)),
        ("enrolment", said + signature),
        ("enrolled", at(3, 7700) + signature[:8]),
        ("search", other + bytes(126)),
        ("introduction", other + TOKEN + struct.pack("<H", 7701) + at(4, 5000) + own
         + signature[:8]),
        ("absent", other),
        ("probe", TOKEN + struct.pack("<I", 3)),
        ("echo", TOKEN + struct.pack("<I", 3)),
        ("relay_request", TOKEN + peer.id),
        ("relay_answer", TOKEN + b"\x01"),
    ]
    return {f"nat_{name}": bytes([0xe1, kind]) + content
            for kind, (name, content) in enumerate(fields, 1)}


def main():
    stream = {"stream": struct.pack("<I", len(PIECE)) + PIECE + b"\xff" * 4}
    discovery = {"announcement": struct.pack("<BIB", 0xa1, 10_000, 4) + b"farmudp://0.0.0.0:7600"}
    for name, content in {**stream, **datagrams(), **several(), **ways(), **discovery}.items():
        print(name, content.hex())


if __name__ == "__main__":
    main()
