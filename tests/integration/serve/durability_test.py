#!/usr/bin/env python3
"""No accepted job is lost, and each credential opens only what it should.

Usage: durability_test.py STARLING [UNITTEST OPTION]…
"""
import concurrent.futures
import contextlib
import hashlib
import http.client
import pathlib
import random
import re
import shutil
import signal
import sqlite3
import subprocess

import standing
from standing import PRIMES, ROOT, Api, b64, bearer, until

HUNDRED = list(range(100))  # 25 of them are prime
JOB = {"wasm_base64": b64(PRIMES), "dataset": HUNDRED, "keep": True}
VERSION_1 = ROOT / "tests/actors/jobs/store/version1.sqlite"


class Durability(standing.Standing):
    def restart(self, *words, **more):
        self.server.kill()
        self.server.wait()
        return self.serve(*words, at=self.api.url.removeprefix("http://"), **more)

    def assert_all_complete(self, jobs):
        self.assertEqual({job: self.api.result(job)["total_sum"] for job in jobs},
                         dict.fromkeys(jobs, 25))

    def test_a_server_that_is_killed_during_submissions_loses_no_accepted_job(self):
        api, accepted = self.serve(), []

        def submit_until_killed():
            client = Api(api.url)
            with contextlib.suppress(OSError, http.client.HTTPException):
                while True:
                    accepted.append(client.submit(dataset=HUNDRED, keep=True))

        self.worker()
        for count in 30, 100, 200:
            with concurrent.futures.ThreadPoolExecutor() as pool:
                clients = [pool.submit(submit_until_killed) for _ in range(4)]
                try:
                    until(lambda: len(accepted) >= count)
                finally:
                    self.server.kill()
            for client in clients:
                client.result()
            self.restart()
        self.assert_all_complete(accepted)

    def small_disk(self):
        """Mounts 8 MiB at `disk`. Returns the command that enters its namespace, and its path."""
        if subprocess.run(["unshare", "--mount", "true"], check=False).returncode != 0:
            self.skipTest("a full disk needs root, for a mount namespace")
        holder = self.start("unshare", "--mount", "sh", "-ec", "mkdir disk; "
                            "mount -t tmpfs -o size=8m tmpfs disk; echo mounted; exec sleep 1d")
        self.says(holder, "mounted")
        return (("nsenter", "--mount", f"--target={holder.pid}", "--wd"),
                pathlib.Path(f"/proc/{holder.pid}/root{self.folder}/disk"))

    def test_a_full_disk_rejects_new_jobs_and_loses_none(self):
        wrapper, disk = self.small_disk()
        api = self.serve("--state=disk/state", wrapper=wrapper)
        accepted = [api("POST", "jobs", JOB)["id"] for _ in range(20)]
        with contextlib.suppress(OSError), open(disk / "other", "wb", buffering=0) as other:
            while other.write(bytes(4096)):
                pass
        while "id" in (answer := api("POST", "jobs", JOB)):
            accepted.append(answer["id"])
        self.assertEqual((answer["error"], api.status), ("store_full", 507))
        self.assertNotIn("disk/state", answer["message"])
        self.assertEqual((api("GET", "/readyz")["error"], api.status), ("store_full", 503))
        api = self.restart("--state=disk/state", wrapper=wrapper)
        self.assertEqual({api("GET", f"jobs/{job}")["id"] for job in accepted}, set(accepted))
        self.worker()
        (disk / "other").unlink()
        self.assert_all_complete(accepted)
        until(lambda: api("GET", "/readyz") == b"ok\n")
        self.assert_all_complete([api("POST", "jobs", JOB)["id"]])

    def test_unused_content_gives_way_to_jobs_on_a_small_disk(self):
        wrapper, _ = self.small_disk()
        api, draw = self.serve("--state=disk/state", "--keep=1", wrapper=wrapper), random.Random(1)
        self.worker()
        for _ in range(12):
            api("POST", "content", draw.randbytes(900_000))
            self.assertIn(api.status, (201, 507))
        for _ in range(300):
            self.assert_all_complete([api.submit(dataset=HUNDRED)])
        self.assertEqual(api("GET", "/readyz"), b"ok\n")

    def test_a_locked_database_is_read_and_rejects_writes_until_it_is_free(self):
        api, worker = self.serve(), self.frozen_worker()
        digest = api("POST", "content", b"stored")["hash"]
        job = api.submit(dataset=HUNDRED)
        until(lambda: api("GET", f"jobs/{job}")["status"] == "partial")
        with contextlib.closing(sqlite3.connect(self.folder / "runs/serve/jobs.sqlite")) as other:
            other.execute("BEGIN IMMEDIATE")
            self.assertEqual((api("POST", "jobs", JOB)["error"], api.status), ("busy", 503))
            self.assertEqual((api("GET", "/readyz")["error"], api.status), ("busy", 503))
            self.assertEqual([one["id"] for one in api("GET", "jobs")["jobs"]], [job])
            self.assertEqual(api("GET", f"jobs/{job}")["status"], "partial")
            self.assertEqual(api("GET", f"content/{digest}"), b"stored")
            self.assertEqual((api.metric("workers"), api("GET", "/healthz")), (1, b"ok\n"))
            worker.send_signal(signal.SIGCONT)
            until(lambda: api.metric("shard_answers_total") == 1)
            self.assertEqual(api("GET", f"jobs/{job}")["status"], "partial")
        until(lambda: api("GET", "/readyz") == b"ok\n")
        self.assert_all_complete([job])
        api = self.restart()
        self.assertEqual([(one["id"], one["status"]) for one in api("GET", "jobs")["jobs"]],
                         [(job, "completed")])

    def test_servers_that_share_a_state_directory_keep_their_own_models(self):
        (self.folder / "s.yaml").write_text(
            "swarm: {nodes: 4}\nrounds: {max: 2}\nmodel: {kind: softmax}\ndata: {kind: digits}\n")
        models = []
        for seed, name in (1, "training"), (2, "training-2"):
            api = self.serve("s.yaml", f"--seed={seed}")
            path = self.folder / "runs/serve" / name / "model.safetensors"
            until(lambda: api("GET", "training")["state"] == "rounds_done" and path.exists())
            models.append(path.read_bytes())
        self.says(self.server, "this one uses runs/serve/training-2")
        self.assertNotEqual(*models)
        self.assertEqual((self.folder / "runs/serve/training/model.safetensors").read_bytes(),
                         models[0])

    def test_a_job_that_no_worker_takes_expires_with_its_reason(self):
        api = self.serve("--expire=1")
        self.worker()
        job = api.submit(dataset=HUNDRED, needs=["gpu"])
        self.assertEqual(api.result(job)["status"], "failed")
        self.assertEqual(api.metric("jobs_expired_total"), 1)
        api = self.restart("--expire=0")
        self.job("result", job, status=1)
        self.assertRegex(self.said, "expired.*gpu")
        self.assertRegex(api("GET", "jobs")["jobs"][0]["reason"], "expired.*gpu")

    def test_a_version_1_database_keeps_its_results_and_its_old_jobs_do_not_expire(self):
        (self.folder / "state").mkdir()
        contents = {hashlib.sha256(data).hexdigest(): data for data in
                    (PRIMES, b"".join(n.to_bytes(4, "little") for n in HUNDRED))}
        task = {**dict(zip(("wasm_hash", "input_hash"), contents)), "instructions": 10**10,
                "memory_mb": 64, "redundancy": 1, "seconds": 60, "sums": True}
        waiting = "0123456789abcdef01234567"
        copy = shutil.copy(VERSION_1, self.folder / "state/jobs.sqlite")
        with contextlib.closing(sqlite3.connect(copy)) as old, old:
            old.execute("UPDATE jobs SET keep = 1")
            old.execute("UPDATE members SET alive = 0")
            old.execute("UPDATE totals SET open_jobs = 1")
            old.execute("INSERT INTO jobs (number, id, task, items, item_bytes, created, keep) "
                        "VALUES (3, ?, ?, 100, 4, 1000, 0)", (waiting, standing.canonical(task)))
            for digest, data in contents.items():
                old.execute("INSERT INTO contents VALUES (?, ?, 1000, 0)", (digest, len(data)))
                old.execute("INSERT INTO bytes VALUES (?, ?)", (digest, data))
                old.execute("INSERT INTO uses VALUES (3, ?)", (digest,))
        api = self.serve("--state=state", "--expire=3600")
        self.assertEqual(self.job("result", "76c7cdbb"), "78498")
        self.assertEqual(api("GET", f"jobs/{waiting}?wait")["status"], "awaiting_telemetry")
        self.worker()
        self.assert_all_complete([waiting])
        self.assertEqual(api.metric("jobs_expired_total"), 0)


