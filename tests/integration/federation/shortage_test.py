#!/usr/bin/env python3
"""A site that cannot start threads or read its record. Usage: shortage_test.py STARLING"""
import contextlib
import os
import resource
import shutil

import consortium
from consortium import ROOT, until

ENDLESS = ("--set=rounds.max=1000000", "--set=strategy.local_steps=500")


class Shortage(consortium.Consortium):
    def setUp(self):
        super().setUp()
        self.found(["south"])
        self.join("north")
        self.table = self.folder / "north/patients.csv"
        shutil.copy(ROOT / "examples/hospitals/data/north.csv", self.table)
        self.configure("north", {"path": str(self.table), "catalogue": True}, allow=["training"])
        if os.getuid() == 0:  # root has no limit on threads
            self.folder.chmod(0o755)
            self.starling = shutil.copy(self.starling, self.folder)
            self.run_program("chown", "-R", "65534:65534", "north")
            self.prefixes["north"] = ("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")
        self.serve("north")
        until(lambda: all(site["datasets"] for site in self.http("sites")["sites"]))

    @contextlib.contextmanager
    def without_threads(self):
        prlimit = (*self.prefixes.get("north", ()), "prlimit", "--pid", self.processes["north"].pid)
        self.run_program(*prlimit, "--nproc=1:")
        yield
        self.run_program(*prlimit, f"--nproc={resource.getrlimit(resource.RLIMIT_NPROC)[0]}:")

    def test_a_run_waits_for_threads_and_the_site_still_ends_on_request(self):
        with self.without_threads():
            run = self.submit()
            self.logged("north", "runs wait until a thread can start")
        self.ends(run)
        self.processes["north"].terminate()
        self.assertEqual(self.processes["north"].wait(60), 0)

    def test_a_denial_holds_without_threads_and_without_its_record(self):
        run = self.submit(*ENDLESS)
        self.reaches(run, 1)
        with self.without_threads():
            self.table.touch()  # the catalogue is due
            self.call("site", "deny", "north", run, at="north")
            until(lambda: self.state(run)["state"] != "running")
        self.assertIn("north", self.state(run)["reason"])

        log = self.folder / "north/record/audit-log.jsonl"
        self.kill("north")
        log.chmod(0)
        self.addCleanup(log.chmod, 0o600)
        self.assertIn("north/record", self.call("site", "serve", "north", at="north", status=1))


if __name__ == "__main__":
    consortium.main()
