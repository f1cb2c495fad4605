"""What `load` and `start_from` take of a run: checkpoints, earlier rounds and personal layers."""
import json

import numpy as np
import pytest
import starling


class Site(starling.NumPyClient):
    """Adds its number plus 1 to both arrays in each round."""

    def __init__(self, node):
        self.step = node + 1

    def get_parameters(self, config):
        return {"own": np.zeros(1, np.float32), "w": np.zeros((2, 3), np.float32)}

    def fit(self, parameters, config):
        return {name: one + self.step for name, one in parameters.items()}, 1, {}

    def evaluate(self, parameters, config):
        return 1.0, 1, {}


class Masked(Site):
    def get_parameters(self, config):
        return {"mask": np.array([0, -np.inf], np.float32)}


def star(nodes=3, **sections):
    return starling.Swarm(nodes=nodes, topology={"kind": "star"}, **sections)


def test_checkpoints_and_kept_rounds_have_the_clients_arrays(tmp_path):
    saved, out = tmp_path / "saved", tmp_path / "out"
    swarm = star(checkpoint={"every": 1, "path": str(saved)}, evaluation={"keep_every": 2})
    swarm.train(Site, rounds=5, report=out)
    for path, value in (saved, 10), (out / "round-2.safetensors", 4):
        np.testing.assert_allclose(starling.load(path).arrays()["w"], np.full((2, 3), value),
                                   rtol=1e-6)
        assert starling.load(path).arrays()["w"].shape == (2, 3)
    result = star().train(Site, rounds=1, start_from=saved, report=tmp_path / "next")
    assert result.parameters[1][0, 0] == pytest.approx(12)
    first, second = (json.loads((tmp_path / one / "run.json").read_text())
                     for one in ("out", "next"))
    assert second["starting_model"] == first["model_hash"]


def test_a_model_that_only_python_can_decode_keeps_no_rounds(tmp_path):
    with pytest.raises(ValueError, match="only its final file"):
        star(evaluation={"keep_every": 1}).train(Masked, rounds=1, report=tmp_path)


def test_personal_layers_are_loaded_or_asked_for(tmp_path):
    personal = {"personal": ["own"]}
    star(strategy=personal).train(Site, rounds=2, report=tmp_path / "three")
    with pytest.raises(RuntimeError, match="personal-0.safetensors"):
        starling.load(tmp_path / "three")
    assert starling.load(tmp_path / "three/personal-2.safetensors").arrays()["own"][0] == 6
    with pytest.warns(UserWarning, match="untrained"):
        starling.load(tmp_path / "three/model.safetensors")
    star(nodes=1, strategy=personal).train(Site, rounds=2, report=tmp_path / "one")
    assert starling.load(tmp_path / "one").arrays()["own"][0] == 2


def test_a_failed_runs_model_must_be_named(tmp_path):
    star().train(Site, rounds=1, report=tmp_path)
    run = tmp_path / "run.json"
    run.write_text(run.read_text().replace('"rounds_done"', '"quorum_lost"'))
    with pytest.raises(RuntimeError, match="has failed"):
        starling.load(tmp_path)
    with pytest.raises(ValueError, match="has failed"):
        star().train(Site, rounds=1, start_from=tmp_path)
    with pytest.warns(UserWarning, match="has failed"):
        assert starling.load(tmp_path / "model.safetensors").arrays()["own"][0] == pytest.approx(2)
