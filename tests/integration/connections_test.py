#!/usr/bin/env python3
"""Hosts wait for slow links and sites, and say why a connection fails.

Usage: connections_test.py PROGRAM [UNITTEST OPTION]…
"""
import contextlib
import select
import socket
import socketserver
import ssl
import subprocess
import sys
import tempfile
import threading
import unittest
import urllib.error
import urllib.request

import hosts

PROGRAM = sys.argv[1]
SWARM = """\
swarm: {nodes: %d, seed: 7}
topology: {kind: star}
rounds: {max: 1}
model: {kind: mlp, layers: [784, 64, 10]}
data: {kind: digits, samples: 100}
hosts:
  silence_max: 2s
  heartbeat: 200ms
"""  # a round is given up after four deadlines of 2 s


class Tunnel(socketserver.StreamRequestHandler):
    """An HTTP proxy that takes every name for this machine."""

    def handle(self):
        port = int(self.rfile.readline().split()[1].rpartition(b":")[2])
        while self.rfile.readline().strip():
            pass
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)) as far:
            self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            other = {self.connection: far, far: self.connection}
            while data := (ready := select.select(list(other), [], [])[0][0]).recv(1 << 16):
                other[ready].sendall(data)


class Interceptor(socketserver.BaseRequestHandler):
    """Ends TLS and begins it again, with a certificate that both hosts accept."""

    def handle(self):
        contexts = list(map(ssl.SSLContext, (ssl.PROTOCOL_TLS_SERVER, ssl.PROTOCOL_TLS_CLIENT)))
        for context in contexts:
            context.load_cert_chain(self.server.folder / "ca-x.pem",
                                    self.server.folder / "ca-x.key.pem")
            context.load_verify_locations(self.server.folder / "ca.pem")
        with (contextlib.suppress(OSError),
              contexts[0].wrap_socket(self.request, server_side=True) as near,
              contexts[1].wrap_socket(socket.create_connection(("127.0.0.1", self.server.target)),
                                      server_hostname="localhost") as far):
            other = {near: far, far: near}
            while True:
                ready = select.select(list(other), [], [])[0][0]
                ready.setblocking(False)
                other[ready].setblocking(True)
                with contextlib.suppress(ssl.SSLWantReadError):
                    if not (data := ready.recv(1 << 16)):
                        return
                    other[ready].sendall(data)


