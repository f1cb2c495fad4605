#!/usr/bin/env python3
"""The generated units under a real systemd, in a container. Usage: systemd_test.py STARLING"""
import os
import pathlib
import re
import subprocess
import sys
import tempfile

import consortium
from consortium import ROOT, until

OWNER = "nobody:nogroup"
TEST_UNIT = """[Unit]
SuccessAction=exit-force
FailureAction=exit-force
[Service]
Type=oneshot
Environment=IN_CONTAINER=1 TMPDIR=/srv PYTHONDONTWRITEBYTECODE=1
ExecStartPre=mkdir -p /srv
ExecStart={python} {test} {program}
StandardOutput=file:{folder}/log
StandardError=inherit
"""


class Units(consortium.Consortium):
    def serve(self, name, *flags):
        unit = self.folder / f"{name}.service"
        (self.folder / name / "environment").write_text(
            f"PYTHONPATH={self.environment['PYTHONPATH']}\n")
        self.run_program("chown", "-R", OWNER, name)
        self.folder.chmod(0o755)
        unit.write_text(self.call("federation" if name == "hub" else "site", "unit", name, *flags))
        self.run_program("systemctl", "link", "--runtime", unit)
        self.run_program("systemctl", "restart", unit.name)
        self.start(name, "journalctl", "--follow", "--output=cat", "--unit", unit.name)
        return self.logged(name, r"page at (\S+),")[1]

    def join(self, name, role="site"):
        peer = super().join(name, role)
        self.run_program("chown", "-R", OWNER, "hub")
        return peer

    def test_a_hub_on_port_443_and_its_sites_train_run_code_and_jobs_and_are_restarted(self):
        self.port = 443
        self.found(["north", "south"], allow=["training", "jobs", "code"])
        self.run_isolated_code()
        run = self.submit("--set=rounds.max=300", "--set=strategy.local_steps=300")
        self.reaches(run, 2)
        self.run_program("systemctl", "kill", "--signal=KILL", "south.service")
        self.assertEqual(self.verified(run)["figures"]["rounds"], 300)
        until(lambda: '"north"' in self.http("/api/v1/members"))
        self.call("job", "submit", "--server", self.urls["hub"], "--ca=hub/ca.pem",
                  "--token-file=hub/token", "--wasm", ROOT / "examples/jobs/primes.wat",
                  "--dataset=-", "--wait", given="2\n3\n4\n")
        self.run_program("systemctl", "stop", "north.service", "south.service", "hub.service")
        self.assertEqual(self.run_program("systemctl", "show", "--value", "--property=Result",
                                          "north.service", "hub.service").split(), ["success"] * 2)

    def run_isolated_code(self):
        probe = (f"import os\nassert os.listdir('{self.folder}') in (['north'], ['south'])\n"
                 "assert not os.path.exists('../../../member.key')\n")
        for file, flag in (("script.py", "--script=script.py"),
                           ("client/client.py", "--code=client")):
            code = self.folder / file
            code.write_text(code.read_text().replace("import numpy", probe + "import numpy"))
            self.approve(run := self.submit(flag, file="code.yaml"), "north", "south")
            self.verified(run)
        self.call("verify", "north")


def outside_usr(program):
    """What the container needs beside /usr, with the compiler's C++ library over the system's."""
    loaded = subprocess.check_output(["ldd", program], text=True)
    own, system = (pathlib.Path(re.search(rf"(\S+/{name})\S* \(", loaded)[1]).parent
                   for name in (r"libstdc\+\+", r"libc\.so"))
    return (ROOT, program.parent, "/etc/alternatives", os.path.realpath(sys.base_prefix),
            f"{(own / 'libstdc++.so.6').resolve()}:{(system / 'libstdc++.so.6').resolve()}")


def in_container(program):
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "test.service").write_text(
            TEST_UNIT.format(python=sys.executable, test=pathlib.Path(__file__).resolve(),
                             program=program, folder=folder))
        done = subprocess.run(
            ["systemd-nspawn", "--quiet", "--directory=/", "--volatile=yes", "--private-network",
             "--register=no", "--keep-unit", "--console=pipe", f"--bind={folder}",
             *(f"--bind-ro={path}" for path in outside_usr(program)),
             f"--setenv=SYSTEMD_UNIT_PATH={folder}:", "--boot", "--", "--unit=test.service",
             "systemd.firstboot=off", "systemd.mask=systemd-networkd-wait-online.service"],
            stdin=subprocess.DEVNULL, timeout=600)
        log = pathlib.Path(folder, "log")
        if not log.exists():
            return 77  # no container starts here
        print(log.read_text())
        return done.returncode or not log.read_text().rstrip().endswith("OK")


if __name__ == "__main__":
    if "IN_CONTAINER" in os.environ:
        consortium.main()
    sys.exit(in_container(pathlib.Path(sys.argv[1]).resolve()))
