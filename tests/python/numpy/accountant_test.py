"""starling.privacy: the accountant and its inverse."""
import doctest

import numpy as np
import pytest

import starling

PLAN = {"sample_rate": 1 / 30, "steps": 450, "delta": 1e-5}


def test_epsilon_without_sampling_is_that_of_the_closed_formula():
    found = starling.privacy.epsilon(noise=np.float32(10), sample_rate=1, steps=np.int64(100),
                                     delta=1e-5)
    assert found == pytest.approx(4.377178, abs=1e-6)
    assert starling.privacy.epsilon(noise=1, **{**PLAN, "steps": 0}) == 0


def test_noise_is_the_inverse_of_epsilon():
    noise = starling.privacy.noise(epsilon=3, **PLAN)
    assert starling.privacy.epsilon(noise=noise, **PLAN) <= 3
    assert starling.privacy.epsilon(noise=noise - 1e-4, **PLAN) > 3


@pytest.mark.parametrize("change, error, says", [
    ({"sample_rate": 2}, ValueError, "sample rate: "),
    ({"delta": float("nan")}, ValueError, "delta: "),
    ({"delta": "1e-5"}, TypeError, "delta: "),
    ({"steps": -1}, ValueError, "steps: "),
    ({"steps": 10**30}, ValueError, "steps: "),
    ({"steps": 4.5}, TypeError, "steps: "),
    ({"steps": True}, TypeError, "steps: ")])
def test_an_invalid_value_is_named(change, error, says):
    with pytest.raises(error, match=says):
        starling.privacy.epsilon(noise=1, **{**PLAN, **change})
    with pytest.raises(error, match=says):
        starling.privacy.noise(epsilon=1, **{**PLAN, **change})


def test_the_examples_in_the_docstrings_are_right():
    assert doctest.testmod(starling.privacy) == (0, 2)
