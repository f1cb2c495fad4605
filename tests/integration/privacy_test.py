#!/usr/bin/env python3
"""A private run reveals its rows through noisy updates only, and its ledger survives a kill.

Usage: privacy_test.py STARLING [UNITTEST OPTION]…
"""
import io
import json
import os
import pathlib
import random
import re
import shutil
import stat
import struct
import subprocess
import sys
import tempfile
import textwrap
import unittest
import unittest.mock
import urllib.request

import hosts
import state_folder

SCHEMA = """\
  classes: [well, ill]
  columns:
    - {name: dose, mean: 20, deviation: 8}
    - {name: ward, words: [east, west]}
"""
SWARM = f"""\
swarm: {{name: private, nodes: 2, seed: 7}}
topology: {{kind: mesh}}
rounds: {{max: 6, deadline: 60s}}
model: {{kind: mlp, layers: [auto, 4, auto]}}
strategy: {{kind: sgd, learning_rate: 0.5, local_steps: 2}}
data: {{kind: csv, path: "{{host}}.csv"}}
privacy:
  epsilon: 3
  sample_rate: 0.5
{SCHEMA}hosts:
"""
SEEDED = ("--set", "privacy.danger_seeded_noise=true", "--set", "privacy.rows=80")
CANARY = "xylophone"


def table(seed, *more):
    draw = random.Random(seed)
    doses = [draw.gauss(20, 8) for _ in range(100)]
    rows = [f"{dose:.2f},{draw.choice(['east', 'west'])},{'ill' if dose > 20 else 'well'}"
            for dose in doses]
    return "\n".join(["dose,ward,outcome", *more, *rows]) + "\n"


def metadata(path):
    data = path.read_bytes()
    return json.loads(data[8:8 + struct.unpack("<Q", data[:8])[0]])["__metadata__"]


def unpack(stream):
    """The next value of a msgpack stream; an extension is returned as its bytes."""
    def number(code):
        return struct.unpack(">" + code, stream.read(struct.calcsize(code)))[0]

    tag = number("B")
    plain = dict(zip(range(0xCA, 0xD4), "fdBHIQbhiq"))
    sized = {0xC4: "B", 0xC5: "H", 0xC6: "I", 0xD9: "B", 0xDA: "H", 0xDB: "I", 0xC7: "B",
             0xC8: "H", 0xC9: "I", 0xDC: "H", 0xDD: "I", 0xDE: "H", 0xDF: "I"}
    if tag < 0x80 or tag >= 0xE0 or 0xC0 <= tag <= 0xC3:
        return tag
    if tag in plain:
        return number(plain[tag])
    if 0xD4 <= tag <= 0xD8:
        return stream.read(1 + (1 << tag - 0xD4))
    size = number(sized[tag]) if tag in sized else tag & (0x1F if tag >= 0xA0 else 0x0F)
    if tag < 0x90 or tag in (0xDE, 0xDF):
        return {unpack(stream): unpack(stream) for _ in range(size)}
    if tag < 0xA0 or tag in (0xDC, 0xDD):
        return [unpack(stream) for _ in range(size)]
    data = stream.read(size + (0xC7 <= tag <= 0xC9))
    return data if 0xC4 <= tag <= 0xC9 else data.decode()


def messages(path):
    with open(path, "rb") as stream:
        while stream.peek(1):
            yield unpack(stream)


