#!/usr/bin/env python3
"""Nobody but its owner ends a run: not a full disk, a reader that leaves, or a launcher.

Usage: survival_test.py STARLING SOURCE_FOLDER [UNITTEST OPTION]…
"""
import contextlib
import fcntl
import json
import os
import pathlib
import re
import resource
import shutil
import signal
import socket
import stat
import subprocess
import sys
import unittest

import cli_test
import hosts

KEPT = ("--set", "checkpoint.every=1", "--set", "checkpoint.path=state")
OLD_KERNEL = """\
#include <stdlib.h>
char* openblas_get_corename(void) {
  const char* asked = getenv("OPENBLAS_CORETYPE");
  return asked != NULL && *asked != 0 ? "SkylakeX" : "Prescott";
}
"""


class Survival(cli_test.Cli):
    def result(self, name="out.json"):
        return json.loads((self.folder / name).read_text("utf-8"))

    def shell(self, script, **more):
        """What bash makes of it; $0 is the program."""
        return subprocess.run(["bash", "-c", script, str(self.starling)], cwd=self.folder,
                              text=True, capture_output=True, check=False,
                              timeout=cli_test.SECONDS_MAX, env=cli_test.clean_environment(),
                              **more)

    @contextlib.contextmanager
    def endless(self, *words, before=(), stdout=subprocess.DEVNULL, **environment):
        process = subprocess.Popen(
            [*before, self.starling, "run", "small.yaml", *cli_test.ENDLESS, "--json", "out.json",
             "--progress", "0", "--restart", *words], cwd=self.folder, text=True, stdout=stdout,
            stderr=subprocess.PIPE,
            env=cli_test.clean_environment(**environment))
        try:
            self.wait_for_line(process, "round 2/")
            yield process
        finally:
            process.kill()
            process.communicate()


class Signals(Survival):
    def test_a_terminal_that_closes_ends_a_run_with_its_result(self):
        with self.endless() as process:
            process.send_signal(signal.SIGHUP)
            process.communicate(timeout=cli_test.SECONDS_MAX)
            self.assertEqual(process.returncode, 1)
        self.assertEqual(self.result()["stopped_by"], "interrupted")

    def test_nohup_keeps_it_running(self):
        with self.endless(before=("nohup",)) as process:
            process.send_signal(signal.SIGHUP)
            self.wait_for_line(process, "round 9/")
            process.send_signal(signal.SIGTERM)
            process.communicate(timeout=cli_test.SECONDS_MAX)
            self.assertEqual(process.returncode, 1)
        self.assertGreaterEqual(self.result()["rounds"], 9)

    def test_signals_that_come_together_are_one_wish(self):
        for _ in range(5):
            with self.endless() as process:
                for how in (signal.SIGTERM, signal.SIGTERM, signal.SIGHUP, signal.SIGTERM):
                    process.send_signal(how)
                process.communicate(timeout=cli_test.SECONDS_MAX)
                self.assertEqual(process.returncode, 1)
            self.assertEqual(self.result()["stopped_by"], "interrupted")
            (self.folder / "out.json").unlink()

    def test_an_advance_warning_ends_a_run_with_its_result(self):
        for how in (signal.SIGUSR1, signal.SIGUSR2):
            with self.endless("--exit-zero-on-stop") as process:
                process.send_signal(how)
                process.communicate(timeout=cli_test.SECONDS_MAX)
                self.assertEqual(process.returncode, 0)
            self.assertEqual(self.result()["stopped_by"], "interrupted")
            (self.folder / "out.json").unlink()

    def test_only_a_repeated_request_kills_a_run_that_is_writing(self):
        for first, status in ((signal.SIGUSR1, 1), (signal.SIGTERM, -signal.SIGTERM)):
            reading, writing = os.pipe()
            os.write(writing, bytes(fcntl.fcntl(writing, fcntl.F_GETPIPE_SZ)))  # the summary waits
            with open(reading, "rb") as summary, self.endless(stdout=writing) as process:
                os.close(writing)
                process.send_signal(first)
                with self.assertRaises(subprocess.TimeoutExpired):
                    process.wait(1.5)  # signals within a second count as one
                process.send_signal(signal.SIGTERM)
                summary.read()
                self.assertEqual(process.wait(cli_test.SECONDS_MAX), status)


