#!/usr/bin/env python3
"""`starling request` and `provision --request`: sites keep their keys and train together.

Usage: request_test.py STARLING [UNITTEST OPTION]…
"""
import base64
import gzip
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import unittest

import hosts

NAMES = ("ant", "bee", "cat")
SWARM = """\
swarm: {name: three, nodes: 3, seed: 7}
topology: {kind: mesh}
rounds: {max: 5, deadline: 20s, quorum: 1.0}
model: {kind: mlp, layers: [auto, 8, auto]}
strategy: {kind: sgd, learning_rate: 0.1, batch: 16, local_steps: 5}
data: {kind: digits, samples: 600, side: 8}
"""
SECURE = "coordination: {mode: vote}\nsecure_aggregation: {enabled: true, bucket_size: 3}\n"
SAMPLE = pathlib.Path(__file__).resolve().parents[1] / "fuzz/seeds/certificate_request/version_1"
needs_openssl = unittest.skipUnless(shutil.which("openssl"), "needs the program openssl")


def field(name, printed):
    return re.search(rf"{name} +([0-9a-f-]{{64,}})", printed).group(1)


def secrets_of(directory):
    """A site's three private keys, as raw bytes, as hexadecimal digits and as their PEM text."""
    seeds = re.findall(r"(?:signing|agreement) (\w{64})", (directory / "node.key").read_text())
    digits = "".join((directory / "tls.key.pem").read_text().splitlines()[1:-1])
    der = base64.b64decode(digits)
    start = der.index(b"\x02\x01\x01\x04\x20") + 5  # RFC 5915: version 1, then the scalar
    raw = [bytes.fromhex(seeds[0]), bytes.fromhex(seeds[1]), der[start:start + 32]]
    return [*raw, *(key.hex().encode() for key in raw), digits[start * 4 // 3:64].encode()]


def readable_forms(file):
    """A file's bytes, unpacked, and what the PEM blocks in them decode to."""
    content = file.read_bytes()
    if file.suffix == ".gz":
        content = gzip.decompress(content)
    blocks = re.findall(rb"-----BEGIN [A-Z ]+-----(.*?)-----END", content, re.S)
    return b"".join([content, *map(base64.b64decode, blocks)])


class Requests(unittest.TestCase):
    starling = None

    def setUp(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-request-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        self.organiser = self.folder / "organiser"
        self.organiser.mkdir()
        self.environment = {**hosts.clean_environment(), "STARLING": self.starling}
        self.printed = {}
        self.write(SWARM)

    def write(self, swarm):
        lines = "".join(f'    - {{name: {name}, address: "127.0.0.1:{port}", nodes: 1}}\n'
                        for name, port in zip(NAMES, hosts.free_ports(3)))
        (self.organiser / "swarm.yaml").write_text(f"{swarm}hosts:\n  list:\n{lines}")

    def run_program(self, *words, cwd=None, status=0):
        done = subprocess.run(words, cwd=cwd or self.organiser, text=True, check=False,
                              capture_output=True, env=self.environment, timeout=hosts.SECONDS_MAX)
        self.assertEqual(done.returncode, status, f"{words}\n{done.stdout}{done.stderr}")
        return done.stdout + done.stderr

    def provision(self, *words, status=0):
        return self.run_program(self.starling, "provision", "swarm.yaml", "--tls", "--archive",
                                *words, status=status)

    def site(self, name):
        return self.folder / f"site of {name}" / name

    def request(self, *names):
        """Each site creates its keys and sends its request; the arguments for `provision`."""
        for name in names:
            home = self.site(name).parent
            home.mkdir(exist_ok=True)
            self.printed[name] = self.run_program(self.starling, "request", name, cwd=home)
            shutil.copy(self.site(name) / f"{name}.csr", self.organiser)
        return ["--request", *(f"{name}.csr" for name in names)]

    def unpack(self):
        for name in NAMES:
            self.site(name).parent.mkdir(exist_ok=True)
            self.run_program("tar", "-xzf", self.organiser / "hosts" / f"{name}.tar.gz",
                             cwd=self.site(name).parent)

    def train(self):
        """Starts the three sites; their one model hash."""
        self.unpack()
        running = [subprocess.Popen([self.site(name) / "start.sh", "--quiet"], cwd="/", text=True,
                                    env=self.environment, stdout=subprocess.DEVNULL,
                                    stderr=subprocess.PIPE) for name in NAMES]
        for process in running:
            self.addCleanup(process.kill)
        for process in running:
            errors = process.communicate(timeout=hosts.SECONDS_MAX)[1]
            self.assertEqual(process.returncode, 0, errors)
        results = [json.loads((self.site(name) / "report/run.json").read_text()) for name in NAMES]
        self.assertEqual([result["rounds"] for result in results], [5] * 3)
        self.assertEqual(len({result["model_hash"] for result in results}), 1)
        return results[0]

    def test_three_sites_train_over_mutual_tls_and_no_private_key_is_exchanged(self):
        printed = self.provision(*self.request(*NAMES))
        self.assertIn("No host's private key was created on this machine.", printed)
        exchanged = b"".join([printed.encode(), *(text.encode() for text in self.printed.values()),
                              *(readable_forms(file) for file in self.organiser.rglob("*")
                                if file.is_file())])
        for name in NAMES:
            own = self.printed[name]
            self.assertRegex(printed, rf"{name}\n +peer id +{field('peer id', own)}\n"
                                      rf" +fingerprint +{field('fingerprint', own)}\n")
            for secret in secrets_of(self.site(name)):
                self.assertNotIn(secret, exchanged)
            with tarfile.open(self.organiser / "hosts" / f"{name}.tar.gz") as bundle:
                self.assertEqual(bundle.getnames(), [f"{name}/{file}" for file in (
                    "swarm.yaml", "hosts.signed", "start.sh", "certificate.pem", "authority.pem")])
        alone = self.run_program(self.starling, "run", "swarm.yaml", "--quiet", "--json", "-")
        self.assertEqual(self.train()["model_hash"], json.loads(alone)["model_hash"])
        self.assertIn("--tls-key tls.key.pem", (self.site("ant") / "start.sh").read_text())

    def test_secure_aggregation_runs_and_a_directory_verifies_with_the_sites_own_peer_id(self):
        self.write(SWARM + SECURE)
        self.provision(*self.request(*NAMES))
        self.assertIn("secure_aggregation", self.train())
        ant, bee, _ = (field("peer id", self.printed[name]) for name in NAMES)
        verify = [self.starling, "verify", self.site("ant") / "report", "--signer"]
        self.assertRegex(self.run_program(*verify, ant, "--witness", bee), "^intact")
        self.assertRegex(self.run_program(*verify, bee, status=1), "^untrusted")

    def test_some_sites_send_requests_and_a_renewal_needs_none(self):
        central = "Keys created on this machine, which can act as these hosts: cat\n"
        self.assertIn(central, self.provision(*self.request("ant", "bee")))
        self.assertIn(central, self.provision("--renew"))
        self.train()

    def test_a_missing_or_wrong_key_stops_the_site_with_the_reason(self):
        self.provision(*self.request(*NAMES))
        self.unpack()
        start = self.site("ant") / "start.sh"
        for name, flag, wrong in (("node.key", "--key", "its peer is not that of the key given"),
                                  ("tls.key.pem", "--tls-key", "is not the key of certificate")):
            key = self.site("ant") / name
            key.rename(self.folder / "kept")
            self.assertRegex(self.run_program(start, status=2), f"{flag}: .*{name}")
            shutil.copy(self.site("bee") / name, key)
            self.assertIn(wrong, self.run_program(start, status=2))
            (self.folder / "kept").replace(key)

    def test_a_bad_request_is_named_and_nothing_is_written(self):
        self.request("ant", "dog")
        (self.organiser / "large.csr").write_bytes(bytes(3 << 20))
        (self.organiser / "cut.csr").write_bytes((self.organiser / "ant.csr").read_bytes()[:400])
        before = sorted(self.organiser.iterdir())
        for file, reason in (("large.csr", "is too large"), ("cut.csr", "is truncated"),
                             ("none.csr", "cannot be read"), (self.site("ant"), "cannot be read"),
                             ("ant.csr", "is a second request for ant"),
                             ("dog.csr", "is for the host 'dog', which is not in hosts.list"),
                             (self.site("dog") / "node.key", "contains a private key"),
                             (self.site("dog") / "tls.key.pem", "contains a private key")):
            with self.subTest(file):
                self.assertIn(f"{file}: {reason}",
                              self.provision("--request", "ant.csr", file, status=2))
                self.assertEqual(sorted(self.organiser.iterdir()), before)
        self.assertIn("is not a host name",
                      self.run_program(self.starling, "request", "../ant", status=2))

    def test_a_stored_request_of_version_1_is_still_accepted(self):
        self.assertEqual(field("fingerprint", self.provision("--request", SAMPLE)),
                         "e8f35ede-1e02c668-c285d932-2ba163c4-7d14a635-51e5f1a3-4aaaa0d0-5cb00042")

    @needs_openssl
    def test_openssl_reads_a_request_and_nothing_that_it_adds_reaches_the_certificate(self):
        self.request("ant")
        text = self.run_program("openssl", "req", "-in", "ant.csr", "-noout", "-text", "-verify")
        self.assertIn("verify OK", text)
        uri = re.search(r"URI:\S+", text).group(0)
        self.assertIn(field("peer id", self.printed["ant"]), uri)
        self.run_program("openssl", "req", "-new", "-key", self.site("ant") / "tls.key.pem",
                         "-subj", "/O=Greedy/CN=ant", "-out", "greedy.csr",
                         "-addext", f"subjectAltName=DNS:bee.example,{uri}",
                         "-addext", "basicConstraints=critical,CA:TRUE")
        self.provision("--request", "greedy.csr")
        issued = self.run_program("openssl", "x509", "-in", "hosts/ant/certificate.pem", "-noout",
                                  "-text")
        self.assertRegex(issued, r"Alternative Name: *\n *IP Address:127\.0\.0\.1\n")
        self.assertRegex(issued, r"Subject: CN ?= ?ant\n")
        self.assertIn("CA:FALSE", issued)


if __name__ == "__main__":
    Requests.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
