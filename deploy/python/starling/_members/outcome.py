"""From the runtime's figures to a result, and to the model files of its report."""
from __future__ import annotations

import dataclasses
import math
from typing import Any, Mapping

import numpy as np

from starling._members import tensor_file
from starling._members.local_members import LocalMembers
from starling._members.tensors import Tensor
from starling._search.journal import columns_of
from starling.result import Result, arrays_of


class Outcome:
    """Decodes each model once, for both the report and the result."""

    def __init__(self, members: LocalMembers | None, adapters_only: bool) -> None:
        self._members, self._adapters_only = members, adapters_only
        self._models: dict[int | str | None, dict[str, Tensor]] = {}

    def result(self, figures: dict[str, Any]) -> Result:
        vector, history = figures.pop("model"), figures.pop("history")
        evaluations = columns_of(*figures.pop("journal")) if "journal" in figures else {}
        for owner in figures, *figures.get("site_figures", ()):
            if "sums" in owner:
                owner["sums"] = arrays_of(owner["sums"])

        def of(owner: int | str | None, vector: Any, measured: dict[str, Any]) -> Result:
            loss, accuracy = (math.nan if measured[name] is None else float(measured[name])
                              for name in ("loss", "accuracy"))
            if self._members is None or not vector.size:
                return Result(loss, accuracy, [np.array(vector)], history, figures)
            if owner not in self._models:
                self._models[owner] = self._members.final_model(
                    vector, owner if isinstance(owner, int) else None, self._models.get(None))
            model = self._models[owner]
            return Result(loss, accuracy, [one.array for one in model.values()], history, figures,
                          {name: one.dtype for name, one in model.items()})

        personal = zip(figures.get("personal", ()), figures.pop("personal_models", ()))
        joint, host = of(None, vector, figures), None
        swarm = of(None, vector, figures["swarm_model"]) if "swarm_model" in figures else None
        if own := figures.get("host_model"):
            host = dataclasses.replace(of("host", figures.pop("host_parameters"), own),
                                       figures={**figures, "model_hash": own["hash"]})
        return dataclasses.replace(
            joint, swarm_model=swarm, host_model=host, evaluations=evaluations,
            point={one["name"]: one["value"] for one in figures.get("search", {}).get("point", ())},
            personal={own["node"]: of(own["node"], model, own) for own, model in personal})

    def files(self, figures: dict[str, Any]) -> dict[str, bytes]:
        """The runtime writes them into the report, before it signs that."""
        result = self.result(figures)
        if self._members is None or not self._models:
            return {}
        files: dict[str, bytes] = {}
        models = {"model": result, **{f"personal-{n}": own for n, own in result.personal.items()}}
        if result.host_model:
            models["host_model"] = result.host_model
        for name, one in models.items():
            files |= model_files(self._members, name, *one._file_content(), self._adapters_only)
        return files


def model_files(members: LocalMembers, name: str, tensors: Mapping[str, Tensor],
                metadata: Mapping[str, str], adapters_only: bool) -> dict[str, bytes]:
    """Returns NAME.safetensors, and for the name "model" what its library needs to load it."""
    files = {}
    if name == "model":
        files = (members.adapter_files(tensors, metadata) if adapters_only
                 else members.config_files())
    if adapters_only:
        tensors = {key: tensors[key] for key in members.trained_names()}
    return {**files, f"{name}.safetensors": b"".join(tensor_file.pieces(tensors, metadata))}


def with_saved_models(result: Result, folder: str, name: str = "model") -> Result:
    """Replaces the flat parameters by those of the report's files, unless these are encrypted."""
    try:
        tensors = (tensor_file.read_parts(folder)
                   or tensor_file.read(f"{folder}/{name}.safetensors").tensors)
    except ValueError:
        return result
    return dataclasses.replace(
        result, parameters=[one.array.copy() for one in tensors.values()],
        _dtypes={key: one.dtype for key, one in tensors.items()},
        swarm_model=result.swarm_model and with_saved_models(result.swarm_model, folder),
        host_model=result.host_model and with_saved_models(result.host_model, folder, "host_model"),
        personal={node: with_saved_models(own, folder, f"personal-{node}")
                  for node, own in result.personal.items()})
