#!/usr/bin/env python3
"""Workers and clients behind a real nginx, and on a slow line.

usage: proxy_test.py STARLING
"""
import base64
import contextlib
import os
import random
import re
import socket
import threading
import time

import standing
from standing import ROOT, module, until

ECHO = module("(i64.or (i64.shl (i64.extend_i32_u (local.get 0)) (i64.const 32)) "
              "(i64.extend_i32_u (local.get 1)))", result="i64")
NO_OUTPUT = module("(i64.const 0)", result="i64")
SPIN = module("(loop (br 0)) (i64.const 0)", result="i64")
POLLS = "poll"

# UPSTREAM stands for the server's address.
DEFAULTS = "location / { proxy_pass http://UPSTREAM; }"
PREFIX = "location /starling/ { proxy_pass http://UPSTREAM/; }"
POOLED = """location / { proxy_pass http://pool; proxy_http_version 1.1;
            proxy_set_header Connection ""; proxy_set_header Host $http_host; }"""
GUIDE = (ROOT / "docs/guides/jobs.md").read_text(encoding="utf-8")
WEBSOCKET = re.search("```nginx\n(.*?)```", GUIDE, re.S)[1].replace("127.0.0.1:7800", "UPSTREAM")


def accepts(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class SlowLine:
    """Relays TCP connections at `rate` bytes a second each way, and counts the bytes."""

    def __init__(self, url, rate):
        self.target, self.rate, self.sizes = int(url.rpartition(":")[2]), rate, []
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self.listener.getsockname()[1]}"
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):
            while near := self.listener.accept()[0]:
                far = socket.create_connection(("127.0.0.1", self.target))
                for ends in (near, far), (far, near):
                    threading.Thread(target=self.carry, args=ends, daemon=True).start()

    def carry(self, source, sink):
        with contextlib.suppress(OSError):
            while data := source.recv(8192):
                self.sizes.append(len(data))
                time.sleep(len(data) / self.rate)
                sink.sendall(data)
            sink.shutdown(socket.SHUT_WR)


