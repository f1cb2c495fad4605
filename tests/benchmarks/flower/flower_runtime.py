#!/usr/bin/env python3
"""Runs an app in Flower's own simulation runtime: flower_runtime.py APP_DIR NODES CPUS CONFIG

CPUS is what Ray reserves for each client, and CONFIG the run config's overrides as JSON.

It calls the engine that `flwr run` starts, without the SuperLink before it. Ray listens on every
interface and probes cloud metadata addresses, so it runs in a network namespace that has
only loopback.
"""
import fcntl
import json
import os
import socket
import struct
import sys
import tempfile
import time
import traceback

SIOCSIFFLAGS, IFF_UP = 0x8914, 1
INSIDE = "--inside-namespace"


def isolate():
    """Starts this program again in a new network namespace, and there brings loopback up."""
    if sys.argv[-1] != INSIDE:
        os.execvp("unshare", ["unshare", "--map-root-user", "--net", sys.executable, *sys.argv,
                              INSIDE])
    with socket.socket() as handle:
        fcntl.ioctl(handle, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))


def simulate(folder, nodes, cpus, overrides, scratch):
    os.environ.update(FLWR_TELEMETRY_ENABLED="0", FLWR_DISABLE_UPDATE_CHECK="1", FLWR_HOME=scratch,
                      RAY_USAGE_STATS_ENABLED="0", RAY_ENABLE_WINDOWS_OR_OSX_CLUSTER="0",
                      RAY_ENABLE_UV_RUN_RUNTIME_ENV="0", RAY_TMPDIR=scratch,
                      RAY_worker_niceness="0")  # by default its clients yield to all other work
    from flwr.app import Context, RecordDict
    from flwr.common.config import get_fused_config_from_dir, get_project_config
    from flwr.simulation.run_simulation import _run_simulation
    from flwr.supercore.constant import NOOP_FEDERATION_ID
    from flwr.supercore.run import Run
    from flwr.supercore.task_identity import TaskIdentity
    from flwr.supercore.telemetry import EventType

    components = get_project_config(folder)["tool"]["flwr"]["app"]["components"]
    run = Run.create_empty(1)
    run.primary_task_id, run.federation_id, run.override_config = 1, NOOP_FEDERATION_ID, overrides
    TaskIdentity.task_id = TaskIdentity.run_id = TaskIdentity.node_id = 1
    context = Context(1, 1, {}, RecordDict(), get_fused_config_from_dir(folder, overrides))
    wait_for_all_nodes(nodes)
    _run_simulation(
        num_supernodes=nodes, exit_event=EventType.FLWR_SIMULATION_RUN_LEAVE, run=run, is_app=True,
        app_dir=folder, server_app_context=context, server_app_attr=components["serverapp"],
        client_app_attr=components["clientapp"],
        backend_config={"client_resources": {"num_cpus": cpus, "num_gpus": 0},
                        "init_args": {"num_cpus": len(os.sched_getaffinity(0)),
                                      "include_dashboard": False}})


def wait_for_all_nodes(nodes):
    """The engine starts the ServerApp while it registers nodes, so round 1 could miss some."""
    from flwr.superlink.grid import InMemoryGrid
    registered = InMemoryGrid.get_node_ids

    def get_node_ids(grid):
        while len(ids := registered(grid)) < nodes:
            time.sleep(0.001)
        return ids

    InMemoryGrid.get_node_ids = get_node_ids


if __name__ == "__main__":
    isolate()
    try:
        with tempfile.TemporaryDirectory(prefix="ray", ignore_cleanup_errors=True) as temporary:
            simulate(os.path.abspath(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]),
                     json.loads(sys.argv[4]), temporary)
    except Exception:
        traceback.print_exc()
        os._exit(1)  # the ServerApp's thread would wait for its replies
