"""Swarms that train in the background."""
import asyncio
import queue
import subprocess
import sys
import threading

import pytest
import starling
from members import Counter, client_with, mesh

ENDLESS = 1_000_000


def rounds_of(handle):
    rounds = queue.SimpleQueue()
    handle.observe(rounds.put)
    return iter(lambda: rounds.get(timeout=60), None)


def test_a_handle_gives_the_result_of_train_and_can_be_awaited():
    async def both():
        return await asyncio.gather(mesh().start(Counter, rounds=3),
                                    mesh().start(Counter, rounds=5))
    assert [result.parameters[0][0] for result in asyncio.run(both())] == [3, 5]


def test_a_swarm_grows_and_shrinks_and_keeps_its_clients(tmp_path):
    made = []

    def client(node):
        made.append(node)
        return Counter(node)
    with mesh(4).start(client, rounds=ENDLESS, report=tmp_path / "run") as handle:
        rounds = rounds_of(handle)
        nodes, first = handle.add_nodes(7)
        assert nodes == range(4, 11)
        assert next(one for one in rounds if one["round"] == first)["accepted"] == 11 * 11
        handle.add_nodes([Counter(11)])
        without = handle.remove_node(0)
        assert next(one for one in rounds if one["round"] == without)["accepted"] == 12 * 11
        number, parameters = handle.model()
        assert parameters[0][0] == pytest.approx(number)
    assert made == list(range(11))
    result = handle.wait()
    assert [one["round"] for one in result.history] == list(range(1, len(result.history) + 1))
    assert starling.verify(tmp_path / "run")


@pytest.mark.filterwarnings("ignore:a checkpoint holds only")
def test_a_grown_swarm_resumes_with_a_list_of_all_its_clients(tmp_path):
    swarm = mesh(2, checkpoint={"every": 1, "path": tmp_path / "state"})
    clients = [Counter(node) for node in range(3)]
    with swarm.start(clients[:2], rounds=ENDLESS) as handle:
        rounds = rounds_of(handle)
        _, first = handle.add_nodes(clients[2:])
        next(one for one in rounds if one["round"] > first)
    again = {"rounds": len(handle.wait().history) + 2, "resume": tmp_path / "state"}
    with pytest.raises(ValueError, match="the checkpoint has node 2"):
        swarm.train(clients[:2], **again)
    assert swarm.train(clients, **again).history[-1]["accepted"] == 9


def test_a_failure_while_the_swarm_grows_is_reported():
    class Unsaved(Counter):
        def save_state(self):
            raise OSError("no room for the state")

    with pytest.raises(OSError, match="no room for the state"):
        with mesh(2).start([Counter(0), Unsaved(1)], rounds=ENDLESS) as handle:
            handle.add_nodes([Counter(2)])
            handle.wait(60)


def test_a_rejected_change_leaves_the_swarm_running():
    clients = [Counter(node) for node in range(3)]
    with mesh(aggregation={"byzantine": 1}).start(clients, rounds=ENDLESS) as handle:
        with pytest.raises(ValueError, match="needs at least 3 updates"):
            handle.remove_node(1)
        with pytest.raises(ValueError, match="pass a list"):
            handle.add_nodes(2)
        with pytest.raises(TypeError, match="not a client"):
            handle.add_nodes(["text"])
        handle.pause()
        with pytest.raises(TimeoutError):
            handle.wait(0)
        rounds = rounds_of(handle)
        handle.resume()
        assert next(rounds)["accepted"] == 9
    with pytest.raises(ValueError, match="no run is under way"):
        handle.remove_node(0)


def test_a_clients_exception_reaches_whoever_waits():
    handle = mesh().start(client_with(fit=lambda *arguments: 1 / 0))
    with handle, pytest.raises(ZeroDivisionError):
        handle.wait()


def test_dropping_the_handle_or_exiting_stops_the_swarm():
    handle = mesh().start(Counter, rounds=ENDLESS)
    next(rounds_of(handle))
    del handle
    assert "starling" not in [thread.name for thread in threading.enumerate()]
    subprocess.run([sys.executable, "-c", "import starling\n"
                    "handle = starling.Swarm(data={'samples': 200}).start(rounds=1000000)\n"
                    "handle.pause()"], check=True, timeout=120)
