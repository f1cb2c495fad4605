#!/usr/bin/env python3
"""What a host listens with: certificates, ports that strangers find, names, slow links.

Usage: listening_test.py STARLING [UNITTEST OPTION]…
"""
import contextlib
import os
import pathlib
import random
import resource
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import unittest

import emulated_network
import hosts

STRANGERS = 1000  # of each kind, at each port
ENDINGS = 5
SWARM = """\
swarm: {name: open, nodes: 2, seed: 7}
topology: {kind: mesh}
rounds: {max: 1000000, deadline: 30s, quorum: 1.0}
model: {kind: mlp, layers: [784, 16, 10]}
strategy: {kind: sgd, learning_rate: 0.1, batch: 16, local_steps: 5}
data: {kind: digits, samples: 400}
faults: {work: 20ms}
hosts:
"""
GET = b"GET /favicon.ico HTTP/1.1\r\nHost: 127.0.0.1\r\nAccept: */*\r\n\r\n"


def half_a_handshake():
    """What a TLS client says first."""
    said = ssl.MemoryBIO()
    shy = ssl.create_default_context().wrap_bio(ssl.MemoryBIO(), said, server_hostname="a")
    with contextlib.suppress(ssl.SSLWantReadError):
        shy.do_handshake()
    return said.read()


class Listening(unittest.TestCase):
    starling = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-listening-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)

    def make(self, addresses, **more):
        """Hosts at these addresses, each time in a folder of their own."""
        folder = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        self.fleet = hosts.Fleet(self.starling, folder, addresses, nodes_each=1, **more)
        self.addCleanup(self.fleet.close)
        self.authority = hosts.Authority(folder, "authority")

    def secure(self, names="DNS:localhost"):
        for name in self.fleet.names:
            self.fleet.flags[name] = self.authority.vouch(name, names.format(name))

    def advance(self, rounds):
        for name in self.fleet.names:
            self.assertTrue(self.fleet.wait_for_round(name, self.fleet.rounds(name) + rounds),
                            self.fleet.log(name)[-1500:])

    def end_untouched(self):
        """All hosts go on over the connection that they began with."""
        self.advance(5)
        for name in self.fleet.names:  # one after the other: who is left behind loses a connection
            self.fleet.signal(name, signal.SIGTERM)
            self.assertEqual(self.fleet.wait(name), {name: 1})
        between = self.fleet.result("a")["between_hosts"]
        self.assertEqual((between["connections"], between.get("connections_lost", 0)),
                         (len(self.fleet.names) - 1, 0), between)
        return between


