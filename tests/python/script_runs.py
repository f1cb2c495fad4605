"""Runs the scripts of apps/ in one process, between hosts and in a federation."""
import contextlib
import importlib
import json
import os
import pathlib
import subprocess
import sys

import hosts

sys.path.append(str(pathlib.Path(__file__).parents[1] / "integration/federation"))
import consortium  # noqa: E402

APPS = pathlib.Path(__file__).resolve().parent / "apps"
PROGRAM = pathlib.Path(os.environ["STARLING_PROGRAM"])
SITES = consortium.THREE


class Folder:
    """A folder with swarm.yaml, and with a file in sites/ for each site's number of rows."""

    def __init__(self, path, app, rows=(), **sections):
        self.path, self.script, self.names = path, APPS / app, SITES[:len(rows)]
        self.sections = {"topology": {"kind": "star"}, "rounds": {"max": 4}, **sections}
        (path / "swarm.yaml").write_text(json.dumps(self.sections))
        (path / "sites").mkdir()
        for name, count in zip(self.names, rows):
            (path / "sites" / name).write_text(str(count))
        self.environment = {**os.environ, "STARLING_INTERPRETER": sys.executable,
                            "OMP_NUM_THREADS": "1"}

    def words(self, *flags):
        data = ["--data", "patients=sites"] if self.names else []
        own = flags.index("--") if "--" in flags else len(flags)
        return [PROGRAM, "run", "swarm.yaml", *self.launch(), *data, "--json", "-",
                *(f"--set={one}" if "=" in one and one[0] != "-" else one for one in flags[:own]),
                *flags[own:]]

    def launch(self):
        """`script` may have been replaced by the name of a module."""
        return ["--script" if str(self.script).endswith(".py") else "-m", self.script]

    def write(self, source):
        """Makes this text the script."""
        self.script = self.path / "train.py"
        self.script.write_text(source)
        return self

    def run(self, *flags, status=0):
        """A flag KEY=VALUE sets that key. Returns the result, and keeps stderr in `said`."""
        if not any(str(one).startswith("--resume") for one in flags):
            flags = ("--restart", *flags)  # an earlier run here may have failed or been stopped
        done = subprocess.run(self.words(*flags), cwd=self.path, env=self.environment, text=True,
                              capture_output=True, timeout=600)
        self.said = done.stderr
        assert done.returncode == status, done.stderr[-5000:]
        return json.loads(done.stdout or "{}")

    def alone(self, **variables):
        subprocess.run([sys.executable, self.script], cwd=self.path, check=True,
                       env={**self.environment, **variables})

    def on_hosts(self, *flags, coordinator=False):
        """Returns each host's result; its report is in the folder with its name."""
        count = len(self.names) + coordinator
        for key in self.path.glob("?.key*"):
            key.unlink()
        fleet = hosts.Fleet(PROGRAM, self.path,
                            [f"127.0.0.1:{port}" for port in hosts.free_ports(count)], nodes_each=1)
        fleet.nodes["a"] = int(not coordinator)
        sections = {**self.sections, "swarm": {"nodes": len(self.names)}}
        fleet.write("".join(f"{name}: {json.dumps(one)}\n" for name, one in sections.items())
                    + "hosts:\n  start_within: 5min\n", "hosts.yaml")
        data = [[]] * coordinator + [["--data", f"sites/{site}"] for site in self.names]
        running = [subprocess.Popen(
            [PROGRAM, "node", "hosts.yaml", "--as", name, *self.launch(), *own, "--quiet",
             "--report", name, *flags], cwd=self.path, env=self.environment)
            for name, own in zip(fleet.names, data)]
        try:
            consortium.until(lambda: any(one.poll() for one in running)
                             or all(one.poll() == 0 for one in running), 600)
            assert [one.poll() for one in running] == [0] * count
        finally:
            for one in running:
                one.kill()
        return [json.loads((self.path / name / "run.json").read_text()) for name in fleet.names]

    def started_hosts(self, *flags):
        """Returns a fleet that has a host with one node for each list of flags. Close it."""
        for key in self.path.glob("?.key*"):
            key.unlink()
        fleet = hosts.Fleet(PROGRAM, self.path, [f"127.0.0.1:{port}" for port in
                                                 hosts.free_ports(len(flags))], nodes_each=1)
        sections = {**self.sections, "swarm": {"nodes": len(flags)},
                    "script": {"file": str(self.script), "python": sys.executable}}
        fleet.write("".join(f"{name}: {json.dumps(one)}\n" for name, one in sections.items())
                    + "hosts:\n  start_within: 5min\n")
        fleet.flags = dict(zip(fleet.names, flags))
        fleet.start()
        return fleet

    @contextlib.contextmanager
    def federation(self, data=(), **policy):
        """Yields the consortium, whose `train` submits the script and has it approved."""
        consortium.Consortium.starling = PROGRAM
        sites = consortium.Consortium()
        sites.setUp()
        try:
            sites.found((), **policy)
            for name in self.names:
                sites.join(name)
                sites.configure(name, {"path": str(self.path / "sites" / name), **dict(data)},
                                python=sys.executable, cores=1, **policy)
                sites.serve(name)
            consortium.until(lambda: all(one["datasets"]
                                         for one in json.loads(sites.lab("sites", "--json"))))

            def train(*flags):
                run = sites.call("federation", "submit", "--as=lab", self.path / "swarm.yaml",
                                 *self.launch(), "--data", "patients", *flags).split()[0]
                for name in self.names:
                    consortium.until(lambda: sites.state(run)["state"] != "waiting"
                                     or run in sites.call("site", "pending", name))
                    if run in sites.call("site", "pending", name):
                        sites.call("site", "approve", name, run)
                return run

            sites.train = train
            yield sites
        except BaseException:
            for log in sites.folder.glob("*/runs/*/log"):
                print(f"--- {log}\n{log.read_text()[-2500:]}")
            raise
        finally:
            sites.doCleanups()


def distance(one, other):
    assert one.keys() == other.keys()
    return max(float((one[name] - other[name]).abs().max()) for name in one
               if one[name].is_floating_point())


def saved_tensors(folder, name="model"):
    files = importlib.import_module("safetensors.torch")
    return files.load_file(folder / f"{name}.safetensors")


def killed_and_resumed(sites, *flags):
    run = sites.train("--set=checkpoint.every=1", *flags)
    consortium.until(lambda: list(sites.folder.glob("south/runs/*/checkpoint")), 300)
    sites.kill("south")
    assert sites.state(run)["state"] == "running"
    sites.serve("south")
    return sites.folder / run, sites.verified(run)["figures"]


def processes_in(folder):
    """Those whose working directory it is."""
    found = []
    for one in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if (one / "cwd").resolve(strict=True) == folder.resolve():
                found.append((one / "cmdline").read_text())
    return found
