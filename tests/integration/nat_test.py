#!/usr/bin/env python3
"""Hosts behind gateways that translate addresses find a way to each other.

Two private networks, each behind a gateway of the kernel's own making, and between them a public
one with a rendezvous. Hosts a and c are behind the first gateway, b is behind the second.

Usage: nat_test.py STARLING [UNITTEST OPTION]…
Exit status 77: namespaces or translation cannot be had here.
"""
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest

import hosts

SKIPPED = 77
RENDEZVOUS = "11.0.1.1"  # a gateway maps nothing where its own address looks private
GATEWAY_TABLE = """\
table inet miniupnpd {
  chain forward { type filter hook forward priority 0; jump miniupnpd; }
  chain miniupnpd { }
  chain prerouting { type nat hook prerouting priority -100; jump prerouting_miniupnpd; }
  chain prerouting_miniupnpd { }
  chain postrouting { type nat hook postrouting priority 90; jump postrouting_miniupnpd; }
  chain postrouting_miniupnpd { }
}
"""
GATEWAY_SERVICE = """\
ext_ifname=to-public
listening_ip=to-a
listening_ip=to-c
upnp_table_name=miniupnpd
upnp_nat_table_name=miniupnpd
upnp_forward_chain=miniupnpd
upnp_nat_chain=prerouting_miniupnpd
upnp_nat_postrouting_chain=postrouting_miniupnpd
enable_natpmp=NATPMP
enable_upnp=UPNP
secure_mode=yes
uuid=00000000-0000-0000-0000-000000000001
allow 1024-65535 10.0.0.0/16 1024-65535
"""
UNTIL_NOBODY_ASKS = """\
import socket
port = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
port.bind(("", 5351))
port.settimeout(20)
port.recv(99)
port.settimeout(2)
try:
    while port.recv(99):
        pass
except TimeoutError:
    pass
"""
# Answers after DELAY seconds, to each question however often it comes; lets through for GRANTS
# seconds, at another port; and has begun anew, with an empty table, when it is asked later on.
SLOW_GATEWAY = """\
import socket, struct, sys, threading, time
delay, grants = float(sys.argv[1]), int(sys.argv[2])
port = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
port.bind(("10.0.1.1", 5351))
began, mapped = time.monotonic(), None
while True:
    question, asker = port.recvfrom(99)
    now = time.monotonic()
    if question[1] == 0:
        anew = mapped is not None and now - mapped > 5
        answer = struct.pack("!BBHI4s", 0, 128, 0, 1 if anew else int(now - began) + 100000,
                             bytes((11, 0, 1, 2)))
    else:
        inner, outer, lasts = struct.unpack("!4xHHI", question)
        print("open" if lasts else "close", outer - inner if lasts else outer, flush=True)
        mapped = now
        answer = struct.pack("!BBHIHHI", 0, 129, 0, int(now - began) + 100000, inner,
                             inner - 1000 if lasts else 0, min(lasts, grants))
    threading.Timer(delay, port.sendto, (answer, asker)).start()
"""
SWARM = """\
swarm: {name: hidden, nodes: 6, seed: 7}
topology: {kind: mesh}
rounds: {max: 40, deadline: 5s, quorum: 1.0}
model: {kind: mlp, layers: [784, 16, 10]}
strategy: {kind: sgd, learning_rate: 0.1, batch: 16, local_steps: 5}
data: {kind: digits, samples: 1200}
faults: {work: 20ms}
hosts:
  start_within: 30s
  return_within: 1min
"""
# Whoever is not heard is dead after four seconds; a swarm with members lasts for ten.
MEMBERSHIP = f"""\
  heartbeat: 200ms
  silence_max: 2s
  beacon: {RENDEZVOUS}:7700
"""


def run(*words):
    subprocess.run(words, check=True, capture_output=True, text=True)


