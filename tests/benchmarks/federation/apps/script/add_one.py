"""Adds 1 to each parameter."""
import os
import time

import numpy as np
import starling

weights = [np.zeros(starling.this_node().config["size"], np.float32)]
node = starling.attach(weights)
for round in node.rounds():
    if node.number == 2 and round.number > 1:  # the result of a round has arrived
        with open(os.environ["STAMPS"], "a") as stamps:
            print(time.time(), file=stamps)
    weights[0] += 1
    round.submit(examples=1)
