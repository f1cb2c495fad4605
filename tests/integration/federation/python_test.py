#!/usr/bin/python3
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
run = lab.submit("swarm.yaml", settings={"rounds.max": 10**6})
lab.stop(run)
try:
    lab.wait(run)
except RunEnded as error:
    print(error)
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

    def test_a_flower_app_runs_as_written_and_in_a_swarm(self):
        self.found()
        run = self.submit("--data=patients", file="app")
        self.approve(run, *THREE)
        self.verified(run)
        self.assertTrue((self.folder / run / "weights.txt").exists())
        self.verified(self.submit("--code=app", file="code.yaml"))


if __name__ == "__main__":
    consortium.main()
