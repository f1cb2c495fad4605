"""A PyTorch `Member`, in the form that a federation's site calls."""
import line
import torch
from starling.pytorch import Member


def make_client(path, config):
    train, test = ([tuple(map(torch.from_numpy, rows))] for rows in line.read(path))
    torch.manual_seed(0)
    module = torch.nn.Linear(line.COLUMNS, 1)
    optimizer = torch.optim.SGD(module.parameters(), line.RATE)
    optimizer.register_step_post_hook(lambda *_: line.work())
    return Member(module, optimizer, train, test, loss=torch.nn.functional.mse_loss)
