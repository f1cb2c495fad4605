"""The Python blocks of the documents and the doctests that need this folder's libraries."""
import pytest

import snippets


@pytest.mark.parametrize("case", snippets.cases("numpy"))
def test_the_example_runs(case, tmp_path):
    snippets.check(case, tmp_path)


def test_every_python_block_is_run_in_one_folder():
    pages = [page for folder in ("numpy", "flower", "torch", "extras", "federation")
             for page in snippets.pages(folder)]
    documents = [snippets.SOURCE / "README.md", *(snippets.SOURCE / "docs").rglob("*.md")]
    fences = sum(path.read_text(encoding="utf-8").count("```python") for path in documents)
    assert sum(len(snippets.blocks(page)) for page in pages) == fences > 0


def test_a_failing_block_fails_with_its_line(tmp_path):
    page = tmp_path / "page.md"
    page.write_text("```python\nx = 0\n```\ntext\n```python\n1 / x\n```\n", encoding="utf-8")
    with pytest.raises(AssertionError, match=r'(?s)page.md", line 6.*ZeroDivisionError'):
        snippets.check(str(page), tmp_path)
