"""Keeps a ServerApp from saving the made-up models of a dry run over real ones."""
from __future__ import annotations

import contextlib
import os
import sys
import tempfile
import threading
from typing import Any, Callable, Iterator
from unittest import mock

# Module, function, and the position and name of the path among its arguments.
_SKIPPED = (("torch", "save", 1, "f"), ("safetensors.torch", "serialize_file", 1, "filename"),
            ("safetensors.numpy", "serialize_file", 1, "filename"), ("os", "remove", 0, "path"),
            ("os", "unlink", 0, "path"), ("os", "rename", 1, "dst"), ("os", "replace", 1, "dst"),
            ("shutil", "rmtree", 0, "path"))


@contextlib.contextmanager
def writes_discarded() -> Iterator[None]:
    """For this thread and the usual ways to write, outside caches. It is no sandbox."""
    thread, real_open = threading.current_thread(), open

    def is_kept_safe(path: Any) -> bool:
        return (threading.current_thread() is thread and isinstance(path, (str, os.PathLike))
                and "/.cache/" not in os.fsdecode(path))

    def skipping(function: Callable[..., Any], position: int, name: str) -> Callable[..., Any]:
        return lambda *args, **kwargs: None if is_kept_safe(
            args[position] if len(args) > position else kwargs.get(name)
        ) else function(*args, **kwargs)

    with tempfile.NamedTemporaryFile() as scratch, contextlib.ExitStack() as stack:
        def guarded_open(file: Any, mode: str = "r", *args: Any, **kwargs: Any) -> Any:
            if set(mode) & set("wax+") and is_kept_safe(file):
                file, mode = scratch.name, mode.replace("x", "w")
            return real_open(file, mode, *args, **kwargs)

        for target in "builtins.open", "io.open":
            stack.enter_context(mock.patch(target, guarded_open))
        for module, function, position, name in _SKIPPED:
            if original := getattr(sys.modules.get(module), function, None):
                stack.enter_context(mock.patch.object(sys.modules[module], function,
                                                      skipping(original, position, name)))
        yield
