#!/usr/bin/env python3
"""Every message that docs/troubleshooting.md quotes is one that Starling prints.

A message is a code span in the first column of a table headed "Message"; `…` stands for any text.
Where a message is cheap to provoke, the program must print it. The others must be in the source.

Usage: troubleshooting_test.py STARLING SOURCE_FOLDER [UNITTEST OPTION]…
"""
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
import unittest

import hosts

SOURCE_FOLDERS = ("messages", "transports", "aggregation", "optimizers", "actors", "deploy",
                  "cmake")
SOURCE_SUFFIXES = {".cpp", ".hpp", ".py", ".sh", ".cmake", ".in"}
COMMENT_LINE = re.compile(r"^\s*(//|#).*\n", re.M)
BETWEEN_ADJACENT_LITERALS = re.compile(r'"\n\s*f?"')

ROWS = "a,b,kind\n" + "".join(f"{i * 7 % 13}.5,{i % 5},k{i % 2}\n" for i in range(40))
FILES = {
    "swarm.yaml": "swarm: {nodes: 4, seed: 7}\ntopology: {kind: mesh}\nrounds: {max: 3}\n"
                  "model: {kind: mlp, layers: [auto, 8, auto]}\n"
                  "strategy: {kind: sgd, batch: 16, local_steps: 2}\n"
                  "data: {kind: digits, samples: 200, side: 8}\n",
    "table.yaml": "swarm: {nodes: 2}\nrounds: {max: 1}\nmodel: {kind: softmax}\n"
                  "data: {kind: csv, path: good.csv}\n",
    "unclosed.yaml": "swarm: {nodes: 3\n",
    "tab.yaml": "swarm:\n\tnodes: 3\n",
    "twice.yaml": "swarm: {nodes: 3}\nswarm: {nodes: 3}\n",
    "good.csv": ROWS,
    "empty.csv": "",
    "narrow.csv": "a\n1\n",
    "ragged.csv": ROWS + "1,2,3,4\n",
    "quote.csv": ROWS + '"1,2,k1\n',
    "typo.csv": ROWS + "x,2,k1\n",
    "decimal.csv": "a;kind\n1.234;x\n2.345;y\n1.111;x\n3.222;y\n",
    "constant.csv": "a,kind\n1,x\n2,x\n3,x\n5,x\n9,x\n",
    "real.csv": "a,b\n" + "".join(f"{i * 7 % 13},{i}.37\n" for i in range(40)),
    "far.csv": "a,b\n1000000,1\n",
    "numbers.txt": "2 3 5 7\n",
    "imports.wat": '(module (import "a" "b" (func)))',
    "traps.wat": '(module (memory (export "memory") 1) '
                 '(func (export "run") (param i32 i32) (result i32) unreachable))',
    "loops.wat": '(module (memory (export "memory") 1) '
                 '(func (export "run") (param i32 i32) (result i32) (loop (br 0)) (i32.const 0)))',
}

RUN = "run swarm.yaml --virtual-time"
TABLE = "run table.yaml --virtual-time"
TASK = "job run --dataset numbers.txt --wasm"
PREPARATIONS = (
    "keygen --checkpoint -o first.key",
    "keygen --checkpoint -o second.key",
    f"{RUN} --set checkpoint.every=1 --set checkpoint.path=plain",
    f"{RUN} --set checkpoint.every=1 --set checkpoint.path=sealed --set checkpoint.key=first.key",
    f"{TABLE} --report model",
)
# The message as the page quotes it, and the arguments that provoke it.
PROVOKED = {
    "no such file; a swarm file belongs here": "run none.yaml",
    "this is not YAML": "run unclosed.yaml",
    "a tab indents this line": "run tab.yaml",
    "given twice, first on line …": "run twice.yaml",
    "unknown key; did you mean …": f"{RUN} --set rounds.quorom=1",
    "belongs to … not to …": f"{RUN} --set topology.fanout=2",
    "is not a known value": f"{RUN} --set topology.kind=circle",
    "is out of range": f"{RUN} --set rounds.max=0",
    "is not a whole number": f"{RUN} --set rounds.max=ten",
    "has no unit": f"{RUN} --set rounds.deadline=5",
    "missing: … needs it": f"{RUN} --set data.kind=idx",
    "the largest legal byzantine is …":
        f"{RUN} --set aggregation.rule=krum --set aggregation.byzantine=2",
    "does not work with …": f"{RUN} --set rounds.fedbuff=true",
    "warning: … has no effect with …": f"{RUN} --set exchange.flush=true",
    "excludes f updates, and f is 0": f"{RUN} --set aggregation.rule=trimmed_mean",
    "voters may have no update in common":
        f"{RUN} --set topology.kind=mesh --set coordination.mode=vote --set rounds.quorum=0.5",
    "the voters' server optimizers follow different updates":
        f"{RUN} --set topology.kind=mesh --set coordination.mode=vote --set rounds.quorum=0.8 "
        "--set server.kind=momentum",
    "starts with a layer of … but the examples of data set … have … features":
        f"{RUN} --set model.layers=[784,10]",
    "its side must be odd, or its padding said":
        f"{RUN} --set model.kind=network --set 'model.stack=[conv 8 4, dense auto]'",
    "expected a file; here belong train-images-idx3-ubyte":
        f"{RUN} --set data.kind=idx --set data.path=mnist",
    "expected a table, found an empty file": f"{TABLE} --set data.path=empty.csv",
    "expected a label column and at least one more": f"{TABLE} --set data.path=narrow.csv",
    "expected … columns, found …": f"{TABLE} --set data.path=ragged.csv",
    "expected a closing quote": f"{TABLE} --set data.path=quote.csv",
    "expected a number in column …": f"{TABLE} --set data.path=typo.csv",
    "whether a comma stands before fractions or between thousands":
        f"{TABLE} --set data.path=decimal.csv",
    "expected one column named … found none": f"{TABLE} --set data.label=knd",
    "the label, needs two classes": f"{TABLE} --set data.path=constant.csv",
    "classes with some rows each": f"{TABLE} --set data.path=real.csv",
    "nodes, an example for each": f"{RUN} --set swarm.nodes=500",
    "is far outside the training range": "predict model far.csv",
    "the loss grew from … to …":
        f"{RUN} --set adversaries.count=1 --set adversaries.scale=100 --set rounds.max=8",
    "are Byzantine and aggregation.rule mean includes":
        f"{RUN} --set adversaries.count=1 --set adversaries.scale=100 --set rounds.max=8",
    "the model learned nothing": f"{RUN} --set strategy.learning_rate=1e-9",
    "rejected … non_finite": f"{RUN} --set strategy.learning_rate=1e30",
    "quorum_lost … found no quorum; missing: …": f"{RUN} --set links.emulate.loss=1",
    "needs at least … of memory, with … available":
        f"{RUN} --set model.layers=[64,1000000,1000000,10]",
    "checkpoint.path: there is no folder …":
        f"{RUN} --set checkpoint.every=1 --set checkpoint.path=none/checkpoint",
    "it is not a checkpoint": f"{RUN} --resume swarm.yaml",
    "it belongs to another swarm":
        f"{RUN} --resume plain --set model.layers=[64,9,10]",
    "the checkpoint is from round … nothing is left to do": f"{RUN} --resume plain",
    "it is sealed, and checkpoint.key names no key": f"{RUN} --resume sealed",
    "it is sealed with another key": f"{RUN} --resume sealed --set checkpoint.key=second.key",
    "it is not sealed, and checkpoint.key names a key":
        f"{RUN} --resume plain --set checkpoint.key=first.key",
}
# These need the sandbox, which a build may lack and which runs under no sanitizer.
PROVOKED_IN_SANDBOX = {
    "this is not a supported WebAssembly module": f"{TASK} numbers.txt",
    "it imports … and a task may import nothing": f"{TASK} imports.wat",
    "it exports no …": f"{TASK} traps.wat --entry other",
    "out_of_instructions: it needs more than …": f"{TASK} loops.wat --instructions 10",
    "trapped: …": f"{TASK} traps.wat",
}


