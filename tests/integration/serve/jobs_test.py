#!/usr/bin/env python3
"""Jobs come to their results beside workers and servers that die or lie.

Usage: jobs_test.py STARLING [UNITTEST OPTION]…
"""
import hashlib
import json
import os
import pathlib
import random
import re
import signal

from cryptography.hazmat.primitives.asymmetric import ed25519

import standing
from standing import PRIMES, ROOT, module, until

THOUSAND = list(range(1000))  # 168 of them are prime
LOOP = module("(loop (br_if 0 (i32.load (local.get 0)))) (i32.const 0)")  # unless its item is 0
# Takes long enough to be compiled.
WARM = "(local.set 1 (i32.const 3000000)) " \
       "(loop (br_if 0 (local.tee 1 (i32.sub (local.get 1) (i32.const 1))))) "


class Jobs(standing.Standing):
    def test_the_guide_works_as_printed(self):
        guide = (ROOT / "docs/guides/jobs.md").read_text(encoding="utf-8")
        (self.folder / "examples").symlink_to(ROOT / "examples")
        first, *others = re.findall("run: jobs -->\n```sh\n(.*?)```", guide, re.S)
        server, worker, submit = first.splitlines()
        self.says(self.start(*server.split()), "page at http://127.0.0.1:7800")
        self.start(*worker.split())
        self.assertEqual(self.call("sh", "-ec", submit), "9592\n")
        printed = self.call("sh", "-ec", "".join(others))
        self.assertRegex(printed, "(?s)^25\n.*reason.*completed, signed by.*\n2\n$")

    def test_work_waits_for_members_and_shows_its_finished_shards(self):
        api = self.serve()
        job = api.submit(dataset=THOUSAND)
        self.assertEqual((api("GET", f"jobs/{job}")["status"], api.status),
                         ("awaiting_telemetry", 202))
        self.assertEqual(self.job("cancel", job), "cancelled")
        self.job("cancel", job)
        self.assertEqual((api("GET", f"jobs/{job}")["error"], api.status), ("not_found", 404))
        self.worker()
        self.worker()
        until(lambda: api.metric("workers") == 2)
        job = api.submit(module("(loop (br_if 0 (i32.load (local.get 0)))) (i32.const 35)"),
                         dataset=[0, 1], instructions=1e18, seconds=600)
        said = until(lambda: (now := api("GET", f"jobs/{job}")).get("total_sum") and now)
        self.assertEqual((api.status, said["total_sum"], said["missing_shards"]), (206, 35, [1]))
        self.assertEqual(self.job("cancel", job), "cancelled")

    def test_one_of_four_workers_is_killed_in_each_of_a_hundred_jobs(self):
        api, draw = self.serve(), random.Random(1)
        workers = [self.worker() for _ in range(4)]
        for turn in range(100):
            victim = workers.pop(draw.randrange(4))
            if turn % 2:  # so that it surely has not answered
                victim.send_signal(signal.SIGSTOP)
            job = api.submit(dataset=THOUSAND * 10)
            victim.kill()
            said = api.result(job)
            self.assertEqual((said["total_sum"], len(said["breakdown"]) >= 4), (1680, True))
            self.assertEqual({len(shard["receipts"]) for shard in said["breakdown"]}, {1})
            workers.append(self.worker())

    def test_jobs_outlive_a_killed_server_and_another_shares_its_queue(self):
        api = self.serve()
        jobs = [api.submit(dataset=THOUSAND * 10) for _ in range(60)]
        self.worker()
        for turn in 5, 20:
            api.result(jobs[turn])
            self.server.kill()
            self.server.wait()
            api = self.serve(at=api.url.removeprefix("http://"))
        first, other = self.server, self.serve()
        jobs.append(other.submit(dataset=THOUSAND * 10))
        self.assertEqual({other.result(job)["total_sum"] for job in jobs}, {1680})
        self.api = api
        self.worker("--server", other.url, "--has", "both")
        first.kill()
        self.assertEqual(other.result(other.submit(dataset=[7], needs=["both"]))["total_sum"], 1)

    def test_workers_run_inside_the_server_and_inside_a_standby_that_takes_over(self):
        api, first = self.serve("--workers=2"), self.server
        said = api.result(api.submit(dataset=THOUSAND, redundancy=2))
        self.assertEqual((said["total_sum"], len(set(said["breakdown"][0]["members"]))), (168, 2))
        standby = self.serve("--workers=3")
        self.says(self.server, "stands by")
        job = standby.submit(dataset=THOUSAND, redundancy=3)
        first.terminate()
        self.assertEqual(first.wait(60), 0)
        self.assertEqual(standby.result(job)["total_sum"], 168)
        self.says(self.server, "has taken over")
        self.server.terminate()
        self.assertEqual(self.server.wait(60), 0)

    def test_a_worker_that_polls_is_told_to_upgrade(self):
        api = self.serve()
        said = api("POST", "work", {"telemetry": {}})
        self.assertEqual((api.status, said["error"]), (410, "old_worker"))
        self.assertRegex(said["message"], "older than release 0.2.0.*\nhint: install")

    def test_a_liar_is_outvoted_and_kept_out(self):
        build, api = pathlib.Path(self.starling).parents[1], self.serve()
        for _ in range(2):
            self.worker(program=build / "examples/reverse")
        self.worker("--name=liar", program=build / "tests/integration/serve/unruly")
        until(lambda: api.metric("workers") == 3)
        (self.folder / "text").write_text("abc")
        for _ in range(3):
            self.assertEqual(self.job("submit", "--task=reverse", "--input=text", "--redundancy=3",
                                      "--wait"), "cba")
        self.assertEqual([one["name"] for one in api("GET", "members")["workers"]
                          if one["state"] == "kept_out"], ["liar"])

    def test_a_changed_result_does_not_verify(self):
        api = self.serve()
        signer = self.says(self.server, r"signs as (\w{64})")[1]
        self.worker("--signer", signer)
        self.worker()
        job = api.submit(dataset=[7], redundancy=2)
        said = api.result(job)
        check = ("starling", "verify", "-")
        self.assertEqual(self.call(*check, "--signer", signer, given=json.dumps(said, indent=1))
                         .count('"peak_memory_bytes":131072'), 2)
        self.call(*check, "--signer", "0" * 64, given=json.dumps(said), status=1)
        self.call(*check, given=json.dumps({**said, "total_sum": 2}), status=1)
        del said["seal"]  # and a server that lies
        said["breakdown"][0].update(sum=2, output_base64="AgAAAA==")
        said["total_sum"] = 2
        said["seal"] = standing.signed(
            "result", ed25519.Ed25519PrivateKey.generate(),
            hash=hashlib.sha256(standing.canonical(said).encode()).hexdigest())
        self.call(*check, given=json.dumps(said), status=1)
        self.assertIn("a receipt belongs to another output", self.said)
        self.call("starling", "worker", "--server", api.url, "--signer", "0" * 64, status=1)
        self.assertIn("not signed by the gateway", self.said)

    def test_both_engines_agree_where_accesses_of_different_types_overlap(self):
        draw = random.Random(1)
        digest = "(local.set 1 (i32.add (i32.mul (local.get 1) (i32.const 31)) {}))"
        wide = "(i64.mul (i64.extend_i32_u (local.get 1)) (i64.const 0x123456789ab))"
        steps = ["(i32.store {} (local.get 1))", "(i32.store8 {} (local.get 1))",
                 "(i32.store16 {} (local.get 1))", f"(i64.store {{}} {wide})",
                 "(f32.store {} (f32.load {}))", "(f64.store {} (f64.load {}))",
                 "(memory.copy {} {} (i32.const 4))",
                 "(memory.fill {} (local.get 1) (i32.const 2))",
                 *map(digest.format, ["(i32.load {})", "(i32.load16_s {})", "(i32.load8_u {})",
                                      "(i32.reinterpret_f32 (f32.load {}))",
                                      "(i32.wrap_i64 (i64.load {}))"])]
        places = ["(i32.and (local.get 1) (i32.const 7))", *(f"(i32.const {n})" for n in range(9))]
        body = " ".join(draw.choice(steps).format(*draw.sample(places, 2)) for _ in range(400))
        (self.folder / "task.wat").write_bytes(module(f"""{WARM}
            (local.set 0 (i32.const 99)) (local.set 1 (i32.const 7))
            (loop {body} (br_if 0 (local.tee 0 (i32.sub (local.get 0) (i32.const 1)))))
            (local.get 1)"""))
        run = "starling", "job", "run", "--wasm=task.wat", "--dataset=-"
        self.assertEqual(self.call(*run, "--interpret", given="1"), self.call(*run, given="1"))
        self.assertIn("compiled: ", self.said)

    def test_a_task_that_runs_off_its_memory_has_counted_alike_on_both_engines(self):
        api = self.serve()
        self.worker("--has", "compiled")
        self.worker("--has", "interpreter", "--interpret")
        wasm = module(WARM + "(loop (i32.store (local.tee 1 (i32.add (local.get 1) (i32.const 4))) "
                      "(i32.const 1)) (br 0)) (i32.const 0)")
        counted = set()
        for engine in "compiled", "interpreter":
            shard, = api.result(api.submit(wasm, dataset=[1], needs=[engine]))["breakdown"]
            receipt = json.loads(shard["receipts"][0]["statement"])
            self.assertEqual((receipt["engine"], receipt["status"]), (engine, "trapped"))
            counted.add(receipt["instructions"])
        self.assertEqual(len(counted), 1, counted)

    def test_each_failure_ends_as_what_it_is_on_both_engines(self):
        api = self.serve()
        self.worker("--has", "compiled")
        self.worker("--has", "interpreter", "--interpret")
        hog = "(loop (drop (memory.grow (i32.const 9))) (br 0)) (i32.const 0)"
        deep = "(func $f (result i32) (i32.div_u (call $f) (call $f)))"
        for wasm, more, status in (
                (PRIMES, {"dataset": [2**31 - 1] * 100}, "ok"),
                (LOOP, {"instructions": 11e6}, "out_of_instructions"),
                (LOOP, {"instructions": 1e18, "seconds": 1}, "out_of_time"),
                (module(WARM + hog), {}, "out_of_memory"),
                (module("(i32.const 0)", "(memory 9999)"), {}, "out_of_memory"),
                (module(WARM + "(i32.load (i32.const -4))"), {}, "trapped"),
                (module(WARM + "(drop (f32.load (i32.const -4))) (i32.const 0)"), {}, "trapped"),
                (module(WARM + "(i32.div_u (i32.const 1) (local.get 1))"), {}, "trapped"),
                (module("(call $f)", deep), {}, "trapped"),
                (module("(i32.const 0)", "(func $s (loop (br 0))) (start $s)"),
                 {"instructions": 99}, "out_of_instructions"),
                (module("(i32.const 0)", '(import "env" "clock" (func))'), {}, "invalid"),
                (module("(global.set 0 (i64.const 9)) (i32.const 0)"), {}, "invalid"),
                (PRIMES, {"entry": "other"}, "invalid"), (b"\0asm", {}, "invalid")):
            jobs = [api.submit(wasm, **{"dataset": [1], "needs": [engine], **more})
                    for engine in ("compiled", "interpreter")]
            shards = [api.result(job)["breakdown"][0] for job in jobs]
            self.assertEqual([one["status"] for one in shards], [status] * 2, (wasm, shards))
            if status == "ok":
                one, other = (json.loads(one["receipts"][0]["statement"]) for one in shards)
                self.assertEqual((one["engine"], one["instructions"], shards[0]["sum"]),
                                 ("compiled", other["instructions"], 100))
        beyond = api.submit(module("(i64.const -1)", result="i64"))
        self.assertIn("outside of its memory", api.result(beyond)["breakdown"][0]["error"])
        self.job("cancel", api.submit(LOOP, dataset=[1, 2], instructions=1e18, seconds=999))
        self.assertEqual(api.result(api.submit(dataset=THOUSAND))["total_sum"], 168)

    def test_short_shards_that_wait_together_each_get_their_own_result(self):
        api = self.serve()
        item = "(i32.load (local.get 0))"
        # 0 traps, 1 is slow enough to be compiled, and a negative item never ends.
        body = f"""(loop (br_if 0 (i32.lt_s {item} (i32.const 0))))
            (if (i32.eq {item} (i32.const 1)) (then {WARM})) (i32.div_u (i32.const 5040) {item})"""
        tasks = module(body), module(f"(i32.add (i32.const 1) {item})")
        items = [2, 3, 0, 4, 4, -1, 5, 6, 0, 0, 7, -1, 8, 9, 10, 1, 12, 0, 14]
        jobs = [api.submit(tasks[n == 9], dataset=[n], instructions=9999 if n < 0 else 1e9)
                for n in items]
        endless = api.submit(tasks[0], dataset=[-1], instructions=1e18, seconds=999)
        last = api.submit(tasks[0], dataset=[15])
        self.worker()
        for n, job in zip(items, jobs):
            shard, = api.result(job)["breakdown"]
            status = {0: "trapped", -1: "out_of_instructions"}.get(n, "ok")
            self.assertEqual(shard["status"], status, n)
            if status == "ok":
                self.assertEqual(shard["sum"], 10 if n == 9 else 5040 // n)
        self.job("cancel", endless)
        self.assertEqual(api.result(last)["total_sum"], 336)

    def test_native_tasks_run_without_files_or_sockets(self):
        build, api = pathlib.Path(self.starling).parents[1], self.serve()
        self.worker()
        self.worker(program=build / "examples/reverse")
        self.assertEqual(self.call(build / "examples/reverse", "ask", api.url, "abc"), "cba\n")
        self.worker(program=build / "tests/integration/serve/unruly")
        self.assertEqual(self.job("submit", "--task=reach", "--wait"), "-1 -1 -1")
        for task, why in ("hog", "out_of_memory"), ("crash", "trapped"), ("spin", "out_of_time"):
            self.job("submit", "--task", task, "--seconds=3", "--wait", status=1)
            self.assertIn(why, self.said)

    def test_workers_inside_a_server_have_the_native_tasks_of_its_program(self):
        program = pathlib.Path(self.starling).parents[1] / "examples/reverse"
        server = self.start(program, "serve", "--page=127.0.0.1:0", "--workers=1")
        url = self.says(server, r"page at (\S+)\n")[1]
        self.assertEqual(self.call(program, "ask", url, "abc"), "cba\n")

    def test_content_is_named_by_its_hash_or_a_signed_pointer(self):
        api = self.serve()
        self.worker()
        self.call("starling", "keygen")
        digest, name = self.job("put", ROOT / "examples/jobs/primes.wat", "--name=primes",
                                "--key=starling.key").split()
        self.assertEqual(digest, hashlib.sha256(PRIMES).hexdigest())
        self.assertEqual(self.job("get", name), PRIMES.decode().strip())
        self.assertEqual(self.job("submit", "--wasm-hash", digest, "--dataset=-", "--wait",
                                  given="[2, 3,\r\n4]"), "2")
        pointer = api("GET", f"pointers/{name}")
        self.assertEqual(api("POST", "pointers", pointer)["error"], "outdated")
        pointer["statement"] = pointer["statement"].replace("primes", "others")
        self.assertEqual(api("POST", "pointers", pointer)["error"], "bad_signature")

    def test_trainings_sweeps_and_evaluations_are_jobs(self):
        self.serve()
        for words in [], ["--trainings"], ["--trainings"]:
            self.worker(*words)
        (self.folder / "rows.csv").write_text("x,label\n" + "-1,0\n1,1\n" * 50)
        (self.folder / "s.yaml").write_text(
            "rounds: {max: 3}\nmodel: {kind: softmax}\ndata: {kind: csv, path: rows.csv}\n")
        jobs = [self.job("submit", "--", *words, "s.yaml")
                for words in (["run"], ["sweep", "--over=swarm.seed=1,2", "--quiet"])]
        self.assertIn("rounds_done", self.job("result", jobs[0], "--report=out"))
        self.job("result", jobs[1])
        self.assertIn("sweep.csv", os.listdir(self.folder / "runs" / jobs[1]))
        self.assertEqual(json.loads(self.job("submit", "--wait", "--", "evaluate", "--json",
                                             "out/model.safetensors", "rows.csv"))["accuracy"], 1)
        files = {"s.yaml": self.job("put", "s.yaml")}
        lacking = self.api("POST", "jobs", {"command": ["run", "s.yaml"], "files": files})
        self.job("result", lacking["id"], status=1)
        self.assertIn("rows.csv", self.said)

    def test_the_server_starts_as_many_workers_as_a_redundant_job_needs(self):
        api = self.serve("--workers-max=3")
        self.assertEqual(api.result(api.submit(dataset=[7], redundancy=2))["total_sum"], 1)

    def test_flags_of_the_server_that_have_no_effect_are_reported(self):
        self.serve("--workers=1", "--worker-flag=--has=gpu", "--set=rounds.max=2", "--seed=4")
        self.assertEqual(re.findall("warning: (.*) has no effect without (.*)", self.server.log()),
                         [("--set", "a swarm file"), ("--seed", "a swarm file"),
                          ("--worker-flag", "--workers-max")])

    def test_load_starts_workers_up_to_a_cap_and_idle_ones_stop(self):
        api = self.serve("--workers-max=2", "--idle=1", "--log=json")
        jobs = [api.submit(LOOP, dataset=[1], instructions=1e18, seconds=999) for _ in range(9)]
        until(lambda: api.metric("workers") == 2)
        for job in jobs:
            api("DELETE", f"jobs/{job}")
        self.says(self.server, "(?s)idle worker has stopped.*idle worker has stopped")
        self.server.send_signal(signal.SIGINT)
        self.assertEqual(self.server.wait(60), 0)
        lines = [json.loads(line) for line in self.server.log().splitlines()]
        self.assertEqual([one["level"] for one in lines if "starts" in one["message"]],
                         ["info"] * 2)


if __name__ == "__main__":
    standing.main()
