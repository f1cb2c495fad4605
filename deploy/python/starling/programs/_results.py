"""What a run of a federated program returns."""
from __future__ import annotations

import os
import warnings
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Mapping

import numpy as np

from starling import _native
from starling._members.tensor_file import create_private
from starling.client import Array
from starling.programs._tables import check_format, native_table
from starling.programs._values import unpack


@dataclass(frozen=True, eq=False)
class SiteReport:
    """What one site has read and sent.

    Attributes:
        outputs: The program's outputs that stay at the site.
        rows: The rows that each data slot has used.
        dropped: The rows that each data slot has left out because a cell is missing.
        numbers_sent: How many numbers have left the site.
        numbers_max: How many its disclosure allows.
    """

    outputs: dict[str, Array]
    rows: dict[str, int]
    dropped: dict[str, int]
    numbers_sent: int
    numbers_max: float


def _arrays(packed: Mapping[str, tuple[str, bytes]]) -> dict[str, Array]:
    return {name: unpack(one) for name, one in packed.items()}


def _columns(table: Mapping[str, list[str | float]]) -> dict[str, Array]:
    return {name: np.array(cells, object if any(isinstance(one, str) for one in cells) else float)
            for name, cells in table.items()}


class Results:
    """The results of `Program.run`. `print` shows them as `starling program run` does.

    Attributes:
        tables: By name, such as "coefficients". A table is a dict of columns, which
            `pandas.DataFrame` takes.
        facts: Single numbers and texts, such as "rows" and "messages_per_site".
        outputs: The program's outputs at the centre.
        sites: By name.
        analyses: The results of each analysis of a study, by name.
        warnings: What `run` has also issued as Python warnings.
    """

    tables: dict[str, dict[str, Array]]
    facts: dict[str, float | str]
    outputs: dict[str, Array]
    sites: dict[str, SiteReport]
    analyses: dict[str, Results]
    warnings: list[str]

    def __init__(self, run: Mapping[str, Any]) -> None:
        """Only `Program.run` constructs results."""
        self._handle = run["handle"]
        self.tables = {name: _columns(table) for name, table in run["tables"].items()}
        self.facts = run["facts"]
        self.outputs = _arrays(run.get("outputs", {}))
        self.analyses = {name: Results(one) for name, one in run["analyses"].items()}
        self.warnings = run["warnings"]
        self.sites = {}
        for name, (outputs, tables, sent, allowed) in run.get("sites", {}).items():
            self.sites[name] = SiteReport(
                _arrays(outputs), {slot: read[0] for slot, read in tables.items()},
                {slot: read[1] for slot, read in tables.items()}, sent, allowed)

    def __repr__(self) -> str:
        return _native.program_results_text(self._handle).rstrip("\n")

    def save(self, directory: str | os.PathLike[str]) -> None:
        """Writes results.json, a CSV file for each table, and report.html.

        Raises:
            FileExistsError: The folder is not empty.
        """
        files = _native.program_results_files(self._handle)
        Path(directory).mkdir(parents=True, exist_ok=True)
        if os.listdir(directory):
            raise FileExistsError(f"{os.fsdecode(directory)} is not empty; choose a new folder")
        for name, contents in files.items():
            with create_private(Path(directory, name)) as file:
                file.write(contents)

    def predict(self, table: Any, table_format: Mapping[str, Any] | None = None, *,
                site: str = "", id: str = "") -> dict[str, Array]:
        """Applies a fitted glm, cox, boosted_trees, kmeans or pca to a local table.

        `site` chooses the baseline hazard and the value of `site()`. The column `id` is copied.

        Returns:
            Columns with an entry for each row, which is NaN where there is no prediction.
        """
        check_format(table_format, [table])
        columns, remarks = _native.program_predict(
            self._handle, native_table("table", table, table_format), site, id)
        for remark in remarks:
            warnings.warn(remark, stacklevel=2)
        return _columns(columns)

    def evaluate(self, table: Any, table_format: Mapping[str, Any] | None = None, *,
                 site: str = "") -> Results:
        """The results of `validate` for a fitted glm, cox or boosted_trees on a local table."""
        check_format(table_format, [table])
        results = Results(_native.program_evaluate(
            self._handle, native_table("table", table, table_format), site))
        for text in results.warnings:
            warnings.warn(text, stacklevel=2)
        return results
