"""What a script uses of its node: its arguments, its data and settings, and the files it writes."""
from __future__ import annotations

import difflib
import functools
import os
import re
import sys
import tempfile
from typing import Any, Callable, Mapping

from starling._script import link

_NAMES = ("data", "output", "number", "nodes", "index", "count", "seed")
_PLACEHOLDER = re.compile(r"(?<!\$)\{(\{)?(\w+)\}(?(1)\})")
_FILES_MAX = 1000

asked_for: set[str] = set()  # "data" and "config"
saved_by_torch: list[str] = []
_written: dict[str, bool] = {}  # whether the host has been told
_first_folder = os.getcwd()


def output_folder(place: Mapping[str, Any]) -> str:
    """Makes it. A script that runs alone is node 0."""
    folder = os.path.join(_first_folder, place.get("output", ""), f"node-{place.get('number', 0)}")
    os.makedirs(folder, exist_ok=True)
    return folder


def arguments(place: Mapping[str, Any]) -> list[str]:
    def value(found: re.Match[str]) -> str:
        name = found[2]
        if name not in _NAMES:
            for near in difflib.get_close_matches(name, _NAMES, 1, 0.75):
                link.send({"do": "warn", "text": f"the script gets {found[0]} as it is; did you "
                                                 f"mean {{{near}}}?"})
            return found[0]
        if found[1]:
            return f"{{{name}}}"
        if name == "data" and place["data_path"] is None:
            raise ValueError("script.arguments: {data} stands for nothing; add --data")
        asked_for.add(name)
        return output_folder(place) if name == "output" else str(
            place["data_path" if name == "data" else name])

    return [_PLACEHOLDER.sub(value, one) for one in place["arguments"]]


def unread_data(place: Mapping[str, Any]) -> str:
    """Returns a warning, or nothing."""
    path = place["data_path"]
    if path is None or "data" in asked_for or "STARLING_DATA" in os.environ \
            or path in map(os.path.abspath, place["arguments"]):
        return ""
    return ("the script has not asked for its node's data, so all nodes may train on the same "
            "rows: read node.data_path or node.table(), or pass {data} as an argument after --")


def unread_settings(place: Mapping[str, Any]) -> str:
    """Returns a warning, or nothing."""
    if not place["config"] or "config" in asked_for:
        return ""
    return (f"the script has never read node.config, so these have no effect: "
            f"{', '.join(place['config'])}; pass the script's own flags after --")


def watch_files() -> None:
    def notice(event: str, values: tuple[Any, ...]) -> None:
        if event == "open" and values[2] & os.O_TRUNC:
            _note(values[0])
        elif event == "os.rename":
            _note(values[1])

    tempfile.gettempdir()  # its first call opens a file
    sys.addaudithook(notice)


@functools.cache
def watch_torch_save() -> None:
    """It opens its file outside Python."""
    module: Any = sys.modules["torch.serialization"]
    real: Callable[..., Any] | None = getattr(module, "_open_zipfile_writer", None)

    def opened(target: Any, *more: Any, **named: Any) -> Any:
        assert real is not None
        if isinstance(target, (str, os.PathLike)):
            _note(target)
            saved_by_torch[:] = [os.fsdecode(target)]
        return real(target, *more, **named)

    if real is not None:
        module._open_zipfile_writer = opened


def claim_files() -> None:
    """The host warns of those that another node has written too."""
    for path in [path for path, is_told in _written.copy().items() if not is_told]:
        _written[path] = True
        link.send({"do": "claim", "key": path, "text":
                   f"several nodes write {path.removeprefix(_first_folder + os.sep)}, so it holds "
                   "what the last has written: give each its own folder, with {output} as an "
                   "argument after --, or with node.output_path"})


def _note(file: Any) -> None:
    if isinstance(file, int) or len(_written) >= _FILES_MAX:
        return
    try:
        path = os.path.abspath(os.fsdecode(file))
    except (OSError, TypeError):
        return
    below = path.removeprefix(_first_folder)
    is_system = below == path and path.startswith(("/dev/", "/proc/", tempfile.gettempdir() + "/"))
    if not (is_system or "/." in below or "/__pycache__/" in below or path.endswith(".lock")):
        _written.setdefault(path, False)