class Launchers(Survival):
    def test_a_run_whose_streams_are_closed_works(self):
        done = self.shell('"$0" run small.yaml --json out.json --report run <&- >&- 2>&-')
        self.assertEqual(done.returncode, 0)
        self.assertEqual(self.result()["rounds"], 3)
        written = {path.name for path in (self.folder / "run").iterdir()}
        self.assertEqual(written, cli_test.RUN_FILES)

    def test_hosts_whose_streams_are_closed_find_each_other(self):
        fleet = self.two_hosts(["bash", "-c", 'exec "$0" "$@" <&- >&- 2>&-'])
        fleet.start()
        self.assertEqual(fleet.wait(), {"a": 0, "b": 0})
        self.assertEqual(fleet.result("a")["model_hash"], fleet.result("b")["model_hash"])

    def test_strangers_who_take_all_descriptors_cost_neither_the_result_nor_a_core(self):
        fleet = self.two_hosts(["bash", "-c", 'ulimit -n 40; exec "$0" "$@"'])
        fleet.start("a")
        port = int(fleet.addresses[0].rsplit(":", 1)[1])
        self.assertTrue(fleet.wait_for_port(port))
        with contextlib.ExitStack() as strangers:
            for _ in range(60):
                strangers.enter_context(socket.create_connection(("127.0.0.1", port), 10))
            before = self.cpu_seconds(fleet.running["a"].pid)
            with self.assertRaises(subprocess.TimeoutExpired):
                fleet.running["a"].wait(2)
            self.assertLess(self.cpu_seconds(fleet.running["a"].pid) - before, 1)
        fleet.start("b")
        self.assertEqual(fleet.wait(), {"a": 0, "b": 0})
        self.assertEqual(fleet.result("a")["rounds"], 3)

    def two_hosts(self, inside):
        addresses = [f"127.0.0.1:{port}" for port in hosts.free_ports(2)]
        fleet = hosts.Fleet(self.starling, self.folder, addresses, inside=lambda host: inside)
        self.addCleanup(fleet.close)
        fleet.write(cli_test.SWARM + "hosts:\n")
        return fleet

    @staticmethod
    def cpu_seconds(process):
        fields = pathlib.Path(f"/proc/{process}/stat").read_text("utf-8").rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    @unittest.skipUnless(shutil.which("cc"), "no C compiler")
    def test_the_program_keeps_its_name_when_it_starts_anew_for_a_better_kernel(self):
        self.write("kernel.c", OLD_KERNEL)
        subprocess.run(["cc", "-shared", "-fPIC", "-o", "kernel.so", "kernel.c"], cwd=self.folder,
                       check=True)
        old = {"LD_PRELOAD": str(self.folder / "kernel.so"), "OPENBLAS_CORETYPE": ""}
        with self.endless(**old) as process:
            name = pathlib.Path(f"/proc/{process.pid}/comm").read_text("utf-8")
            started = pathlib.Path(f"/proc/{process.pid}/environ").read_bytes().split(b"\0")
            self.assertNotIn(b"OPENBLAS_CORETYPE=", started)  # it did start anew
        self.assertEqual(name, self.starling.name + "\n")

    def test_no_more_threads_work_than_may_call_openblas(self):
        with self.endless("--threads", "1024") as process:
            threads = len(os.listdir(f"/proc/{process.pid}/task"))
        self.assertLess(threads, 300)

    def test_who_reads_the_progress_may_leave(self):
        done = self.shell('"$0" run small.yaml --json out.json 2>&1 >/dev/null | head -n 1')
        self.assertIn("round 1/3", done.stdout)
        self.assertEqual(self.result()["stopped_by"], "rounds_done")


