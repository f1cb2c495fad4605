"""Least squares in NumPy. `fault` names a way to fail in round 2, and `once` one that passes."""
import os
import pathlib
import subprocess
import sys
import time

import numpy as np
import starling

model = {"weights": np.zeros(3), "bias": np.zeros(1, np.float32)}
place = starling.this_node()
fault = place.config.get("fault")
source = place.data_path and pathlib.Path(place.data_path).read_text()
rows = int(source or 60)
draw = np.random.default_rng(rows)
x = draw.normal(size=(rows, 3))[place.index::place.count]
y = x @ [1, -2, 3] + 0.5


class Momentum:
    velocity = np.zeros(3)

    def state_dict(self):
        return {"velocity": self.velocity}

    def load_state_dict(self, state):
        self.velocity = state["velocity"]


def errors():
    return x @ model["weights"] + model["bias"] - y


def fail_once(where):
    """At node 1, the first time that it gets to `at`."""
    mark = pathlib.Path("failed")
    if place.number != 1 or place.config.get("at") != where or mark.exists():
        return
    mark.touch()
    if place.config["once"] == "edit":
        pathlib.Path(__file__).write_text("print('another script')")
    {"exit": lambda: os._exit(3), "kill": lambda: os.kill(os.getpid(), 9),
     "term": lambda: os.kill(os.getpid(), 15)}.get(place.config["once"], lambda: 1 / 0)()


def evaluate():
    fail_once("evaluate")
    peak = 1 - abs(model["weights"][2] - 1.5)
    return {"examples": len(y), "loss": np.mean(errors() ** 2), "peak": peak, "rows": rows,
            "signs": np.array([[(y > 0).sum(), (y <= 0).sum()]]), "rare": np.array([1, len(y)])}


def stall():
    subprocess.Popen([sys.executable, "-c", "import time; time.sleep(600)", os.getcwd()])
    pathlib.Path(f"stalled-{place.number}").touch()
    time.sleep(600)


if fault == "import":
    import a_module_that_nobody_has  # noqa: F401
if fault == "no_attach":
    sys.exit()
np.random.seed(place.number)
momentum = Momentum()
node = starling.attach(model, momentum, evaluate=evaluate)
for round in node.rounds(alone=2):
    print("anything may be printed", {"do": "learn"})
    if round.number == 2 and node.number == 1:
        {"raise": lambda: 1 / 0, "exit": sys.exit, "hang": stall,
         "crash": lambda: os.kill(os.getpid(), 9)}.get(fault, lambda: None)()
        if fault == "break":
            break
        if fault == "no_submit":
            continue
    if fault == "rebind":
        model = {name: one.copy() for name, one in model.items()}
    momentum.velocity = 0.3 * momentum.velocity + x.T @ errors() / len(y)
    model["weights"] -= 0.2 * momentum.velocity + 1e-3 * np.random.normal(size=3) * bool(
        node.config.get("noisy"))
    fail_once(round.number)
    model["bias"] -= 0.2 * errors().mean()
    round.submit(examples=len(y), loss=np.mean(errors() ** 2))
np.savez(f"final-{node.number}.npz", **model, config=repr(node.config),
         place=[node.index, node.count, node.nodes])
if fault == "tail":
    raise OSError("the disk is elsewhere")
