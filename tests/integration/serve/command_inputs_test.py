#!/usr/bin/env python3
"""A submitted command gets every file that it reads, and so gives the result of a local one.

Usage: command_inputs_test.py STARLING [UNITTEST OPTION]…
"""
import csv
import json
import shutil

import standing
from standing import ROOT

SHORT = ("--set", "rounds.max=3", "--virtual-time")


class CommandInputs(standing.Standing):
    def setUp(self):
        super().setUp()
        for example in "hospitals", "process":
            shutil.copytree(ROOT / "examples" / example, self.folder / example)
        self.serve()
        self.worker("--trainings")

    def submit(self, *words):
        shutil.rmtree(self.folder / "remote", ignore_errors=True)
        return self.job("submit", "--wait", "--report=remote", "--", *words)

    def assert_same_model(self, *words):
        self.call("starling", "run", *words, *SHORT, "--report=local")
        self.submit("run", *words, *SHORT)
        local, remote = (json.loads((self.folder / name / "run.json").read_text())["model_hash"]
                         for name in ("local", "remote"))
        self.assertEqual(remote, local)

    def test_tables_of_hosts_a_start_model_and_held_out_rows_are_sent(self):
        self.assert_same_model("hospitals/swarm.yaml")
        (self.folder / "local").rename(self.folder / "first")
        self.assert_same_model("--start-from=first", "hospitals/swarm.yaml")
        evaluate = ("evaluate", "--json", "first", "--held-out", "hospitals/data/south.csv")
        self.assertEqual(self.submit(*evaluate), self.call("starling", *evaluate).strip())

    def test_a_program_and_an_edge_list_given_by_set_are_sent(self):
        (self.folder / "edges.txt").write_text(
            "".join(f"{a} {b}\n" for a in range(10) for b in range(a)))
        self.assert_same_model("process/swarm.yaml", "--set=topology.kind=edges",
                               "--set", "topology.file=edges.txt")

    def test_an_uploaded_script_can_be_executed(self):
        script = self.folder / "process/learn.py"
        script.write_text("#!/usr/bin/env python3\n" + script.read_text())
        script.chmod(0o755)
        swarm = self.folder / "process/swarm.yaml"
        swarm.write_text(swarm.read_text().replace("[python3, learn.py]", "[./learn.py]"))
        self.assert_same_model("process/swarm.yaml")

    def test_a_sweep_gets_the_files_of_all_its_runs(self):
        (self.folder / "one.yaml").write_text("swarm: {nodes: 3}\ndata: {kind: csv}\n")
        sweep = ("sweep", "one.yaml", *SHORT,
                 "--over", "data.path=hospitals/data/north.csv,hospitals/data/west.csv")
        self.call("starling", *sweep, "--report=local")
        self.submit(*sweep)
        local, remote = ([row["loss"] for row in csv.DictReader(
            (self.folder / name / "sweep.csv").read_text().splitlines())]
                         for name in ("local", "remote"))
        self.assertEqual((remote, len(set(remote))), (local, 2))


if __name__ == "__main__":
    standing.main()
