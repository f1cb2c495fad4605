#!/usr/bin/env python3
"""Both engines of the sandbox give the same results and counts, within a task's limits.

Usage: sandbox_test.py STARLING [UNITTEST OPTION]…
"""
import os
import pathlib
import random
import resource
import subprocess
import sys
import tempfile
import unittest

# The interpreter gives up on this recursion at once, so the module is compiled.
DEEP = "(func $deep (param i32) (if (local.get 0) " \
       "(then (call $deep (i32.sub (local.get 0) (i32.const 1))))))"
# An input of more than one byte takes the compiled engine; so does a data set of several items.
SELECT_ENGINE = "(call $deep (i32.mul (i32.gt_u (local.get 1) (i32.const 1)) (i32.const 5000)))"
SELECTION_INSTRUCTIONS = 5000 * 6
LOCALS = "(local $i i32) (local $p i32) (local $q i32) (local $i32 i32) (local $i64 i64) " \
         "(local $f32 f32) (local $f64 f64)"
MIB = 1 << 20


def module(body, fields="(memory 1)", result="i32"):
    return f'(module {fields} {DEEP} (func (export "run") (param i32 i32) (result {result}) ' \
           f"{LOCALS} {SELECT_ENGINE} {body}))"


def add(local, amount):
    return f"(i32.add (local.get {local}) (i32.const {amount}))"


def counted_loop(start, stride, turns, statement="(i32.store (local.get $p) (local.get $i))"):
    return f"""(local.set $p (i32.const {start})) (local.set $i (i32.const {turns}))
        (loop {statement} (local.set $p {add("$p", stride)})
              (br_if 0 (local.tee $i {add("$i", -1)})))"""


class RandomLoops:
    """Counted loops over overlapping arrays. Integers are below 4096, and floats above it."""

    def __init__(self, seed):
        self.draw = random.Random(seed)

    def address(self, kind):
        base = self.draw.choice(["(local.get $p)", "(local.get $q)", "(i32.const 2048)",
                                 "(i32.sub (i32.const 4000) (local.get $q))",
                                 "(i32.add (i32.shl (local.get $i) (i32.const 3)) (i32.const 64))"])
        unit = 1 if kind[0] == "i" else 8
        offset = unit * self.draw.randrange(3) + {"f32": 4096, "f64": 8192}.get(kind, 0)
        distance = unit * self.draw.randrange(-2, 3)
        return f"offset={offset} (i32.add {base} (i32.const {distance}))"

    def width(self, kind, signs):
        narrow = {"i32": ["8", "16"], "i64": ["8", "16", "32"]}.get(kind, [])
        return self.draw.choice(["", *(bits + sign for bits in narrow for sign in signs)])

    def value(self, kind, depth=2):
        pick = self.draw.choice
        load = f"({kind}.load{self.width(kind, ['_s', '_u'])} {self.address(kind)})"
        if depth == 0:
            return pick([load, load, f"(local.get ${kind})",
                         f"({kind}.const {self.draw.randrange(-70, 70)})"])
        a, b = self.value(kind, depth - 1), self.value(kind, depth - 1)
        whole, sign = pick(["i32", "i64"]), pick("su")
        if kind[0] == "f":  # No operation makes a NaN, whose bits may differ.
            return pick([f"({kind}.div ({kind}.{pick(['add', 'sub'])} {a} {b}) ({kind}.const 3))",
                         f"({kind}.mul {a} ({kind}.const 0.7))",
                         f"({kind}.convert_{whole}_{sign} {self.value(whole, depth - 1)})",
                         f"(select {a} {b} ({kind}.{pick(['lt', 'ge', 'ne'])} {a} {load}))"])
        operation = pick("add sub mul and or xor shl shr_s shr_u".split())
        comparison = pick(["eq", "ne", *(f"{name}_{sign}" for name in ("lt", "le", "gt", "ge"))])
        return pick([f"({kind}.{operation} {a} {b})", f"({kind}.{operation} {load} {b})",
                     f"(select {a} {b} ({kind}.{comparison} {a} {load}))",
                     f"(select {a} {b} ({kind}.eqz {load}))",
                     f"(i32.wrap_i64 {self.value('i64', depth - 1)})" if kind == "i32"
                     else f"(i64.extend_i32_{sign} {self.value('i32', depth - 1)})"])

    def statement(self, kind):
        if self.draw.random() < 0.25:
            return f"(local.set ${kind} {self.value(kind)})"
        return f"({kind}.store{self.width(kind, [''])} {self.address(kind)} {self.value(kind)})"

    def loop(self):
        pick = self.draw.choice
        kind, turns = pick(["i32", "i64", "f32", "f64"]), pick([1, 3, 4, 5, 17, 33, 64])
        strides = [8, 8, -8, 16, 0] if kind[0] == "f" else [1, 2, 4, 4, 8, -4, -1, 0]
        condition = pick([f"(local.tee $i {add('$i', -1)})",
                          f"(i32.ne (i32.mul (local.tee $i {add('$i', -1)}) (i32.const -3)) "
                          "(i32.const 0))"])
        return f"""(local.set $i (i32.const {turns})) (local.set $p (i32.const 1600))
            (local.set $q (i32.const {1600 + 8 * pick([-1, 0, 1, 2, 100])}))
            (loop {" ".join(self.statement(kind) for _ in range(pick([1, 1, 2])))}
              (local.set $p {add("$p", pick(strides))}) (local.set $q {add("$q", pick(strides))})
              (br_if 0 {condition}))
            (call $digest (i32.add (local.get $p) (local.get $q)))"""

    def module(self, loops):
        """Its output is a digest of the memory after each loop."""
        fields = """(memory 1) (global $end (mut i32) (i32.const 16384))
            (func $digest (param $sum i32) (local $at i32)
              (loop (local.set $sum (i32.rotl (i32.add (local.get $sum) (i32.load (local.get $at)))
                                              (i32.const 5)))
                    (local.set $at (i32.add (local.get $at) (i32.const 4)))
                    (br_if 0 (i32.lt_u (local.get $at) (i32.const 12288))))
              (i32.store (global.get $end) (local.get $sum))
              (global.set $end (i32.add (global.get $end) (i32.const 4))))"""
        noise = "".join(f"\\{byte:02x}" for byte in self.draw.randbytes(4096))
        fields += f'(data (i32.const 0) "{noise}")'
        body = " ".join(self.loop() for _ in range(loops))
        return module(f"{body} (i64.const {16384 << 32 | 4 * loops})", fields, "i64")


