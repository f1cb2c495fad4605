"""A hub, sites and a researcher as real processes in a temporary folder."""
import contextlib
import json
import os
import pathlib
import re
import shutil
import sqlite3
import ssl
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.error
import urllib.request

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "tests/integration"))
from hosts import free_ports  # noqa: E402

EXAMPLE = ROOT / "examples/federation"
PYTHON = ROOT / "build/environments/newest/bin/python"
THREE = ("north", "south", "west")
FORMULA = ("glm", "--formula", "pressure ~ age + weight")


def has_user_namespaces():
    """Isolation needs them; a chroot and most containers forbid them."""
    return subprocess.run(["unshare", "--map-root-user", "--pid", "--fork", "--mount-proc", "true"],
                          check=False).returncode == 0


def until(probe, seconds=120, pause=0.02):
    deadline = time.monotonic() + seconds
    while not (found := probe()):
        assert time.monotonic() < deadline, "it has not happened in time"
        time.sleep(pause)
    return found


class Consortium(unittest.TestCase):
    starling = None

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.processes, self.prefixes, self.programs = {}, {}, {}
        self.environment = {key: value for key, value in os.environ.items()
                            if not key.lower().endswith("_proxy")}
        self.environment["PYTHONPATH"] = str(self.starling.parents[1] / "python")
        shutil.copytree(EXAMPLE, self.folder, dirs_exist_ok=True)
        swarm = self.folder / "swarm.yaml"  # tests interrupt long runs, which must not stop early
        swarm.write_text(swarm.read_text().replace("{max: 30}", "{max: 30, patience: 0}"))
        self.port, = free_ports(1)
        self.addCleanup(self.close)

    def close(self):
        for name in list(self.processes):
            self.kill(name)
        if self._outcome:  # unittest shows it only for a failed test
            for log in sorted([*self.folder.glob("*.log"), *self.folder.glob("*/runs/*/log")],
                              key=os.path.getmtime)[-9:]:
                print(f"--- {log}\n{log.read_text(errors='replace')[-700:]}")

    def run_program(self, *words, status=0, given=None):
        done = subprocess.run(list(map(str, words)), cwd=self.folder, env=self.environment,
                              capture_output=True, text=True, timeout=400, input=given)
        self.assertEqual(done.returncode, status, f"{words}\n{done.stdout}{done.stderr}")
        self.said = done.stderr
        return done.stdout + (done.stderr if status else "")

    def call(self, *words, at=None, **options):
        return self.run_program(*self.prefixes.get(at, ()), self.starling, *words, **options)

    def lab(self, *words, **options):
        return self.call("federation", *words, "--as", "lab", **options)

    def start(self, name, *words):
        with open(self.folder / f"{name}.log", "w") as log:
            self.processes[name] = subprocess.Popen(
                [*self.prefixes.get(name, ()), *map(str, words)], cwd=self.folder, stdout=log,
                stderr=log, env=self.environment)

    def kill(self, name):
        self.processes[name].kill()
        self.processes.pop(name).wait()

    def logged(self, name, pattern):
        return until(lambda: re.search(
            pattern, "".join(log.read_text() for log in self.folder.glob(f"{name}.log"))))

    def serve(self, name, *flags):
        self.start(name, self.programs.get(name, self.starling),
                   "federation" if name == "hub" else "site", "serve", name, "--log=json", *flags)
        return self.logged(name, r"page at (\S+),")[1]

    def join(self, name, role="site"):
        authority = "authority" if (self.folder / "authority").exists() else "hub"
        (self.folder / f"{name}.ticket").write_text(
            self.call("federation", "invite", authority, name, "--role", role))
        said = self.call("federation", "join", f"{name}.ticket", name, at=name)
        peer = re.search("[0-9a-f]{64}", said)[0]
        if authority != "hub":
            self.call("federation", "admit", authority, name, peer, "--role", role)
        return peer

    def configure(self, name, data=(), more=(), **policy):
        table = ROOT / f"examples/hospitals/data/{name if name in THREE else 'north'}.csv"
        factors = {"factors": {"sugar": 0.0555}} if name == "south" else {}
        if name not in self.programs:
            policy.setdefault("isolation", "required" if has_user_namespaces() else "off")
        (self.folder / "next.yaml").write_text(json.dumps({
            "datasets": {"patients": {"path": str(table), **factors, **dict(data)}}, **dict(more),
            "policy": {"researchers": ["lab"], "approve": "automatic", "python": str(PYTHON),
                       "allow": ["training", "statistics", "code"], **policy}}))
        (self.folder / "next.yaml").replace(self.folder / name / "site.yaml")

    def found(self, sites=THREE, *flags, host="127.0.0.1", listen=(), **policy):
        self.call("federation", "init", "hub", "--address", f"{host}:{self.port}", *flags)
        self.urls = {"hub": self.serve("hub", *listen)}
        self.signer = self.join("lab", "researcher")
        self.add(*sites, **policy)

    def add(self, *sites, **policy):
        for name in sites:
            self.join(name)
            self.configure(name, **policy)
            self.urls[name] = self.serve(name)
        until(lambda: all(site["datasets"] for site in json.loads(self.lab("sites", "--json"))))

    def http(self, path, body=None, at="hub", token=None):
        """A path without a slash in front is one of the federation's, and gives JSON."""
        trust = ssl.create_default_context(cafile=self.folder / "hub/ca.pem")
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}),
                                             urllib.request.HTTPSHandler(context=trust))
        token = token or (self.folder / at / "token").read_text()
        try:
            answer = opener.open(urllib.request.Request(
                self.urls[at] + (path if path[0] == "/" else f"/api/v1/federation/{path}"),
                None if body is None else json.dumps(body).encode(),
                {"Authorization": f"Bearer {token.strip()}"}))
        except urllib.error.HTTPError as error:
            answer = error
        with answer:
            self.status = answer.status
            return answer.read().decode() if path[0] == "/" else json.load(answer)

    def submit(self, *flags, file="swarm.yaml"):
        return self.lab("submit", file, *flags).split()[0]

    def submit_stored(self, *flags, file="swarm.yaml"):
        """Signs what release 0.5.0 made of a file without an edition: a plan with no defaults."""
        request = json.loads(self.lab("submit", file, *flags, "--sign-only"))
        signed, = request["plans"]
        plan, text = json.loads(signed["statement"]), (self.folder / file).read_text()

        def is_stated(key):
            section, name = key.split(".", 1)
            return (key in ("script.file", "data.where")
                    or any(flag.startswith(f"--set={key}=") for flag in flags)
                    or re.search(rf'(^|"){section}"?:(\n +.*)*[^}}\n]*\b{name}"?:', text, re.M))

        plan["settings"] = {key: one for key, one in plan["settings"].items() if is_stated(key)}
        signed["statement"] = json.dumps(plan)
        seed = (self.folder / "lab/member.key").read_text().split("\nsigning ")[1].split()[0]
        (self.folder / "lab.der").write_bytes(
            bytes.fromhex("302e020100300506032b657004220420" + seed))
        (self.folder / "statement").write_text(signed["statement"])
        self.run_program("openssl", "pkeyutl", "-sign", "-rawin", "-keyform", "DER", "-inkey",
                         "lab.der", "-in", "statement", "-out", "signature")
        signed["signature"] = (self.folder / "signature").read_bytes().hex()
        return self.http("runs", request, token=self.lab("token"))["runs"][0][:12]

    def settings(self, run):
        return json.loads(self.state(run)["plan"]["statement"])["settings"]

    def state(self, run):
        return self.http(f"runs/{run}")

    def reaches(self, run, round_number):
        until(lambda: (now := self.state(run))["round"] >= round_number
              or self.assertIn(now["state"], ("waiting", "running"), now["reason"]))

    def ends(self, run, state="finished", reason=""):
        until(lambda: self.state(run)["state"] not in ("waiting", "running"), 300)
        last = self.state(run)
        self.assertEqual(last["state"], state, last["reason"])
        self.assertIn(reason, last["reason"])
        return last

    def verified(self, run):
        self.ends(run)
        self.lab("fetch", run, run)
        return json.loads(self.call("verify", run, "--json", "--signer", self.signer))

    @contextlib.contextmanager
    def tampering(self):
        """Yields the hub's records by their short id, and then serves them as they are."""
        self.kill("hub")
        with contextlib.closing(sqlite3.connect(self.folder / "hub/federation.sqlite")) as store:
            records = {run[:12]: json.loads(text)
                       for run, text in store.execute("SELECT id, record FROM runs")}
            yield records
            for run, record in records.items():
                store.execute("UPDATE runs SET record = ?, state = ? WHERE id LIKE ?",
                              (json.dumps(record), record["order"]["state"], run + "%"))
            store.commit()
        self.serve("hub")

    def back_up(self, name):
        if name == "hub":
            self.call("federation", "backup", "hub", "hub.copy")
        else:
            shutil.copytree(self.folder / name, self.folder / f"{name}.copy")

    def restore(self, name):
        self.kill(name)
        shutil.rmtree(self.folder / name)
        (self.folder / f"{name}.copy").rename(self.folder / name)

    def unpack(self, sample):
        """Folders that an earlier release has written."""
        shutil.unpack_archive(ROOT / f"tests/integration/federation/{sample}.tar.gz", self.folder)
        for file in self.folder.glob("*/member.json"):
            file.write_text(json.dumps({**json.loads(file.read_text()),
                                        "url": f"https://127.0.0.1:{self.port}"}))

    def record(self, site, kind=None, *flags):
        entries = json.loads(self.call("site", "log", site, "--json", *flags))
        return [entry for entry in entries if kind in (None, entry["type"])]

    def project(self, name, members, purpose="A purpose", *flags):
        self.call("federation", "project", "create", "hub", name, "--purpose", purpose,
                  "--members", members, *flags)

    def grant(self, site, projects, data=(), more=(), **policy):
        """Returns once the site has recorded its new policy, and the hub knows the projects."""
        self.configure(site, data, more, **policy, projects={
            name: {"datasets": ["patients"], **grant} for name, grant in projects.items()})
        text = (self.folder / site / "site.yaml").read_text()
        until(lambda: [entry["content"] for entry in self.record(site, "policy")[-1:]] == [text])
        until(lambda: any(one["name"] == site and set(one["projects"]) == set(projects)
                          for one in self.http("sites")["sites"]))

    def approve(self, run, *sites):
        for name in sites:
            until(lambda: run[:12] in self.call("site", "pending", name)
                  or self.assertNotIn("isolation", self.state(run)["reason"]))
            self.call("site", "approve", name, run)


def main():
    Consortium.starling = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main(buffer=True)
