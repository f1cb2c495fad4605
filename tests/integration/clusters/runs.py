"""What `starling up --on` must do on every engine. The tests run beside a cluster of engines.py."""
import array
import json
import math
import os
import pathlib
import random
import re
import signal
import subprocess
import sys
import tempfile
import time
import unittest

SITES = {"north": 310, "St_Mary": 95, "west": 180}
TABLES = {"swarm": {"nodes": 3}, "topology": {"kind": "star"}, "rounds": {"max": 12},
          "model": {"kind": "mlp", "layers": ["auto", 8, "auto"]},
          "strategy": {"kind": "sgd", "learning_rate": 0.3},
          "data": {"kind": "csv", "path": "sites/{host}.csv", "label": "y"}}
SCRIPTED = {"swarm": {"nodes": 3}, "topology": {"kind": "star"}, "rounds": {"max": 4}}
TRAIN = """import pathlib, time, starling, torch
from steps.rate import RATE
torch.manual_seed(0)
model = torch.nn.Linear(2, 1)
optimizer = torch.optim.SGD(model.parameters(), RATE, momentum=0.5)
node = starling.attach(model, optimizer)
lines = pathlib.Path(node.data_path).read_text().split()[1:]
rows = torch.tensor([[float(a), float(b), y == "p"] for a, b, y in (l.split(",") for l in lines)])
for round in node.rounds():
    time.sleep(node.config.get("pause", 0))
    assert optimizer.state or round.number == 1
    optimizer.zero_grad()
    loss = (model(rows[:, :2])[:, 0] - rows[:, 2]).square().mean()
    loss.backward()
    optimizer.step()
    round.submit(examples=len(rows), loss=loss)
torch.save(model.state_dict(), "own.pt")
"""
AWKWARD = "it's $(touch x) 100%j: \"a\" ü"


def until(probe, seconds=240):
    deadline = time.monotonic() + seconds
    while not (found := probe()):
        assert time.monotonic() < deadline, "it has not happened in time"
        time.sleep(0.5)
    return found


def table(rows, seed):
    draw = random.Random(seed)
    points = [(draw.random(), draw.random()) for _ in range(rows)]
    return "a,b,y\n" + "".join(f"{a:.3f},{b:.3f},{'pq'[a > b]}\n" for a, b in points)


def weights_in(report):
    content = (report / "model.safetensors").read_bytes()
    return array.array("f", content[8 + int.from_bytes(content[:8], "little"):])


