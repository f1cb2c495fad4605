"""Runs Flower apps unchanged: as written, or as a swarm without a server.

The package `flwr` must be installed. Its telemetry is off unless FLWR_TELEMETRY_ENABLED is 1.
`python -m starling.flower APP_DIR` is the command for both functions. Notices go to the logger
"starling.flower".
"""
from __future__ import annotations

import logging
import os
from typing import TYPE_CHECKING, Any, Mapping, Sequence, Union

from starling._members.devices import read_devices
from starling._members.keywords import reject_unknown
from starling.flower._dependency import require_flwr
from starling.flower._project import read_project
from starling.flower._threads import check_threads
from starling.result import Result
from starling.swarm import Swarm

if TYPE_CHECKING:
    from flwr.app import Context

__all__ = ["run", "train"]

_Path = Union[str, "os.PathLike[str]"]
_Config = Union[Mapping[str, Any], str, Sequence[str], None]

_DEFAULT_NODES = 2  # as in Flower
_HOST_KEYWORDS = ("key", "listen", "certificate", "tls_key", "authority")
_RUN_KEYWORDS = ("nodes", "run_config", "node_config", "threads", "processes", "hosts", "host",
                 "ticket", "settings", "devices", *_HOST_KEYWORDS)


def run(app_dir: _Path, *, nodes: int | None = None, run_config: _Config = None,
        node_config: _Config = None, threads: int = 1, processes: int = 0,
        hosts: _Path | None = None, host: str | None = None, ticket: str | None = None,
        settings: Mapping[str, Any] | None = None, devices: Sequence[Any] | str | None = None,
        **as_host: _Path) -> Context | None:
    """Runs an app as written: its ServerApp reaches the ClientApps through Starling's actors.

    Args:
        app_dir: The folder with the app's pyproject.toml.
        nodes: How many nodes run the ClientApp. Default: that of `hosts`, else the
            `options.num-supernodes` of the app's default federation, else 2.
        run_config: Overrides of [tool.flwr.app.config]: a dict, text in Flower's form
            (``'lr=0.1 name="a"'``), a TOML file, or a list of texts and files.
        node_config: Entries for `context.node_config` of this machine's nodes, in the same forms.
            Each node has "partition-id" and "num-partitions" unless they are overridden.
        threads: How many clients run at once in each process. More than 1 is safe only if the
            app changes no global state; `torch.manual_seed` and a global model are such state.
        processes: The number of worker processes for the clients. 0: in this process.
        hosts: A swarm file with `hosts.list`. Its first host runs the ServerApp.
        host: The name of this process in that file's `hosts.list`.
        ticket: Instead of `hosts` and `host`, what `starling invite` has printed.
        settings: Dotted keys that override `hosts`, such as {"hosts.start_within": "5min"}.
        devices: Such as ["cuda:0", "cuda:1"], assigned in turn. A node finds its device in
            `context.node_config["device"]`. A worker process sees only its own GPU.
        **as_host: `key`, `listen`, `certificate`, `tls_key` and `authority`, as for `starling
            node`.

    Returns:
        The ServerApp's Context, with what it has put into `state`; None on other hosts.

    Raises:
        ImportError: `flwr` is missing, or its version is not supported.
        ValueError: The app's pyproject.toml or an argument is wrong.
        RuntimeError: No message succeeded, every node failed the last time it trained, or a
            worker process or the server's host was lost. What the ServerApp raises is passed on.
    """
    reject_unknown("run", as_host, _RUN_KEYWORDS)
    check_threads(threads)
    project = read_project(app_dir, run_config, node_config)
    assigned = read_devices(devices)
    spans_hosts = hosts is not None or ticket is not None
    if not spans_hosts and (host or settings or as_host):
        raise ValueError("a host's name, keys and settings need hosts (--hosts FILE) or a ticket")
    if nodes is None and not spans_hosts:
        nodes = project.supernodes or _DEFAULT_NODES
    if nodes is not None and nodes < 1:
        raise ValueError(f"nodes: expected 1 or more, found {nodes}")
    if processes and spans_hosts:
        raise ValueError("processes is for one machine; list a host for each process instead")
    if not 0 <= processes <= (nodes or 0):
        raise ValueError(f"processes: expected 0 to {nodes}, one for each node, found {processes}")
    require_flwr()
    from starling.flower import _as_written

    if processes and nodes:
        return _as_written.run_with_workers(project, nodes, processes, threads, assigned)
    return _as_written.run_here(project, threads, assigned, dict(
        as_host, nodes=nodes, file=hosts, host=host, ticket=ticket, settings=settings,
        on_news=logging.getLogger(__name__).warning))


def train(app_dir: _Path, swarm: Swarm | _Path | None = None, *, run_config: _Config = None,
          node_config: _Config = None, threads: int = 1, rounds: int | None = None,
          ticket: str | None = None, replace_strategy: bool = False, **options: Any) -> Result:
    """Trains an app without a server: its ClientApp runs on each node of a swarm.

    The ServerApp has a dry run on made-up replies. It provides the initial arrays, each round's
    configs and the number of rounds, and shows whether it aggregates as the swarm does. Its
    sampling, its central evaluation and whatever it does after training are not used.

    Args:
        app_dir: The folder with the app's pyproject.toml.
        swarm: A `Swarm` or a swarm file: nodes, topology, aggregation rule, attacks, checkpoints.
        run_config: As in `run`. Give all hosts the same.
        node_config: As in `run`.
        threads: As in `run`.
        rounds: Default: `rounds.max` if the swarm sets it, else as many as the ServerApp runs.
        ticket: Instead of `swarm`, what `starling invite` has printed.
        replace_strategy: Accepts an app whose algorithm the swarm does not reproduce.
        **options: Keywords of `Swarm.train`, such as `report`, `resume`, `start_from`,
            `virtual_time`, `callbacks`, `host` and `key`.

    Returns:
        The model, under the keys of the app's ArrayRecord, and the history of its metrics.

    Raises:
        ImportError: `flwr` is missing, or its version is not supported.
        ValueError: The app or a setting is wrong, or the app cannot train without its server.
        RunFailed: The run ended before its work was done. What the ClientApp raises also ends
            the run, and is passed on, unless `rounds.quorum` can do without that node.
    """
    for name in "client", "config", "data":
        if name in options:
            raise TypeError(f"train() does not take {name}: the app decides that, and run_config "
                            "and node_config configure it")
    if (swarm is None) == (ticket is None) or ticket is not None and rounds is not None:
        raise ValueError("train() needs either a swarm, or a ticket, which decides the rounds too")
    check_threads(threads)
    project = read_project(app_dir, run_config, node_config)
    require_flwr()
    from starling.flower import _serverless

    described = swarm if isinstance(swarm, Swarm) else Swarm(swarm)
    return _serverless.train(project, described, threads, rounds, ticket, replace_strategy, options)
