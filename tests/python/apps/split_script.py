"""Stages of a saved decoder (--config folder=…), or of a small model of its own."""
import torch

import starling

config = starling.this_node().config
ROWS = torch.randint(50, (9, 7), generator=torch.Generator().manual_seed(1))
_IS_TARGET = torch.arange(6) < torch.tensor([6, 1, 0, 0, 4, 6, 2, 6, 1, 0, 3])[:, None]
_MORE = torch.cat([ROWS, ROWS[:2].flip(1)]).clamp(min=1)
PADDED = _MORE[:, :-1] * _IS_TARGET, _MORE[:, 1:].masked_fill(~_IS_TARGET, -100)


def ends():
    first, last = torch.nn.Embedding(50, 8), torch.nn.Linear(8, 50)
    last.weight = first.weight
    return first, last


def block(_):
    norm = torch.nn.BatchNorm1d(6) if config.get("batch_norm") else torch.nn.LayerNorm(8)
    if config.get("counter"):
        norm.register_buffer("calls", torch.zeros(1))
        norm.register_forward_hook(lambda module, _, outputs: outputs + module.calls.add_(1))
    return torch.nn.Sequential(torch.nn.ReLU(inplace=True), torch.nn.Linear(8, 8),
                               torch.nn.Dropout(0.1), norm)


def data():
    if config.get("padded"):
        return list(map(torch.utils.data.TensorDataset, *(one.split(7) for one in PADDED)))
    return [torch.utils.data.TensorDataset(one[:, :-1], one[:, 1:]) for one in ROWS.split(7)]


if __name__ == "__main__" and "folder" in config:
    import peft
    lora = peft.LoraConfig(r=2, target_modules="all-linear") if config.get("lora") else None
    starling.split.train(starling.split.Decoder(config["folder"], 6, lora),
                         lambda trained: torch.optim.SGD(trained, lr=0.5), data)
elif __name__ == "__main__":
    starling.split.train(starling.split.Model(3, block, ends, (6, 8)), torch.optim.AdamW, data,
                         scheduler=lambda one: torch.optim.lr_scheduler.ExponentialLR(one, 0.8))
