"""Ten PyTorch modules learn to read digits together, though two of them lie."""
import starling
import torch
from starling.pytorch import Member, loader

torch.manual_seed(0)
train, test = starling.load_data("digits", samples=10000, side=14)


def member(node):
    net = torch.nn.Sequential(torch.nn.Flatten(), torch.nn.Linear(196, 32), torch.nn.ReLU(),
                              torch.nn.Linear(32, 10))
    optimizer = torch.optim.SGD(net.parameters(), lr=0.5)
    return Member(net, optimizer, loader(train, part=node, of=10), loader(test, batch=500))


lies = {"count": 2, "attack": "sign_flip", "scale": 5}
rules = {"mean": {"rule": "mean"}, "trimmed_mean": {"rule": "trimmed_mean", "byzantine": 2}}
for name, rule in rules.items():
    swarm = starling.Swarm(nodes=10, topology={"kind": "mesh"}, adversaries=lies,
                           aggregation=rule)
    print(f"{name}: {swarm.train(member, rounds=20).accuracy:.1%} right")
