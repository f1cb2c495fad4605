"""A program for `strategy.kind: process`."""
import json
import sys

import line
import numpy as np


def answer(fields, model=None):
    values = np.concatenate([model["weight"], model["bias"]]).astype("<f4") if model else None
    if model:
        fields["parameters"] = len(values)
    sys.stdout.buffer.write(json.dumps(fields).encode() + b"\n" + (bytes(values) if model else b""))
    sys.stdout.buffer.flush()


for request in map(json.loads, sys.stdin.buffer):
    given = np.frombuffer(sys.stdin.buffer.read(4 * request.get("parameters", 0)), "<f4")
    parts = {"weight": given[:line.COLUMNS], "bias": given[line.COLUMNS:]}
    if request["do"] == "begin":
        train, test = line.read(line.table_of(request["node"]))
        answer({"layout": [{"name": name, "size": len(part)}
                           for name, part in line.zeros().items()]}, line.zeros())
    elif request["do"] == "learn":
        answer({"examples": len(train[0])}, line.trained(parts, train))
    else:
        answer({"examples": line.TEST_ROWS, "loss": line.loss(parts, test)})
