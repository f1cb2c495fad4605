"""An ordinary training script: python -m project.train --data FILE --out FOLDER."""
import argparse
import json
import pathlib
import time

import starling  # added
import torch
from torch import nn

from . import parts

parser = argparse.ArgumentParser()
parser.add_argument("--data", required=True)
parser.add_argument("--out", type=pathlib.Path, required=True)
parser.add_argument("--epochs", type=int, default=3)
parser.add_argument("--lr", type=float, default=0.2)
parser.add_argument("--pause", type=float, default=0)
args = parser.parse_args()
settings = json.loads(pathlib.Path("project/settings.json").read_text())

torch.manual_seed(0)
data = torch.utils.data.DataLoader(torch.utils.data.TensorDataset(*parts.training_rows(args.data)),
                                   16, shuffle=True)
encoder, head = parts.network(settings["width"])
model = nn.Sequential(encoder, head)
ema = torch.optim.swa_utils.AveragedModel(
    model, avg_fn=lambda old, new, _: settings["decay"] * old + (1 - settings["decay"]) * new)
optimizer = torch.optim.SGD(model.parameters(), args.lr, momentum=0.9)
schedule = torch.optim.lr_scheduler.ExponentialLR(optimizer, 0.9)
best = {"loss": float("inf")}


def validate():
    return parts.figures(ema.eval())


node = starling.attach(encoder, head, ema, optimizer, schedule, best, evaluate=validate)  # added
for epoch in node.rounds(alone=args.epochs):  # added
    for x, y in data:
        optimizer.zero_grad()
        loss = nn.functional.cross_entropy(model(x), y)
        loss.backward()
        optimizer.step()
        ema.update_parameters(model)
    epoch.submit(examples=len(data.dataset), loss=loss)  # added
    schedule.step()
    if (loss := validate()["loss"]) < best["loss"]:
        best.update(loss=loss, epoch=epoch.number)
        torch.save({**best, "ema": ema.module.state_dict()}, args.out / "best.pt")
    time.sleep(args.pause)
