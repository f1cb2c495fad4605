"""A split model with the oldest and the newest PyTorch."""
import torch

from script_runs import Folder

SCRIPT = """
import starling, torch
from torch.nn import Linear

rows = [(torch.tensor([i / 8, i % 3]), torch.tensor(i % 2)) for i in range(16)]
model = starling.split.Model(2, lambda _: Linear(3, 3), lambda: (Linear(2, 3), Linear(3, 2)), [3])
starling.split.train(model, torch.optim.Adam, lambda: (rows, rows))
"""


def test_it_trains_and_resumes_or_names_the_release_that_it_needs(tmp_path):
    folder = Folder(tmp_path, "train.py", swarm={"nodes": 2}, split={"parts": 2},
                    topology={"kind": "mesh"}, strategy={"batch": 4}).write(SCRIPT)
    if torch.__version__.startswith("1."):
        folder.run(status=1)
        assert "is too old for a split model (accepted: from 2.0)" in folder.said
        return
    folder.run("rounds.max=2", "checkpoint.every=2", "checkpoint.path=saved")
    assert folder.run("--resume", "saved")["model_hash"] == folder.run()["model_hash"]
