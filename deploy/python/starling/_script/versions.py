"""The oldest releases of trainer libraries that `attach` supports, as in pyproject.toml."""
from __future__ import annotations

import re
import sys

OLDEST = {"accelerate": "1.4", "lightning": "2.2", "peft": "0.17", "pytorch_lightning": "2.2",
          "transformers": "4.57", "trl": "0.24"}


def _release(version: str) -> list[int]:
    return [int(one) for one in re.findall(r"\d+", version)[:2]]


def require(name: str, oldest: str, purpose: str) -> None:
    """If the script has imported it."""
    found = getattr(sys.modules.get(name), "__version__", oldest)
    if _release(found) < _release(oldest):
        raise RuntimeError(f"{name} {found} is too old for {purpose} (accepted: from {oldest}); "
                           f"upgrade it for {sys.executable}")


def require_supported(*packages: str) -> None:
    """Of those that the script has imported."""
    for name in packages:
        require(name, OLDEST[name], "Starling")
