"""The accountant of differential privacy, without a swarm.

Both functions are for Gaussian noise with Poisson sampling, when one example is added or removed.
They give the same numbers as `starling privacy epsilon` and `starling privacy noise`.
"""
from __future__ import annotations

import numbers

from starling import _native

__all__ = ["epsilon", "noise"]

_STEPS_MAX = 10**12


def epsilon(*, noise: float, sample_rate: float, steps: int, delta: float) -> float:
    """Returns an upper bound on the epsilon of private training.

    Args:
        noise: The noise multiplier: the noise's standard deviation divided by the clipping norm.
        sample_rate: The probability that an example takes part in a step; at most 1.
        steps: The number of noisy steps.
        delta: The delta of the guarantee, well below 1 divided by the number of examples.

    Raises:
        TypeError: A value is not a number, or `steps` is not an integer.
        ValueError: A value is out of range.

    Example:
        >>> round(epsilon(noise=1.0, sample_rate=1.0, steps=1, delta=1e-5), 3)
        4.377
    """
    return _native.privacy_epsilon(_real("noise", noise), _real("sample_rate", sample_rate),
                                   _steps(steps, 0), _real("delta", delta))


def noise(*, epsilon: float, sample_rate: float, steps: int, delta: float) -> float:
    """Returns the smallest noise multiplier, to five digits, that stays within a budget.

    Args:
        epsilon: What all steps together may spend.
        sample_rate: The probability that an example takes part in a step; at most 1.
        steps: The number of noisy steps.
        delta: The delta of the guarantee, well below 1 divided by the number of examples.

    Raises:
        TypeError: A value is not a number, or `steps` is not an integer.
        ValueError: A value is out of range, or no noise multiplier up to 1,000,000 is enough.

    Example:
        >>> round(noise(epsilon=3, sample_rate=1 / 30, steps=450, delta=1e-5), 2)
        1.26
    """
    return _native.privacy_noise(_real("epsilon", epsilon), _real("sample_rate", sample_rate),
                                 _steps(steps, 1), _real("delta", delta))


def _real(name: str, value: object) -> float:
    if isinstance(value, bool) or not isinstance(value, numbers.Real):
        raise TypeError(f"{name}: expected a number, found {value!r}")
    return float(value)


def _steps(value: object, minimum: int) -> int:
    if isinstance(value, bool) or not isinstance(value, numbers.Integral):
        raise TypeError(f"steps: expected an integer, found {value!r}")
    if not minimum <= int(value) <= _STEPS_MAX:
        raise ValueError(f"steps: expected {minimum} to {_STEPS_MAX:,}, found {value}")
    return int(value)
