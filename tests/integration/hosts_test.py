#!/usr/bin/env python3
"""A swarm that spans processes does what it does in one.

Usage: hosts_test.py STARLING [UNITTEST OPTION]…
"""
import contextlib
import json
import os
import pathlib
import random
import re
import shlex
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import unittest

import hosts

SWARM = """\
swarm: {name: three, nodes: 6, seed: 7}
topology: {kind: mesh}
rounds: {max: 15, deadline: 5s, quorum: 1.0}
model: {kind: mlp, layers: [784, 16, 10]}
strategy: {kind: sgd, learning_rate: 0.1, batch: 16, local_steps: 5}
data: {kind: digits, samples: 1200}
hosts:
"""
BRIEFLY = "  start_within: 4s\n  return_within: 1s\n"


class Hosts(unittest.TestCase):
    starling = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-hosts-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        self.fleet = self.fleet_of(3)

    def fleet_of(self, count):
        fleet = hosts.Fleet(self.starling, self.folder,
                            [f"127.0.0.1:{port}" for port in hosts.free_ports(count)])
        self.addCleanup(fleet.close)
        return fleet

    def in_one_process(self, *more):
        done = subprocess.run([self.starling, "run", "swarm.yaml", "--quiet", "--json", "-", *more],
                              cwd=self.folder, capture_output=True, text=True, check=True,
                              env=hosts.clean_environment())
        return json.loads(done.stdout)

    def all_succeed(self, *names):
        ended = self.fleet.wait(*names)
        logs = "".join(f"\n{name}:\n{self.fleet.log(name)[-1500:]}" for name in ended)
        self.assertEqual(set(ended.values()), {0}, f"{ended}{logs}")

    def refused(self, *words, says):
        done = subprocess.run([self.starling, "node", *words], cwd=self.folder, text=True,
                              capture_output=True, check=False, env=hosts.clean_environment())
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertIn(says, done.stderr)

    def test_every_topology_ends_with_the_model_of_one_process_to_the_bit(self):
        for topology in ("{kind: mesh}", "{kind: star}", "{kind: hierarchical, layers: 2}"):
            with self.subTest(topology):
                self.fleet.write(SWARM.replace("{kind: mesh}", topology))
                alone = self.in_one_process()
                self.fleet.start()
                self.all_succeed()
                for name in self.fleet.names:
                    result = self.fleet.result(name)
                    self.assertEqual(result["rounds"], 15)
                    self.assertEqual(result["model_hash"], alone["model_hash"])
                    between = result["between_hosts"]
                    self.assertFalse([k for k in between if k.startswith("refused")], between)

    def test_a_large_model_goes_to_each_host_once(self):
        for topology in ("{kind: mesh}", "{kind: star}"):
            self.fleet.write(SWARM.replace("{kind: mesh}", topology + "\nexchange: {shards: off}")
                             .replace("[784, 16, 10]", "[784, 512, 10]"))  # 1.6 MB: two chunks
            alone = self.in_one_process()
            self.fleet.start()
            self.all_succeed()
            results = [self.fleet.result(name) for name in self.fleet.names]
            for result in results:
                self.assertEqual(result["model_hash"], alone["model_hash"], topology)
                for name in result["between_hosts"]:
                    self.assertFalse(name.startswith("refused"), name)
            # Both nodes of another host are sent the same model.
            self.assertGreater(results[0]["between_hosts"]["chunks_spared"], 50)

    def test_compressed_models_are_shorter_and_learn_as_well(self):
        self.fleet.write(SWARM)
        alone = self.in_one_process()
        for chain, share in (("zstd:1", 1.0), ("delta+int8", 0.5), ("delta+top_k:0.2+int8", 0.3)):
            with self.subTest(chain):
                self.fleet.write(SWARM + f"  compression: {chain}\n")
                self.fleet.start()
                self.all_succeed()
                for name in self.fleet.names:
                    result = self.fleet.result(name)
                    between = result["between_hosts"]
                    self.assertFalse([k for k in between if k.startswith("refused")], between)
                    self.assertGreater(between["bytes_saved"], 0)
                    self.assertLess(between["bytes_sent"],
                                    share * (between["bytes_sent"] + between["bytes_saved"]))
                    self.assertGreater(result["accuracy"], alone["accuracy"] - 0.05)
                    if chain.startswith("zstd"):
                        self.assertEqual(result["model_hash"], alone["model_hash"])

    def test_each_role_does_its_own_and_no_more(self):
        self.folder /= "five"
        self.folder.mkdir()
        self.fleet = self.fleet_of(5)
        self.fleet.roles = {"a": "coordinator", "b": "aggregator", "e": "observer"}
        self.fleet.nodes = {"a": 0, "b": 0, "c": 3, "d": 3, "e": 1}
        tree = SWARM.replace("nodes: 6", "nodes: 7")
        for topology in ("{kind: hierarchical, layers: 2}", "{kind: star}", "{kind: mesh}"):
            with self.subTest(topology):
                if topology == "{kind: star}":
                    self.fleet.roles["b"] = "contributor"
                    self.fleet.nodes = {"a": 0, "b": 2, "c": 2, "d": 2, "e": 1}
                if topology == "{kind: mesh}":
                    self.fleet.roles["a"] = "contributor"
                    self.fleet.nodes = {"a": 2, "b": 2, "c": 1, "d": 1, "e": 1}
                self.fleet.write(tree.replace("{kind: mesh}", topology))
                alone = self.in_one_process()
                self.fleet.start()
                self.all_succeed()
                for name in self.fleet.names:
                    result = self.fleet.result(name)
                    self.assertEqual(result["rounds"], 15, name)
                    self.assertFalse([k for k in result["between_hosts"]
                                      if k.startswith(("refused", "strangers"))], name)
                    if name != "b" or topology != "{kind: hierarchical, layers: 2}":
                        self.assertEqual(result["model_hash"], alone["model_hash"], name)

    def test_leaves_speak_with_their_gateway_alone(self):
        self.folder /= "five"
        self.folder.mkdir()
        self.fleet = self.fleet_of(5)
        self.fleet.addresses[2] = f"ws://{self.fleet.addresses[2]}/leaves"
        self.fleet.addresses[4] = "127.0.0.1:1"  # nobody may ask there
        self.fleet.roles = {"a": "coordinator", "b": "aggregator", "c": "gateway"}
        self.fleet.nodes = {"a": 0, "b": 0, "c": 0, "d": 4, "e": 4}
        self.fleet.gateways = {"e": "c"}
        self.fleet.flags["e"] = ["--listen", f"127.0.0.1:{hosts.free_ports(1)[0]}"]
        # The run lasts longer than a host waits before it tries to connect again.
        self.fleet.write(SWARM.replace("nodes: 6", "nodes: 8")
                         .replace("hosts:\n", "faults: {work: 100ms}\nhosts:\n")
                         .replace("{kind: mesh}", "{kind: hierarchical, layers: 2, branching: 4}"))
        alone = self.in_one_process()
        self.fleet.start()
        self.all_succeed()
        for name, others in {"a": 3, "b": 3, "c": 4, "d": 3, "e": 1}.items():
            result = self.fleet.result(name)
            self.assertEqual(result["between_hosts"]["connections"], others, name)
            self.assertEqual(result["rounds"], 15, name)
        self.assertEqual(self.fleet.result("a")["model_hash"], alone["model_hash"])
        self.fleet.gateways = {"d": "c"}
        self.fleet.write(SWARM.replace("nodes: 6", "nodes: 8")
                         .replace("{kind: mesh}", "{kind: hierarchical, layers: 2, branching: 4}"))
        self.refused(*self.fleet.words("a")[2:], says="runs on b, not at its gateway")

    def test_who_claims_another_role_than_the_file_is_a_stranger(self):
        self.fleet.roles = {"c": "observer"}
        self.fleet.write(SWARM.replace("quorum: 1.0", "quorum: 0.6"))
        observing = (self.folder / "swarm.yaml").read_text(encoding="utf-8")
        (self.folder / "own.yaml").write_text(observing.replace("observer", "contributor"),
                                              encoding="utf-8")
        self.fleet.start("a", "b", more=("--set", "hosts.start_within=2s"))
        words = ["own.yaml" if w == "swarm.yaml" else w for w in self.fleet.words("c")]
        with open(self.folder / "c.log", "a", encoding="utf-8") as log:
            self.fleet.running["c"] = subprocess.Popen(
                [*words, "--set=hosts.start_within=2s", "--set=hosts.return_within=1s"],
                cwd=self.folder, stderr=log, stdout=subprocess.DEVNULL,
                env=hosts.clean_environment())
        self.all_succeed("a", "b")
        self.assertGreater(self.fleet.result("a")["between_hosts"]["strangers"], 0)
        self.assertEqual(self.fleet.wait("c"), {"c": 1})

    def test_a_port_that_another_program_has_is_told(self):
        for kind, sort in (("udp", socket.SOCK_DGRAM), ("ws", socket.SOCK_STREAM)):
            with self.subTest(kind), socket.socket(type=sort) as taken:
                taken.bind(("127.0.0.1", 0))
                if kind == "ws":
                    taken.listen()
                ports = taken.getsockname()[1], *hosts.free_ports(1)
                (self.folder / kind).mkdir()
                fleet = hosts.Fleet(self.starling, self.folder / kind,
                                    [f"{kind}://127.0.0.1:{port}" for port in ports])
                self.addCleanup(fleet.close)
                fleet.write(SWARM.replace("nodes: 6", "nodes: 4"))
                fleet.start("a")
                self.assertNotEqual(fleet.wait("a")["a"], 0)
                self.assertIn("cannot be listened on", fleet.log("a"))

    def test_a_host_with_another_file_is_named_and_so_is_the_section(self):
        self.fleet.write(SWARM.replace("max: 15", "max: 3"))
        self.fleet.start("a", "b")
        self.fleet.start("c", more=("--set", "strategy.learning_rate=0.2", "--set",
                                    "checkpoint.path=c.checkpoint"))
        self.all_succeed()
        for name, others in {"a": "c", "b": "c", "c": "ab"}.items():
            said = [line for line in self.fleet.log(name).splitlines() if "differs" in line]
            self.assertEqual(sorted(said), [f"host {other}: its swarm file differs in strategy"
                                            for other in others], name)

    def test_a_host_with_another_starting_model_is_named(self):
        policy = "swarm: {nodes: 6}\ntopology: {kind: mesh}\nrounds: {max: 2}\n" \
                 "strategy: {kind: q_learning}\nenvironment: {kind: grid}\nhosts:\n"
        for swarm in (SWARM.replace("max: 15", "max: 2"), policy):
            self.fleet.write(swarm)
            self.in_one_process("--report", "first")
            self.in_one_process("--report", "other", "--set", "rounds.max=1")
            for start, named in ((None, ["host c"]), ("other", ["host c"]),
                                 ("first/model.safetensors", [])):
                self.fleet.forget()
                wait = ["--set=hosts.start_within=5s", "--set=hosts.return_within=1s"] * len(named)
                self.fleet.start("a", "b", more=("--start-from", "first", *wait))
                self.fleet.start("c", more=("--start-from", start, *wait) if start else wait)
                self.assertEqual(self.fleet.wait(), {"a": 0, "b": 0, "c": 1 if named else 0})
                said = ": is rejected, its settings differ in the model of --start-from"
                self.assertEqual([line.split(said)[0] for line in self.fleet.log("a").splitlines()
                                  if said in line], named)

    def test_a_third_may_lie_and_more_is_said_to_be_too_many(self):
        self.folder /= "five"
        self.folder.mkdir()
        self.fleet = self.fleet_of(5)
        self.fleet.nodes = {"a": 3, "b": 3, "c": 3, "d": 2, "e": 2}
        swarm = (SWARM.replace("nodes: 6", "nodes: 13").replace("max: 15", "max: 25")
                 .replace("hosts:\n",
                          "aggregation: {rule: trimmed_mean, byzantine: 4, detect: distance}\n"
                          "adversaries: {count: LIARS, attack: sign_flip, scale: 4}\nhosts:\n"))
        self.fleet.write(swarm.replace("LIARS", "0"))
        honest = self.in_one_process()
        for liars in (4, 5):
            with self.subTest(liars=liars):
                self.fleet.write(swarm.replace("LIARS", str(liars)))
                self.fleet.start()
                self.all_succeed()
                for name in ("a", "b", "c"):
                    result = self.fleet.result(name)
                    if liars == 4:
                        self.assertNotIn("guarantee_lost_in", result)
                        self.assertGreater(result["accuracy"], honest["accuracy"] - 0.05)
                    else:
                        self.assertLessEqual(result["guarantee_lost_in"], 12)
                        self.assertIn("guarantee lost", self.fleet.log(name))

    def test_what_a_liar_has_signed_is_shown_to_whoever_asks(self):
        self.fleet.write(SWARM.replace(
            "hosts:\n", "aggregation: {rule: trimmed_mean, byzantine: 1, detect: distance}\n"
            "adversaries: {count: 1, attack: sign_flip, scale: 4}\nhosts:\n"))
        self.fleet.start("a", more=("--evidence", "evidence"))
        self.fleet.start("b", "c")
        self.all_succeed()
        shown = list((self.folder / "evidence").glob("node-5-to-0-round-*.evidence"))
        self.assertIn(len(shown), range(1, 9))

        def check(*words):
            return subprocess.run([self.starling, "evidence", *words], cwd=self.folder, text=True,
                                  capture_output=True, check=False)
        one = shown[0].relative_to(self.folder)
        done = check(one, "--swarm", "swarm.yaml", "-o", "lie.npy")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn(f"signed by  {self.fleet.peers[2]}, host c\n", done.stdout)
        self.assertIn("of node 5 to node 0 for round", done.stdout)
        # The header of a .npy file takes 128 bytes.
        parameters = 784 * 16 + 16 + 16 * 10 + 10
        self.assertEqual((self.folder / "lie.npy").stat().st_size, 128 + 4 * parameters)
        forged = bytearray(shown[0].read_bytes())
        forged[-100] ^= 1
        shown[0].write_bytes(forged)
        done = check(one)
        self.assertEqual(done.returncode, 1)
        self.assertIn("proves nothing", done.stderr)

    def test_nodes_that_keep_models_of_their_own_learn_too(self):
        for topology in ("{kind: ring}", "{kind: gossip, fanout: 2}"):
            with self.subTest(topology):
                self.fleet.write(SWARM.replace("{kind: mesh}", topology))
                alone = self.in_one_process()
                self.fleet.start()
                self.all_succeed()
                for name in self.fleet.names:
                    self.assertGreater(self.fleet.result(name)["accuracy"],
                                       alone["accuracy"] - 0.1)

    def test_particles_find_the_same_best_point(self):
        self.fleet.write(SWARM.replace("strategy: {kind: sgd, learning_rate: 0.1, batch: 16, "
                                       "local_steps: 5}",
                                       "strategy: {kind: pso, particles: 5}\n"
                                       "objective: {kind: function, name: rastrigin, dimension: 3}"
                                       ).replace("max: 15", "max: 60"))
        alone = self.in_one_process()
        self.fleet.start()
        self.all_succeed()
        best = min(self.fleet.result(name)["loss"] for name in self.fleet.names)
        self.assertEqual(best, alone["loss"])

    def test_every_channel_carries_the_same_swarm(self):
        authority = hosts.Authority(self.folder, "authority")
        certificates = [authority.vouch(name) for name in self.fleet.names]
        ports = hosts.free_ports(6)
        for scheme, secured in (("udp://127.0.0.1:{}", False), ("tcp://127.0.0.1:{}", False),
                                ("ws://127.0.0.1:{}/swarm", False),
                                ("wss://localhost:{}/swarm", True),
                                ("shm:///starling-test-{}", False),
                                ("shm:///starling-test-{},udp://127.0.0.1:{}", False)):
            with self.subTest(scheme):
                self.fleet.addresses = [scheme.format(ports[i], ports[i]) for i in range(3)]
                for name, flags in zip(self.fleet.names, certificates):
                    self.fleet.flags[name] = flags if secured else []
                self.fleet.write(SWARM)
                alone = self.in_one_process()
                self.fleet.start()
                self.all_succeed()
                for name in self.fleet.names:
                    result = self.fleet.result(name)
                    self.assertEqual(result["model_hash"], alone["model_hash"])
                    self.assertEqual(result["between_hosts"]["connections"], 2)

    def test_mutual_tls_carries_the_same_swarm(self):
        self.fleet.write(SWARM)
        alone = self.in_one_process()
        authority = hosts.Authority(self.folder, "authority")
        for name in self.fleet.names:
            self.fleet.flags[name] = authority.vouch(name)
        self.fleet.start()
        self.all_succeed()
        for name in self.fleet.names:
            self.assertEqual(self.fleet.result(name)["model_hash"], alone["model_hash"])

    def test_another_authority_and_plain_tcp_get_nothing(self):
        self.fleet.write(SWARM.replace("quorum: 1.0", "quorum: 0.6") + BRIEFLY)
        authority = hosts.Authority(self.folder, "authority")
        stranger = hosts.Authority(self.folder, "stranger")
        self.fleet.flags["a"] = authority.vouch("a")
        self.fleet.flags["b"] = authority.vouch("b")
        for flags in (stranger.vouch("c"), []):
            with self.subTest(flags):
                self.fleet.flags["c"] = flags
                self.fleet.start()
                ended = self.fleet.wait()
                self.assertEqual(ended, {"a": 0, "b": 0, "c": 1})
                self.assertEqual(self.fleet.result("a")["between_hosts"]["connections"], 1)
                self.assertIn("the others did not come: a, b", self.fleet.result("c")["detail"])

    def flood(self, port):
        """Strangers that say nothing, half a handshake, or nonsense, and stay on the line."""
        context = ssl.create_default_context()
        said = ssl.MemoryBIO()
        shy = context.wrap_bio(ssl.MemoryBIO(), said, server_hostname="a")
        with contextlib.suppress(ssl.SSLWantReadError):
            shy.do_handshake()
        hello = said.read()
        noise = random.Random(5)
        for i in range(300):
            line = socket.create_connection(("127.0.0.1", port))
            self.addCleanup(line.close)
            with contextlib.suppress(ConnectionError):
                line.sendall((b"", hello[:50], hello, noise.randbytes(4096))[i % 4])

    def knock_without_certificate(self, port, authority):
        """Knows whom to believe, and has nothing to show."""
        context = ssl.create_default_context(cafile=self.folder / f"{authority.name}.pem")
        context.check_hostname = False
        with self.assertRaises(OSError), socket.create_connection(("127.0.0.1", port)) as line, \
                context.wrap_socket(line) as secured:
            if not secured.recv(1):
                raise ConnectionResetError

    def test_strangers_on_the_line_stop_nobody(self):
        authority = hosts.Authority(self.folder, "authority")
        for secured in (True, False):
            with self.subTest(mutual_tls=secured):
                self.fleet.write(SWARM)
                alone = self.in_one_process()
                for name in self.fleet.names:
                    self.fleet.flags[name] = authority.vouch(name) if secured else []
                self.fleet.forget()
                self.fleet.start("a", "b")
                ports = [int(address.split(":")[1]) for address in self.fleet.addresses[:2]]
                self.assertTrue(self.fleet.wait_for_port(ports[0]))
                self.assertTrue(self.fleet.wait_for_port(ports[1]))
                for port in ports:
                    self.flood(port)
                    if secured:
                        self.knock_without_certificate(port, authority)
                self.fleet.start("c")
                self.all_succeed()
                for name in self.fleet.names:
                    result = self.fleet.result(name)
                    self.assertEqual(result["model_hash"], alone["model_hash"])
                    if secured and name != "c":
                        self.assertGreater(result["between_hosts"]["handshakes_failed"], 200)

    def test_a_host_with_another_key_is_a_stranger(self):
        self.fleet.write(SWARM.replace("quorum: 1.0", "quorum: 0.6") + BRIEFLY)
        # It believes in a swarm file with its own key; the others have the true one.
        other = self.folder / "other"
        other.mkdir()
        impostor = hosts.Fleet(self.starling, other, self.fleet.addresses)
        self.addCleanup(impostor.close)
        impostor.peers[:2] = self.fleet.peers[:2]
        impostor.write(SWARM + BRIEFLY)
        self.fleet.start("a", "b")
        impostor.start("c")
        self.assertEqual(self.fleet.wait(), {"a": 0, "b": 0})
        self.assertEqual(impostor.wait(), {"c": 1})
        between = self.fleet.result("a")["between_hosts"]
        self.assertGreater(between["strangers"], 0)
        self.assertEqual(between["connections"], 1)

    def test_what_a_cut_connection_lost_comes_again_and_counts_once(self):
        port = hosts.free_ports(1)[0]
        relay = hosts.Relay(port, 3_000_000)
        self.addCleanup(relay.close)
        self.fleet.addresses[0] = f"127.0.0.1:{relay.port}"
        self.fleet.flags["a"] = ["--listen", f"127.0.0.1:{port}"]
        # With a majority rule, a would dial the others at once, and so pass the relay by.
        self.fleet.write(SWARM + "  continue_with: quorum\n")
        alone = self.in_one_process()
        self.fleet.start()
        self.all_succeed()
        for name, lost in {"a": 2, "b": 1, "c": 1}.items():
            result = self.fleet.result(name)
            self.assertEqual(result["between_hosts"]["connections_lost"], lost, name)
            self.assertEqual(result["model_hash"], alone["model_hash"], name)

    def test_a_host_that_is_killed_comes_back_and_catches_up(self):
        self.fleet.write(SWARM.replace("max: 15, deadline: 5s, quorum: 1.0",
                                       "max: 150, deadline: 1s, quorum: 0.6")
                         .replace("samples: 1200", "samples: 12000")
                         .replace("local_steps: 5", "local_steps: 20")
                         .replace("hosts:\n", "faults: {work: 30ms}\nhosts:\n"))
        alone = self.in_one_process()
        self.fleet.start()
        self.assertTrue(self.fleet.wait_for_round("b", 5))
        self.fleet.kill("b")
        self.assertTrue(self.fleet.wait_for_round("a", self.fleet.rounds("a") + 3))
        self.fleet.start("b")
        self.all_succeed()
        for name in self.fleet.names:
            result = self.fleet.result(name)
            self.assertEqual(result["rounds"], 150)
            self.assertGreater(result["accuracy"], alone["accuracy"] - 0.01)
        self.assertEqual(self.fleet.result("a")["between_hosts"]["connections_lost"], 1)

    def test_a_host_goes_on_from_its_checkpoint(self):
        self.fleet.write(SWARM.replace("max: 15", "max: 20")
                         .replace("hosts:\n", "checkpoint: {every: 5}\nhosts:\n"))
        alone = self.in_one_process()
        subprocess.run([self.starling, "keygen", "--checkpoint", "-o", "state.key"], check=True,
                       cwd=self.folder)

        def start(rounds, more=lambda name: ()):
            for name in self.fleet.names:
                self.fleet.start(name, more=("--set", f"checkpoint.path={name}.checkpoint",
                                             "--set", "checkpoint.key=state.key",
                                             "--set", f"rounds.max={rounds}", *more(name)))
            self.all_succeed()
        start(10)
        start(20, lambda name: ("--resume", f"{name}.checkpoint"))
        for name in self.fleet.names:
            result = self.fleet.result(name)
            self.assertEqual(result["per_round"][0]["round"], 11)
            self.assertTrue((self.folder / f"{name}.checkpoint").read_bytes()
                            .startswith(b"starling sealed file 1\n"))
            self.assertEqual(result["model_hash"], alone["model_hash"])

    def test_the_guide_takes_three_machines_to_a_trained_model(self):
        guide = (pathlib.Path(__file__).parents[2] / "docs/guides/deploy.md").read_text("utf-8")
        swarm = re.search(r"```yaml\n(.*?)```", guide, re.S).group(1)
        for i, port in enumerate(hosts.free_ports(3)):
            swarm = swarm.replace(f"10.0.0.{i + 1}:7600", f"127.0.0.1:{port}")
        (self.folder / "swarm.yaml").write_text(swarm, encoding="utf-8")
        environment = {**hosts.clean_environment(), "STARLING": self.starling}
        started = []
        for line in "".join(re.findall(r"```bash\n(.*?)```", guide, re.S)).splitlines():
            words = shlex.split(line)
            if words[0] == "starling":
                subprocess.run([self.starling, *words[1:], "--tls"], cwd=self.folder, check=True,
                               stdout=subprocess.DEVNULL, env=environment)
                continue
            with open(self.folder / "log", "a", encoding="utf-8") as log:
                started.append(subprocess.Popen([self.folder / "hosts" / words[0]], stderr=log,
                                                stdout=subprocess.DEVNULL, env=environment))
            self.addCleanup(started[-1].kill)
        self.assertEqual([p.wait(hosts.SECONDS_MAX) for p in started], [0, 0, 0])
        for name in ("ant", "bee", "cat"):
            home = self.folder / "hosts" / name
            result = json.loads((home / "report" / "run.json").read_text("utf-8"))
            self.assertGreater(result["accuracy"], 0.8)
            self.assertIn(result["run_id"], (home / "checkpoint.finished").read_text("utf-8"))

    def test_the_gateway_of_the_guide_is_one(self):
        guide = (pathlib.Path(__file__).parents[2] / "docs/guides/deploy.md").read_text("utf-8")
        swarm = re.findall(r"```yaml\n(.*?)```", guide, re.S)[2]
        swarm = re.sub(r"(10\.[0-9.]*|way\.example)", "127.0.0.1", swarm)
        swarm = swarm.replace("wss:", "ws:").replace("443", str(hosts.free_ports(1)[0]))
        self.folder /= "five"
        self.folder.mkdir()
        for peer in self.fleet_of(5).peers:
            swarm = swarm.replace("…", peer, 1)
        (self.folder / "swarm.yaml").write_text(swarm, encoding="utf-8")
        done = subprocess.run([self.starling, "node", "swarm.yaml", "--as", "way", "--key", "c.key",
                               "--set", "hosts.start_within=100ms",
                               "--set", "hosts.return_within=100ms"], cwd=self.folder, text=True,
                              capture_output=True, check=False, env=hosts.clean_environment())
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("the others did not come: top, near, ant, leaf", done.stderr + done.stdout)

    def test_sigterm_leaves_and_the_others_go_on(self):
        self.fleet.write(SWARM.replace("max: 15, deadline: 5s, quorum: 1.0",
                                       "max: 30, deadline: 500ms, quorum: 0.6")
                         .replace("hosts:\n", "faults: {work: 20ms}\nhosts:\n"))
        self.fleet.start()
        self.assertTrue(self.fleet.wait_for_round("c", 3))
        self.fleet.signal("c", signal.SIGTERM)
        self.assertEqual(self.fleet.wait("c"), {"c": 1})
        self.assertEqual(self.fleet.result("c")["stopped_by"], "interrupted")
        self.all_succeed("a", "b")
        self.assertEqual(self.fleet.result("a")["rounds"], 30)

    def test_without_the_others_a_host_says_who_is_missing(self):
        self.fleet.write(SWARM + "  start_within: 1s\n  return_within: 1s\n")
        self.fleet.start("b")
        self.assertEqual(self.fleet.wait(), {"b": 1})
        self.assertEqual(self.fleet.result("b")["detail"], "the others did not come: a, c")

    def test_what_does_not_fit_is_refused_before_anything_is_opened(self):
        file = self.fleet.write(SWARM)
        a = [file, "--key", "a.key", "--as", "a"]
        self.refused(file, "--key", "a.key", "--as", "d", says="no host 'd' (accepted: a, b, c)")
        self.refused(file, "--key", "a.key", "--as", "b", says="its peer is not that of the key")
        self.refused(file, "--key", "d.key", "--as", "a", says="--key: d.key")
        self.refused(*a, "--listen", "0.0.0.0:7600", says="need mutual TLS")
        self.refused(*a, "--listen", "here", says="--listen: 'here' has no port")
        self.refused(*a, "--certificate", "a.key", says="mutual TLS needs a certificate, its key")
        self.refused(*a, "--ca", "nowhere.pem", says="--ca: nowhere.pem")
        self.refused(*a, "--set", "swarm.nodes=7", says="the hosts have 6 nodes, the swarm 7")
        self.refused(*a, "--set", "hosts.compression=top_k:0.1", says="take delta+top_k:0.1")
        self.refused(*a, "--set", "hosts.compression=gzip", says="compression:")
        self.refused(*a, "--set", "adversaries.count=1", "--set",
                     "adversaries.attack=inner_product", says="works in one process only")
        self.fleet.addresses[1] = "192.0.2.1:7600"
        self.fleet.write(SWARM)
        self.refused(*a, says="need mutual TLS")
        (self.folder / "broken.key").write_text("starling-key 1\nsigning 00\n", encoding="utf-8")
        (self.folder / "broken.key").chmod(0o600)
        self.refused(file, "--key", "broken.key", "--as", "a", says="holds no keys: malformed")


if __name__ == "__main__":
    Hosts.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
