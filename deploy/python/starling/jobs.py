"""A client of `starling serve`: submit jobs, wait for them and fetch verified results."""
from __future__ import annotations

import json
import math
import os
import pathlib
import threading
import time
from dataclasses import dataclass, field
from typing import Any, Callable, Iterable, NamedTuple, Sequence, TypeVar, Union

import numpy as np
from numpy.typing import ArrayLike

from starling import _native

__all__ = ["Job", "JobClient", "JobFailed", "JobSummary"]

Path = Union[str, "os.PathLike[str]"]
_Value = TypeVar("_Value")

_RETRY_PAUSE = 0.25  # seconds between two requests to a server that is down


@dataclass(frozen=True)
class Job:
    """The state of a job. `status`, `wait` and `result` verify the receipts of a finished one."""

    id: str
    status: str  #: awaiting_telemetry, partial, completed, failed or cancelled.
    reason: str  #: Why it waits or has failed; otherwise empty.
    total_sum: int | None  #: With a `dataset`, the sum of the shards that are done.
    output: bytes = field(repr=False)  #: The outputs of the shards that are done, in order.
    document: dict[str, Any] = field(repr=False)  #: The server's answer, for `starling verify`.

    @property
    def finished(self) -> bool:
        """Whether it has completed, failed or been cancelled."""
        return self.status not in ("awaiting_telemetry", "partial")

    @property
    def files(self) -> dict[str, str]:
        """The files that a completed command has written: their hashes by name, for `get`."""
        if self.status != "completed" or "command" not in self.document["task"]:
            return {}
        return dict(json.loads(self.output))


class JobSummary(NamedTuple):
    """One row of `JobClient.list`."""

    id: str
    status: str
    kind: str  #: "wasm", the name of a native task, or the first word of a command.
    items: int
    items_done: int
    seconds: float  #: From its submission until now, or until it finished.
    reason: str


class JobFailed(RuntimeError):
    """A job has failed or was cancelled. The attribute `job` has its last state."""

    def __init__(self, job: Job) -> None:
        super().__init__(job)
        self.job = job

    def __str__(self) -> str:
        if self.job.status == "cancelled":
            return f"job {self.job.id} was cancelled"
        return f"job {self.job.id} has failed: {self.job.reason}"


