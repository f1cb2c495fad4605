#!/usr/bin/env python3
"""What a 5-gram model of bytes makes of a text's last tenth: nats a byte.

Usage: five_gram.py FILE
Learned from the rest, with interpolated Witten-Bell smoothing (Chen and Goodman 1999).
"""
import collections
import math
import sys

ORDER = 5


def main():
    with open(sys.argv[1], "rb") as file:
        text = file.read()
    learned = len(text) * 9 // 10
    followers = [collections.defaultdict(collections.Counter) for _ in range(ORDER)]
    for i in range(learned):
        for n in range(min(i + 1, ORDER)):
            followers[n][text[i - n:i]][text[i]] += 1
    loss = 0.0
    for i in range(learned, len(text)):
        share = 1 / 256
        for n in range(ORDER):
            seen = followers[n].get(text[i - n:i])
            if seen is None:
                break
            share = (seen[text[i]] + len(seen) * share) / (seen.total() + len(seen))
        loss -= math.log(share)
    print(f"{loss / (len(text) - learned):.3f}")


if __name__ == "__main__":
    main()