class Privacy(unittest.TestCase):
    starling = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-privacy-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(2)]
        self.fleet = hosts.Fleet(self.starling, self.folder, addresses, nodes_each=1)
        self.addCleanup(self.fleet.close)
        self.fleet.write(SWARM)
        (self.folder / "a.csv").write_text(table(1))
        (self.folder / "b.csv").write_text(table(2))

    def command(self, *words, status=0, **variables):
        done = subprocess.run([self.starling, *words], cwd=self.folder, capture_output=True,
                              text=True, env={**hosts.clean_environment(), **variables})
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout + done.stderr

    def run_hosts(self, *more):
        self.fleet.start(more=more)
        self.assertEqual(self.fleet.wait(), {"a": 0, "b": 0},
                         self.fleet.log("a") + self.fleet.log("b"))

    def ledger_epsilon(self):
        return json.loads(self.command("privacy", "ledger", "a.a.csv.ledger", "--json"))["epsilon"]

    def test_other_rows_change_nothing_that_is_sent_but_tensors_times_and_signatures(self):
        self.fleet.flags["a"] = ["--outgoing", "sent"]
        runs = []
        for rows in (table(1), table(1, *(f"{900 + i},,ill" for i in range(4)))):
            (self.folder / "a.csv").write_text(rows)
            self.run_hosts(*SEEDED)
            sent = list(messages(self.folder / "sent"))
            model_hash = self.fleet.result("a")["model_hash"]
            runs.append((model_hash, public_parts(sent, model_hash)))
        self.assertNotEqual(runs[0][0], runs[1][0])
        self.assertEqual(runs[0][1], runs[1][1])
        self.assertEqual(sum("model_update" in part for part in runs[0][1]), 6)
        alone = self.command("run", "swarm.yaml", *SEEDED)
        self.assertIn(runs[1][0], alone)

    def test_a_word_in_three_rows_is_in_no_message_and_no_file(self):
        (self.folder / "a.csv").write_text(
            table(1, *(f"{30 + i},{CANARY},ill" for i in range(6)),
                  *(f"{i},east,{CANARY}" for i in range(6))))
        for name in "ab":
            self.fleet.flags[name] = ["--outgoing", f"{name}.sent", "--report", f"out-{name}"]

        def files_with_canary():
            files = [*self.folder.glob("*.sent"), *self.folder.glob("out-*/*")]
            return {file.name for file in files if CANARY.encode() in file.read_bytes()}

        self.run_hosts()
        self.assertEqual(files_with_canary(), set())
        self.assertFalse((self.folder / "out-a/held_out.json").exists())
        notes = metadata(self.folder / "out-a/model.safetensors")
        self.assertEqual(notes, metadata(self.folder / "out-b/model.safetensors"))
        self.assertNotIn("input_max", notes)
        self.assertEqual(float(notes["privacy_epsilon"]),
                         self.fleet.result("a")["privacy"]["epsilon"])
        self.assertEqual([m["name"] for m in self.fleet.result("b")["held_out"]["members"]], ["b"])
        self.assertIn("privacy: epsilon 2.9", self.command("describe", "out-a"))
        self.command("predict", "out-a", "b.csv")

        # Without privacy the same search finds the word.
        self.fleet.write(SWARM[:SWARM.index("privacy:")] + "hosts:\n")
        self.run_hosts()
        self.assertLessEqual({"a.sent", "model.safetensors"}, files_with_canary())

    def test_killing_and_resuming_a_host_never_lowers_its_epsilon(self):
        self.fleet.write(SWARM.replace("max: 6", "max: 40").replace(
            "hosts:\n", "faults: {work: 50ms}\nhosts:\n"))
        for name in "ab":
            self.fleet.flags[name] = ["--set", "checkpoint.every=10",
                                      "--set", f"checkpoint.path={name}.checkpoint"]
        self.fleet.start()
        self.assertTrue(self.fleet.wait_for_round("a", 13))
        for name in "ab":
            self.fleet.kill(name)
        before = shown_epsilons(self.fleet.log("a"))
        recorded = self.ledger_epsilon()
        self.assertGreaterEqual(recorded + 0.001, before[-1])  # shown rounded up
        self.fleet.forget()
        for name in "ab":
            self.fleet.flags[name] += ["--resume", f"{name}.checkpoint"]
        self.run_hosts()
        result = self.fleet.result("a")
        self.assertGreater(result["per_round"][0]["epsilon"], recorded)
        self.assertEqual(result["model_hash"], self.fleet.result("b")["model_hash"])
        self.assertLessEqual(self.ledger_epsilon(), 3)
        self.assertIn("privacy_budget", {self.fleet.result(name)["stopped_by"] for name in "ab"})

    def test_a_hosts_own_limit_overrides_the_swarm_file(self):
        for topology in ("mesh", "star"):
            for name in "ab":
                with self.subTest(topology=topology, limited=name):
                    for old in self.folder.glob("*.ledger"):
                        old.unlink()
                    state_folder.forget_ledgers()
                    self.command("privacy", "ledger", "own.ledger", "--limit", "2",
                                 "--delta", "1e-5")
                    self.fleet.flags = {"a": [], "b": [], name: ["--ledger", "own.ledger"]}
                    self.run_hosts("--set", f"topology.kind={topology}",
                                   "--set", "hosts.return_within=1s",
                                   "--set", "hosts.finish_within=1s")
                    result = self.fleet.result(name)
                    self.assertEqual(result["stopped_by"], "privacy_budget")
                    own = json.loads(self.command("privacy", "ledger", "own.ledger", "--json"))
                    self.assertLessEqual(own["epsilon"], 2)
                    self.assertGreater(result["privacy"]["epsilon"], 2.9)  # the other host's
                    self.assertIn(f"have no training of: {name}", self.fleet.log("a"))
        self.assertIn("private runs only", self.command(*self.fleet.words("b", *SEEDED)[1:],
                                                        status=2))

    def test_a_second_run_finds_the_budget_spent(self):
        run = ("run", "swarm.yaml", "--set", "privacy.ledger=spent.ledger")
        self.assertIn("privacy at the end: epsilon 2.9", self.command("describe", *run[1:]))
        self.assertFalse((self.folder / "spent.ledger").exists())
        self.command(*run)
        self.assertIn("no room for a round", self.command(*run, status=2))

    def write_alone(self, path="a.csv"):
        (self.folder / "alone.yaml").write_text(
            SWARM.replace("{host}.csv", path).replace("hosts:\n", ""))

    def data_ledger(self, pattern="*.ledger"):
        [file] = {one.resolve() for one in state_folder.ledgers().glob(pattern)}
        return json.loads(self.command("privacy", "ledger", file, "--json")) | {"file": file}

    def test_a_table_and_its_copy_have_one_budget_by_default(self):
        self.write_alone()
        self.command("describe", "alone.yaml")
        self.command("run", "alone.yaml", *SEEDED)
        self.assertEqual(list(state_folder.ledgers().glob("*.ledger")), [])
        self.command("run", "alone.yaml")
        spent = self.data_ledger()
        self.assertAlmostEqual(spent["epsilon"], 3, delta=0.05)
        self.assertEqual(stat.S_IMODE(state_folder.ledgers().stat().st_mode), 0o700)
        said = self.command("run", "alone.yaml", status=2)
        for words in "no room for a round", str(spent["file"]), "--limit", "privacy.ledger":
            self.assertIn(words, said)
        (self.folder / "copy.csv").write_text(table(1, "7,east,well"))
        self.command("run", "alone.yaml", "--set=data.path=copy.csv", status=2)
        self.assertEqual(self.data_ledger(), spent)
        self.command("run", "alone.yaml", "--set=data.path=b.csv")
        self.command("run", "alone.yaml", "--set=privacy.unit=member", "--set=topology.kind=star")

    def test_a_run_without_a_writable_ledger_is_rejected_and_a_host_is_not(self):
        self.write_alone()
        unwritable = str(self.folder / "a.csv")
        self.assertIn("privacy.ledger",
                      self.command("run", "alone.yaml", status=2, XDG_STATE_HOME=unwritable))
        with unittest.mock.patch.dict(os.environ, XDG_STATE_HOME=unwritable):
            self.run_hosts()
        self.assertAlmostEqual(self.ledger_epsilon(), 3, delta=0.05)

    def test_hosts_that_lose_their_folders_do_not_spend_the_budget_again(self):
        (self.folder / "b.csv").write_text(table(1))  # equal tables do not charge each other
        self.run_hosts()
        self.assertEqual([self.fleet.result(name)["stopped_by"] for name in "ab"],
                         ["rounds_done"] * 2)
        spent = self.ledger_epsilon()
        self.assertEqual(self.data_ledger("a.csv-*.ledger")["epsilon"], spent)
        for old in self.folder.glob("*.ledger*"):
            shutil.rmtree(old) if old.is_dir() else old.unlink()
        self.fleet.forget()
        self.fleet.start()
        self.fleet.wait()
        self.assertIn("no room for a round", self.fleet.log("a"))
        self.assertEqual(self.data_ledger("a.csv-*.ledger")["epsilon"], spent)

    def assert_hosts_find_no_room(self):
        self.fleet.start()
        self.assertEqual(self.fleet.wait(), {"a": 2, "b": 2})
        for name in "ab":
            self.assertIn("no room for a round", self.fleet.log(name))

    def test_hosts_find_the_budget_that_one_process_has_spent(self):
        self.command("run", "swarm.yaml")
        self.assert_hosts_find_no_room()

    def test_one_process_finds_the_budget_that_hosts_have_spent_on_shares_of_a_file(self):
        self.fleet.write(SWARM.replace('"{host}.csv"', "a.csv, partition: {kind: iid}"))
        self.run_hosts()
        self.assertEqual([self.fleet.result(name)["stopped_by"] for name in "ab"],
                         ["rounds_done"] * 2)
        self.assertEqual(self.data_ledger()["epsilon"], self.ledger_epsilon())
        self.write_alone()
        self.assertIn("no room for a round", self.command("run", "alone.yaml", status=2))

    def test_a_programs_host_that_loses_its_ledgers_does_not_release_again(self):
        self.fleet.write("program: p.onnx\ndata: {kind: csv, path: '{host}.csv'}\nhosts:\n")
        self.command("program", "build", "summary", "--columns=dose", "--bounds=dose=0,40",
                     "--epsilon=1", "-o", "p.onnx")
        for name in "ab":
            self.command("program", "approve", "p.onnx", f"--key={name}.key", "--runs=2")
        self.run_hosts()
        shown = "privacy", "ledger", "b.b.csv.ledger"
        spent = json.loads(self.command(*shown, "--json"))["entries"]
        state_folder.forget_ledgers()
        for old in self.folder.glob("b.*.ledger*"):
            shutil.rmtree(old) if old.is_dir() else old.unlink()
        self.command(*shown, "--limit=1.2", "--delta=1e-5")  # room for one release
        self.fleet.forget()
        self.fleet.start()
        self.assertNotIn(0, self.fleet.wait().values())
        self.assertIn("would exceed the ledger's limit", self.fleet.log("b"))
        self.assertEqual(json.loads(self.command(*shown, "--json"))["entries"], spent)

    def test_a_sweep_states_its_total_first_and_records_all_runs(self):
        self.write_alone()
        sweep = "sweep", "alone.yaml", "--over", "strategy.learning_rate=0.1,0.2,0.3", "--jobs=2"
        said = self.command(*sweep)
        stated = float(re.search(r"3 private runs, .* epsilon (\S+) (?s:.*)run 1/3", said)[1])
        spent = self.data_ledger()
        self.assertEqual([one["steps"] for one in spent["entries"] if one["sample_rate"] < 1], [36])
        self.assertAlmostEqual(stated, spent["epsilon"], delta=0.011)  # rounded up
        self.assertIn("no room for a round", self.command(*sweep, status=1))
        self.command("privacy", "ledger", spent["file"], "--limit", "6.2", "--delta", "1e-5")
        self.command(*sweep, status=1)
        self.assertTrue(spent["epsilon"] < self.data_ledger()["epsilon"] <= 6.2)

    def test_an_attack_grid_records_all_its_cells(self):
        swarm = SWARM.replace("{host}", "a").replace("hosts:\n", "")
        (self.folder / "grid.yaml").write_text(
            "swarm:\n" + textwrap.indent(swarm, "  ") + "byzantine: 0\nseeds: [1, 2]\n"
            "rules: [{name: mean, rule: mean}]\nattacks: [{name: none, count: 0}]\n"
            "partitions: [{name: iid, kind: iid}]\naverage_last: 1\n")
        self.assertIn("after 2 private runs", self.command("attack", "grid.yaml", "--out", "out"))
        entries = self.data_ledger()["entries"]
        self.assertEqual([one["steps"] for one in entries if one["sample_rate"] < 1], [24])
        self.assertFalse((self.folder / "out/ledgers-before").exists())

    def test_a_table_without_a_schema_gets_a_template(self):
        self.fleet.write(SWARM.replace(SCHEMA, ""))
        said = self.command("run", "swarm.yaml", status=2)
        self.assertIn('\n    - {name: "dose", mean: MEAN, deviation: DEVIATION, fill: FILL}\n',
                      said)
        self.assertNotIn("east", said)

    def test_metrics_show_epsilon_and_no_held_out_figure(self):
        port = hosts.free_ports(1)[0]
        self.fleet.flags["a"] = ["--metrics", f"127.0.0.1:{port}"]
        self.fleet.start(more=("--set", "rounds.max=500", "--set", "faults.work=100ms"))
        self.assertTrue(self.fleet.wait_for_round("a", 2))
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"http://127.0.0.1:{port}/metrics", timeout=60) as page:
            text = page.read().decode().lower()
        self.assertRegex(text, r'starling_privacy_epsilon\{noise="secret"\} 0\.\d')
        self.assertIn("\nstarling_loss nan", text)
        self.assertIn("\nstarling_accuracy_ratio nan", text)


