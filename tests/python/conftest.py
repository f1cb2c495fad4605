"""What all Python tests share. README.md has the folders and their environments."""
import os
import pathlib
import sys

import pytest

HERE = pathlib.Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent / "integration")]

import state_folder  # noqa: E402

os.environ.setdefault("STARLING_PROGRAM", str(HERE.parents[1] / "build/quick/bin/starling"))
# No library reports on its use.
os.environ.update(FLWR_TELEMETRY_ENABLED="0", FLWR_DISABLE_UPDATE_CHECK="1",
                  RAY_USAGE_STATS_ENABLED="0", MLFLOW_DISABLE_TELEMETRY="true",
                  HF_HUB_DISABLE_TELEMETRY="1")
# Tests start interpreters in other directories.
if "PYTHONPATH" in os.environ:
    paths = os.environ["PYTHONPATH"].split(os.pathsep)
    os.environ["PYTHONPATH"] = os.pathsep.join(map(os.path.abspath, paths))


@pytest.fixture(autouse=True)
def no_earlier_ledgers():
    state_folder.forget_ledgers()
