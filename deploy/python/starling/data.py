"""The data sets of a swarm file, as arrays."""
from __future__ import annotations

from typing import Any, NamedTuple

from starling import _native
from starling._members.settings import to_text
from starling._section import keywords_of
from starling.client import Array


class Examples(NamedTuple):
    """Examples and their targets.

    Attributes:
        inputs: float32, with one example at each index of the first axis.
        targets: A class number (int64) or a real number (float32) for each example.
    """

    inputs: Array
    targets: Array


def load_data(kind: str = "digits", seed: int = 7, **section: Any
              ) -> tuple[Examples, Examples]:
    """Loads a data set, split and scaled as in a run.

    Args:
        kind: A value of `data.kind`, such as "digits", "csv" or "npz".
        seed: Decides which examples are held out, and generates the digits.
        **section: Other keys of the section `data`, such as `path` or `test_fraction`.

    Returns:
        The training examples, among them the validation rows of a table, and the held-out ones.

    Raises:
        TypeError: A keyword is unknown. The exception is also a ValueError.
        ValueError: A value is not accepted, or a file cannot be read. The message has the place
            and what was expected there.

    Example:
        >>> train, test = load_data(samples=100, side=8)
        >>> train.inputs.shape, test.targets.shape
        ((80, 8, 8), (20,))
    """
    keys = {"validation_fraction": 0} if kind == "csv" else {}
    text = to_text({"seed": seed, "data": {"kind": kind, **keys, **section}}, beside_file=False)
    with keywords_of("load_data", ("kind", "seed"), "data", section, ("partition",)):
        train, test = _native.load_data(text)
    return Examples(*train), Examples(*(test or [one[:0] for one in train]))
