"""A member in plain Python: it fits y = a x + b to points that only it has.

starling run examples/process/swarm.yaml
"""
from __future__ import annotations

import array
import json
import random
import sys

POINTS = 100


def points(node: int) -> list[tuple[float, float]]:
    """What this member alone knows: y = 2 x + 1, roughly."""
    draw = random.Random(node)
    xs = [draw.uniform(-1, 1) for _ in range(POINTS)]
    return [(x, 2 * x + 1 + draw.gauss(0, 0.05)) for x in xs]


def loss(line: array.array[float], known: list[tuple[float, float]]) -> float:
    return sum((line[0] * x + line[1] - y) ** 2 for x, y in known) / len(known)


def learn(line: array.array[float], known: list[tuple[float, float]], epochs: int) -> None:
    rate = 0.1 / (1 + epochs)
    for x, y in known:
        error = line[0] * x + line[1] - y
        line[0] -= rate * error * x
        line[1] -= rate * error


def answer(said: dict[str, object], data: bytes = b"") -> None:
    sys.stdout.buffer.write(json.dumps(said).encode() + b"\n" + data)
    sys.stdout.buffer.flush()


def main() -> None:
    known: list[tuple[float, float]] = []
    epochs = 0  # the state that a checkpoint needs besides the parameters
    for question in sys.stdin.buffer:
        asked = json.loads(question)
        line = array.array("f")
        line.frombytes(sys.stdin.buffer.read(4 * asked.get("parameters", 0)))
        if asked["do"] == "begin":
            known = points(asked["node"])
            answer({"parameters": 2, "saves": True}, array.array("f", [0, 0]).tobytes())
        elif asked["do"] == "learn":
            learn(line, known, epochs)
            epochs += 1
            answer({"parameters": 2, "examples": len(known), "loss": loss(line, known)},
                   line.tobytes())
        elif asked["do"] == "judge":
            answer({"loss": loss(line, known)})
        elif asked["do"] == "save":
            state = str(epochs).encode()
            answer({"bytes": len(state)}, state)
        elif asked["do"] == "restore":
            epochs = int(sys.stdin.buffer.read(asked["bytes"]))
            answer({})


if __name__ == "__main__":
    main()
