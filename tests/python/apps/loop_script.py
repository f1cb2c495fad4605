"""A plain PyTorch loop, which can also be private, replicated or sharded."""
import contextlib
import json
import os

import starling
import torch
from torch import distributed, nn

place = starling.this_node()
config = place.config or json.loads(os.environ.get("CONFIG", "{}"))
ranks, rank = int(os.environ.get("WORLD_SIZE", 1)), int(os.environ.get("RANK", 0))
draw = torch.Generator().manual_seed(place.number)
rows = [48, 24, 72][place.number % 3] * config.get("scale", 1)
labels = torch.randint(3, [rows], generator=draw)
inputs = torch.eye(3, 8)[labels] * 3 + torch.randn(rows, 8, generator=draw)
data = torch.utils.data.DataLoader(torch.utils.data.TensorDataset(inputs, labels), 12,
                                   shuffle=config.get("random", False))

torch.manual_seed(0)
middle = [nn.BatchNorm1d(15), nn.Dropout(0.2)] if config.get("random") else []
model = nn.Sequential(nn.Linear(8, 15), *middle, nn.ReLU(), nn.Linear(15, 3))
if ranks > 1:
    distributed.init_process_group("gloo")
if config.get("parallel") == "fsdp":
    from torch.distributed.fsdp import fully_shard
    fully_shard(model[0])
    fully_shard(model)
elif config.get("parallel") == "ddp":
    model = nn.parallel.DistributedDataParallel(model)
optimizer = torch.optim.SGD(model.parameters(), config.get("rate", 0.1), momentum=0.5)
schedule = torch.optim.lr_scheduler.ExponentialLR(optimizer, config.get("decay", 1))


def evaluate():
    scores = model(inputs)
    return {"examples": rows, "loss": nn.functional.cross_entropy(scores, labels),
            "accuracy": (scores.argmax(1) == labels).float().mean()}


node = starling.attach(model, optimizer, schedule, evaluate=evaluate)
if config.get("private"):
    model, optimizer, data = node.make_private(module=model, optimizer=optimizer, data_loader=data)
for round in node.rounds(alone=4):
    for x, y in data:
        optimizer.zero_grad()
        loss = nn.functional.cross_entropy(model(x[rank::ranks]), y[rank::ranks])
        loss.backward()
        optimizer.step()
        if round.number == config.get("dies_in") and place.number == rank == 0:
            with contextlib.suppress(FileExistsError), open("died", "x"):
                os.kill(os.getpid(), 9)
    schedule.step()
    round.submit(examples=rows, loss=loss)
print("batches in a round:", len(data))
if ranks == 1:
    torch.save(model.state_dict(), f"final-{node.number}.pt")
