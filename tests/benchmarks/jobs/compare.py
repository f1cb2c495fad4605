#!/usr/bin/env python3
"""The job servers of several builds, and Dask, in one run on this machine.

Usage: compare.py STARLING… [--only throughput|wire|idle] [--runs N] [--dask] [--mbit N]
"""
import argparse
import concurrent.futures
import contextlib
import os
import pathlib
import random
import re
import resource
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import time

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parents[1] / "integration/serve"))
import standing  # noqa: E402

JOBS = 5000
BATCH = 25
INPUT_BYTES = 32 << 20
IDLE_WORKERS = 1000


class Server(contextlib.ExitStack):
    """A server in a directory of its own, and the workers that are started for it."""

    def __init__(self, program):
        super().__init__()
        self.program, self.workers = program, []
        self.folder = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.log = self.enter_context((self.folder / "log").open("w"))
        self.process = self.start("serve", "--page=127.0.0.1:0", "--keep=5", "--page-rate=1000000")
        self.url = standing.until(
            lambda: re.search(r"page at (\S+)\n", (self.folder / "log").read_text()))[1]
        self.api = standing.Api(self.url)

    def start(self, *words):
        process = self.enter_context(subprocess.Popen(
            [self.program, *words], cwd=self.folder, stderr=self.log,
            env={**os.environ, "TMPDIR": str(self.folder)}))
        self.callback(process.kill)
        return process

    def add_workers(self, count, url=None):
        token = self.folder / "runs/serve/token"  # an older build has none
        words = ["--server", url or self.url, *(["--token-file", token] if token.exists() else [])]
        self.workers += [self.start("worker", *words) for _ in range(count)]
        standing.until(lambda: self.api.metric("workers") == len(self.workers), 300)

    def status(self, field):
        text = pathlib.Path(f"/proc/{self.process.pid}/status").read_text()
        return int(re.search(rf"{field}:\s+(\d+)", text)[1])


class Relay:
    """Passes connections on to a server, counts their bytes, and limits their rate."""

    def __init__(self, url, mbit):
        self.target = "127.0.0.1", int(url.rpartition(":")[2])
        self.seconds_per_byte, self.sizes = 8 / (mbit * 1e6) if mbit else 0, []
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self.listener.getsockname()[1]}"
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        while True:
            near, far = self.listener.accept()[0], socket.create_connection(self.target)
            for ends in (near, far), (far, near):
                threading.Thread(target=self.copy, args=ends, daemon=True).start()

    def copy(self, source, sink):
        with contextlib.suppress(OSError):
            while data := source.recv(16384):
                time.sleep(len(data) * self.seconds_per_byte)
                self.sizes.append(len(data))
                sink.sendall(data)
            sink.shutdown(socket.SHUT_WR)


def cpu_seconds(pid):
    """Of a process and the children that it has now."""
    tasks = pathlib.Path(f"/proc/{pid}/task")
    fields = (tasks.parent / "stat").read_text().rpartition(")")[2].split()
    children = []
    for task in tasks.iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # the thread has ended
            children += (task / "children").read_text().split()
    own = (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
    return own + sum(map(cpu_seconds, children))


def submit_and_fetch(url, jobs):
    api = standing.Api(url)
    for _ in range(jobs // BATCH):
        for job in [api.submit(dataset=[7] * 10) for _ in range(BATCH)]:
            result = api.result(job)
            assert (result["total_sum"], len(result["breakdown"])) == (10, 4)


def jobs_per_second(program):
    """And the CPU milliseconds per job of the server, the workers and the client."""
    with Server(program) as server:
        server.add_workers(4)
        submit_and_fetch(server.url, 4 * BATCH)

        def clocks():
            return (time.perf_counter(), cpu_seconds(server.process.pid),
                    sum(cpu_seconds(worker.pid) for worker in server.workers), time.process_time())
        before = clocks()
        with concurrent.futures.ThreadPoolExecutor(2) as threads:
            list(threads.map(submit_and_fetch, [server.url] * 2, [JOBS // 2] * 2))
        elapsed, *cpu = (end - start for start, end in zip(before, clocks()))
        return JOBS / elapsed, *(1000 * seconds / JOBS for seconds in cpu)


def spread(values):
    return f"{statistics.median(values):.0f} ({min(values):.0f} to {max(values):.0f})"


def throughput(options):
    runs = {program: [] for program in options.programs}
    dask_runs = []
    if options.dask:
        environment = subprocess.check_output(
            [HERE.parents[2] / "deploy/environment.sh", HERE / "dask.txt"], text=True).strip()
    for _ in range(options.runs):  # in turns: the speed of a shared machine drifts
        for program, found in runs.items():
            found.append(jobs_per_second(program))
        if options.dask:
            version, rate = subprocess.check_output(
                [f"{environment}/bin/python", HERE / "dask_jobs.py", "1000"], text=True).split()
            dask_runs.append(float(rate))
    for program, found in runs.items():
        rates, *cpu = zip(*found)
        print(f"{program}: {spread(rates)} jobs/s; CPU ms per job: "
              "server {:.2f}, workers {:.2f}, client {:.2f}".format(*map(statistics.median, cpu)))
    if dask_runs:
        print(f"Dask {version}: {spread(dask_runs)} jobs/s")


def wire(options):
    for program in options.programs:
        with Server(program) as server:
            (server.folder / "input").write_bytes(random.Random(1).randbytes(INPUT_BYTES))
            (server.folder / "task.wat").write_bytes(standing.module("(i64.const 0)", result="i64"))
            upload, download = Relay(server.url, options.mbit), Relay(server.url, options.mbit)
            server.add_workers(1, download.url)
            start = time.perf_counter()
            client = server.start("job", "submit", "--server", upload.url, "--wasm=task.wat",
                                  "--input=input", "--wait")
            limit = 60 + 3 * INPUT_BYTES * upload.seconds_per_byte
            with contextlib.suppress(subprocess.TimeoutExpired):
                client.wait(limit)
            ending = {0: "finished", None: "had not finished"}.get(client.poll(), "failed")
            print(f"{program}: {ending} after {time.perf_counter() - start:.1f} s; bytes on the "
                  f"wire per byte of input: client {sum(upload.sizes) / INPUT_BYTES:.4f}, "
                  f"worker {sum(download.sizes) / INPUT_BYTES:.4f}")


def idle(options):
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    for program in options.programs:
        with Server(program) as server:
            for _ in range(IDLE_WORKERS // 50):
                server.add_workers(50)
            before = cpu_seconds(server.process.pid)
            time.sleep(20)
            load = (cpu_seconds(server.process.pid) - before) / 20
            print(f"{program}: {server.api.metric('workers')} idle workers; the server has "
                  f"{server.status('Threads')} threads and {server.status('VmRSS') / 1024:.0f} "
                  f"MiB, and uses {load:.1%} of a core")


def main():
    cases = {case.__name__: case for case in (throughput, wire, idle)}
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("programs", nargs="+", type=os.path.abspath, metavar="STARLING")
    parser.add_argument("--only", choices=cases)
    parser.add_argument("--runs", type=int, default=5, help="of the throughput case")
    parser.add_argument("--dask", action="store_true", help="also install and measure Dask")
    parser.add_argument("--mbit", type=float, default=0, help="the rate of the wire case's links")
    options = parser.parse_args()
    for name, case in cases.items():
        if options.only in (None, name):
            case(options)


if __name__ == "__main__":
    main()
