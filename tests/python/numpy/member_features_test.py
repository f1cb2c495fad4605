"""Python members with the other features: topologies, rules, attacks, checkpoints and hosts."""
import numpy as np
import pytest
import starling
from members import Counter, client_with, mesh, run_hosts


class Descent(starling.NumPyClient):
    """Descends to 3 with momentum, which only it knows. It also has arrays that stay local."""

    def __init__(self, node, seed=0):
        self.velocity = np.zeros(2)
        self.identifiers = np.array([2 ** 50 + seed])

    def get_parameters(self, config):
        return {"w": np.zeros(2), "ids": self.identifiers, "steps": np.array(0),
                "lowest": np.array([np.inf])}

    def fit(self, parameters, config):
        self.velocity = 0.2 * self.velocity + 0.5 * (3 - parameters["w"])
        parameters["w"] += self.velocity
        parameters["steps"] += 1
        parameters["lowest"][0] = min(parameters["lowest"][0], config["round"])
        return parameters, 1, {}

    def evaluate(self, parameters, config):
        return float(np.abs(parameters["w"] - 3).max()), 1, {}

    def save_state(self):
        return self.velocity.tobytes()

    def load_state(self, data):
        self.velocity = np.frombuffer(data)


@pytest.mark.parametrize("sections", [
    *({"topology": {"kind": kind}} for kind in ("gossip", "ring", "torus", "hypercube", "pairs")),
    *({"aggregation": {"rule": rule, "byzantine": 1}, "adversaries": {"count": 1, "attack": attack}}
      for rule, attack in [("median", "gaussian"), ("krum", "sign_flip"), ("median", "nan"),
                           ("trimmed_mean", "a_little_is_enough")]),
    {"topology": {"kind": "star"}, "rounds": {"sample": 0.5}},
    {"topology": {"kind": "star"}, "server": {"kind": "momentum", "momentum": 0.1}},
    {"rounds": {"mode": "asynchronous"}}, {"rounds": {"mode": "semi_synchronous", "quorum": 0.7}},
    {"exchange": {"shards": "on"}, "server": {"kind": "momentum", "momentum": 0.1}},
    {"exchange": {"shards": True}, "aggregation": {"rule": "median", "byzantine": 1},
     "adversaries": {"count": 1, "attack": "nan"}},
    {"rounds": {"patience": 3}}, {"coordination": {"mode": "vote"}},
    {"topology": {"kind": "star"}, "secure_aggregation": {"enabled": True}},
    {"coordination": {"mode": "vote"}, "secure_aggregation": {"enabled": True}},
    {"faults": {"crashes": [{"node": 1, "round": 3}]}, "rounds": {"quorum": 0.5}},
], ids=str)
def test_members_converge_with(sections):
    swarm = starling.Swarm(nodes=8, **{"topology": {"kind": "mesh"}, **sections})
    result = swarm.train(Descent, rounds=20, virtual_time=True)
    assert result.arrays()["w"] == pytest.approx([3, 3], abs=0.02) and result.loss < 0.02
    assert result.arrays()["ids"].tolist() == [2 ** 50]


@pytest.mark.parametrize("virtual_time, sections", [
    (False, {"topology": {"kind": "mesh"}}), (False, {"topology": {"kind": "star"}}),
    (True, {"topology": {"kind": "star"}, "rounds": {"sample": 0.5}}),
    (True, {"rounds": {"mode": "asynchronous"}})], ids=str)
def test_a_resumed_run_ends_with_the_same_bits(tmp_path, virtual_time, sections):
    swarm = starling.Swarm(nodes=4, checkpoint={"every": 1, "path": tmp_path / "c"}, **sections)
    whole = swarm.train(Descent, rounds=6, virtual_time=virtual_time)
    (tmp_path / "c").unlink()
    swarm.train(Descent, rounds=4, virtual_time=virtual_time)
    resumed = swarm.train(lambda node: Descent(node, seed=5), rounds=6, resume=tmp_path / "c",
                          virtual_time=virtual_time)
    assert [one["round"] for one in resumed.history] == [5, 6]
    for name, array in whole.arrays().items():
        np.testing.assert_array_equal(resumed.arrays()[name], array, name)


