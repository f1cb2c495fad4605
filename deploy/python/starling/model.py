"""Models that runs have left."""
from __future__ import annotations

import os
import warnings
from typing import Any

import numpy as np

from starling import _native
from starling.client import Array


class Model:
    """The model in a run's folder, or in a model.safetensors."""

    def __init__(self, path: str | os.PathLike[str]) -> None:
        """Raises RuntimeError with what is wrong with the file, such as a hash that does not match.

        A file that cannot be checked gives a UserWarning.
        """
        self._model = _native.load_model(os.fspath(path))
        for message in self._model["warnings"]:
            warnings.warn(message, stacklevel=2)

    @property
    def parameters(self) -> Array:
        """All of them, flat."""
        return np.asarray(self._model["parameters"])

    def predict(self, examples: Any, site: str = "") -> list[str] | Array:
        """Of each row, as it was before unit factors and scaling, the class by name, or the number.

        `site` names the host whose units the rows are in. Inputs far outside the training range
        give a UserWarning.
        """
        said = self._predict(examples, site)
        if not said["classes"]:
            return np.asarray(said["answers"])
        return [said["classes"][int(one)] for one in said["answers"]]

    def probabilities(self, examples: Any, site: str = "") -> Array:
        """How likely each row is of each class: n × classes."""
        said = self._predict(examples, site)
        return np.asarray(said["probabilities"]).reshape(len(said["answers"]), -1)

    def _predict(self, examples: Any, site: str) -> dict[str, Any]:
        said = _native.predict(self._model["handle"], np.asarray(examples, dtype=np.float32), site)
        for message in said["warnings"]:
            warnings.warn(message, stacklevel=3)
        return said


def load(path: str | os.PathLike[str]) -> Model:
    """`Model(path)`."""
    return Model(path)
