"""Checks a run folder against its signed manifest and its audit log."""
from __future__ import annotations

import dataclasses
import json
import os
from typing import Any, Sequence

from starling import _native


@dataclasses.dataclass(frozen=True)
class Verification:
    """What `verify` has found. It is true only for an intact run.

    Attributes:
        status: "intact", "altered", "untrusted", "unfinished", "expired", "disputed" or
            "no_manifest".
        signer: The peer id that has signed the folder, or "".
        signer_trusted: Whether that is the signer that was asked for. If not, only integrity was
            checked.
        one_time_key: Whether the signer's key was discarded after the run.
        host: The signer's name in the swarm file, or "".
        files: The number of files that were checked.
        records: The number of signed records in the audit log.
        cosignatures: For each witness its peer id (`witness`), the `records` that it covers, and
            the `time` in seconds since 1970.
        problems: For each finding the `file` and a `detail`.
        notes: What no signature covers, and forks of other hosts' logs.
        run_id: The run id in the hosts' result record, or "".
        result_signers: The hosts whose signature of that record is valid.
    """

    status: str
    signer: str
    signer_trusted: bool
    one_time_key: bool
    host: str
    files: int
    records: int
    cosignatures: list[dict[str, Any]]
    problems: list[dict[str, str]]
    notes: list[str]
    run_id: str = ""
    result_signers: list[str] = dataclasses.field(default_factory=list)

    @property
    def intact(self) -> bool:
        """Whether every check has passed."""
        return self.status == "intact"

    def __bool__(self) -> bool:
        return self.intact


def verify(directory: str | os.PathLike[str], signer: str | None = None, *,
           witnesses: Sequence[str] = (),
           witness_dirs: Sequence[str | os.PathLike[str]] = (),
           key: str | os.PathLike[str] | None = None,
           passphrase: str | os.PathLike[str] | None = None,
           skip_page: bool = False) -> Verification:
    """Checks a run folder offline, as `starling verify` does.

    Args:
        directory: What `train(report=...)` or `--report` has written.
        signer: The peer id that must have signed it. Without it, only integrity is checked.
        witnesses: Peer ids of other hosts that must have cosigned the whole audit log.
        witness_dirs: Run directories of other hosts, which must have seen this very log.
        key: The key file of an encrypted run. With it, each file must also decrypt.
        passphrase: Instead of `key`, the file that holds the passphrase.
        skip_page: Checks only the inputs of report.html, which another release may have redrawn.

    Returns:
        The findings. An altered folder raises nothing.

    Raises:
        TypeError: `witnesses` or `witness_dirs` is not a list.
        ValueError: A folder cannot be read, a peer id is malformed, or the key is not that
            of the run.
    """
    for name, given in ("witnesses", witnesses), ("witness_dirs", witness_dirs):
        if isinstance(given, (str, bytes, os.PathLike)):
            raise TypeError(f"{name}: expected a list, found {given!r:.60}")
    if signer == "":
        raise ValueError("signer: expected a peer id or None, found ''")
    paths = [os.path.expanduser(os.fsdecode(one)) for one in (directory, *witness_dirs)]
    secrets = [os.path.expanduser(os.fsdecode(one or "")) for one in (key, passphrase)]
    found = _native.verify(paths[0], signer or "", list(witnesses), paths[1:], secrets[0],
                           secrets[1], bool(skip_page))
    return Verification(**json.loads(found))
