"""The task of all workloads that bring their own code: a plane through a site's table."""
import os
import pathlib
import time

import numpy as np

COLUMNS, TEST_ROWS, RATE = 4, 20, 0.05
WORK_SECONDS = 0.03


def table_of(node):
    return sorted(pathlib.Path(os.environ["SITE_TABLES"]).iterdir())[node]


def read(path):
    """The inputs and targets of the training rows, and those of the test rows."""
    rows = np.loadtxt(path, delimiter=",", skiprows=1, dtype=np.float32)
    return [(part[:, :COLUMNS], part[:, COLUMNS:]) for part in np.split(rows, [-TEST_ROWS])]


def errors(model, rows):
    return rows[0] @ model["weight"].reshape(COLUMNS, 1) + model["bias"] - rows[1]


def loss(model, rows):
    return float(np.mean(errors(model, rows) ** 2))


def zeros():
    return {"weight": np.zeros(COLUMNS, np.float32), "bias": np.zeros(1, np.float32)}


def work():
    """A federation's plan cannot set `faults.work`, so the code takes its time itself."""
    time.sleep(WORK_SECONDS)


def trained(model, rows):
    work()
    error = errors(model, rows)
    return {"weight": model["weight"] - RATE * (error * rows[0]).mean(axis=0),
            "bias": model["bias"] - RATE * error.mean(axis=0)}
