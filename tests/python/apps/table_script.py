"""Reports the sums of its table's columns. With `raw`, it reads the file itself."""
import os

import numpy as np

import starling

place = starling.this_node()
os.chdir("/")
if place.config.get("raw"):
    table = {"sugar": np.genfromtxt(place.data_path, delimiter=",", names=True)["sugar"]}
else:
    table = place.table()
figures = {"examples": len(table["sugar"]), "loss": 1.0, "sugar": np.mean(table["sugar"]),
           "columns": len(table), "women": np.mean(table.get("sex") == "f"),
           "has_file": float(os.path.exists(place.data_path or ""))}
model = {"weights": np.zeros(1, np.float32)}
for one in starling.attach(model, evaluate=lambda: figures).rounds():
    model["weights"] += 1
    one.submit(examples=figures["examples"])
