"""BLAKE3, without a key and of 32 bytes, as its paper has it."""
import struct

START = (0x6A09E667, 0xBB67AE85, 0x3C6EF372, 0xA54FF53A, 0x510E527F, 0x9B05688C, 0x1F83D9AB,
         0x5BE0CD19)
ORDER = (2, 6, 3, 10, 7, 0, 4, 13, 1, 11, 12, 5, 9, 14, 15, 8)
COLUMNS_AND_DIAGONALS = ((0, 4, 8, 12), (1, 5, 9, 13), (2, 6, 10, 14), (3, 7, 11, 15),
                         (0, 5, 10, 15), (1, 6, 11, 12), (2, 7, 8, 13), (3, 4, 9, 14))
CHUNK_START, CHUNK_END, PARENT, ROOT = 1, 2, 4, 8


def compress(chaining, block, counter, flags):
    """The next chaining value: eight words."""
    said = struct.unpack("<16I", block.ljust(64, b"\0"))
    v = [*chaining, *START[:4], counter & 0xFFFFFFFF, counter >> 32, len(block), flags]
    for _ in range(7):
        for i, (a, b, c, d) in enumerate(COLUMNS_AND_DIAGONALS):
            for word, right, left in ((said[2 * i], 16, 12), (said[2 * i + 1], 8, 7)):
                v[a] = (v[a] + v[b] + word) & 0xFFFFFFFF
                v[d] = rotated(v[d] ^ v[a], right)
                v[c] = (v[c] + v[d]) & 0xFFFFFFFF
                v[b] = rotated(v[b] ^ v[c], left)
        said = [said[i] for i in ORDER]
    return [v[i] ^ v[i + 8] for i in range(8)]


def rotated(word, right):
    return (word >> right | word << (32 - right)) & 0xFFFFFFFF


def of_chunk(data, counter, root):
    blocks = [data[i:i + 64] for i in range(0, len(data), 64)] or [b""]
    value = START
    for i, block in enumerate(blocks):
        flags = CHUNK_START if i == 0 else 0
        if i == len(blocks) - 1:
            flags |= CHUNK_END | root
        value = compress(value, block, counter, flags)
    return value


def of_tree(data, first, root):
    """`first`: the number of the first chunk of 1,024 bytes."""
    chunks = (len(data) + 1023) // 1024
    if chunks <= 1:
        return of_chunk(data, first, root)
    left = 1 << ((chunks - 1).bit_length() - 1)  # the largest power of two that leaves some
    below = of_tree(data[:1024 * left], first, 0) + of_tree(data[1024 * left:], first + left, 0)
    return compress(START, struct.pack("<16I", *below), 0, PARENT | root)


def blake3(data):
    return struct.pack("<8I", *of_tree(data, 0, ROOT))
