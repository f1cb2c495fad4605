"""Parameters keep their names, shapes, dtypes and untouched values."""
import sys

import numpy as np
import pytest
import starling
from members import client_with, mesh
from starling._members.tensors import from_bfloat16_bits, to_bfloat16_bits

UNTOUCHED = {
    "half": np.array([0.1, 65504], np.float16), "single": np.linspace(0, 1, 50, dtype=np.float32),
    "double": np.array([[0.1, 1 / 3], [1e-60, 1e300]]), "indices": np.arange(50),
    "large": np.array([2 ** 24 + 1, -2 ** 62 - 1, 2 ** 63 - 1, -2 ** 63]),
    "unsigned": np.array([0, 2 ** 64 - 1], np.uint64), "bytes": np.array([0, 255], np.uint8),
    "flags": np.array([True, False]), "scalar": np.array(0.3), "count": np.array(2 ** 40 + 1),
    "mask": np.array([0.5, -np.inf, np.inf, np.nan, np.finfo(np.float32).min], np.float32),
    "empty": np.zeros((0, 3), np.int32), "transposed": np.arange(6.0).reshape(2, 3).T}


def assert_same(found, expected):
    assert list(found) == list(expected)
    for name, array in expected.items():
        assert (found[name].dtype, found[name].shape) == (array.dtype, array.shape), name
        np.testing.assert_array_equal(found[name], array, name)


@pytest.mark.parametrize("sections", [
    {"topology": {"kind": "mesh"}}, {"topology": {"kind": "hierarchical"}},
    {"topology": {"kind": "gossip"}, "adversaries": {"count": 1}},
    {"topology": {"kind": "star"}, "aggregation": {"rule": "geometric_median"}}])
def test_arrays_that_nobody_changes_stay_exactly_as_they_are(sections):
    def fit(self, parameters, config):
        assert_same({name: parameters[name] for name in UNTOUCHED}, UNTOUCHED)
        parameters["w"] += 1
        return dict(reversed(parameters.items())), 7 + 13 * self.node, {}

    client = client_with(get_parameters=lambda *_: {**UNTOUCHED, "w": np.zeros(1)}, fit=fit)
    arrays = starling.Swarm(nodes=7, **sections).train(client, rounds=5).arrays()
    assert arrays.pop("w") > 1
    assert_same(arrays, UNTOUCHED)


def train_once(start, change, nodes=3, rounds=1):
    client = client_with(get_parameters=lambda *_: [start], fit=lambda self, parameters, config: (
        [change(parameters[0], self.node)], 1, {}))
    return mesh(nodes).train(client, rounds=rounds).parameters[0]


def test_integers_and_booleans_are_averaged_and_rounded():
    found = train_once(np.array([0, 2 ** 40 + 1]), lambda array, node: array + [1, 2, 5][node])
    assert found.dtype == np.int64 and found.tolist() == [3, 2 ** 40 + 4]
    found = train_once(np.zeros(2, bool), lambda _, node: np.array([node > 0, node > 1]))
    assert found.dtype == bool and found.tolist() == [True, False]


def test_integers_that_would_lose_digits_fail_the_run():
    with pytest.raises(ValueError, match="lose their last digits"):
        train_once(np.zeros(1, np.int64), lambda array, _: array + 2 ** 40 + 1)


def test_a_counter_stays_with_its_member():
    assert train_once(np.array(5), lambda count, node: count + 1 + 100 * node, rounds=3) == 8


def test_an_entry_that_starts_infinite_keeps_what_its_member_makes_of_it():
    found = train_once(np.array([np.inf, 0]), lambda array, node: np.minimum(array, 9) - 1 - node,
                       rounds=2)
    assert found == pytest.approx([7, -4])


@pytest.mark.parametrize("start", [0, [0, 0]])
def test_a_client_may_start_with_integers_and_return_floats(start):
    found = train_once(start, lambda array, node: array + 0.1 * (node + 1), rounds=3)
    np.testing.assert_allclose(found, np.add(start, 0.6), rtol=1e-6)


def test_a_small_change_is_not_taken_for_a_rounding_error():
    found = train_once(np.ones(1, np.float32), lambda array, _: array + 2 ** -22, 2, rounds=3)
    assert found > 1 + 2 ** -21


def test_bfloat16_rounds_to_the_nearest_even():
    values = np.array([1 + 2 ** -8, 1 + 3 * 2 ** -8, 1 + 2 ** -8 + 2 ** -20, -np.inf, np.nan])
    np.testing.assert_array_equal(from_bfloat16_bits(to_bfloat16_bits(values)),
                                  [1, 1 + 2 ** -6, 1 + 2 ** -7, -np.inf, np.nan])


@pytest.mark.parametrize("start, message", [
    ([np.array(["a"])], "'0' has the dtype str"), ({"z": np.ones(1, complex)}, "'z'.*complex"),
    (None, "get_parameters of node 0: expected a list of arrays"),
    ([np.zeros(0)], "no parameters to train")])
def test_parameters_that_cannot_travel_are_rejected(start, message):
    with pytest.raises((TypeError, ValueError), match=message):
        mesh().train(client_with(get_parameters=lambda *_: start))


def test_the_arrays_of_a_list_can_be_given_names(monkeypatch):
    result = mesh().train(client_with(), rounds=2)
    assert list(result.arrays()) == ["0"]
    monkeypatch.setitem(sys.modules, "torch", None)  # as if it were not installed
    assert result.state_dict(["w"])["w"] == pytest.approx(np.array([2]))
    with pytest.raises(ValueError, match="2 names for 1 arrays"):
        result.state_dict("ab")
