"""Compiled programs: bundled ones, files, and runs in this process."""
from __future__ import annotations

import json
import math
import numbers
import os
import warnings
from pathlib import Path
from typing import Any, Callable, Mapping

import numpy as np

from starling import _native
from starling._members.settings import plain
from starling.client import Array
from starling.programs._errors import ProgramRejected
from starling.programs._results import Results
from starling.programs._tables import check_format, format_of_site, is_path, native_table
from starling.programs._values import pack, unpack

_FILE_BYTES_MAX = 64 << 20


class Program:
    """A compiled federated program, from `bundled`, `load` or `Module.compile`.

    `bytes(program)` is its file.

    Attributes:
        hash: The BLAKE2b-256 of the file, which sites approve.
        places: Those that it has parts for: "centre", "sites" and named sites.
    """

    hash: str
    places: list[str]

    def __init__(self, file: bytes) -> None:
        self._file = file
        self.hash, self.places, self._false_name = _native.program_inspect(file)

    def __bytes__(self) -> bytes:
        return self._file

    def __repr__(self) -> str:
        return f"<Program {self.hash}>"

    def save(self, path: str | os.PathLike[str]) -> None:
        """Writes the file, for `starling program show` and `approve`, and for a swarm file."""
        Path(path).write_bytes(self._file)

    def show(self, sites: Mapping[str, Any] | str | os.PathLike[str] | None = None, *,
             policy: Mapping[str, Any] | str | os.PathLike[str] | None = None,
             table_format: Mapping[str, Any] | None = None) -> str:
        """Returns what would leave a site, as `starling program show` prints it.

        It is derived from the graph, not read from the passport. With `sites`, it also has
        whether the policy allows the program on each table. The arguments are those of `run`.
        """
        if sites is None and (policy is not None or table_format):
            raise ValueError("policy and table_format need the tables in `sites`")
        peers = _peers({} if sites is None else sites, policy, table_format, {}, {}, 7)
        text, remarks = _native.program_show(self._file, peers[:-1])
        for remark in remarks:
            warnings.warn(remark, stacklevel=2)
        return text

    def run(self, sites: Mapping[str, Any] | str | os.PathLike[str], *,
            policy: Mapping[str, Any] | str | os.PathLike[str] | None = None,
            table_format: Mapping[str, Any] | None = None,
            slot_tables: Mapping[str, Mapping[str, Any]] | None = None,
            settings: Mapping[str, Mapping[str, Mapping[str, Any]]] | None = None, seed: int = 7,
            on_emit: Callable[[str, str, Array], object] | None = None,
            on_event: Callable[[str, str], Any] | None = None) -> Results:
        """Runs the centre and all sites in this process, on virtual time. Ctrl-C stops it.

        Args:
            sites: The table of each site, by name: a path, a DataFrame, a dict of columns, or
                None. Sums are added in this order. Or a folder with a file for each site.
            policy: The policy of every site, as "standard", a file or its keys:
                `{"smallest_cell": 3}`.
            table_format: For files whose format is ambiguous, the keys separator, decimal, header,
                encoding, sheet, reader, columns and mapping of a swarm file's `data`. A table in
                memory takes only the mapping, which is a file, or a file for each site's name.
            slot_tables: Further tables as `{PLACE: {SLOT: TABLE}}`. A place is a site or "centre".
            settings: Settings of components as `{PLACE: {SLOT: {NAME: VALUE}}}`.
            seed: Of the program's random numbers.
            on_emit: Is called with the place, name and array of each `control.emit`.
            on_event: Is called with the place and name of a `control.event` that waits. Returns
                its value, or None if there is none.

        Raises:
            ProgramRejected: The program or a table does not pass a site's checks.
            ProgramFailed: A part has stopped, or there is no answer.
            ValueError: A table or the policy cannot be read.
        """
        peers = _peers(sites, policy, table_format, slot_tables or {}, settings or {}, seed)

        def emit(place: str, name: str, packed: tuple[str, bytes]) -> None:
            if on_emit:
                on_emit(place, name, unpack(packed))

        def event(place: str, name: str, type: str) -> tuple[str, bytes] | None:
            given = on_event(place, name) if on_event else None
            return None if given is None else pack(given, type.partition("[")[0])

        results = Results(_native.program_run(self._file, peers[:-1], peers[-1][1],
                                              emit if on_emit else None, event))
        if self._false_name:
            results.warnings.append(f"the file is not the {self._false_name!r} that this release "
                                    "builds")
        for text in results.warnings:
            warnings.warn(text, stacklevel=2)
        return results


