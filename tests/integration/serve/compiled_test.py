#!/usr/bin/env python3
"""Tasks are compiled with nothing but a C compiler, and the user is told when they are not.

Usage: compiled_test.py STARLING [UNITTEST OPTION]…
"""
import json
import shutil

import standing
from standing import module

# Counts down for long enough to be compiled.
LONG = "(local.set 1 (i32.const 3000000)) " \
       "(loop (br_if 0 (local.tee 1 (i32.sub (local.get 1) (i32.const 1))))) "
WARNING = "warning: a task cannot be compiled and runs in the interpreter, which is much slower: "


class Compiled(standing.Standing):
    def allow_only(self, *programs):
        """Leaves `starling`, `env` and these programs on PATH."""
        directory = self.folder / "bin"
        directory.mkdir()
        (directory / "starling").symlink_to(self.starling)
        for name in "env", *programs:
            (directory / name).symlink_to(shutil.which(name))
        self.environment["PATH"] = str(directory)

    def install_compiler(self, script):
        (self.folder / "bin/cc").touch(0o700)
        (self.folder / "bin/cc").write_text(f"#!/bin/sh\n{script}\n")

    def run_task(self, wasm, *flags, status=0):
        (self.folder / "task.wat").write_bytes(wasm)
        return self.call("starling", "job", "run", "--wasm=task.wat", "--dataset=-", *flags,
                         given="1", status=status)

    def test_a_c_compiler_is_enough_and_both_engines_count_alike(self):
        self.allow_only("cc", "as", "ld")
        wasm = module(LONG + "(call_indirect (result i32) (i32.const 0))", r"""
            (memory 1) (data (i32.const 8) "\2a") (table funcref (elem $answer))
            (func $answer (result i32) (i32.load8_u (i32.const 8)))""")
        self.assertEqual(self.run_task(wasm, "--interpret"), "42\n")
        interpreted = self.said
        self.assertEqual(self.run_task(wasm), "42\n")
        self.assertRegex(self.said, "^compiled: ")
        self.assertEqual(self.said, interpreted.replace("interpreter", "compiled"))

    def test_compiled_code_keeps_its_limits(self):
        endless = module("(loop (br 0)) (i32.const 0)")
        growing = "(loop (drop (memory.grow (i32.const 9))) (br 0)) (i32.const 0)"
        recursive = "(func $f (result i32) (i32.div_u (call $f) (call $f)))"
        for wasm, flags, reason in (
                (endless, ["--instructions=11000000"], "out_of_instructions"),
                (module(LONG + growing), [], "out_of_memory"),
                (module(LONG + "(i32.load (i32.const -4))"), [], "trapped: Out-of-bounds"),
                (module("(call $f)", recursive), [], "trapped: Call stack exhausted")):
            self.run_task(wasm, *flags, status=1)
            self.assertIn(reason, self.said)
            self.assertNotIn(WARNING, self.said)

    def test_a_counted_loop_that_traps_has_counted_alike_on_both_engines(self):
        api = self.serve()
        self.worker("--has", "compiled")
        self.worker("--has", "interpreter", "--interpret")
        wasm = module(LONG + """(loop (i32.store (local.get 1) (i32.const 1))
            (br_if 0 (i32.ne (local.tee 1 (i32.add (local.get 1) (i32.const 4)))
                             (i32.const 0x30000))))
            (i32.const 0)""")
        for engine in "compiled", "interpreter":
            shard, = api.result(api.submit(wasm, dataset=[1], needs=[engine]))["breakdown"]
            receipt = json.loads(shard["receipts"][0]["statement"])
            # The store after the last of two pages traps, and a turn has ten instructions.
            self.assertEqual((receipt["engine"], receipt["status"], receipt["instructions"]),
                             (engine, "trapped", 3 + 3000000 * 5 + (0x20000 // 4 + 1) * 10))

    def test_the_warning_names_why_compiling_failed(self):
        self.allow_only()
        for script, reason in (
                (None, "there is no C compiler (cc) on PATH"),
                ("echo 'In file a:' >&2; echo 'fatal error: math.h' >&2; exit 1",
                 "cc failed: fatal error: math.h\n"),
                ("echo > task.so", "the compiled code cannot be loaded: ")):
            if script:
                self.install_compiler(script)
            self.assertEqual(self.run_task(module(LONG + "(i32.const 7)")), "7\n")
            self.assertIn(WARNING + reason, self.said)
            self.assertIn("\ninterpreter: ", self.said)

    def test_a_worker_warns_once(self):
        self.allow_only()
        api = self.serve()
        worker = self.worker()
        for answer in 1, 2:
            job = api.submit(module(f"{LONG} (i32.const {answer})"), dataset=[1])
            self.assertEqual(api.result(job)["total_sum"], answer)
        self.assertEqual(worker.log().count(WARNING), 1)


if __name__ == "__main__":
    standing.main()
