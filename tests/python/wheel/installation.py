"""Interpreters of each version, and virtual environments made from them."""
import glob
import os
import pathlib
import shutil
import subprocess

import pytest

SOURCE = pathlib.Path(__file__).resolve().parents[3]
TRAIN = """
import sys, numpy, starling
assert starling.__file__.startswith(sys.prefix), starling.__file__
assert starling.aggregate([[1, 2, 5], [1, 3, 6], [9, 4, 7]], rule="median").tolist() == [1, 3, 6]
assert starling.Swarm(nodes=4).train(rounds=5).accuracy > 0.5  # a guess has 0.1
"""


def run(*command, **options):
    options.setdefault("env", {name: value for name, value in os.environ.items()
                               if name != "PYTHONPATH"})
    done = subprocess.run(command, capture_output=True, text=True, check=False, **options)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def find_interpreter(version):
    """On PATH, in pyenv, or from conda-forge through micromamba; skips the test without one."""
    name = f"python{version}"
    pyenv = os.environ.get("PYENV_ROOT", os.path.expanduser("~/.pyenv"))
    conda = SOURCE / "build" / "environments" / name
    for found in (shutil.which(name), *glob.glob(f"{pyenv}/versions/{version}.*/bin/{name}"),
                  shutil.which(conda / "bin" / name)):
        if found and subprocess.run([found, "-c", "import ensurepip"], capture_output=True,
                                    check=False).returncode == 0:
            return found
    if not shutil.which("micromamba"):
        pytest.skip(f"no {name} on PATH or in pyenv, and no micromamba to install it")
    run("micromamba", "create", "--yes", "--prefix", conda, "--override-channels",
        "--channel", "conda-forge", f"python={version}")
    return conda / "bin" / name


class Installation:
    """A new virtual environment in `folder`."""

    def __init__(self, interpreter, folder):
        self.folder, self.bin = folder, folder / "venv" / "bin"
        run(interpreter, "-m", "venv", self.bin.parent)

    def install(self, *arguments):
        run(self.bin / "pip", "install", *arguments)

    def run(self, program, *arguments):
        """With nothing on PATH but the environment: no compiler, and no other `starling`."""
        return run(self.bin / program, *arguments, cwd=self.folder, env={"PATH": str(self.bin)})

    def check(self):
        self.run("python", "-c", TRAIN)
        assert self.run("starling", "version").split()[-1] == "optimised"
        assert self.run("python", "-m", "starling", "version") == self.run("starling", "version")
