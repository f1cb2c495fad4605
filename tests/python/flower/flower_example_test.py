"""The commands of examples/flower, with fewer rounds."""
import numpy as np
import pytest
from safetensors.numpy import load_file
from sklearn.datasets import load_digits
from threadpoolctl import threadpool_limits

from flower_apps import DIGITS
from starling.flower.__main__ import main


@pytest.fixture(autouse=True)
def empty_folder_and_one_thread(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with threadpool_limits(1):  # idle threads spin, and other tests need the cores
        yield


def test_the_scikit_learn_app_learns_and_saves_its_model():
    assert main([str(DIGITS), "--nodes", "3", "--run-config", "num-server-rounds=2"]) == 0
    weights, biases = np.load("digits.npz").values()
    inputs, labels = load_digits(return_X_y=True)
    assert np.mean((inputs / 16 @ weights.T + biases).argmax(1) == labels) > 0.85


def test_an_unchanged_app_learns_beside_two_byzantine_nodes(tmp_path, capsys):
    def accuracy(*words):
        assert main([str(DIGITS), "--swarm", str(DIGITS / "swarm.yaml"), "--rounds", "3",
                     "--set", "evaluation.every=0", *words]) == 0
        return float(capsys.readouterr().out.split()[-1])

    assert accuracy("--report", "out") > 0.85
    assert accuracy("--set", "aggregation.rule=mean") < 0.3
    assert load_file("out/model.safetensors")["0"].shape == (10, 64)
    assert (tmp_path / "out/report.html").exists() and not (tmp_path / "digits.npz").exists()
