#!/usr/bin/env python3
"""Firmware in QEMU learns beside servers, over emulated radios, sockets, a terminal and MQTT.

Usage: firmware_test.py STARLING TEST_DATA [UNITTEST OPTION]…   after deploy/firmware/build.sh
"""
import json
import os
import pathlib
import re
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import unittest
import urllib.request
import zlib

import msgpack
import paho.mqtt.client

import hosts

ROOT = pathlib.Path(__file__).resolve().parents[2]
IMAGES = ROOT / "build/firmware"
FLEET = (ROOT / "examples/radio_fleet.yaml").read_text(encoding="utf-8")
SWARM = """\
swarm: {name: leaves, nodes: 1, seed: 7}
topology: {kind: star}
rounds: {max: 3, deadline: 2min}
model: {kind: softmax}
strategy: {kind: sgd, learning_rate: 0.5, batch: 16, local_steps: 100}
data: {kind: digits, side: 8, samples: 2000}
"""


def framed(payload):
    """Of up to 248 bytes, on port 0."""
    whole = b"\0" + payload
    runs = (whole + zlib.crc32(whole).to_bytes(4, "little")).split(b"\0")
    return b"\0" + b"".join(bytes([len(run) + 1]) + run for run in runs) + b"\0"


class Firmware(unittest.TestCase):
    starling = data = None

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def call(self, *words, status=0):
        done = subprocess.run(words, cwd=self.folder, capture_output=True, text=True, timeout=600,
                              env=hosts.clean_environment(), check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        self.said = done.stderr
        return done.stdout

    def start(self, *words, **streams):
        process = self.enterContext(subprocess.Popen(
            words, cwd=self.folder, env=hosts.clean_environment(), **streams))
        self.addCleanup(process.kill)
        return process

    def write(self, *agents, swarm=SWARM, **radio):
        radio["agents"] = [{"name": f"leaf{i}", "port": "native", **one}
                           for i, one in enumerate(agents)]
        (self.folder / "swarm.yaml").write_text(
            swarm + (f"radio: {json.dumps(radio)}\n" if agents else ""), encoding="utf-8")

    def run_swarm(self, *sets, virtual=True, status=0):
        return json.loads(self.call(
            self.starling, "run", "swarm.yaml", "--json", "-", *["--virtual-time"] * virtual,
            "--restart", *(f"--set={one}" for one in sets), status=status) or "null")

    def boot(self, image, serial, *more, **streams):
        return self.start("qemu-system-arm", "-M", image.parent.name, "-kernel", image,
                          "-nodefaults", "-display", "none", "-semihosting", "-serial", serial,
                          *more, stderr=subprocess.DEVNULL, **streams)

    def enrolled(self, image, serial, **agent):
        """A board with the keys that a user would give it."""
        for key in "gateway.key", "leaf.key":
            self.call(self.starling, "keygen", "--force", "-o", key)
        self.write({"profile": image.stem, "public_key": "leaf.key.pub", "drift": 0, **agent},
                   key="gateway.key")
        self.call(self.starling, "enroll", "swarm.yaml", "--agent", "leaf0", "--force", "-o",
                  "page.bin", *["--key", "leaf.key"] * (image.stem == "embedded_alloc"))
        self.assertEqual((self.folder / "page.bin").stat().st_mode & 0o777, 0o600)
        return self.boot(image, serial, "-device", "loader,file=page.bin,addr=0x100000",
                         stdout=subprocess.PIPE)

    def test_the_fleet_learns_and_its_faults_show_in_the_counters(self):
        self.write(swarm=FLEET)
        result = self.run_swarm()
        self.assertIn("runs 10000 times as fast", self.said)
        self.assertEqual(len(re.findall(r"embedded_\w+, static RAM \d+ B, worst stack [1-9]",
                                        self.said)), 5)
        agents = result["agents"]
        self.assertEqual(agents["field"]["sessions"], 2)
        self.assertEqual(agents["barn"]["updates"] + agents["barn"].get("rounds_unchanged", 0), 14)
        self.assertGreater(agents["door"]["signatures_verified"], 50)
        self.assertEqual({one["refused damaged_frame"] for one in agents.values()}, {0})
        calm = re.sub(r", (reboots_in|silent_from|lies): \w+", "", FLEET)
        self.write(swarm=re.sub(r'"qemu:[\w-]+"', "native", calm))
        self.assertAlmostEqual(result["accuracy"], self.run_swarm()["accuracy"], delta=0.01)

    def test_two_boards_learn_among_peers_as_they_do_in_a_hierarchy(self):
        self.write({"port": "qemu:mps2-an500"}, {"port": "qemu:mps2-an386", "link": "ble"})
        sets = "swarm.nodes=6", "rounds.max=12", "rounds.deadline=10min"
        expected = self.run_swarm(*sets, "topology.kind=hierarchical")["accuracy"]
        for kind in "gossip", "ring":
            result = self.run_swarm(*sets, f"topology.kind={kind}")
            self.assertAlmostEqual(result["accuracy"], expected, delta=0.02)
            for counts in result["agents"].values():
                self.assertEqual((counts["updates"] + counts.get("rounds_unchanged", 0),
                                  counts["final_models"]), (12, 1))

    def test_a_silent_board_delays_its_neighbours_once_under_a_robust_rule(self):
        self.write({"silent_from": 3}, {"lies": True})
        result = self.run_swarm("swarm.nodes=8", "rounds.max=12", "topology.kind=mesh",
                                "aggregation.rule=trimmed_mean", "aggregation.byzantine=2")
        self.assertEqual((result["rounds"], result["agents"]["leaf0"]["rounds_missed"]), (12, 10))
        self.assertLess(result["virtual_seconds"], 120)
        self.assertGreater(result["accuracy"], 0.8)

    def test_mixed_tiers_stay_within_a_point_of_full_precision(self):
        lora = {"link": "lora", "coding": "int4", "top_k": 600, "loss": 0.1}
        wifi = {"link": "wifi", "coding": "fp16", "profile": "embedded_alloc", "gap": "5s"}
        right = []
        for agents in (), (lora, {**lora, "parity": "ts004"}, wifi, wifi):
            self.write(*agents, swarm=FLEET.partition("aggregation:")[0], speed=100_000)
            # Servers see as many samples in a round as an agent holds.
            sets = "rounds.max=300", "strategy.batch=8", "strategy.local_steps=12"
            right.append(statistics.median(self.run_swarm(f"swarm.seed={seed}", *sets)["accuracy"]
                                           for seed in range(3)))
        print("right with servers alone, and with mixed tiers:", right)
        self.assertAlmostEqual(*right, delta=0.01)

    def test_a_late_update_counts_in_a_later_round_unless_it_is_too_stale(self):
        self.write({"link": "lora", "data_rate": 5, "drift": 0})
        sets = "swarm.nodes=2", "rounds.deadline=5s", "rounds.max=20"
        result = self.run_swarm(*sets)
        self.assertEqual(result["trace_hash"], self.run_swarm(*sets)["trace_hash"])
        counted = result["agents"]["leaf0"]
        self.assertEqual(counted["updates_stale"] + counted["rounds_missed"], 20)
        self.assertGreater(result["accuracy"], 0.3)
        strict = self.run_swarm(*sets, "rounds.staleness_max=0")["agents"]["leaf0"]
        self.assertEqual(strict["refused too_stale"] + strict["rounds_missed"], 20)

    def test_a_gateway_among_hosts_serves_its_agents(self):
        fleet = hosts.Fleet(self.starling, self.folder,
                            [f"127.0.0.1:{port}" for port in hosts.free_ports(2)])
        self.addCleanup(fleet.close)
        fleet.roles, fleet.nodes = {"a": "gateway", "b": "coordinator"}, {"a": 4, "b": 3}
        fleet.write(FLEET.replace("max: 20, deadline: 12s", "max: 3, deadline: 2min") + "hosts:\n")
        fleet.start()
        self.assertEqual(fleet.wait(), {"a": 0, "b": 0}, fleet.log("a"))
        self.assertEqual([one["updates"] for one in fleet.result("a")["agents"].values()], [3] * 4)
        self.assertNotIn("agents", fleet.result("b"))

    def test_an_enrolled_board_signs_its_updates_on_each_kind_of_serial_line(self):
        port = hosts.free_ports(1)[0]
        listens = ",server=on,wait=off"
        for ours, theirs in ((f"tcp://127.0.0.1:{port}",
                              f"tcp:127.0.0.1:{port},nodelay=on{listens}"),
                             ("unix:line", f"unix:line{listens}"), (f"{self.folder}/tty", "pty")):
            board = self.enrolled(IMAGES / "mps2-an500/embedded_alloc.elf", theirs, port=ours)
            if theirs == "pty":
                os.symlink(re.search(rb"/dev/\S+", board.stdout.readline())[0], ours)
            result = self.run_swarm(virtual=False)
            self.assertEqual(result["agents"]["leaf0"]["updates"], 3, ours)
            self.assertGreater(result["accuracy"], 0.3)
        self.call(self.starling, "keygen", "--force", "-o", "gateway.key")
        self.assertEqual(self.run_swarm(virtual=False, status=1)["agents"]["leaf0"]["updates"], 0)
        self.assertIn("agent leaf0 is rejected: other_key", self.said)

    def test_an_image_without_libsodium_learns_its_own_samples_through_mosquitto(self):
        build = (ROOT / "deploy/firmware/build.sh", "--symmetric", "--out", ".", "mps2-an385",
                 "--profile", "embedded_min", "--samples", self.signs_table())
        self.call(*build, "--parameters", "5000", status=1)
        self.assertIn("more parameters than the profile has room for", self.said)
        self.call(*build, "--parameters", "6")
        port = hosts.free_ports(1)[0]
        self.start(shutil.which("mosquitto") or "/usr/sbin/mosquitto", "-p", str(port),
                   stderr=subprocess.DEVNULL)
        self.assertTrue(hosts.Fleet.wait_for_port(port))
        with socket.create_server(("127.0.0.1", 0)) as listener:
            self.enrolled(self.folder / "mps2-an385/embedded_min.elf",
                          f"tcp:127.0.0.1:{listener.getsockname()[1]},nodelay=on",
                          port=f"mqtt://127.0.0.1:{port}/farm/leaf", samples="own", link="wifi")
            line = self.enterContext(listener.accept()[0])
        modem = paho.mqtt.client.Client(paho.mqtt.client.CallbackAPIVersion.VERSION2)
        modem.on_message = lambda _, __, message: line.sendall(message.payload)
        modem.connect("127.0.0.1", port)
        modem.subscribe("farm/leaf/down")
        modem.loop_start()
        self.addCleanup(modem.disconnect)
        threading.Thread(daemon=True, target=lambda: [
            modem.publish("farm/leaf/up", up) for up in iter(lambda: line.recv(999), b"")]).start()
        self.run_swarm(virtual=False, status=1)
        self.assertIn("is rejected: model_too_large", self.said)
        result = self.run_swarm("data.kind=csv", "data.path=rows.csv", "data.scale=none",
                                virtual=False)
        self.assertEqual((result["agents"]["leaf0"]["updates"], result["accuracy"]), (3, 1))

    def released_image(self, commit):
        released = subprocess.run(["git", "-C", ROOT, "archive", commit], capture_output=True)
        if released.returncode != 0:
            self.skipTest("this clone lacks the release")
        subprocess.run(["tar", "-x", "-C", self.folder], input=released.stdout, check=True)
        self.call(self.folder / "deploy/firmware/build.sh", "--sodium", IMAGES / "libsodium",
                  "--profile", "embedded_min", "--samples", self.signs_table(), "mps2-an386")
        return self.folder / "build/firmware/mps2-an386/embedded_min.elf"

    def test_an_image_of_release_0_4_is_rejected_by_name(self):
        image = self.released_image("9fc7fca9")
        self.write({"port": "qemu:mps2-an386"}, images=str(image.parents[1]))
        self.run_swarm(status=1)
        self.assertIn("is rejected: old_image (its firmware is older than release 0.5.0", self.said)

    def test_an_image_of_release_0_5_trains(self):
        image = self.released_image("d02e95c8")
        self.enrolled(image, "unix:line,server=on,wait=off", port="unix:line", link="lora",
                      data_rate=5, samples="own")
        result = self.run_swarm("data.kind=csv", "data.path=rows.csv", "data.scale=none",
                                virtual=False)
        counts = result["agents"]["leaf0"]
        self.assertEqual((counts["updates"], counts["final_models"], result["accuracy"]), (3, 1, 1))
        self.write(*[{"port": "qemu:mps2-an386", "link": "lora", "drift": 0}] * 2, speed=10_000,
                   images=str(image.parents[1]))
        result = self.run_swarm("swarm.nodes=2")
        self.assertEqual([one["updates"] for one in result["agents"].values()], [3, 3])

    def test_gateways_wait_for_each_others_boards_and_fail_if_none_has_samples(self):
        fleet = hosts.Fleet(self.starling, self.folder,
                            [f"127.0.0.1:{port}" for port in hosts.free_ports(2)])
        self.addCleanup(fleet.close)
        fleet.nodes = {"a": 2, "b": 2}
        ring = SWARM.replace("nodes: 1", "nodes: 4").replace("star", "ring").replace("2min", "4s")
        for samples, status in ("streamed", 0), ("own", 1):
            agents = [{"name": f"leaf{i}", "port": "native", "samples": samples if i < 2 else "own"}
                      for i in range(4)]
            fleet.write(f"{ring}radio: {json.dumps({'agents': agents})}\nhosts:\n")
            fleet.start()
            self.assertEqual(fleet.wait(), {"a": status, "b": status}, fleet.log("a"))
            self.assertIn("has no samples", fleet.log("b"))
            self.assertEqual([fleet.result(host)["rounds"] for host in "ab"], [3 - 3 * status] * 2)
        self.assertIn("no board could train in round 1", fleet.log("a") + fleet.log("b"))

    def signs_table(self):
        rows = [f"{(-1) ** i},{i % 7 / 7},{i % 2}\n" for i in range(200)]
        (self.folder / "rows.csv").write_text("".join(["x,y,label\n", *rows]))
        return "rows.csv"

    def test_the_guide_leads_to_a_signed_update(self):
        guide = (ROOT / "docs/guides/firmware.md").read_text(encoding="utf-8")
        (self.folder / "build").symlink_to(ROOT / "build")
        printed = self.call("sh", "-c", 'PATH="$0:$PATH"\n' + "".join(re.findall(
            "run: firmware -->\n```sh\n(.*?)```", guide, re.S)), os.path.dirname(self.starling))
        self.assertRegex(printed, "door: updates 3, .*signatures_verified")
        self.assertIn("worst stack", self.said)

    def test_prometheus_gets_the_counters_of_each_agent(self):
        self.write({"name": 'a"b'})
        run = self.start(self.starling, "run", "swarm.yaml", "--metrics=127.0.0.1:0",
                         "--set=rounds.max=9999", stderr=subprocess.PIPE, text=True)
        port = run.stderr.readline().split()[-1]
        next(line for line in run.stderr if line.startswith("round"))
        with urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics") as answer:
            page = answer.read()
        self.assertIn(rb'starling_agent_sessions_total{agent="a\"b"} 1', page)
        subprocess.run(["promtool", "check", "metrics"], input=page, check=True)

    def test_what_firmware_or_the_law_cannot_do_is_refused_at_the_start(self):
        for agent, sets, says in (
                ({}, ["data.side=28"], "at most 128 inputs"),
                ({}, ["model.kind=mlp", "model.layers=[64,99,10]"], "at most 4096 parameters"),
                ({}, ["strategy.kind=adam"], "use strategy.kind: sgd"),
                ({"top_k": 1025}, [], "at most 1024"),
                ({"link": "lora"}, ["radio.megahertz=868.65"], "no sub-band"),
                ({"data_rate": 5}, ["radio.region=us915"], "0 … 4"),
                ({"port": "qemu:esp32"}, [], "build.sh"),
                ({"port": "COM3"}, [], "accepted: /dev/TTY"),
                ({"port": "unix:line"}, [], "starling keygen"),
                ({"port": "unix:line", "link": "ble"}, [], "samples: own")):
            self.write(agent)
            self.run_swarm(*sets, virtual=False, status=2)
            self.assertIn(says, self.said)
        shared = {"port": "unix:line", "link": "lora", "samples": "own"}
        for agents, says in (([{"modem": "kiss"}], "needs a real port"),
                             ([{"port": "unix:line", "modem": "kiss"}], "samples: own"),
                             ([{"port": "unix:line"}] * 2, "cable of its own"),
                             ([{**shared, "link": "ble"}] * 2, "each needs its own"),
                             ([shared, {**shared, "data_rate": 5}], "shares its port with leaf0")):
            self.write(*agents)
            self.run_swarm("swarm.nodes=2", virtual=False, status=2)
            self.assertIn(says, self.said)

    def test_a_board_reads_every_encoding_of_the_msgpack_suite(self):
        suite = pathlib.Path(self.data, "msgpack/msgpack-test-suite.json")
        if not suite.exists():
            self.skipTest("no msgpack in the test data")
        board = self.boot(IMAGES / "mps2-an386/transcoder.elf", "stdio",
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.assertEqual(board.stdout.read(1), b"\0")
        for entries in json.loads(suite.read_text(encoding="utf-8")).values():
            for digits in (digits for entry in entries for digits in entry["msgpack"]):
                given = bytes.fromhex(digits.replace("-", ""))
                board.stdin.write(framed(given))
                board.stdin.flush()
                back = b"".join([board.stdout.read(1), *iter(lambda: board.stdout.read(1), b"\0")])
                self.assertEqual(back + b"\0", framed(msgpack.packb(
                    msgpack.unpackb(given), use_single_float=given[0] == 0xca)), digits)

    def test_sizes_and_counts_of_instructions_keep_their_bounds(self):
        rows = map(json.loads, self.call(self.starling, "bench", "firmware", "--json").splitlines())
        found = {" ".join(row["case"].values()): row["value"] for row in rows}
        for what, most in {"386 codec flash": 2700, "386 bench encode": 350,
                           "386 bench decode": 400, "386 link flash": 16 << 10,
                           "386 link static_ram": 3 << 10, "385 embedded_min flash": 40 << 10,
                           "386 embedded_min flash": 22_900 + 2048,
                           "385 embedded_alloc flash": 112 << 10, "500 bench step_f32": 60_000,
                           "500 bench inference_f32": 7100,
                           "500 bench step_and_serialise_16384": 500_000}.items():
            self.assertIn(found[f"mps2-an{what}"], range(100, most + 1), what)

    def test_an_image_that_could_run_out_of_memory_is_not_built(self):
        for body, says in (("{ volatile char big[9000]; big[0] = 1; }", "bytes of stack"),
                           ("{ on_reset(); }", "calls itself"),
                           ("{} void _sbrk(void) {}", "has an allocator")):
            (self.folder / "a.c").write_text(
                f'void on_reset(void) {body}\n__attribute__((section(".vectors"))) '
                "void (*const vectors[])(void) = {on_reset, on_reset};")
            self.call("arm-none-eabi-gcc", "-mcpu=cortex-m3", "-nostdlib", "a.c", "-oa.elf",
                      "-L", ROOT / "deploy/firmware/boards/runtime",
                      "-T", ROOT / "deploy/firmware/boards/mps2/mps2.ld")
            self.call(ROOT / "deploy/firmware/check_image.py", "a.elf", status=1)
            self.assertIn(says, self.said)


if __name__ == "__main__":
    Firmware.starling = os.path.abspath(sys.argv.pop(1))
    Firmware.data = os.environ.get("STARLING_TEST_DATA", sys.argv.pop(1))
    unittest.main()
