"""Two PyTorch stages with full AdamW, beside plain PyTorch: PYTHON memory.py PROGRAM [FLAG]…

The model has 256 MiB. Each side's figure is the growth of its resident memory beyond a Python with
the same imports. A stage's includes all of its host, and both are sampled together.
"""
import contextlib
import importlib
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "integration"))
hosts = importlib.import_module("hosts")
hosts.BLAS_KERNEL = {}

START = """
import starling, torch
from torch import nn
def block(_): return nn.Linear(2048, 2048)
def steps(model, x):
    optimizer = torch.optim.AdamW(model.parameters())
    for _ in range(3):
        optimizer.zero_grad(); model(x).sum().backward(); optimizer.step()
steps(nn.Linear(64, 64), torch.ones(2, 64))
"""
WHOLE = "steps(nn.Sequential(*map(block, range(16))), torch.ones(4, 2048))"
STAGE = """
model = starling.split.Model(16, block, lambda: (nn.Linear(1, 2048), nn.Linear(2048, 2)), [2048])
starling.split.train(model, torch.optim.AdamW, lambda: ([(torch.ones(1), 0)] * 4, None))
"""


def resident_kib(pid):
    with contextlib.suppress(OSError, TypeError):  # it has just ended
        folder = pathlib.Path(f"/proc/{pid}")
        return int(re.search(r"VmRSS:\s*(\d+)", (folder / "status").read_text())[1]) + sum(
            resident_kib(child) for file in folder.glob("task/*/children")
            for child in file.read_text().split())
    return 0


def peaks(*processes):
    found = [0] * len(processes)
    while None in [one.poll() for one in processes]:
        found = [max(peak, resident_kib(one.pid)) for peak, one in zip(found, processes)]
        time.sleep(0.002)
    assert not any(one.returncode for one in processes)
    return [one >> 10 for one in found]


program = os.path.abspath(sys.argv[1])
with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
    # It leaves at once, because unloading the libraries reads more of them.
    imports, whole = (peaks(subprocess.Popen(
        [sys.executable, "-c", START + rest + "\nimport os; os._exit(0)"]))[0]
        for rest in ("", WHOLE))
    pathlib.Path("train.py").write_text(START + STAGE)
    fleet = hosts.Fleet(program, ".", [f"127.0.0.1:{port}" for port in hosts.free_ports(2)], 1)
    fleet.write(f"""swarm: {{nodes: 2}}
split: {{parts: 2, blocks: [8, 8]}}
script: {{file: train.py, python: {sys.executable}}}
rounds: {{max: 3}}
strategy: {{batch: 4, micro_batches: 2, local_steps: 1}}
hosts:
""")
    for name in fleet.names:
        fleet.flags[name] = ["--report", name, *(one.format(host=name) for one in sys.argv[2:])]
    fleet.start()
    stages = [one - imports for one in peaks(*fleet.running.values())]
    print(f"imports {imports} MiB; plain PyTorch {whole - imports} MiB; the stages {stages} MiB, "
          f"or at most {max(stages) / (whole - imports):.0%}")