class Connections(unittest.TestCase):
    def make(self, count=2, pattern="127.0.0.1:%d"):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        self.ports = hosts.free_ports(count)
        self.fleet = hosts.Fleet(PROGRAM, folder, [pattern % port for port in self.ports], 1)
        self.addCleanup(self.fleet.close)
        self.fleet.write(SWARM % count)
        return self.fleet

    def logs(self, name, text):
        self.assertTrue(self.fleet.wait_for_line(name, lambda line: text in line),
                        self.fleet.log(name))

    def finishes(self, *settings):
        fleet = self.fleet
        fleet.start(more=[word for setting in settings for word in ("--set", setting)])
        self.assertEqual(set(fleet.wait().values()), {0}, [fleet.log(n) for n in fleet.names])
        self.assertEqual(len({fleet.result(name)["model_hash"] for name in fleet.names}), 1)
        self.assertEqual(fleet.result("a")["per_round"][0]["accepted"], len(fleet.names))

    def test_the_default_deadline_waits_for_a_slow_link(self):
        fleet = self.make()
        relay = hosts.Relay(self.ports[0], 0, 32_000)  # 13 s for the model, down and up
        self.addCleanup(relay.close)
        fleet.flags["a"] = ["--listen", fleet.addresses[0]]
        fleet.addresses[0] = f"127.0.0.1:{relay.port}"
        fleet.write(SWARM % 2)
        self.finishes()

    def test_a_handshake_may_take_longer_than_a_heartbeat(self):
        fleet = self.make()
        relay = hosts.Relay(self.ports[0], 0, 4000)
        self.addCleanup(relay.close)
        authority = hosts.Authority(fleet.folder, "ca")
        for name in fleet.names:
            fleet.flags[name] = authority.vouch(name)
        fleet.flags["a"] += ["--listen", fleet.addresses[0]]
        fleet.addresses[0] = f"127.0.0.1:{relay.port}"
        fleet.write(SWARM % 2)
        fleet.start(more=["--check", "--set", "hosts.start_within=20s"])
        self.assertEqual(fleet.wait(), {"a": 0, "b": 0}, fleet.log("b"))

    def test_the_default_deadline_waits_for_a_slow_site_and_names_it(self):
        fleet = self.make()
        self.finishes("faults.work=14s")
        self.assertRegex(fleet.log("a"), "host b: is still working.*rounds.work_max")

    def test_a_leaf_needs_only_the_host_above_it(self):
        fleet = self.make(3)
        for name, port in zip("bc", hosts.free_ports(2)):
            fleet.flags[name] = ["--listen", f"127.0.0.1:{port}", "--set", "hosts.start_within=4s"]
        self.finishes("faults.work=6s")

    def test_a_certificate_of_another_authority_is_named_on_both_sides(self):
        for pattern in "127.0.0.1:%d", "wss://localhost:%d":
            with self.subTest(pattern):
                fleet = self.make(pattern=pattern)
                for name in fleet.names:
                    fleet.flags[name] = hosts.Authority(fleet.folder, f"ca-{name}").vouch(name)
                page = f"127.0.0.1:{hosts.free_ports(1)[0]}"
                fleet.flags["a"] += ["--metrics", page]
                fleet.start()
                for name in fleet.names:
                    self.assertTrue(fleet.wait_for_line(
                        name, lambda line: line.startswith("host ") and "certificate" in line))
                    self.logs(name, "expires at")
                with urllib.request.urlopen(f"http://{page}/metrics") as answer:
                    text = answer.read().decode()
                self.assertRegex(text, r'connection_failures_total{reason="certificate"} [1-9]')
                self.assertRegex(text, r"\nstarling_host_certificate_expiry_timestamp_seconds \d")
                with self.assertRaisesRegex(urllib.error.HTTPError, "503"):
                    urllib.request.urlopen(f"http://{page}/readyz")
                fleet.close()

    def test_chunks_leave_their_envelope_only_where_nobody_else_can_read_them(self):
        for tls, way, bare in ((False, "direct", True), (False, "tunnel", False),
                               (True, "tunnel", True), (True, "interceptor", False)):
            with self.subTest(tls=tls, way=way):
                fleet = self.make()
                authority = hosts.Authority(fleet.folder, "ca")
                for name in "abx" if tls else "":
                    fleet.flags[name] = authority.vouch(name)
                fleet.flags["a"] += ["--listen", fleet.addresses[0]]
                if way == "tunnel":
                    relay = hosts.Relay(self.ports[0], 0)
                    self.addCleanup(relay.close)
                    fleet.addresses[0] = f"127.0.0.1:{relay.port}"
                elif way == "interceptor":
                    proxy = self.serve(Interceptor)
                    proxy.folder, proxy.target = fleet.folder, self.ports[0]
                    fleet.addresses[0] = f"127.0.0.1:{proxy.server_address[1]}"
                fleet.write(SWARM % 2)
                # With a majority rule, a would dial b at once, and so pass the tunnel by.
                self.finishes("hosts.continue_with=quorum")
                for name in fleet.names:
                    self.assertEqual("chunks_bare" in fleet.result(name)["between_hosts"], bare)

    def test_a_backup_takes_over_and_the_old_root_follows_it(self):
        fleet = self.make(3)
        for name in fleet.names:
            fleet.flags[name] = ["--report", name, "--set", "hosts.backup_roots=[b]",
                                 "--set", "rounds.max=40", "--set", "faults.work=200ms"]
        fleet.start()
        self.assertTrue(fleet.wait_for_round("b", 3))
        fleet.kill("a")
        self.logs("c", "host b: has taken over the root")
        fleet.start("a")
        self.assertEqual(set(fleet.wait().values()), {0}, [fleet.log(n) for n in fleet.names])
        self.assertEqual(len({fleet.result(name)["model_hash"] for name in fleet.names}), 1)
        for name in fleet.names:
            subprocess.run([PROGRAM, "verify", name], cwd=fleet.folder, check=True)

    def test_a_check_connects_without_training(self):
        fleet = self.make()
        fleet.start(more=["--check"])
        self.assertEqual(fleet.wait(), {"a": 0, "b": 0})
        self.assertEqual(fleet.rounds("a"), 0)
        fleet.flags["b"] = ["--seed", "8"]
        fleet.start(more=["--check", "--set", "hosts.start_within=5s"])
        self.assertEqual(fleet.wait(), {"a": 1, "b": 1})
        self.assertIn("its settings differ in swarm.seed", fleet.log("a"))

    def test_a_plain_listening_address_keeps_the_transport(self):
        fleet = self.make(pattern="ws://127.0.0.1:%d/swarm")
        fleet.flags["a"] = ["--listen", f"127.0.0.1:{self.ports[0]}"]
        self.finishes()

    def test_a_closed_port_is_named(self):
        self.make().start("b")
        self.logs("b", "host a: cannot connect")
        self.make().start("a")
        self.logs("a", "host b: has not connected yet")

    def serve(self, handler):
        proxy = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), handler))
        proxy.daemon_threads = True
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        self.addCleanup(proxy.shutdown)
        return proxy

    def test_wss_goes_through_the_proxy(self):
        proxy = self.serve(Tunnel)
        fleet = self.make(pattern="wss://site.invalid:%d")
        authority = hosts.Authority(fleet.folder, "ca")
        for name, port in zip(fleet.names, self.ports):
            fleet.flags[name] = [*authority.vouch(name, "DNS:site.invalid"),
                                 "--listen", f"wss://127.0.0.1:{port}"]
        fleet.inside = lambda _: ["env", "no_proxy=", "NO_PROXY=",
                                  f"https_proxy=http://127.0.0.1:{proxy.server_address[1]}"]
        self.finishes()


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
