"""Counts in NumPy, and notes what it is given. Its first argument is the file for that."""
import json
import os
import pathlib
import random
import sys

import numpy as np
import starling

weights, state, draw = {"w": np.zeros(2)}, {"rate": 1.0, "seen": []}, np.random.default_rng(1)
node = starling.attach(weights, state, draw, other := random.Random(2))
start, trained = weights["w"].tolist(), []
for round in node.rounds():
    trained.append(round.number)
    weights["w"] += state["rate"] * (1 + 2 * node.number) + np.array(
        [0, draw.random() + other.random()])
    round.submit(examples=1)
    state["rate"] /= 2
    state["seen"].append(float(weights["w"][0]))
pathlib.Path(sys.argv[1]).write_text(json.dumps(
    {"arguments": sys.argv[2:], "name": __name__, "start": start, "trained": trained,
     "gpus": os.environ.get("CUDA_VISIBLE_DEVICES"), **state}))
