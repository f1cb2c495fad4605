#!/usr/bin/env python3
"""Sites with their own tables, each in a process, end with one model and a record of it.

Usage: one_result_test.py STARLING [UNITTEST OPTION]…
"""
import json
import pathlib
import random
import signal
import subprocess
import sys
import tempfile
import unittest

from hosts import Fleet, clean_environment, free_ports

SWARM = """
swarm: {nodes: 5}
topology: {kind: star}
model: {kind: mlp, layers: [auto, 8, auto]}
data: {kind: csv, path: "{host}.csv", label: label}
rounds: {max: 5, deadline: 60s}
hosts:
"""
PRIVATE = ("privacy.epsilon=3", "privacy.classes=[ill, well]",
           "privacy.columns=[{name: x}, {name: y}]")


def flags(*settings):
    return [word for one in settings for word in ("--set", one)]


class OneResult(unittest.TestCase):
    starling = None

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.fleet = Fleet(self.starling, self.folder,
                           [f"127.0.0.1:{port}" for port in free_ports(6)], nodes_each=1)
        self.addCleanup(self.fleet.close)
        self.fleet.nodes["a"] = 0
        self.fleet.write(SWARM)
        self.fleet.flags = {name: ["--report", name] for name in "abcdef"}
        draw = random.Random(1)
        for name in "bcdef":
            points = [(draw.gauss(0, 1), draw.gauss(0, 1)) for _ in range(300)]
            rows = "".join(f"{x:.3f},{y:.3f},{'ill' if x > y else 'well'}\n" for x, y in points)
            (self.folder / f"{name}.csv").write_text("x,y,label\n" + rows, encoding="utf-8")

    def call(self, *words, status=0):
        done = subprocess.run([self.starling, *words], cwd=self.folder, capture_output=True,
                              text=True, check=False, timeout=120, env=clean_environment())
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def common_record(self, names):
        self.assertEqual(self.fleet.wait(*names), dict.fromkeys(names, 0),
                         [self.fleet.log(name)[-1000:] for name in names])
        record = self.fleet.result(names[0])["result_record"]
        for name in names:
            result = self.fleet.result(name)
            self.assertEqual((result["model_hash"], result["run_id"]),
                             (record["model_hash"], record["run_id"]))
            found = json.loads(self.call("verify", name, "--json"))
            self.assertLessEqual(set(names), set(found["result_signers"]))
        return record

    def test_leaves_connect_only_to_the_root(self):
        self.fleet.start(more=flags("hosts.through_root=true"))
        self.common_record("abcdef")
        self.assertLessEqual(self.fleet.result("c")["between_hosts"]["connections"], 2)

    def take_result(self, source, output="taken", swarm="swarm.yaml", status=0):
        said = self.call("export", source, "--format=result", "--swarm", swarm, "-o", output,
                         status=status)
        self.assertEqual((self.folder / output).exists(), status == 0)
        return said

    def test_a_host_that_missed_the_end_takes_the_result_of_another(self):
        self.fleet.start(*"abcde", more=flags("hosts.minimum=4", "hosts.start_within=5s",
                                              "rounds.quorum=0.8"))
        record = self.common_record("abcde")
        self.assertIn(record["run_id"], self.take_result("b"))
        taken = self.folder / "taken"
        self.assertEqual({one.name for one in taken.iterdir()},
                         {"model.safetensors", "result_record.json"})
        self.assertEqual(json.loads((taken / "result_record.json").read_text("utf-8")), record)
        self.assertEqual((taken / "model.safetensors").read_bytes(),
                         (self.folder / "c/model.safetensors").read_bytes())
        (self.folder / "far.csv").write_text("x,y\n900,0\n", encoding="utf-8")
        (self.folder / "c/input_range.json").write_text("[", encoding="utf-8")
        self.assertIn("is damaged", self.call("predict", "c", "far.csv", status=2))
        self.assertIn(b"input_min", (self.folder / "b/input_range.json").read_bytes())
        self.assertNotIn(b"input_min", (taken / "model.safetensors").read_bytes())
        self.assertEqual(self.call("predict", "taken", "b.csv"), self.call("predict", "b", "b.csv"))
        self.call("evaluate", "taken", "f.csv")
        self.call("run", "swarm.yaml", "--start-from=taken")
        self.assertIn("holds files", self.call("export", "b", "--format=result",
                                               "--swarm=swarm.yaml", "-o", "taken", status=2))

    def test_the_result_of_a_ring_is_the_model_of_the_swarm(self):
        self.fleet.start(more=flags("topology.kind=ring", "hosts.agree_on_model=true"))
        self.assertIn(self.swarm_model("abcdef")["hash"], self.take_result("b"))
        self.assertEqual((self.folder / "taken/model.safetensors").read_bytes(),
                         (self.folder / "c/model.safetensors").read_bytes())
        self.fleet.start(more=flags("topology.kind=ring", "hosts.agree_on_model=false"))
        self.swarm_model("abcdef")
        self.assertIn("has no agreed model", self.take_result("b", "none", status=1))

    def test_no_result_is_taken_from_an_altered_foreign_or_unsigned_folder(self):
        self.fleet.start()
        peers = [one["peer"] for one in self.common_record("abcdef")["sites"]]
        text = (self.folder / "swarm.yaml").read_text("utf-8")
        for count, peer in enumerate(peers[:3]):
            text = text.replace(peer, self.call("keygen", "-o", f"new-{count}.key")[:64])
            (self.folder / f"{count + 1}.yaml").write_text(text, "utf-8")
        self.assertIn("signed by c, d, e, f", self.take_result("f", "four", "2.yaml"))
        self.assertIn("3 of the 6 hosts", self.take_result("f", swarm="3.yaml", status=1))
        self.assertIn("is not from this swarm", self.take_result("a", swarm="1.yaml", status=1))
        model = self.folder / "b/model.safetensors"
        model.write_bytes(model.read_bytes()[:-4] + bytes(4))
        self.assertIn("does not verify: model.safetensors", self.take_result("b", status=1))
        self.call("run", "swarm.yaml", "--key=c.key", "--report=alone")
        self.assertIn("has no signed result", self.take_result("alone", status=1))
        (self.folder / "bare").mkdir()
        for name in "run.json", "model.safetensors":
            (self.folder / "c" / name).rename(self.folder / "bare" / name)
        self.assertIn("is not signed", self.take_result("bare", status=1))

    def test_a_single_node_on_one_thread_stops_early(self):
        (self.folder / "one.yaml").write_text(
            "{swarm: {nodes: 1}, topology: {kind: mesh}, data: {samples: 200},"
            " rounds: {max: 100000, until_loss_below: 100}, evaluation: {every: 2}}")
        result = json.loads(self.call("run", "one.yaml", "--threads=1", "--quiet", "--json=-"))
        self.assertLess(result["samples"], 5000)

    def test_the_inputs_of_a_changed_page_can_be_verified(self):
        self.call("run", "swarm.yaml", "--report=out")
        (self.folder / "out/report.html").write_text("as another release draws it")
        self.assertIn("--skip-page", self.call("verify", "out", status=1))
        self.assertIn("was not checked", self.call("verify", "out", "--skip-page"))
        (self.folder / "out/rounds.csv").write_text("round")
        self.call("verify", "out", "--skip-page", status=1)

    def test_a_starting_policy_competes_under_patience(self):
        (self.folder / "grid.yaml").write_text(
            "{swarm: {nodes: 2}, environment: {kind: grid}, strategy: {kind: q_learning},"
            " topology: {kind: star}, rounds: {max: 3}}")
        self.call("run", "grid.yaml", "--report=first")
        self.assertIn("no round improved on the starting model",
                      self.call("run", "grid.yaml", "--start-from=first",
                                *flags("rounds.patience=2", "rounds.min_delta=1000")))

    def test_a_liar_a_restart_and_early_stopping(self):
        settings = flags("aggregation.byzantine=1", "adversaries.nodes=[0]", "adversaries.scale=50",
                         "adversaries.claims=[examples, loss, metrics, columns, model]",
                         "rounds.max=1000", "rounds.patience=30", "rounds.min_delta=0.05",
                         "faults.work=50ms", "hosts.minimum=5")
        self.fleet.start(more=settings)
        self.assertTrue(self.fleet.wait_for_round("d", 3), self.fleet.log("d"))
        self.fleet.kill("d")
        self.fleet.start("d", more=settings)
        self.assertEqual(self.common_record("acdef")["stopped_by"], "no_improvement")
        self.assertGreater(self.fleet.result("d")["accuracy"], 0.9)

    def swarm_model(self, names):
        self.assertEqual(self.fleet.wait(*names), dict.fromkeys(names, 0),
                         [self.fleet.log(name)[-1000:] for name in names])
        agreed = self.fleet.result(names[0]).get("swarm_model")
        for name in names:
            self.assertEqual(self.fleet.result(name).get("swarm_model"), agreed)
            self.assertEqual(json.loads(self.call("verify", name, "--json"))["result_signers"],
                             list(names))
        return agreed

    def test_a_ring_agrees_on_a_model_and_pools_uneven_sites_across_a_checkpoint(self):
        rows = (self.folder / "b.csv").read_text(encoding="utf-8").splitlines(keepends=True)
        (self.folder / "b.csv").write_text("".join(rows[:41]), encoding="utf-8")
        settings = flags("topology.kind=ring", "hosts.agree_on_model=true", "checkpoint.every=1",
                         "strategy.schedule=constant")  # the default depends on rounds.max
        self.fleet.start(more=settings + flags("rounds.max=8"))
        whole = self.swarm_model("abcdef")
        results = [self.fleet.result(name) for name in "bcdef"]
        self.assertEqual(len({one["host_model"]["hash"] for one in results}), 5)
        self.assertEqual({one["model_hash"] for one in results}, {whole["hash"]})
        self.assertEqual(len({(self.folder / name / "model.safetensors").read_bytes()
                              for name in "bcdef"}), 1)
        self.assertEqual(self.call("predict", "b", "b.csv"),
                         self.call("predict", "b/model.safetensors", "b.csv"))
        found = [json.loads(self.call("evaluate", f"{name}/model.safetensors", f"{name}.csv",
                                      "--held-out", "--json")) for name in "bcdef"]
        right = sum(one["accuracy"] * one["examples"] for one in found)
        self.assertAlmostEqual(whole["accuracy"], right / sum(one["examples"] for one in found))
        for name in "bcdef":
            self.fleet.flags[name] += flags(f"checkpoint.path={name}.checkpoint")
        self.fleet.start(more=settings)
        self.assertNotEqual(self.swarm_model("abcdef"), whole)
        for name in "bcdef":
            self.fleet.flags[name] += ["--resume", f"{name}.checkpoint"]
        self.fleet.start(more=settings + flags("rounds.max=8"))
        self.assertEqual(self.swarm_model("abcdef"), whole)

    def test_a_run_folder_stands_for_the_agreed_model(self):
        self.fleet.start(more=flags("topology.kind=ring"))
        self.assertEqual(self.swarm_model("abcdef")["hosts"], 5)
        agreed = self.call("predict", "b/model.safetensors", "b.csv")
        for name in "bd":
            self.assertEqual(self.call("predict", name, "b.csv"), agreed)
            self.call("export", name, "-o", f"{name}.onnx")
        self.assertEqual(*((self.folder / f"{name}.onnx").read_bytes() for name in "bd"))
        self.assertNotEqual(self.call("predict", "b/host_model.safetensors", "b.csv"), agreed)
        stored = self.folder / "c"  # it gets the names of release 0.5.0, and then those of 0.4.0
        (stored / "model.safetensors").rename(stored / "swarm_model.safetensors")
        (stored / "host_model.safetensors").rename(stored / "model.safetensors")
        (stored / "prefer_swarm_model.txt").touch()
        self.assertEqual(self.call("predict", "c", "b.csv"), agreed)
        (stored / "prefer_swarm_model.txt").unlink()
        self.assertIn("is this host's own model", self.call("predict", "c", "b.csv"))
        for name in "bcdef":
            start = "c/swarm_model.safetensors" if name == "c" else name
            self.fleet.flags[name] = ["--start-from", start]
        self.fleet.flags["a"] = ["--start-from", "b"]
        self.fleet.start(more=flags("topology.kind=ring"))
        self.assertEqual(set(self.fleet.wait().values()), {0})

    def test_without_the_key_at_one_host_each_keeps_its_own_model_and_warns(self):
        self.fleet.start("c", more=flags("topology.kind=ring", "hosts.agree_on_model=false"))
        self.fleet.start(*"abdef", more=flags("topology.kind=ring"))
        self.assertIsNone(self.swarm_model("abcdef"))
        self.assertIn("hosts.agree_on_model is not set at c", self.fleet.log("e"))
        self.assertIn("is only this host's own model", self.call("predict", "e", "e.csv"))

    def test_hosts_that_stop_together_can_start_from_their_folders(self):
        gossip = flags("topology.kind=gossip", "rounds.patience=0", "evaluation.every=1")
        self.fleet.start(more=gossip + flags("rounds.max=5000", "faults.work=20ms"))
        for name in "bcdef":
            self.assertTrue(self.fleet.wait_for_round(name, 2), self.fleet.log(name))
        for name in "abcdef":
            self.fleet.signal(name, signal.SIGTERM)
        self.fleet.wait()
        results = [self.fleet.result(name) for name in "bcdef"]
        self.assertEqual({(one["stopped_by"], one["model_hash"]) for one in results},
                         {("interrupted", results[0]["result_record"]["model_hash"])})
        self.call("verify", "b")
        self.assertNotIn("own model", self.call("predict", "b", "b.csv"))
        self.fleet.forget()
        for name in "abcdef":
            self.fleet.flags[name] = ["--start-from", "b" if name == "a" else name]
        self.fleet.start(more=gossip)
        self.assertEqual(set(self.fleet.wait().values()), {0})

    def test_figures_that_a_defence_has_bounded_say_so(self):
        table = self.folder / "b.csv"
        table.write_text(table.read_text("utf-8").replace("well", "ill", 100), "utf-8")
        self.fleet.start(more=flags("hosts.agree_on_model=true", "aggregation.byzantine=1"))
        self.assertEqual(self.swarm_model("abcdef")["hosts"], 5)
        self.assertIn("the defence has bounded the hosts' figures", self.fleet.log("e"))

    def test_the_coordinator_states_the_epsilon_of_the_sites(self):
        self.fleet.start(more=flags(*PRIVATE))
        record = self.common_record("abcdef")
        self.assertAlmostEqual(record["epsilon"], 3, delta=0.05)
        self.assertEqual(self.fleet.result("a")["privacy"]["epsilon"], record["epsilon"])

    def test_a_site_without_masks_is_rejected_and_the_others_go_on(self):
        settings = flags("hosts.start_within=8s", "hosts.return_within=1s")
        self.fleet.start("f", more=settings)
        self.fleet.start(*"abcde", more=settings + flags("secure_aggregation.enabled=true",
                                                         "secure_aggregation.bucket_size=5"))
        site = self.common_record("abcde")["sites"][5]
        self.assertEqual((site["state"], site["rounds"]), ("absent", 0))
        self.assertEqual(self.fleet.wait("f"), {"f": 1})
        for name in "af":
            self.assertIn("secure_aggregation.enabled (", self.fleet.log(name))

    def test_rounds_with_too_few_sites_for_the_defence_count_for_nobody(self):
        settings = flags("hosts.start_within=8s", "hosts.return_within=1s")
        self.fleet.start("f", more=settings)
        self.fleet.start(*"abcde", more=settings + flags("aggregation.byzantine=2"))
        self.assertEqual(self.fleet.wait(), dict.fromkeys("abcdef", 1))
        sites = self.fleet.result("a")["result_record"]["sites"]
        self.assertEqual({site["rounds"] for site in sites}, {0})

    def test_a_second_run_keeps_the_first(self):
        records = []
        for _ in range(2):
            self.fleet.start()
            records.append(self.common_record("abcdef"))
        self.assertEqual(records[0]["model_hash"], records[1]["model_hash"])
        self.assertNotEqual(records[0]["run_id"], records[1]["run_id"])
        self.assertIn(records[0]["run_id"], self.call("verify", "b.1"))

    def test_a_model_carries_its_epsilon_into_the_next_run(self):
        (self.folder / "alone.yaml").write_text(
            SWARM.replace("{host}", "b").replace("hosts:", ""), encoding="utf-8")
        self.call("run", "alone.yaml", *flags(*PRIVATE), "--report", "first")
        self.call("run", "alone.yaml", *flags(*PRIVATE, "privacy.ledger=other.ledger"),
                  "--start-from", "first", "--json", "second.json")
        self.assertGreater(self.fleet.result("second")["privacy"]["epsilon"], 3.3)

    def test_a_stored_record_of_version_1_verifies(self):
        sample = pathlib.Path(__file__).resolve().parents[1] / "actors/audit/samples/result1"
        found = json.loads(self.call("verify", sample, "--json"))
        self.assertEqual(found["result_signers"], ["a", "b"])

    def test_a_site_with_a_ledger_must_choose_to_trust_the_root(self):
        settings = flags(*PRIVATE, "privacy.unit=member")
        self.fleet.flags["b"] += ["--ledger", "b.ledger"]
        self.assertIn("--trust-root", self.call(*self.fleet.words("b", *settings)[1:], status=2))
        self.call("privacy", "ledger", "b.ledger", "--trust-root")
        self.fleet.start(more=settings)
        self.assertAlmostEqual(self.common_record("abcdef")["epsilon"], 3, delta=0.05)

    def test_a_model_knows_the_unit_in_its_cells(self):
        for unit in "kg", "lb":
            rows = "".join(f"{w} {unit},{'ill' if w > 90 else 'well'}\n" for w in range(40, 140))
            (self.folder / f"{unit}.csv").write_text("w,label\n" + rows, encoding="utf-8")
            (self.folder / f"{unit}.yaml").write_text(
                SWARM.replace("{host}", unit).replace("hosts:", ""), encoding="utf-8")
        self.call("run", "kg.yaml", "--report", "first")
        self.call("predict", "first", "kg.csv")
        self.assertIn("'w' in 'kg'", self.call("predict", "first", "lb.csv", status=2))
        self.assertIn("'w' in 'kg'", self.call("run", "lb.yaml", "--start-from", "first", status=2))


if __name__ == "__main__":
    OneResult.starling = str(pathlib.Path(sys.argv.pop(1)).resolve())
    unittest.main()