class Strangers(Listening):
    """Whoever comes to a port of a host, a thousand times, changes nothing in its run."""

    def knock(self, family, address):
        noise = random.Random(5)
        hello = half_a_handshake()
        for words in (lambda: GET, lambda: noise.randbytes(4096), lambda: hello,
                      lambda: bytes([noise.randrange(8), *noise.randbytes(63)]), lambda: b""):
            with contextlib.ExitStack() as held:  # all on the line at once
                for _ in range(STRANGERS):
                    line = held.enter_context(socket.socket(family))
                    line.settimeout(10)
                    with contextlib.suppress(OSError):
                        line.connect(address)
                        line.sendall(words())

    def send(self, port):
        noise = random.Random(6)
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as line:
            for first in (b"", b"\xd1", b"\xe1", GET, b"\xd1\x05"):
                for _ in range(STRANGERS):
                    with contextlib.suppress(OSError):
                        line.sendto(first + noise.randbytes(noise.randrange(1300)),
                                    ("127.0.0.1", port))

    def begin(self, addresses, secured=False, **more):
        self.make(addresses, **more)
        if secured:
            self.secure()
        self.fleet.write(SWARM)
        self.fleet.start()
        self.advance(3)

    def test_at_ports_of_tcp(self):
        for scheme, secured in (("127.0.0.1:{}", False), ("127.0.0.1:{}", True),
                                ("tcp://127.0.0.1:{}", False), ("ws://127.0.0.1:{}/swarm", False),
                                ("wss://localhost:{}/swarm", True)):
            with self.subTest(scheme, secured=secured):
                ports = hosts.free_ports(2)
                self.begin([scheme.format(port) for port in ports], secured)
                self.knock(socket.AF_INET, ("127.0.0.1", ports[0]))
                self.end_untouched()

    def test_a_host_ends_in_order_while_tls_handshakes_are_under_way(self):
        for _ in range(ENDINGS):
            ports = hosts.free_ports(2)
            self.begin([f"wss://localhost:{port}/swarm" for port in ports], True)
            with contextlib.ExitStack() as held:
                lines = [held.enter_context(socket.create_connection(("127.0.0.1", ports[0]), 10))
                         for _ in range(STRANGERS)]
                hello = half_a_handshake()
                self.fleet.signal("a", signal.SIGTERM)
                for line in lines:
                    with contextlib.suppress(OSError):
                        line.sendall(hello)
                self.assertEqual(self.fleet.wait("a"), {"a": 1})
            self.fleet.signal("b", signal.SIGTERM)
            self.assertEqual(self.fleet.wait("b"), {"b": 1})

    def test_at_shared_memory(self):
        name = f"starling-test-{os.getpid()}"
        self.begin([f"shm:///{name}-a", f"shm:///{name}-b"])
        self.knock(socket.AF_UNIX, f"\0starling/{name}-a")
        self.end_untouched()

    def test_at_ports_of_udp(self):
        ports = hosts.free_ports(2)
        self.begin([f"udp://127.0.0.1:{port}" for port in ports])
        self.send(ports[0])
        self.end_untouched()

    def test_at_a_rendezvous_and_where_members_hear_each_other(self):
        first, *members = hosts.free_ports(3)
        self.make([f"nat://127.0.0.1:{first}"] * 2,
                  memberships=[f"127.0.0.1:{port}" for port in members])
        self.fleet.write(f'{SWARM}  beacon: "127.0.0.1:{first}"\n')
        rendezvous = hosts.Rendezvous(self.fleet, first)
        self.addCleanup(rendezvous.close)
        self.assertIn("rendezvous at UDP port", rendezvous.said)
        self.fleet.start()
        self.advance(3)
        for port in (first, first + 1, *members):
            self.send(port)
        self.end_untouched()
        self.assertEqual(rendezvous.end(), 0)


class Certificates(Listening):
    """Files that cannot work are named before a host listens."""

    def setUp(self):
        super().setUp()
        self.make([f"127.0.0.1:{port}" for port in hosts.free_ports(2)])
        self.fleet.write(SWARM)
        self.folder = self.fleet.folder
        self.secure()

    def openssl(self, *words):
        subprocess.run(["openssl", *words], cwd=self.folder, check=True, capture_output=True)

    def sign(self, name, *more, extensions="subjectAltName=DNS:localhost"):
        """A certificate for a's key."""
        (self.folder / "extensions").write_text(extensions, encoding="ascii")
        self.openssl("x509", "-req", "-in", "authority-a.csr", "-CA", "authority.pem", "-CAkey",
                     "authority.key.pem", "-CAcreateserial", "-extfile", "extensions", "-out", name,
                     *more)

    def told(self, status=2, certificate="authority-a.pem", key="authority-a.key.pem",
             authority="authority.pem"):
        done = subprocess.run(
            [self.starling, "node", "swarm.yaml", "--as", "a", "--key", "a.key", "--certificate",
             certificate, "--tls-key", key, "--ca", authority], cwd=self.folder, text=True,
            stdin=subprocess.DEVNULL, capture_output=True, check=False, timeout=60,
            env=hosts.clean_environment())
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stderr

    def test_the_flag_and_the_cause_are_named(self):
        self.openssl("pkey", "-aes256", "-passout", "pass:secret", "-in", "authority-a.key.pem",
                     "-out", "locked.pem")
        self.openssl("genpkey", "-algorithm", "ed25519", "-out", "edwards.pem")
        hosts.Authority(self.folder, "other")
        self.sign("yesterday.pem", "-days", "-1")
        (self.folder / "empty").touch()
        for flag, cause, files in (
                ("--tls-key", "is not the key of authority-a.pem", {"key": "authority-b.key.pem"}),
                ("--tls-key", "is not the key of authority-a.pem", {"key": "edwards.pem"}),
                ("--tls-key", "has no private key in PEM", {"key": "a.key"}),
                ("--tls-key", "has no private key in PEM", {"key": "authority-a.pem"}),
                ("--tls-key", "passphrase", {"key": "locked.pem"}),
                ("--tls-key", "none.pem", {"key": "none.pem"}),
                ("--certificate", "has no certificate in PEM", {"certificate": "a.key"}),
                ("--certificate", "has no certificate in PEM", {"certificate": "empty"}),
                ("--certificate", "has expired", {"certificate": "yesterday.pem"}),
                ("--certificate", "is not signed by an authority in other.pem",
                 {"authority": "other.pem"}),
                ("--ca", "has no certificate in PEM", {"authority": "authority-a.key.pem"})):
            with self.subTest(cause, **files):
                told = self.told(**files)
                self.assertIn(f"{flag}: ", told)
                self.assertIn(cause, told)
                self.assertNotIn("Enter", told)

    def test_what_a_certificate_is_for_and_whom_it_names_is_looked_at(self):
        self.sign("client.pem", extensions="extendedKeyUsage=clientAuth")
        self.assertIn("is not for the side that listens", self.told(certificate="client.pem"))
        port = hosts.free_ports(1)[0]
        self.fleet.addresses[0] = f"wss://a.example:{port}/swarm"
        self.fleet.write(SWARM)
        self.assertIn("does not name a.example", self.told())


