"""ResNet-18 on random images, 20 steps a round. It notes the start of each round."""
import os
import time

import starling
import torch
import torchvision

torch.manual_seed(0)
model = torchvision.models.resnet18(num_classes=10)
optimizer = torch.optim.SGD(model.parameters(), 0.01, momentum=0.9)
batches = [(torch.randn(32, 3, 32, 32), torch.randint(10, [32])) for _ in range(20)]
for round in starling.attach(model, optimizer).rounds(alone=5):
    with open(os.environ["STAMPS"], "a") as stamps:
        print(time.time(), file=stamps)
    for x, y in batches:
        optimizer.zero_grad()
        torch.nn.functional.cross_entropy(model(x), y).backward()
        optimizer.step()
    round.submit(examples=640)
torch.save(dict(model.named_parameters()), os.environ["STAMPS"] + ".pt")
