"""The forms that clients, their factories and their return values may have."""
import math

import numpy as np
import pytest
import starling
from members import Counter, client_with, mesh


def test_a_factory_gets_a_context():
    def client_fn(context):
        assert len(context.state) == 0 and context.state is context.state
        seen.append((context.node_id, dict(context.node_config), context.run_config))
        return Counter(context.node_config["partition-id"]).to_client()

    seen = []
    assert mesh(2).train(client_fn, rounds=1, run_config={"lr": 0.1}).accuracy == 0.5
    assert seen == [(node, {"partition-id": node, "num-partitions": 2}, {"lr": 0.1})
                    for node in range(2)]


def test_a_factory_gets_a_number_once_for_each_node_in_order():
    seen = []
    mesh().train(lambda node: seen.append(node) or Counter(node), rounds=1)
    assert seen == [0, 1, 2] and {type(node) for node in seen} == {int}
    clients = [Counter(node) for node in range(3)]
    for client in clients, clients.__getitem__, lambda anything: clients[anything]:
        assert mesh().train(client, rounds=2).parameters[0] == pytest.approx([2])


@pytest.mark.parametrize("client, message", [
    (Counter(0), "lambda node: MyClient"), ([Counter(0)], "1 clients, but the swarm has 3"),
    (lambda node: None, r"client\(0\) returned None"), (lambda node: Counter, "not a client")])
def test_what_is_no_factory_of_clients_is_rejected(client, message):
    with pytest.raises((TypeError, ValueError), match=message):
        mesh().train(client)


def test_a_client_without_get_parameters_needs_initial_parameters(tmp_path):
    bare = client_with(get_parameters=starling.NumPyClient.get_parameters)
    with pytest.raises(TypeError, match="get_parameters.*initial_parameters"):
        mesh().train(bare)
    result = mesh().train(bare, rounds=1, initial_parameters=[np.full(2, 5.0)], report=tmp_path)
    assert result.parameters[0] == pytest.approx([6, 6])
    assert mesh().train(bare, rounds=1, start_from=tmp_path).parameters[0] == pytest.approx([7, 7])


def test_initial_parameters_take_the_form_of_the_client():
    result = mesh().train(Counter, rounds=1, initial_parameters={"w": np.array([5])})
    assert result.parameters[0].dtype == np.float64 and result.parameters[0] == pytest.approx([6])
    with pytest.raises(ValueError, match=r"initial_parameters: '0' has the shape \(2,\)"):
        mesh().train(Counter, initial_parameters=[np.zeros(2)])


def test_config_has_the_round_the_node_and_what_the_client_supports():
    def fit(self, parameters, config):
        seen[self.node] = config
        return parameters, 1, {}

    seen = {}
    mesh(strategy={"kind": "fedprox", "mu": 0.25}, adversaries={"count": 1, "attack": "label_flip"}
         ).train(client_with(fit=fit, supports={"fedprox", "label_flip"}), rounds=2,
                 config=lambda number: {"lr": 1 / number})
    assert seen[0] == {"round": 2, "node": 0, "lr": 0.5, "proximal_mu": 0.25}
    assert seen[2] == {**seen[0], "node": 2, "flip_labels": True}


@pytest.mark.parametrize("method, returned, message", [
    ("fit", None, r"fit of node \d must return \(parameters, number of examples.*NoneType"),
    ("fit", ([np.zeros(1)], 1), "found tuple of 2"),
    ("fit", ([np.zeros(2), np.zeros(1)], 1, {}), r"gives back arrays of \[\(2,\), \(1,\)\]"),
    ("fit", ([np.zeros(1)], -1, {}), "whole number, at least 0, found -1"),
    ("fit", ([np.zeros(1)], 0.5, {}), "whole number"),
    ("fit", ([np.zeros(1)], {}, 1), "whole number"),
    ("fit", ([np.zeros(1)], 1, 0.3), "metrics must be a dict"),
    ("fit", ([None], 1, {}), "'0' has the dtype object"),
    ("evaluate", 0.5, r"evaluate of node \d must return \(loss,"),
    ("evaluate", (np.ones(3), 1, {}), "the loss must be one number"),
    ("evaluate", ("0.5", 1, {}), "the loss must be one number")])
def test_wrong_return_values_are_named(method, returned, message):
    with pytest.raises((TypeError, ValueError), match=message):
        mesh().train(client_with(**{method: lambda *_: returned}), rounds=1)


def test_other_names_are_rejected():
    client = client_with(get_parameters=lambda *_: {"w": np.zeros(1)},
                         fit=lambda *_: ({"v": np.zeros(1)}, 1, {}))
    with pytest.raises(ValueError, match=r"missing \['w'\], unexpected \['v'\]"):
        mesh().train(client, rounds=1)


@pytest.mark.parametrize("kind", ["mesh", "star", "hierarchical", "ring"])
def test_metrics_are_weighted_by_examples(kind):
    def evaluate(self, parameters, config):
        rows, right = [(990, 0.9), (10, 0.1), (0, 0.0)][self.node]
        return np.float32(right), np.int64(rows), {"accuracy": right, "auc": np.array([0.7])}

    def fit(self, parameters, config):
        return parameters, 1 + self.node, {"train_loss": self.node, "norm": 2}

    result = starling.Swarm(nodes=3, topology={"kind": kind}).train(
        client_with(evaluate=evaluate, fit=fit), rounds=1)
    last = result.history[-1]
    assert (result.accuracy, result.loss) == pytest.approx((0.892, 0.892))
    assert (last["auc_mean"], last["train_loss"], last["train_norm"]) == pytest.approx(
        (0.7, 8 / 6, 2))


def test_metrics_that_are_no_numbers_are_left_out_with_one_warning():
    def evaluate(self, parameters, config):
        return 1.0, 1, {"site": "a", "none": None, "ok": True, "round": 77,
                        "auc": 0.7 if self.node else math.nan}

    with pytest.warns(UserWarning) as caught:
        last = mesh().train(client_with(evaluate=evaluate), rounds=2).history[-1]
    assert sum("'site' of evaluate is left out" in str(one.message) for one in caught) == 1
    assert not {"site", "none"} & set(last) and math.isnan(last["accuracy"])
    assert [last[name] for name in ("ok", "auc_mean", "round", "metric_round")] == pytest.approx(
        [1, 0.7, 2, 77])
