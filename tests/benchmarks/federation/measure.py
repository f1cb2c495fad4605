#!/usr/bin/env python3
"""A federation beside Flower's deployment runtime and FLARE: measure.py STARLING [CASE]…

The cases are starling, direct, flower, flare, scripts, script_rounds, isolation, history and
endurance. STARLING's build needs the Python package. Everything runs in a network namespace that
has only loopback.
"""
import http.client
import json
import os
import pathlib
import shutil
import ssl
import statistics
import subprocess
import sys
import time

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parents[1] / "integration/federation"))
from consortium import PYTHON, ROOT, Consortium, until  # noqa: E402

SITES = ("north", "south", "west", "yard")
FLARE = ROOT / "build/environments/flare/bin"
LARGE, ROUNDS = 35 << 18, 7


def status(pid, name):
    after = pathlib.Path(f"/proc/{pid}/status").read_text().partition(name + ":")[2]
    return int(after.split()[0]) if after else 0  # a process that has ended has no memory


def resident_mib(pid, kind="VmRSS"):
    children = [child for file in pathlib.Path(f"/proc/{pid}/task").glob("*/children")
                for child in file.read_text().split()]
    return status(pid, kind) / 1024 + sum(resident_mib(child, kind) for child in children)


def show(name, values):
    print(f"  {name}: {statistics.median(values):.3g} ({min(values):.3g} to {max(values):.3g})",
          flush=True)


