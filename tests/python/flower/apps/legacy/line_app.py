"""Least squares in the legacy API. A client supplies the first parameters, and keeps momentum."""
import numpy as np
from flwr.app import ArrayRecord, Context
from flwr.client import NumPyClient
from flwr.clientapp import ClientApp
from flwr.common import parameters_to_ndarrays
from flwr.server import ServerAppComponents, ServerConfig
from flwr.server.strategy import FedAvg
from flwr.serverapp import ServerApp


class LineClient(NumPyClient):
    def __init__(self, context):
        partition = context.node_config["partition-id"]
        generator = np.random.default_rng(partition)
        self.inputs = generator.normal(size=(20 + 10 * partition, 3))
        self.targets = self.inputs @ [1.0, -2.0, 3.0] + 0.5
        self.state = context.state

    def get_parameters(self, config):
        return [np.zeros(3), np.zeros(1)]

    def errors(self, parameters):
        return self.inputs @ parameters[0] + parameters[1] - self.targets

    def fit(self, parameters, config):
        errors = self.errors(parameters)
        steps = [self.inputs.T @ errors / len(errors), errors.mean(keepdims=True)]
        if "momentum" in self.state:
            steps = [new + 0.3 * old
                     for new, old in zip(steps, self.state["momentum"].to_numpy_ndarrays())]
        self.state["momentum"] = ArrayRecord(steps)
        rate = config["step"] / config["current_round"] ** 0.5
        return ([one - rate * step for one, step in zip(parameters, steps)], len(errors),
                {"train_loss": float(np.mean(errors ** 2))})

    def evaluate(self, parameters, config):
        errors = self.errors(parameters)
        return float(np.mean(errors ** 2)), len(errors), {"mae": float(np.abs(errors).mean())}


def client_fn(context: Context):
    return LineClient(context).to_client()


def server_fn(context: Context):
    config = context.run_config

    class SavingFedAvg(FedAvg):
        def aggregate_fit(self, server_round, results, failures):
            parameters, metrics = super().aggregate_fit(server_round, results, failures)
            np.savez(config["model-file"], *parameters_to_ndarrays(parameters))
            return parameters, metrics

    strategy = SavingFedAvg(
        on_fit_config_fn=lambda number: {"step": config["step"], "current_round": number})
    return ServerAppComponents(strategy=strategy,
                               config=ServerConfig(num_rounds=config["num-server-rounds"]))


client = ClientApp(client_fn)
server = ServerApp(server_fn=server_fn)
