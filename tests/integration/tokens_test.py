#!/usr/bin/env python3
"""A server makes a token, its user's commands find it, and nobody else gets it.

Usage: tokens_test.py STARLING [UNITTEST OPTION]…
"""
import http.server
import os
import pty
import re
import subprocess
import threading

import hosts
from serve import standing
from serve.standing import ROOT, Api, until

RUN = ROOT / "examples/quickstart.yaml", "--set=rounds.max=1000000", "--set=faults.work=100ms"


class Tokens(standing.Standing):
    def setUp(self):
        super().setUp()
        self.environment["XDG_STATE_HOME"] = str(self.folder / "home")
        self.stranger = {"XDG_STATE_HOME": str(self.folder / "stranger")}

    def status_without_token(self, method, path, url=None):
        api = Api(url or self.api.url)
        api.headers = {}
        api(method, path)
        return api.status

    def listen(self, host, port):
        """Another program. Returns the Authorization fields that it has received."""
        received = []

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                received.append(self.headers["Authorization"])
                self.send_error(401)

            def log_message(self, *_):
                pass

        server = self.enterContext(http.server.HTTPServer((host, port), Handler))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        return received

    def assert_gets_no_token(self, host, port):
        received = self.listen(host, port)
        for words in ["job", "list"], ["worker"]:
            self.call("starling", *words, f"--server=http://{host}:{port}", status=1)
        self.assertEqual(received, [None, None])

    def test_the_owner_needs_no_flag_and_others_are_refused(self):
        api = self.serve()
        self.worker()
        api.url = api.url.replace("127.0.0.1", "localhost")
        self.worker()
        self.assertEqual(self.call(
            "env", "--chdir=/", "starling", "job", "submit", "--server", api.url, "--wait",
            "--wasm", ROOT / "examples/jobs/primes.wat", "--dataset=-", given="2 3 4"), "2\n")
        self.job("list", status=1, **self.stranger)
        self.assertIn("the token is missing or wrong", self.said)
        self.call("starling", "worker", "--server", api.url, status=1, **self.stranger)
        self.assertIn("--token-file", self.said)
        self.job("list", "--token-file=runs/serve/token", **self.stranger)
        for method, path in ("GET", "jobs"), ("POST", "predict"), ("GET", "events"):
            self.assertEqual(self.status_without_token(method, path), 401, path)
        for path in "/", "/healthz", "/readyz", "/metrics":
            self.assertEqual(self.status_without_token("GET", path), 200, path)
        self.assertIn("\nthe token is in runs/serve/token\n", self.server.log())
        self.assertNotIn(api.headers["Authorization"].split()[1], self.server.log())

    def test_a_token_goes_to_no_other_address_and_to_no_successor(self):
        port = self.serve().line.port
        self.assert_gets_no_token("127.0.0.2", port)
        self.assert_gets_no_token("127.0.0.1", hosts.free_ports(1)[0])
        self.server.kill()
        self.server.wait()
        left, = hosts.token_files(self.api.url, self.environment)
        self.assert_gets_no_token("127.0.0.1", port)
        self.serve()
        self.assertFalse(left.exists())

    def test_a_run_keeps_its_token_only_while_it_serves(self):
        api = self.serve(*RUN, command="run")
        file, = hosts.token_files(api.url, self.environment)
        self.assertEqual((file.stat().st_mode & 0o777, file.parent.stat().st_mode & 0o777),
                         (0o600, 0o700))
        self.assertIn(f"the token is in {file}\n", self.server.log())
        until(lambda: api("GET", "training")["round"] > 0)
        self.assertEqual(self.status_without_token("GET", "model"), 401)
        self.server.terminate()
        self.server.wait(60)
        self.assertFalse(file.exists())

    def test_a_server_starts_without_a_home_to_write_to(self):
        (self.folder / "home").touch()
        self.serve()
        self.job("list", status=1)
        self.job("list", "--token-file=runs/serve/token")
        self.serve(*RUN, command="run")
        self.assertIn("choose one with --token-file", self.server.log())

    def test_a_terminal_shows_a_link_with_the_token(self):
        near, far = pty.openpty()
        server = self.enterContext(subprocess.Popen(
            ["starling", "serve", "--page=127.0.0.1:0"], cwd=self.folder, env=self.environment,
            stderr=far))
        self.addCleanup(server.kill)
        os.close(far)
        lines = self.enterContext(open(near, encoding="utf-8"))
        link = next(found for line in lines if (found := re.match(r"open \S+/#token=(\w+)", line)))
        self.assertEqual(link[1], (self.folder / "runs/serve/token").read_text().strip())

    def test_metrics_take_a_token_and_health_checks_do_not(self):
        self.token()
        run = self.start("starling", "run", *RUN, "--metrics=127.0.0.1:0",
                         "--metrics-token-file=token")
        address = "127.0.0.1:" + self.says(run, r"metrics on port (\d+)\n")[1]
        self.assertEqual([self.status_without_token("GET", path, f"http://{address}") for path in (
            "/metrics", "/metrics?token=a-token-for-this-test", "/healthz")], [401, 200, 200])
        self.assertIn("401", self.call("starling", "status", address, status=1))
        self.call("starling", "status", address, "--metrics-token-file=token")

    def test_metrics_beyond_loopback_need_the_users_token(self):
        run = self.start("starling", "run", *RUN, "--metrics=0.0.0.0:0")
        url = "http://127.0.0.1:" + self.says(run, r"metrics on port (\d+)\n")[1]
        file = self.folder / "home/starling/metrics.token"
        self.assertEqual(file.stat().st_mode & 0o777, 0o600)
        self.assertEqual([self.status_without_token("GET", path, url) for path in (
            "/metrics", f"/metrics?token={file.read_text().strip()}", "/healthz")], [401, 200, 200])


if __name__ == "__main__":
    standing.main()
