#!/usr/bin/env python3
"""A server, its workers and a client on this machine; tasks beside the same C built natively.

Usage: measure.py STARLING [-k NAME]   after tests/run.sh, which brings what it needs
"""
import concurrent.futures
import ctypes
import json
import pathlib
import statistics
import sys
import time

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parents[1] / "integration/serve"))
import standing  # noqa: E402
import site_test  # noqa: E402


def milliseconds(work, turns):
    taken = []
    for turn in range(turns):
        start = time.perf_counter()
        work(turn)
        taken.append(1000 * (time.perf_counter() - start))
    return sorted(taken)


def show(what, taken):
    print(f"{what}: median {statistics.median(taken):.1f} ms, "
          f"p99 {taken[len(taken) * 99 // 100 - 1]:.1f}, of {len(taken)}")


class Measure(standing.Standing):
    in_chromium = site_test.Site.in_chromium

    def test_accept(self):
        api = self.serve()
        for name, job in ({"dataset": {"task": "a", "dataset": list(range(100_000, 225_000))},
                           "module": {"wasm_base64": "100000" + "A" * 999_994}}).items():
            body = json.dumps(job).encode()
            show(f"202 for 1 MB of {name}", milliseconds(lambda turn: api(
                "POST", "jobs", body.replace(b"100000", b"3%05d" % turn, 1))["id"], 300))

    def test_jobs(self):
        api = self.serve("--keep=5")
        for _ in range(4):
            self.worker()
        show("1,000 items over 4 workers, to the result",
             milliseconds(lambda _: api.result(api.submit(dataset=[*range(1000)])), 300))

        def client(items):
            own = standing.Api(api.url)
            for _ in range(100):
                for job in [own.submit(dataset=[7] * items) for _ in range(25)]:
                    assert own.result(job)["total_sum"] == items
        for items in 1, 10:
            with concurrent.futures.ThreadPoolExecutor(2) as clients:
                taken, = milliseconds(lambda _: list(clients.map(client, [items] * 2)), 1)
            print(f"jobs a second, of {items} items, submitted and fetched: {5e6 / taken:.0f}")
        standing.until(lambda: not api("GET", "jobs")["jobs"])
        time.sleep(1)
        print("bytes left:", sum(file.stat().st_size for file in self.folder.glob("runs/serve/*")))

    def test_engines(self):
        api = self.serve()
        self.worker("--has=compiled")
        self.worker("--has=interpreter", "--interpret")
        self.call("clang-22", "--target=wasm32", "-O2", "-c", HERE / "kernels.c")
        self.call("wasm-ld-22", "--no-entry", "--export-all", "kernels.o", "-o", "kernels.wasm")
        self.call("cc", "-O2", "-shared", "-fPIC", HERE / "kernels.c", "-o", "kernels.so")
        wasm = (self.folder / "kernels.wasm").read_bytes()
        for name in "primes", "collatz", "product":
            native = getattr(ctypes.CDLL(self.folder / "kernels.so"), name)
            for engine, size in ("compiled", 3000), ("interpreter", 30):
                ratios = []
                for _ in range(9):  # in turns: the speed of a shared machine drifts
                    plain, = milliseconds(lambda _: native((ctypes.c_int * 1)(3000), 1), 1)
                    taken, = milliseconds(lambda _: api.result(api.submit(
                        wasm, entry=name, dataset=[size], needs=[engine], instructions=1e12)
                    )["breakdown"][0]["sum"], 1)
                    ratios.append(taken / size / (plain / 3000))
                print(f"{name}, {engine}: {statistics.median(ratios):.2f} times native")

    def test_page(self):
        (self.folder / "swarm.yaml").write_text(site_test.SWARM)
        for nodes in 100, 1000:
            api = self.serve("swarm.yaml", f"--set=swarm.nodes={nodes}", "--set=topology.kind=star",
                             "--set=aggregation.rule=median")
            standing.until(lambda: api("GET", "training")["round"] > 100)
            found = self.in_chromium("measured")
            print(nodes, "members:", {key: found[key] for key in found if key.endswith("_ms")})
            self.server.kill()


if __name__ == "__main__":
    standing.main()
