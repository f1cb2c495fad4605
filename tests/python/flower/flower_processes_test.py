"""Apps over worker processes and across hosts."""
import ctypes
import json
import os
import select
import signal

import pytest

import hosts
from flower_apps import (ADDING_CLIENT, averaging_server, final_model, finish, program,
                         start_command, write_app)
from starling import Swarm, calls, flower

STEPPING_CLIENT = """
@client.train()
def train(message, context):
    node = context.node_config
    assert node["num-partitions"] == 3
    return reply(message, [model(message) + context.run_config["step"] * node["partition-id"]])
"""


def hosts_file(folder, second_peer=None):
    """The host ant has one node, and bee has two."""
    first, second = (f"tcp://127.0.0.1:{port}" for port in hosts.free_ports(2))
    bee = {"peer": second_peer} if second_peer else {
        "address": second, "peer": calls.make_key(folder / "bee.key")}
    (folder / "swarm.yaml").write_text(json.dumps({"swarm": {"nodes": 3}, "hosts": {"list": [
        {"name": "ant", "nodes": 1, "address": first, "peer": calls.make_key(folder / "ant.key")},
        {"name": "bee", "nodes": 2, **bee}]}}))
    return folder / "swarm.yaml"


def test_workers_share_the_nodes_and_end_with_the_run(tmp_path):
    app = write_app(tmp_path, STEPPING_CLIENT, averaging_server(), """
        client.query()(lambda message, context: reply(message, process=os.getpid()))
        averaging = main

        @server.main()
        def main(grid, context):
            averaging(grid, context)
            replies = grid.send_and_receive(to_all(grid, "query"))
            context.state["processes"] = MetricRecord(
                {"ids": [one.content["metrics"]["process"] for one in replies]})
        """, config="step = 1")
    context = flower.run(app, nodes=3, processes=2, run_config="step=5")
    assert final_model(context) == pytest.approx([10, 10])
    first, second, third = context.state["processes"]["ids"]
    assert first == second != third and os.getpid() not in (first, third)
    assert not any(os.path.exists(f"/proc/{process}") for process in (first, third))


@pytest.mark.parametrize("code, message", [
    ("client.train()(lambda message, context: os._exit(7))", "ended with status 7"),
    (f"assert os.getpid() == {os.getpid()}", "status 1 while it loaded the ClientApp")], ids=len)
def test_a_worker_that_dies_fails_the_run(tmp_path, code, message):
    with pytest.raises(RuntimeError, match=message):
        flower.run(write_app(tmp_path, code, averaging_server()), processes=1)


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGKILL])
def test_a_busy_worker_ends_when_the_command_is_stopped(tmp_path, number):
    app = write_app(tmp_path, averaging_server(), """
        @client.train()
        def train(message, context):
            print(os.getpid())
            while True:
                threading.Event().wait(0.01)
        """)
    command = start_command(app, "--processes", 1)
    worker = ctypes.CDLL(None).pidfd_open(int(command.stdout.readline()), 0)  # os may lack it
    assert worker >= 0
    command.send_signal(number)
    status, _, errors = finish(command)
    assert select.select([worker], [], [], hosts.SECONDS_MAX)[0]
    assert number == signal.SIGKILL or (status == 1 and "interrupted" in errors)


@pytest.mark.parametrize("is_guest", [False, True])
def test_another_host_runs_clients_with_the_servers_config(tmp_path, is_guest):
    app = write_app(tmp_path, STEPPING_CLIENT, config="step = 1", *[averaging_server(
        "strategy.FedAvg(fraction_evaluate=0.0, min_train_nodes=3)")])
    file = hosts_file(tmp_path, "invited by ant" if is_guest else None)
    words = ["--hosts", file, "--as", "bee", "--key", "bee.key"]
    if is_guest:
        words = ["--ticket", program("invite", "swarm.yaml", "--key", "ant.key", cwd=tmp_path)]
    bee = start_command(app, *words, "--run-config", "step=2", cwd=tmp_path)
    try:
        context = flower.run(app, hosts=file, host="ant", key=tmp_path / "ant.key",
                             run_config="step=5")
    finally:
        status, _, errors = finish(bee)
    assert final_model(context) == pytest.approx([10, 10])
    assert status == 0 and "step=2 has no effect here" in errors


def test_hosts_without_a_server_begin_with_the_first_hosts_arrays(tmp_path):
    app = write_app(tmp_path, ADDING_CLIENT, """
        @server.main()
        def main(grid, context):
            arrays = ArrayRecord([np.full(2, context.run_config["start"])])
            strategy.FedAvg(fraction_evaluate=0.0).start(grid, arrays, 2)
        """, config="start = 100.0")
    file = hosts_file(tmp_path)
    bee = start_command(app, "--swarm", file, "--set", "topology.kind=mesh", "--as", "bee",
                        "--key", "bee.key", cwd=tmp_path)
    try:
        result = flower.train(app, Swarm(file, topology={"kind": "mesh"}), host="ant",
                              key=tmp_path / "ant.key", run_config="start=1.0")
    finally:
        status, output, errors = finish(bee)
    assert result.parameters[0] == pytest.approx([5, 5])
    assert (status, output) == (0, "2 rounds\n"), errors
