"""Small PyTorch members for tests."""
import torch
from members import mesh
from starling.pytorch import Member
from torch import nn


def linear():
    return nn.Linear(4, 2)


def pairs(x, y):
    return x, y


def batches(seed, form=pairs):
    """128 points in 4 batches; the class is 1 where the first two coordinates sum to over 0."""
    x = torch.randn(128, 4, generator=torch.Generator().manual_seed(seed))
    return [form(part, (part[:, 0] + part[:, 1] > 0).long()) for part in x.split(32)]


def member(node, make=linear, form=pairs, rate=0.3, **keywords):
    """Each node draws other initial parameters."""
    torch.manual_seed(node)
    net = make()
    return Member(net, torch.optim.SGD(net.parameters(), lr=rate), batches(node, form),
                  batches(99, form), **keywords)


def train(make=linear, form=pairs, swarm=None, run=None, **keywords):
    return (swarm or mesh()).train(lambda node: member(node, make, form, **keywords),
                                   **{"rounds": 5, **(run or {})})
