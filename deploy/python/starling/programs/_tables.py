"""A site's table in the form that the native module reads."""
from __future__ import annotations

import importlib.util
import os
from typing import Any, Mapping

import numpy as np

from starling._members.settings import to_text
from starling.client import Array

_FORMAT_KEYS = ("separator", "decimal", "header", "encoding", "sheet", "columns")


def is_path(table: object) -> bool:
    return isinstance(table, (str, os.PathLike))


def check_format(table_format: Mapping[str, Any] | None, tables: list[Any]) -> None:
    for key in table_format or {}:
        if key not in _FORMAT_KEYS:
            raise ValueError(f"table_format: unknown key {key!r} "
                             f"(accepted: {', '.join(_FORMAT_KEYS)})")
    if table_format and not all(map(is_path, tables)):
        raise ValueError("table_format describes files, but a table is in memory")


def native_table(name: str, table: Any, table_format: Mapping[str, Any] | None) -> tuple[str, Any]:
    """A path with a swarm file that has its format, or the name with a list of columns."""
    if (is_path(table) and os.fsdecode(table).endswith(".parquet") and not table_format
            and importlib.util.find_spec("pyarrow")):
        table = importlib.import_module("pyarrow.parquet").read_table(table).to_pydict()
    if is_path(table):
        data = {"kind": "csv", "path": "table", **(table_format or {})}
        return os.fsdecode(table), to_text({"data": data}, beside_file=False)
    if not isinstance(table, Mapping) and not hasattr(table, "columns"):
        raise TypeError(f"{name}: expected a path, a DataFrame or a dict of columns, "
                        f"found {type(table).__name__}")
    keys = table if isinstance(table, Mapping) else getattr(table, "column_names", None)
    keys = keys if isinstance(keys, (Mapping, list)) else table.columns
    return name, [(str(key), _cells(f"{name}: column {key!r}", table[key])) for key in keys]


def _cells(where: str, column: Any) -> Array | list[str]:
    """Numbers with NaN, or texts with "", for what is missing."""
    cells = np.asarray(column)
    if cells.ndim != 1:
        raise ValueError(f"{where}: expected one column of that name, found shape {cells.shape}")
    missing = np.ma.getmaskarray(column) if np.ma.isMaskedArray(column) else None
    if cells.dtype.kind in "iuf":
        return cells if missing is None else np.where(missing, np.nan, cells)
    if missing is None:
        missing = np.asarray(column.isna() if hasattr(column, "isna")
                             else [cell is None or cell != cell for cell in column])
    return ["" if absent else str(cell) for cell, absent in zip(cells, missing)]
