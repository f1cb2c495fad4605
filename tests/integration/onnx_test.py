#!/usr/bin/env python3
"""Every kind of model as ONNX: another evaluator says the same, and the checker has no complaint.

Usage: onnx_test.py BINARY SOURCE
The evaluator is onnxruntime-web, which npm brings; where it cannot, the test is skipped.
"""
from __future__ import annotations

import csv
import json
import pathlib
import random
import shutil
import subprocess
import sys
import tempfile
import unittest

BINARY, SOURCE = (pathlib.Path(word).resolve() for word in sys.argv[1:3])
RUNTIME = "onnxruntime-web@1.31.1"
CACHE = pathlib.Path(BINARY).parent.parent / "npm"

PICTURES = {"kind": "digits", "samples": 300, "side": 12}
STACKS = {
    "mlp": ({"kind": "mlp", "layers": ["auto", 9, "auto"]}, PICTURES),
    "cnn-small": ({"kind": "cnn-small"}, PICTURES),
    "resnet-8": ({"kind": "resnet-8"}, PICTURES),
    "padding and groups": ({"kind": "network", "stack": [
        "conv 4 4 stride 2 padding 1", "conv 6 padding 0 groups 2", "dense auto"]}, PICTURES),
    "plain layers": ({"kind": "network", "stack": [
        "conv 4 5 stride 2", "batch_norm", "silu", "dropout 0.2", "dense 7", "gelu",
        "dense auto"]}, PICTURES),
}


def call(*words: object) -> str:
    done = subprocess.run([BINARY, *map(str, words)], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise AssertionError(f"{words}: {done.stderr}")
    return done.stdout


class Exported(unittest.TestCase):
    """Each model after a round, asked by both."""

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def learned(self, model: object, data: object) -> pathlib.Path:
        file = self.folder / "swarm.yaml"
        file.write_text(json.dumps({"swarm": {"nodes": 4}, "rounds": {"max": 2}, "model": model,
                                    "data": data, "strategy": {"learning_rate": 0.01}}))
        call("run", file, "--quiet", "--report", self.folder / "out")
        call("export", self.folder / "out", "-o", self.folder / "model.onnx")
        return self.folder / "out"

    def asked(self, rows: list[list[float]], whole: bool = False) -> list[float]:
        (self.folder / "rows.json").write_text(json.dumps({"rows": rows, "whole": whole}))
        return json.loads(subprocess.run(
            ["node", SOURCE / "tests/integration/ask_onnx.mjs", CACHE, self.folder / "model.onnx",
             self.folder / "rows.json"], capture_output=True, text=True, check=True).stdout)

    def test_pictures(self) -> None:
        for name, (model, data) in STACKS.items():
            with self.subTest(name):
                out = self.learned(model, data)
                draw = random.Random(3)
                rows = [[draw.random() for _ in range(144)] for _ in range(5)]
                with open(self.folder / "rows.csv", "w", encoding="utf-8") as to:
                    csv.writer(to).writerows([[f"x{i}" for i in range(144)], *rows])
                ours = list(csv.DictReader(call("predict", out, self.folder / "rows.csv")
                                           .splitlines()))
                theirs = self.asked(rows)
                expected = [float(row[f"p_{k}"]) for row in ours for k in range(10)]
                for mine, other in zip(expected, theirs, strict=True):
                    self.assertAlmostEqual(mine, other, delta=1e-4)
                shutil.rmtree(out)

    def test_texts(self) -> None:
        text = self.folder / "text.txt"
        text.write_text("the cat sat on the mat and the dog sat on the log. " * 40)
        for name, stack in {
                "tiny": ["embed 8", "residual", "layer_norm", "attention 2", "end", "linear auto"],
                "tied": ["tied 8", "residual", "layer_norm", "attention 2", "end", "layer_norm",
                         "end"]}.items():
            with self.subTest(name):
                out = self.learned({"kind": "network", "stack": stack},
                                   {"kind": "text", "path": str(text), "length": 8})
                said = self.asked([list(b"the cat ")], whole=True)
                self.assertEqual(len(said), 8 * 256)
                last = said[7 * 256:]
                self.assertAlmostEqual(sum(last), 1, delta=1e-4)
                likeliest = call("generate", out, "--prompt", "the cat ", "--length", 1,
                                 "--temperature", 0)
                self.assertEqual(chr(last.index(max(last))), likeliest[8])
                shutil.rmtree(out)

    def test_numbers(self) -> None:
        table = self.folder / "t.csv"
        table.write_text("a,b,y\n" + "".join(
            f"{i * i % 97},{i % 7},{3 * (i * i % 97) + i % 7}\n" for i in range(1, 60)))
        out = self.learned({"kind": "linear"}, {"kind": "csv", "path": str(table),
                                                "regression": True})
        ours = [float(row["predicted"]) for row in
                csv.DictReader(call("predict", out, table).splitlines())][:3]
        for mine, other in zip(ours, self.asked([[1, 1], [4, 2], [9, 3]]), strict=True):
            self.assertAlmostEqual(mine, other, delta=1e-3 * abs(mine))

    def test_the_checker_has_no_complaint(self) -> None:
        import onnx  # pylint: disable=import-outside-toplevel
        self.learned({"kind": "resnet-8"}, PICTURES)
        onnx.checker.check_model(onnx.load(str(self.folder / "model.onnx")), full_check=True)


if __name__ == "__main__":
    if not (CACHE / "node_modules" / "onnxruntime-web").is_dir():
        CACHE.mkdir(exist_ok=True)
        if subprocess.run(["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund",
                           "--prefix", CACHE, RUNTIME], check=False).returncode != 0:
            print(f"skipped: npm cannot bring {RUNTIME}")
            sys.exit(77)
    unittest.main(argv=sys.argv[:1])
