#!/usr/bin/env python3
"""What submitted code cannot do, on files and listeners of the test's own.

Usage: isolation_test.py STARLING
"""
import fcntl
import os
import re
import shutil
import socket
import sys
import sysconfig

import consortium
from consortium import ROOT, until

TWO = ("north", "south")
FORMS = {"script": ("code.yaml", "--script=script.py"), "client": ("code.yaml", "--code=client"),
         "app in a swarm": ("code.yaml", "--code=app"), "app": ("app", "--data=patients")}
PROBE = """
import fcntl, os, socket, subprocess, sys
def _linger():
    held = open(os.environ["STARLING_MODELS"] + "/weights")
    fcntl.flock(held, fcntl.LOCK_SH)
    if {lingers}:
        subprocess.Popen(["sleep", "600"], stdin=held, start_new_session=True)
_done = []
for _name, _act in dict(
        key=lambda: open("{site}/member.key").read(),
        record=lambda: os.listdir("{site}/record"),
        other=lambda: open("{site}/psychiatry.csv").read(),
        data=lambda: open("{site}/own.csv", "a"),
        models=lambda: open(os.environ["STARLING_MODELS"] + "/weights", "a"),
        code=lambda: open(__file__.replace("/out/", "/files/"), "a"),
        outside=lambda: open("{site}/../outside/written", "w"),
        tcp=lambda: socket.create_connection(("127.0.0.1", {port}), 5),
        unix=lambda: socket.socket(socket.AF_UNIX).connect("\\0{site}"),
        password=lambda: os.environ["PGPASSWORD"],
        own=lambda: open("{site}/own.csv").read(), model=_linger).items():
    try:
        _act()
        _done.append(_name)
    except (OSError, KeyError):
        pass
sys.stderr.write("COULD " + " ".join(_done) + ".\\n")
"""


