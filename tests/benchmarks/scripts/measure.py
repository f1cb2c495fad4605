"""A script under Starling beside the same script alone: measure.py STARLING [resnet|private_lora]…

It needs the packages of tests/python/requirements/pytorch.txt. Each side has one thread.
"""
import os
import pathlib
import resource
import statistics
import subprocess
import sys
import tempfile

import torch

HERE = pathlib.Path(__file__).resolve().parent
PROGRAM = pathlib.Path(sys.argv[1]).resolve()


def run(script, *settings):
    """Returns the numbers that the script has noted. Without settings it runs alone."""
    stamps = pathlib.Path("swarm" if settings else "alone")
    stamps.write_text("")
    words = [PROGRAM, "run", "swarm.yaml", "--script", HERE / script, "--quiet",
             *(f"--set={one}" for one in settings)] if settings else [sys.executable, HERE / script]
    subprocess.run(words, check=True, capture_output=True, env={
        **os.environ, "STAMPS": str(stamps), "OMP_NUM_THREADS": "1",
        "STARLING_INTERPRETER": sys.executable, "XDG_STATE_HOME": os.getcwd()})
    return [float(one) for one in stamps.read_text().split()]


def resnet():
    seconds = {"alone": [], "Starling": []}
    for name, settings in [("alone", ()), ("Starling", ("rounds.max=5",))] * 2:
        starts = run("resnet.py", *settings)
        seconds[name] += [b - a for a, b in zip(starts, starts[1:])]
    for name, own in seconds.items():
        print(f"{name}: {statistics.median(own):.3f} s a round ({min(own):.3f} to {max(own):.3f})")
    alone, swarm = torch.load("alone.pt"), torch.load("swarm.pt")
    print("the same weights:", all(alone[name].equal(swarm[name]) for name in alone))


def private_lora():
    for name, settings in ("Opacus", ()), ("Starling", (
            "rounds.max=2", "strategy.local_steps=10", "privacy.epsilon=8",
            "privacy.sample_rate=0.1")):
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        seconds, rows = run("private_lora.py", *settings)
        total = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - sum(before[:2])
        print(f"{name}: {seconds:.1f} CPU s in the script's 20 steps, of {rows:.0f} rows; "
              f"{total:.1f} in all processes, from start to end")


with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    pathlib.Path("swarm.yaml").write_text("swarm: {nodes: 1}\ntopology: {kind: star}\n")
    for case in sys.argv[2:] or ("resnet", "private_lora"):
        print(case, flush=True)
        {"resnet": resnet, "private_lora": private_lora}[case]()
