"""A standing swarm for tests and benchmarks: servers and workers."""
import base64
import http.client
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import time
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "tests/integration"))
import hosts  # noqa: E402

PRIMES = (ROOT / "examples/jobs/primes.wat").read_bytes()


def b64(data):
    return base64.b64encode(data).decode()


def module(body, before="(memory 1)", result="i32"):
    entry = f'(func (export "run") (param i32 i32) (result {result}) {body})'
    return f"(module {before} {entry})".encode()


def canonical(value):
    return json.dumps(value, sort_keys=True, separators=(",", ":"))


def bearer(name="token"):
    """The header field for what `Standing.token` writes."""
    return {"Authorization": f"Bearer a-{name}-for-this-test"}


def until(probe, seconds=120):
    """Its first true value."""
    deadline = time.monotonic() + seconds
    while not (found := probe()):
        assert time.monotonic() < deadline, "it has not come about"
        time.sleep(0.02)
    return found


def signed(kind, key, **statement):
    text = canonical({**statement, "type": f"starling {kind}"})
    public = key.public_key().public_bytes_raw()
    return {"statement": text, "key": public.hex(), "signature": key.sign(text.encode()).hex()}


class Api:
    def __init__(self, url, **headers):
        self.url, self.status, self.fields, self.used = url, None, {}, 0
        self.headers = headers or hosts.found_token(url)
        self.line = http.client.HTTPConnection(url.partition("//")[2], timeout=60)

    def __call__(self, method, path, body=None, **headers):
        if time.monotonic() - self.used > 20:  # the server is about to close it
            self.line.close()
        self.used = time.monotonic()
        self.line.request(method, path if path[0] == "/" else f"/api/v1/{path}",
                          json.dumps(body).encode() if isinstance(body, dict) else body,
                          {**self.headers, **headers})
        answer = self.line.getresponse()
        self.status, self.fields, content = answer.status, answer.headers, answer.read()
        return json.loads(content) if "json" in answer.headers["Content-Type"] else content

    def submit(self, wasm=PRIMES, **job):
        answer = self("POST", "jobs", {"wasm_base64": b64(wasm), **job})
        assert self.status == 202, answer
        return answer["id"]

    def result(self, job):
        return until(lambda: (said := self("GET", f"jobs/{job}?wait")).get("seal") and said)

    def metric(self, name):
        return int(re.search(rf"^starling_{name} (\d+)", self("GET", "/metrics").decode(), re.M)[1])


class Standing(unittest.TestCase):
    starling = None

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = {**hosts.clean_environment(), "TMPDIR": str(self.folder)}
        self.environment["PATH"] = ":".join([
            os.path.dirname(self.starling), f"{self.npm()}/.bin", os.environ["PATH"]])

    def npm(self):
        return pathlib.Path(self.starling).parents[1] / "npm-serve/node_modules"

    def call(self, *words, status=0, given=None, **more):
        done = subprocess.run(words, cwd=self.folder, capture_output=True, text=True, input=given,
                              env={**self.environment, **more}, timeout=600, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        self.said = done.stderr
        return done.stdout

    def start(self, *words):
        """`log()` of the process is what it has said."""
        with tempfile.NamedTemporaryFile(dir=self.folder, delete=False) as log:
            process = self.enterContext(subprocess.Popen(
                words, cwd=self.folder, env=self.environment, stdout=log, stderr=log))
        process.log = pathlib.Path(log.name).read_text
        self.addCleanup(process.kill)
        return process

    def says(self, process, pattern):
        until(lambda: process.poll() is not None or re.search(pattern, process.log()))
        self.assertRegex(process.log(), pattern)
        return re.search(pattern, process.log())

    def serve(self, *words, at="127.0.0.1:0", command="serve", wrapper=()):
        self.server = self.start(*wrapper, "starling", command, "--page", at, *words)
        url = self.says(self.server, r'page at ([^\s"]+)[\n"]')[1]
        self.api = Api(url, **hosts.found_token(url, self.environment))
        return self.api

    def worker(self, *words, program="starling"):
        process = self.start(program, "worker", "--server", self.api.url, *words)
        self.says(process, "works for")
        return process

    def frozen_worker(self):
        """It is sent shards, and runs none until SIGCONT."""
        process = self.worker()
        until(lambda: self.api.metric("workers") == 1)
        process.send_signal(signal.SIGSTOP)
        return process

    def job(self, verb, *words, **more):
        return self.call("starling", "job", verb, "--server", self.api.url, *words, **more).strip()

    def token(self, name="token"):
        (self.folder / name).touch(0o600)
        (self.folder / name).write_text(f"a-{name}-for-this-test\n")
        return f"--token-file={name}"


def main():
    Standing.starling = os.path.abspath(sys.argv.pop(1))
    unittest.main(warnings="ignore")