class Outputs(Survival):
    def test_pipes_links_and_open_files_are_written_as_they_are(self):
        whole = self.call("config", "quickstart").stdout
        os.mkfifo(self.folder / "pipe")
        (self.folder / "disk").mkdir()
        (self.folder / "link").symlink_to("disk/target")
        for script in ('"$0" config quickstart -o >(cat >got); wait $!',
                       'cat pipe >got & "$0" config quickstart -o pipe; wait',
                       '"$0" config quickstart -o link; cp disk/target got',
                       '"$0" config quickstart -o /dev/stdout | cat >got',
                       'echo first >log; "$0" config quickstart -o /dev/stdout >>log; '
                       'tail -n +2 log >got'):
            with self.subTest(script):
                done = self.shell(script)
                self.assertEqual(done.stderr, "")
                self.assertEqual((self.folder / "got").read_text("utf-8"), whole)
                (self.folder / "got").unlink()
        self.assertTrue(stat.S_ISFIFO((self.folder / "pipe").stat().st_mode))
        self.assertTrue((self.folder / "link").is_symlink())

    def test_a_result_a_key_and_a_checkpoint_go_where_they_are_sent(self):
        done = self.shell('"$0" run small.yaml --quiet --json >(cat >got); wait $!')
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertEqual(self.result("got")["rounds"], 3)
        (self.folder / "elsewhere").mkdir()
        (self.folder / "state").symlink_to("elsewhere/state")
        (self.folder / "own.key").symlink_to("elsewhere/own.key")
        self.call("keygen", "-o", "own.key", status=1)  # a link may be somebody else's
        self.call("keygen", "-o", "own.key", "--force")
        self.assertEqual((self.folder / "elsewhere/own.key").stat().st_mode & 0o777, 0o600)
        self.run_json(*KEPT)
        self.assertTrue((self.folder / "state").is_symlink())
        self.assertGreater((self.folder / "elsewhere/state").stat().st_size, 1000)

    def test_a_checkpoint_for_a_pipe_that_nobody_reads_stops_no_run(self):
        os.mkfifo(self.folder / "state")
        done = self.call("run", "small.yaml", "--json", "out.json", *KEPT)
        self.assertIn("checkpoint of round 1: ", done.stderr)
        self.assertEqual(self.result()["stopped_by"], "rounds_done")


class Checkpoints(Survival):
    def test_a_disk_that_is_full_costs_the_checkpoints_and_is_told_once(self):
        limit = lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (50_000, 50_000))
        done = self.shell('"$0" run small.yaml --json out.json ' + " ".join(KEPT) +
                          " --set rounds.max=10 --no-report", preexec_fn=limit)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(done.stderr.count("cannot be written"), 1, done.stderr)
        self.assertIn("checkpoint of round 1: ", done.stderr)
        self.assertIn("\nstarling: 10 checkpoints could not be written", done.stderr)
        self.assertEqual(self.result()["rounds"], 10)
        self.assertEqual(sorted(path.name for path in self.folder.glob("state*")), [])

    def test_where_no_result_can_be_written_it_is_told(self):
        limit = lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (10, 10))
        done = self.shell('"$0" run small.yaml --quiet --no-report --json out.json',
                          preexec_fn=limit)
        self.assertEqual(done.returncode, 1)
        self.assertEqual(done.stderr, "starling: out.json: cannot be written: File too large\n")
        self.assertEqual(json.loads(done.stdout)["rounds"], 3)

    def test_a_place_that_takes_none_is_refused_before_the_run(self):
        for path, says in (("no/state", "there is no folder "), (".", "is a folder, not a file"),
                           ("small.yaml/state", "is not a folder")):
            self.refused("run", "small.yaml", "--set", "checkpoint.every=1", "--set",
                         f"checkpoint.path={path}", says=("checkpoint.path", says))

    def test_what_a_killed_run_left_is_gone_after_the_next_start(self):
        left = self.folder / "state.part-4194305"  # no process has so high a number
        left.write_bytes(b"half")
        self.run_json(*KEPT)
        self.assertEqual([path.name for path in self.folder.glob("state*")], ["state"])

    def test_no_byte_of_a_checkpoint_can_change_unnoticed(self):
        self.run_json(*KEPT)
        state = self.folder / "state"
        whole = state.read_bytes()
        number = re.search(rb'"round":(\d)', whole).start(1)
        for place in (0, 30, number, len(whole) // 2, len(whole) - 1):
            state.write_bytes(whole[:place] + bytes([whole[place] ^ 1]) + whole[place + 1:])
            self.refused("run", "small.yaml", "--resume", "state", "--set", "rounds.max=5",
                         says="--resume: state: it is ")
        state.write_bytes(whole)
        resumed = self.run_json("--resume", "state", "--set", "rounds.max=5")
        self.assertEqual([one["round"] for one in resumed["per_round"]], [4, 5])


if __name__ == "__main__":
    cli_test.Cli.starling, cli_test.Cli.source = (pathlib.Path(w).resolve() for w in sys.argv[1:3])
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
