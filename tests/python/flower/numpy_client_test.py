"""Flower's own NumPyClient as a member of Swarm.train."""
import flwr
import numpy as np
import pytest
from members import mesh


class Adder(flwr.client.NumPyClient):
    def __init__(self, amount):
        self.amount = amount

    def fit(self, parameters, config):
        return [parameters[0] + self.amount], 1, {"train_loss": 0.25}


def client_fn(context: flwr.common.Context):
    assert isinstance(context.state, flwr.common.RecordDict)
    return Adder(context.node_config["partition-id"] * context.run_config["rate"]).to_client()


def test_a_client_fn_and_flowers_parameters_are_accepted():
    first = flwr.common.ndarrays_to_parameters([np.ones(2, np.float32)])
    result = mesh().train(client_fn, rounds=2, initial_parameters=first, run_config={"rate": 2})
    assert result.parameters[0] == pytest.approx([5, 5])
    assert result.history[-1]["train_loss"] == 0.25 and np.isnan(result.loss)


def test_a_client_without_parameters_and_a_client_app_are_told_what_to_do():
    with pytest.raises(TypeError, match="get_parameters.*initial_parameters"):
        mesh().train(Adder)
    with pytest.raises(TypeError, match="starling.flower"):
        mesh().train(flwr.client.ClientApp(client_fn))
