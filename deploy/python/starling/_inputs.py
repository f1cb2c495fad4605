"""Converts what users pass as numbers and tables into what the native module reads."""
from __future__ import annotations

import csv
import datetime
import io
import json
import sys
from collections.abc import Mapping
from typing import Any, Sequence

import numpy as np

from starling.client import Array

#: A table by column, each cell as a file would have it. An empty cell is a missing value.
Columns = dict[str, list[str]]


def as_numpy(values: Any) -> Array:
    """Accepts arrays, masked arrays, sparse matrices, PyTorch tensors and nested lists of them."""
    torch = sys.modules.get("torch")
    if torch is not None and isinstance(values, torch.Tensor):
        tensor = values.detach().cpu().to_dense()
        return np.asarray((tensor.float() if tensor.is_floating_point() else tensor).numpy())
    if isinstance(values, (list, tuple)) and any(hasattr(one, "shape") for one in values):
        return np.asarray([as_numpy(one) for one in values])
    if np.ma.isMaskedArray(values):
        return np.where(np.ma.getmaskarray(values), np.nan, values.data)
    return np.asarray(values.toarray() if hasattr(values, "toarray") else values)


def as_float32(values: Any, name: str) -> Array:
    """Missing values become NaN, and numbers beyond the range of float32 infinite.

    Raises ValueError, which begins with `name`, unless these are real numbers in rows of one size.
    """
    try:
        array = as_numpy(values)
        if array.dtype.kind in "cmMV":
            raise TypeError(f"their dtype is {array.dtype}")
        if array.dtype == object:
            cells = [np.nan if _is_missing(one) else one for one in array.flat]
            array = np.array(cells, dtype=np.float64).reshape(array.shape)
        with np.errstate(over="ignore"):
            return array.astype(np.float32, copy=False)
    except (TypeError, ValueError, OverflowError) as error:
        raise ValueError(f"{name}: expected real numbers in rows of one size: {error}") from error


def labelled_columns(table: Any) -> list[tuple[Any, Any]] | None:
    """Returns the label and the values of each column, or None if `table` has no labels."""
    pandas = sys.modules.get("pandas")
    if pandas is not None and isinstance(table, pandas.DataFrame):
        return list(table.items())
    if pandas is not None and isinstance(table, pandas.Series):
        is_row = len(table) > 0 and all(isinstance(label, str) for label in table.index)
        return [(label, [value]) for label, value in table.items()] if is_row else None
    if isinstance(table, Mapping):
        if table and all(isinstance(one, Mapping) for one in table.values()):  # DataFrame.to_dict()
            rows = dict.fromkeys(row for column in table.values() for row in column)
            return [(label, [column.get(row) for row in rows]) for label, column in table.items()]
        if all(isinstance(one, (str, bytes)) or np.ndim(one) == 0 for one in table.values()):
            return [(label, [value]) for label, value in table.items()]
        return list(table.items())
    if isinstance(table, (list, tuple)) and table:
        return _columns_of_records(table)
    if isinstance(table, np.ndarray):
        names = table.dtype.names
        return [(name, np.atleast_1d(table[name])) for name in names] if names else None
    names = getattr(table, "column_names", None) or getattr(table, "columns", None)  # Arrow, Polars
    return None if names is None else [(name, table[name]) for name in names]


def index_columns(table: Any) -> list[tuple[Any, Any]]:
    """Returns the named index levels of a DataFrame, which `to_csv` would write as columns."""
    pandas = sys.modules.get("pandas")
    if pandas is None or not isinstance(table, pandas.DataFrame):
        return []
    return [(name, table.index.get_level_values(level).to_series())
            for level, name in enumerate(table.index.names)
            if name is not None and name not in table.columns]


