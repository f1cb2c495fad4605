"""Gives a test process its own XDG_STATE_HOME, and each test method one without privacy ledgers.

The path stays the same, because servers that outlive a method keep their tokens in it. What a test
starts inherits the folder, also if it imports this module.
"""
import os
import pathlib
import shutil
import tempfile
import unittest

_OWNED = "TEST_STATE_HOME"


def ledgers():
    return pathlib.Path(os.environ[_OWNED], "starling/ledgers")


def forget_ledgers():
    """As if the next run were the first on its data."""
    shutil.rmtree(ledgers(), ignore_errors=True)


def _run_without_ledgers(test, result=None, run=unittest.TestCase.run):
    forget_ledgers()
    return run(test, result)


if _OWNED not in os.environ:
    _folder = tempfile.TemporaryDirectory(prefix="starling-state-", ignore_cleanup_errors=True)
    os.environ[_OWNED] = os.environ["XDG_STATE_HOME"] = _folder.name
unittest.TestCase.run = _run_without_ledgers
