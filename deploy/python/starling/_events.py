"""The events that arise in Python. The runtime writes the others, to the same descriptor."""
from __future__ import annotations

import contextlib
import errno
import json
import os
from typing import Any, Iterator


def write(descriptor: int | None, event: str, text: str, **fields: Any) -> None:
    """A line of this length is written in one piece."""
    if descriptor is not None:
        line = json.dumps({"event": event, "text": text[:300], **fields}) + "\n"
        with contextlib.suppress(OSError):  # the run goes on without its reader
            os.write(descriptor, line.encode())


def cause_of(error: BaseException) -> str:
    if isinstance(error, ModuleNotFoundError):
        return "missing_module"
    if isinstance(error, MemoryError):
        return "out_of_memory"
    if isinstance(error, OSError) and error.errno == errno.ENOSPC:
        return "disk_full"
    return str(getattr(error, "_cause", "code_failed"))


def subject_of(error: BaseException) -> str:
    if isinstance(error, ModuleNotFoundError):
        return (error.name or "").partition(".")[0]
    return str(getattr(error, "_subject", ""))


@contextlib.contextmanager
def ending_on_error(descriptor: int | None) -> Iterator[None]:
    from starling.result import RunFailed  # the host of isolated code has no NumPy
    try:
        yield
    except Exception as error:
        # The runtime has reported a failed run, but does not know a client's exception.
        origin = error.__cause__ if isinstance(error, RunFailed) else error
        if origin is not None:
            write(descriptor, "ended", str(origin), succeeded=False, cause=cause_of(origin),
                  subject=subject_of(origin))
        raise