class JobClient:
    """Submits jobs to a server. Threads may share a client; each has its own connection.

    >>> jobs = JobClient("http://127.0.0.1:7800")
    >>> jobs.result(jobs.submit("primes.wat", dataset=range(100))).total_sum   # doctest: +SKIP
    25

    url: where `starling serve` listens, with the path prefix of a proxy if there is one.
    token, token_file: the access token, or a file whose first line it is. Default: the token that
        your own server on this machine has made.
    authority: a PEM file with the CA of an HTTPS server. Default: the system's trust store.

    Every `id` may be a unique prefix of a job's id. The methods raise ConnectionError if the server
    is down or busy, ValueError if a job is invalid, and RuntimeError for other rejections.
    """

    def __init__(self, url: str = "http://127.0.0.1:7800", *, token: str | None = None,
                 token_file: Path | None = None, authority: Path | None = None) -> None:
        if token_file is not None:
            if token is not None:
                raise ValueError("give token or token_file, not both")
            token = pathlib.Path(token_file).read_text(encoding="utf-8-sig").partition("\n")[0]
        token = (token or "").strip()
        if not all("!" <= character <= "~" for character in token):
            raise ValueError("a token consists of ASCII letters, digits and signs")
        self._server = url, token, os.fspath(authority or "")
        self._local = threading.local()
        self._local.connection = _native.jobs_connect(*self._server)
        self._has_answered = False

    def submit(self, wasm: Path | bytes | None = None, *, dataset: ArrayLike | None = None,
               input: bytes | None = None, record_bytes: int = 0, entry: str = "", task: str = "",
               command: Sequence[Path] = (), files: Iterable[Path] = (), wasm_hash: str = "",
               input_hash: str = "", instructions: int = 10**10, memory_mb: int = 64,
               seconds: int = 0, redundancy: int = 1, needs: Sequence[str] = (),
               keep: bool = False) -> str:
        """Returns the job's id once the server has stored it.

        wasm, wasm_hash, task, command: what to run. That is a module (its bytes, or a file), the
            hash of one from `put`, a native task's name, or the words of `starling run`, `sweep` or
            `evaluate`.
        dataset: 32-bit integers. The shards' results are added up.
        input, input_hash, record_bytes: bytes, or their hash from `put`, which are split at
            multiples of `record_bytes`. The shards' outputs are concatenated.
        entry: the exported function to call. Default: `run`.
        files: the files and folders that a command reads, inside the working directory.
        instructions, memory_mb, seconds: the limits of each shard. With 0 seconds, a task has a
            minute and a command has a day.
        redundancy: how many workers compute each shard. More than half must agree.
        needs: capabilities that a worker must have declared with `--has`.
        keep: whether the server keeps the finished job until it is cancelled.
        """
        for name, words in ("command", command), ("needs", needs), ("files", files):
            if isinstance(words, (str, os.PathLike)):
                raise TypeError(f"{name} is a list, not a single {type(words).__name__}")
        if dataset is not None and (input is not None or record_bytes):
            raise ValueError("a job has a dataset, or an input with record_bytes, not both")
        if files and not command:
            raise ValueError("only a command has files")
        module = pathlib.Path(wasm).read_bytes() if isinstance(wasm, (str, os.PathLike)) else wasm
        data = _int32_bytes(dataset) if dataset is not None else input
        uploaded = {path.as_posix(): self.put(path.read_bytes()) for path in _files_in(files)}
        description = {
            "entry": entry, "task": task, "command": [os.fspath(word) for word in command],
            "files": uploaded, "wasm_hash": wasm_hash, "input_hash": input_hash,
            "sums": dataset is not None, "record_bytes": record_bytes,
            "instructions": instructions, "memory_mb": memory_mb, "seconds": seconds,
            "redundancy": redundancy, "needs": list(needs), "keep": keep}
        text = json.dumps(description, default=_plain_number)
        return self._call(_native.jobs_submit, text, _bytes_of(module), _bytes_of(data))

    def status(self, id: str) -> Job:
        """Returns the job's present state."""
        return _job(*self._call(_native.jobs_wait, id, 0))

    def wait(self, id: str, timeout: float | None = None) -> Job:
        """Returns the job when it has finished, with any status. It outlasts a server's restart.

        Raises TimeoutError, with the reason for the wait, up to two seconds after `timeout`.
        """
        deadline = time.monotonic() + (math.inf if timeout is None else timeout)
        while True:
            try:
                job = _job(*self._call(_native.jobs_wait, id, int(time.monotonic() < deadline)))
            except ConnectionError as error:
                if not self._has_answered:
                    raise
                reason = str(error)
                time.sleep(_RETRY_PAUSE)
            else:
                if job.finished:
                    return job
                id, reason = job.id, job.reason or "it is running"
            if time.monotonic() >= deadline:
                raise TimeoutError(f"job {id} has not finished: {reason}")

    def result(self, id: str, timeout: float | None = None) -> Job:
        """Like `wait`, but raises JobFailed unless the job has completed."""
        job = self.wait(id, timeout)
        if job.status != "completed":
            raise JobFailed(job)
        return job

    def cancel(self, id: str) -> Job:
        """Cancels a job, or deletes one that has finished. Returns its last state."""
        return _job(*self._call(_native.jobs_cancel, id))

    def put(self, content: bytes) -> str:
        """Stores up to 51 MiB on the server, and returns their SHA-256."""
        return self._call(_native.jobs_put, _bytes_of(content))

    def get(self, name: str) -> bytes:
        """Returns stored content by its hash or by a pointer `PEER/NAME`, after verifying it."""
        return self._call(_native.jobs_get, name)

    def list(self, status: str = "", limit: int = 1000) -> Sequence[JobSummary]:
        """Returns the latest jobs, newest first; only those with `status` unless that is empty."""
        return [JobSummary(*row) for row in self._call(_native.jobs_list, status, limit)]

    def _call(self, function: Callable[..., _Value], *arguments: object) -> _Value:
        if not hasattr(self._local, "connection"):
            self._local.connection = _native.jobs_connect(*self._server)
        value = function(self._local.connection, *arguments)
        self._has_answered = True
        return value


def _job(text: str, output: bytes, error: str) -> Job:
    document = json.loads(text)
    reason = error.removeprefix("failed: ") or document.get("reason") or ""
    return Job(document["id"], document["status"], reason, document["total_sum"], output, document)


def _bytes_of(content: bytes | None) -> bytes:
    """Unlike `bytes`, rejects an integer."""
    if content is None or isinstance(content, bytes):
        return content or b""
    return memoryview(content).tobytes()


def _plain_number(value: object) -> object:
    if isinstance(value, np.generic):
        return value.item()
    raise TypeError(f"a job's settings are numbers and text, not {type(value).__name__}")


def _int32_bytes(dataset: ArrayLike) -> bytes:
    if isinstance(dataset, np.ma.MaskedArray) and np.any(dataset.mask):
        raise ValueError("dataset has masked values; pass dataset.compressed() to leave them out")
    values = np.asarray(dataset)
    if values.ndim != 1 or values.dtype.kind not in "iufb":
        raise ValueError("dataset is a one-dimensional sequence of 32-bit integers, not "
                         f"{values.dtype} of shape {values.shape}")
    with np.errstate(invalid="ignore"):
        items = values.astype("<i4")
    changed = items != values
    if changed.any():
        first = changed.argmax()
        raise ValueError(f"dataset[{first}] is {values[first]}, which is not a 32-bit integer")
    return items.tobytes()


def _files_in(paths: Iterable[Path]) -> list[pathlib.Path]:
    found: list[pathlib.Path] = []
    for path in map(pathlib.Path, paths):
        if path.is_absolute() or ".." in path.parts:
            raise ValueError(f"files: {path} is not a relative path inside the working directory")
        found += sorted(filter(pathlib.Path.is_file, path.rglob("*"))) if path.is_dir() else [path]
    return found