class Sandbox(unittest.TestCase):
    starling = None

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def run_on(self, engine, wasm, *flags, limits=(), status=0):
        """Returns its output. `said` is its stderr, and `peak` the bytes of its largest process."""
        def set_limits():
            for which, soft in limits:
                resource.setrlimit(which, (soft, resource.getrlimit(which)[1]))
        (self.folder / "task.wat").write_text(wasm)
        (self.folder / "input").write_text("7 7" if engine == "compiled" else "7")
        words = [self.starling, "job", "run", "--wasm=task.wat", *flags,
                 "--input=input" if "(result i64)" in wasm else "--dataset=input",
                 *([] if engine == "compiled" else ["--interpret"])]
        with open(self.folder / "out", "wb") as out, open(self.folder / "err", "wb") as err:
            process = subprocess.Popen(
                words, cwd=self.folder, stdout=out, stderr=err, preexec_fn=set_limits,
                env={"PATH": os.environ["PATH"], "TMPDIR": self.folder,
                     "OPENBLAS_NUM_THREADS": "1"})
        _, ended, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(ended)
        self.said, self.peak = (self.folder / "err").read_text(), usage.ru_maxrss << 10
        self.assertEqual(process.returncode, status, self.said)
        self.assertNotIn("warning", self.said)
        if status == 0:
            self.assertRegex(self.said, f"^{engine}: ")
        return (self.folder / "out").read_bytes()

    def run_on_both(self, wasm, *flags, **more):
        """Returns the output, on which they agree, as they do on instructions and memory."""
        found = []
        for engine, extra in ("interpreter", 0), ("compiled", SELECTION_INSTRUCTIONS):
            output = self.run_on(engine, wasm, *flags, **more)
            _, instructions, _, memory, _ = self.said.replace(",", "").split()
            found.append((output, int(instructions) - extra, memory))
        self.assertEqual(*found)
        return found[0][0]

    def test_random_counted_loops_give_the_same_bits(self):
        for seed in 1, 2:
            digests = self.run_on_both(RandomLoops(seed).module(60))
            self.assertGreater(len({digests[at:at + 4] for at in range(0, 240, 4)}), 50)

    def test_a_counted_loop_may_reach_both_ends_of_the_memory(self):
        # With the input's page, the memory has 0x20000 bytes.
        loops = counted_loop(0x20000 - 400, 4, 100) + counted_loop(396, -4, 100)
        ends = "(i32.add (i32.load (i32.const 0)) (i32.load (i32.const 0x1fffc)))"
        self.assertEqual(self.run_on_both(module(loops + ends)), b"2\n")

    def test_a_counted_loop_that_leaves_the_memory_traps(self):
        below = "(i32.store offset=8 (i32.sub (local.get $p) (i32.const 4)) " \
                "(i32.load (local.get $p)))"
        unused = "(local.set $q (i32.load (local.get $p)))"
        for loop in (counted_loop(0x20000 - 399, 4, 100, unused),
                     counted_loop(395, -4, 100, unused),
                     counted_loop(0, 4, 100, below), counted_loop(0, 4, 0)):
            for engine in "interpreter", "compiled":
                self.run_on(engine, module(loop + "(i32.const 0)"), status=1)
                self.assertRegex(self.said, "trapped: [Oo]ut.of.bounds")

    def test_a_counted_loop_stops_at_the_instruction_limit(self):
        wasm = module(counted_loop(0, 0, 100_000) + "(i32.const 0)")
        self.run_on("compiled", wasm)
        needed = int(self.said.replace(",", "").split()[1])
        self.run_on("compiled", wasm, f"--instructions={needed}")
        self.run_on("compiled", wasm, f"--instructions={needed - 1}", status=1)
        self.assertIn("out_of_instructions", self.said)

    def test_the_input_is_safe_from_a_greedy_allocator_and_fits_a_fixed_memory(self):
        take_all = "(memory.fill (i32.const 0) (i32.const 9) " \
                   "(i32.shl (memory.size) (i32.const 16)))"
        factor = '(global (mut i32) (i32.const 0)) (func (export "_initialize") ' \
                 "(global.set 0 (i32.const 3)))"
        result = "(i32.mul (global.get 0) (i32.load (local.get 0)))"
        for memory, pages in ("(memory 1)", 300), ("(memory 258 258)", 0):
            wasm = module(f"(drop (memory.grow (i32.const {pages}))) {take_all} {result}",
                          memory + factor)
            self.assertEqual(self.run_on_both(wasm), b"21\n")

    def test_a_run_that_starts_again_finds_zeros(self):
        wasm = module("""(i32.load (i32.const 8)) (i32.store (i32.const 8) (i32.const 1))
            (drop (memory.grow (i32.const 200))) (i32.add (memory.size))""")
        self.assertEqual(self.run_on_both(wasm), b"201\n")

    def test_compiled_code_checks_bounds_in_a_limited_address_space(self):
        limits = [(resource.RLIMIT_AS, 3000 * MIB)]
        store = "(i32.store offset={} (i32.const {}) (i32.const 5)) (i32.load (i32.const 0x1fffc))"
        self.assertEqual(self.run_on_both(module(store.format(4, 0x1fff8)), limits=limits), b"5\n")
        for offset, address in (0, 0x1fffd), (0x7fffffff, -1), (0, 65 * MIB):
            self.run_on("compiled", module(store.format(offset, address)), limits=limits, status=1)
            self.assertIn("trapped: Out-of-bounds", self.said)

    def test_a_task_peaks_near_its_memory_limit(self):
        grow = "(loop (memory.fill (i32.shl (memory.grow (i32.const 1000)) (i32.const 16)) " \
               "(i32.const 1) (i32.const 65536000)) (br 0)) (i32.const 0)"
        # Copying a memory as it grows would take 500 MiB.
        for engine, wasm in (("interpreter", module(grow)), ("compiled", module(grow)),
                             ("interpreter", module(grow, "(memory 4000)"))):
            self.run_on(engine, wasm, "--memory-mb=320", status=1)
            self.assertIn("out_of_memory", self.said)
            self.assertGreater(self.peak, 250 * MIB)
            self.assertLess(self.peak, (320 + 100) * MIB)

    def test_endless_recursion_ends_early_even_without_a_stack_limit(self):
        unlimited = [(resource.RLIMIT_STACK, resource.getrlimit(resource.RLIMIT_STACK)[1])]
        wasm = module("(call $f)", "(func $f (result i32) (i32.div_u (call $f) (call $f)))")
        self.run_on("compiled", wasm, f"--instructions={10 ** 8}", limits=unlimited, status=1)
        self.assertIn("trapped: Call stack exhausted", self.said)


if __name__ == "__main__":
    Sandbox.starling = os.path.abspath(sys.argv.pop(1))
    unittest.main()
