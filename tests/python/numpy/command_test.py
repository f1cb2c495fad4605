"""`python -m starling`, which is also the `starling` command of a wheel."""
import os
import subprocess
import sys

import pytest

import starling.__main__


def run(*command):
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout, done.stderr


def test_it_is_the_program_with_its_arguments_and_exit_status():
    for arguments in ["version"], ["run", "no such file.yaml"]:
        found = run(sys.executable, "-m", "starling", *arguments)
        assert found == run(os.environ["STARLING_PROGRAM"], *arguments)
    assert found[0] > 0 and "no such file.yaml" in found[2]


def test_a_package_without_the_program_says_so(tmp_path, monkeypatch):
    module = tmp_path / "lib/python3/site-packages/starling/_native.abi3.so"
    monkeypatch.setattr(starling._native, "__file__", str(module))
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/starling").write_text("#!/bin/sh\n", encoding="utf-8")  # pip's launcher
    with pytest.raises(SystemExit, match="installed without the program"):
        starling.__main__.main()
