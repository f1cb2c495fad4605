#!/usr/bin/env python3
"""`starling job` lists jobs, gives reasons, uploads a command's files and outlasts a restart.

Usage: client_test.py STARLING [UNITTEST OPTION]…
"""
import json
import shutil

import standing
from standing import ROOT, module

PRIMES = ROOT / "examples/jobs/primes.wat"
SWARM = "rounds: {max: 3}\nmodel: {kind: softmax}\ndata: {kind: csv, path: %s}\n"
ROWS = "x,label\n" + "-1,0\n1,1\n" * 50


class Client(standing.Standing):
    def write(self, name, text):
        (self.folder / name).parent.mkdir(exist_ok=True)
        (self.folder / name).write_text(text)

    def waiting(self, *words):
        self.write("items", "2 3 4")
        return self.start("starling", "job", "submit", "--server", self.api.url, "--wasm", PRIMES,
                          "--dataset=items", "--wait", *words)

    def test_the_list_has_ids_and_reasons_and_a_prefix_names_a_job(self):
        api = self.serve()
        self.worker()
        done = api.submit(dataset=[2, 3, 4])
        trapped = api.submit(module("(unreachable)"), dataset=[1])
        waits = api.submit(dataset=[1], needs=["gpu"])
        for job in done, trapped:
            api.result(job)
        self.assertRegex(self.job("list"), rf"^id +status.*reason\n{waits} +awaiting_telem.*gpu.*\n"
                                           rf"{trapped} +failed.*trap.*\n{done} +completed.* 3/3 ")
        self.assertEqual(json.loads(self.job("list", "--status=failed", "--json"))["id"], trapped)
        self.assertEqual(json.loads(self.job("list", "--limit=1", "--json"))["id"], waits)
        self.assertEqual(self.job("result", done[:8]), "2")
        self.assertEqual(json.loads(self.job("status", trapped[:8]))["id"], trapped)
        self.assertEqual(self.job("cancel", waits[:8]), "cancelled")
        self.job("status", "a b", status=1)
        self.assertIn("'a b' is not a job id", self.said)

    def test_a_waiting_client_says_what_the_job_waits_for(self):
        self.serve()
        self.worker()
        needs, redundant = self.waiting("--needs=gpu"), self.waiting("--redundancy=2")
        self.says(needs, "gpu")
        self.says(redundant, "(?i)redundancy")
        self.worker("--has=gpu")
        for client in needs, redundant:
            self.assertEqual(client.wait(60), 0)
            self.assertEqual(client.log().splitlines()[-1], "2")

    def test_a_waiting_client_outlasts_a_killed_server(self):
        api = self.serve()
        client = self.waiting()
        self.says(client, r"job \w+")
        self.server.kill()
        self.says(client, "waiting for the server")
        self.serve(at=api.url.removeprefix("http://"))
        self.worker()
        self.assertEqual(client.wait(60), 0)
        self.assertEqual(client.log().splitlines()[-1], "2")

    def test_a_server_that_was_never_reached_is_an_error(self):
        self.serve()
        self.server.kill()
        self.server.wait()
        self.job("result", "0123", status=1)

    def test_the_files_that_a_swarm_file_names_are_uploaded(self):
        self.serve()
        self.worker("--trainings")
        shutil.copytree(ROOT / "examples/hospitals", self.folder / "hospitals")
        words = "run", "hospitals/swarm.yaml", "--set=rounds.max=3"
        printed = self.job("submit", "--wait", "--report=out", "--", *words)
        self.assertNotIn(str(self.folder), printed + self.said)
        self.call("starling", *words, "--report=local")
        self.assertEqual(*(json.loads((self.folder / name / "run.json").read_text())["model_hash"]
                           for name in ("out", "local")))

    def test_what_a_command_writes_beside_its_report_comes_back(self):
        self.serve()
        self.worker("--trainings")
        self.write("rows.csv", ROWS)
        self.write("s.yaml", SWARM % "rows.csv" + "checkpoint: {every: 1, path: c.ckpt}\n")
        self.job("submit", "--wait", "--report=out", "--", "run", "s.yaml", "--json=result.json")
        self.call("starling", "verify", "out")
        returned = {file.name for file in (self.folder / "out/files").iterdir()}
        self.assertLessEqual({"c.ckpt", "result.json"}, returned)
        self.assertFalse({"rows.csv", "s.yaml"} & returned)

    def test_settings_without_effect_are_pointed_out(self):
        self.serve()
        self.write("rows.csv", ROWS)
        self.write("s.yaml", SWARM % "rows.csv")
        self.job("submit", "--memory-mb=1", "--", "run", "s.yaml", STARLING_ROUNDS_MAX="2")
        self.assertRegex(self.said, "not commands\n.*STARLING_ROUNDS_MAX is not sent")
        self.job("submit", "--wasm", PRIMES, "--dataset=-", "--record-bytes=8", given="1 2")
        self.assertIn("--record-bytes has no effect", self.said)
        self.job("submit", "--wasm", PRIMES)
        self.assertIn("without --dataset or --input", self.said)
        self.job("submit", "--", "run", "s.yaml", "--report", "out", status=2)
        self.assertIn("put it before `--`", self.said)

    def test_a_file_that_cannot_be_uploaded_is_named_before_the_job_is_submitted(self):
        api = self.serve()
        self.write("data/rows.csv", ROWS)
        self.write("good.yaml", SWARM % "data/rows.csv")
        self.write("missing.yaml", SWARM % "nothere.csv")
        self.write("outside.yaml", SWARM % f"../{self.folder.name}/data/rows.csv")
        for words, message in (
                (["--file=nothere.csv", "--", "run", "good.yaml"], r"nothere.csv \(--file\): no s"),
                (["--", "run", "missing.yaml"], r"nothere.csv \(data.path\): no such file"),
                (["--", "run", "outside.yaml"], "only files inside the working directory"),
                (["--file=good.yaml", "--task=a"], "only a command")):
            self.job("submit", *words, status=2)
            self.assertRegex(self.said, message)
        self.assertEqual(api("GET", "jobs")["jobs"], [])
        self.write("extra/a.txt", "a")
        job = self.job("submit", "--file=./extra", "--", "run", "good.yaml")
        self.assertEqual(sorted(api("GET", f"jobs/{job}")["task"]["files"]),
                         ["data/rows.csv", "extra/a.txt", "good.yaml"])


if __name__ == "__main__":
    standing.main()
