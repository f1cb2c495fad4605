"""starling.Agent, alone and in a swarm."""
import math
import queue
import signal
import subprocess
import sys

import numpy as np
import pytest

import starling
from starling import Agent, Link


def run(code, *arguments):
    return subprocess.run([sys.executable, "-c", f"import os, sys, starling\n{code}", *arguments],
                          capture_output=True, text=True, timeout=120, check=False)


def test_a_kill_loses_no_write_whose_call_has_returned(tmp_path):
    done = run("me = starling.Agent(folder=sys.argv[1])\n"
               "me.learn('s', 'a', 0.8); me.remember('a door'); me.graph('n').put('f', 1)\n"
               "os.kill(os.getpid(), 9)", tmp_path)
    assert done.returncode == -signal.SIGKILL, done.stderr
    with Agent(folder=tmp_path) as me:
        assert me.best("s") == ("a", 0.8, 0.5, 1, 1)
        assert me.recall("door")[0].text == "a door"
        assert me.graph("n").get() == {"f": 1}
        with pytest.raises(OSError):
            Agent(folder=tmp_path)


def test_a_file_carries_knowledge_once():
    with Agent(dimension=2) as first, Agent(dimension=2) as second:
        first.remember("north", np.array([0, 1]))
        second.remember("east", [1, 0])
        state = first.export_state()
        assert second.merge(state).added == 1
        assert second.merge(state)[:4] == (0, 0, 1, 0)
        assert [one.text for one in second.recall([0.1, 1])] == ["north", "east"]
        assert [one.text for one in second.recall([0.1, 1], authors=[second.id])] == ["east"]
        assert second.recall([0.1, 1], authors=[]) == []
        second.ban(first.id)
        assert second.bans() == [(first.id, "by hand", False)]
        assert second.stats().memories == 1


def test_fields_keep_their_types():
    values = {"flag": False, "number": 1.5, "text": "Tür", "link": Link("other")}
    with Agent() as me:
        node = me.graph("n")
        for field, value in {**values, "gone": 1}.items():
            node.put(field, value)
        node.erase("gone")
        assert {name: (type(value), value) for name, value in node.get().items()} == {
            name: (type(value), value) for name, value in values.items()}
        assert node.get("gone") is None
        node.put("secret", starling.sea_encrypt("4711", "key"))
        assert starling.sea_decrypt(node.get("secret"), "key") == "4711"


@pytest.mark.parametrize("error, call", [
    (ValueError, lambda me: me.learn("s", "a", math.nan)),
    (TypeError, lambda me: me.learn(1, "a", 1)),
    (TypeError, lambda me: me.best("s", "action")),
    (ValueError, lambda me: me.remember("t", [1, 2])),
    (ValueError, lambda me: me.remember("t", [math.inf] * 384)),
    (ValueError, lambda me: me.recall("t", -1)),
    (ValueError, lambda me: me.graph("n").put("f", 2 ** 60)),
    (TypeError, lambda me: me.graph("n").put("f", [1])),
    (ValueError, lambda me: me.merge(b"no state")),
    (PermissionError, lambda me: me.invite()),
    (ValueError, lambda me: starling.sea_decrypt("plain", "key")),
    (ValueError, lambda me: (me.close(), me.stats()))])
def test_wrong_calls_raise(error, call):
    with Agent() as me, pytest.raises(error):
        call(me)


@pytest.mark.parametrize("transport", ["websocket", "shm"])
def test_agents_outvote_a_liar_and_see_each_others_writes(transport):
    with Agent.coordinator(byzantine=1, transport=transport) as hub:
        url = hub.listen("127.0.0.1:0")
        with pytest.raises(PermissionError, match="needs a ticket"):
            Agent.join(url)
        liar, first, second = (Agent.join(url, ticket=hub.invite(), transport=transport)
                               for _ in range(3))
        changes = queue.Queue()
        watch = second.graph("door").watch(changes.put)
        for me in (first, second):
            me.learn("s", "good", 1)
            me.learn("s", "bad", 0)
        liar.learn("s", "bad", 1000)
        first.graph("door").put("open", True)
        assert liar.sync() and first.sync() and second.sync()
        assert second.best("s").action == "good"
        assert second.best("s", ["bad"]).authors == 3
        assert changes.get(timeout=60) == {"open": True}
        watch.cancel()
        assert sum(one.connected for one in hub.agents()) == 4
        for me in (liar, first, second):
            me.close()


def test_a_process_ends_cleanly_with_an_open_agent_and_a_running_callback():
    done = run("me = starling.Agent(); node = me.graph('n')\n"
               "node.watch(lambda fields: node.put('f', fields['f'] + 1)); node.put('f', 0)\n"
               "while node.get('f') < 5: pass")
    assert (done.returncode, done.stderr) == (0, "")


def test_memories_are_listed_filtered_updated_and_forgotten(tmp_path):
    with Agent(tmp_path) as me:
        fact = me.remember("Staging is on port 5432", metadata={"db": np.True_, "zip": "007"})
        lunch = me.remember("Lunch is at noon")
        newest, oldest = me.memories()
        assert (newest.id, oldest.metadata) == (lunch, {"db": True, "zip": "007"})
        assert me.memories(since=newest.time) == me.memories(contains="noon") == [newest]
        assert me.memories(before=newest.time) == me.memories(offset=1) == [oldest]
        assert me.update(lunch, metadata={"db": False}) == lunch
        fact = me.update(fact, "Staging is on port 6543")
        found, = me.recall("lunch", where={"db": True})
        assert (found.id, len(found)) == (fact, 5)
        with pytest.raises(ValueError, match="no memory"):
            me.forget([fact, oldest.id])
        me.forget(lunch)
    with Agent(tmp_path) as me:
        assert [one.text for one in me.memories()] == ["Staging is on port 6543"]


@pytest.mark.filterwarnings("ignore")
def test_a_known_text_stays_one_memory_with_its_metadata(tmp_path):
    with Agent(tmp_path) as me:
        me.remember("The car is broken", metadata={"a": 1})
        other = me.remember("The bus is late", metadata={"b": 1})
        with pytest.raises(ValueError, match="other metadata"):
            me.update(other, "The car is broken")
    with Agent(tmp_path, dimension=64, reembed=True) as me:
        me.remember("The car is broken")
        assert [one.metadata for one in me.memories(contains="car")] == [{"a": 1}]
