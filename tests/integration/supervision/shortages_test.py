#!/usr/bin/env python3
"""A host, a site, a hub and a job server work while they are short of threads, descriptors, memory
or disk. Each goes on afterwards, or has exited with the cause. Usage: shortages_test.py STARLING
"""
import contextlib
import itertools
import os
import pathlib
import re
import resource
import shutil
import subprocess
import sys
import time

sys.path += [str(pathlib.Path(__file__).resolve().parents[1] / name)
             for name in ("federation", "serve")]
import consortium  # noqa: E402
import standing  # noqa: E402
from consortium import ROOT, until  # noqa: E402
from standing import hosts  # noqa: E402

# The option of prlimit, the limit, and the causes that an exit may name.
SHORTAGES = {
    "threads": ("nproc", 1, "thread|Resource temporarily unavailable"),
    "descriptors": ("nofile", 3, "Too many open files"),
    "memory": ("data", 4096, "out of memory|bad_alloc|allocate memory|temporarily unavailable"),
    "disk": ("fsize", 0, "File too large|disk"),
}
SECONDS = 3
NOBODY = ("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")
AS_USER = NOBODY if os.getuid() == 0 else ()  # root has no limit on threads
CAN_MOUNT = subprocess.run(["unshare", "--mount", "true"], capture_output=True,
                           check=False).returncode == 0
if CAN_MOUNT:
    SHORTAGES["space"] = (None, None, "No space left|disk is full")