def shown_epsilons(log):
    return [float(line.split("epsilon ")[1].split()[0]) for line in log.split("\n")
            if line.startswith("round ") and "live" in line]


def public_parts(sent, model_hash):
    """What was sent, without tensors, times and signatures; how often depends on timing."""
    letter, status, notices, posting, update, report, signature = 0, 1, 5, 6, 1, 2, 3
    parts = set()
    for kind, body in sent:
        if kind == letter and body[2][0] == update:
            *fields, tensor = body[2][1]
            parts.add(f"model_update {body[:2]} {fields} {len(tensor)}")
        elif kind == notices:
            parts |= {f"notice {host} {content}" for host, _, _, content, _ in body[1] if host == 0}
        elif kind == posting and body[3] == "starling/agreement/1":
            what, number, size, text, record, *figures = unpack(io.BytesIO(body[4]))
            # The nonce, whether it is established, and the rounds that are known to be used so far.
            del figures[3:6]
            for site in record[-1] if what == report else ():
                del site[2]  # likewise
            text = "" if what == signature else text.replace(model_hash, "")
            # Without the nonce, the run id and the hash of the noisy model.
            parts.add(f"agreement {what} {number} {size} {text} {record[2:]} {figures}")
        elif kind == posting and body[3] == "starling/channel/1":  # of the sockets
            parts.add(f"binding of {len(body[4])} bytes")
        elif kind == posting and body[3] == "starling/spending/1":
            # Without the id that is drawn for a new ledger, and the signature.
            mine, _ = unpack(io.BytesIO(body[4]))
            parts |= {f"spending of {account}" for account, *_ in mine}
        elif kind == posting:
            # Without the run id, which follows from the settings and a fresh nonce.
            parts.add(re.sub("present run: [0-9a-f]{32}", "present run:", f"posting {body[3:5]}"))
        elif kind != status:  # a phase and a round
            parts.add(f"{kind} {body}")
    return parts


if __name__ == "__main__":
    Privacy.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