class Proxies(standing.Standing):
    def nginx(self, location, upstream=None):
        """Starts nginx with one `location`, and otherwise its defaults. Returns its URL."""
        upstream = upstream or self.api.url.removeprefix("http://")
        port, = standing.hosts.free_ports(1)
        home = self.folder / f"nginx-{port}"
        home.mkdir()
        folders = " ".join(f"{kind}_temp_path temporary;"
                           for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        (home / "nginx.conf").write_text(f"""
            daemon off; master_process off; pid nginx.pid; {"user root;" * (os.getuid() == 0)}
            events {{}}
            http {{
              access_log access.log; {folders}
              upstream pool {{ server UPSTREAM; keepalive 4; keepalive_requests 5; }}
              server {{ listen 127.0.0.1:{port}; {location} }}
            }}""".replace("UPSTREAM", upstream))
        process = self.start("/usr/sbin/nginx", "-p", home, "-e", "stderr", "-c", "nginx.conf")
        until(lambda: process.poll() is not None or accepts(port))
        self.assertIsNone(process.poll(), process.log())
        self.access_log = (home / "access.log").read_text
        return f"http://127.0.0.1:{port}"

    def worker_at(self, url, *words):
        """A worker finds no token for the port of a proxy."""
        has_token = any(word.startswith("--token-file") for word in words)
        process = self.start("starling", "worker", "--server", url, *words,
                             *([] if has_token else ["--token-file=runs/serve/token"]))
        self.says(process, "works for")
        return process

    def check_echo(self, size):
        data = random.Random(size).randbytes(size)
        job = self.api.submit(ECHO, input_base64=standing.b64(data))
        shard, = self.api.result(job)["breakdown"]
        self.assertEqual(shard["status"], "ok", shard.get("error"))
        self.assertTrue(base64.b64decode(shard["output_base64"]) == data)

    def check_undisturbed(self, *workers):
        for worker in workers:
            self.assertIsNone(worker.poll(), worker.log())
            self.assertEqual(worker.log().count("works for"), 1, worker.log())

    def test_outputs_above_the_default_body_limit_arrive(self):
        self.serve()
        url = self.nginx(DEFAULTS)
        workers = [self.worker_at(url) for _ in range(3)]
        for size in 900_000, 4 << 20:
            self.check_echo(size)
        self.check_undisturbed(*workers)
        self.assertIn(POLLS, workers[0].log())
        self.assertNotIn('" 413 ', self.access_log())

    def test_a_worker_takes_the_next_server_when_a_proxy_has_none(self):
        api = self.serve()
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            dead = self.nginx(DEFAULTS, f"127.0.0.1:{closed.getsockname()[1]}")
            overloaded = self.nginx("location / { return 503; }")
            timed_out = self.nginx("location / { return 504; }")
            worker = self.worker_at(dead, "--server", overloaded, timed_out, api.url)
        self.assertRegex(worker.log(), f"(?s)502.*works for {api.url}")
        self.check_echo(10)

    def test_a_worker_waits_while_the_server_behind_a_proxy_restarts(self):
        address = self.serve().url.removeprefix("http://")
        worker = self.worker_at(self.nginx(DEFAULTS))
        self.server.kill()
        self.server.wait()
        self.says(worker, "waits for a server")
        self.serve(at=address)
        self.check_echo(100_000)
        self.assertIsNone(worker.poll())

    def test_workers_and_clients_use_a_path_prefix(self):
        self.serve(self.token())
        root = self.nginx(PREFIX + " location / { return 404; }")
        self.worker_at(root + "/starling", self.token())
        self.assertEqual(self.call(
            "starling", "job", "submit", "--server", root + "/starling/", self.token(), "--wait",
            "--wasm", ROOT / "examples/jobs/primes.wat", "--dataset=-", given="2 3 4"), "2\n")
        self.call("starling", "worker", "--server", root, self.token(), status=1)
        self.assertRegex(self.said, "(?s)404.*If the URL is right")
        self.call("starling", "worker", "--server", root + "/starling", status=1)
        self.assertIn("--token-file", self.said)

    def test_renewed_pooled_connections_lose_no_shard(self):
        api = self.serve()
        url = self.nginx(POOLED)
        workers = [self.worker_at(url, "--interpret") for _ in range(3)]
        job = api.submit(SPIN, input_base64=standing.b64(b"four"), instructions=1e18, seconds=8)
        self.assertEqual(api.result(job)["breakdown"][0]["status"], "out_of_time")
        self.assertEqual(api.metric("shard_input_bytes_total"), 4)  # it was assigned once
        self.assertGreater(self.access_log().count("\n"), 4 * 5)  # more than the pool serves
        self.check_undisturbed(*workers)

    def test_the_configuration_of_the_guide_passes_websocket_and_large_jobs(self):
        self.serve(self.token()).headers = standing.bearer()
        url = self.nginx(WEBSOCKET) + "/starling"
        worker = self.worker_at(url, self.token())
        self.check_echo(900_000)
        (self.folder / "task.wat").write_bytes(NO_OUTPUT)
        (self.folder / "input").write_bytes(bytes(8 << 20))
        self.call("starling", "job", "submit", "--server", url, self.token(), "--wait",
                  "--wasm=task.wat", "--input=input")
        self.assertNotIn(POLLS, worker.log())
        worker.terminate()
        self.assertEqual(worker.wait(60), 0)
        until(lambda: re.search(r'/starling/api/v1/connect \S+" 101 ', self.access_log()))

    def test_a_slow_line_carries_little_more_than_the_input(self):
        api = self.serve()
        data = random.Random(1).randbytes(1_000_000)
        # Polling adds HTTP headers to every status message, so its share depends on the time taken.
        for name, url, most in ("websocket", api.url, 1.05), ("polling", self.nginx(DEFAULTS), 1.1):
            line = SlowLine(url, rate=1_000_000 / 8)
            self.addCleanup(line.listener.close)
            worker = self.worker_at(line.url, "--has", name)
            job = api.submit(NO_OUTPUT, input_base64=standing.b64(data), needs=[name])
            self.assertEqual(api.result(job)["status"], "completed")
            ratio = sum(line.sizes) / len(data)
            print(f"{name}: {ratio:.4f} times the input on the wire")
            self.assertTrue(1 <= ratio <= most, (name, ratio))
            self.check_undisturbed(worker)


if __name__ == "__main__":
    standing.main()
