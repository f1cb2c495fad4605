"""With full participation, apps end with the same arrays as in Flower's own simulation runtime."""
import json
import pathlib
import subprocess
import sys

import numpy as np
import pytest
import torch

import hosts
from starling import Swarm, flower

ROOT = pathlib.Path(__file__).resolve().parents[3]
APPS = ROOT / "tests/python/flower/apps"
NODES = 4
TOLERANCE = 1e-5  # Flower adds replies in their order of arrival, and a swarm exchanges float32


def saved_arrays(path):
    if path.suffix == ".pt":
        return [tensor.numpy() for tensor in torch.load(path).values()]
    return list(np.load(path).values())


@pytest.mark.parametrize("app, suffix", [
    (APPS / "pytorch", ".pt"), (ROOT / "examples/flower", ".npz"), (APPS / "legacy", ".npz")],
    ids=["pytorch", "scikit-learn", "legacy"])
def test_the_final_arrays_are_those_of_flower(tmp_path, app, suffix):
    def config(name):
        return {"num-server-rounds": 3, "model-file": str(tmp_path / f"{name}{suffix}")}

    subprocess.run([sys.executable, ROOT / "tests/benchmarks/flower/flower_runtime.py", app,
                    str(NODES), "1", json.dumps(config("flower"))],
                   check=True, timeout=hosts.SECONDS_MAX * 2)
    flower.run(app, nodes=NODES, run_config=config("here"))
    flower.run(app, nodes=NODES, run_config=config("workers"), processes=2)
    serverless = flower.train(app, Swarm(nodes=NODES, topology={"kind": "mesh"}),
                              run_config=config("unused"))
    expected = saved_arrays(tmp_path / f"flower{suffix}")
    assert any(np.abs(array).max() > 0.1 for array in expected)
    for found in (saved_arrays(tmp_path / f"here{suffix}"),
                  saved_arrays(tmp_path / f"workers{suffix}"), serverless.parameters):
        for ours, theirs in zip(found, expected, strict=True):
            # Flower averages BatchNorm's counter; in a swarm, each member keeps its own.
            if found is not serverless.parameters or ours.dtype.kind == "f":
                np.testing.assert_allclose(ours, theirs, rtol=0, atol=TOLERANCE)


def test_the_model_of_a_pytorch_app_loads_into_its_network(monkeypatch):
    result = flower.train(APPS / "pytorch", Swarm(nodes=NODES, topology={"kind": "ring"}))
    monkeypatch.syspath_prepend(APPS / "pytorch/torch_app")
    import task
    net = task.Net()
    net.load_state_dict(result.state_dict())
    assert result.accuracy > 0.9 and task.measure(net, task.load_data(99, 16)[1])[1] > 0.9
