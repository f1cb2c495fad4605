#!/usr/bin/env python3
"""PyTorch on the networks of `starling bench models`: a step of SGD on random examples.

Usage: pytorch.py [--steps N] [MODEL …]       prints a line for each
       starling bench models --beside "tests/benchmarks/models/pytorch.py --serve"
Prints the median of all steps in milliseconds, with the fastest setting that it finds. It tries one
thread and all, both memory layouts of pictures, fused attention, the fused optimizer, bfloat16
autocast and torch.compile, one after the other, and keeps what helps. Needs PyTorch 2.4 or later.
"""
import argparse
import functools
import json
import multiprocessing
import os
import statistics
import sys
import tempfile
import time
from typing import NamedTuple

import torch
from torch import distributed, nn
from torch.nn import functional

PLACES = 64  # tokens of a text


class Setting(NamedTuple):
    """One way to take the same step."""

    threads: int = len(os.sched_getaffinity(0))
    channels_last: bool = False
    fused_attention: bool = False
    fused_optimizer: bool = False
    bfloat16: bool = False
    compiled: bool = False

    def __str__(self):
        chosen = [name.replace("_", " ") for name in self._fields[1:] if getattr(self, name)]
        return ", ".join([f"threads: {self.threads}", *chosen])


class Residual(nn.Module):
    """Two convolutions, group-normalised, and their inputs added."""

    def __init__(self, before, after, stride):
        super().__init__()
        self.body = nn.Sequential(
            nn.Conv2d(before, after, 3, stride, 1), nn.GroupNorm(8, after), nn.ReLU(),
            nn.Conv2d(after, after, 3, 1, 1), nn.GroupNorm(8, after))
        self.shortcut = nn.Conv2d(before, after, 1, stride) if before != after else nn.Identity()

    def forward(self, x):
        return functional.relu(self.body(x) + self.shortcut(x))


