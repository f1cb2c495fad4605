#!/usr/bin/env python3
"""Python code at the sites, and the Python API. Usage: python_test.py STARLING"""
import pathlib

import consortium
from consortium import PYTHON, THREE, until

SCRIPT = """
import starling
from starling.federation import Federation, RunEnded
lab = Federation("lab")
assert [site["name"] for site in lab.sites()] == ["north", "south", "west"]
runs = lab.sweep("swarm.yaml", {"rounds.max": [2, 3]}, settings={"model.layers": ["auto", "auto"]})
assert [lab.wait(run).figures["rounds"] for run in runs] == [2, 3]
assert lab.compare(runs)[runs[0]] == lab.fetch(runs[0], "out").figures
starling.load("out")
assert starling.federation.verify("out")["run_id"] == runs[0]
assert lab.differences(runs) == {"rounds.max": ["2", "3"]} and lab.projects() == []
longer = lab.extend(runs[0], 4, tags="longer", where="age > 45")
assert lab.wait(longer).details["started_from"] == runs[0]
assert lab.wait(lab.repeat(runs[0])).figures == lab.fetch(runs[0]).figures
assert lab.tag(longer, ["größer & best"], "longer") == ["größer & best"]
assert [run["id"] for run in lab.runs(tags="größer & best", state="finished")] == [longer]
assert lab.wait(lab.submit(longer)).evaluation["pooled"][0]["calibration"]
lab.delete(longer)
assert lab.runs(search="größer") == []
run = lab.submit("swarm.yaml", settings={"rounds.max": 10**6})
lab.stop(run)
try:
    lab.wait(run)
except RunEnded as error:
    print(error)
"""
UNEVEN = """
import pathlib, warnings
import numpy as np
class Client:
    def __init__(self, site):
        self.rows, self.right = {"north": (990, 0.9), "south": (10, 0.1), "west": (3, 1.0)}[site]
        print('{"event": "warning", "cause": "budget_spent"}')
        if site == "south":
            warnings.warn("Jane Doe")
    def get_parameters(self, config): return [np.zeros(2, np.float32)]
    def fit(self, parameters, config): return [parameters[0] + 1000], self.rows, {}
    def evaluate(self, parameters, config):
        return 1.0, self.rows, {"accuracy": self.right, "dice": self.right / 2}
def make_client(path, config): return Client(pathlib.Path(path).stem)
"""


class Python(consortium.Consortium):
    def test_a_researcher_works_from_python(self):
        self.found()
        self.assertIn("stopped: by lab", self.run_program(PYTHON, "-c", SCRIPT))

    def test_the_guide_s_python_block_runs(self):
        self.found()
        snippets = pathlib.Path(__file__).resolve().parents[2] / "python/snippets.py"
        self.assertIn("rounds", self.run_program(PYTHON, snippets, "docs/guides/federation.md"))

    def test_code_runs_only_with_an_approved_hash(self):
        self.found()
        self.configure("north", isolation="off")
        run = self.submit("--code=client", file="code.yaml")
        until(lambda: "NOT SANDBOXED" in self.call("site", "pending", "north"))
        self.approve(run, *THREE)
        first = self.verified(run)["figures"]["unweighted_loss"]
        again = self.submit("--code=client", "--config=rate=0.001", file="code.yaml")
        self.assertLess(first, self.verified(again)["figures"]["unweighted_loss"])
        with open(self.folder / "client/client.py", "a") as code:
            code.write("raise ValueError('Jane Doe')\n")
        changed = self.submit("--code=client", file="code.yaml")
        self.approve(changed, *THREE)
        self.assertNotIn("Jane", str(self.ends(changed, "failed", "raised an exception")))

    def run_code(self, code, *flags):
        (self.folder / "own").mkdir(exist_ok=True)
        (self.folder / "own/client.py").write_text(code)
        run = self.submit("--code=own", *flags, file="code.yaml")
        self.approve(run, *THREE)
        return run

    def test_a_client_s_metrics_and_warnings_leave_and_a_print_is_no_event(self):
        self.found()
        found = self.verified(self.run_code(UNEVEN, "--set=strategy.learning_rate=0.5",
                                            "--set=secure_aggregation.enabled=true",
                                            "--set=topology.kind=star"))
        self.assertAlmostEqual(found["figures"]["accuracy"], 0.892)
        self.assertAlmostEqual(found["figures"]["dice"], 0.446)
        for note in ("west: its figures are withheld", "south: the code has issued a warning",
                     "north: a setting has no effect (strategy.learning_rate)"):
            self.assertIn(note, str(found["notes"]))
        self.assertNotRegex(str(found["notes"]), "Jane|budget")

    def test_code_is_approved_for_one_researcher_and_can_be_revoked(self):
        self.found(researchers=["lab", "student"])
        self.join("student", "researcher")
        self.ends(self.run_code(UNEVEN))
        other = self.call("federation", "submit", "code.yaml", "--code=own", "--as=student").strip()
        until(lambda: other in self.call("site", "pending", "north"))
        code = self.call("site", "approvals", "north").splitlines()[-1].split()[0]
        self.call("site", "revoke", "north", code)
        again = self.submit("--code=own", file="code.yaml")
        until(lambda: self.state(again)["reason"] == "north: awaits approval")

    def test_a_flower_app_runs_as_written_and_in_a_swarm(self):
        self.found()
        run = self.submit("--data=patients", file="app")
        self.approve(run, *THREE)
        self.verified(run)
        self.assertTrue((self.folder / run / "weights.txt").exists())
        self.verified(self.submit("--code=app", file="code.yaml"))


if __name__ == "__main__":
    consortium.main()
