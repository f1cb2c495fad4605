#!/usr/bin/env python3
"""PyTorch and JAX beside `starling bench devices`, on the same GPU.

Usage: starling bench devices --json > ours.jsonl; compare.py ours.jsonl
For each timed case in that file, it measures the peers at the same precision in a new process, and
prints a line of JSON: milliseconds of ours and of each mode, and how many times as fast ours is.
A peer's round is its five steps on fixed examples, without the mean. Needs PyTorch 2.4 or later.
"""
import argparse
import concurrent.futures
import copy
import functools
import json
import multiprocessing
import os
import pathlib
import statistics
import sys
import time

import torch
from torch.nn import functional

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "models"))
import pytorch as networks  # noqa: E402

STEPS, BATCH, RATE, STREAMS = 5, 32, 0.01, 10
networks.TEXTS["gpt-medium"] = (12, 768, 12, 50257, 1024, True)


def milliseconds(call, wait):
    """The median of five repetitions of about 40 ms."""
    def timed(calls):
        wait()
        start = time.perf_counter()
        for _ in range(calls):
            call()
        wait()
        return 1000 * (time.perf_counter() - start) / calls

    call()
    calls = max(1, int(40 / timed(1)))
    return statistics.median(timed(calls) for _ in range(5))


def as_graph(call):
    with torch.cuda.stream(torch.cuda.Stream()):
        for _ in range(3):
            call()
    torch.cuda.synchronize()
    graph = torch.cuda.CUDAGraph()
    with torch.cuda.graph(graph):
        call()
    return lambda _owner_of_the_tensors=call: graph.replay()


class Peers:
    """Each mode returns the milliseconds of one step of all nodes."""

    def __init__(self, case, device):
        self.name, nodes, self.precision = case.split(":")
        self.nodes, self.device = int(nodes), device
        self.wait = torch.get_device_module(device).synchronize
        torch.backends.cudnn.benchmark = True
        torch.backends.cudnn.allow_tf32 = self.precision != "float32"
        torch.backends.cuda.matmul.allow_tf32 = self.precision != "float32"

    def prepared(self, **setting):
        parts = networks.prepared(self.name, BATCH, networks.Setting(**setting))
        return [part.to(self.device) for part in parts]

    def steps_of_nodes(self, count, compiled):
        model, inputs, labels = self.prepared(channels_last=True, fused_attention=True)

        def loss(own):
            with torch.autocast(self.device, torch.bfloat16, self.precision == "bfloat16", False):
                return functional.cross_entropy(own(inputs), labels)

        chosen = torch.compile(loss, dynamic=False) if compiled else loss

        def step(own, optimizer):
            optimizer.zero_grad()
            chosen(own).backward()
            optimizer.step()

        copies = [copy.deepcopy(model) for _ in range(count)]
        return [functools.partial(step, own, torch.optim.SGD(own.parameters(), RATE, fused=True))
                for own in copies]

    def in_turn(self):
        return self.nodes * milliseconds(self.steps_of_nodes(1, False)[0], self.wait)

    def on_streams(self, compiled):
        steps = self.steps_of_nodes(min(self.nodes, STREAMS), compiled)
        lanes = [(torch.cuda.Stream(), as_graph(step)) for step in steps]

        def side_by_side():
            for stream, replay in lanes:
                with torch.cuda.stream(stream):
                    replay()

        return self.nodes / len(lanes) * milliseconds(side_by_side, self.wait)

    def mapped(self, compiled):
        model, *examples = self.prepared()
        weights = {name: torch.stack([one.detach()] * self.nodes)
                   for name, one in model.named_parameters()}
        stacked = [torch.stack([part] * self.nodes) for part in examples]
        kind = torch.bfloat16 if self.precision == "bfloat16" else torch.float32

        def loss(own, inputs, labels):
            own = {name: one.to(kind) for name, one in own.items()}
            inputs = inputs.to(kind) if inputs.is_floating_point() else inputs
            outputs = torch.func.functional_call(model, own, (inputs,))
            return functional.cross_entropy(outputs.float(), labels)

        def step():
            for name, slope in torch.vmap(torch.func.grad(loss))(weights, *stacked).items():
                weights[name].sub_(slope, alpha=RATE)

        chosen = torch.compile(step, dynamic=False) if compiled else step
        return milliseconds(as_graph(chosen) if self.device == "cuda" else chosen, self.wait)

    def perceptron_in_jax(self):
        os.environ["XLA_PYTHON_CLIENT_PREALLOCATE"] = "false"
        import jax  # pylint: disable=import-outside-toplevel,import-error
        jax.config.update("jax_default_matmul_precision",
                          "highest" if self.precision == "float32" else "tensorfloat32")
        key = jax.random.key(0)
        state = [[0.02 * jax.random.normal(key, (self.nodes, *shape))
                  for shape in ((784, 128), (128,), (128, 10), (10,))]]
        examples = (jax.random.uniform(key, (self.nodes, BATCH, 784)),
                    jax.random.randint(key, (self.nodes, BATCH), 0, 10))

        def loss(own, inputs, labels):
            outputs = jax.nn.relu(inputs @ own[0] + own[1]) @ own[2] + own[3]
            return -jax.nn.log_softmax(outputs)[jax.numpy.arange(BATCH), labels].mean()

        def stepped(own, *batch):
            return [one - RATE * slope for one, slope in zip(own, jax.grad(loss)(own, *batch))]

        everyone = jax.jit(jax.vmap(stepped), donate_argnums=0)
        return milliseconds(lambda: state.append(everyone(state.pop(), *examples)),
                            lambda: jax.block_until_ready(state))

    def modes(self):
        found = {"in turn": self.in_turn}
        for compiled, suffix in ((False, ""), (True, ", compiled")):
            if self.device == "cuda":
                found["graphs on streams" + suffix] = functools.partial(self.on_streams, compiled)
            if self.nodes > 1 and not (compiled and self.device == "cpu"):
                found["vmap" + suffix] = functools.partial(self.mapped, compiled)
        if self.name == "mlp":
            found["JAX"] = self.perceptron_in_jax
        return found


