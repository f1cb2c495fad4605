"""How the runtime waits for clients, ends them, and saves their state."""
import os
import signal
import subprocess
import sys
import threading
import traceback
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pytest
import starling
from hosts import Fleet, free_ports
from old_checkpoints import remove_client_states
from starling._members import torch_threads


class Momentum(starling.NumPyClient):
    def __init__(self, node):
        self.node, self.velocity = node, np.zeros(1)

    def get_parameters(self, config):
        return [np.zeros(1)]

    def fit(self, parameters, config):
        self.velocity = 0.9 * self.velocity + self.node + 1 - parameters[0]
        return [parameters[0] + 0.1 * self.velocity], 10, {}

    def evaluate(self, parameters, config):
        return 1.0, 1 + self.node, {"node": self.node}

    def save_state(self):
        return self.velocity.tobytes()

    def load_state(self, data):
        self.velocity = np.frombuffer(data)


def swarm(kind="mesh", nodes=2, **sections):
    return starling.Swarm(nodes=nodes, topology={"kind": kind}, **sections)


def slow_for(seconds):
    """Node 1 outlasts the deadline; a loaded machine only makes that more certain."""
    class Slow(Momentum):
        def fit(self, parameters, config):
            threading.Event().wait(seconds if self.node == 1 else 0)
            return super().fit(parameters, config)
    return Slow


def test_a_working_member_is_waited_for_unless_a_deadline_is_set():
    def train(**rounds):
        return swarm("star", rounds={"deadlines_missed_max": 1, **rounds}).train(
            slow_for(2.5), rounds=1, threads=2)

    with ThreadPoolExecutor() as pool:
        waits, gives_up = pool.submit(train), pool.submit(train, deadline="100ms")
    assert waits.result().parameters[0] == pytest.approx(0.15)
    assert "quorum" in str(gives_up.exception())


def test_a_host_waits_for_a_member_that_occupies_the_only_thread_of_another(tmp_path):
    fleet = Fleet(os.environ["STARLING_PROGRAM"], tmp_path,
                  [f"127.0.0.1:{port}" for port in free_ports(2)], nodes_each=1)
    fleet.write("swarm: {nodes: 2}\ntopology: {kind: star}\n"
                "rounds: {max: 1, deadlines_missed_max: 1}\n"
                "hosts:\n  heartbeat: 200ms\n  silence_max: 1900ms\n")

    def train(host):
        return starling.Swarm(tmp_path / "swarm.yaml").train(
            slow_for(7), host=host, key=tmp_path / f"{host}.key", threads=1)

    with ThreadPoolExecutor() as pool:
        results = list(pool.map(train, "ab"))
    assert [one.parameters[0][0] for one in results] == pytest.approx([0.15, 0.15])
    assert [one.history[-1]["node"] for one in results] == [0, 1]


def test_a_backup_root_trains_without_the_first_host(tmp_path):
    fleet = Fleet(os.environ["STARLING_PROGRAM"], tmp_path,
                  [f"127.0.0.1:{port}" for port in free_ports(3)], nodes_each=1)
    fleet.write("swarm: {nodes: 3}\ntopology: {kind: star}\nrounds: {max: 1}\n"
                "hosts:\n  backup_roots: [b]\n  start_within: 3s\n"
                "  heartbeat: 200ms\n  silence_max: 1900ms\n")

    def train(host):
        return starling.Swarm(tmp_path / "swarm.yaml").train(
            Momentum, host=host, key=tmp_path / f"{host}.key")

    with ThreadPoolExecutor() as pool:
        results = list(pool.map(train, "bc"))
    assert [one.parameters[0][0] for one in results] == pytest.approx([0.25, 0.25])


@pytest.mark.parametrize("kind, sections", [
    ("mesh", {}), ("star", {}), ("star", {"rounds": {"sample": 0.5}}),
    ("mesh", {"adversaries": {"count": 1, "attack": "mimic"}})], ids=str)
def test_a_resumed_run_ends_with_the_same_bits(tmp_path, kind, sections):
    path = tmp_path / "checkpoint"
    saving = swarm(kind, 4, checkpoint={"every": 3, "path": path}, **sections)
    whole = saving.train(Momentum, rounds=5, virtual_time=True)
    path.unlink()
    saving.train(Momentum, rounds=3, virtual_time=True)
    rest = saving.train(Momentum, rounds=5, resume=path, virtual_time=True)
    assert rest.figures["model_hash"] == whole.figures["model_hash"]
    assert [one["node"] for one in rest.history] == [one["node"] for one in whole.history[3:]]


def test_a_checkpoint_without_client_states_resumes_with_a_warning(tmp_path):
    path = tmp_path / "checkpoint"
    saving = swarm(checkpoint={"every": 1, "path": path})
    saving.train(Momentum, rounds=1)
    remove_client_states(path, parameters=1)
    with pytest.warns(UserWarning, match="parameters only"):
        rest = saving.train(Momentum, rounds=2, resume=path)
    assert rest.parameters[0] == pytest.approx(0.15 + 0.1 * 1.35)


@pytest.mark.parametrize("blocked", [False, True])
def test_an_exception_does_not_wait_for_other_members(blocked):
    training, released = threading.Event(), threading.Event()

    class Client(Momentum):
        def fit(self, parameters, config):
            if self.node == 0:
                training.wait()
                raise ZeroDivisionError("in fit")
            training.set()
            while not released.wait(None if blocked else 0.01):
                pass

    try:
        with pytest.raises(ZeroDivisionError) as raised:
            swarm().train(Client, rounds=1, threads=2)
    finally:
        released.set()
    assert traceback.extract_tb(raised.tb)[-1].name == "fit"


def test_ctrl_c_ends_a_search_of_ten_nodes():
    code = ("import os, signal, starling\n"
            "signal.signal(signal.SIGINT, signal.default_int_handler)\n"
            "swarm = starling.Swarm(nodes=10)\n"
            "print(swarm.minimise(sum, [0], [1], rounds=3).figures['rounds'], flush=True)\n"
            "swarm.minimise(sum, [0], [1], rounds=10**6,\n"
            "               on_round=lambda _: os.kill(os.getpid(), signal.SIGINT))\n")
    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True,
                          timeout=120, check=False)
    assert done.stdout == "3\n"
    assert done.returncode == -signal.SIGINT and "KeyboardInterrupt" in done.stderr


@pytest.mark.parametrize("names", [None, ("w", "n.running_mean", "n.running_var", "n.batches")])
def test_server_momentum_skips_running_statistics(names):
    class Client(starling.NumPyClient):
        def get_parameters(self, config):
            arrays = [np.zeros(3), np.zeros(2), np.ones(2), np.array(0)]
            return dict(zip(names, arrays)) if names else arrays

        def fit(self, parameters, config):
            for key in names[:3] if names else range(3):
                parameters[key][...] = 0.1
            return parameters, 1, {}

    weights, mean, variance, _ = swarm("star", server={"kind": "momentum"}).train(
        lambda node: Client(), rounds=2).parameters
    assert [*mean, *variance] == pytest.approx([0.1] * 4) and weights[0] > 0.15


def test_python_divides_the_cores_that_the_runtime_may_use():
    cores = starling.Swarm(nodes=3)._describe()["cores"]  # within the CPU quota
    assert torch_threads.usable_cores() == cores
