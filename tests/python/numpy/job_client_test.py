"""`starling.JobClient` against a real server and worker."""
import concurrent.futures
import doctest
import json
import os
import pathlib
import pickle
import re
import subprocess

import numpy as np
import pytest

import starling

ROOT = pathlib.Path(__file__).resolve().parents[3]
PRIMES = ROOT / "examples/jobs/primes.wat"
TOKEN = "a-token-for-this-test"
ECHO = b"""(module (memory 1) (func (export "run") (param i32 i32) (result i64)
  (i64.or (i64.shl (i64.extend_i32_u (local.get 0)) (i64.const 32))
          (i64.extend_i32_u (local.get 1)))))"""
TRAP = b'(module (memory 1) (func (export "run") (param i32 i32) (result i32) (unreachable)))'


class Processes:
    def __init__(self, folder):
        self.folder, self.running, self.url = folder, [], ""
        (folder / "token").touch(0o600)
        (folder / "token").write_text(TOKEN + "\n")

    def start(self, *words):
        self.running.append(subprocess.Popen(
            [os.environ["STARLING_PROGRAM"], *words, "--token-file=token"], cwd=self.folder,
            env={**os.environ, "TMPDIR": str(self.folder)}, stderr=subprocess.PIPE, text=True))
        return self.running[-1]

    def serve(self):
        server = self.start("serve", "--page", self.url.removeprefix("http://") or "127.0.0.1:0")
        self.url = next(found[1] for line in server.stderr
                        if (found := re.search(r"page at (\S+)", line)))
        return server

    def worker(self, *words):
        self.start("worker", "--server", self.url, *words)


@pytest.fixture
def processes(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    started = Processes(tmp_path)
    started.serve()
    yield started
    for process in started.running:
        process.kill()
        process.communicate()


@pytest.fixture
def jobs(processes):
    return starling.JobClient(processes.url, token_file="token")


def test_sums_and_outputs_come_back_verified_to_each_thread(processes, jobs):
    processes.worker()
    datasets = [range(100), np.arange(100.0), np.arange(200, dtype=">i8")[:100], [2, 3, 4], []]
    with concurrent.futures.ThreadPoolExecutor(4) as threads:
        found = threads.map(lambda one: jobs.result(jobs.submit(PRIMES, dataset=one)), datasets)
        assert [job.total_sum for job in found] == [25, 25, 25, 2, 0]
    data = np.random.default_rng(1).bytes(300_000)
    job = jobs.result(jobs.submit(wasm_hash=jobs.put(ECHO), input=data, memory_mb=np.int64(8))[:8])
    assert (job.output, job.total_sum, job.reason, job.finished) == (data, None, "", True)
    subprocess.run([os.environ["STARLING_PROGRAM"], "verify", "-"], check=True,
                   input=json.dumps(job.document).encode())


def test_the_guide_works_as_printed(processes, monkeypatch):
    processes.worker()
    monkeypatch.chdir(ROOT)
    block = re.search("```pycon\n(.*?)```", (ROOT / "docs/guides/jobs.md").read_text(), re.S)[1]
    block = block.replace('"http://127.0.0.1:7800"', f"{processes.url!r}, token={TOKEN!r}")
    example = doctest.DocTestParser().get_doctest(block, {}, "jobs.md", None, 0)
    assert doctest.DocTestRunner().run(example) == (0, 4)


def test_waits_and_failures_have_their_reasons(processes, jobs):
    processes.worker()
    with pytest.raises(starling.JobFailed, match="trapped") as failure:
        jobs.result(jobs.submit(TRAP, dataset=[1]))
    assert pickle.loads(pickle.dumps(failure.value)).job.status == "failed"
    waiting = jobs.submit(PRIMES, dataset=[1], needs=["gpu"])
    with pytest.raises(TimeoutError, match="gpu"):
        jobs.wait(waiting, timeout=0)
    assert [row.status for row in jobs.list()] == ["awaiting_telemetry", "failed"]
    assert [row.id for row in jobs.list("awaiting_telemetry")] == [waiting]
    assert jobs.cancel(waiting).status == jobs.wait(waiting).status == "cancelled"
    with pytest.raises(starling.JobFailed, match="cancelled"):
        jobs.result(waiting)


def test_waiting_outlasts_a_killed_server(processes, jobs):
    job = jobs.submit(PRIMES, dataset=range(100))
    processes.running[0].kill()
    processes.running[0].wait()
    with pytest.raises(ConnectionError):
        starling.JobClient(processes.url).wait(job)
    with pytest.raises(TimeoutError):
        jobs.wait(job, timeout=0)
    with concurrent.futures.ThreadPoolExecutor(1) as threads:
        result = threads.submit(jobs.result, job, 120)
        processes.serve()
        processes.worker()
        assert result.result().total_sum == 25


def test_a_command_gets_its_files_and_returns_those_that_it_writes(processes, jobs, tmp_path):
    processes.worker("--trainings")
    (tmp_path / "data").mkdir()
    (tmp_path / "data/rows.csv").write_text("x,label\n" + "-1,0\n1,1\n" * 50)
    (tmp_path / "s.yaml").write_text(
        "rounds: {max: 3}\nmodel: {kind: softmax}\ndata: {kind: csv, path: data/rows.csv}\n")
    job = jobs.result(jobs.submit(command=["run", "s.yaml"], files=["s.yaml", "data"]))
    assert json.loads(jobs.get(job.files["run.json"]))["stopped_by"] == "rounds_done"


@pytest.mark.parametrize("settings, message", [
    ({"dataset": [1, 2**31]}, r"dataset\[1\] is 2147483648"),
    ({"dataset": [1.5]}, r"dataset\[0\] is 1.5"),
    ({"dataset": [float("nan")]}, r"dataset\[0\] is nan"),
    ({"dataset": np.ma.array([1, 2], mask=[0, 1])}, "masked"),
    ({"dataset": [[1, 2]]}, "one-dimensional"),
    ({"dataset": [1], "input": b"a"}, "not both"),
    ({"redundancy": 10}, "redundancy: 1 … 9"),
    ({"seconds": -1}, "seconds: a whole number"),
    ({"files": ["token"]}, "only a command")])
def test_an_invalid_job_is_rejected(jobs, settings, message):
    with pytest.raises(ValueError, match=message):
        jobs.submit(PRIMES, **settings)
    assert not jobs.list()


def test_a_client_finds_the_token_that_its_users_server_has_made(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "home"))
    with subprocess.Popen([os.environ["STARLING_PROGRAM"], "serve", "--page=127.0.0.1:0"],
                          cwd=tmp_path, stderr=subprocess.PIPE, text=True) as server:
        try:
            url = next(found[1] for line in server.stderr
                       if (found := re.search(r"page at (\S+)", line)))
            assert starling.JobClient(url).list() == []
            monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "stranger"))
            with pytest.raises(RuntimeError, match="token"):
                starling.JobClient(url).list()
        finally:
            server.kill()


def test_a_wrong_token_is_not_taken_for_a_server_that_is_down(processes):
    with pytest.raises(RuntimeError, match="token"):
        starling.JobClient(processes.url, token="another-token-for-it").list()
