#!/usr/bin/env python3
"""`starling embed` against its specification, and all-MiniLM-L6-v2 against ONNX Runtime.

Usage: embedding_test.py STARLING [UNITTEST OPTION]…, with the packages of
tests/python/requirements/embeddings.txt. It downloads the model from Hugging Face.
"""
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

import huggingface_hub
import numpy as np
import onnx.parser
import onnxruntime
from tokenizers import Tokenizer

SOURCE = pathlib.Path(__file__).resolve().parents[3]
TEXTS = [
    "The east door sticks",
    "  Café NAÏVE, Ångström; İstanbul ß ǅ ΟΔΟΣ\tdon't re-enter: $3.50 (≈ 4 €)…\r\n",
    "東京タワー と 서울 Москва مرحبا नमस्ते 🙂 e\u0301 so\u00adft zero\u200bwidth\u00a0ﬁn \x07",
    "pneumonoultramicroscopicsilicovolcanoconiosis " + "x" * 101,
]


def mix(x):
    x = (x + 0x9e3779b97f4a7c15) % 2**64
    x = (x ^ x >> 30) * 0xbf58476d1ce4e5b9 % 2**64
    x = (x ^ x >> 27) * 0x94d049bb133111eb % 2**64
    return x ^ x >> 31


def hashed(text, dimension):
    """The steps of docs/reference/embeddings.md."""
    features = []
    word = previous = window = 0
    for byte in text.encode().lower() + b"\0":
        c = byte if byte >= 128 or chr(byte).isalnum() else 0
        window = (window << 8 | c) & 0xffffff
        if word:
            features.append(window)
        if c:
            word = mix(word + c)
        elif word:
            features += [word, mix(previous) + word] if previous else [word]
            previous, word = word, 0
    counts = np.zeros(dimension, np.float32)
    for h in map(mix, features):
        counts[(h >> 1) % dimension] += -1 if h & 1 else 1
    return counts * (np.float32(1) / np.sqrt(counts @ counts))


def call(*words):
    return subprocess.run([STARLING, *map(str, words)], capture_output=True, text=True, check=False)


def back_end(setting):
    return mock.patch.dict(os.environ, STARLING_ONNXRUNTIME=setting, VIRTUAL_ENV=sys.prefix)


class Predict(unittest.TestCase):
    def test_predict_and_evaluate_use_onnx_runtime_for_other_operators(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        onnx.save(onnx.parser.parse_model("""<ir_version: 8, opset_import: ["ai.onnx.ml": 1]>
            line (float[N, 2] x) => (float[N, 1] y) {
              y = ai.onnx.ml.LinearRegressor<coefficients=[2.0, 3.0], intercepts=[1.5]>(x) }"""),
                  folder / "a.onnx")
        (folder / "new.csv").write_text("a,b\n10,100\n")
        (folder / "known.csv").write_text("a,b,label\n10,100,319.5\n1,1,4.5\n")
        with back_end(""):
            self.assertIn("321.5", call("predict", folder / "a.onnx", folder / "new.csv").stdout)
            done = call("evaluate", folder / "a.onnx", folder / "known.csv", "--json")
            self.assertEqual(json.loads(done.stdout)["held_out"]["rmse"], 2)
        with back_end("off"):
            done = call("predict", folder / "a.onnx", folder / "new.csv")
            self.assertRegex(done.stderr, "ai.onnx.ml.*ONNX Runtime may run it")


class Embed(unittest.TestCase):
    def vector(self, *words, warns=False):
        done = call("embed", *words)
        self.assertEqual((done.returncode, "warning" in done.stderr), (0, warns), done.stderr)
        return np.float32(json.loads(done.stdout))


class Hashing(Embed):
    def test_the_vector_has_the_bits_of_the_specification(self):
        for text in TEXTS:
            np.testing.assert_array_equal(self.vector(text), hashed(text, 384))
        np.testing.assert_array_equal(self.vector("--dimension", 7, "--", "-5 °C"),
                                      hashed("-5 °C", 7))

    def test_bad_input_is_named(self):
        for words, cause in ((["?!"], "no letter or digit"), (["caf\udce9"], "not UTF-8 at byte 4"),
                             (["a", "--dimension", 0], "--dimension"), ([], "TEXT"),
                             (["a", "--model", ""], "the path is empty"),
                             (["a", "--model", SOURCE / "absent"], "no such file"),
                             (["a", "--model", SOURCE], "neither model.onnx")):
            done = call("embed", *words)
            self.assertEqual((done.returncode, done.stdout), (2, ""), words)
            self.assertIn(cause, done.stderr)


class MiniLM(Embed):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(huggingface_hub.snapshot_download(
            "Xenova/all-MiniLM-L6-v2",
            allow_patterns=["onnx/model.onnx", "onnx/model_quantized.onnx", "vocab.txt",
                            "config.json", "tokenizer*.json"]))
        cls.session = onnxruntime.InferenceSession(str(cls.folder / "onnx/model.onnx"))
        settings = json.loads((cls.folder / "tokenizer.json").read_text(encoding="utf-8"))
        settings["padding"] = None
        settings["truncation"]["max_length"] = 512
        cls.tokenizer = Tokenizer.from_str(json.dumps(settings)).compile()

    def assert_same(self, text, warns=False):
        ids = np.int64([self.tokenizer.encode(text).ids])
        mean = self.session.run(None, {"input_ids": ids, "attention_mask": np.ones_like(ids),
                                       "token_type_ids": np.zeros_like(ids)})[0][0].mean(axis=0)
        ours = self.vector(text, "--model", self.folder, warns=warns)
        error = np.abs(ours - mean / np.linalg.norm(mean)).max()
        print(f"{ids.size} tokens: the largest difference is {error:.1e}")
        self.assertLess(error, 1e-4)

    def test_vectors_equal_those_of_onnx_runtime(self):
        for setting in "off", "on":
            with back_end(setting):
                for number, text in enumerate(TEXTS):
                    self.assert_same(text, warns=number > 0)  # of unknown tokens

    def test_a_quantised_model_needs_onnx_runtime_and_the_error_says_how_to_get_it(self):
        words = TEXTS[0], "--model", self.folder / "onnx/model_quantized.onnx"
        with back_end(""):
            self.assertGreater(self.vector(*words) @ self.vector(*words[:2], self.folder), 0.98)
        with back_end("/absent.so"):
            self.assertRegex(call("embed", *words).stderr, "pip install onnxruntime")

    def test_a_long_text_is_truncated_with_a_warning(self):
        self.assert_same(" ".join(f"door {i}" for i in range(400)), warns=True)

    def test_texts_without_a_common_word_are_close_by_meaning(self):
        question, near, far = (
            self.vector(text, "--model", self.folder / "onnx/model.onnx")
            for text in ("which entrance is broken?", "The east door sticks", "add an index"))
        self.assertGreater(question @ near, question @ far + 0.2)

    def test_the_benchmark_runs_beside_onnx_runtime(self):
        done = call("bench", "knowledge", "--group", "embed", "--model", self.folder, "--json",
                    "--repetitions", 1, "--beside",
                    f"{sys.executable} {SOURCE}/tests/benchmarks/knowledge/peers.py")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertRegex(json.loads(done.stdout)["limit"]["what"], "ONNX Runtime .*, 32 tokens")


if __name__ == "__main__":
    STARLING = sys.argv.pop(1)
    unittest.main()
