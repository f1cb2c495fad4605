#!/usr/bin/env python3
"""The hospitals' saved model: its figures at each site, its units, and damage to its file.

Usage: saved_model_test.py STARLING SOURCE_FOLDER [UNITTEST OPTION]…
"""
import json
import os
import pathlib
import pty
import shutil
import struct
import subprocess
import sys
import unittest

import hosts
from cli_test import Cli, clean_environment, SECONDS_MAX

SITES = "north", "south", "west"


def with_header(path, change):
    """The bytes of a safetensors file after `change(header, data)`, which returns the data."""
    raw = path.read_bytes()
    (length,) = struct.unpack_from("<Q", raw)
    header = json.loads(raw[8:8 + length])
    data = change(header, raw[8 + length:])
    text = json.dumps(header).encode()
    return struct.pack("<Q", len(text)) + text + data


def flip_bit(_, data):
    return data[:-2] + bytes([data[-2] ^ 64]) + data[-1:]


def other_factor(header, data):
    notes = header["__metadata__"]
    notes["site_factors"] = notes["site_factors"].replace("0.055", "0.155")
    return data


def drop_hash(header, data):
    del header["__metadata__"]["content_hash"]
    return data


def to_half(header, data):
    for name, tensor in header.items():
        if name != "__metadata__":
            tensor.update(dtype="F16", data_offsets=[at // 2 for at in tensor["data_offsets"]])
    count = len(data) // 4
    return struct.pack(f"<{count}e", *struct.unpack(f"<{count}f", data))


class Hospitals(Cli):
    def setUp(self):
        super().setUp()
        shutil.copytree(pathlib.Path(self.source) / "examples/hospitals", self.folder,
                        dirs_exist_ok=True)

    def train(self):
        self.call("run", "swarm.yaml", "--quiet", "--virtual-time", "--set", "rounds.max=15",
                  "--report", "out")

    def evaluate(self, *words):
        return json.loads(self.call("evaluate", "--json", *words).stdout)

    def check_site(self, report, site):
        run = json.loads((self.folder / report / "run.json").read_text("utf-8"))
        (reported,) = (one for one in run["held_out"]["members"] if one["name"] == site)
        again = self.evaluate(report, f"data/{site}.csv", "--held-out")
        self.assertEqual(again["examples"], reported["examples"])
        self.assertEqual(again["accuracy"], reported["right"] / reported["examples"])
        self.assertGreater(self.evaluate(report, f"data/{site}.csv")["accuracy"], 0.75)

    def test_evaluate_gives_the_figure_that_one_process_reported_for_each_site(self):
        self.train()
        for site in SITES:
            self.check_site("out", site)

    def test_evaluate_gives_the_figure_that_each_of_three_hosts_reported(self):
        text = (self.folder / "swarm.yaml").read_text("utf-8").replace("max: 60", "max: 15")
        for before, port in zip((7611, 7612, 7613), hosts.free_ports(3)):
            text = text.replace(f':{before}"', f':{port}"')
        self.call("provision", self.write("swarm.yaml", text))
        running = []
        for site in SITES:
            running.append(subprocess.Popen(
                [self.starling, "node", "hosts/swarm.yaml", "--as", site, "--quiet", "--key",
                 f"hosts/{site}/node.key", "--data", f"data/{site}.csv", "--report", site],
                cwd=self.folder, env=clean_environment()))
            self.addCleanup(running[-1].kill)
        self.assertEqual([one.wait(SECONDS_MAX) for one in running], [0, 0, 0])
        for site in SITES:
            self.check_site(site, site)
        # The model carries the rule by which each host has held out its rows.
        self.assertEqual(self.evaluate("north", "data/south.csv", "--held-out", "--site=south"),
                         self.evaluate("south", "data/south.csv", "--held-out"))

    def test_a_site_or_a_factor_is_named_or_else_the_unit_is_pointed_out(self):
        self.train()
        lines = (self.folder / "data/south.csv").read_text("utf-8").splitlines(keepends=True)
        few = self.write("few.csv", "".join(lines[:4]))
        right = self.call("predict", "out", few, "--site", "south")
        self.assertEqual(right.stderr, "")
        by_factor = self.call("predict", "out", few, "--set", "data.columns=[sugar: 0.0555]")
        self.assertEqual(by_factor.stdout, right.stdout)
        unnamed = self.call("predict", "out", few).stderr
        self.assertIn("warning: 'sugar' is far outside the training range", unnamed)
        self.assertIn("south: sugar × 0.0555", unnamed)

    def test_every_command_rejects_a_damaged_model_and_warns_of_an_unchecked_one(self):
        self.train()
        commands = (["predict", "m", "data/west.csv"], ["evaluate", "m", "data/west.csv"],
                    ["export", "m", "-o", "m.onnx"], ["describe", "m"],
                    ["run", "swarm.yaml", "--quiet", "--set", "rounds.max=1", "--start-from", "m"])
        (self.folder / "m").mkdir()
        for change, status, message in ((flip_bit, 2, "do not match its content_hash"),
                                        (other_factor, 2, "does not match its metadata_hash"),
                                        (drop_hash, 0, "warning: .* no content_hash"),
                                        (to_half, 0, "warning: .* converted to F16")):
            (self.folder / "m/model.safetensors").write_bytes(
                with_header(self.folder / "out/model.safetensors", change))
            for words in commands:
                with self.subTest(change=change.__name__, command=words[0]):
                    self.assertRegex(self.call(*words, status=status).stderr, message)


class Text(Cli):
    def test_escape_sequences_in_a_table_reach_neither_stdout_nor_stderr(self):
        rows = "".join(f"{i},,{('=1+1', 'plain', chr(27) + '[2J')[i % 3]}\n" for i in range(30))
        self.write("t.csv", "x,empty\x1b[31m,kind\n" + rows + "5,,once\x1b]0;title\x07\n")
        self.write("t.yaml", "swarm: {nodes: 3}\nrounds: {max: 1}\ndata: {kind: csv, path: t.csv}\n"
                             "model: {kind: mlp, layers: [auto, 2, auto]}\n")
        for words, status in ((["run", "t.yaml", "--report", "out"], 0),
                              (["run", "t.yaml", "--set", "data.label=none"], 2),
                              (["predict", "out", "t.csv"], 0), (["evaluate", "out", "t.csv"], 0),
                              (["predict", "out", "no\x1b[2Jfile"], 2)):
            done = self.call(*words, status=status)
            self.assertNotRegex(done.stdout + done.stderr, "[\x1b\x07]", words)

    def test_the_bytes_of_a_job_are_filtered_for_a_terminal_and_kept_for_a_pipe(self):
        self.write("echo.wat", '(module (memory (export "memory") 1) (func (export "run") '
                               '(param i32 i32) (result i64) (i64.or (i64.shl (i64.extend_i32_u '
                               '(local.get 0)) (i64.const 32)) (i64.extend_i32_u (local.get 1)))))')
        words = "job", "run", "--wasm", "echo.wat", "--input", self.write("in", "a\x1b[2Jb")
        self.assertEqual(self.call(*words).stdout, "a\x1b[2Jb")
        screen, terminal = pty.openpty()
        self.addCleanup(os.close, screen)
        self.addCleanup(os.close, terminal)
        subprocess.run([self.starling, *words], cwd=self.folder, env=clean_environment(),
                       stdout=terminal, check=True, timeout=SECONDS_MAX)
        self.assertEqual(os.read(screen, 100), b"a?[2Jb")


if __name__ == "__main__":
    Cli.starling, Cli.source = (str(pathlib.Path(one).resolve()) for one in sys.argv[1:3])
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
