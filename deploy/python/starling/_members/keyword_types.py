"""Lets a type checker find a keyword that `Swarm` or `train` does not take."""
from __future__ import annotations

import os
from typing import Any, Optional, SupportsIndex, TypedDict, Union

Path = Union[str, "os.PathLike[str]", None]
Section = Any  # a dict of mixed dicts is an `object` to mypy, and must still pass


class Sections(TypedDict, total=False):
    nodes: Optional[SupportsIndex]
    seed: Optional[SupportsIndex]
    name: Optional[str]
    edition: Optional[SupportsIndex]
    swarm: Section
    topology: Section
    rounds: Section
    coordination: Section
    objective: Section
    environment: Section
    model: Section
    strategy: Section
    data: Section
    aggregation: Section
    server: Section
    exchange: Section
    secure_aggregation: Section
    privacy: Section
    adversaries: Section
    links: Section
    population: Section
    checkpoint: Section
    compliance: Section
    faults: Section
    evaluation: Section
    supervision: Section
    heartbeat: Section
    radio: Section
    hosts: Section
    program: Section
    script: Section
    split: Section


class HostKeywords(TypedDict, total=False):
    key: Path
    listen: Path
    data: Path
    certificate: Path
    tls_key: Path
    authority: Path
    ledger: Path
