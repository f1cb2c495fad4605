#!/usr/bin/env python3
"""Prints episodes of Gymnasium's CartPole-v1, as cart_pole.txt holds them."""
import gymnasium

environment = gymnasium.make("CartPole-v1")
environment.action_space.seed(0)
POLICIES = [lambda seen: environment.action_space.sample()] * 4 + [
    lambda seen: int(seen[2] + 0.3 * seen[3] > 0.08),  # leaves the track
    lambda seen: int(seen @ [0.1, 0.3, 3, 1] > 0)]  # balances until the step limit

for seed, policy in enumerate(POLICIES):
    seen, _ = environment.reset(seed=seed)
    print(*environment.unwrapped.state.tolist())
    terminated = truncated = False
    while not (terminated or truncated):
        action = policy(seen)
        seen, reward, terminated, truncated, _ = environment.step(action)
        print(action, *seen, reward, int(terminated), int(truncated))
