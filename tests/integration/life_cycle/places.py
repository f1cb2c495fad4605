"""Where a run takes place: how a user starts, kills and stops it there."""
import contextlib
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import time

import yaml

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / folder)
                for folder in ("", "federation")]
import consortium  # noqa: E402
import hosts  # noqa: E402

ROUND = re.compile(rb'(?:^|"|  )round +(\d+)/|"event":"round_closed".*"round":(\d+)', re.M)
POLL_SECONDS = 0.05
# A run ends only when the test lowers its rounds, so that no fault can come too late.
ENDLESS = 4000
# Those of a run whose rounds cannot change.
FIXED_ROUNDS = 150
PACE = {"faults": {"work": "50ms"}}
# The only setting about failures: the default would cost each row a minute.
SAVING = {"interval": "1s"}


class Failure(AssertionError):
    """The run has not done what it promises."""


class Rejected(Failure):
    """The run was rejected with status 2."""


class Site:
    """The processes that have run in one folder. `lives` has the rounds that each has closed."""

    def __init__(self, names, folder, log):
        self.names, self.folder, self.log = names, folder, log
        self.process, self.lives, self._offset = None, [], 0
        self.state = "checkpoint"

    def read_log(self):
        with contextlib.suppress(FileNotFoundError), open(self.log, "rb") as log:
            log.seek(self._offset)
            lines, end, _ = log.read().rpartition(b"\n")
            self._offset += len(lines) + len(end)
            if self.lives:
                self.lives[-1] += (int(b"".join(found)) for found in ROUND.findall(lines))

    def begin_life(self):
        self.read_log()
        self.lives.append([])

    @property
    def round(self):
        return max(self.lives[-1], default=0)

    def checkpoint(self):
        """Differs after each save."""
        with contextlib.suppress(FileNotFoundError):
            return (self.folder / self.state).stat().st_mtime_ns

    def said(self):
        return self.log.read_text(errors="replace") if self.log.exists() else ""


class Place(contextlib.ExitStack):
    """`start` gives the same command each time, apart from `rounds`."""

    def __init__(self, workload):
        super().__init__()
        self.workload, self.folder, self.sites = workload, workload.folder, []
        self.environment = {
            **hosts.clean_environment(), "SITE_TABLES": str(workload.tables),
            "PYTHONPATH": str(workload.starling.parents[1] / "python"), "OMP_NUM_THREADS": "1",
            "STARLING_INTERPRETER": sys.executable, "FLWR_TELEMETRY_ENABLED": "0"}
        self.program = workload.command or workload.starling
        self.script = ["--script", workload.script] if workload.script else []
        self.has_fixed_rounds = workload.is_program or isinstance(self, Federation)
        self.rounds = FIXED_ROUNDS if self.has_fixed_rounds else ENDLESS
        if workload.is_program:  # it decides on its rounds itself
            self.rounds = None

    def call(self, *words, statuses=(0,)):
        done = subprocess.run([self.workload.starling, *words], cwd=self.folder, text=True,
                              env=self.environment, capture_output=True, check=False,
                              timeout=hosts.SECONDS_MAX)
        if done.returncode not in statuses:
            raise (Rejected if done.returncode == 2 else Failure)(
                f"`starling {' '.join(map(str, words))}` ends with status {done.returncode}: "
                f"{(done.stdout + done.stderr)[-1500:]}")
        return done.stdout

    def write_file(self, **sections):
        settings = {name: dict(keys) for name, keys in self.workload.settings.items()}
        if self.workload.is_program:
            sections.update(faults={}, checkpoint={}, links={"emulate": {"latency": "20ms"}})
            self.call("program", "build", *self.workload.options, "-o", "study.onnx")
        else:
            sections["rounds"] = {"max": self.rounds}
        for name, keys in sections.items():
            if keys and (name != "data" or self.workload.reads_table):
                settings.setdefault(name, {}).update(keys)
        (self.folder / "swarm.yaml").write_text(yaml.safe_dump(settings))

    def wait_until(self, condition, what, needing=()):
        """Fails after a bound, and at once if one of the sites in `needing` has ended."""
        deadline = time.monotonic() + hosts.SECONDS_MAX
        while True:
            ended = self.statuses(needing)
            for site in self.sites:
                site.read_log()
            if condition():
                return
            if ended:
                raise (Rejected if 2 in ended.values() else Failure)(
                    f"statuses {ended} while the test waited for {what}")
            if time.monotonic() > deadline:
                raise Failure(f"waited in vain for {what}")
            time.sleep(POLL_SECONDS)

    def statuses(self, sites):
        """Of those that have ended."""
        return {site.names[0]: site.process.returncode for site in sites
                if site.process.poll() is not None}

    def reports(self):
        """Each run folder, with the sites that it is about."""
        return {site.folder / "report": site.names for site in self.sites}

    def spawn(self, site, *words):
        site.begin_life()
        with open(site.log, "ab") as log:
            if self.workload.is_program:
                resume = ["--resume", site.state] if site.checkpoint() else []
                words = [*words, "--events", str(log.fileno()), *resume]
            site.process = subprocess.Popen(
                [*words, "--progress", "0"], cwd=site.folder, stdin=subprocess.DEVNULL,
                stdout=subprocess.DEVNULL, stderr=log, pass_fds=[log.fileno()],
                env=self.environment)
        self.callback(site.process.wait)
        self.callback(site.process.kill)

    def kill(self, sites):
        for site in sites:
            site.process.kill()
        for site in sites:
            site.process.wait()

    def stop(self):
        for site in self.sites:
            site.process.terminate()
        return self.wait_for_end()

    def wait_for_end(self):
        """Returns the statuses."""
        self.wait_until(lambda: len(self.statuses(self.sites)) == len(self.sites), "the end")
        return set(self.statuses(self.sites).values())