class Cases(Consortium):
    def setUp(self):
        super().setUp()
        shutil.copytree(HERE / "apps", self.folder / "apps")
        self.stamps = self.folder / "stamps"
        self.environment.update(STAMPS=str(self.stamps), HOME=str(self.folder),
                                FLWR_TELEMETRY_ENABLED="0", FLWR_DISABLE_UPDATE_CHECK="1")

    def timed(self, run, size, rounds):
        """`run` returns at the end. The apps note the end of each round."""
        self.stamps.write_text("")
        began = time.time()
        run(size, rounds)
        ends = [float(line) - began for line in self.stamps.read_text().split()]
        assert len(ends) == rounds, ends
        return ends

    def large_rounds(self, run):
        ends = self.timed(run, LARGE, ROUNDS)
        show("round of 35 MiB, s", [b - a for a, b in zip(ends, ends[1:])])

    def measure(self, run):
        show("submission to round 1, s", [self.timed(run, 250, 1)[0] for _ in range(3)])
        time.sleep(5)
        for kind in "VmRSS", "RssAnon":
            show(f"idle site, {kind}, MiB",
                 [resident_mib(self.processes[name].pid, kind) for name in SITES])
        self.large_rounds(run)

    def case_starling(self):
        def submit(size, rounds, *flags):
            return self.submit("--code=apps/client", f"--config=size={size}", *flags,
                               f"--set=rounds.max={rounds + 1}", "--set=topology.kind=star",
                               file="code.yaml")

        def native():
            began = time.time()
            self.reaches(run := self.submit("--set=rounds.max=1"), 1)
            seconds = time.time() - began
            self.ends(run)
            return seconds

        self.found(SITES, isolation="off")
        self.approve(first := submit(1, 1), *SITES)
        self.ends(first)
        self.measure(lambda *shape: submit(*shape, "--wait"))
        show("native model, submission to round 1, s", [native() for _ in range(9)])
        print("  without checkpoints:")
        self.large_rounds(lambda *shape: submit(*shape, "--wait", "--set=checkpoint.every=0"))

    def case_direct(self):
        """The same hosts without a hub, connected by mutual TLS."""
        def run(size, rounds):
            for name in SITES:
                self.start(name, PYTHON, "apps/client/client.py", name, size, rounds + 1, every)
            for name in SITES:
                assert self.processes[name].wait() == 0, (self.folder / f"{name}.log").read_text()

        (self.folder / "direct.yaml").write_text(
            "swarm: {nodes: 4}\ntopology: {kind: star}\nhosts:\n  list:\n" + "".join(
                f"    - {{name: {name}, address: '127.0.0.1:{7600 + i}', nodes: 1}}\n"
                for i, name in enumerate(SITES)))
        self.call("provision", "direct.yaml", "--tls")
        for every in 1, 0:
            print("  with checkpoints:" if every else "  without:")
            self.large_rounds(run)

    def case_flower(self):
        self.environment["PATH"] = f"{PYTHON.parent}:{os.environ['PATH']}"
        self.call("federation", "init", "hub", "--address=127.0.0.1:1")  # for its certificates
        self.start("link", "flower-superlink", "--ssl-ca-certfile=hub/ca.pem",
                   "--ssl-certfile=hub/tls.pem", "--ssl-keyfile=hub/tls.key",
                   "--disable-runtime-dependency-installation")
        for number, name in enumerate(SITES):
            self.start(name, "flower-supernode", "--root-certificates=hub/ca.pem",
                       "--superlink=127.0.0.1:8000", f"--port={9094 + number}")
        for name in SITES:
            self.logged(name, "SuperNode ID")
        (self.folder / ".flwr").mkdir(exist_ok=True)
        (self.folder / ".flwr/config.toml").write_text(
            '[superlink]\ndefault = "own"\n[superlink.own]\naddress = "127.0.0.1:8000"\n'
            f'root-certificates = "{self.folder}/hub/ca.pem"\n')
        self.measure(lambda size, rounds: self.run_program(
            "flwr", "run", "apps/flower", "own", "--stream", "-c", f"size={size} rounds={rounds}"))

    def case_script_rounds(self):
        (self.folder / "code.yaml").write_text("data: {name: patients}\n")
        self.found(SITES, isolation="off")

        def submit(size, rounds, *flags):
            return self.submit("--script=apps/script/add_one.py", f"--config=size={size}", *flags,
                               f"--set=rounds.max={rounds + 1}", "--set=topology.kind=star",
                               file="code.yaml")

        self.approve(first := submit(1, 1), *SITES)
        self.ends(first)
        self.large_rounds(lambda *shape: submit(*shape, "--wait"))

    def case_scripts(self):
        self.case_script_rounds()
        for name in list(self.processes):
            self.kill(name)
        print("  FLARE's Client API:")
        self.large_rounds(self.start_flare("apps/flare/client_api.py"))

    def case_flare(self):
        self.measure(self.start_flare())

    def start_flare(self, *script):
        self.environment["PATH"] = f"{FLARE}:{os.environ['PATH']}"
        builders = ("workspace.Workspace", "static_file.StaticFile", "cert.Cert",
                    "signature.Signature")
        (self.folder / "project.yml").write_text(json.dumps({
            "api_version": 3, "name": "bench", "description": "", "participants": [
                {"name": "localhost", "type": "server", "org": "a", "fed_learn_port": 8002},
                {"name": "lab@example.org", "type": "admin", "org": "a", "role": "project_admin"},
                *({"name": name, "type": "client", "org": "a"} for name in SITES)],
            "builders": [{"path": f"nvflare.lighter.impl.{one}Builder"} for one in builders]}))
        self.run_program("nvflare", "provision", "-p", "project.yml", "-w", "kits")
        kits = self.folder / "kits/bench/prod_00"
        for name in "localhost", *SITES:
            kind = "client" if name in SITES else "server"
            self.start(name, "python", "-u", "-m", f"nvflare.private.fed.app.{kind}.{kind}_train",
                       "-m", kits / name, "-s", f"fed_{kind}.json", "--set", "secure_train=true",
                       f"uid={name}", "org=a", "config_folder=config")
            self.logged(name, "Server started|Successfully registered")
        return lambda size, rounds: self.run_program(
            "python", "apps/flare/submit.py", kits / "lab@example.org", size, rounds, *script)

    def case_isolation(self):
        """The examples, in turn with and without it. An app as written is timed to its result."""
        self.found(SITES)
        for file, *flags in (("code.yaml", "--script=script.py", "--set=rounds.max=1"),
                             ("code.yaml", "--code=client", "--set=rounds.max=1"),
                             ("app", "--data=patients")):
            self.approve(first := self.submit(*flags, file=file), *SITES)
            self.ends(first)
            seconds = {"off": [], "required": []}
            for isolation in [*seconds] * 9:
                for site in SITES:
                    self.grant(site, {}, isolation=isolation)
                began, run = time.time(), self.submit(*flags, file=file)
                self.ends(run) if file == "app" else self.reaches(run, 1)
                seconds[isolation].append(time.time() - began)
                self.ends(run)
            for isolation, values in seconds.items():
                show(f"{file} {flags[0]}, isolation {isolation}, s", values)

    def case_history(self):
        """Real trainings of one round at one site, in sweeps of 50."""
        def timed(act):
            began = time.perf_counter()
            act()
            return 1000 * (time.perf_counter() - began)

        def ask(path):
            hub.request("GET", "/api/v1/federation/" + path,
                        headers={"Authorization": f"Bearer {token}"})
            assert (answer := hub.getresponse()).read() and answer.status == 200

        self.found(["north"])
        self.project("heart", "lab")
        self.grant("north", {"heart": {"allow": ["training"], "approve": "automatic"}},
                   minimum_sites=1, parallel_runs=8, retention_days=0.001)
        token = self.lab("token").strip()
        for count in range(50, 10_001, 50):
            self.lab("submit", "swarm.yaml", "--project=heart", "--set=rounds.max=1",
                     f"--tag=batch{count}x", "--over=swarm.seed=" + ",".join(map(str, range(50))))
            until(lambda: f'runs{{state="finished"}} {count}\n' in self.http("/metrics"), pause=0.2)
            if count not in (100, 10_000):
                continue
            hub = http.client.HTTPSConnection(
                "127.0.0.1", self.port,
                context=ssl.create_default_context(cafile=self.folder / "hub/ca.pem"))
            show(f"{count} runs, the command, ms", [timed(lambda: self.lab("runs"))
                                                    for _ in range(21)])
            for path in ("runs?limit=50", "runs", "runs?limit=50&search=heart+finished",
                         "runs?search=batch50x", "runs?search=nothing", "runs?tag=batch50x",
                         "page"):
                show(f"{path}, ms", [timed(lambda: ask(path)) for _ in range(101)])
            for name in "hub", "north":
                show(f"{name}, peak MiB", [status(self.processes[name].pid, "VmHWM") / 1024])

    def case_endurance(self):
        def report(when):
            time.sleep(3)
            for name in "hub", "north":
                pid = self.processes[name].pid
                print(f"  {when}, {name}: {resident_mib(pid):.0f} MiB, {status(pid, 'Threads')} "
                      f"threads, {len(os.listdir(f'/proc/{pid}/fd'))} descriptors", flush=True)

        self.found([*SITES, *(f"idle-{i}" for i in range(200))])
        until(lambda: all(site["connected"] for site in self.http("sites")["sites"]))
        for number in range(1, 1001):
            self.submit("--sites=north,south", "--set=rounds.max=1", "--wait")
            if number in (10, 500, 1000):
                report(f"after {number} runs")


if __name__ == "__main__":
    if os.getpid() != 1:
        for needed in ROOT / "tests/python/requirements/newest.txt", HERE / "flare.txt":
            subprocess.run([ROOT / "deploy/environment.sh", needed], check=True)
        os.execvp("unshare", ["unshare", "--map-root-user", "--net", "--pid", "--mount-proc",
                              "--kill-child", *sys.argv])
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    Cases.starling = pathlib.Path(sys.argv[1]).resolve()
    for case in sys.argv[2:] or ("starling", "direct", "flower", "flare"):
        print(case, flush=True)
        Cases(f"case_{case}").debug()
