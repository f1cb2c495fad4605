#!/usr/bin/env python3
"""Moves three weights towards a target, so that the loss shows how many rounds a model has had.

Without arguments it is a script for `--script`. With those of `starling node` it is a whole host
with a client, and logs its rounds as that command does. Both note each round that they train.
"""
import argparse
import json
import pathlib
import sys

import numpy as np
import starling

from provisioned import BATCH, STEPS

TARGET = np.array([1.0, -2.0, 3.0])
RATE = 0.02


def train(weights, node, round_number):
    with open(pathlib.Path.cwd().parent / f"h{node}.trained", "a", encoding="ascii") as notes:
        print(round_number, file=notes)
    return weights + RATE * (TARGET - weights)


def loss_of(weights):
    return float(np.mean((weights - TARGET) ** 2))


class Client(starling.NumPyClient):
    def __init__(self, node):
        self.node = node

    def get_parameters(self, config):
        return [np.zeros(3)]

    def fit(self, parameters, config):
        return [train(parameters[0], self.node, config["round"])], STEPS * BATCH, {}

    def evaluate(self, parameters, config):
        return loss_of(parameters[0]), BATCH, {}


def run_as_script():
    model = {"weights": np.zeros(3)}
    node = starling.attach(
        model, evaluate=lambda: {"examples": BATCH, "loss": loss_of(model["weights"])})
    for one in node.rounds():
        model["weights"] = train(model["weights"], node.number, one.number)
        one.submit(examples=STEPS * BATCH)


def log(message):
    print(json.dumps({"message": message}), file=sys.stderr, flush=True)


def run_as_host():
    parser = argparse.ArgumentParser()
    parser.add_argument("--as", dest="host")
    parser.add_argument("--json", type=pathlib.Path)
    options, _ = parser.parse_known_args()
    result = starling.Swarm("swarm.yaml", checkpoint={"path": "checkpoint"}).train(
        Client, host=options.host, key="node.key", certificate="certificate.pem",
        tls_key="tls.key.pem", authority="authority.pem", report="report", on_news=log,
        on_round=lambda entry: log(f"round {entry['round']}/0 loss {entry['loss']}"))
    options.json.write_text(json.dumps({**result.figures, "loss": result.swarm_model.loss}))


if __name__ == "__main__":
    if sys.argv[1:]:
        run_as_host()
    else:
        run_as_script()