def test_resuming_warns_of_a_client_without_state_and_rejects_another_model(tmp_path):
    swarm = mesh(checkpoint={"every": 1, "path": tmp_path / "c"})
    swarm.train(Counter, rounds=2)
    with pytest.warns(UserWarning, match="without save_state"):
        resumed = swarm.train(Counter, rounds=3, resume=tmp_path / "c")
        assert resumed.parameters[0] == pytest.approx([3])
        with pytest.raises(ValueError, match="other names, shapes"):
            swarm.train(client_with(get_parameters=lambda *_: {"v": np.zeros(1)}), rounds=4,
                        resume=tmp_path / "c")


class Site(starling.NumPyClient):
    """Host "b" draws other parameters, and lists them in another order."""

    def __init__(self, host):
        self.value = 9 if host == "b" else 1

    def get_parameters(self, config):
        arrays = {"w": np.full(2, float(self.value)), "ids": np.array([2 ** 50 + self.value])}
        return arrays if self.value == 1 else dict(reversed(arrays.items()))

    def fit(self, parameters, config):
        return {**parameters, "w": parameters["w"] + 1}, 1, {}


@pytest.mark.parametrize("nodes, topology, roles, more, first", [
    ((1, 2), "mesh", (), "", 1), ((1, 1), "mesh", (), "  compression: delta+fp16\n", 1),
    ((0, 1, 1), "star", ("coordinator",), "", 9)])
def test_hosts_make_their_own_members_and_begin_with_the_first(tmp_path, nodes, topology, roles,
                                                               more, first):
    def train(name, swarm, keywords):
        return swarm.train(lambda node: made.append((name, node)) or Site(name), **keywords)

    made = []
    for future in run_hosts(tmp_path, train, nodes, topology, more, roles):
        arrays = future.result().arrays()
        assert arrays["w"] == pytest.approx([first + 2] * 2)
        assert arrays["ids"].tolist() == [2 ** 50 + first]
    owners = [name for name, count in zip("abc", nodes) for _ in range(count)]
    assert sorted(made) == [(name, node) for node, name in enumerate(owners)]


def test_hosts_resume_with_the_state_of_their_members(tmp_path):
    def train(name, swarm, keywords):
        path = tmp_path / f"{name}.checkpoint"
        swarm = starling.Swarm(tmp_path / "swarm.yaml", checkpoint={"every": 1, "path": path})
        swarm.train(Descent, rounds=2, **keywords)
        return swarm.train(lambda node: Descent(node, seed=5), rounds=4, resume=path, **keywords)

    whole = mesh(2).train(Descent, rounds=4).arrays()
    for future in run_hosts(tmp_path, train):
        for name, array in future.result().arrays().items():
            np.testing.assert_array_equal(array, whole[name], name)


def test_hosts_shard_the_updates_of_large_members(tmp_path):
    size = 1 << 18  # 1 MiB

    def train(name, swarm, keywords):
        client = client_with(
            get_parameters=lambda *_: {"w": np.zeros(size, np.float32)},
            fit=lambda _, parameters, config: ({"w": parameters["w"] + "abc".index(name)}, 1, {}))
        return swarm.train(client, rounds=2, **keywords)

    for future in run_hosts(tmp_path, train, (1, 1, 1)):
        result = future.result()
        np.testing.assert_allclose(result.arrays()["w"], 2, rtol=1e-6)
        # Two rounds of 4 / 3 models, where the full exchange sends 2.
        assert sum(one["bytes"] for one in result.history) < 3.5 * 4 * size


def test_the_first_hosts_start_from_reaches_the_others(tmp_path):
    mesh().train(Counter, rounds=3, report=tmp_path / "run")

    def train(name, swarm, keywords):
        return swarm.train(Counter, start_from=tmp_path / "run" if name == "a" else None,
                           **keywords)

    for future in run_hosts(tmp_path, train):
        assert future.result().parameters[0] == pytest.approx([5])


def test_a_start_from_that_the_first_host_lacks_is_rejected(tmp_path):
    mesh().train(Counter, rounds=3, report=tmp_path / "run")

    def train(name, swarm, keywords):
        return swarm.train(Counter, start_from=tmp_path / "run" if name == "c" else None,
                           **keywords)

    *others, last = run_hosts(tmp_path, train, (1, 1, 1), more="  start_within: 3s\n")
    with pytest.raises(ValueError, match="give the same model to that host"):
        last.result()
    assert [one.result().parameters[0] for one in others] == [pytest.approx([2])] * 2
