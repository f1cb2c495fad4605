#!/usr/bin/env python3
"""Guests join a swarm that runs, with a ticket and nothing else, and leave when they like.

Usage: guests_test.py STARLING [UNITTEST OPTION]…
"""
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time
import unittest

import emulated_network
import hosts
import metrics_test

SWARM = """\
swarm: {name: open, nodes: 5, seed: 7}
topology: {kind: mesh}
rounds: {max: ROUNDS}
model: {kind: mlp, layers: [196, 8, 10]}
strategy: {kind: sgd, learning_rate: 0.1, batch: 8, local_steps: 2}
data: {kind: digits, samples: 500, side: 14}
faults: {work: 20ms}
hosts:
"""
SEATS = """\
    - {name: guest1, nodes: 1, peer: "invited by a, b"}
    - {name: guest2, nodes: 1, peer: invited by a}
"""
GUEST = 3  # its place in the network, behind the members
JOINS = int(os.environ.get("STARLING_JOINS", "3"))  # one after the other


class Guests(unittest.TestCase):
    starling = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-guests-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        self.fleet = None
        self.guests = []
        self.addCleanup(lambda: [guest.kill() or guest.wait() for guest in self.guests])

    def make(self, addresses, inside=lambda host: []):
        self.inside = inside
        self.fleet = hosts.Fleet(self.starling, self.folder, addresses, nodes_each=1, inside=inside)
        self.addCleanup(self.fleet.close)

    def begin(self, rounds, more=""):
        if self.fleet is None:
            self.make([f"tcp://127.0.0.1:{port}" for port in hosts.free_ports(3)])
        text = SWARM.replace("ROUNDS", str(rounds)).replace("hosts:\n", more + "hosts:\n")
        self.fleet.write(text.replace("hosts:\n", "hosts:\n  bans: kept-out\n"))
        with open(self.folder / "swarm.yaml", "a", encoding="utf-8") as file:
            file.write(SEATS)
        self.metrics = hosts.free_ports(1)[0]
        self.fleet.flags.setdefault("b", []).extend(["--metrics", f"127.0.0.1:{self.metrics}"])
        self.fleet.start()
        for name in self.fleet.names:
            self.assertTrue(self.fleet.wait_for_round(name, 3), self.fleet.log(name)[-1500:])

    def end(self):
        for name in "abc":
            self.fleet.signal(name, signal.SIGTERM)
        self.assertEqual(set(self.fleet.wait("a", "b", "c").values()), {1})

    def invite(self, host, *more):
        words = [self.starling, "invite", "swarm.yaml", "--key", f"{host}.key", *more]
        return subprocess.run(words, cwd=self.folder, capture_output=True, text=True, check=False)

    def join(self, ticket, name):
        """As on another machine: in an empty folder, with the ticket alone."""
        home = self.folder / f"home-{name}"
        home.mkdir(exist_ok=True)
        with open(self.folder / f"{name}.log", "w", encoding="utf-8") as log:
            guest = subprocess.Popen([*self.inside(GUEST), self.starling, "join", ticket, "--json",
                                      "result.json", "--progress", "0"], cwd=home,
                                     stdout=subprocess.DEVNULL, stderr=log,
                                     env=hosts.clean_environment())
        self.guests.append(guest)
        self.fleet.running[name] = guest
        return guest

    def test_a_guest_takes_part_soon_and_leaves_without_a_round_lost(self):
        self.begin(400)
        for host, seat in (("a", "guest1"), ("a", "guest2")):
            ticket = self.invite(host)
            self.assertEqual(ticket.returncode, 0, ticket.stderr)
            began = time.monotonic()
            guest = self.join(ticket.stdout.strip(), seat)
            self.assertTrue(self.fleet.wait_for_line(seat, lambda line: line.startswith("round ")),
                            self.fleet.log(seat)[-1500:])
            self.assertLess(time.monotonic() - began, 5)
            self.assertTrue(self.fleet.wait_for_line(
                "b", lambda line, seat=seat: line == f"host {seat}: has joined"),
                self.fleet.log("b")[-1500:])
            guest.send_signal(signal.SIGTERM)
            self.assertEqual(guest.wait(hosts.SECONDS_MAX), 1)
            home = self.folder / f"home-{seat}"
            self.assertGreater(json.loads((home / "result.json").read_text("utf-8"))["rounds"], 3)
            self.assertEqual([left.name for left in home.iterdir()], ["result.json"])
        self.assertEqual(set(self.fleet.wait("a", "b", "c").values()), {0})
        for name in "abc":
            result = self.fleet.result(name)
            self.assertEqual([r["round"] for r in result["per_round"]], list(range(1, 401)))
            self.assertNotIn("needed to continue", self.fleet.log(name))

    def test_a_ticket_has_a_certificate_for_the_default_transport(self):
        self.make([f"127.0.0.1:{port}" for port in hosts.free_ports(3)])
        authority = hosts.Authority(self.folder, "authority")
        for name in "abc":
            self.fleet.flags[name] = authority.vouch(name)
        self.begin(400)
        self.assertIn("authority.pem", self.invite("a", "--authority", "nowhere").stderr)
        self.join(self.invite("a", "--authority", ".").stdout.strip(), "guest1")
        self.assertEqual(set(self.fleet.wait("a", "b", "c", "guest1").values()), {0},
                         self.fleet.log("guest1")[-1500:])
        self.assertNotIn("expires", self.fleet.log("guest1"))

    def test_guests_hear_each_other_by_way_of_members(self):
        self.begin(1_000_000)
        for seat in ("guest1", "guest2"):
            self.join(self.invite("a").stdout.strip(), seat)
        for seat, other in (("guest1", "guest2"), ("guest2", "guest1")):
            joined = f"host {other}: has joined"
            self.assertTrue(self.fleet.wait_for_line(seat, lambda s: s == joined),
                            self.fleet.log(seat)[-1500:])
        for name in ("b", "guest1", "guest2"):  # the proposals of all five nodes
            self.assertTrue(self.fleet.wait_for_line(name, lambda s: "accepted 5 " in s),
                            self.fleet.log(name)[-1500:])
        self.fleet.signal("guest1", signal.SIGTERM)
        # Its goodbye has a member to pass, and may be late for that.
        self.assertTrue(self.fleet.wait_for_line(
            "guest2", lambda s: s.startswith("host guest1: ") and s.endswith("longer awaited")),
            self.fleet.log("guest2")[-1500:])
        self.end()

    def test_a_guest_goes_on_with_what_the_members_have_agreed_on(self):
        self.begin(400, "coordination: {mode: vote, wait: 200ms}\n")
        self.join(self.invite("a").stdout.strip(), "guest1")
        self.assertEqual(set(self.fleet.wait("a", "b", "c", "guest1").values()), {0},
                         self.fleet.log("guest1")[-1500:])
        hashes = {self.fleet.result(name)["model_hash"] for name in "abc"}
        self.assertEqual(len(hashes), 1)
        result = json.loads((self.folder / "home-guest1" / "result.json").read_text("utf-8"))
        self.assertEqual({result["model_hash"]}, hashes)
        committed = {r["round"]: r["committed"] for r in self.fleet.result("a")["per_round"]}
        took_part = [r for r in result["per_round"] if r.get("committed")]
        self.assertGreater(len(took_part), 3)
        for r in took_part:
            self.assertEqual(r["committed"], committed[r["round"]])

    def test_guests_come_and_go_and_no_round_is_lost(self):
        if not emulated_network.possible():  # else on this machine's own
            network = emulated_network.Network(GUEST + 1, delay=0.005)
            self.addCleanup(network.close)
            self.make([f"udp://{address}:7600" for address in network.addresses[:GUEST]],
                      network.inside)
        self.begin(1_000_000)
        ticket = self.invite("a").stdout.strip()
        seconds = []
        for turn in range(JOINS):
            began = time.monotonic()
            guest = self.join(ticket, "guest1")
            self.assertTrue(self.fleet.wait_for_line("guest1", lambda s: s.startswith("round ")),
                            (turn, self.fleet.log("guest1")[-1500:]))
            seconds.append(time.monotonic() - began)
            guest.send_signal(signal.SIGTERM)
            self.assertEqual(guest.wait(hosts.SECONDS_MAX), 1)
        self.assertLess(max(seconds), 5)
        print(f"{JOINS} guests took part within {max(seconds):.2f} s, in the middle "
              f"{sorted(seconds)[JOINS // 2]:.2f} s", file=sys.stderr)
        self.end()
        for name in "abc":
            done = [r["round"] for r in self.fleet.result(name)["per_round"]]
            self.assertEqual(done, list(range(1, len(done) + 1)))
            self.assertNotIn("needed to continue", self.fleet.log(name))

    def test_who_may_not_come_in_does_not(self):
        self.begin(400)
        self.assertIn('"invited by c"', self.invite("c").stderr)
        ticket = self.invite("b").stdout.strip()
        again = self.invite("b")
        self.assertEqual(again.returncode, 2)
        self.assertIn("has a ticket", again.stderr)
        done = subprocess.run([self.starling, "join", ticket[:-9]], capture_output=True, text=True,
                              check=False)
        self.assertEqual(done.returncode, 2)
        self.assertIn("not whole", done.stderr)
        first = self.join(ticket, "guest1")
        self.assertTrue(self.fleet.wait_for_line("guest1", lambda line: line.startswith("round ")),
                        self.fleet.log("guest1")[-1500:])
        other = self.invite("a", "--seat", "guest1").stdout.strip()
        second = self.join(other, "second")
        self.assertTrue(self.fleet.wait_for_round("a", self.fleet.rounds("a") + 150))
        self.assertNotIn("round ", self.fleet.log("second"))
        self.assertIsNone(first.poll())
        second.kill()
        self.assertEqual(set(self.fleet.wait("a", "b", "c").values()), {0})
        self.assertIn("strangers", self.fleet.result("a")["between_hosts"],
                      self.fleet.log("second")[-1500:])

    def ban(self, *words):
        done = subprocess.run([self.starling, "ban", "swarm.yaml", *words], cwd=self.folder,
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def logs(self, name, wanted):
        self.assertTrue(self.fleet.wait_for_line(name, lambda line: line == wanted),
                        self.fleet.log(name)[-1500:])

    def of_guest(self, what):
        """What b's metrics say of the first guest."""
        page = metrics_test.get(self.metrics).decode()
        return metrics_test.value(page, f'starling_peer_{what}{{host="guest1"}}')

    def test_who_is_banned_is_disconnected_until_the_ban_is_lifted(self):
        self.begin(1_000_000)
        self.assertNotIn('connected{host="guest1"}', metrics_test.get(self.metrics).decode())
        ticket = self.invite("a")
        peer = ticket.stderr.split()[-1]
        self.join(ticket.stdout.strip(), "guest1")
        self.logs("b", "host guest1: has joined")
        self.assertIn(f"guest1 (peer {peer}) is banned",
                      self.ban("guest1", "--reason", "it sells our models"))
        self.assertIn("sells our models", self.ban())
        self.logs("b", "host guest1: is banned: it sells our models")
        self.logs("guest1", "host b: has banned this host")
        self.assertGreater(self.of_guest("round"), 0)
        self.assertEqual(self.of_guest("banned"), 1)
        self.ban(peer, "--lift")
        self.logs("b", "host guest1: is no longer banned")
        self.logs("guest1", "host b: admits this host now")
        self.logs("b", "host guest1: is back")
        self.assertEqual((self.of_guest("connected"), self.of_guest("banned")), (1, 0))
        self.assertNotRegex(self.fleet.log("b"), "guest1: (no connection|is gone)")
        self.end()
        self.assertGreater(self.fleet.result("a")["between_hosts"]["banned"], 0)


if __name__ == "__main__":
    Guests.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
