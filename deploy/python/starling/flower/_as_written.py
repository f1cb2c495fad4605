"""Runs a ServerApp and its ClientApps on a Network, as the coordinator or as another host."""
from __future__ import annotations

import contextlib
import logging
import signal
import threading
from typing import Any, Iterator

from flwr.app import Context
from flwr.serverapp import ServerApp

from starling._members.torch_threads import ThreadLimit
from starling.flower._clients import Clients
from starling.flower._internals import RunStopped
from starling.flower._network_grid import NetworkGrid
from starling.flower._project import Project, importable, load_component
from starling.flower._threads import limit_blas
from starling.flower._transport import Transport
from starling.flower._workers import Workers

_log = logging.getLogger("starling.flower")


def run_here(project: Project, threads: int, devices: list[str], network_options: dict[str, Any]
             ) -> Context | None:
    """Runs this process's nodes, and the ServerApp if this process is the coordinator."""
    with importable(project):
        clients = Clients(project, threads, devices)
        with ThreadLimit(threads) as limit, limit_blas(threads):
            clients.prepare_thread = limit.apply
            transport = Transport(clients, threads=threads, **network_options)
            with transport.network as network:
                if not network.is_coordinator:
                    network.serve()
                    return None
                app = load_component(project, "serverapp", ServerApp)
                _log.info("%s: %d nodes, %d of them in this process", project.name, network.size,
                          len(network.local_nodes))
                return _run_server(app, NetworkGrid(project, transport))


def run_with_workers(project: Project, nodes: int, processes: int, threads: int, devices: list[str]
                     ) -> Context:
    """Runs the ServerApp here, and the nodes in worker processes."""
    with importable(project), Workers(project, nodes, processes, threads, devices) as workers:
        app = load_component(project, "serverapp", ServerApp)
        workers.connect_when_loaded()
        transport = Transport(None, **workers.server_options)
        with transport.network:
            grid = NetworkGrid(project, transport)
            workers.on_exit(grid.stop)
            _log.info("%s: %d nodes in %d worker processes", project.name, nodes, processes)
            return _run_server(app, grid)


def _run_server(app: ServerApp, grid: NetworkGrid) -> Context:
    context = grid.server_context()
    try:
        with _stopping_on_signals(grid):
            app(grid, context)
    except RunStopped:
        raise RuntimeError(grid.stop_reason) from None
    except SystemExit as request:
        if request.code:
            raise
    finally:
        reason = grid.stop_reason
        grid.stop("the run is over")
    if reason is not None:  # a legacy server takes it for the failure of single clients
        raise RuntimeError(reason)
    grid.finish()
    return context


@contextlib.contextmanager
def _stopping_on_signals(grid: NetworkGrid) -> Iterator[None]:
    """A legacy server would finish its round on other threads before Ctrl-C reached the caller."""
    def interrupt(_number: int, _frame: object) -> None:
        grid.stop("interrupted")
        raise KeyboardInterrupt

    is_main = threading.current_thread() is threading.main_thread()
    numbers = [number for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
               if is_main and signal.getsignal(number) is signal.default_int_handler]
    for number in numbers:
        signal.signal(number, interrupt)
    try:
        yield
    finally:
        for number in numbers:
            signal.signal(number, signal.default_int_handler)