class Credentials(standing.Standing):
    def serve_with_tokens(self, *words, **more):
        self.token("worker-token")
        api = self.serve(self.token(), "--worker-token-file=worker-token", *words, **more)
        api.headers = bearer()
        return api

    def rejected_worker(self, *words):
        self.call("starling", "worker", "--server", self.api.url, *words, status=1)
        return self.said

    def test_the_worker_token_opens_work_and_content_and_nothing_else(self):
        api = self.serve_with_tokens()
        worker = Api(api.url, **bearer("worker-token"))
        opened = set()
        for path, methods in api("GET", "/openapi.json")["paths"].items():
            for method in set(methods) - {"parameters"}:
                answer = worker(method.upper(), re.sub(r"{\w+}", "0" * 64, path))
                if worker.status != 403 or answer["error"] != "worker_token":
                    opened.add("/".join(path.removeprefix("/api/v1").split("/")[:2]))
        self.assertEqual(opened, {"/healthz", "/readyz", "/content", "/connect"})
        self.worker(self.token("worker-token"), "--has=new")
        self.assertEqual(api.result(api.submit(dataset=HUNDRED, needs=["new"]))["total_sum"], 25)
        self.assertIn("the token is missing or wrong", self.rejected_worker(self.token("other")))

    def test_a_worker_token_that_would_protect_nothing_is_rejected(self):
        serve = "starling", "serve", "--page=127.0.0.1:0", "--worker-token-file=token"
        self.call(*serve, self.token(), status=2)
        self.assertIn("must differ", self.said)
        self.call(*serve, "--state=.", status=2)
        self.assertIn("must differ", self.said)

    def test_workers_that_the_server_starts_do_not_get_its_token(self):
        api = self.serve(self.token(), "--workers-max=1")
        api.headers = bearer()
        self.assertEqual(api.result(api.submit(dataset=HUNDRED))["total_sum"], 25)
        pid = self.server.pid
        child, = pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
        words = pathlib.Path(f"/proc/{child}/cmdline").read_text()
        token = pathlib.Path(re.search("--token-file=([^\0]+)", words)[1]).read_text()
        self.assertEqual(api("GET", "jobs", Authorization=f"Bearer {token}")["error"],
                         "worker_token")

    def test_a_ticket_admits_a_worker_to_its_own_server_until_it_is_banned(self):
        self.serve_with_tokens("--state=other")
        self.job("invite", self.token(), "--out=foreign")
        api = self.serve_with_tokens()
        self.assertIn("ticket", self.rejected_worker())
        self.assertIn("ticket", self.rejected_worker("--ticket=foreign"))
        self.job("invite", self.token(), "--out=ticket")
        peer = re.search(r"\b[0-9a-f]{64}\b", self.said)[0]
        self.assertEqual((self.folder / "ticket").stat().st_mode & 0o777, 0o600)
        self.job("invite", self.token(), "--out=ticket", status=2)
        self.assertIn("exists already", self.said)
        worker = self.worker("--ticket=ticket", "--name=guest")
        shard, = api.result(api.submit(dataset=HUNDRED))["breakdown"]
        self.assertEqual((shard["sum"], shard["members"]), (25, [peer]))

        self.assertEqual(self.job("ban", self.token(), "guest", "--reason=it lied"),
                         f"{peer} is banned")
        self.assertEqual(worker.wait(60), 1)
        self.assertIn("banned", worker.log())
        self.server.kill()
        self.server.wait()
        api = self.serve_with_tokens()
        self.assertIn("banned", self.rejected_worker("--ticket=ticket"))
        self.assertEqual((self.job("ban", self.token()), api.metric("workers_banned")),
                         (f"{peer} guest: it lied", 1))
        self.job("ban", self.token(), "guest", "--lift")
        self.job("ban", self.token(), peer)
        self.job("ban", self.token(), peer[:8], "--lift")
        self.worker("--ticket=ticket")
        self.assertEqual(api.result(api.submit(dataset=HUNDRED))["total_sum"], 25)
        self.job("ban", self.token(), peer, "--lift", status=1)
        self.assertIn("not banned", self.said)
        self.job("ban", self.token(), "nobody", status=1)
        self.assertIn("matches 0", self.said)

    def test_the_shard_of_a_banned_key_goes_to_another_worker(self):
        api, _ = self.serve(), self.frozen_worker()
        job = api.submit(dataset=HUNDRED)
        until(lambda: api("GET", f"jobs/{job}")["status"] == "partial")
        peer = api("GET", "members")["workers"][0]["id"]
        api("PUT", f"bans/{peer}")
        until(lambda: api.metric("workers") == 0, seconds=10)  # silence alone takes 15 s
        self.worker()
        said = api.result(job)
        self.assertEqual(said["total_sum"], 25)
        self.assertNotIn(peer, said["breakdown"][0]["members"])
        for path, body in (("bans/nonsense", {}),
                           (f"bans/{'0' * 64}", {"reason": f"two\n{'1' * 64} lines"})):
            self.assertEqual((api("PUT", path, body)["error"], api.status), ("invalid", 400))
        api("DELETE", f"bans/{peer}")
        self.assertEqual(api("GET", "bans"), {"bans": []})

    def test_servers_keep_and_share_the_token_of_their_folder(self):
        first = self.serve().headers
        stored = self.folder / "runs/serve/token"
        self.assertEqual((stored.stat().st_mode & 0o777, first),
                         (0o600, {"Authorization": f"Bearer {stored.read_text().strip()}"}))
        self.server.kill()
        self.server.wait()
        self.assertEqual([self.serve().headers for _ in range(2)], [first] * 2)
        self.assertEqual(self.api("GET", "jobs"), {"jobs": []})
        self.assertNotEqual(self.serve("--state=other").headers, first)

    def test_a_standby_checks_its_own_credentials_and_passes_tickets_on(self):
        leader = self.serve(self.token("leader-token"))
        api = self.serve_with_tokens()
        self.assertEqual(Api(api.url)("GET", "jobs")["error"], "no_token")
        self.assertEqual(api("GET", "jobs", **bearer("worker-token"))["error"], "worker_token")
        self.assertIn("ticket", self.rejected_worker())
        self.job("invite", self.token(), "--out=ticket")
        self.worker("--ticket=ticket")
        self.worker(self.token("worker-token"))
        job = api.submit(dataset=HUNDRED, redundancy=2)
        self.assertEqual(api.result(job)["total_sum"], 25)
        self.assertEqual(leader("GET", f"jobs/{job}", **bearer("leader-token"))["total_sum"], 25)
        self.assertEqual((api("GET", "/readyz"), api.metric("workers"),
                          len(api("GET", "members")["workers"])), (b"ok\n", 2, 2))


if __name__ == "__main__":
    standing.main()
