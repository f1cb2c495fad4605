#!/usr/bin/env python3
"""`starling provision`: hosts that have nothing but their folder and its start.sh learn together.

Usage: provision_test.py STARLING [UNITTEST OPTION]…
"""
import base64
import json
import os
import pathlib
import shutil
import ssl
import subprocess
import sys
import tempfile
import unittest
import zlib

import hosts

SWARM = """\
swarm: {name: three, nodes: 6, seed: 7}
topology: {kind: mesh}
rounds: {max: 10, deadline: 5s, quorum: 1.0}
model: {kind: mlp, layers: [784, 16, 10]}
strategy: {kind: sgd, learning_rate: 0.1, batch: 16, local_steps: 5}
data: {kind: digits, samples: 1200}
hosts:
  list:
"""


class Provision(unittest.TestCase):
    starling = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-provision-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        self.environment = {**hosts.clean_environment(), "STARLING": self.starling}

    def write(self, names="abc", swarm=SWARM):
        ports = hosts.free_ports(len(names))
        lines = "".join(f'    - {{name: {name}, address: "127.0.0.1:{port}", nodes: 2}}\n'
                        for name, port in zip(names, ports))
        (self.folder / "swarm.yaml").write_text(swarm + lines, encoding="utf-8")

    def call(self, *words, status=0):
        done = subprocess.run([self.starling, *words], cwd=self.folder, text=True, check=False,
                              capture_output=True, env=self.environment, timeout=hosts.SECONDS_MAX)
        self.assertEqual(done.returncode, status, f"{words}\n{done.stdout}{done.stderr}")
        return done.stdout if status == 0 else done.stderr

    def learn(self, folders):
        """Starts a host in each folder, from another one; the hashes of their models."""
        running = [subprocess.Popen([folder / "start.sh", "--quiet"], cwd="/", env=self.environment,
                                    stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
                   for folder in folders]
        for process in running:
            self.addCleanup(process.kill)
        for process in running:
            said = process.communicate(timeout=hosts.SECONDS_MAX)[1]
            self.assertEqual(process.returncode, 0, said)
        results = [json.loads((folder / "report" / "run.json").read_text("utf-8"))
                   for folder in folders]
        for result in results:
            self.assertEqual(result["rounds"], 10)
        return {result["model_hash"] for result in results}

    def test_three_hosts_learn_with_their_folders_alone(self):
        self.write()
        said = self.call("provision", "swarm.yaml", "--tls", "--archive")
        self.assertIn("hosts/authority.key.pem", said)
        elsewhere = []
        for name in "abc":  # as on a machine of its own
            home = self.folder / f"home of {name}"
            home.mkdir()
            subprocess.run(["tar", "-xzf", self.folder / "hosts" / f"{name}.tar.gz"], cwd=home,
                           check=True)
            elsewhere.append(home / name)
            self.assertEqual((home / name / "node.key").stat().st_mode & 0o777, 0o600)
            self.assertTrue((home / name / "hosts.signed").exists())
            self.assertFalse(list(home.rglob("organiser*")))
        shutil.rmtree(self.folder / "hosts")
        alone = json.loads(self.call("run", "swarm.yaml", "--quiet", "--json", "-"))
        self.assertEqual(self.learn(elsewhere), {alone["model_hash"]})

    def test_a_host_is_added_and_the_others_need_a_new_swarm_file_and_list_alone(self):
        self.write("ab")
        self.write("ab", SWARM.replace("nodes: 6", "nodes: 4"))
        self.call("provision", "swarm.yaml", "--tls")
        keys = {name: (self.folder / "hosts" / name / "node.key").read_bytes() for name in "ab"}
        port = hosts.free_ports(1)[0]
        said = self.call("provision", "swarm.yaml", "--add", "c", "--address",
                         f"localhost:{port}", "--nodes", "2")
        rows = {line.split()[0]: line for line in said.split("\n") if line}
        self.assertRegex(rows["a"], r" swarm\.yaml, hosts\.signed$")
        self.assertRegex(rows["c"], r" the folder$")
        for name, key in keys.items():
            self.assertEqual((self.folder / "hosts" / name / "node.key").read_bytes(), key)
        self.call("provision", "swarm.yaml", "--renew")
        # pylint: disable-next=protected-access
        card = ssl._ssl._test_decode_cert(str(self.folder / "hosts/c/certificate.pem"))
        self.assertEqual(card["subjectAltName"], (("DNS", "localhost"),))
        self.assertEqual(len(self.learn([self.folder / "hosts" / name for name in "abc"])), 1)

    def test_hosts_without_the_variables_run_the_swarm_that_config_prints_with_them(self):
        self.write(swarm=SWARM.replace("max: 10", "max: 3").replace("mesh", "gossip, fanout: 2"))
        plain = self.environment
        self.environment = {**plain, "STARLING_ROUNDS_MAX": "10", "STARLING_TOPOLOGY_KIND": "mesh",
                            "STARLING_MODEL_LAYERS": "[784, 12, 10]"}
        alone = json.loads(self.call("run", "swarm.yaml", "--quiet", "--json", "-"))
        self.assertIn("rounds.max from STARLING_ROUNDS_MAX", self.call("provision", "swarm.yaml"))
        self.assertNotIn("swarm.yaml\n", self.call("provision", "hosts/swarm.yaml"))
        self.environment = plain
        self.assertEqual(self.learn([self.folder / "hosts" / name for name in "abc"]),
                         {alone["model_hash"]})

    def test_a_variable_decides_whether_the_start_script_names_a_checkpoint(self):
        self.write(swarm="checkpoint: {automatic: false}\n" + SWARM)
        script = self.folder / "hosts/a/start.sh"
        self.call("provision", "swarm.yaml")
        self.assertNotIn("checkpoint.path=checkpoint", script.read_text())
        self.environment["STARLING_CHECKPOINT_AUTOMATIC"] = "true"
        self.call("provision", "swarm.yaml")
        self.assertIn("checkpoint.path=checkpoint", script.read_text())

    def test_a_host_is_added_and_removed_without_writing_a_variable_into_the_user_s_file(self):
        self.write(swarm="# mine\n" + SWARM)
        source, copy = self.folder / "swarm.yaml", self.folder / "hosts/a/swarm.yaml"
        before = source.read_text()
        self.environment["STARLING_ROUNDS_MAX"] = "77"
        self.call("provision", "swarm.yaml")
        self.call("provision", "swarm.yaml", "--add", "d", "--address", "127.0.0.1:7", "--nodes=2")
        self.assertEqual(source.read_text(), before.replace("nodes: 6", "nodes: 8") +
                         '    - {name: d, address: "127.0.0.1:7", nodes: 2}\n')
        self.assertRegex(copy.read_text(), "(?s)nodes: 8.*max: 77.*name: d")
        self.call("provision", "swarm.yaml", "--remove", "d")
        self.assertEqual(source.read_text(), before)
        self.environment["STARLING_SWARM_NODES"] = "6"
        self.assertIn("which STARLING_SWARM_NODES overrides",
                      self.call("provision", "swarm.yaml", "--remove", "c", status=2))

    def test_a_host_that_is_added_to_the_output_s_swarm_file_has_its_peer_id_there(self):
        self.write()
        self.call("provision", "swarm.yaml")
        self.call("provision", "hosts/swarm.yaml", "--add", "d", "--address", "127.0.0.1:7")
        self.assertEqual((self.folder / "hosts/swarm.yaml").read_text(),
                         (self.folder / "hosts/d/swarm.yaml").read_text())

    def test_a_fleet_and_a_guest_get_the_variables(self):
        self.write("ab", SWARM.replace("nodes: 6", "nodes: 4"))
        (self.folder / "fleet.yaml").write_text(json.dumps({"swarm": "swarm.yaml", "hosts": [
            {"name": name, "at": "here", "directory": f"work/{name}"} for name in "ab"]}))
        self.call("provision", "fleet.yaml")
        self.environment["STARLING_ROUNDS_MAX"] = "77"
        self.call("up", "hosts/fleet.yaml", "--services", "out")
        self.assertIn("max: 77", (self.folder / "out/a/swarm.yaml").read_text())
        file = self.folder / "hosts/swarm.yaml"
        file.write_text(file.read_text().replace("nodes: 4", "nodes: 5") +
                        "    - {name: guest, nodes: 1, peer: invited by a}\n")
        self.environment["STARLING_CHECKPOINT_PATH"] = "/only/here"
        ticket = self.call("invite", "hosts/swarm.yaml", "--key", "hosts/a/node.key")
        packed = base64.urlsafe_b64decode(ticket.strip().removeprefix("starling1") + "==")
        self.assertIn(b"max: 77", zlib.decompress(packed))
        self.assertNotIn(b"/only/here", zlib.decompress(packed))

    def test_every_command_with_a_swarm_file_rejects_a_wrong_variable(self):
        self.write()
        (self.folder / "fleet.yaml").write_text(json.dumps({"swarm": "swarm.yaml", "hosts": [
            {"name": name, "at": "here", "directory": name} for name in "abc"]}))
        self.environment["STARLING_ROUNDS_MAX"] = "many"
        for line in ("config swarm.yaml --print", "run swarm.yaml", "node swarm.yaml --as a",
                     "describe swarm.yaml", "provision swarm.yaml", "provision fleet.yaml",
                     "up fleet.yaml", "up swarm.yaml --on slurm", "status fleet.yaml",
                     "invite swarm.yaml --key a.key", "ban swarm.yaml",
                     "enroll swarm.yaml --agent door -o page", "evidence file --swarm swarm.yaml",
                     "export run --format result --swarm swarm.yaml -o out",
                     "rendezvous --listen 127.0.0.1:0 --swarm swarm.yaml"):
            with self.subTest(line):
                self.assertIn("STARLING_ROUNDS_MAX", self.call(*line.split(), status=2))

    def test_hosts_are_removed_and_their_keys_are_kept(self):
        self.write("abcd", SWARM.replace("nodes: 6", "nodes: 8"))
        self.assertIn("List 1 of the hosts", self.call("provision", "swarm.yaml"))
        said = self.call("provision", "--remove", "b", "swarm.yaml")
        for part in ("List 2 of the hosts", "Running hosts take it up", "hosts/b is kept"):
            self.assertIn(part, said)
        self.assertTrue((self.folder / "hosts/b/node.key").exists())
        self.assertNotIn("List ", self.call("provision", "swarm.yaml"))
        said = self.call("provision", "swarm.yaml", "--remove", "d", "--remove", "a",
                         "--danger-force-removal")
        self.assertRegex(said, "(?s)List 3 of the hosts.*two swarms")
        self.assertEqual(len(self.learn([self.folder / "hosts/c"])), 1)

    def test_an_edited_swarm_file_of_an_earlier_release_is_not_taken_for_list_1(self):
        self.write()
        self.call("provision", "swarm.yaml")
        for file in [*self.folder.rglob("hosts.signed"), *self.folder.rglob("organiser.*")]:
            file.unlink()
        file = self.folder / "hosts/swarm.yaml"
        lines = file.read_text().replace("nodes: 6", "nodes: 4").splitlines(keepends=True)
        file.write_text("".join(lines[:-1]))
        self.assertIn("List 2 of the hosts", self.call("provision", "hosts/swarm.yaml"))

    def test_roles_that_the_topology_lacks_are_rejected(self):
        self.write(swarm=SWARM.replace("mesh", "star"))
        file = self.folder / "swarm.yaml"
        file.write_text(file.read_text().replace("nodes: 2}", "nodes: 2, role: aggregator}"))
        self.assertIn("more hosts are aggregators", self.call("provision", "swarm.yaml", status=2))
        self.assertFalse((self.folder / "hosts").exists())

    def test_files_that_are_not_copied_are_named(self):
        self.write(swarm="radio:\n  key: gateway.key\n  agents:\n"
                         "    - {name: door, port: 'unix:door', public_key: door.pub}\n"
                         + SWARM.replace("mesh", "star"))
        said = self.call("provision", "swarm.yaml")
        self.assertEqual([line.split(":")[0] for line in said.splitlines() if "not copied" in line],
                         ["radio.key", "radio.agents.public_key"])

    def test_a_fleet_goes_up_with_what_was_made_for_it(self):
        self.write("ab", SWARM.replace("nodes: 6", "nodes: 4"))
        (self.folder / "fleet.yaml").write_text(
            "swarm: swarm.yaml\nhosts:\n  - {name: a, at: here, directory: work/a}\n"
            "  - {name: b, at: here, directory: work/b}\n", encoding="utf-8")
        self.assertIn("provision", self.call("up", "fleet.yaml", "--yes", status=2))
        self.call("provision", "fleet.yaml", "--tls")
        ended = json.loads(self.call("up", "hosts/fleet.yaml", "--yes", "--quiet", "--json", "-"))
        self.assertEqual([host["state"] for host in ended["hosts"]], ["succeeded"] * 2, ended)
        lists = (self.folder / "hosts/hosts.signed").read_bytes()
        self.assertEqual([file.read_bytes() for file in self.folder.rglob("work/*/hosts.signed")],
                         [lists] * 2)

    def test_the_start_script_finds_inputs_in_its_folder_first_and_then_where_the_caller_is(self):
        self.write()
        self.call("provision", "swarm.yaml")
        for name in ("my table.csv", "both", "hosts/a/both", "hosts/a/checkpoint", "state.key"):
            (self.folder / name).touch()
        (self.folder / "show").write_text('#!/bin/sh\nprintf "%s\\n" "$@" "$STARLING_DATA"\n')
        (self.folder / "show").chmod(0o755)
        done = subprocess.run(
            ["hosts/a/start.sh", "--data", "my table.csv", "--resume=checkpoint", "--start-from",
             "both", "--json", "state.key", "--set", "checkpoint.key=state.key"],
            cwd=self.folder, text=True, capture_output=True, check=True,
            env={**self.environment, "STARLING": "./show", "STARLING_DATA": "my table.csv"})
        here = self.folder.resolve()
        self.assertEqual(done.stdout.splitlines()[-10:], [
            "--data", f"{here}/my table.csv", "--resume=checkpoint", "--start-from", "both",
            "--json", "state.key", "--set", f"checkpoint.key={here}/state.key",
            f"{here}/my table.csv"])
        self.assertEqual(done.stderr, f"start.sh: takes {here}/hosts/a/both, not {here}/both\n")

    def test_it_says_that_hosts_ignore_the_checkpoint_path_and_how_to_set_one(self):
        self.write(swarm="checkpoint: {every: 5, path: shared}\n" + SWARM)
        self.assertIn("checkpoint.path is not used", self.call("provision", "swarm.yaml"))
        words = ["--quiet", "--set", "checkpoint.path=own"]
        started = [subprocess.Popen([self.folder / "hosts" / name / "start.sh", *words],
                                    env=self.environment, stdout=subprocess.DEVNULL)
                   for name in "abc"]
        for one in started:
            self.addCleanup(one.kill)
        self.assertEqual([one.wait(hosts.SECONDS_MAX) for one in started], [0] * 3)
        self.assertTrue((self.folder / "hosts/a/own").exists())

    def test_bad_input_is_refused_and_nothing_is_written(self):
        self.write()
        for words, says in (
                (["swarm.yaml", "--add", "a", "--address", "10.0.0.1:7600"], "a host 'a' already"),
                (["swarm.yaml", "--add", "d"], "--address"),
                (["swarm.yaml", "--add", "d", "--address", "10.0.0.1"], "10.0.0.1"),
                (["swarm.yaml", "--remove", "d"], "has no host 'd'"),
                (["swarm.yaml", "--remove=a", "--remove=b", "--remove=c"], "the last host"),
                (["swarm.yaml", "--remove=d", "--add=d", "--address=localhost:1"], "both name"),
                (["swarm.yaml", "--danger-force-removal"], "removes no host"),
                (["swarm.yaml", "--danger-force-removal", "--force"], "--force"),
                (["swarm.yaml", "--days", "0"], "1 to 3650"),
                (["none.yaml"], "none.yaml"),
                (["swarm.yaml", "-o", "swarm.yaml"], "is an input"),
                (["swarm.yaml", "-o", "swarm.yaml/hosts"], "cannot be made a folder")):
            with self.subTest(words):
                before = (self.folder / "swarm.yaml").read_bytes()
                status = 1 if "swarm.yaml/hosts" in words else 2
                self.assertIn(says, self.call("provision", *words, status=status))
                self.assertFalse((self.folder / "hosts").exists())
                self.assertEqual((self.folder / "swarm.yaml").read_bytes(), before)


if __name__ == "__main__":
    Provision.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
