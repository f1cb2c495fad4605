"""PyTorch tensors as arguments of `aggregate` and `predict`."""
import numpy as np
import pytest
import torch

import starling

ROWS = torch.tensor([[1, 2, 5], [1, 4, 6], [99, 3, 7]])


@pytest.mark.parametrize("updates", [
    ROWS, ROWS.bfloat16(), ROWS.half(), ROWS.double().requires_grad_(), ROWS.T.contiguous().T,
    ROWS.to_sparse(), [row.bfloat16().requires_grad_() for row in ROWS],
])
def test_tensors_of_any_kind_are_aggregated(updates):
    assert starling.aggregate(updates, rule="median").tolist() == [1, 3, 6]


def test_a_saved_model_takes_tensors_and_gives_its_state_dict(tmp_path):
    starling.Swarm(nodes=2, data={"samples": 100, "side": 6}, model={"kind": "softmax"}).train(
        rounds=2, report=tmp_path)
    model = starling.load(tmp_path)
    pictures = starling.load_data(samples=30, side=6)[1].inputs
    tensor = torch.from_numpy(pictures).requires_grad_()
    np.testing.assert_array_equal(model.probabilities(tensor), model.probabilities(pictures))
    net = torch.nn.ModuleDict({"layers": torch.nn.Sequential(torch.nn.Linear(36, 10))})
    net.load_state_dict(model.state_dict())
    expected = net["layers"](tensor.flatten(1)).softmax(1).detach()
    np.testing.assert_allclose(model.probabilities(pictures), expected, rtol=1e-4)