def as_cells(columns: Sequence[tuple[Any, Any]]) -> Columns:
    """Raises ValueError unless there are columns, with different names and the same length."""
    cells: Columns = {}
    for label, values in columns:
        if str(label) in cells:
            raise ValueError(f"examples: expected one column named {str(label)!r}, found several")
        cells[str(label)] = _cells_of(label, values)
    lengths = {len(column): name for name, column in cells.items()}
    if len(lengths) != 1:
        found = ", ".join(f"{size} in {name!r}" for size, name in lengths.items()) or "no column"
        raise ValueError(f"examples: expected columns with the same number of rows, found {found}")
    return cells


def to_json_lines(columns: Columns) -> bytes:
    """Unlike CSV, this leaves the reader nothing to guess about headers and separators."""
    return "\n".join(json.dumps(dict(zip(columns, row)), separators=(",", ":"))
                     for row in zip(*columns.values())).encode()


def to_csv(columns: Columns) -> bytes:
    """Unlike JSON Lines, this keeps line breaks inside of cells."""
    text = io.StringIO()
    csv.writer(text, quoting=csv.QUOTE_ALL).writerows([list(columns), *zip(*columns.values())])
    return text.getvalue().encode(errors="replace")


def _columns_of_records(rows: Sequence[Any]) -> list[tuple[Any, Any]] | None:
    records = [row._asdict() if hasattr(row, "_asdict") else row for row in rows]
    others = [i for i, record in enumerate(records) if not isinstance(record, Mapping)]
    if len(others) == len(records):
        return None
    if others:
        raise ValueError(f"examples[{others[0]}]: expected a record like the others, "
                         f"found {type(rows[others[0]]).__name__}")
    labels = dict.fromkeys(label for record in records for label in record)
    return [(label, [record.get(label) for record in records]) for label in labels]


def category_texts(values: Any) -> list[str] | None:
    """Returns the cells of a categorical column of pandas, and None for any other column."""
    if str(getattr(values, "dtype", "")) != "category":
        return None
    categorical = getattr(values, "cat", values)
    texts = categorical.categories.astype(str).tolist()
    return ["" if code < 0 else texts[code] for code in categorical.codes]


def in_days(values: Any) -> Any:
    """Returns a column of durations as numbers, and any other column as it is."""
    is_duration = getattr(getattr(values, "dtype", None), "kind", "") == "m"
    return np.asarray(values) / np.timedelta64(1, "D") if is_duration else values


def _cells_of(label: Any, values: Any) -> list[str]:
    if (categories := category_texts(values)) is not None:
        return categories
    if hasattr(values, "isna") and np.ndim(values) == 1:  # pandas
        if values.dtype == object:
            return [_cell(one) for one in values]
        texts = values.astype(str).tolist()
        return ["" if missing else text for text, missing in zip(texts, values.isna().tolist())]
    if hasattr(values, "to_pylist"):  # Arrow
        values = values.to_pylist()
    elif hasattr(values, "detach"):  # PyTorch
        values = as_numpy(values)
    if isinstance(values, (str, bytes, Mapping, set)) or getattr(values, "ndim", 1) != 1 \
            or not hasattr(values, "__iter__"):
        raise ValueError(f"examples[{label!r}]: expected a sequence with one value for each row, "
                         f"found {type(values).__name__} of shape {np.shape(values)}")
    return [_cell(one) for one in _without_midnight(list(values))]


def _without_midnight(values: list[Any]) -> list[Any]:
    """pandas writes a column of timestamps that are all at midnight as dates."""
    if all(_is_missing(one) or (isinstance(one, datetime.datetime)
                                and one.timetz() == datetime.time()) for one in values):
        return [None if _is_missing(one) else one.date() for one in values]
    return values


def _cell(value: Any) -> str:
    if _is_missing(value):
        return ""
    return value.decode(errors="replace") if isinstance(value, bytes) else str(value)


def _is_missing(value: Any) -> bool:
    if value is None or value is np.ma.masked:
        return True
    if isinstance(value, (float, np.floating, np.datetime64, np.timedelta64)):
        return bool(value != value)
    pandas = sys.modules.get("pandas")
    return pandas is not None and (value is pandas.NA or value is pandas.NaT)