def rounds(case, device):
    times = {}
    for name, mode in Peers(case, device).modes().items():
        try:
            times[name] = STEPS * mode()
        except (RuntimeError, ImportError) as error:
            print(f"{case}, {name}: {error!s:.200}", file=sys.stderr)
    return times


def rule(case, name, device):
    count, columns = map(int, case.split(":")[1:])
    rows, dropped = torch.randn(count, columns, device=device), count // 5
    call = {"mean": lambda: rows.mean(0), "median": lambda: rows.median(0),
            "trimmed_mean": lambda: rows.sort(0).values[dropped:count - dropped].mean(0)}[name]
    return {"PyTorch": milliseconds(call, torch.get_device_module(device).synchronize)}


def main():
    arguments = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    arguments.add_argument("ours", type=argparse.FileType(encoding="utf-8"))
    arguments.add_argument("--device", choices=["cuda", "cpu"], default="cuda")
    options = arguments.parse_args()
    spawn = multiprocessing.get_context("spawn")
    with concurrent.futures.ProcessPoolExecutor(1, spawn, max_tasks_per_child=1) as pool:
        for row in map(json.loads, options.ours):
            case, name = row["case"]["case"], row["case"].get("rule")
            if case.startswith("rules:"):
                theirs = pool.submit(rule, case, name, options.device).result()
            elif name == "mean":
                theirs = pool.submit(rounds, case, options.device).result()
            else:
                continue
            ratios = {mode: round(value / row["value"], 2) for mode, value in theirs.items()}
            print(json.dumps({"case": case, "rule": name, "ours": round(row["value"], 4),
                              "theirs": {mode: round(value, 4) for mode, value in theirs.items()},
                              "times as fast": ratios}), flush=True)


if __name__ == "__main__":
    main()