class Shortages(consortium.Consortium):
    def setUp(self):
        super().setUp()
        self.starling = shutil.copy(self.starling, self.folder)
        self.table = shutil.copy(ROOT / "examples/hospitals/data/north.csv", self.folder)
        self.environment.update(hosts.BLAS_KERNEL, HOME=str(self.folder))
        if AS_USER:
            self.run_program("chown", "-R", "65534:65534", ".")

    def call(self, *words, at=None, **options):
        return self.run_program(*AS_USER, self.starling, *words, **options)

    def start(self, name, *words):
        """Through a pipe, so that the log is written when the process can write no file."""
        self.processes[name] = process = subprocess.Popen(
            [*AS_USER, *map(str, words)], cwd=self.folder, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, env=self.environment)
        with open(self.folder / f"{name}.log", "w") as log, process.stdout:
            process.copy = subprocess.Popen(["cat"], stdin=process.stdout, stdout=log)

    def kill(self, name):
        copy = self.processes[name].copy
        super().kill(name)
        copy.kill()
        copy.wait()

    def configure(self, name, **policy):
        super().configure(name, {"path": str(self.table)}, allow=["training"], isolation="off")

    def serve(self, name, *flags):
        self.give_disk(name)
        return super().serve(name, *flags)

    def give_disk(self, name):
        """Moves the folder of that name to a small file system of its own."""
        path = self.folder / name
        self.run_program(*AS_USER, "mkdir", "-p", name)
        if not CAN_MOUNT or path.is_mount():
            return
        path.rename(self.folder / "moved")
        path.mkdir()
        self.run_program("mount", "-t", "tmpfs", "-o", "size=400m", "none", path)
        self.addCleanup(self.run_program, "umount", "--lazy", path)
        self.run_program("cp", "-aT", "moved", path)
        shutil.rmtree(self.folder / "moved")

    @contextlib.contextmanager
    def full_disk(self, name):
        filler = self.folder / name / "filler"
        self.assertIn("No space", self.run_program("dd", "if=/dev/zero", f"of={filler}", "bs=1M",
                                                   status=1))
        yield
        filler.unlink()

    @contextlib.contextmanager
    def limited(self, name, option, limit):
        usual = resource.getrlimit(getattr(resource, f"RLIMIT_{option.upper()}"))[0]
        prlimit = (*AS_USER, "prlimit", "--pid", str(self.processes[name].pid))
        self.run_program(*prlimit, f"--{option}={limit}:")
        yield
        subprocess.run([*prlimit, f"--{option}={usual if usual >= 0 else 'unlimited'}:"],
                       capture_output=True, check=False)

    @contextlib.contextmanager
    def short_of(self, name, shortage):
        option, limit, _ = SHORTAGES[shortage]
        with self.limited(name, option, limit) if option else self.full_disk(name):
            over = time.monotonic() + SECONDS
            with contextlib.suppress(OSError, AssertionError, subprocess.TimeoutExpired):
                yield  # what is asked of it meanwhile may fail
            with contextlib.suppress(subprocess.TimeoutExpired):
                self.processes[name].wait(max(0, over - time.monotonic()))

    def has_exited(self, name, shortage):
        process = self.processes[name]
        if process.poll() is None:
            return False
        process.copy.wait()
        log = (self.folder / f"{name}.log").read_text()
        self.assertEqual(process.returncode, 1, log)
        self.assertRegex(log, SHORTAGES[shortage][2])
        return True

    def attempt(self, *words):
        subprocess.run([*AS_USER, self.starling, *words], cwd=self.folder, env=self.environment,
                       capture_output=True, timeout=SECONDS, check=False)

    def test_a_hub_and_a_site(self):
        self.found(["north", "south"])
        for seed, (name, shortage) in enumerate(itertools.product(("north", "hub"), SHORTAGES)):
            with self.subTest(name=name, shortage=shortage):
                with self.short_of(name, shortage):
                    self.attempt("federation", "submit", "swarm.yaml", f"--set=swarm.seed={seed}",
                                 "--as=lab")

                def is_idle():
                    if self.has_exited(name, shortage):
                        self.serve(name)
                    with contextlib.suppress(OSError):
                        return (all(site["connected"] for site in self.http("sites")["sites"])
                                and all(run["state"] not in ("waiting", "running")
                                        for run in self.http("runs")["runs"]))
                until(is_idle)
                self.ends(self.submit(f"--set=swarm.seed={100 + seed}"))

    def test_a_job_server(self):
        def serve():
            self.start("server", self.starling, "serve", "--page=127.0.0.1:0", "--workers=1",
                       "--state=server/state")
            return self.logged("server", r"page at (\S+)\n")[1]
        self.give_disk("server")
        url = serve()
        token = "Bearer " + (self.folder / "server/state/token").read_text().strip()
        for shortage in SHORTAGES:
            with self.subTest(shortage):
                api, accepted = standing.Api(url, Authorization=token), []
                api.line.timeout = SECONDS
                api("GET", "/healthz")
                with self.short_of("server", shortage):
                    for number in range(20):
                        accepted.append(api.submit(dataset=[number] * 20_000))
                if self.has_exited("server", shortage):
                    url = serve()
                api = standing.Api(url, Authorization=token)
                until(lambda: api("GET", "/readyz") == b"ok\n")
                for job in accepted:
                    api.result(job)
                self.assertEqual(api.result(api.submit(dataset=[100]))["status"], "completed")

    def test_a_host(self):
        fleet = hosts.Fleet(self.starling, self.folder,
                            [f"127.0.0.1:{port}" for port in hosts.free_ports(2)])
        fleet.write("data: {kind: digits, samples: 400}\nmodel: {kind: softmax}\n"
                    "topology: {kind: mesh}\nswarm: {nodes: 4}\nrounds: {max: 1000000}\n"
                    "faults: {work: 20ms}\ncheckpoint: {every: 5}\nhosts:\n")
        if AS_USER:
            self.run_program("chown", "-R", "65534:65534", ".")
        for name in fleet.names:
            self.give_disk(name)

        def rounds():
            return len(re.findall("^round ", fleet.log("b"), re.M))
        for shortage in SHORTAGES:
            with self.subTest(shortage):
                for name in fleet.names:
                    self.start(name, *fleet.words(name, "--report", f"{name}/{shortage}"))
                until(lambda: rounds() > 0 or self.assertIsNone(self.processes["b"].poll()))
                with self.short_of("b", shortage):
                    pass
                before = rounds()
                until(lambda: self.has_exited("b", shortage) or rounds() > before + 10)
                self.processes["b"].terminate()
                self.assertEqual(self.processes["b"].wait(100), 1)
                for name in fleet.names:
                    self.kill(name)


if __name__ == "__main__":
    consortium.main()
