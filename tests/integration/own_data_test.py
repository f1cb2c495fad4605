#!/usr/bin/env python3
"""Hosts that each have a table of their own learn one model, and no row leaves any of them.

Usage: own_data_test.py STARLING [UNITTEST OPTION]…
"""
import io
import json
import os
import pathlib
import random
import signal
import struct
import subprocess
import sys
import tempfile
import unittest
import zipfile

import hosts
from aggregate_test import npy

SWARM = """\
swarm: {name: three, nodes: 3, seed: 7}
topology: {kind: mesh}
rounds: {max: 6, deadline: 20s}
model: {kind: mlp, layers: [auto, 8, auto]}
strategy: {kind: sgd, learning_rate: 0.1, batch: 8, local_steps: 4}
data: {kind: csv, path: "{host}.csv"}
hosts:
"""
PAIR = SWARM.replace("nodes: 3", "nodes: 2") + "  compression: delta+int8\n"
# Numbers that nothing else has: whoever finds one has found a row.
PLANTED = {"dose": 41.71875, "height": 177.265625, "remark": "xylophone-07"}


def table(seed, rows=60, header="dose,height,sex,remark,outcome"):
    """A table in which one column tells the outcome, with one row that is easy to know again."""
    draw = random.Random(seed)
    lines = [header]
    for _ in range(rows):
        dose, height = draw.gauss(20, 8), draw.gauss(165, 9)
        lines.append(f"{dose:.2f},{height:.1f},{draw.choice('fm')},{draw.choice(['none', 'some'])},"
                     f"{'ill' if dose > 20 else 'well'}")
    lines.append(f"{PLANTED['dose']},{PLANTED['height']},f,{PLANTED['remark']},ill")
    return "\n".join(lines) + "\n"


def traces(scaling):
    """The planted row in all forms that it could leave in: text, and numbers raw and scaled."""
    out = {PLANTED["remark"]: PLANTED["remark"].encode()}
    for column in ("dose", "height"):
        value = PLANTED[column]
        out[f"{column} as text"] = str(value).encode()
        offset, factor = scaling[column]
        for name, number in (("raw", value), ("scaled", (value - offset) * factor)):
            for kind in "fd":
                for order in "<>":
                    out[f"{column} {name} {order}{kind}"] = struct.pack(order + kind, number)
    return out


def arrays(seed, features=4, rows=40):
    """An .npz with one blob of numbers for each of three classes."""
    draw = random.Random(seed)
    labels = [draw.randrange(3) for _ in range(rows)]
    inputs = [draw.gauss(label if i == 0 else 0, 0.2) for label in labels for i in range(features)]
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w") as archive:
        archive.writestr("x.npy", npy((rows, features), inputs))
        archive.writestr("y.npy", npy((rows,), labels, "<i4"))
    return packed.getvalue()


