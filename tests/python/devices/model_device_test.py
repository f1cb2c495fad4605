"""Saved models on OpenCL, compared with the processor."""
import concurrent.futures

import numpy as np
import pytest

import starling

ROWS = np.random.default_rng(1).normal(size=(600, 3)).astype(np.float32)


def fit(folder, labels):
    table = {"a": ROWS[:, 0], "b": ROWS[:, 1], "c": ROWS[:, 2], "y": labels}
    starling.Swarm(model={"kind": "mlp"}).fit(table, "y", report=folder)
    return folder


@pytest.fixture(scope="module")
def classifier(tmp_path_factory):
    return fit(tmp_path_factory.mktemp("classes") / "run",
               np.where(ROWS[:, 0] > ROWS[:, 1], "up", "down"))


def test_threads_get_the_processor_s_probabilities(classifier):
    expected = starling.load(classifier).probabilities(ROWS)
    model = starling.load(classifier, device="opencl:0")
    assert sorted(model.classes) == ["down", "up"]
    with concurrent.futures.ThreadPoolExecutor(4) as threads:
        found = np.concatenate(list(threads.map(model.probabilities, np.split(ROWS, 6))))
    np.testing.assert_allclose(found, expected, atol=1e-4)


def test_a_number_is_predicted_in_the_unit_of_the_label(tmp_path):
    run = fit(tmp_path / "run", 500 + 100 * ROWS[:, 0])
    found = starling.load(run, device="opencl").predict(ROWS)
    np.testing.assert_allclose(found, starling.load(run).predict(ROWS), atol=0.01)
    assert found.mean() == pytest.approx(500, abs=50)


def test_a_wrong_or_missing_device_is_named(classifier):
    with pytest.raises(ValueError, match="device: .*accepted: cpu"):
        starling.load(classifier, device="gpu")
    with pytest.raises(RuntimeError, match="has no device 200"):
        starling.load(classifier, device="opencl:200")
