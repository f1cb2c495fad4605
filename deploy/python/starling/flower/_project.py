"""Reads a Flower app's pyproject.toml and its overrides, and imports its components."""
from __future__ import annotations

import contextlib
import dataclasses
import difflib
import importlib
import os
import pathlib
import re
import sys
import tomllib
from typing import Any, Iterator, Mapping, Sequence, Union

Value = Union[bool, int, float, str]
Overrides = Union[str, Sequence[str], Mapping[str, Any], None]

FILE_BYTES_MAX = 1 << 20
_PAIR = re.compile(r"""\s*([^\s=]+)=("(?:[^"\\]|\\.)*"|'[^']*'|\S+)""")
_REFERENCE = re.compile(r"[\w-]+(\.[\w-]+)*:\w+(\.\w+)*")


@dataclasses.dataclass(frozen=True)
class Project:
    """A Flower app with the configuration of one run."""

    folder: pathlib.Path
    name: str
    version: str
    publisher: str
    components: dict[str, str]  #: "serverapp" and "clientapp", each as MODULE:ATTRIBUTE.
    overrides: dict[str, Value]
    run_config: dict[str, Value]  #: The file's values with the overrides applied.
    node_config: dict[str, Value]
    supernodes: int | None  #: The size of the default federation, if the file has one.


def read_project(folder: str | os.PathLike[str], run_config: Overrides = None,
                 node_config: Overrides = None) -> Project:
    """Raises ValueError for a wrong file or override."""
    path = pathlib.Path(folder).expanduser()
    if path.name != "pyproject.toml":
        path /= "pyproject.toml"
    document = _read_toml(path)
    components = {}
    for role in "serverapp", "clientapp":
        components[role] = _text(document, f"tool.flwr.app.components.{role}", path)
        if not _REFERENCE.fullmatch(components[role]):
            raise ValueError(f"{path}: {role} is {components[role]!r}; expected "
                             'MODULE:ATTRIBUTE, such as "my_app.client_app:app"')
    defaults = _flatten(_find(document, "tool.flwr.app.config", {}),
                        f"{path}: [tool.flwr.app.config]")
    overrides = parse_overrides(run_config, "run config")
    for key in overrides:
        if key not in defaults:
            close = difflib.get_close_matches(key, defaults, 1)
            hint = f"did you mean {close[0]}?" if close else f"it has {sorted(defaults)}"
            raise ValueError(f"run config: {key} is not in [tool.flwr.app.config] of {path}; "
                             + hint)
    return Project(
        folder=path.parent.resolve(), name=_text(document, "project.name", path),
        version=str(_find(document, "project.version", "")),
        publisher=str(_find(document, "tool.flwr.app.publisher", "")), components=components,
        overrides=overrides, run_config={**defaults, **overrides},
        node_config=parse_overrides(node_config, "node config"),
        supernodes=_supernodes(document, path))


def parse_overrides(overrides: Overrides, what: str) -> dict[str, Value]:
    """Flat keys from a mapping, from texts such as `a=1 b.c="x"`, or from TOML files."""
    if overrides is None or isinstance(overrides, Mapping):
        return _flatten(overrides or {}, what)
    values: dict[str, Value] = {}
    for text in [overrides] if isinstance(overrides, str) else overrides:
        if text.endswith(".toml") and ("=" not in text or os.path.exists(text)):
            values.update(_flatten(_read_toml(pathlib.Path(text).expanduser()), text))
            continue
        position = 0
        while text[position:].strip():
            pair = _PAIR.match(text, position)
            if pair is None:
                raise ValueError(f"{what}: cannot read {text[position:].strip()!r}; expected "
                                 "KEY=VALUE pairs separated by spaces, or a .toml file")
            try:
                values.update(_flatten(tomllib.loads(f"{pair[1]} = {pair[2]}"), what))
            except tomllib.TOMLDecodeError:
                raise ValueError(f"{what}: cannot read {pair[0].strip()}; a value is a number, "
                                 "true, false or quoted text, as in 'name=\"text\"'") from None
            position = pair.end()
    return values


