"""The Python blocks of the documents and the doctests that need this folder's libraries."""
import pytest

import snippets


@pytest.mark.parametrize("case", snippets.cases("extras"))
def test_the_example_runs(case, tmp_path):
    snippets.check(case, tmp_path)
