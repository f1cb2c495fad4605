#!/usr/bin/env python3
"""An agent trains through Mosquitto on loopback: network servers, logins, TLS and outages.

Usage: mqtt_test.py STARLING AGENT_PROCESS [UNITTEST OPTION]…
"""
import getpass
import json
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import unittest

from network_server import ChirpStack, Modem, ThingsStack

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests/integration"))
import hosts  # noqa: E402

USER, PASSWORD = "farm@acme", "NNSXS.grün 7"
LOGIN = {"user": USER, "password_file": "password"}
PASSWORDS = "password_file users\n"
ANONYMOUS = "allow_anonymous true\n"
TLS = "cafile ca.pem\ncertfile ca-broker.pem\nkeyfile ca-broker.key.pem\n"
SWARM = """\
swarm: {name: farm, nodes: 1, seed: 7}
topology: {kind: star}
rounds: {max: 2, deadline: 4min}
model: {kind: softmax}
strategy: {kind: sgd, learning_rate: 0.5, batch: 16, local_steps: 20}
data: {kind: csv, path: rows.csv, scale: none}
"""


class Mqtt(unittest.TestCase):
    starling = agent_process = None

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = hosts.clean_environment()
        self.port, self.server_port = hosts.free_ports(2)
        self.authority = hosts.Authority(self.folder, "ca")
        self.authority.vouch("broker", "IP:127.0.0.1")
        self.put("rows.csv", "x,y,label\n" + "".join(
            f"{(-1) ** i},{i % 7 / 8},{i % 2}\n" for i in range(200)))
        self.put("password", PASSWORD + "\n")
        self.call("mosquitto_passwd", "-b", "-c", "users", USER, PASSWORD)
        self.call(self.starling, "keygen", "-o", "gateway.key")

    def put(self, name, text, encoding="utf-8", mode=0o600):
        (self.folder / name).write_bytes(text.encode(encoding))
        (self.folder / name).chmod(mode)

    def call(self, *words, status=0):
        done = subprocess.run(words, cwd=self.folder, capture_output=True, text=True, timeout=600,
                              env=self.environment, check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        self.assertNotIn("NNSXS", done.stdout + done.stderr)
        return done

    def start(self, *words, **streams):
        process = self.enterContext(
            subprocess.Popen(words, cwd=self.folder, env=self.environment, **streams))
        self.addCleanup(process.kill)
        return process

    def start_gateway(self, *flags):
        return self.start(self.starling, "run", "swarm.yaml", "--json", "-", *flags,
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)

    def await_line(self, process, text):
        for line in process.stderr:
            if text in line:
                return line
        return self.fail(f"it ended without printing {text}")

    def start_broker(self, settings):
        """The settings apply to the gateway's listener. The network server has its own."""
        self.put("broker.conf", f"per_listener_settings true\nuser {getpass.getuser()}\n"
                 f"listener {self.server_port} 127.0.0.1\n{ANONYMOUS}"
                 f"listener {self.port} 127.0.0.1\n{settings}")
        broker = self.start(shutil.which("mosquitto") or "/usr/sbin/mosquitto", "-c", "broker.conf",
                            stderr=subprocess.PIPE, text=True)
        self.await_line(broker, " running")
        return broker

    def write_swarm(self, scheme, kind=Modem, more_agents=(), keys=None, **login):
        agent = {"name": "leaf", "port": f"{scheme}://127.0.0.1:{self.port}/{kind.topic}",
                 "samples": "own", "drift": 0, **kind.keys, **(keys or {})}
        radio = {"key": "gateway.key", "mqtt": login, "agents": [agent, *more_agents]}
        self.put("swarm.yaml", f"{SWARM}radio: {json.dumps(radio)}\n")

    def start_device(self, kind=Modem):
        self.call(self.starling, "enroll", "swarm.yaml", "--agent", "leaf", "-o", "page.bin")
        device = kind(self.server_port, self.start(
            self.agent_process, "page.bin", stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        self.addCleanup(device.close)
        self.assertTrue(device.subscribed.wait(120))
        return device

    def assert_trained(self, printed):
        result = json.loads(printed)
        counts = result["agents"]["leaf"]
        self.assertEqual((counts["updates"], counts["final_models"], result["accuracy"]), (2, 1, 1))
        self.assertEqual(counts["refused malformed_packet"], 0)

    def train(self, *flags):
        """Returns the log. No file that the run writes may contain the password."""
        done = self.call(self.starling, "run", "swarm.yaml", "--json", "-", "--report", "report",
                         "--set=checkpoint.every=1", "--set=checkpoint.path=checkpoint", *flags)
        self.assert_trained(done.stdout)
        self.assertTrue((self.folder / "checkpoint").exists())
        for file in self.folder.rglob("*"):
            if file.is_file() and file.name != "password":
                self.assertNotIn(b"NNSXS", file.read_bytes(), file)
        return done.stderr

    def assert_rejected(self, pattern, *flags):
        done = self.call(self.starling, "run", "swarm.yaml", *flags, status=2)
        self.assertRegex(done.stderr, pattern)

    def test_an_agent_trains_through_chirpstack_with_a_client_certificate(self):
        self.start_broker(ANONYMOUS + TLS + "require_certificate true\n")
        self.authority.vouch("gateway")
        self.write_swarm("mqtts", ChirpStack, ca_file="ca.pem", cert_file="ca-gateway.pem",
                         key_file="ca-gateway.key.pem")
        self.start_device(ChirpStack)
        self.assertIn("agent leaf: ChirpStack reports DOWNLINK_GATEWAY: busy", self.train())
        self.assertIn("counts towards the duty cycle", self.train())

    def test_an_agent_trains_through_the_things_stack_with_a_key_from_the_environment(self):
        self.start_broker(PASSWORDS + TLS)
        self.environment.update(STARLING_MQTT_PASSWORD=PASSWORD, SSL_CERT_FILE="ca.pem")
        self.write_swarm("mqtts", ThingsStack, user=USER)
        self.start_device(ThingsStack)
        self.assertIn("agent leaf: The Things Stack reports schedule: busy", self.train())

    def test_downlinks_in_us915_fit_the_rate_of_rx2(self):
        self.start_broker(ANONYMOUS)
        self.write_swarm("mqtt", ChirpStack, keys={"data_rate": 3, "coding": "fp16"})
        server = self.start_device(ChirpStack)
        server.lost_one, server.downlink_max = True, 53
        self.train("--set=radio.region=us915")
        self.assertEqual(server.discarded, [])
        self.assertGreater(server.longest["up"], 53)

    def test_downlinks_for_an_absent_device_do_not_outlast_the_run(self):
        self.start_broker(ANONYMOUS)
        for kind in ChirpStack, ThingsStack:
            self.write_swarm("mqtt", kind)
            (self.folder / "page.bin").unlink(missing_ok=True)
            server = self.start_device(kind)
            server.reachable = False
            gateway = self.start_gateway()
            with server.changed:
                self.assertTrue(server.changed.wait_for(lambda: server.queue, 120))
                gateway.terminate()
                gateway.communicate()
                if kind is ThingsStack:
                    self.assertTrue(server.changed.wait_for(lambda: not server.queue, 120))
                server.transmit(minutes_later=3)
                self.assertFalse(server.lost_one)

    def test_a_password_file_from_windows_works_and_its_use_without_tls_is_reported(self):
        self.start_broker(PASSWORDS)
        self.put("password", PASSWORD + "\r\n", "utf-8-sig")
        self.write_swarm("mqtt", **LOGIN)
        self.start_device()
        self.assertIn("unencrypted", self.train())

    def test_a_refused_login_ends_the_run_with_the_reason(self):
        self.start_broker(PASSWORDS)
        self.put("password", "NNSXS.wrong")
        for login in {}, LOGIN:
            self.write_swarm("mqtt", **login)
            self.assert_rejected(f"leaf: mqtt://127.0.0.1:{self.port}: .* not authorised")

    def test_a_denied_subscription_ends_the_run(self):
        """Mosquitto's access lists never deny one, so this test answers in its place."""
        self.write_swarm("mqtt")
        with socket.create_server(("127.0.0.1", self.port)) as listener:
            gateway = self.start_gateway()
            with listener.accept()[0] as line, line.makefile("rb") as stream:
                stream.read(stream.read(2)[1])
                line.sendall(b"\x20\x02\0\0")  # CONNACK
                subscribe = stream.read(stream.read(2)[1])
                line.sendall(b"\x90\x03" + subscribe[:2] + b"\x80")  # SUBACK
                self.await_line(gateway, "denied the subscription to farm/leaf/up")
        self.assertEqual(gateway.wait(), 2)

    def test_a_certificate_from_an_unknown_authority_is_rejected(self):
        self.start_broker(PASSWORDS + TLS)
        hosts.Authority(self.folder, "other")
        for trusted in "", "other.pem":
            self.write_swarm("mqtts", ca_file=trusted, **LOGIN)
            self.assert_rejected("TLS failed: .*certificate verify failed")

    def test_a_certificate_for_another_host_is_rejected(self):
        self.authority.vouch("broker", "DNS:other.example")
        self.start_broker(PASSWORDS + TLS)
        self.write_swarm("mqtts", ca_file="ca.pem", **LOGIN)
        self.assert_rejected("TLS failed: .*(host name verification|certificate verify) failed")

    def test_the_gateway_outlasts_a_broker_that_starts_late_and_restarts(self):
        self.write_swarm("mqtts", ca_file="ca.pem", **LOGIN)
        gateway = self.start_gateway()
        self.assertIn("Connection refused", self.await_line(gateway, "no connection to"))
        first = self.start_broker(PASSWORDS + TLS)
        self.await_line(first, "New client connected")
        first.kill()
        first.wait()
        self.start_broker(PASSWORDS + TLS)
        self.start_device()
        self.assert_trained(gateway.communicate()[0])

    def test_the_connection_is_kept_alive_while_the_duty_cycle_waits(self):
        broker = self.start_broker(ANONYMOUS + "max_keepalive 60\nlog_type all\n")
        self.write_swarm("mqtt", keys={"link": "lora"})
        # At a duty cycle of 0.1 %, the greeting uses up the airtime of an hour.
        self.start_gateway("--set=radio.megahertz=864", "--set=rounds.deadline=60min")
        self.assertIn("k60)", self.await_line(broker, "New client connected"))
        self.await_line(broker, "Received PINGREQ")

    def test_a_login_that_cannot_work_is_rejected_with_its_key(self):
        self.put("shared", PASSWORD, mode=0o644)
        self.put("wide", PASSWORD, "utf-16")
        self.put("long", "x" * 4097)
        self.put("empty", "")
        for file, reason in (("absent", "not a readable file"), ("shared", "chmod 600"),
                             ("wide", "UTF-8"), ("long", "4096"), ("empty", "not a password")):
            self.write_swarm("mqtts", user=USER, password_file=file)
            self.assert_rejected(f"radio.mqtt.password_file.*{reason}")
        for scheme, login, reason in (
                ("mqtts", {"password_file": "password"}, "radio.mqtt.user.*required"),
                ("mqtts", {"cert_file": "ca.pem"}, "both cert_file and key_file"),
                ("mqtts", {"ca_file": "absent"}, "radio.mqtt.ca_file.*not a readable file"),
                ("mqtt", {"ca_file": "ca.pem"}, "certificates need TLS")):
            self.write_swarm(scheme, **login)
            self.assert_rejected(reason)
        self.write_swarm("mqtts", keys={"port": f"mqtts://me:NNSXS@127.0.0.1:{self.port}/a"})
        self.assert_rejected("belong in radio.mqtt")
        self.write_swarm("mqtts", keys={"samples": "streamed", "link": "wire"})
        self.assert_rejected("samples: own")
        other = {"name": "b", "port": f"mqtts://127.0.0.1:{self.server_port}/b", "samples": "own"}
        self.write_swarm("mqtts", more_agents=[other], **LOGIN)
        self.assert_rejected("applies to one broker", "--set=swarm.nodes=2")

    def test_the_first_commands_of_the_guide_enrol_a_board(self):
        guide = (ROOT / "docs/guides/lorawan.md").read_text(encoding="utf-8")
        (self.folder / "gateway.key").unlink()
        (self.folder / "gateway.key.pub").unlink()
        (self.folder / "rows.csv").rename(self.folder / "readings.csv")
        self.environment["PATH"] = f"{os.path.dirname(self.starling)}:{self.environment['PATH']}"
        self.call("sh", "-ec", re.search("run: mqtt -->\n```sh\n(.*?)```", guide, re.S)[1])
        self.assertGreater((self.folder / "field.bin").stat().st_size, 0)

    def test_the_sections_in_the_guide_are_valid(self):
        guide = (ROOT / "docs/guides/lorawan.md").read_text(encoding="utf-8")
        sections = re.findall("```yaml\n(.*?)```", guide, re.S)
        self.assertEqual(len(sections), 2)
        for section in sections:
            self.put("swarm.yaml", SWARM + section)
            self.call(self.starling, "enroll", "swarm.yaml", "--agent=field", "--force", "-o", "a")


if __name__ == "__main__":
    Mqtt.starling = os.path.abspath(sys.argv.pop(1))
    Mqtt.agent_process = os.path.abspath(sys.argv.pop(1))
    unittest.main()
