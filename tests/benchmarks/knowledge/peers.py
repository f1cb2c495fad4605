#!/usr/bin/env python3
"""Measures hnswlib, FAISS, ONNX Runtime and Yjs for `starling bench knowledge --beside`.

Each line of standard input is a JSON array, a task and its arguments. Each answer is one line,
{"value": 1.5, "library": "..."}. Times are CPU times of one thread.
Usage: peers.py [FOLDER], where FOLDER/node_modules has yjs. peers.txt lists the Python packages.
"""
import gzip
import json
import subprocess
import sys
import time
from collections.abc import Callable
from functools import cache
from importlib.metadata import version
from pathlib import Path
from typing import Any

import numpy as np

NEIGHBOURS = 10
RECALL_MIN = 0.99
Answer = tuple[float, str]
Search = Callable[[Any, int], Any]
searches: dict[str, tuple[Callable[[], Any], int, str]] = {}


def seconds_of(work: Callable[[], Any]) -> float:
    start = time.thread_time()
    work()
    return time.thread_time() - start


def unit_images(folder: str, pattern: str, count: int) -> Any:
    path = next(path for path in sorted(Path(folder).rglob(pattern)) if path.is_file())
    data = gzip.decompress(path.read_bytes()) if path.suffix == ".gz" else path.read_bytes()
    total = int.from_bytes(data[4:8], "big")
    images = np.frombuffer(data, np.uint8, offset=16).reshape(total, -1)[:count].astype(np.float32)
    return images / np.linalg.norm(images, axis=1, keepdims=True)


@cache
def image_search(folder: str, vectors: int, queries: int) -> tuple[Any, Any, Any]:
    stored = unit_images(folder, "*train-images*", vectors)
    asked = unit_images(folder, "*t10k-images*", queries)
    nearest = [np.argpartition(row, -NEIGHBOURS)[-NEIGHBOURS:].copy() for row in asked @ stored.T]
    return stored, asked, nearest


def hnswlib_index(stored: Any) -> tuple[float, Search, str]:
    import hnswlib
    index = hnswlib.Index(space="ip", dim=stored.shape[1])
    index.init_index(len(stored), M=16, ef_construction=100)
    index.set_num_threads(1)

    def search(asked: Any, ef: int) -> Any:
        index.set_ef(ef)
        return index.knn_query(asked, NEIGHBOURS)[0]
    return seconds_of(lambda: index.add_items(stored)), search, f"hnswlib {version('hnswlib')}"


def faiss_index(stored: Any) -> tuple[float, Search, str]:
    import faiss
    faiss.omp_set_num_threads(1)
    index = faiss.IndexHNSWFlat(stored.shape[1], 16, faiss.METRIC_INNER_PRODUCT)
    index.hnsw.efConstruction = 100

    def search(asked: Any, ef: int) -> Any:
        index.hnsw.efSearch = ef
        return index.search(asked, NEIGHBOURS)[1]
    return seconds_of(lambda: index.add(stored)), search, f"FAISS {faiss.__version__}"


def insert(library: str, folder: str, vectors: str, queries: str) -> Answer:
    """Builds the index, and finds the smallest ef that reaches the recall."""
    stored, asked, nearest = image_search(folder, int(vectors), int(queries))
    seconds, find, name = {"hnswlib": hnswlib_index, "faiss": faiss_index}[library](stored)

    def recall_at(ef: int) -> float:
        hits = sum(len(set(a) & set(b)) for a, b in zip(find(asked, ef).tolist(), nearest))
        return hits / (NEIGHBOURS * len(asked))
    ef = NEIGHBOURS
    while (recall := recall_at(ef)) < RECALL_MIN and ef < len(stored):
        ef += ef // 10
    searches[library] = (lambda: find(asked, ef), len(asked), f"{name}, ef {ef}, recall {recall}")
    return len(stored) / seconds, name


def search(library: str) -> Answer:
    work, queries, name = searches[library]
    return queries / seconds_of(work), name


@cache
def sentence_model(model: str, text: str) -> tuple[Callable[[], Any], int]:
    import onnxruntime
    from tokenizers import Tokenizer
    path = Path(model).absolute()
    file = next(f for f in (path, path / "model.onnx", path / "onnx/model.onnx") if f.is_file())
    tokenizer = next(f / "tokenizer.json" for f in file.parents if (f / "tokenizer.json").exists())
    encoded = Tokenizer.from_file(str(tokenizer)).compile().encode(text)
    ids = np.array([encoded.ids[:sum(encoded.attention_mask)]], np.int64)
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = 1
    session = onnxruntime.InferenceSession(str(file), options)
    inputs = {"input_ids": ids, "attention_mask": np.ones_like(ids),
              "token_type_ids": np.zeros_like(ids)}
    inputs = {one.name: inputs[one.name] for one in session.get_inputs()}
    session.run(None, inputs)
    return lambda: session.run(None, inputs), ids.size


def embed(model: str, text: str) -> Answer:
    run, tokens = sentence_model(model, text)
    seconds = sum(seconds_of(run) for _ in range(10)) / 10
    return 1000 * seconds, f"ONNX Runtime {version('onnxruntime')}, {tokens} tokens"


def yjs_result(entries: str) -> Any:
    script = Path(__file__).with_name("yjs_merge.mjs")
    folder = Path(sys.argv[1] if len(sys.argv) > 1 else ".").absolute()
    return json.loads(subprocess.run(["node", str(script), str(folder), entries], check=True,
                                     stdout=subprocess.PIPE).stdout)


def merge(entries: str, metric: str) -> Answer:
    result = yjs_result(entries)
    return result[metric], f"Yjs {result['version']}"


def main() -> None:
    tasks: dict[str, Callable[..., Answer]] = {
        "insert": insert, "search": search, "embed": embed, "merge": merge}
    for line in sys.stdin:
        task, *arguments = json.loads(line)
        value, library = tasks[task](*arguments)
        print(json.dumps({"value": value, "library": library}), flush=True)


if __name__ == "__main__":
    main()
