#!/usr/bin/env python3
"""The job store on small and full disks, and beside a reader.

Usage: store_test.py STARLING [UNITTEST OPTION]…
"""
import contextlib
import pathlib
import random
import shutil
import sqlite3
import subprocess

import standing
from standing import PRIMES, b64, module, until

HUNDRED = list(range(100))  # 25 of them are prime
JOB = {"wasm_base64": b64(PRIMES), "dataset": HUNDRED}


class SmallDisk(standing.Standing):
    def serve_on(self, mebibytes, *words):
        """Mounts a disk of this size, in a mount namespace that ends with the test."""
        if subprocess.run(["unshare", "--mount", "true"], check=False).returncode != 0:
            self.skipTest("a full disk needs root, for a mount namespace")
        holder = self.start("unshare", "--mount", "sh", "-ec", "mkdir disk; mount -t tmpfs -o "
                            f"size={mebibytes}m tmpfs disk; echo mounted; exec sleep 1d")
        self.says(holder, "mounted")
        self.wrapper = "nsenter", "--mount", f"--target={holder.pid}", "--wd"
        self.disk = pathlib.Path(f"/proc/{holder.pid}/root{self.folder}/disk")
        return self.serve("--state=disk/state", *words, wrapper=self.wrapper)

    def fill(self):
        with contextlib.suppress(OSError), open(self.disk / "other", "ab", buffering=0) as other:
            while other.write(bytes(4096)):
                pass

    def wait_for_readiness(self, status):
        until(lambda: self.api("GET", "/readyz") and self.api.status == status)

    def test_accepted_jobs_finish_and_can_be_deleted_while_the_disk_stays_full(self):
        api = self.serve_on(8)
        accepted = [api.submit(dataset=HUNDRED) for _ in range(40)]
        self.fill()
        self.wait_for_readiness(503)
        self.worker()
        self.assertEqual([api.result(job)["total_sum"] for job in accepted], [25] * 40)
        self.assertEqual((api("POST", "jobs", JOB)["error"], api.status), ("store_full", 507))
        for job in accepted:
            self.assertEqual(api("DELETE", f"jobs/{job}")["status"], "completed")
        self.assertEqual(api("GET", "jobs")["jobs"], [])
        (self.disk / "other").unlink()
        self.wait_for_readiness(200)
        self.assertTrue((self.disk / "state/jobs.reserve").exists())

    def test_a_large_disk_that_is_full_from_one_moment_to_the_next_loses_no_job(self):
        api = self.serve_on(2048)
        accepted = [api.submit(dataset=HUNDRED) for _ in range(10)]
        self.call(*self.wrapper, "mount", "-o", f"remount,size={shutil.disk_usage(self.disk).used}",
                  str(self.folder / "disk"))
        while "id" in (answer := api("POST", "jobs", JOB)):
            accepted.append(answer["id"])
        self.assertEqual((answer["error"], api.status), ("store_full", 507))
        self.worker()
        self.assertEqual({api.result(job)["total_sum"] for job in accepted}, {25})
        self.wait_for_readiness(503)

    def test_a_server_starts_on_a_disk_that_was_filled_while_it_was_down(self):
        job = self.serve_on(8).submit(dataset=HUNDRED)
        self.server.terminate()
        self.assertEqual(self.server.wait(60), 0)
        self.fill()
        api = self.serve("--state=disk/state", wrapper=self.wrapper)
        self.assertEqual((api("GET", "/readyz")["error"], api.status), ("store_full", 503))
        self.worker()
        self.assertEqual(api.result(job)["total_sum"], 25)

    def test_a_disk_that_jobs_have_filled_recovers_when_they_finish(self):
        api, draw, accepted = self.serve_on(4), random.Random(1), []
        while "id" in (answer := api("POST", "jobs", {
                "wasm_base64": b64(module("(i32.const 1)")), "sums": True,
                "input_base64": b64(draw.randbytes(8000))})):
            accepted.append(answer["id"])
        self.assertEqual((answer["error"], api.status), ("store_full", 507))
        self.wait_for_readiness(503)  # It changes just after the answer has left.
        self.assertEqual((api("GET", "/readyz")["error"], api.status), ("store_full", 503))
        self.assertGreater(len(accepted), 100)
        self.worker()
        self.assertEqual({api.result(job)["total_sum"] for job in accepted}, {8})  # shards
        self.wait_for_readiness(200)

    def test_a_result_that_does_not_fit_waits_for_room_and_holds_up_no_other_job(self):
        api = self.serve_on(8)
        large = api.submit(module("(i64.const 1000000)", "(memory 32)", "i64"), input_base64="AA==")
        small = api.submit(dataset=HUNDRED)
        self.fill()
        self.worker()
        self.assertEqual(api.result(small)["total_sum"], 25)
        until(lambda: api("GET", f"jobs/{large}").get("reason_code") == "store_full")
        (self.disk / "other").unlink()
        self.assertEqual(len(api.result(large)["breakdown"][0]["output_base64"]), 1_333_336)

    def test_unused_content_is_evicted_before_a_small_disk_is_full(self):
        api, draw = self.serve_on(8), random.Random(1)
        hashes = [api("POST", "content", draw.randbytes(900_000))["hash"] for _ in range(12)]
        self.assertEqual(api("GET", f"content/{hashes[0]}")["error"], "not_found")
        self.assertEqual(api("POST", "content", draw.randbytes(9 << 20))["error"], "store_full")
        self.assertEqual(len(api("GET", f"content/{hashes[-2]}")), 900_000)
        self.assertEqual(api("GET", "/readyz"), b"ok\n")

    def test_the_log_stays_short_on_a_small_disk(self):
        api = self.serve_on(4)
        self.worker()
        for _ in range(300):
            job = api.submit(dataset=HUNDRED, keep=True)
            self.assertEqual(api.result(job)["total_sum"], 25)
            self.assertLess((self.disk / "state/jobs.sqlite-wal").stat().st_size, 1 << 20)


class Sync(standing.Standing):
    def test_a_long_log_shrinks_after_the_writes(self):
        api = self.serve()
        content = bytes(24 << 20)
        name = api("POST", "content", content)["hash"]

        def has_shrunk():
            api.submit(dataset=[2])
            return (self.folder / "runs/serve/jobs.sqlite-wal").stat().st_size < 22 << 20

        until(has_shrunk)
        self.assertTrue(api("GET", f"content/{name}") == content)

    def test_each_accepted_job_is_synced_beside_a_reader_of_an_older_state(self):
        if not shutil.which("strace"):
            self.skipTest("strace is not installed")
        api = self.serve(wrapper=("strace", "--follow-forks", "--decode-fds=path", "--output=trace",
                                  "--trace=fsync,fdatasync", "setpriv", "--pdeathsig=KILL"))

        def syncs():
            return (self.folder / "trace").read_text().count("jobs.sqlite-wal>")

        with contextlib.closing(sqlite3.connect(self.folder / "runs/serve/jobs.sqlite")) as reader:
            reader.execute("BEGIN")
            reader.execute("SELECT count(*) FROM jobs").fetchall()
            for _ in range(5):
                before = syncs()
                api.submit(dataset=HUNDRED)
                self.assertGreater(syncs(), before)


if __name__ == "__main__":
    standing.main()
