"""A client as Flower has it: it fits y = 2 x + 1 to points that only it has."""
import numpy as np
import starling as fl  # was: import flwr as fl


class Client(fl.NumPyClient):  # was: fl.client.NumPyClient
    def __init__(self, node):
        draw = np.random.default_rng(node)
        self.x = draw.uniform(-1, 1, 100)
        self.y = 2 * self.x + 1 + draw.normal(0, 0.05, 100)

    def get_parameters(self, config):
        return [np.zeros(1), np.zeros(1)]

    def fit(self, parameters, config):
        slope, offset = parameters
        for x, y in zip(self.x, self.y):
            error = slope * x + offset - y
            slope, offset = slope - 0.1 * error * x, offset - 0.1 * error
        return [slope, offset], len(self.x), {}

    def evaluate(self, parameters, config):
        slope, offset = parameters
        return float(np.mean((slope * self.x + offset - self.y) ** 2)), len(self.x), {}


if __name__ == "__main__":
    found = fl.Swarm(nodes=10, aggregation={"rule": "median"}).train(Client, rounds=30)
    print(f"y = {found.parameters[0][0]:.2f} x + {found.parameters[1][0]:.2f}")