def bundled(name: str, /, **options: Any) -> Program:
    """Builds a program that comes with Starling. `starling program build` gives the same file.

    Args:
        name: summary, crosstab, glm, kaplan_meier, cox, boosted_trees, kmeans, pca, validate,
            fedavg or split; or the name of a study file, which ends in `.yaml`.
        **options: Those of the command, with `_` for `-`. Lists stand for items with commas, and
            dicts for COLUMN=ITEMS, as in `levels={"sex": ["f", "m"]}`. Write `lambda_` for
            `--lambda`.

    Raises:
        ValueError: An option is unknown, missing or not accepted.
    """
    repeated = _native.program_repeated_options(name) if options else []
    table = []
    for keyword, value in options.items():
        option = keyword.rstrip("_").replace("_", "-")
        if isinstance(value, Mapping):
            table.append((option, [f"{column}={_items(one)}" for column, one in value.items()]))
        elif option in repeated and value is not None and not isinstance(value, str):
            table.append((option, [_items(one) for one in value]))
        elif value is not None and value is not False:
            table.append((option, [_items(value)]))
    return Program(_native.program_bundled(name, table))


def load(path: str | os.PathLike[str]) -> Program:
    """Reads a compiled program. Raises ProgramRejected for any other file."""
    with open(path, "rb") as stream:
        file = stream.read(_FILE_BYTES_MAX + 1)
    try:
        return Program(file)
    except ProgramRejected as error:
        raise ProgramRejected(f"{os.fsdecode(path)}: {error}", error.kind) from None


def graph_hash(file: bytes | Program) -> str:
    """The hash of a recorded or compiled file without its metadata and source lines.

    The same calls in the same order give the same hash in Python and in C++.
    """
    return _native.program_graph_hash(bytes(file))


def setting_text(value: Any) -> str:
    if isinstance(value, (bool, np.bool_)):
        return "true" if value else "false"
    if isinstance(value, (str, numbers.Real)):
        return str(value)
    raise TypeError(f"expected a text or a number, found {type(value).__name__}")


def _items(value: Any) -> str:
    if isinstance(value, os.PathLike):
        return os.fsdecode(value)
    if isinstance(value, (str, numbers.Real, np.bool_)):
        return setting_text(value)
    if isinstance(value, (set, frozenset)):
        raise TypeError("expected a list, found a set, which has no order")
    texts = [setting_text(one) for one in value]
    if any('"' in text for text in texts):
        raise ValueError(f"an item of a list cannot contain a double quote: {texts}")
    return ",".join(f'"{text}"' if "," in text else text for text in texts)


def _site_tables(sites: Any) -> Mapping[str, Any]:
    if isinstance(sites, Mapping):
        return sites
    if not is_path(sites):
        raise TypeError("sites: expected a folder, or a dict from each site's name to its table, "
                        f"found {type(sites).__name__}")
    folder = os.fsdecode(sites)
    files = _native.program_site_files(folder) if os.path.isdir(folder) else []
    if not files:
        raise ValueError(f"sites: {folder} is not a folder with tables")
    tables = {os.fsdecode(name): os.fsdecode(path) for name, path in files}
    if len(tables) < len(files):
        raise ValueError(f"sites: two files in {folder} have the same name before the last dot")
    return tables


def _peers(sites: Any, policy: Any, table_format: Mapping[str, Any] | None,
           slot_tables: Mapping[str, Mapping[str, Any]], settings: Mapping[str, Any], seed: int
           ) -> list[tuple[str, dict[str, Any]]]:
    """The name and the native settings of each site, and then of the centre."""
    tables = _site_tables(sites)
    if not 0 <= seed < 2**64:
        raise ValueError(f"seed: expected 0 to 2**64 - 1, found {seed}")
    for place in [*slot_tables, *settings]:
        if place != "centre" and place not in tables:
            raise ValueError(f'{place!r} is neither a site nor "centre"')
    check_format(table_format, [*(one for one in tables.values() if one is not None),
                                *(one for by in slot_tables.values() for one in by.values())])
    shared = {"policy": _policy_text(policy), "seed": int(seed)}

    def peer(place: str, table: Any) -> dict[str, Any]:
        own = format_of_site(table_format, place, tables)
        return {**shared,
                "table": None if table is None else native_table(place, table, own),
                "tables": [(slot, native_table(f"{place}, {slot}", one, own))
                           for slot, one in slot_tables.get(place, {}).items()],
                "settings": [(slot, name, setting_text(value))
                             for slot, values in settings.get(place, {}).items()
                             for name, value in values.items()]}

    return [(place, peer(place, table)) for place, table in [*tables.items(), ("centre", None)]]


def _policy_text(policy: Any) -> tuple[str, str]:
    """The policy as YAML, and its name in errors."""
    if policy is None:
        return "", "policy"
    if policy == "standard" and not os.path.exists(policy):
        return "base: standard", "policy"
    if is_path(policy):
        return Path(policy).read_text(encoding="utf-8-sig"), os.fsdecode(policy)
    keys = {key: "unlimited" if isinstance(value, float) and value == math.inf else value
            for key, value in plain(dict(policy), "policy").items()}
    return json.dumps(keys, ensure_ascii=False), "policy"
