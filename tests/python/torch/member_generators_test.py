"""Random draws repeat on threads and across a checkpoint, unless Opacus is loaded."""
import random

import starling
import torch
from starling.pytorch import Member
from torch import nn


def member(node):
    torch.manual_seed(0)
    net = nn.Sequential(nn.Linear(4, 64), nn.Dropout(0.5), nn.Linear(64, 2))
    batches = [(torch.randn(8, 4) + node, torch.arange(8) % 2)] * 20
    return Member(net, torch.optim.SGD(net.parameters(), 0.05), batches, loss=lambda scores, labels:
                  nn.functional.cross_entropy(scores, labels) * random.random())


def test_dropout_and_a_clients_own_draws_repeat(tmp_path):
    def train(name, **options):
        random.seed(0)
        swarm = starling.Swarm(nodes=4, seed=3, topology={"kind": "star"},
                               checkpoint={"every": 1, "path": tmp_path / name})
        return swarm.train(member, **options).figures["model_hash"]

    train("first", rounds=2)
    assert train("first", rounds=4, resume=tmp_path / "first") == train("whole", rounds=4)
