"""Models that runs have saved."""
from __future__ import annotations

import math
import numbers
import os
import re
import warnings
from typing import Any

import numpy as np

from starling import _inputs, _native
from starling._members import tensor_file, tensors
from starling._members.keywords import whole_number
from starling.client import Array

_OF_PYTHON_MEMBERS = ": it holds the parameters of Python members"  # as trained_model.cpp words it
_PICTURE_SIDE_MIN = 5  # a smaller square is more likely rows of the wrong width
_Prediction = dict[str, Any]


class Model:
    """A saved model. It predicts what `starling predict` does, and may be shared by threads.

    A run of Python clients saves parameters without a model. Its `Model` has `parameters`,
    `arrays` and `state_dict`, but cannot predict.

    Args:
        path: A run's `report` folder, a model file in it, a checkpoint, or an .onnx file.
        access_log: The folder of a signed log, to which each prediction adds a record first.
            Default if the run has `compliance.log_access`: its folder's path with `.access` added.
        device: Where the model computes, as in `strategy.device`: "cuda" or "opencl:1".

    Raises:
        RuntimeError: The file is missing, damaged or not a model. Or the folder is of a failed
            run, or has the personal layers of several nodes: the message names the file to load
            instead. A file without a hash only gives a UserWarning.
            Or the device is missing, or cannot hold or compute the model.
        ValueError: `device` is no value of `strategy.device`.
    """

    def __init__(self, path: str | os.PathLike[str], *,
                 access_log: str | os.PathLike[str] | None = None, device: str = "cpu") -> None:
        chosen = _native.choose_model(os.fspath(path))
        self._access_log: str = os.path.abspath(access_log) if access_log else chosen["access_log"]
        self._path: str = chosen["path"]
        self._model: dict[str, Any] = {}
        self._tensors: dict[str, tensors.Tensor] = {}
        try:
            self._model = _native.load_model(os.fspath(path), device)
            messages = self._model["warnings"] + self._model["remarks"]
        except RuntimeError as error:
            if _OF_PYTHON_MEMBERS not in str(error) or device != "cpu":
                raise
            messages = self._read_tensors() + chosen["warnings"] + chosen["remarks"]
        for message in messages:
            warnings.warn(message, stacklevel=2)

    @property
    def parameters(self) -> Array:
        """All parameters as one flat float32 array."""
        if self._model:
            return np.asarray(self._model["parameters"])
        return np.concatenate([one.array.astype(np.float32).ravel()
                               for one in self._tensors.values()])

    @property
    def classes(self) -> list[str]:
        """The class of each column of `probabilities`; empty if the model predicts a number."""
        return list(self._predict_nothing("")["classes"])

    @property
    def input_names(self) -> list[str]:
        """What each column of an array stands for; empty if the inputs have no names.

        "age" is a column's number, "sex=f" is 1 where the column has that category, and
        "age missing" is 1 where it has no value.
        """
        return list(self._model.get("input_names", []))

    def arrays(self) -> dict[str, Array]:
        """Returns copies of the saved arrays by name. bfloat16 comes as float32.

        Raises:
            RuntimeError: The model is an .onnx file.
        """
        return {name: one.array.copy() for name, one in self._saved_tensors().items()}

    def state_dict(self) -> dict[str, Any]:
        """Returns the saved arrays as PyTorch tensors, for `load_state_dict`.

        Raises:
            RuntimeError: The model is an .onnx file.
        """
        return tensors.to_state_dict(self._saved_tensors())

    def predict(self, examples: Any, site: str = "", *,
                reader: int | None = None) -> list[str] | Array:
        """Predicts a class or a number for each example.

        Missing values are filled as in training. Unknown categories, empty rows and inputs far
        outside the training range give a UserWarning.

        Args:
            examples: As they were before unit factors and scaling. A table is read by column
                name: a DataFrame, a dict of columns, a list of records or one record. An array or
                tensor is read by position: one example in each row, or a single example. A path
                names any file or folder that `starling predict` reads. A text classifier also
                takes a list of texts.
            site: The site whose mapping and units apply; "common": the examples need neither.
            reader: As `data.reader`, for a file and a model that records no table reader.

        Returns:
            The class names, or a float32 array if the model predicts a number.

        Raises:
            ValueError: A column is missing or holds something else, an array has the wrong shape
                or an infinite value, the file cannot be read, or the site is unknown.
            RuntimeError: The file holds only the parameters of Python clients, or the access log
                cannot be written.
        """
        found = self._predict(examples, site, reader)
        if not found["classes"]:
            return np.asarray(found["answers"])
        return [found["classes"][int(one)] for one in found["answers"]]

    def probabilities(self, examples: Any, site: str = "", *, reader: int | None = None) -> Array:
        """Predicts the probability of each class for each example.

        Args:
            examples: As for `predict`.
            site: As for `predict`.
            reader: As for `predict`.

        Returns:
            A float32 array of examples × `classes`.

        Raises:
            ValueError: As for `predict`.
            RuntimeError: As for `predict`.
        """
        found = self._predict(examples, site, reader)
        rows = len(found["answers"])
        return np.reshape(found["probabilities"], (rows, -1 if rows else len(found["classes"])))

    def generate(self, prompt: str, *, length: int | None = None, tokens: int | None = None,
                 temperature: float = 1.0, seed: int = 1) -> str:
        """Continues a text with a language model, as `starling generate` does.

        Args:
            prompt: The text to continue. It is not part of the result.
            length: How many bytes to generate. Default: 200.
            tokens: How many tokens to generate, instead of `length`.
            temperature: With 0, the most likely token is always chosen.
            seed: The same seed gives the same text.

        Returns:
            The new text. Bytes that are not UTF-8 become U+FFFD.

        Raises:
            TypeError: An argument has the wrong type.
            ValueError: This is no language model, the prompt is empty, a number is out of range,
                or both `length` and `tokens` are given.
        """
        if not isinstance(prompt, str):
            raise TypeError(f"prompt: expected a text, found {prompt!r:.60}")
        if length is not None and tokens is not None:
            raise ValueError("length and tokens both limit the text: pass one")
        byte_count = 200 if length is None else whole_number("length", length, 1, 1_000_000)
        token_count = 0 if tokens is None else whole_number("tokens", tokens, 1, 1_000_000)
        text = _native.generate(self._handle(), prompt, byte_count, token_count, float(temperature),
                                whole_number("seed", seed, 0, 2**64 - 1))
        return text.decode("utf-8", errors="replace")

    def _read_tensors(self) -> list[str]:
        try:
            file = tensor_file.read(self._path)
        except ValueError as error:
            raise RuntimeError(str(error)) from None
        self._tensors = file.tensors
        return list(file.warnings)

    def _saved_tensors(self) -> dict[str, tensors.Tensor]:
        if self._path.endswith(".onnx"):
            raise RuntimeError(f"{self._path}: only a safetensors file has arrays by name")
        if not self._tensors:
            self._read_tensors()
        return self._tensors

    def _handle(self) -> object:
        if not self._model:
            raise RuntimeError(f"{self._path}{_OF_PYTHON_MEMBERS}, without their model: load "
                               "state_dict() or arrays() into that model, and predict with it")
        return self._model["handle"]

    def _predict(self, examples: Any, site: str, reader: int | None) -> _Prediction:
        handle = self._handle()
        if self._access_log:
            _native.log_prediction(self._access_log, os.fspath(examples) if isinstance(
                examples, (str, os.PathLike)) else "")
        if isinstance(examples, (str, os.PathLike)):
            try:
                found = _native.predict_file(handle, os.fspath(examples), site,
                                             "auto" if reader is None else str(reader))
            except ValueError as error:
                raise ValueError(str(error).replace("--set data.reader", "reader")) from None
        elif reader is not None:
            raise ValueError("reader describes a file, but the examples are in memory")
        elif (columns := self._columns(examples)) is not None:
            found = self._predict_table(_inputs.as_cells(columns), site)
        else:
            found = self._predict_array(examples, site)
        for message in found["remarks"] + found["warnings"]:
            warnings.warn(message.replace("--site NAME", "the argument 'site'"), stacklevel=3)
        return found

    def _columns(self, examples: Any) -> list[tuple[Any, Any]] | None:
        """Returns the columns under the names to look for, or None to read by position."""
        columns = _inputs.labelled_columns(examples)
        if self._model["reads_sentences"]:
            is_texts = columns is None and any(isinstance(one, str) for one in examples)
            return [("text", examples)] if is_texts else columns
        if not columns:
            return columns
        labels = [label for label, _ in columns]
        if all(isinstance(label, numbers.Integral) for label in labels):
            wanted = {re.split("[= ]", name)[0] for name in self.input_names}
            if wanted and wanted <= {str(label + 1) for label in labels}:
                return _numbered_from_one(columns)
            has_wanted = wanted and wanted <= set(map(str, labels))
            if labels == list(range(len(labels))) and hasattr(examples, "shape") and not has_wanted:
                return None  # a DataFrame around an array
        numeric = set(self.input_names)
        columns = [(label, _inputs.in_days(values) if str(label) in numeric else values)
                   for label, values in columns]
        return columns + (_inputs.index_columns(examples) if self.input_names else [])

    def _predict_table(self, columns: _inputs.Columns, site: str) -> _Prediction:
        name, first = next(iter(columns.items()))
        if not first:
            return self._predict_nothing(site)
        if self._model["reads_sentences"]:
            table = _inputs.to_csv(columns)
        else:
            if len(columns) == 1 and "" in first:  # the reader would skip these as blank lines
                is_named = any(not one[0].isdigit() for one in self.input_names)
                columns = ({**columns, f"({name})": [""] * len(first)} if is_named
                           else {name: [cell or "NaN" for cell in first]})
            table = _inputs.to_json_lines(columns)
        found = _native.predict_table(self._handle(), table, site)
        if len(found["answers"]) != len(first):
            raise ValueError(f"examples: only {len(found['answers'])} of {len(first)} rows can be "
                             "read; leave out the rows that are empty")
        return found

    def _predict_array(self, examples: Any, site: str) -> _Prediction:
        inputs = self._model["inputs"]
        array = _inputs.as_float32(examples, "examples without column names")
        if array.shape == (0,):
            return self._predict_nothing(site)
        is_flat = array.ndim == 1 and array.size > inputs and array.size % inputs == 0
        if is_flat:
            array = array.reshape(-1, inputs)
        is_single = array.shape == (inputs,) or (
            array.size == inputs and not self.input_names and _is_picture(array.shape))
        if not is_single and (array.ndim == 0 or math.prod(array.shape[1:]) != inputs):
            names = ", ".join(self.input_names[:10]) + (", …" if inputs > 10 else "")
            raise ValueError(f"examples: expected rows of {inputs} inputs"
                             + (f" ({names})" if self.input_names else "")
                             + f", found an array of shape {array.shape}")
        if array.size == 0:
            return self._predict_nothing(site)
        if np.isinf(array).any():
            place = ", ".join(map(str, np.argwhere(np.isinf(array))[0]))
            raise ValueError(f"examples[{place}]: expected a finite 32-bit float, or NaN for a "
                             "missing value")
        found = _native.predict(self._handle(), array, site)
        if is_flat and inputs > 1:
            found["warnings"].append(f"a flat array of {array.size} numbers is read as "
                                     f"{len(array)} rows of {inputs} inputs; reshape it to say so")
        empty = np.flatnonzero(np.isnan(array).reshape(-1, inputs).all(axis=1))
        if empty.size:
            found["warnings"].append(f"{empty.size} of the rows have no input at all, first row "
                                     f"{empty[0] + 1}: the answer there rests on filled-in values")
        return found

    def _predict_nothing(self, site: str) -> _Prediction:
        """One example is needed to learn the classes, and to have the site checked."""
        found = _native.predict(self._handle(), np.zeros(self._model["inputs"], np.float32),
                                site or "common")
        nothing = np.empty(0, np.float32)
        return dict(found, answers=nothing, probabilities=nothing, warnings=[], remarks=[])


