"""The installed Starling, used in a temporary directory that has a copy of its examples."""
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path += [str(ROOT / "tests/integration"), str(ROOT / "tests/integration/federation")]
from hosts import clean_environment  # noqa: E402

PREFIX, DATA = pathlib.Path(sys.argv[1]) / "prefix", pathlib.Path(sys.argv[2])
WHEEL = PREFIX.with_name("python")
ENVIRONMENT = {**clean_environment(), "PATH": f"{PREFIX}/bin:{os.environ['PATH']}:/usr/sbin",
               "PYTHONPATH": str(WHEEL), "FLWR_TELEMETRY_ENABLED": "0"}
SECONDS_MAX = 400
SMALLER_MODEL = ("--set", "model.kind=transformer-tiny", "--set", "data.length=32")


def readme_blocks(language):
    readme = (ROOT / "README.md").read_text(encoding="utf-8")
    return re.findall(rf"```{language}\n(.*?)```", readme, re.S)


class Installed(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(PREFIX / "share/starling/examples", self.folder / "examples")

    def call(self, *words, succeeds=True, **variables):
        """Returns all that the command has printed."""
        done = subprocess.run(list(map(str, words)), cwd=self.folder, text=True, check=False,
                              env={**ENVIRONMENT, **variables}, timeout=SECONDS_MAX,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode == 0, succeeds, f"{words}\n{done.stdout}")
        return done.stdout

    def start(self, *words):
        """The process ends with the test, and after SECONDS_MAX."""
        process = subprocess.Popen(list(map(str, words)), cwd=self.folder, env=ENVIRONMENT,
                                   text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                   start_new_session=True)
        limit = threading.Timer(SECONDS_MAX, self.end, [process])
        limit.start()
        self.addCleanup(process.stdout.close)
        self.addCleanup(self.end, process)
        self.addCleanup(limit.cancel)
        return process

    @staticmethod
    def end(process):
        if process.poll() is None:
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()

    def wait_for(self, process, pattern):
        said = ""
        for line in process.stdout:
            said += line
            if found := re.search(pattern, line):
                return found
        return self.fail(f"{process.args} has ended without printing {pattern!r}:\n{said}")

    def write_text(self, name):
        self.call("python3", "examples/texts/make_calls.py", name)


def main():
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
