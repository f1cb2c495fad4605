#!/usr/bin/env python3
"""Whoever speaks to the port of the metrics gets an answer, and the run notices nothing.

Usage: metrics_test.py STARLING SOURCE_FOLDER [UNITTEST OPTION]…
"""
import contextlib
import gzip
import json
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import sys
import unittest

import cli_test
import hosts

SCRAPE_SECONDS_MAX = 10  # Prometheus gives up then
HOSTS = cli_test.SWARM + "hosts:\n"


def ask(port, request, more=b""):
    """All that is answered, until the other side closes."""
    with socket.create_connection(("127.0.0.1", port), SCRAPE_SECONDS_MAX) as line:
        line.sendall(request)
        with contextlib.suppress(OSError):  # it may be closed before all of that is sent
            line.sendall(more)
        answer = b""
        while piece := line.recv(1 << 16):
            answer += piece
    return answer


def get(port, path="/metrics", method=b"GET", fields=b""):
    return ask(port, method + b" " + path.encode() + b" HTTP/1.1\r\nHost: x\r\n" + fields + b"\r\n")


def value(page, series):
    return float(re.search(rf"^{re.escape(series)} (\S+)$", page, re.M).group(1))


class Metrics(cli_test.Cli):
    @contextlib.contextmanager
    def running(self, *words):
        """An endless run, the port of its metrics, and proof that it outlived the block."""
        with self.started("run", "small.yaml", *cli_test.ENDLESS, "--json", "out.json", "--metrics",
                          "127.0.0.1:0", "--restart", *words) as process:
            port = int(self.wait_for_line(process, "metrics on port").split()[-1])
            self.wait_for_line(process, "round 1/")
            yield process, port
            self.assertIsNone(process.poll())
            before = value(self.page(port), "starling_rounds_total")
            # A round is told a little before it is counted.
            self.wait_for_line(process, f"round {int(before) + 2}/")
            process.send_signal(signal.SIGINT)
            process.communicate()
            self.assertEqual(process.returncode, 1)
        result = json.loads((self.folder / "out.json").read_text("utf-8"))
        self.assertEqual(result["stopped_by"], "interrupted")

    def page(self, port):
        head, body = get(port).split(b"\r\n\r\n", 1)
        self.assertTrue(head.startswith(b"HTTP/1.1 200 OK\r\n"), head)
        return body.decode()

    def test_every_request_gets_the_answer_that_http_has_for_it(self):
        host = b"Host: x\r\n"
        cases = (
            (b"GET / HTTP/1.1\r\n" + host + b"\r\n", 200, b'href="/metrics"'),
            (b"GET / HTTP/1.0\r\n\r\n", 200, b'href="/metrics"'),
            (b"GET /healthz HTTP/1.1\r\n" + host + b"\r\n", 200, b"\r\n\r\nok\n"),
            (b"GET /metrics?x=1 HTTP/1.1\r\n" + host + b"\r\n", 200, b"starling_rounds_total"),
            (b"GET /favicon.ico HTTP/1.1\r\n" + host + b"\r\n", 404, b"/metrics"),
            (b"POST /metrics HTTP/1.1\r\n" + host + b"Content-Length: 3\r\n\r\nabc", 405,
             b"Allow: GET"),
            (b"BREW /pot HTTP/1.1\r\n" + host + b"\r\n", 405, b"Allow: GET"),
            (b"OPTIONS * HTTP/1.1\r\n" + host + b"\r\n", 204, b"Allow: GET"),
            (b"GET /metrics HTTP/1.1\r\n\r\n", 400, b""),
            (b"GET / HTTP/1.1\r\n" + host + b"no field\r\n\r\n", 400, b""),
            (b"\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03", 400, b""),  # how TLS begins
            (b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", 505, b""),
            (b"GET /" + b"x" * 20000 + b" HTTP/1.1\r\n" + host + b"\r\n", 414, b""),
            (b"GET / HTTP/1.1\r\n" + host + b"X: " + b"x" * 20000 + b"\r\n\r\n", 431, b""),
        )
        with self.running() as (_, port):
            for request, status, says in cases:
                with self.subTest(request[:40]):
                    answer = ask(port, request)
                    self.assertRegex(answer, rb"^HTTP/1\.1 %d [A-Z][A-Za-z -]+\r\n" % status)
                    self.assertIn(says, answer)
            page = self.page(port)
            self.assertEqual(value(page, 'starling_http_refused_total{reason="malformed"}'), 3)
            self.assertEqual(value(page, 'starling_http_refused_total{reason="too_long"}'), 2)

    def test_head_and_gzip_are_the_page_in_other_clothes(self):
        with self.running() as (_, port):
            head = get(port, method=b"HEAD")
            self.assertTrue(head.startswith(b"HTTP/1.1 200 OK\r\n"), head)
            self.assertTrue(head.endswith(b"\r\n\r\n"), head)
            self.assertGreater(int(re.search(rb"Content-Length: (\d+)", head).group(1)), 1000)
            fields, packed = get(port, fields=b"Accept-Encoding: gzip\r\n").split(b"\r\n\r\n", 1)
            self.assertIn(b"Content-Encoding: gzip", fields)
            self.assertIn(b"\nstarling_rounds_total ", gzip.decompress(packed))

    def test_silent_connections_keep_nobody_waiting_and_none_of_a_thousand_requests_hurts(self):
        with self.running() as (_, port), contextlib.ExitStack() as all_open:
            for _ in range(300):
                line = socket.create_connection(("127.0.0.1", port), SCRAPE_SECONDS_MAX)
                all_open.enter_context(line)
            crowded = 'starling_http_refused_total{reason="too_many"}'
            self.assertGreater(value(self.page(port), crowded), 40)
            for number in range(1000):
                method = (b"GET", b"HEAD", b"POST", b"DELETE", b"get")[number % 5]
                self.assertTrue(get(port, f"/{number}" if number % 3 else "/metrics", method)
                                .startswith(b"HTTP/1.1 "))
            # A megabyte after the question, and one who goes before the answer.
            post = b"POST / HTTP/1.1\r\nHost: x\r\n\r\n"
            self.assertIn(b" 405 ", ask(port, post, b"x" * 1_000_000))
            for _ in range(100):
                with socket.create_connection(("127.0.0.1", port)) as line:
                    line.sendall(b"GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n")


@unittest.skipUnless(shutil.which("promtool"), "promtool is not installed")
class Promtool(cli_test.Cli):
    def check(self, port):
        page = get(port).split(b"\r\n\r\n", 1)[1]
        lint = subprocess.run(["promtool", "check", "metrics"], input=page, capture_output=True,
                              check=False)
        self.assertEqual((lint.returncode, lint.stdout + lint.stderr), (0, b""))
        return page.decode()

    def test_the_page_of_a_run_that_writes_checkpoints(self):
        kept = ("--set", "checkpoint.every=1", "--set", "checkpoint.path=state")
        with self.started("run", "small.yaml", *cli_test.ENDLESS, *kept, "--metrics",
                          "127.0.0.1:0") as process:
            port = int(self.wait_for_line(process, "metrics on port").split()[-1])
            self.wait_for_line(process, "round 3/")
            page = self.check(port)
        self.assertGreaterEqual(value(page, "starling_checkpoints_written_total"), 2)
        self.assertEqual(value(page, "starling_checkpoints_failed_total"), 0)
        self.assertLess(value(page, "starling_checkpoint_age_seconds"), cli_test.SECONDS_MAX)

    def test_the_page_of_a_host(self):
        ports = hosts.free_ports(3)
        fleet = hosts.Fleet(self.starling, self.folder, [f"127.0.0.1:{port}" for port in ports[:2]])
        self.addCleanup(fleet.close)
        fleet.write(HOSTS)
        fleet.start("a", more=("--metrics", f"127.0.0.1:{ports[2]}"))
        self.assertTrue(fleet.wait_for_port(ports[0]))
        self.assertIn("starling_host_refused_total{", self.check(ports[2]))

    def test_the_page_of_a_rendezvous(self):
        with self.started("rendezvous", "--listen", "127.0.0.1:0", "--metrics",
                          "127.0.0.1:0") as process:
            port = int(self.wait_for_line(process, "metrics on port").split()[-1])
            self.wait_for_line(process, "rendezvous at")
            self.assertIn("starling_rendezvous_refused_total{", self.check(port))

    def test_the_expressions_of_the_reference_give_what_it_says(self):
        text = (self.source / "docs/reference/metrics.md").read_text("utf-8")
        share, age = re.findall(r"```promql\n(.*?)```", text, re.S)
        labels = 'instance="127.0.0.1:9464",job="starling"'
        series = {f"starling_proposals_rejected_total{{{labels}}}": "0+10x60",
                  f"starling_proposals_used_total{{{labels}}}": "0+30x60",
                  f"starling_checkpoint_age_seconds{{{labels}}}": "0+120x60"}
        quarter = [{"labels": "{}", "value": 0.25}]
        late = [{"labels": f"starling_checkpoint_age_seconds{{{labels}}}", "value": 4800}]
        rules = {"evaluation_interval": "15s", "tests": [{
            "interval": "15s",
            "input_series": [{"series": name, "values": values} for name, values in series.items()],
            "promql_expr_test": [
                {"expr": share, "eval_time": "10m", "exp_samples": quarter},
                {"expr": age, "eval_time": "5m", "exp_samples": []},
                {"expr": age, "eval_time": "10m", "exp_samples": late}]}]}
        self.write("rules.json", json.dumps(rules))  # which is YAML, too
        done = subprocess.run(["promtool", "test", "rules", "rules.json"], cwd=self.folder,
                              text=True, capture_output=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


if __name__ == "__main__":
    cli_test.Cli.starling, cli_test.Cli.source = (pathlib.Path(w).resolve() for w in sys.argv[1:3])
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
