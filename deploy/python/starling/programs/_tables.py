"""A site's table in the form that the native module reads."""
from __future__ import annotations

import importlib.util
import os
from datetime import timedelta
from decimal import Decimal
from typing import Any, Mapping

import numpy as np

from starling import _native
from starling._members.settings import to_text
from starling.client import Array

_FORMAT_KEYS = ("separator", "decimal", "header", "encoding", "sheet", "columns", "mapping",
                "reader")
_NUMBERS = (int, float, Decimal, np.integer, np.floating)


def is_path(table: object) -> bool:
    return isinstance(table, (str, os.PathLike))


def check_format(table_format: Mapping[str, Any] | None, tables: list[Any]) -> None:
    for key in table_format or {}:
        if key not in _FORMAT_KEYS:
            raise ValueError(f"table_format: unknown key {key!r} "
                             f"(accepted: {', '.join(_FORMAT_KEYS)})")
    if set(table_format or {}) - {"mapping"} and not all(map(is_path, tables)):
        raise ValueError("table_format describes files, but a table is in memory")


def format_of_site(table_format: Mapping[str, Any] | None, site: str,
                   sites: Mapping[str, Any]) -> dict[str, Any]:
    own = dict(table_format or {})
    if isinstance(own.get("mapping"), Mapping):
        by_site = own.pop("mapping")
        if unknown := [name for name in by_site if name not in sites]:
            raise ValueError(f"table_format: the mapping of {unknown[0]!r} belongs to no site")
        if site in by_site:
            own["mapping"] = by_site[site]
    return own


def native_table(name: str, table: Any,
                 table_format: Mapping[str, Any] | None) -> tuple[str, Any, str | None]:
    """A path or a name, the columns unless it is a file, and a swarm file with its format."""
    data = {"kind": "csv", "path": "table", **(table_format or {})}
    written = to_text({"data": data}, beside_file=False)
    if not is_path(table):
        return name, _columns(name, table), written if table_format else None
    path = os.fsdecode(table)
    if (path.endswith(".parquet") and not _native.program_reads_parquet()
            and str(data.get("reader")) != "1" and importlib.util.find_spec("pyarrow")):
        read = importlib.import_module("pyarrow.parquet").read_table(path)
        columns = [one for one in _columns(name, read) if not one[0].startswith("__index_level_")]
        return path, columns, written
    return path, None, written


def _columns(name: str, table: Any) -> list[tuple[str, Array | list[str]]]:
    if not isinstance(table, Mapping) and not hasattr(table, "columns"):
        raise TypeError(f"{name}: expected a path, a DataFrame or a dict of columns, "
                        f"found {type(table).__name__}")
    keys = table if isinstance(table, Mapping) else getattr(table, "column_names", None)
    keys = keys if isinstance(keys, (Mapping, list)) else table.columns
    return [(str(key), _cells(f"{name}: column {key!r}", table[key])) for key in keys]


def _cells(where: str, column: Any) -> Array | list[str]:
    """Numbers with NaN, or texts with "", for what is missing. A duration is in days."""
    if hasattr(column, "to_pylist") and str(column.type) not in ("float", "halffloat"):
        column = column.to_pylist()  # NumPy would drop the zone, and round integers beside a null
    cells = np.asarray(column)
    if cells.ndim != 1:
        raise ValueError(f"{where}: expected one column of that name, found shape {cells.shape}")
    missing = np.ma.getmaskarray(column) if np.ma.isMaskedArray(column) else None
    if cells.dtype.kind == "m":
        cells = cells / np.timedelta64(1, "D")
    elif cells.dtype.kind == "f" and cells.itemsize < 8:
        cells = cells.astype(str).astype(float)  # 1.2, and not 1.2000000477
    is_exact = cells.dtype.kind not in "iu" or np.all(np.abs(cells) <= 2**53)
    if cells.dtype.kind in "iuf" and is_exact:
        return cells if missing is None else np.where(missing, np.nan, cells)
    if missing is None:
        missing = np.asarray(column.isna() if hasattr(column, "isna")
                             else [cell is None or cell != cell for cell in column])
    values = [None if absent else _plain(cell) for cell, absent in zip(cells, missing)]
    if all(value is None or isinstance(value, float) for value in values):
        return np.array(values, float)
    return ["" if value is None else _text(value) for value in values]


def _plain(cell: object) -> float | str:
    """A number is a float, unless it is an integer that would lose digits."""
    if isinstance(cell, timedelta):
        return cell / timedelta(days=1)
    if isinstance(cell, (bool, np.timedelta64)) or not isinstance(cell, _NUMBERS):
        return str(cell)
    text = str(cell)
    return text if text.lstrip("-").isdigit() and abs(int(text)) > 2**53 else float(text)


def _text(value: float | str) -> str:
    return value if isinstance(value, str) else str(value).removesuffix(".0")