def impossible():
    """Why it cannot be tried here; empty where it can."""
    if os.geteuid() != 0:
        return "needs root"
    tools = ("ip", "iptables", "nft", "miniupnpd")
    missing = [tool for tool in tools if shutil.which(tool) is None]
    if missing:
        return f"{missing[0]} is missing"
    name = f"starling-{os.getpid()}-probe"
    try:
        run("ip", "netns", "add", name)
        run("ip", "-n", name, "link", "add", "v0", "type", "veth", "peer", "name", "v1")
        run("ip", "netns", "exec", name, "iptables", "-t", "nat", "-A", "POSTROUTING", "-j",
            "MASQUERADE")
    except subprocess.CalledProcessError as error:
        return error.stderr.strip()
    finally:
        subprocess.run(["ip", "netns", "delete", name], check=False, capture_output=True)
    return ""


class Networks:
    """Namespaces: a public one, two gateways, and three hosts behind them."""

    def __init__(self, random_ports):
        self.prefix = f"starling-{os.getpid()}-"
        self.spaces = ["public", "left", "right", "a", "b", "c"]
        for space in self.spaces:
            run("ip", "netns", "add", self.prefix + space)
            run("ip", "-n", self.prefix + space, "link", "set", "lo", "up")
        self.join("public", "11.0.1.1", "left", "11.0.1.2")
        self.join("public", "11.0.2.1", "right", "11.0.2.2")
        self.join("left", "10.0.1.1", "a", "10.0.1.2")
        self.join("left", "10.0.3.1", "c", "10.0.3.2")
        self.join("right", "10.0.2.1", "b", "10.0.2.2")
        for router in ("public", "left", "right"):
            self.inside(router, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward")
        for space, way in (("left", "11.0.1.1"), ("right", "11.0.2.1"), ("a", "10.0.1.1"),
                           ("b", "10.0.2.1"), ("c", "10.0.3.1")):
            run("ip", "-n", self.prefix + space, "route", "add", "default", "via", way)
        for gateway in ("left", "right"):
            # As home routers do: translate what goes out, and let nothing in that nobody asked for.
            table = ["iptables", "-t", "nat", "-A", "POSTROUTING", "-o", "to-public", "-j",
                     "MASQUERADE"]
            self.inside(gateway, *table, *(["--random-fully"] if random_ports else []))
            self.inside(gateway, "iptables", "-A", "INPUT", "-i", "to-public", "-j", "DROP")
            self.inside(gateway, "iptables", "-A", "FORWARD", "-i", "to-public", "-m", "conntrack",
                        "--ctstate", "ESTABLISHED,RELATED", "-j", "ACCEPT")
            self.inside(gateway, "iptables", "-A", "FORWARD", "-i", "to-public", "-m", "conntrack",
                        "--ctstate", "DNAT", "-j", "ACCEPT")
            self.inside(gateway, "iptables", "-A", "FORWARD", "-i", "to-public", "-j", "DROP")

    def join(self, one, address_of_one, other, address_of_other):
        run("ip", "link", "add", f"to-{other}", "netns", self.prefix + one, "type", "veth", "peer",
            "name", f"to-{one}", "netns", self.prefix + other)
        for space, device, address in ((one, f"to-{other}", address_of_one),
                                       (other, f"to-{one}", address_of_other)):
            run("ip", "-n", self.prefix + space, "address", "add", f"{address}/24", "dev", device)
            run("ip", "-n", self.prefix + space, "link", "set", device, "up")

    def words(self, space):
        return ["ip", "netns", "exec", self.prefix + space]

    def inside(self, space, *words):
        run(*self.words(space), *words)

    def close(self):
        for space in self.spaces:
            subprocess.run(["ip", "netns", "delete", self.prefix + space], check=False,
                           capture_output=True)


class Hidden(unittest.TestCase):
    starling = None

    def serve_mappings(self, natpmp, upnp):
        """The left gateway lets through what it is asked to."""
        networks, folder = self.networks, self.folder
        (folder / "gateway.nft").write_text(GATEWAY_TABLE, encoding="utf-8")
        networks.inside("left", "nft", "-f", str(folder / "gateway.nft"))
        (folder / "gateway.conf").write_text(
            GATEWAY_SERVICE.replace("NATPMP", natpmp).replace("UPNP", upnp), encoding="utf-8")
        with open(folder / "gateway.log", "w", encoding="utf-8") as log:
            service = subprocess.Popen(
                [*networks.words("left"), "miniupnpd", "-d", "-f", str(folder / "gateway.conf"),
                 "-P", str(folder / "gateway.pid")], stdout=log, stderr=log)
        self.addCleanup(service.wait)
        self.addCleanup(service.kill)

    def begin(self, random_ports=False, more=(), mappings=None, members=()):
        scratch = tempfile.TemporaryDirectory(prefix="starling-nat-")
        self.addCleanup(scratch.cleanup)
        folder = self.folder = pathlib.Path(scratch.name)
        networks = self.networks = Networks(random_ports)
        self.addCleanup(networks.close)
        if mappings:
            self.serve_mappings(*mappings)
        self.fleet = hosts.Fleet(self.starling, folder, [f"nat://{RENDEZVOUS}:7700"] * 3,
                                 inside=lambda host: networks.words("abc"[host]),
                                 memberships=members)
        self.addCleanup(self.fleet.close)
        self.fleet.write(SWARM.replace("max: 40", "max: 100").replace("20ms", "100ms") + MEMBERSHIP
                         if members else SWARM)
        self.rendezvous = subprocess.Popen(
            [*networks.words("public"), self.starling, "rendezvous", "--swarm", "swarm.yaml",
             "--listen", f"{RENDEZVOUS}:7700", *more], cwd=folder, stdout=subprocess.PIPE,
            stderr=subprocess.PIPE, text=True, env=hosts.clean_environment())
        self.addCleanup(self.rendezvous.communicate)
        self.addCleanup(self.rendezvous.kill)
        self.assertEqual(self.rendezvous.stderr.readline(),
                         "rendezvous at UDP port 7700, for 3 hosts\n")
        self.alone = json.loads(subprocess.run(
            [self.starling, "run", "swarm.yaml", "--quiet", "--json", "-"], cwd=folder, check=True,
            capture_output=True, text=True, env=hosts.clean_environment()).stdout)
        self.fleet.start()

    def said(self):
        """What the rendezvous has done, once it is over."""
        self.rendezvous.send_signal(signal.SIGTERM)
        out = self.rendezvous.communicate()[0]
        self.assertEqual(self.rendezvous.returncode, 0)
        return {name: int(count) for name, count in
                (line.rsplit(" ", 1) for line in out.splitlines())}

    def all_succeed(self):
        ended = self.fleet.wait()
        logs = "".join(f"\n{name}: {line}" for name in ended
                       for line in self.fleet.log(name).splitlines() if line[:6] != "round ")
        self.assertEqual(set(ended.values()), {0}, f"{ended}{logs}")
        for name in self.fleet.names:
            self.assertEqual(self.fleet.result(name)["model_hash"], self.alone["model_hash"], logs)

    def test_holes_are_punched_and_neighbours_are_reached_directly(self):
        self.begin()
        self.all_succeed()
        self.assertIn("host a: punched\n", self.fleet.log("b"))
        self.assertIn("host a: direct\n", self.fleet.log("c"))
        self.assertIn("host b: punched\n", self.fleet.log("c"))
        self.assertEqual(self.fleet.result("c")["between_hosts"]["paths_punched"], 1)
        did = self.said()
        self.assertNotIn("relayed", did)
        self.assertGreaterEqual(did["introduced"], 3)

    def test_members_hear_each_other_through_gateways(self):
        # Neighbours have each other's addresses: no gateway here sends back what comes from within.
        self.begin(members=["10.0.1.2:7900", "0.0.0.0:0", "10.0.3.2:7900"])
        self.all_succeed()  # the dead would have no part in the model
        self.assertEqual(self.said()["members"], 3)

    def test_members_with_a_relayed_path_stay_alive(self):
        self.begin(random_ports=True, members=["10.0.1.2:7900", "0.0.0.0:0", "10.0.3.2:7900"])
        self.all_succeed()
        self.assertIn("host a: relayed\n", self.fleet.log("b"))

    def test_what_translators_hide_from_each_other_is_relayed(self):
        self.begin(random_ports=True)
        self.all_succeed()
        self.assertIn("host a: relayed\n", self.fleet.log("b"))
        self.assertIn("host a: direct\n", self.fleet.log("c"))
        self.assertIn("host b: relayed\n", self.fleet.log("c"))
        self.assertGreater(self.said()["relayed"], 1000)

    def test_a_gateway_is_asked_to_let_others_in(self):
        for mappings, word, paths in ((("yes", "no"), "NAT-PMP", "paths_nat_pmp"),
                                      (("no", "yes"), "UPnP", "paths_upnp")):
            with self.subTest(word):
                self.begin(random_ports=True, more=("--relay-ports", "0"), mappings=mappings)
                self.all_succeed()
                self.assertIn(f"host a: mapped by {word}\n", self.fleet.log("b"))
                self.assertEqual(self.fleet.result("b")["between_hosts"][paths], 1)
                self.doCleanups()

    def test_a_gateway_that_did_not_answer_is_asked_again(self):
        self.begin(random_ports=True, more=("--relay-ports", "0"))
        self.networks.inside("left", sys.executable, "-c", UNTIL_NOBODY_ASKS)
        self.serve_mappings("yes", "no")
        self.all_succeed()
        self.assertIn("host a: mapped by NAT-PMP\n", self.fleet.log("b"))

    def test_a_port_is_kept_open_for_as_long_as_a_slow_gateway_grants_it(self):
        # It grants four seconds; or an hour, and is started anew.
        for delay, grants in (("0.3", "4"), ("0", "3600")):
            with self.subTest(grants):
                self.networks = Networks(False)
                self.addCleanup(self.networks.close)
                scratch = tempfile.TemporaryDirectory(prefix="starling-nat-")
                self.addCleanup(scratch.cleanup)
                self.fleet = hosts.Fleet(self.starling, scratch.name,
                                         [f"nat://{RENDEZVOUS}:7700"] * 3,
                                         inside=lambda host: self.networks.words("abc"[host]))
                self.addCleanup(self.fleet.close)
                self.fleet.write(SWARM.replace("start_within: 30s", "start_within: 300s"))
                gateway = subprocess.Popen(
                    [*self.networks.words("left"), sys.executable, "-c", SLOW_GATEWAY, delay,
                     grants], stdout=subprocess.PIPE, text=True)
                self.addCleanup(gateway.communicate)
                self.addCleanup(gateway.kill)
                self.fleet.start("a")
                asked = []
                while "open -1000\n" not in asked:  # what it was given before
                    asked.append(gateway.stdout.readline())
                    self.assertIn(asked[-1], ("open 0\n", "open -1000\n"))
                self.assertEqual(asked[0], "open 0\n")
                self.fleet.signal("a", signal.SIGTERM)
                while asked[-1] != "close 0\n":
                    asked.append(gateway.stdout.readline())
                    self.assertNotEqual(asked[-1], "")
                self.assertEqual(self.fleet.wait("a"), {"a": 1})
                self.doCleanups()

    def test_once_found_a_way_needs_no_rendezvous(self):
        self.begin()
        for name in self.fleet.names:
            self.assertTrue(self.fleet.wait_for_round(name, 3))
        self.rendezvous.kill()
        self.all_succeed()

    def test_without_a_relay_hidden_hosts_do_not_find_each_other(self):
        self.begin(random_ports=True, more=("--relay-ports", "0"))
        self.fleet.wait()
        self.assertIn("the others did not come: a, c", self.fleet.result("b")["detail"])


if __name__ == "__main__":
    why = impossible()
    if why:
        print(f"skipped: {why}")
        sys.exit(SKIPPED)
    Hidden.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
