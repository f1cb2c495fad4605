"""A scheduler signals a host and its training processes together, in any order."""
import json
import os
import pathlib
import signal
import subprocess
import sys

import pytest
from script_runs import PROGRAM, Folder, consortium, processes_in

STOP_SIGNALS = [signal.SIGTERM, signal.SIGUSR1, signal.SIGUSR2]
STALL = """
def stall():
    pathlib.Path("new").write_text(str(os.getpid()))
    os.rename("new", "stalled")
    while True:
        signal.pause()
"""
SCRIPT = "import os, pathlib, signal, sys, numpy, starling" + STALL + """
print("started", file=sys.stderr)
if starling.this_node().config.get("handles"):
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
node = starling.attach([numpy.zeros(2)])
for round in node.rounds():
    if round.number == 2 and node.number == 1:
        stall()
    round.submit(examples=1)
"""
TRAINER = "import json, os, pathlib, signal, sys" + STALL + """
print("started", file=sys.stderr, flush=True)
for line in sys.stdin.buffer:
    asked = json.loads(line)
    sys.stdin.buffer.read(4 * asked.get("parameters", 0))
    node = asked.get("node") if asked["do"] == "begin" else node
    if node == 1 and asked.get("round", 0) == int(sys.argv[1]):
        stall()
    sys.stdout.buffer.write(b'{"parameters": 2, "examples": 1}\\n' + bytes(8))
    sys.stdout.buffer.flush()
"""


def has_ended(process):
    try:
        return pathlib.Path(f"/proc/{process}/stat").read_text().rpartition(") ")[2][0] == "Z"
    except OSError:
        return True


def assert_interrupted(folder, words, number, host_first=False):
    with subprocess.Popen(words, cwd=folder.path, env=folder.environment, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE) as run:
        try:
            consortium.until((folder.path / "stalled").exists)
            trainer = int((folder.path / "stalled").read_text())
            if host_first:
                run.send_signal(number)
            os.kill(trainer, number)
            if not host_first:
                while not has_ended(trainer):
                    os.sched_yield()
                run.send_signal(number)
            printed, said = run.communicate(timeout=60)
        finally:
            run.kill()
    result = json.loads(printed)
    assert (result["stopped_by"], result["restarts"]) == ("interrupted", 0), said
    assert said.count("started\n") == 2
    assert not processes_in(folder.path)


@pytest.fixture
def folder(tmp_path):
    (tmp_path / "train.py").write_text(SCRIPT)
    return Folder(tmp_path, tmp_path / "train.py", swarm={"nodes": 2})


@pytest.mark.parametrize("host_first", [False, True])
@pytest.mark.parametrize("number", STOP_SIGNALS)
def test_a_script_that_is_signalled_with_its_host_has_not_failed(folder, number, host_first):
    assert_interrupted(folder, folder.words(), number, host_first)


@pytest.mark.parametrize("topology", ["star", "mesh"])
def test_nor_has_one_that_handles_the_signal(folder, topology):
    words = folder.words("--config=handles=true", f"topology.kind={topology}", "checkpoint.every=1",
                         "checkpoint.path=saved", "supervision.restarts_max=0")
    assert_interrupted(folder, words, signal.SIGTERM)


@pytest.mark.parametrize("stalls_in, restarts_max", [(0, 5), (2, 5), (2, 0)])
def test_nor_has_a_training_program(folder, stalls_in, restarts_max):
    (folder.path / "train.py").write_text(TRAINER)
    words = [PROGRAM, "run", "swarm.yaml", "--json", "-", "--set=strategy.kind=process",
             f"--set=strategy.command=[{sys.executable}, train.py, '{stalls_in}']",
             f"--set=supervision.restarts_max={restarts_max}"]
    assert_interrupted(folder, words, signal.SIGTERM)