class OneProcess(Place):
    def set_up(self):
        self.sites = [Site(self.workload.sites, self.folder, self.folder / "log")]
        # A library call, and a run with `checkpoint.every`, save only where they are told to.
        if self.workload.command or "checkpoint" in self.workload.settings:
            self.workload.add(checkpoint={"path": "checkpoint"})
        else:
            self.sites[0].state = "report/unfinished/checkpoint"
        if self.workload.is_program:
            self.workload.add(program={"policy": "policy.yaml"})

    def start(self, sites):
        self.write_file(**PACE, data={"path": str(self.workload.tables)}, checkpoint=SAVING)
        self.spawn(*sites, self.program, "run", "swarm.yaml", "--report", "report", *self.script)


class Hosts(Place):
    def set_up(self):
        names = self.workload.sites
        entries = [{"name": name, "nodes": 1, "address": f"127.0.0.1:{port}"}
                   for name, port in zip(names, hosts.free_ports(len(names)))]
        self.write_file(**PACE, data={"path": f"{self.workload.tables}/{{host}}.csv"},
                        checkpoint=SAVING, hosts={"list": entries})
        self.call("provision", "swarm.yaml", *self.script)
        self.environment["STARLING"] = str(self.program)
        self.sites = [Site([name], self.folder / "hosts" / name, self.folder / f"{name}.log")
                      for name in names]
        for site in self.sites if self.workload.is_program else ():
            self.call("program", "approve", "study.onnx", "--key", site.folder / "node.key",
                      "--policy", "policy.yaml", "--swarm", "hosts/swarm.yaml", "--runs", "3")

    def start(self, sites):
        rounds = [] if self.has_fixed_rounds else ["--set", f"rounds.max={self.rounds}"]
        for site in sites:
            self.spawn(site, site.folder / "start.sh", *rounds)


