#!/usr/bin/env python3
"""How `starling worker` starts and ends, and what it leaves behind.

usage: worker_test.py STARLING
"""
import shutil

import standing
from standing import module, until

SWARM = "model: {kind: softmax}\ndata: {kind: csv, path: rows.csv}\nrounds: {max: %d}\n"


class Workers(standing.Standing):
    def write_swarm(self, rounds):
        (self.folder / "rows.csv").write_text("x,label\n" + "-1,0\n1,1\n" * 50)
        (self.folder / "s.yaml").write_text(SWARM % rounds)

    def task_folders(self):
        return {path.parent.parent for path in self.folder.glob("starling-??????/in/s.yaml")}

    def test_the_next_worker_removes_only_the_folders_of_killed_workers(self):
        self.serve()
        self.write_swarm(rounds=10_000_000)
        killed = self.worker("--trainings", "--has=killed")
        self.job("submit", "--needs=killed", "--file=rows.csv", "--", "run", "s.yaml")
        abandoned, = until(self.task_folders)
        live = self.worker("--trainings", "--has=live")
        self.job("submit", "--needs=live", "--file=rows.csv", "--", "run", "s.yaml")
        in_use, = until(lambda: self.task_folders() - {abandoned})
        killed.kill()
        killed.wait()
        copy = shutil.copytree(abandoned, self.folder / "starling-backup")
        link = self.folder / "starling-linked"
        link.symlink_to(copy)
        self.worker()
        self.assertEqual(self.task_folders(), {in_use, copy, link})
        live.terminate()
        self.assertEqual(live.wait(60), 0)
        self.assertEqual(self.task_folders(), {copy, link})

    def test_a_command_does_not_show_the_workers_temporary_paths(self):
        self.serve()
        (self.folder / "real").mkdir()
        (self.folder / "linked").symlink_to("real")
        self.environment["TMPDIR"] = str(self.folder / "linked")
        self.worker("--trainings")
        self.write_swarm(rounds=2)
        printed = self.job("submit", "--wait", "--file=rows.csv", "--", "run", "s.yaml")
        self.assertRegex(printed, r"(?m)^\s*report\s+report\.html")
        printed += self.job("submit", "--wait", "--file=rows.csv", "--", "sweep", "s.yaml",
                            "--over=swarm.seed=1,2")
        files = {"s.yaml": self.job("put", "s.yaml")}
        job = self.api("POST", "jobs", {"command": ["run", "s.yaml"], "files": files})["id"]
        self.job("result", job, status=1)
        self.assertIn("rows.csv", self.said)
        self.assertNotRegex(printed + self.said, f"{self.folder}|starling-|failed: failed")

    def test_a_stopped_worker_hands_back_its_shard_without_a_loss(self):
        api = self.serve()
        job = api.submit(module("(loop (br 0)) (i32.const 0)"), dataset=[1], instructions=1e18,
                         seconds=999)
        for turn in range(1, 11):  # eight losses would fail the job
            worker = self.worker("--interpret")
            until(lambda: api.metric("shard_input_bytes_total") == 4 * turn)  # noqa: B023
            worker.terminate()
            self.assertEqual(worker.wait(60), 0)
        self.assertEqual(api("GET", f"jobs/{job}")["status"], "partial")
        until(lambda: api.metric("workers") == 0)

    def test_an_idle_worker_exits_after_the_work_that_waited_for_it(self):
        api = self.serve()
        job = api.submit(dataset=[2, 3, 4])
        self.call("starling", "worker", "--server", api.url, "--idle=1")
        self.assertEqual(api("GET", f"jobs/{job}")["total_sum"], 2)

    def test_a_worker_exits_when_another_server_takes_the_address(self):
        address = self.serve().url.removeprefix("http://")
        signer = self.says(self.server, r"signs as (\w{64})")[1]
        workers = [self.worker(), self.worker("--signer", signer)]
        self.server.kill()
        self.server.wait()
        self.serve("--state=other", at=address)
        for worker in workers:
            self.assertEqual(worker.wait(60), 1)
            self.assertIn(f"not signed by the gateway {signer}", worker.log())

    def test_unusable_options_are_explained(self):
        url = self.serve(self.token()).url
        self.job("invite", self.token(), "--out=ticket")
        ticket = (self.folder / "ticket").read_text()
        for name, text in ("empty", ""), ("cut", ticket[:-9]), ("windows", f"\ufeff{ticket}\r\n"):
            (self.folder / name).touch(0o600)
            (self.folder / name).write_text(text, encoding="utf-8")
        for words, says in ((["--ticket=missing"], "cannot be read"), (["--ticket=empty"], "empty"),
                            (["--ticket=cut"], "--ticket: cut: "), (["--ticket=token"], "ticket"),
                            (["--ticket", ticket.strip()], "name of a file"),
                            (["--ticket=ticket", "--key=any"], "--key"),
                            (["--name", "x" * 5000], "4096 bytes")):
            self.call("starling", "worker", "--server", url, *words, status=2)
            self.assertIn(says, self.said)
            self.assertNotIn(ticket[20:60], self.said)
        self.call("starling", "worker", "--server", url, self.token("other-token"), status=1)
        self.assertIn("does not accept this worker's token", self.said)
        self.worker("--ticket=windows")


if __name__ == "__main__":
    standing.main()
