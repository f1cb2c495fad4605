#!/usr/bin/env python3
"""Runs Stable-Baselines3's PPO on CartPole for `starling bench reinforcement --beside`.

Each input line is ["speed", STEPS] or ["solve", STEPS_MAX]. Each is answered with the next seed.
"""
import collections
import json
import statistics
import sys
import time

import stable_baselines3
import torch


def speed(model, steps):
    begun = time.perf_counter()
    model.learn(steps)
    return steps / (time.perf_counter() - begun)


def solve(model, steps_max):
    while model.num_timesteps < steps_max:
        model.learn(model.n_steps, reset_num_timesteps=False)
        if statistics.mean([episode["r"] for episode in model.ep_info_buffer][-20:]) >= 475:
            break
    return model.num_timesteps


def main():
    torch.set_num_threads(1)
    library = f"Stable-Baselines3 {stable_baselines3.__version__}, PyTorch {torch.__version__}"
    seeds = collections.Counter()
    for line in sys.stdin:
        what, steps = json.loads(line)
        seeds[what] += 1
        model = stable_baselines3.PPO("MlpPolicy", "CartPole-v1", seed=seeds[what], device="cpu")
        value = {"speed": speed, "solve": solve}[what](model, int(steps))
        print(json.dumps({"value": value, "library": library}), flush=True)


if __name__ == "__main__":
    main()
