"""Steps per node until Q-learning on Taxi reaches the final return of one node.

Usage: taxi.py, with the packages starling and gymnasium.
"""
import math
import statistics

import starling

ROUNDS, STEPS = 600, 256


def returns(nodes, seed):
    swarm = starling.Swarm(nodes=nodes, seed=seed, topology={"kind": "mesh"},
                           strategy={"kind": "q_learning"}, evaluation={"every": 10})
    history = swarm.learn("Taxi-v4", rounds=ROUNDS, virtual_time=True).history
    return {one["round"] * STEPS: one["return"] for one in history if "return" in one}


def main():
    rows = []
    for seed in range(1, 6):
        curves = returns(1, seed), returns(4, seed)
        final = curves[0][ROUNDS * STEPS]
        one, four = (min((steps for steps, value in curve.items() if value >= final),
                         default=math.inf) for curve in curves)
        rows.append((one, four, four / one))
        print(f"seed {seed}: return {final:.2f} after {one} steps alone, {four} with four nodes")
    print("medians: {} alone, {} with four, ratio {:.2f}".format(
        *map(statistics.median, zip(*rows))))


if __name__ == "__main__":
    main()
