#!/usr/bin/env python3
"""Draws the tables of three hospitals that do not exist: alike illnesses, other patients. One
measures blood sugar in mg/dl, the others in mmol/l; one has few patients.

Usage: make_tables.py FOLDER
"""
import csv
import math
import pathlib
import random
import sys

# Name, rows, mean age, share of smokers, the unit of blood sugar in mmol/l.
HOSPITALS = (("north", 240, 62, 0.2, 1.0), ("south", 200, 48, 0.45, 1 / 18.016),
             ("west", 80, 35, 0.3, 1.0))
COLUMNS = ["age", "sex", "smoker", "pressure", "sugar", "cholesterol", "weight", "pulse", "sleep",
           "activity", "heart"]


def patient(draw: random.Random, age_mean: float, smokers: float, unit: float) -> list[str]:
    age = min(max(draw.gauss(age_mean, 14), 18), 95)
    male = draw.random() < 0.5
    smokes = draw.random() < smokers
    pressure = draw.gauss(105 + 0.45 * age + 8 * smokes, 12)
    sugar = draw.gauss(4.2 + 0.02 * age, 0.9)
    cholesterol = draw.gauss(4.6 + 0.01 * age, 0.9)
    weight = draw.gauss(80 if male else 66, 11)
    pulse = draw.gauss(70, 9)
    sleep = draw.gauss(7.2, 1.1)
    activity = max(draw.gauss(5 - 0.03 * age, 1.4), 0)
    risk = (0.05 * (age - 50) + 0.05 * (pressure - 130) + 0.8 * (sugar - 5.2) + 1.2 * smokes +
            0.7 * (cholesterol - 5.1) + 0.03 * (weight - 73) - 0.4 * (activity - 3.5) + 0.5 * male)
    ill = draw.random() < 1 / (1 + math.exp(-2.5 * (risk - 0.5)))
    return [f"{age:.0f}", "m" if male else "f", "yes" if smokes else "no", f"{pressure:.0f}",
            f"{sugar / unit:.1f}", f"{cholesterol:.1f}", f"{weight:.0f}", f"{pulse:.0f}",
            f"{sleep:.1f}", f"{activity:.1f}", "ill" if ill else "well"]


def main() -> None:
    folder = pathlib.Path(sys.argv[1])
    draw = random.Random(7)
    for name, rows, age, smokers, unit in HOSPITALS:
        with open(folder / f"{name}.csv", "w", encoding="utf-8", newline="") as file:
            table = csv.writer(file, lineterminator="\n")
            table.writerow(COLUMNS)
            table.writerows(patient(draw, age, smokers, unit) for _ in range(rows))


if __name__ == "__main__":
    main()
