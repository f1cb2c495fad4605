"""Differential privacy from Python: for rows with Starling's learners, for members with clients."""
import numpy as np
import pytest
import members  # noqa: F401  (puts the examples on the path)
import starling

from from_flower import Client


def test_rows_are_private_with_the_files_model_and_not_with_clients():
    swarm = starling.Swarm(nodes=2, model={"layers": [16, 10]}, data={"samples": 400, "side": 4},
                           topology={"kind": "star"}, privacy={"epsilon": 3, "delta": 1e-5})
    result = swarm.train(rounds=3, virtual_time=True)
    assert result.figures["privacy"]["private"]
    assert 2.9 < result.figures["privacy"]["epsilon"] == result.history[-1]["epsilon"] <= 3
    with pytest.raises(ValueError, match="privacy.unit: member"):
        swarm.train(Client, rounds=3)


def test_flower_clients_learn_with_member_level_privacy(tmp_path):
    swarm = starling.Swarm(nodes=200, topology={"kind": "star"},
                           privacy={"epsilon": 8, "unit": "member", "danger_seeded_noise": True})
    with pytest.warns(UserWarning, match="NOT PRIVATE"):
        result = swarm.train(Client, rounds=20, virtual_time=True, report=tmp_path)
    assert np.concatenate(result.parameters) == pytest.approx([2, 1], abs=0.2)
    assert result.figures["privacy"]["epsilon"] <= 8
    assert not result.figures["privacy"]["private"]
    assert b"NOT PRIVATE" in (tmp_path / "model.safetensors").read_bytes()


def test_values_that_stay_local_do_not_reach_a_private_model():
    class Counting:
        def get_parameters(self, config):
            return {"w": np.zeros(3, "f4"), "rows": np.array(0), "least": np.full(1, np.inf, "f4")}

        def fit(self, parameters, config):
            return {"w": parameters["w"] + 1, "rows": np.array(1234), "least": np.ones(1)}, 1, {}

    swarm = starling.Swarm(nodes=2, topology={"kind": "star"},
                           privacy={"epsilon": 8, "unit": "member"})
    arrays = swarm.train(lambda node: Counting(), rounds=2, virtual_time=True).arrays()
    assert (arrays["rows"], arrays["least"][0]) == (0, np.inf)


class Leaping:
    """Each node proposes one large number, with its own count of examples."""

    def __init__(self, node):
        self.value, self.examples = 40000 + 1000 * node, [3049, 60, 60, 60][node]

    def get_parameters(self, config):
        return [np.zeros(1, "f4")]

    def fit(self, parameters, config):
        return [np.full(1, self.value, "f4")], self.examples, {}


@pytest.mark.parametrize("topology", ["star", "mesh"])
def test_secure_aggregation_keeps_the_weights_and_large_values(topology):
    swarm = starling.Swarm(nodes=4, topology={"kind": topology},
                           coordination={"mode": "vote"} if topology == "mesh" else {},
                           secure_aggregation={"enabled": True})
    result = swarm.train(Leaping, rounds=2, virtual_time=True)
    assert result.parameters[0][0] == pytest.approx(40000 + 60 * 6000 / 3180, abs=0.01)
    assert result.history[-1]["accepted"] == (4 if topology == "star" else 4 * 4)


def test_secure_aggregation_fails_rather_than_clip_an_update():
    swarm = starling.Swarm(nodes=4, topology={"kind": "star"}, secure_aggregation={"enabled": True},
                           aggregation={"weights": {"samples": False}})
    with pytest.raises(starling.RunFailed, match="raise secure_aggregation.range"):
        swarm.train(Leaping, rounds=3, virtual_time=True)


def test_a_clients_own_epsilon_does_not_replace_the_runs():
    class Claiming(Client):
        def evaluate(self, parameters, config):
            return 1.0, 1, {"epsilon": 0.0}

    swarm = starling.Swarm(nodes=2, topology={"kind": "star"},
                           privacy={"epsilon": 8, "unit": "member"})
    last = swarm.train(Claiming, rounds=2, virtual_time=True).history[-1]
    assert last["epsilon"] > 7.9
    assert last["metric_epsilon"] == 0


def test_clients_have_one_budget_for_each_folder_and_swarm_name(tmp_path, monkeypatch):
    def train(name):
        swarm = starling.Swarm(swarm={"name": name, "nodes": 2}, topology={"kind": "star"},
                               privacy={"epsilon": 8, "unit": "member"})
        return swarm.train(Client, rounds=2, virtual_time=True)

    train("first")
    with pytest.raises(ValueError, match="no room for a round"):
        train("first")
    train("second")
    monkeypatch.chdir(tmp_path)
    train("first")


def test_built_in_data_have_no_ledger():
    swarm = starling.Swarm(nodes=2, model={"layers": [16, 10]}, data={"samples": 400, "side": 4},
                           topology={"kind": "star"}, privacy={"epsilon": 3})
    assert [swarm.train(rounds=2, virtual_time=True).figures["rounds"] for _ in range(2)] == [2, 2]


def test_a_private_run_needs_its_table_in_a_file():
    privacy = {"epsilon": 3, "classes": ["0", "1"], "columns": [{"name": "x"}]}
    with pytest.raises(ValueError, match="a file in a private run"):
        starling.Swarm(nodes=2, privacy=privacy).fit(
            {"x": np.arange(99.0), "y": [0, 1, 1] * 33}, "y")
