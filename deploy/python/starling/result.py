"""What a run returns, and what it raises if it fails."""
from __future__ import annotations

import dataclasses
import html
import importlib
import os
import pathlib
import warnings
from typing import Any, Iterable, Mapping

import numpy as np

from starling._members import tensor_file, tensor_format
from starling._members.tensors import Tensor, to_state_dict, to_tensor
from starling.client import Array

__all__ = ["Result", "RunFailed"]


def arrays_of(sums: Mapping[str, Any]) -> dict[str, Array]:
    """From the form that summed arrays have in JSON."""
    return {name: np.reshape(one["values"], one["shape"]) for name, one in sums.items()}


@dataclasses.dataclass(frozen=True, repr=False)
class Result:
    """The model and the metrics of a run.

    Attributes:
        loss: The last evaluation's loss; NaN if nothing was evaluated.
        accuracy: The last evaluation's accuracy; NaN if the task has none.
        parameters: The model, with the shapes and dtypes of the clients' arrays. For PyTorch
            clients, one array for each entry of the `state_dict`; bfloat16 is given as float32.
            Without Python clients, one flat array.
        history: A dict for each round: "round", "loss", "accuracy", "train_loss", the clients' own
            metrics, "updates_rejected", "updates_down_weighted", and more.
        figures: Everything else by name, such as "rounds", "stopped_by", "metrics", "adversaries"
            and "model_hash". A private run has "privacy", with "epsilon" and "delta". A run with
            secure aggregation has its counts in "secure_aggregation". A federated program has
            "program", with the centre's "results". "run_id", "rule", "model_scope", "warnings" and
            a host's "result_record" are those of run.json. "site_figures" lists the final
            model's "loss" and "accuracy" at each node of this process, and with
            `evaluation.alone` the "alone_loss" and "alone_accuracy" of its own training, and the
            clients' own "metrics" and "sums". "sums" has their arrays, summed over those nodes.
            A split model has "stages", and with `split.prompt` "generated", as run.json does.
        personal: With `strategy.personal`, the result of each node of this process, by number.
        swarm_model: If the hosts have agreed on a model, this one again, with the loss and accuracy
            that they have pooled; NaN where a protection hides them. Otherwise None.
        host_model: The model of this host's own nodes, where it is not the agreed one.
        point: The best point of a shared search, by name. `figures["search"]` has its constraints
            and the counts of calls.
        evaluations: All calls of a shared search, as columns for `pandas.DataFrame`: "status",
            "value", each constraint, each variable and "run_seconds". Empty on other hosts than
            the first.
    """

    loss: float
    accuracy: float
    parameters: list[Array]
    history: list[dict[str, Any]]
    figures: dict[str, Any] = dataclasses.field(repr=False)
    _dtypes: dict[str, str] = dataclasses.field(default_factory=dict, repr=False)  # by name
    personal: dict[int, Result] = dataclasses.field(default_factory=dict, repr=False)
    swarm_model: Result | None = dataclasses.field(default=None, repr=False)
    point: dict[str, Any] = dataclasses.field(default_factory=dict, repr=False)
    evaluations: dict[str, Array] = dataclasses.field(default_factory=dict, repr=False)
    host_model: Result | None = dataclasses.field(default=None, repr=False)

    def __repr__(self) -> str:
        return f"Result({', '.join(f'{name}={text}' for name, text in self._summary().items())})"

    def _repr_html_(self) -> str:
        rows = "".join(f'<tr><th style="text-align:left">{html.escape(name)}</th>'
                       f"<td>{html.escape(text)}</td></tr>"
                       for name, text in self._summary().items())
        return f"<table>{rows}</table>"

    def _summary(self) -> dict[str, str]:
        figures = self.figures
        numbers = {"loss": self.loss, "accuracy": self.accuracy,
                   "epsilon": figures.get("privacy", {}).get("epsilon", np.nan),
                   **dict(list(figures.get("metrics", {}).items())[:8])}
        return {**{name[:40]: f"{value:.4g}" for name, value in numbers.items() if value == value},
                **{name: str(figures[name]) for name in ("rounds", "nodes", "stopped_by")
                   if name in figures},
                **({"evaluations": str(figures["search"]["evaluations"]),
                    "point": f"{self.point!r:.200}"} if self.point else {}),
                "parameters": str(sum(one.size for one in self.parameters)),
                **({"warnings": str(len(figures["warnings"]))} if figures.get("warnings") else {})}

    def arrays(self) -> dict[str, Array]:
        """Returns `parameters` by name. The arrays of a list are named "0", "1" and so on."""
        return {name: tensor.array for name, tensor in self._tensors().items()}

    def state_dict(self, names: Iterable[str] | None = None) -> dict[str, Any]:
        """Returns the model as PyTorch's `load_state_dict` takes it.

        Args:
            names: The names of the arrays, for clients whose parameters are a list; for example
                `module.state_dict()`.

        Returns:
            Copies by name: tensors on the CPU, or NumPy arrays if PyTorch is not installed.

        Raises:
            ValueError: There are more or fewer names than arrays.
        """
        tensors = self._tensors()
        keys = list(tensors if names is None else names)
        if len(keys) != len(tensors):
            raise ValueError(f"there are {len(keys)} names for {len(tensors)} arrays")
        if set(keys) != set(tensors):
            tensors = dict(zip(keys, tensors.values()))
        return to_state_dict(tensors)

    def save(self, path: str | os.PathLike[str]) -> None:
        """Writes the clients' model as a safetensors file, with hashes that reveal damage.

        `Swarm.train(report=...)` writes the same file as model.safetensors.

        Args:
            path: The file. An earlier one is replaced only when the new one is complete.

        Raises:
            ValueError: The run had no Python clients, or ended without a model.
            OSError: The file cannot be written.
        """
        if not self._dtypes:
            raise ValueError("only a model of Python members can be saved from its result; "
                             "for other runs pass report=FOLDER to train")
        tensor_file.write(pathlib.Path(path).expanduser(), *self._file_content())

    def _file_content(self) -> tuple[dict[str, Tensor], dict[str, str]]:
        tensors = self._tensors()
        for name in [name for name, one in tensors.items() if one.dtype not in tensor_format.CODES]:
            warnings.warn(f"{name!r} is not saved: safetensors has no {tensors.pop(name).dtype}",
                          stacklevel=3)
        metadata = {"format": "pt", "members": "python", "name": str(self.figures["name"]),
                    "model_hash": str(self.figures["model_hash"]),
                    **self.figures.get("privacy_metadata", {})}
        return tensors, metadata

    def frame(self) -> Any:
        """Returns the history as a pandas DataFrame, indexed by round."""
        pandas = importlib.import_module("pandas")
        return pandas.DataFrame(self.history or {"round": []}).set_index("round")

    def _tensors(self) -> dict[str, Tensor]:
        if not self._dtypes:
            return {str(index): to_tensor(one) for index, one in enumerate(self.parameters)}
        return {name: Tensor(array, dtype)
                for (name, dtype), array in zip(self._dtypes.items(), self.parameters)}


class RunFailed(RuntimeError):
    """A run ended before its work was done, for example because too few nodes responded.

    Attributes:
        result: The rounds before the failure. `result.figures["stopped_by"]` names the cause.
    """

    def __init__(self, message: str, result: Result) -> None:
        super().__init__(message)
        self.result = result

    def __reduce__(self) -> tuple[Any, ...]:
        """Lets the exception cross from a worker process to its parent."""
        return type(self), (str(self), self.result)
