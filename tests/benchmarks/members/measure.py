#!/usr/bin/env python3
"""PyTorch members: measure.py MNIST_FOLDER [privacy|compression|memory]…

Needs the package starling, and those of tests/python/requirements/pytorch.txt.
"""
import pathlib
import subprocess
import sys
import tempfile
import time
import warnings

import starling
import torch
from starling.pytorch import Member
from torch import nn
from torch.utils.data import DataLoader, RandomSampler, Subset, TensorDataset

EPOCHS, BATCH, RATE = 2, 250, 0.5


def mnist():
    return [TensorDataset((torch.from_numpy(one.inputs).reshape(-1, 1, 28, 28) - 0.1307) / 0.3081,
                          torch.from_numpy(one.targets))
            for one in starling.load_data("idx", path=sys.argv[1])]


def network(seed):
    torch.manual_seed(seed)
    return nn.Sequential(nn.Conv2d(1, 16, 8, 2, 3), nn.Tanh(), nn.MaxPool2d(2, 1),
                         nn.Conv2d(16, 32, 4, 2), nn.Tanh(), nn.MaxPool2d(2, 1), nn.Flatten(),
                         nn.Linear(512, 32), nn.Tanh(), nn.Linear(32, 10))


def accuracy(state, test):
    net = network(0).requires_grad_(False)
    net.load_state_dict(state)
    return sum((net(x).argmax(1) == y).sum().item() for x, y in DataLoader(test, 500)) / 100


def privacy():
    import opacus
    train, test = mnist()

    def with_opacus(net, optimizer, loader):
        wrapped, optimizer, loader = opacus.PrivacyEngine().make_private_with_epsilon(
            module=net, optimizer=optimizer, data_loader=loader, target_epsilon=3,
            target_delta=1e-5, epochs=EPOCHS, max_grad_norm=1)
        began = time.perf_counter()
        for _ in range(EPOCHS):
            for x, y in loader:
                optimizer.zero_grad()
                nn.functional.cross_entropy(wrapped(x), y).backward()
                optimizer.step()
        return time.perf_counter() - began, net.state_dict(), optimizer.noise_multiplier

    def with_starling(*parts):
        began = time.perf_counter()
        with tempfile.TemporaryDirectory() as folder:
            result = starling.Swarm(nodes=1, strategy={"local_epochs": 1}, privacy={
                "epsilon": 3, "delta": 1e-5, "clip": 1, "sample_rate": BATCH / len(train),
                "ledger": f"{folder}/ledger"}).train(Member(*parts), rounds=EPOCHS)
        return (time.perf_counter() - began, result.state_dict(),
                result.figures["privacy"]["noise_multiplier"])

    for seed in range(3):
        for way in with_opacus, with_starling:
            net = network(seed)
            seconds, state, noise = way(net, torch.optim.SGD(net.parameters(), lr=RATE),
                                        DataLoader(train, BATCH))
            print(f"{way.__name__}: {seconds:.1f} s, {accuracy(state, test)} %, noise {noise:.3f}")


def compression():
    train, test = mnist()

    def member(node):
        net, own = network(0), Subset(train, range(node, len(train), 8))
        return Member(net, torch.optim.SGD(net.parameters(), lr=0.1),
                      DataLoader(own, 32, sampler=RandomSampler(own, num_samples=640)))

    for chain in "none", "top_k:0.05+int4":
        result = starling.Swarm(nodes=8, topology={"kind": "star"},
                                exchange={"compression": chain}).train(member, rounds=30)
        print(f"{chain}: {result.figures['bytes_sent']:,} bytes, "
              f"{accuracy(result.state_dict(), test)} %")


def lora(nodes):
    import peft
    import transformers
    transformers.logging.disable_progress_bar()

    def member(node):
        net = peft.get_peft_model(
            transformers.AutoModelForCausalLM.from_pretrained(
                "HuggingFaceTB/SmolLM2-135M-Instruct", dtype=torch.float32),
            peft.LoraConfig(task_type="CAUSAL_LM", r=4))
        tokens = torch.randint(1000, (2, 32))
        return Member(net, torch.optim.AdamW(net.parameters()),
                      [{"input_ids": tokens, "labels": tokens}])

    with tempfile.TemporaryDirectory() as folder:
        starling.Swarm(nodes=nodes, topology={"kind": "star"}).train(
            member, rounds=2, threads=1, report=folder, adapters_only=True)
        size = sum(one.stat().st_size for one in pathlib.Path(folder).iterdir())
    peak = pathlib.Path("/proc/self/status").read_text().partition("VmHWM:")[2].split()[0]
    print(f"{nodes} members: peak {int(peak) >> 10:,} MiB, report {size:,} bytes")


def memory():
    for nodes in "1", "8":
        subprocess.run([sys.executable, __file__, "--lora", nodes], check=True)


if __name__ == "__main__":
    warnings.simplefilter("ignore")
    sys.stdout.reconfigure(line_buffering=True)
    if sys.argv[1] == "--lora":
        lora(int(sys.argv[2]))
    else:
        for case in sys.argv[2:] or ["privacy", "compression", "memory"]:
            globals()[case]()
