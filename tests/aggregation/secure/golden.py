#!/usr/bin/env python3
"""A second implementation of docs/protocols/secure-aggregation.md, on other libraries.

It computes what member 1 of test_bucket.hpp sends and receives when member 3 drops out before its
input. `golden.py` fails if golden.txt differs; `golden.py --update` writes that file.
"""
import hashlib
import hmac
import pathlib
import struct
import sys

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey
from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDFExpand
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

ORDER = 2**252 + 27742317777372353535851937790883648493
LABEL = b"starling secure sum 1 "
SIZE, THRESHOLD, COLLUDERS, DIMENSION = 4, 3, 1, 5
KINDS = ("signed_keys key_list share_upload share_delivery masked_input survivor_list "
         "confirmation confirmation_list revealed_shares").split()


def wide(number):
    return number.to_bytes(32, "little")


def joined(parts):
    return b"".join(struct.pack("<Q", part) if isinstance(part, int) else part for part in parts)


def digest(*parts):
    return hashlib.blake2b(joined(parts), digest_size=32).digest()


def public(key):
    return key.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw)


def pack(value):
    """msgpack, as far as these small values need it."""
    if isinstance(value, int):
        return bytes([value])
    if isinstance(value, bytes):
        return bytes([0xc4, len(value)]) + value
    return bytes([0x90 + len(value)]) + b"".join(map(pack, value))


def key_stream(key, size):
    return Cipher(algorithms.AES(key), modes.CTR(bytes(16))).encryptor().update(bytes(size))


def encrypt(key, text):
    """XChaCha20-Poly1305 with a nonce of zeros. HChaCha20 is a block without the final addition."""
    chacha = Cipher(algorithms.ChaCha20(key, bytes(16)), None).encryptor()
    block = struct.unpack("<16I", chacha.update(bytes(64)))
    constants = struct.unpack("<4I", b"expand 32-byte k")
    words = [(word - constant) % 2**32 for word, constant in zip(block, constants)]
    return ChaCha20Poly1305(struct.pack("<8I", *words, *block[12:])).encrypt(bytes(12), text, None)


SIGNERS = [Ed25519PrivateKey.from_private_bytes(wide(i + 1)) for i in range(SIZE)]
SESSION = digest(LABEL + b"session", wide(1), 7, 2, wide(3), SIZE, THRESHOLD, COLLUDERS, DIMENSION,
                 *(hashlib.sha256(public(signer)).digest() for signer in SIGNERS))


def expand(key, info, size=32):
    return HKDFExpand(SHA256(), size, info).derive(key)


def derive(secret, label):
    return expand(hmac.digest(SESSION, secret, "sha256"), label.encode())


def polynomial(seed):
    """Returns the function from x to the 32 bytes of its value."""
    terms = [int.from_bytes(expand(seed, joined([k]), 64), "little") for k in range(THRESHOLD)]
    return lambda x: wide(sum(term * x**k for k, term in enumerate(terms)) % ORDER)


class Member:
    def __init__(self, index):
        entropy = wide(1000 + index)
        self.index = index
        self.key_at = polynomial(derive(entropy, "mask polynomial"))
        self.seed_at = polynomial(derive(entropy, "seed polynomial"))
        self.channel = X25519PrivateKey.from_private_bytes(derive(entropy, "channel key"))
        self.mask = X25519PrivateKey.from_private_bytes(derive(self.key_at(0), "mask key"))
        keys = [public(self.channel), public(self.mask), derive(self.seed_at(0), "seed hash")]
        self.hashed = [index, *keys]
        signature = SIGNERS[index].sign(LABEL + b"keys" + digest(SESSION, *self.hashed))
        self.signed_keys = [index, public(SIGNERS[index]), *keys, signature]

    def shares_for(self, other):
        channel = derive(self.channel.exchange(other.channel.public_key()), "channel")
        key = expand(channel, f"shares {self.index} {other.index}".encode())
        return encrypt(key, self.key_at(other.index + 1) + self.seed_at(other.index + 1))

    def masked_words(self, others):
        masks = [(1, derive(self.seed_at(0), "self mask"))]
        for other in others:
            low, high = sorted((self.index, other.index))
            agreed = self.mask.exchange(other.mask.public_key())
            masks.append((1 if low == self.index else -1,
                          derive(agreed, f"pairwise mask {low} {high}")))
        words = [(self.index + 1) * 2654435761 * (i + 3) + i for i in range(DIMENSION)]
        for sign, key in masks:
            stream = struct.unpack(f"<{DIMENSION}I", key_stream(key, 4 * DIMENSION))
            words = [(word + sign * mask) % 2**32 for word, mask in zip(words, stream)]
        return struct.pack(f"<{DIMENSION}I", *words)


def golden_text():
    members = [Member(i) for i in range(SIZE)]
    me, survivors = members[1], [0, 1, 2]
    others = [member for member in members if member is not me]
    keys = [member.signed_keys for member in members]
    against = digest(LABEL + b"masked against", *(joined(member.hashed) for member in members))
    statement = LABEL + b"survivors" + digest(SESSION, against, *survivors)
    confirmations = [[i, SIGNERS[i].sign(statement)] for i in survivors]
    shares = [(member.seed_at if member.index in survivors else member.key_at)(me.index + 1)
              for member in members]
    bodies = [me.signed_keys, [keys], [[[other.index, me.shares_for(other)] for other in others]],
              [[[other.index, other.shares_for(me)] for other in others]], [against], [survivors],
              confirmations[1], [confirmations], [keys, survivors, shares]]
    lines = [f"{KINDS[kind]} {pack([1, SESSION, [kind, body]]).hex()}\n"
             for kind, body in enumerate(bodies)]
    return "".join(lines) + f"words {me.masked_words(others).hex()}\n"


if __name__ == "__main__":
    path = pathlib.Path(__file__).with_name("golden.txt")
    if sys.argv[1:] == ["--update"]:
        path.write_text(golden_text())
    elif path.read_text() != golden_text():
        sys.exit(f"{path} is not what the protocol's description gives")