class Cluster(Place):
    """Slurm, beside which engines.py runs the test. It starts a killed job again by itself."""

    def set_up(self):
        folders = {name: self.folder / "run.cluster/hosts" / name for name in self.workload.sites}
        self.sites = [Site([name], one, one / "node.log") for name, one in folders.items()]
        self.is_submitted, self._asked_at = False, 0
        self.callback(self.call, "down", "run", "--clean", statuses=(0, 1, 2))

    def start(self, sites):
        for site in sites:
            site.begin_life()
        if self.is_submitted:
            return
        self.write_file(**PACE, data={"path": f"{self.workload.tables}/{{host}}.csv"},
                        checkpoint=SAVING)
        self.call("up", "swarm.yaml", "--on", "slurm", "--hosts", ",".join(self.workload.sites),
                  "--report", "run", "--yes", "--detach", "--no-metrics", *self.script,
                  *(["--command", self.program] if self.workload.command else []),
                  *(["--continue"] if len(sites[0].lives) > 1 else []))
        self.is_submitted = True

    def statuses(self, sites):
        if not sites or time.monotonic() < self._asked_at + 1:
            return {}
        self._asked_at = time.monotonic()
        seen = json.loads(self.call("status", "run", "--json", statuses=(0, 1)))
        return {host["name"]: host["state"] for host in seen["hosts"]
                if host["state"] in ("failed", "stopped", "finished")}

    def kill(self, sites):
        folders, killed = [site.folder.resolve() for site in sites], []
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if (process / "cwd").resolve(strict=True) in folders:
                    os.kill(int(process.name), signal.SIGKILL)
                    killed.append(process)
        self.wait_until(lambda: not any((one / "cwd").exists() for one in killed), "the kill")

    def stop(self):
        self.call("down", "run")
        self.is_submitted = False
        return self.wait_for_end()

    def wait_for_end(self):
        try:
            self.call("attach", "run")
        except Failure as failure:
            print(failure)  # shown if the row fails
            return {1}
        finally:
            for site in self.sites:
                site.read_log()
        return {0}


class Federation(Place):
    def set_up(self):
        consortium.Consortium.starling = self.workload.starling
        self.members, self.run, self.is_stopped = consortium.Consortium(), None, False
        self.callback(self.members.doCleanups)
        self.members.setUp()
        self.members.environment.update(OMP_NUM_THREADS="1", FLWR_TELEMETRY_ENABLED="0")
        self.members.found(())
        for name in self.workload.sites:
            self.members.join(name)
            self.members.configure(name, {"path": str(self.workload.table(name))},
                                   python=sys.executable, cores=1, smallest_cell=0)
            self.members.serve(name)
        consortium.until(lambda: all(
            site["datasets"] for site in json.loads(self.members.lab("sites", "--json"))))
        self.sites = [Site([name], None, self.members.folder / f"{name}.log")
                      for name in self.workload.sites]

    def submit(self):
        code = ["--code", self.workload.code] if self.workload.code else []
        self.write_file()
        submit = "federation", "submit", "--as", self.members.folder / "lab", "--data", "patients"
        words = ["swarm.yaml", "--set=rounds.patience=0", *code, *self.script]
        if code:  # a run with a minimum would begin before the last steward has approved it
            trial = self.call(*submit, *words).split()[0]
            self.members.approve(trial, *self.workload.sites)
            self.members.lab("stop", trial)
        words.append(f"--minimum={len(self.sites) - 1}")
        if self.workload.is_program:
            masks = json.dumps("secure_aggregation" in self.workload.settings)
            words = ["study.onnx", f"--set=secure_aggregation.enabled={masks}"]
        self.run = self.members.state(self.call(*submit, *words).split()[0])["id"]
        for site in self.sites:
            site.folder = self.members.folder / site.names[0] / "runs" / self.run
            site.log = site.folder / "events.jsonl"

    def start(self, sites):
        for site in sites:
            site.begin_life()
            if site.names[0] not in self.members.processes:
                self.members.serve(site.names[0])
        if self.run is None:
            self.submit()
        elif self.is_stopped:
            self.members.lab("resume", self.run)
            self.is_stopped = False

    def statuses(self, sites):
        state = self.members.state(self.run) if sites else {"state": "running"}
        if state["state"] in ("waiting", "running"):
            return {}
        status = {"finished": 0}.get(state["state"], f"{state['state']}: {state['reason']}")
        return {site.names[0]: status for site in sites}

    def hosts_running(self, sites):
        found = []
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                folder = (process / "cwd").resolve(strict=True)
                found += [site for site in sites if folder.is_relative_to(site.folder.resolve())]
        return found

    def kill(self, sites):
        for site in sites:
            self.members.kill(site.names[0])
        self.wait_until(lambda: not self.hosts_running(sites), "the hosts to end with their sites")

    def stop(self):
        self.members.lab("stop", self.run)
        self.is_stopped = True
        self.wait_until(lambda: not self.hosts_running(self.sites), "the hosts to stop")
        return self.wait_for_end()


PLACES = {"one_process": OneProcess, "hosts": Hosts, "cluster": Cluster, "federation": Federation}
