"""Starling and PyTorch in one process."""
import pytest

import shared_process


@pytest.mark.parametrize("order", ["torch starling", "starling torch"])
def test_neither_disturbs_the_threads_or_results_of_the_other(order, tmp_path):
    shared_process.check(order.split(), shared_process.hash_from_the_program(tmp_path))
