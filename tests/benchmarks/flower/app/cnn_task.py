"""A LeNet of 62,006 parameters on random 32 × 32 pictures. It uses no global state."""
import functools

import torch
from flwr.app import ArrayRecord
from torch import nn

BATCH = 32


def network():
    return nn.Sequential(
        nn.Conv2d(3, 6, 5), nn.ReLU(), nn.MaxPool2d(2), nn.Conv2d(6, 16, 5), nn.ReLU(),
        nn.MaxPool2d(2), nn.Flatten(), nn.Linear(400, 120), nn.ReLU(), nn.Linear(120, 84),
        nn.ReLU(), nn.Linear(84, 10))


def initial_arrays():
    torch.manual_seed(0)
    return ArrayRecord(network().state_dict())


@functools.cache
def pictures(count):
    """The same for all clients: a client that moves to another process finds them there."""
    return torch.randn(count, 3, 32, 32, generator=torch.Generator().manual_seed(0))


def train(arrays, partition, examples):
    net = network()
    net.load_state_dict(arrays.to_torch_state_dict())
    optimizer = torch.optim.SGD(net.parameters(), lr=0.01, momentum=0.9)
    labels = torch.randint(10, (examples,), generator=torch.Generator().manual_seed(partition))
    for inputs, targets in zip(pictures(examples).split(BATCH), labels.split(BATCH)):
        optimizer.zero_grad()
        nn.functional.cross_entropy(net(inputs), targets).backward()
        optimizer.step()
    return ArrayRecord(net.state_dict())