class Attention(nn.Module):
    """A pre-norm decoder layer."""

    def __init__(self, width, heads):
        super().__init__()
        self.heads = heads
        self.before, self.between = nn.LayerNorm(width), nn.LayerNorm(width)
        self.asked, self.outputs = nn.Linear(width, 3 * width), nn.Linear(width, width)
        self.wide = nn.Sequential(
            nn.Linear(width, 4 * width), nn.GELU(), nn.Linear(4 * width, width))

    def forward(self, x, mask):
        count, places, width = x.shape
        asked = self.asked(self.before(x)).view(count, places, 3, self.heads, width // self.heads)
        query, key, value = asked.permute(2, 0, 3, 1, 4)
        if mask is None:
            gathered = functional.scaled_dot_product_attention(query, key, value, is_causal=True)
        else:
            scores = query @ key.transpose(-1, -2) / (width // self.heads) ** 0.5
            gathered = (scores + mask).softmax(-1) @ value
        x = x + self.outputs(gathered.transpose(1, 2).reshape(count, places, width))
        return x + self.wide(self.between(x))


class Transformer(nn.Module):
    """Such layers over tokens."""

    def __init__(self, layers, width, heads, tokens, places, tied, fused_attention):
        super().__init__()
        self.tokens = nn.Embedding(tokens, width)
        nn.init.normal_(self.tokens.weight, std=0.02)  # wider logits give slow, subnormal deltas
        self.places = nn.Parameter(torch.randn(places, width) * 0.1)
        self.layers = nn.ModuleList(Attention(width, heads) for _ in range(layers))
        self.last = nn.LayerNorm(width)
        self.outputs = nn.Linear(width, tokens, bias=not tied)
        if tied:
            self.outputs.weight = self.tokens.weight
        mask = torch.full((PLACES, PLACES), float("-inf")).triu(1)
        self.register_buffer("mask", None if fused_attention else mask)

    def forward(self, x):
        x = self.tokens(x) + self.places[:PLACES]
        for layer in self.layers:
            x = layer(x, self.mask)
        return self.outputs(self.last(x)).flatten(0, 1)


def mlp(_side, _channels):
    return nn.Sequential(nn.Flatten(), nn.Linear(784, 128), nn.ReLU(), nn.Linear(128, 10))


def cnn_small(side, channels):
    return nn.Sequential(
        nn.Conv2d(channels, 32, 3, 1, 1), nn.MaxPool2d(2), nn.ReLU(),
        nn.Conv2d(32, 64, 3, 1, 1), nn.MaxPool2d(2), nn.ReLU(), nn.Flatten(),
        nn.Linear(64 * (side // 4) ** 2, 128), nn.ReLU(), nn.Linear(128, 10))


def resnet_8(_side, channels):
    return nn.Sequential(
        nn.Conv2d(channels, 16, 3, 1, 1), nn.GroupNorm(8, 16), nn.ReLU(), Residual(16, 16, 1),
        Residual(16, 32, 2), Residual(32, 64, 2), nn.AdaptiveAvgPool2d(1), nn.Flatten(),
        nn.Linear(64, 10))


TEXTS = {"transformer-tiny": (4, 128, 4, 256, PLACES, False),
         "gpt-small": (6, 256, 8, 50257, 512, True)}
PICTURES = {"mlp": mlp, "cnn-small": cnn_small, "resnet-8": resnet_8}


def prepared(name, batch, setting):
    """The model, its inputs and their labels."""
    if name in TEXTS:
        tokens = TEXTS[name][3]
        return (Transformer(*TEXTS[name], setting.fused_attention),
                torch.randint(tokens, (batch, PLACES)), torch.randint(tokens, (batch * PLACES,)))
    kind, _, colour = name.partition(":")
    side, channels = (32, 3) if colour else (28, 1)
    layout = torch.channels_last if setting.channels_last else torch.contiguous_format
    return (PICTURES[kind](side, channels).to(memory_format=layout),
            torch.rand(batch, channels, side, side).to(memory_format=layout),
            torch.randint(10, (batch,)))


def stepper(model, inputs, labels, setting):
    """A function that takes one step. The loss is compiled together with the model."""
    optimizer = torch.optim.SGD(model.parameters(), lr=0.01, fused=setting.fused_optimizer)

    def loss():
        return functional.cross_entropy(model(inputs), labels)

    if setting.bfloat16:
        loss = torch.autocast("cpu", torch.bfloat16)(loss)
    if setting.compiled:
        torch.compiler.reset()  # after a few models it would silently stop compiling this function
        loss = torch.compile(loss, dynamic=False)

    def one_step():
        optimizer.zero_grad(set_to_none=True)
        loss().backward()
        optimizer.step()

    one_step()  # allocates and compiles
    return one_step


def milliseconds(function, steps, agreed=bool, duration_ms=500):
    """The median of so many calls, or of as many as `duration_ms` has room for."""
    times = []
    while agreed(len(times) < steps and sum(times) < duration_ms):
        start = time.perf_counter()
        function()
        times.append(1000 * (time.perf_counter() - start))
    return statistics.median(times)


@functools.lru_cache(maxsize=2)
def cached_stepper(name, batch, setting):
    return stepper(*prepared(name, batch, setting), setting)


def step(name, batch, steps, setting, duration_ms=500):
    torch.set_num_threads(setting.threads)
    return milliseconds(cached_stepper(name, batch, setting), steps, duration_ms=duration_ms)


def megabytes(name, batch, steps, setting):
    """The most that was resident beside what the process began with; code is not counted."""
    def status(key):
        with open("/proc/self/status", encoding="utf-8") as lines:
            return next(int(line.split()[1]) for line in lines if line.startswith(key))

    # The first optimizer imports about 90 MB of Python modules.
    stepper(nn.Linear(1, 2), torch.ones(1, 1), torch.tensor([0]), setting)
    before = status("RssAnon")
    step(name, batch, steps, setting)
    return (status("VmHWM") - status("RssFile") - before) * 1024 / 1e6


def ddp_step(name, batch, steps, setting, rank, meeting):
    """One of two processes, with one thread and half of the batch."""
    def agreed(more):
        said = torch.tensor(int(more))
        distributed.broadcast(said, 0)
        return bool(said)

    os.environ["GLOO_SOCKET_IFNAME"] = "lo"
    torch.set_num_threads(1)
    distributed.init_process_group("gloo", f"file://{meeting}", rank=rank, world_size=2)
    model, inputs, labels = prepared(name, batch // 2, setting)
    shared = nn.parallel.DistributedDataParallel(model)
    return milliseconds(stepper(shared, inputs, labels, setting), steps, agreed)


def in_processes(function, calls):
    with multiprocessing.get_context("spawn").Pool(len(calls)) as pool:
        return max(pool.starmap(function, calls))


@functools.cache
def bfloat16_is_emulated():
    """Whether its products take more than twice as long; a step could then take minutes."""
    single = torch.rand(256, 256)
    half = single.bfloat16()
    return milliseconds(lambda: half @ half, 5) > 2 * milliseconds(lambda: single @ single, 5)


@functools.cache
def fastest(name, batch, steps):
    changes = [{"fused_attention" if name in TEXTS else "channels_last": True},
               {"fused_optimizer": True}, {"threads": 1}]
    if not bfloat16_is_emulated():
        changes.append({"bfloat16": True})
    changes.append({"compiled": True})
    best = Setting()
    for change in changes:
        other = best._replace(**change)
        times = {best: [], other: []}
        for _ in range(3):  # in turns, because the speed of a machine drifts
            for setting, own in times.items():
                own.append(step(name, batch, steps, setting, duration_ms=120))
            if times[best][0] > 1000:  # steps this long vary little
                break
        best = min((min(own), setting) for setting, own in times.items())[1]
    return best


def measure(name, batch, steps, what="step"):
    setting = fastest(name, batch, steps)
    # In a new process, the compiler would count as memory of the step.
    eager = setting._replace(compiled=False)
    if what == "ddp":
        how = "DDP, two processes of one thread"
        with tempfile.TemporaryDirectory() as folder:
            value = in_processes(ddp_step, [(name, batch, steps, eager, rank, f"{folder}/meet")
                                            for rank in range(2)])
    elif what == "memory":
        how = eager
        value = in_processes(megabytes, [(name, batch, steps, eager)])
    else:
        how = setting
        value = step(name, batch, steps, setting)
    print(json.dumps({"model": name, "batch": batch, "value": round(value, 3),
                      "library": f"PyTorch {torch.__version__}, {how}"}), flush=True)


def main():
    names = ["mlp", "cnn-small", "cnn-small:colour", "resnet-8", "transformer-tiny", "gpt-small"]
    arguments = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    arguments.add_argument("models", nargs="*", default=names, metavar="MODEL")
    arguments.add_argument("--batch", type=int, default=32)
    arguments.add_argument("--steps", type=int, default=1000)
    arguments.add_argument("--serve", action="store_true",
                           help="read lines 'MODEL BATCH step|ddp|memory' from standard input")
    options = arguments.parse_args()
    if options.serve:
        for line in sys.stdin:
            name, batch, what = line.split()
            measure(name, int(batch), options.steps, what)
        return
    for name in options.models:
        measure(name, options.batch, options.steps)


if __name__ == "__main__":
    main()