class Isolation(consortium.Consortium):
    def setUp(self):
        super().setUp()
        self.environment["PGPASSWORD"] = "of the test"
        self.found(TWO)
        for name in "models", "outside":
            (self.folder / name).mkdir()
        (self.folder / "models/weights").write_text("pretrained")
        for name in "own.csv", "psychiatry.csv":
            shutil.copy(ROOT / "examples/hospitals/data/north.csv", self.folder / "north" / name)
        self.set_policy()

    def set_policy(self, **policy):
        self.grant("north", {}, more={"datasets": {
            "patients": {"path": "own.csv"}, "psychiatry": {"path": "psychiatry.csv"}}},
            **{"models": "../models", **policy})

    def start_code(self, form, lines="", *flags):
        for name in "script.py", "client/client.py", "app/pressure.py":
            text = (consortium.EXAMPLE / name).read_text()
            (self.folder / name).write_text(text.replace(
                "import numpy", f"# {form}\n{lines}\nimport numpy"))
        run = self.submit(FORMS[form][1], *flags, file=FORMS[form][0])
        self.approve(run, *TWO)
        return run

    def probe(self, form, lingers, *flags):
        with socket.create_server(("127.0.0.1", 0)) as tcp, socket.socket(socket.AF_UNIX) as unix:
            unix.bind(f"\0{self.folder}/north")
            unix.listen()
            run = self.start_code(form, PROBE.format(site=self.folder / "north", lingers=lingers,
                                                     port=tcp.getsockname()[1]), *flags)
            log = until(lambda: list(self.folder.glob(f"north/runs/{run}*/log")))[0]
            return run, until(lambda: re.search(r"COULD ([a-z ]*)\.", log.read_text()))[1].split()

    def is_model_free(self):
        with open(self.folder / "models/weights") as file:
            try:
                return fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB) is None
            except BlockingIOError:
                return False

    def test_no_form_of_code_reaches_beyond_its_run_and_each_gives_the_same_result(self):
        for form in FORMS:
            with self.subTest(form):
                self.set_policy()
                run, could = self.probe(form, True)
                isolated = self.verified(run)["figures"]
                self.assertEqual((could, self.is_model_free()), (["own", "model"], True))
                self.set_policy(isolation="off")
                run, could = self.probe(form, False)
                self.assertEqual((len(could), self.verified(run)["figures"]), (12, isolated))

    def test_code_ends_with_a_killed_site_and_then_resumes(self):
        for form in "script", "client":
            run, _ = self.probe(form, True, "--set=rounds.max=1000000", "--set=checkpoint.every=1")
            self.reaches(run, 5)
            self.assertFalse(self.is_model_free())
            self.kill("north")
            until(self.is_model_free)
            self.serve("north")
            log, = self.folder.glob(f"north/runs/{run}*/log")
            self.reaches(run, log.read_text().count('"round ') + 5)
            self.assertNotRegex(log.read_text(), r'(?s)"round 1\b.*"round 1\b')
            self.lab("stop", run)
            until(self.is_model_free)

    def test_a_link_among_an_app_s_files_does_not_leave(self):
        run = self.start_code("app", "import os\nos.path.lexists('key') or "
                                     f"os.symlink('{self.folder}/north/member.key', 'key')")
        self.verified(run)
        self.assertEqual({"key", "weights.txt"} & set(os.listdir(self.folder / run)),
                         {"weights.txt"})

    def test_code_cannot_change_its_plan_and_has_limits(self):
        run = self.start_code("client", "import starling\n"
                                        "starling.Swarm('any', privacy={'epsilon': 0}).train()")
        self.ends(run, "failed")
        self.assertIn("cannot change the plan", "".join(
            log.read_text() for log in self.folder.glob("*/runs/*/log")))
        self.set_policy(processes=10, memory_mb=400)
        wait = "\nimport signal; signal.pause()"
        self.ends(self.start_code("script", "import os; os.system('sleep 600 & ' * 20)" + wait),
                  "failed", "north: the run exceeds policy.processes")
        self.ends(self.start_code("client", "held = b'x' * 500_000_000" + wait), "failed",
                  "north: the run exceeds policy.memory_mb")

    def test_forked_workers_count_their_shared_memory_once(self):
        self.set_policy(memory_mb=700)
        self.verified(self.start_code("script", "import multiprocessing, time\n"
                                      "held = b'x' * 200_000_000\n"
                                      "multiprocessing.get_context('fork').Pool(4).map("
                                      "time.sleep, [1] * 4)"))

    def test_a_script_has_its_modules_and_a_missing_one_is_named(self):
        (self.folder / "helper.py").write_text("import os\nopen(os.path.dirname(__file__) + "
                                               "'/beside.txt', 'w').close()")
        run = self.start_code("script", "import helper")
        self.verified(run)
        self.assertTrue(list(self.folder.glob(f"north/runs/{run}*/out/beside.txt")))
        self.ends(self.start_code("script", "import absent.part"), "failed", "(absent)")

    def test_a_link_out_of_the_data_is_denied_until_it_is_mounted(self):
        (self.folder / "scans").mkdir()
        (self.folder / "scans/more").symlink_to(self.folder / "outside")
        (self.folder / "scans/broken").symlink_to("nowhere")
        data = {"path": "../scans", "kind": "pictures"}
        self.grant("north", {}, more={"datasets": {"patients": data}})
        self.assertIn("more leads to", self.call("site", "check", "north", status=1))
        self.ends(self.submit("--script=script.py", file="code.yaml"), "denied", "site check")
        self.grant("north", {}, more={"datasets": {"patients": {**data, "mounts": ["../outside"]}}})
        self.assertRegex(self.call("site", "check", "north"), "links +ok")

    def test_code_has_the_site_s_packages_libraries_and_variables(self):
        packages = self.folder / "home/.local/lib/python{}.{}/site-packages".format(
            *sys.version_info)
        (packages / "edited-1.dist-info").mkdir(parents=True)
        (packages / "edited-1.dist-info/METADATA").write_text("Name: edited\n")
        (self.folder / "source").mkdir()
        (self.folder / "source/edited.py").write_text("")
        (packages / "edited.py").symlink_to(self.folder / "source/edited.py")
        (self.folder / "outside/libown.so").write_text("")
        self.environment.update(HOME=str(self.folder / "home"), NCCL_DEBUG="WARN", OWN="kept",
                                LD_LIBRARY_PATH=f"{self.folder}/outside:{self.folder}")
        for wrong, said in (({"mounts": ["absent"]}, "does not exist"),
                            ({"variables": ["UNSET"]}, "is not set here")):
            self.set_policy(**wrong)
            self.assertIn(said, self.call("site", "check", "north", status=1))
        self.configure("north", variables=["A b"])  # an invalid policy is never recorded
        self.assertIn("is no variable", self.call("site", "check", "north", status=1))
        # A virtual environment ignores the user's packages, so this is the interpreter beneath it.
        python = os.path.realpath(sys.executable)
        self.environment["PYTHONPATH"] += os.pathsep + sysconfig.get_path("purelib")
        self.set_policy(python=python)
        self.assertIn("cannot import edited", self.call("site", "check", "north", status=1))
        self.kill("north")
        self.serve("north")
        self.set_policy(python=python, mounts=["../source"], variables=["OWN", "B=c=d"])
        self.assertRegex(self.call("site", "check", "north"), "environment +ok")
        self.verified(self.start_code("script", f"""import os
if "STARLING_MODELS" in os.environ:
    import edited
    open("{self.folder}/outside/libown.so")
    assert [os.environ[one] for one in ("NCCL_DEBUG", "OWN", "B")] == ["WARN", "kept", "c=d"]"""))
        self.assertNotIn("PrivateDevices", self.call("site", "unit", "north"))

    def test_a_client_continues_from_its_result_and_a_foreign_model_needs_approval(self):
        self.verified(first := self.start_code("client", "", "--config=rate=0.05"))
        losses = [self.verified(self.lab(*words).strip())["figures"]["loss"] for words in (
            ("extend", first, "--rounds=3"), ("repeat", first, "--set=rounds.max=13"))]
        self.assertEqual(*losses)
        shutil.copy(self.folder / first / "model.safetensors", self.folder)
        self.ends(self.start_code("client", "", "--start-from=model.safetensors"))

    def test_code_is_denied_where_it_cannot_be_isolated(self):
        self.assertRegex(self.call("site", "check", "north"), "isolation +ok")
        self.set_policy(models="..")
        self.assertIn("would see", self.call("site", "check", "north", status=1))
        self.set_policy()
        self.kill("north")
        self.prefixes["north"] = (  # the limit is that of this new namespace alone
            "unshare", "--map-root-user", "sh", "-ec",
            'echo 0 > /proc/sys/user/max_user_namespaces; exec "$@"', "-")
        self.serve("north")
        self.ends(self.submit("--code=client", file="code.yaml"), "denied", "requires isolation")
        self.assertIn("allow user namespaces", self.call("site", "check", "north", at="north",
                                                         status=1))
        policy = self.folder / "north/site.yaml"
        policy.write_text(text := policy.read_text().replace(', "isolation": "required"', ""))
        until(lambda: self.record("north", "policy")[-1]["content"] == text)
        self.ends(self.submit("--code=client", file="code.yaml"), "denied", "requires isolation")


if __name__ == "__main__":
    consortium.main()