def _read_toml(path: pathlib.Path) -> dict[str, Any]:
    try:
        with path.open("rb") as file:
            data = file.read(FILE_BYTES_MAX + 1)
        if len(data) > FILE_BYTES_MAX:
            raise ValueError(f"it is longer than {FILE_BYTES_MAX} bytes")
        return dict(tomllib.loads(data.decode("utf-8-sig")))
    except OSError as error:
        raise ValueError(f"cannot read {path}: {error.strerror}") from None
    except UnicodeDecodeError:
        raise ValueError(f"{path} is not UTF-8, as TOML requires") from None
    except (ValueError, RecursionError) as error:
        raise ValueError(f"{path} is not valid TOML: {error}") from None


def _find(document: Any, dotted_key: str, default: Any = None) -> Any:
    for key in dotted_key.split("."):
        if not isinstance(document, dict) or key not in document:
            return default
        document = document[key]
    return document


def _text(document: Any, dotted_key: str, path: pathlib.Path) -> str:
    value = _find(document, dotted_key)
    if not isinstance(value, str):
        section, _, key = dotted_key.rpartition(".")
        raise ValueError(f'{path}: a Flower app needs {key} = "..." in [{section}]')
    return value


def _flatten(table: Any, where: str, prefix: str = "") -> dict[str, Value]:
    if not isinstance(table, Mapping):
        raise ValueError(f"{where} must be a table")
    flat: dict[str, Value] = {}
    for key, value in table.items():
        if isinstance(value, Mapping):
            flat.update(_flatten(value, where, f"{prefix}{key}."))
        elif isinstance(value, (bool, int, float, str)):
            flat[f"{prefix}{key}"] = value
        else:
            raise ValueError(f"{where}: {prefix}{key} is a {type(value).__name__}; Flower accepts "
                             "numbers, booleans, text and tables of these")
    return flat


def _supernodes(document: Any, path: pathlib.Path) -> int | None:
    federations = _find(document, "tool.flwr.federations")
    default = _find(federations, "default")
    if not isinstance(default, str):
        return None
    count = _find(federations.get(default), "options.num-supernodes")
    if count is not None and (type(count) is not int or count < 1):
        raise ValueError(f"{path}: options.num-supernodes is {count!r}; expected a whole number, "
                         "1 or more")
    return count


@contextlib.contextmanager
def importable(project: Project) -> Iterator[None]:
    """Makes the app's modules importable, and forgets them afterwards.

    The next run in this process thus starts with fresh globals, and may be of another app whose
    modules have the same names.
    """
    before = set(sys.modules)
    sys.path.insert(0, str(project.folder))
    importlib.invalidate_caches()
    try:
        yield
    finally:
        with contextlib.suppress(ValueError):
            sys.path.remove(str(project.folder))
        new = {name.partition(".")[0] for name in set(sys.modules) - before} - before
        own = {name for name in new if _is_loaded_from(name, project.folder)}
        for name in list(sys.modules):
            if name.partition(".")[0] in own:
                del sys.modules[name]


def _is_loaded_from(name: str, folder: pathlib.Path) -> bool:
    attributes = getattr(sys.modules.get(name), "__dict__", {})
    places = attributes.get("__path__") or [attributes.get("__file__")]
    return any(place and pathlib.Path(place).parent.resolve() == folder for place in places)


def load_component(project: Project, role: str, expected: type) -> Any:
    """Imports "serverapp" or "clientapp". What the module itself raises is passed on."""
    reference = project.components[role]
    where = f'{project.folder / "pyproject.toml"}: {role} = "{reference}"'
    module, _, attributes = reference.partition(":")
    top = module.partition(".")[0]
    is_in_app = (project.folder / top).is_dir() or (project.folder / f"{top}.py").is_file()
    if is_in_app and top in sys.modules and not _is_loaded_from(top, project.folder):
        raise ValueError(f"{where}: another module named {top} is already imported")
    try:
        found: Any = importlib.import_module(module)
    except ModuleNotFoundError as error:
        if not f"{module}.".startswith(f"{error.name}."):
            raise
        raise ValueError(f"{where}: there is no module {error.name}") from None
    for attribute in attributes.split("."):
        if not hasattr(found, attribute):
            raise ValueError(f"{where}: {module} has no {attributes}")
        found = getattr(found, attribute)
    if not isinstance(found, expected):
        raise ValueError(f"{where}: it is a {type(found).__name__}, not a {expected.__name__}")
    return found
