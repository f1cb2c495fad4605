"""Starling's OpenBLAS is its own: see deploy/python/blas/README.md."""
import ctypes

import pytest

import shared_process
import starling


def test_the_module_neither_exports_nor_loads_a_blas():
    module = ctypes.CDLL(starling._native.__file__)  # also searches the libraries that it needs
    assert hasattr(module, "PyInit__native")
    for name in "cblas_sgemm", "sgemm_", "dsyev_", "openblas_set_num_threads":
        assert not hasattr(module, name)


@pytest.mark.parametrize("order", ["openblas starling", "starling openblas"])
def test_another_blas_keeps_its_threads_and_the_model_is_that_of_the_program(order, tmp_path):
    shared_process.check(order.split(), shared_process.hash_from_the_program(tmp_path))
