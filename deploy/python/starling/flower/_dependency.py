"""Imports the optional flwr package, with its telemetry off."""
from __future__ import annotations

import importlib
import os
import re
import sys

OLDEST = (1, 23)
_ADVICE = f"pip install 'flwr>={OLDEST[0]}.{OLDEST[1]},<2'"


def require_flwr() -> None:
    """Raises ImportError if flwr is missing or of an unsupported version."""
    os.environ.setdefault("FLWR_TELEMETRY_ENABLED", "0")
    os.environ.setdefault("FLWR_DISABLE_UPDATE_CHECK", "1")
    try:
        version = importlib.import_module("flwr").__version__
    except ModuleNotFoundError as error:
        if error.name != "flwr":
            raise
        raise ImportError(f"Flower apps need the package flwr, which {sys.executable} does not "
                          f"have: {_ADVICE}", name="flwr") from None
    if not OLDEST <= tuple(int(part) for part in re.findall(r"\d+", version)[:2]) < (2, 0):
        raise ImportError(f"flwr {version} is not supported: {_ADVICE}", name="flwr")
    try:
        from starling.flower import _internals
    except ImportError as error:
        raise ImportError(f"flwr {version} is not supported ({error}): pip install "
                          "'flwr==1.42.*'", name="flwr") from error
    _internals.apply_telemetry_setting()