class Names(Listening):
    """A host whose own name leads to 127.0.1.1, as Debian's installer has it, is reached by it."""

    def test_a_host_is_reached_by_a_name_that_means_itself(self):
        network = emulated_network.Network(2)
        self.addCleanup(network.close)
        usual = "127.0.0.1 localhost\n"
        first, second = network.addresses
        for host, lines in (("a", f"127.0.1.1 a.example a\n{second} b.example b\n"),
                            ("b", f"{first} a.example a\n127.0.1.1 b.example b\n")):
            (self.folder / f"{host}.names").write_text(usual + lines, encoding="ascii")

        def inside(host):
            bind = f'mount --bind {self.folder}/{"ab"[host]}.names /etc/hosts && exec "$@"'
            return [*network.inside(host), "unshare", "-m", "sh", "-c", bind, "sh"]
        for scheme in ("{}.example:7600", "wss://{}.example:7600/swarm", "udp://{}.example:7600"):
            with self.subTest(scheme):
                self.make([scheme.format(name) for name in "ab"], inside=inside,
                          memberships=[f"{name}.example:7700" for name in "ab"])
                self.secure("DNS:{}.example")
                self.fleet.write(SWARM)
                self.fleet.start()
                self.advance(2)
                self.assertIn("host a: a.example is 127.0.1.1 here", self.fleet.log("a"))
                self.end_untouched()


class Slow(Listening):
    """A long message is a sign of life while it comes."""

    def test_hosts_that_share_a_slow_link_finish_their_rounds(self):
        # A model has 1.6 MB: four seconds and more on its way, where two may be silent.
        port = hosts.free_ports(1)[0]
        relay = hosts.Relay(port, 1 << 62, bytes_per_second=400_000)
        self.addCleanup(relay.close)
        swarm = (SWARM.replace("[784, 16, 10]", "[784, 512, 10]").replace("nodes: 2", "nodes: 3")
                 .replace("max: 1000000", "max: 2") + "  silence_max: 2s\n  heartbeat: 400ms\n")
        for address, secured in (("127.0.0.1:{}", False), ("127.0.0.1:{}", True),
                                 ("ws://127.0.0.1:{}/swarm", False)):
            with self.subTest(address, secured=secured):
                self.make([address.format(at) for at in (relay.port, *hosts.free_ports(2))])
                if secured:
                    self.secure()
                self.fleet.flags["a"] += ["--listen", address.format(port)]
                self.fleet.write(swarm)
                self.fleet.start()
                self.assertEqual(set(self.fleet.wait().values()), {0}, self.fleet.log("a"))
                between = self.fleet.result("a")["between_hosts"]
                self.assertEqual(between["connections"], 2, between)


if __name__ == "__main__":
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(most, 8192), most))
    cases = [Strangers, Certificates, Slow]
    if why := emulated_network.possible():
        print(f"without names of hosts: {why}")
    else:
        cases.append(Names)
    Listening.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]],
                  defaultTest=None if len(sys.argv) > 2 else [case.__name__ for case in cases])
