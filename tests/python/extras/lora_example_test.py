"""examples/python/lora.py, with the real distilgpt2 and three processes."""
import os
import pathlib
import re
import subprocess
import sys

import safetensors.numpy
from hosts import free_ports

EXAMPLE = pathlib.Path(__file__).resolve().parents[3] / "examples/python/lora.py"
LINE = re.compile(r"(\w+): held-out loss (\S+) -> (\S+); sent (\d+) bytes; adapters (\d+) bytes "
                  r"model (\d+) bytes")
ROUNDS, PEERS = 5, 2


def test_only_adapters_travel_and_the_loss_falls_beside_an_adversary(tmp_path):
    path = f"{pathlib.Path(os.environ['STARLING_PROGRAM']).parent}{os.pathsep}{os.environ['PATH']}"
    done = subprocess.run(
        [sys.executable, EXAMPLE, "--output", tmp_path, "--ports", *map(str, free_ports(3))],
        env=dict(os.environ, PATH=path), capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    print(done.stdout)
    lines = LINE.findall(done.stdout.replace(",", ""))
    assert sorted(line[0] for line in lines) == ["ant", "bee"]
    for name, before, after, sent, adapters, model in lines:
        assert float(after) < float(before) / 2
        saved = safetensors.numpy.load_file(tmp_path / name / "adapter_model.safetensors")
        assert sum(one.nbytes for one in saved.values()) == int(adapters) < int(model) / 1000
        assert all(one.any() for one in saved.values())  # LoRA's B matrices begin as zeros
        # One copy for each peer in each round, and room for one more round and the headers.
        assert ROUNDS * PEERS <= int(sent) / int(adapters) < (ROUNDS + 2) * PEERS
