"""The modules of torch_test.py. As a program, this saves each as NAME.pt in this folder.

Current releases of PyTorch have no `torch.jit.script`, so the files are kept. PyTorch 1.13, the
release of Debian 12's LibTorch, has written them.
"""
import pathlib

import torch

HERE = pathlib.Path(__file__).resolve().parent


def convolutional():
    torch.manual_seed(3)
    return torch.nn.Sequential(
        torch.nn.Conv2d(1, 8, 3, padding=1), torch.nn.BatchNorm2d(8), torch.nn.ReLU(),
        torch.nn.MaxPool2d(2), torch.nn.Flatten(), torch.nn.Linear(8 * 36, 10))


def linear():
    """Its weights are the same bits with every release, and none is 0."""
    net = torch.nn.Sequential(torch.nn.Flatten(), torch.nn.Linear(144, 10))
    for one in net.parameters():
        values = [(number * 37 % 1451 - 725.5) / 9001 for number in range(one.numel())]
        one.data.copy_(torch.tensor(values).reshape(one.shape))
    return net


def too_small():
    return torch.nn.Linear(3, 2)


if __name__ == "__main__":
    for make in convolutional, linear, too_small:
        torch.jit.script(make()).save(str(HERE / f"{make.__name__}.pt"))
