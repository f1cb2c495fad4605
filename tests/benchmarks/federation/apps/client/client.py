"""Adds 1 to each parameter. As a script, it is a host without a hub."""
import os
import sys
import time

import numpy as np

import starling


class Client:
    def __init__(self, size, notes):
        self.size, self.notes = size, notes

    def get_parameters(self, config):
        return [np.zeros(self.size, np.float32)]

    def fit(self, parameters, config):
        if self.notes and parameters[0][0] > 0:  # the result of a round has arrived
            with open(os.environ["STAMPS"], "a") as stamps:
                print(time.time(), file=stamps)
        return [parameters[0] + 1], 1, {}


def make_client(path, config):
    return Client(config["size"], path.endswith("west.csv"))


if __name__ == "__main__":
    name, (size, rounds, every) = sys.argv[1], map(int, sys.argv[2:])
    os.chdir(f"hosts/{name}")
    starling.Swarm("swarm.yaml", checkpoint={"every": every, "path": "checkpoint"}).train(
        Client(size, name == "west"), rounds=rounds, host=name, key="node.key", report="report",
        certificate="certificate.pem", tls_key="tls.key.pem", authority="authority.pem")