def load(path: str | os.PathLike[str], *,
         access_log: str | os.PathLike[str] | None = None, device: str = "cpu") -> Model:
    """Loads a saved model.

    Args:
        path: A run's `report` folder, a model file in it, a checkpoint, or an .onnx file.
        access_log: The folder of a signed log, to which each prediction adds a record first.
            Default if the run has `compliance.log_access`: its folder's path with `.access` added.
        device: Where the model computes, as in `strategy.device`: "cuda" or "opencl:1".

    Returns:
        `Model(path)`.

    Raises:
        RuntimeError: The file is missing, damaged or not a model.
            Or the device is missing, or cannot hold or compute the model.
        ValueError: `device` is no value of `strategy.device`.
    """
    return Model(path, access_log=access_log, device=device)


def _numbered_from_one(columns: list[tuple[Any, Any]]) -> list[tuple[Any, Any]]:
    """Columns of a table without a header: pandas counts them from 0, Starling from 1."""
    by_label, absent = dict(columns), [None] * len(columns[0][1])
    last = min(max(by_label), 2 * len(columns))
    return [(i + 1, by_label.get(i, absent)) for i in sorted({*range(last), *by_label})]


def _is_picture(shape: tuple[int, ...]) -> bool:
    sides = [extent for extent in shape if extent >= _PICTURE_SIDE_MIN]
    return len(shape) in (2, 3) and len(sides) == 2