class OwnData(unittest.TestCase):
    starling = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-own-data-")
        self.addCleanup(scratch.cleanup)
        self.scratch = self.folder = pathlib.Path(scratch.name)

    def fleet_at(self, *addresses):
        """Each host has its own folder, with nothing but its own table."""
        self.folder = pathlib.Path(tempfile.mkdtemp(dir=self.scratch))
        fleet = hosts.Fleet(self.starling, self.folder, addresses, nodes_each=1)
        self.addCleanup(fleet.close)
        for seed, name in enumerate(fleet.names):
            (self.folder / f"home-{name}").mkdir(exist_ok=True)
            self.write_table(name, table(seed))
            fleet.flags[name] = ["--data", f"home-{name}/{name}.csv"]
        return fleet

    def fleet_of(self, count):
        return self.fleet_at(*(f"127.0.0.1:{port}" for port in hosts.free_ports(count)))

    def write_table(self, name, text):
        (self.folder / f"home-{name}" / f"{name}.csv").write_text(text, encoding="utf-8")

    def ended(self, fleet, status):
        ended = fleet.wait()
        logs = "".join(f"\n{name}:\n{fleet.log(name)[-1500:]}" for name in ended)
        self.assertEqual(set(ended.values()), {status}, f"{ended}{logs}")

    def in_one_process(self):
        for home in self.folder.glob("home-*"):
            name = home.name.removeprefix("home-") + ".csv"
            (self.folder / name).write_bytes((home / name).read_bytes())
        done = subprocess.run([self.starling, "run", "swarm.yaml", "--quiet", "--json", "-"],
                              cwd=self.folder, capture_output=True, text=True, check=True,
                              env=hosts.clean_environment())
        return json.loads(done.stdout)

    def test_hosts_learn_what_one_process_with_all_tables_does(self):
        for nodes in (1, 2):
            with self.subTest(nodes=nodes):
                fleet = self.fleet_of(3)
                fleet.nodes_each = nodes
                fleet.write(SWARM.replace("nodes: 3", f"nodes: {3 * nodes}"))
                fleet.start()
                self.ended(fleet, 0)
                alone = self.in_one_process()
                for name in fleet.names:
                    result = fleet.result(name)
                    self.assertEqual(result["model_hash"], alone["model_hash"])
                    members = {m["name"]: m for m in result["held_out"]["members"]}
                    self.assertEqual(members, {m["name"]: m
                                               for m in alone["held_out"]["members"]})
                    self.assertFalse([k for k in result["between_hosts"] if "refused" in k])

    def test_no_row_leaves_a_host_on_any_channel(self):
        for kind in ("127.0.0.1:{}", "tcp://127.0.0.1:{}", "udp://127.0.0.1:{}",
                     "ws://127.0.0.1:{}/swarm", "wss://localhost:{}/swarm", "shm:///own-data-{}",
                     "udp://127.0.0.1:{0},ws://127.0.0.1:{0}/swarm"):
            with self.subTest(kind):
                fleet = self.fleet_at(*(kind.format(port) for port in hosts.free_ports(2)))
                if kind.startswith("wss"):
                    authority = hosts.Authority(self.folder, "authority")
                    for name in fleet.names:
                        fleet.flags[name] += authority.vouch(name)
                self.run_and_look_through(fleet)

    def test_no_row_leaves_a_host_by_way_of_a_rendezvous(self):
        port = hosts.free_ports(1)[0]
        fleet = self.fleet_at(*[f"nat://127.0.0.1:{port}"] * 2)
        fleet.write(PAIR)
        rendezvous = hosts.Rendezvous(fleet, port)
        self.addCleanup(rendezvous.close)
        self.run_and_look_through(fleet)

    def run_and_look_through(self, fleet):
        fleet.write(PAIR)
        for name in fleet.names:
            fleet.flags[name] += ["--outgoing", f"{name}.out", "--report", f"run-{name}",
                                  "--evidence", f"evidence-{name}", "--set",
                                  f"checkpoint.path={name}.checkpoint", "--set",
                                  "checkpoint.every=2"]
        fleet.start()
        self.ended(fleet, 0)
        for name in fleet.names:
            self.look_through(name)

    def test_arrays_stay_at_their_hosts_as_tables_do(self):
        fleet = self.fleet_of(3)
        for seed, name in enumerate(fleet.names):
            (self.folder / f"{name}.npz").write_bytes(arrays(seed))
            fleet.flags[name] = []
        fleet.write(SWARM.replace('kind: csv, path: "{host}.csv"',
                                  'kind: npz, path: "{host}.npz", scale: none'))
        fleet.start()
        self.ended(fleet, 0)
        alone = self.in_one_process()
        for name in fleet.names:
            result = fleet.result(name)
            self.assertEqual(result["model_hash"], alone["model_hash"])
            self.assertEqual(len(result["held_out"]["members"]), 3)
        (self.folder / "c.npz").write_bytes(arrays(3, features=5))
        fleet.forget()
        fleet.start()
        self.ended(fleet, 2)
        self.assertIn("a: classes in 'examples of 4 numbers'\n  b: classes in 'examples of 4 "
                      "numbers'\n  c: classes in 'examples of 5 numbers'", fleet.log("a"))

    def look_through(self, name):
        notes = json.loads((self.folder / f"run-{name}" / "run.json").read_text("utf-8"))
        self.assertIsNotNone(notes)
        model = (self.folder / f"run-{name}" / "model.safetensors").read_bytes()
        header = json.loads(model[8:8 + int.from_bytes(model[:8], "little")])
        known = {key: json.loads(value) if value[:1] in "[{" else value
                 for key, value in header["__metadata__"].items()}
        scaling = dict(zip(known["inputs"], zip(known["input_offset"], known["input_factor"])))
        places = [self.folder / f"{name}.out", self.folder / f"{name}.json",
                  self.folder / f"{name}.checkpoint",
                  *(self.folder / f"run-{name}").rglob("*"),
                  *(self.folder / f"evidence-{name}").rglob("*")]
        said = (self.folder / f"{name}.out").read_bytes()
        self.assertIn(b"outcome", said)  # as it is: not sealed, not compressed
        self.assertGreater(len(said), 1000)
        for place in places:
            if place.is_file():
                content = place.read_bytes()
                found = [what for what, trace in traces(scaling).items() if trace in content]
                self.assertEqual(found, [], place.name)

    def test_hosts_whose_tables_do_not_fit_together_all_say_who_has_what(self):
        fleet = self.fleet_of(3)
        self.write_table("b", table(1, header="dose,height,sex,remark,diagnosis"))
        fleet.write(SWARM)
        fleet.start()
        self.ended(fleet, 2)
        for name in fleet.names:
            self.assertIn("a: 'outcome'\n  b: 'diagnosis'\n  c: 'outcome'", fleet.log(name))

    def test_a_host_that_comes_back_reads_its_table_as_the_others_do(self):
        fleet = self.fleet_of(3)
        fleet.write(SWARM.replace("max: 6", "max: 300").replace(
            "hosts:", "faults: {work: 20ms}\nhosts:"))
        fleet.start()
        for name in fleet.names:
            self.assertTrue(fleet.wait_for_round(name, 3), fleet.log(name)[-1500:])
        fleet.kill("c")
        self.write_table("c", table(2, rows=90))  # it has more patients by now
        fleet.start("c")
        self.ended(fleet, 0)
        self.assertEqual({fleet.result(name)["rounds"] for name in fleet.names}, {300})
        self.assertNotIn("another description", fleet.log("a") + fleet.log("c"))

    def test_what_is_missing_is_named(self):
        fleet = self.fleet_of(3)
        fleet.write(SWARM + "  start_within: 2s\n  continue_with: quorum\n")
        fleet.start("a", "b")
        self.assertEqual(fleet.wait("a", "b"), {"a": 1, "b": 1})
        self.assertIn("no description has arrived of the data of c", fleet.log("a"))
        fleet.forget()
        fleet.write(SWARM)
        fleet.start("a", "b")
        self.assertTrue(fleet.wait_for_port(int(fleet.addresses[0].rpartition(":")[2])))
        fleet.signal("a", signal.SIGTERM)
        self.assertEqual(fleet.wait("a"), {"a": 1})
        fleet.kill("b")
        fleet.flags["a"] = ["--data", "nowhere.csv"]
        fleet.forget()
        fleet.start("a")
        self.assertEqual(fleet.wait("a"), {"a": 2})
        self.assertIn("nowhere.csv", fleet.log("a"))
        fleet.write(SWARM.replace("{host}", "all"))
        fleet.forget()
        fleet.start("a")
        self.assertEqual(fleet.wait("a"), {"a": 2})
        self.assertIn("--data: ", fleet.log("a"))


if __name__ == "__main__":
    OwnData.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
