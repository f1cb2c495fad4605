#!/usr/bin/env python3
"""Graphs, sentences and colour pictures: from a user's files to the answers of the saved model.

Usage: layers_test.py STARLING [UNITTEST OPTION]…
"""
import csv
import json
import os
import pathlib
import random
import subprocess
import sys
import tempfile
import unittest

import numpy as np
import onnx
from onnx import helper, numpy_helper
from PIL import Image


class Layers(unittest.TestCase):
    starling = ""

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def call(self, *words: str) -> str:
        done = subprocess.run([self.starling, *words], cwd=self.folder, text=True, check=False,
                              capture_output=True)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def learn(self, stack: list[str], data: dict, **model: str) -> None:
        (self.folder / "swarm.yaml").write_text(json.dumps({
            "swarm": {"nodes": 3}, "rounds": {"max": 20, "deadline": "60s"}, "data": data,
            "strategy": {"kind": "adam", "learning_rate": 0.02},
            "model": {"kind": "network", "stack": stack, **model}}))
        self.call("run", "swarm.yaml", "--quiet", "--report", "out")
        self.assertGreater(json.loads((self.folder / "out/run.json").read_text())["accuracy"], 0.9)

    def predicted(self, model: str, file: str) -> list[str]:
        rows = csv.DictReader(self.call("predict", model, file).splitlines())
        return [row["predicted"] for row in rows]

    def sentences(self) -> dict:
        draw = random.Random(1)
        words = {"zoo": ["zebra", "fox", "yak"], "kitchen": ["pudding", "chips", "mint"]}
        with open(self.folder / "t.csv", "w", encoding="utf-8", newline="") as to:
            csv.writer(to).writerows([("place", "text"), *(
                (kind, "Look, " + " and ".join(draw.choices(words[kind], k=2)))
                for kind in draw.choices(list(words), k=200))])
        (self.folder / "new.csv").write_text("text\nlook at the ZEBRA fox\nmint pudding\n")
        return {"kind": "sentences", "path": "t.csv", "length": 32}

    def test_hashed_sentences(self) -> None:
        self.learn(["embed_text 256", "dense auto"], self.sentences(), precision="bf16")
        self.assertEqual(self.predicted("out", "new.csv"), ["zoo", "kitchen"])
        self.assertIn("100", self.call("evaluate", "out", "t.csv"))

    def test_an_embedder_of_onnx_goes_with_the_model(self) -> None:
        table = np.random.default_rng(1).normal(size=(256, 32)).astype(np.float32)
        onnx.save(helper.make_model(helper.make_graph(
            [helper.make_node("Gather", ["table", "input_ids"], ["hidden"])], "embedder",
            [helper.make_tensor_value_info(name, onnx.TensorProto.INT64, ["batch", "tokens"])
             for name in ("input_ids", "attention_mask")],
            [helper.make_tensor_value_info("hidden", onnx.TensorProto.FLOAT, None)],
            [numpy_helper.from_array(table, "table")])), str(self.folder / "e.onnx"))
        self.learn(["embed_text onnx", "dense auto"], self.sentences(), embedder="e.onnx")
        (self.folder / "e.onnx").unlink()
        self.assertEqual(self.predicted("out", "new.csv"), ["zoo", "kitchen"])
        with open(self.folder / "out/embedder.onnx", "ab") as embedder:
            embedder.write(b"\x08\x07")
        with self.assertRaisesRegex(AssertionError, "embedder.onnx is damaged"):
            self.predicted("out", "new.csv")

    def test_graphs_that_differ_in_their_edges_alone(self) -> None:
        draw = np.random.default_rng(1)
        labels = draw.integers(2, size=300)  # 1: edges join vertices of one colour
        colours = [draw.permutation(6) % 2 for _ in labels]
        graphs = [np.hstack([(c[:, None] == c) == alike, np.eye(2)[c]])
                  for c, alike in zip(colours, labels)]
        np.savez(self.folder / "graphs.npz", x=np.float32(graphs), y=labels)
        self.learn(["graph_attention 8 2", "relu", "graph_attention 8", "relu", "graph_pool",
                    "dense auto"], {"kind": "npz", "path": "graphs.npz", "scale": "none"})

    def test_a_score_per_vertex_finds_the_marked_vertex(self) -> None:
        labels = np.random.default_rng(1).integers(5, size=300)
        graphs = np.float32([np.hstack([np.eye(5), np.eye(5)[:, [label]]]) for label in labels])
        np.savez(self.folder / "graphs.npz", x=graphs, y=labels)
        self.learn(["graph_attention 1", "graph_vertices"],
                   {"kind": "npz", "path": "graphs.npz", "scale": "none"})
        np.save(self.folder / "new.npy", graphs[:9])
        self.assertEqual(self.predicted("out", "new.npy"), [str(label) for label in labels[:9]])

    def test_recomputing_and_halves_make_a_step_of_six_layers_smaller(self) -> None:
        (self.folder / "t.txt").write_text("the cat sat on the mat. " * 500)
        layer = ["residual", "layer_norm", "attention 4", "end",
                 "residual", "layer_norm", "linear 256", "gelu", "linear 64", "end"]

        def mebibytes(**model: object) -> float:
            (self.folder / "swarm.yaml").write_text(json.dumps({
                "data": {"kind": "text", "path": "t.txt"}, "strategy": {"batch": 64},
                "model": {"kind": "network", "stack": ["tied 64", *layer * 6, "layer_norm", "end"],
                          **model}}))
            return float(self.call("describe", "swarm.yaml").split(" MiB")[0].split()[-1])

        whole = mebibytes()
        self.assertLess(mebibytes(recompute=True), 0.6 * whole)
        self.assertLess(mebibytes(precision="fp16"), 0.8 * whole)

    def test_pictures_are_turned_for_models_that_have_channels_first(self) -> None:
        labels = np.arange(90) % 3
        planes = np.uint8(255 * np.eye(3)[labels][:, :, None, None] * np.ones((8, 8)))
        np.savez(self.folder / "planes.npz", x=planes, y=labels)
        self.learn(["conv 4", "mean_pool", "dense auto"], {"kind": "npz", "path": "planes.npz"})
        self.call("export", "out", "-o", "model.onnx")
        (self.folder / "new").mkdir()
        for i in range(3):
            Image.fromarray(planes[i].transpose(1, 2, 0)).save(self.folder / f"new/{i}.png")
        for model in "out", "model.onnx":
            self.assertEqual(self.predicted(model, "new"), ["0", "1", "2"])


if __name__ == "__main__":
    Layers.starling = os.path.abspath(sys.argv[1])
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
