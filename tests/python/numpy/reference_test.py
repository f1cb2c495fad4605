"""The generated reference of the Python API."""
import inspect
import subprocess
import sys

import starling
from snippets import SOURCE


def test_the_page_is_current():
    done = subprocess.run([sys.executable, SOURCE / "deploy/python/make_reference.py", "--check"],
                          capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr


def test_the_page_has_every_name_of_the_package_with_its_docstring():
    page = (SOURCE / "docs/reference/python.md").read_text(encoding="utf-8").replace("\\", "")
    for name in starling.__all__:
        assert f"## `starling.{name}`" in page
        value = getattr(starling, name)
        if inspect.isclass(value) or inspect.isfunction(value):
            assert inspect.getdoc(value).splitlines()[0] in page, name
