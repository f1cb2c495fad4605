#!/usr/bin/env python3
"""Trains swarm.yaml at several privacy budgets, and plots accuracy against epsilon.

Usage: accuracy.py STARLING [PLOT.svg]
"""
import json
import math
import pathlib
import subprocess
import sys

BUDGETS = (0.1, 0.3, 1.0, 3.0, 10.0)


def train(starling: str, budget: float) -> tuple[float, float]:
    """Returns the epsilon that a run has spent, and its accuracy."""
    swarm = pathlib.Path(__file__).with_name("swarm.yaml")
    done = subprocess.run([starling, "run", str(swarm), "--quiet", "--json", "-", "--no-report",
                           "--set", f"privacy.epsilon={budget}", "--set", "evaluation.every=0"],
                          stdout=subprocess.PIPE, text=True, check=True)
    result = json.loads(done.stdout)
    return result["privacy"]["epsilon"], result["accuracy"]


def plot(points: list[tuple[float, float]]) -> str:
    """Returns an SVG picture with epsilon on a logarithmic axis."""
    def x(epsilon: float) -> float:
        return 70 + 380 * math.log(epsilon / BUDGETS[0]) / math.log(BUDGETS[-1] / BUDGETS[0])

    def y(accuracy: float) -> float:
        return 250 - 220 * accuracy

    parts = [f'<path d="M60 {y(tick / 4)}H460" stroke="#ddd"/>'
             f'<text x="35" y="{y(tick / 4) + 4}">{25 * tick} %</text>' for tick in range(5)]
    parts += [f'<text x="{x(budget):.0f}" y="270">{budget:g}</text>' for budget in BUDGETS]
    parts += [f'<circle cx="{x(e):.0f}" cy="{y(a):.0f}" r="4" fill="#26a"/>' for e, a in points]
    line = " ".join(f"{x(e):.0f},{y(a):.0f}" for e, a in points)
    return ('<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 480 300" font-size="12" '
            'font-family="sans-serif" text-anchor="middle">'
            '<rect width="480" height="300" fill="white"/><text x="260" y="18">Test accuracy</text>'
            f'<text x="260" y="292">epsilon</text>{"".join(parts)}'
            f'<polyline points="{line}" fill="none" stroke="#26a"/></svg>\n')


def main() -> None:
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    points = [train(sys.argv[1], budget) for budget in BUDGETS]
    for epsilon, accuracy in points:
        print(f"epsilon {epsilon:6.3f}   accuracy {100 * accuracy:.1f} %")
    if len(sys.argv) == 3:
        pathlib.Path(sys.argv[2]).write_text(plot(points), encoding="utf-8")
    if any(epsilon > budget for (epsilon, _), budget in zip(points, BUDGETS)):
        sys.exit("a run exceeded its budget")
    if points[-1][1] < max(0.7, points[0][1] + 0.2):
        sys.exit("the largest budget did not give a clearly better model than the smallest")


if __name__ == "__main__":
    main()