def quoted_messages(page):
    tables = re.findall(r"^\| Message \|.*\n\|[-|]+\n((?:\|.*\n)+)", page, re.M)
    first_cells = [row.split("|")[1] for table in tables for row in table.splitlines()]
    return [message for cell in first_cells for message in re.findall(r"`([^`]+)`", cell)]


def source_text(root):
    """The source without comment lines, and with adjacent string literals joined."""
    paths = [path for folder in SOURCE_FOLDERS for path in (root / folder).rglob("*")
             if path.suffix in SOURCE_SUFFIXES]
    text = "\n".join(path.read_text("utf-8") for path in paths)
    return BETWEEN_ADJACENT_LITERALS.sub("", COMMENT_LINE.sub("", text))


def parts_missing_from(source, message):
    """The source builds a message from parts, which meet at a variable or after a colon."""
    parts = [part.strip() for part in re.split("…|: ", message)]
    return [part for part in parts if part not in source]


class Troubleshooting(unittest.TestCase):
    starling = root = None

    def setUp(self):
        self.messages = quoted_messages((self.root / "docs/troubleshooting.md").read_text("utf-8"))

    def make_files(self):
        scratch = tempfile.TemporaryDirectory(prefix="starling-troubleshooting-")
        self.addCleanup(scratch.cleanup)
        self.folder = pathlib.Path(scratch.name)
        for name, text in FILES.items():
            (self.folder / name).write_text(text, encoding="utf-8")

    def call(self, arguments):
        return subprocess.run([self.starling, *shlex.split(arguments)], cwd=self.folder,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8",
                              env=hosts.clean_environment(), timeout=hosts.SECONDS_MAX, check=False)

    def assert_printed(self, cases):
        for message, arguments in cases.items():
            with self.subTest(message):
                self.assertIn(message, self.messages)
                pattern = ".*".join(re.escape(part) for part in message.split("…"))
                self.assertRegex(self.call(arguments).stdout, pattern)

    def test_the_program_prints_the_messages(self):
        self.make_files()
        for arguments in PREPARATIONS:
            done = self.call(arguments)
            self.assertEqual(done.returncode, 0, done.stdout)
        self.assert_printed(PROVOKED)

    def test_the_sandbox_prints_the_messages(self):
        self.make_files()
        self.assert_printed(PROVOKED_IN_SANDBOX)

    def test_the_other_messages_are_in_the_source(self):
        source = source_text(self.root)
        others = set(self.messages) - set(PROVOKED) - set(PROVOKED_IN_SANDBOX)
        self.assertIn("is rejected: other_key", others)  # the page was read to its last table
        for message in sorted(others):
            with self.subTest(message):
                self.assertEqual(parts_missing_from(source, message), [])
        self.assertEqual(parts_missing_from(source, "is rejected: other_lock"), ["other_lock"])


if __name__ == "__main__":
    Troubleshooting.starling = pathlib.Path(sys.argv[1]).resolve()
    Troubleshooting.root = pathlib.Path(sys.argv[2]).resolve()
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