class Workplace(unittest.TestCase):
    """A folder with the sites' tables, and the commands of a user."""
    starling = None
    engine = None

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = {name: value for name, value in os.environ.items()
                            if not name.startswith(("STARLING_", "OPENBLAS_", "OMP_"))}
        self.environment.update(PYTHONPATH=str(self.starling.parents[1] / "python"),
                                STARLING_INTERPRETER=sys.executable)
        self.flags = []
        for seed, (name, rows) in enumerate(SITES.items()):
            self.write(f"sites/{name}.csv", table(rows, seed))
        self.write("swarm.yaml", TABLES)
        self.write("scripted.yaml", SCRIPTED)
        self.write("code/train.py", TRAIN)
        self.write("code/steps/rate.py", "RATE = 0.1\n")
        self.addCleanup(self.take_all_down)

    def take_all_down(self):
        for folder in self.folder.glob("*.cluster"):
            self.call("down", "--clean", folder)

    def write(self, name, content):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        text = content if isinstance(content, str) else json.dumps(content)
        (self.folder / name).write_text(text, "utf-8")

    def start(self, *words):
        return subprocess.Popen(list(map(str, words)), cwd=self.folder, env=self.environment,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def ends(self, process, status=0):
        try:
            said = process.communicate(timeout=420)[0]
        finally:
            process.kill()
        self.assertEqual(process.returncode, status, said)
        return said

    def tool(self, *words):
        return self.ends(self.start(*words))

    def call(self, *words, status=0):
        return self.ends(self.start(self.starling, *words), status)

    def up_words(self, report, *flags, file="swarm.yaml"):
        return ("up", file, "--on", self.engine, "--hosts", ",".join(SITES), "--report", report,
                *self.flags, *flags)

    def up(self, report, *flags, file="swarm.yaml", status=0):
        return self.call(*self.up_words(report, "--yes", *flags, file=file), status=status)

    def up_script(self, report, *flags, status=0):
        return self.up(report, "--script", "code/train.py", "--data", "sites/{host}.csv", *flags,
                       file="scripted.yaml", status=status)

    def status(self, report):
        with self.start(self.starling, "status", report, "--json") as asked:
            return json.loads(asked.stdout.read())

    def await_round(self, report, number):
        return until(lambda: (seen := self.status(report)["round"]) >= number and seen)

    def result(self, report):
        self.assertIn("intact", self.call("verify", report))
        return json.loads((self.folder / report / "run.json").read_text("utf-8"))

    def one_process(self, *flags):
        hosts = json.dumps([{"name": name, "nodes": 1} for name in SITES])
        self.call("run", "swarm.yaml", "--set", f"hosts.list={hosts}", "--report", "one", *flags)
        return "one"

    def script_in_one_process(self, *flags):
        places = json.dumps([f"sites/{name}.csv" for name in SITES])
        self.call("run", "scripted.yaml", "--script", "code/train.py", "--report", "one",
                  "--set", f"script.data={places}", *flags)
        return "one"

    def assert_whole(self, report, alone, rounds, was_disturbed=False):
        """A host that stops goes back to its last closed round, which changes a few bits."""
        found = self.result(report)
        self.assertEqual((found["stopped_by"], found["rounds"]), ("rounds_done", rounds))
        self.assertEqual({site["host"]: site["rounds"] for site in found["result_record"]["sites"]},
                         dict.fromkeys(SITES, rounds))
        ours, theirs = (weights_in(self.folder / one) for one in (report, alone))
        self.assertLessEqual(math.dist(ours, theirs), 0.05 * math.hypot(*theirs) * was_disturbed)


class Runs:
    """For a Workplace that also has `disturb(report, host)`, `is_clean(name)` and `share(file)`."""

    def test_two_swarms_on_the_sites_own_tables_have_the_bits_of_one_process(self):
        slower = ("--set", "strategy.learning_rate=0.05")
        work = ("--set", "faults.work=500ms")
        second = self.start(self.starling, *self.up_words(AWKWARD, "--yes", *work, *slower))
        said = self.up("run", *work)
        self.assertRegex(said, r"north \| round 12/12")
        self.ends(second)
        self.assert_whole("run", self.one_process(), 12)
        self.assert_whole(AWKWARD, self.one_process(*slower), 12)
        self.assertRegex(self.call("evaluate", "run", "sites/west.csv"), r"\d %")
        self.assertFalse(list(self.folder.rglob("x")))
        until(lambda: self.is_clean(self.status("run")["name"]))
        secret = (self.folder / "run.cluster/keys/north/node.key").read_text().split()[-1]
        for file in [*self.folder.glob("run/*"), *self.folder.glob("run.cluster/**/*.log")]:
            self.assertNotIn(secret.encode(), file.read_bytes())

    def test_a_script_is_sent_with_its_modules_and_an_edit_gives_a_new_model(self):
        self.up_script("run")
        self.assert_whole("run", self.script_in_one_process(), 4)
        first = self.result("run")["model_hash"]
        self.assertTrue((self.folder / "run.cluster/hosts/west/own.pt").exists())
        self.write("code/steps/rate.py", "RATE = 0.2\n")
        self.up_script("run")
        self.assert_whole("run", self.script_in_one_process(), 4)
        self.assertEqual(self.result("run.1")["model_hash"], first)
        self.assertNotEqual(self.result("run")["model_hash"], first)

    def test_each_host_is_taken_away_once_and_no_round_is_lost(self):
        rounds = ("--set", "rounds.max=60")
        self.up("run", "--detach", "--set", "faults.work=500ms", *rounds)
        reached = 0
        for host in range(len(SITES)):
            reached = self.await_round("run", reached + 7)
            self.disturb("run", host)
        self.call("attach", "run")
        self.assert_whole("run", self.one_process(*rounds), 60, was_disturbed=True)

    def test_a_script_goes_on_with_its_optimizer_after_the_root_is_taken_away(self):
        rounds = ("--set", "rounds.max=20")
        self.up_script("run", "--detach", "--config", "pause=0.7", *rounds)
        self.await_round("run", 3)
        self.disturb("run", 0)
        self.call("attach", "run")
        self.assert_whole("run", self.script_in_one_process(*rounds), 20, was_disturbed=True)

    def test_a_wrong_table_fails_at_once_with_its_message(self):
        self.write("sites/west.csv", table(50, 0).replace("a,b,y", "a,b,z"))
        self.share("sites/west.csv")
        began = time.monotonic()
        said = self.up("run", status=2)
        self.assertRegex(said, r"west \| error: .*'y'")
        self.assertLess(time.monotonic() - began, 120)  # the others would wait for an hour
        self.assertEqual([host["state"] for host in self.status("run")["hosts"]],
                         ["stopped", "stopped", "failed"])
        self.assertFalse((self.folder / "run").exists())

    def test_the_report_does_not_go_among_other_files(self):
        self.assertIn("sites holds other files", self.up("sites", status=2))
        self.assertFalse((self.folder / "sites.cluster").exists())

    def test_a_script_that_raises_is_shown_and_not_retried_by_the_engine(self):
        self.write("code/steps/rate.py", "RATE = 1 / 0\n")
        self.assertIn("ZeroDivisionError", self.up_script("run", status=1))
        self.assertEqual({host["restarts"] for host in self.status("run")["hosts"]}, {0})

    def test_a_run_outlives_the_command_and_goes_on_after_a_stop(self):
        flags = ("--set", "faults.work=500ms", "--set", "rounds.max=40")
        command = self.start(self.starling, *self.up_words("run", "--yes", *flags))
        self.assertIn("submitted", command.stdout.readline())
        reached = self.await_round("run", 2)
        command.send_signal(signal.SIGINT)
        self.assertIn("starling attach", self.ends(command, 1))
        self.assertIn("still on the cluster", self.up("run", *flags, status=2))
        reached = self.await_round("run", reached + 1)
        self.assertEqual(len(re.findall("running", self.call("status", "run"))), 3)
        self.call("down", "run")
        self.assertIn("without a verified model", self.call("attach", "run", status=1))
        self.assertIn("it goes on, under that name", self.call(*self.up_words("run", *flags)))
        self.assertIn("goes on from its checkpoints", self.up("run", *flags))
        self.assertFalse((self.folder / "run.targets.json").exists())
        self.assert_whole("run", self.one_process(*flags[2:]), 40, was_disturbed=True)
        self.assertGreater(self.result("run")["per_round"][0]["round"], reached - 1)
        self.assertIn("verified model", self.call("attach", "run"))
        name = self.status("run")["name"]
        self.call("down", "run", "--clean")
        until(lambda: self.is_clean(name))
        self.assertEqual(sorted(path.name for path in self.folder.glob("run*")), ["run"])

    def test_gossip_ends_with_one_model_and_a_program_can_be_the_command(self):
        program = self.share(self.starling.parents[1] / "examples/cluster_host")
        self.up("run", "--command", program, "--set", "topology.kind=gossip")
        found = self.result("run")
        self.assertGreater(found["metrics"]["largest weight"], 0)
        self.assertEqual(found["swarm_model"]["hosts"], len(SITES))


def main():
    Workplace.starling = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main(verbosity=2)
