#!/usr/bin/env python3
"""Tasks built by clang, Emscripten, AssemblyScript and Rust give Node's result on both engines.

Usage: toolchains_test.py STARLING [UNITTEST OPTION]…
"""
import os
import pathlib
import re
import shutil

import standing
from standing import ROOT

TASKS = pathlib.Path(__file__).resolve().parent / "tasks"
ITEMS = [str(item) for item in range(1, 101)]
RUST_TARGET = "--target=wasm32-unknown-unknown"
RUN = "starling", "job", "run", "--dataset=-"


def switch_in_c(arms, turns):
    """A loop around a switch whose arms have the same size, as in a parser."""
    cases = "".join(f"case {arm}: x = (x * {2 * arm + 3} + {arm + 1}) ^ (x >> {arm % 13 + 1});"
                    "break;" for arm in range(arms))
    return f"""void* alloc(int size) {{ static int buffer[100]; return buffer; }}
        int run(const int* items, int count) {{
          unsigned x = 1;
          for (int turn = 0; turn < {turns}; ++turn)
            for (int i = 0; i < count; ++i) switch ((items[i] + x) % {arms}) {{ {cases} }}
          return x >> 1;
        }}"""


class Toolchains(standing.Standing):
    def setUp(self):
        super().setUp()
        # Debian's Emscripten needs Debian's Node modules, also with a Node from elsewhere.
        self.environment["NODE_PATH"] = "/usr/share/nodejs"

    def use_rustc_with_wasm_target(self):
        """A rustc from rustup may come before Debian's on PATH, and lack the target."""
        for folder in self.environment["PATH"].split(":"):
            rustc = shutil.which("rustc", path=folder)
            if rustc and os.path.isdir(self.call(rustc, RUST_TARGET, "--print=target-libdir")[:-1]):
                (self.folder / "bin").mkdir()
                (self.folder / "bin/rustc").symlink_to(rustc)
                self.environment["PATH"] = f"{self.folder}/bin:{self.environment['PATH']}"
                return
        self.fail("no rustc on PATH has the target wasm32-unknown-unknown")

    def in_node(self):
        return self.call("node", TASKS / "run_task.mjs", "task.wasm", *ITEMS)

    def check_both_engines(self, expected):
        """Returns the number of instructions."""
        self.assertEqual(self.call(*RUN, "--wasm=task.wasm", given=" ".join(ITEMS)), expected)
        self.assertRegex(self.said, "^compiled: ")
        compiled = self.said
        self.assertEqual(self.call(*RUN, "--wasm=task.wasm", "--interpret", given=" ".join(ITEMS)),
                         expected)
        self.assertEqual(self.said, compiled.replace("compiled", "interpreter"))
        return int(compiled.split()[1].replace(",", ""))

    def check_fails(self, reason, items=ITEMS):
        self.call(*RUN, "--wasm=task.wasm", given=" ".join(items), status=1)
        self.assertIn(reason, self.said)

    def clang(self, source, *flags, link=("--export=run", "--export=alloc")):
        self.call("clang-22", "--target=wasm32", "-O2", *flags, "-c", source, "-o", "task.o")
        self.call("wasm-ld-22", "--no-entry", *link, "task.o", "-o", "task.wasm")

    def emcc(self, source, *flags, exports="_run,_alloc", output="task.wasm"):
        self.call("em++", "--no-entry", f"-sEXPORTED_FUNCTIONS={exports}", *flags, source,
                  "-o", output)

    def test_the_guide_works_as_printed(self):
        self.use_rustc_with_wasm_target()
        (self.folder / "examples").symlink_to(ROOT / "examples")
        guide = (ROOT / "docs/guides/tasks.md").read_text(encoding="utf-8")
        script = "".join(re.findall("run: jobs -->\n```sh\n(.*?)```", guide, re.S))
        printed = self.call("sh", "-ec", script.replace("npx -p assemblyscript ", ""))
        self.assertEqual(printed.split(), ["25", "25", "HELLO", "25", "10", "50"])

    def test_clang_with_a_constructor(self):
        self.clang(TASKS / "constructor.cc")
        expected = self.in_node()
        self.check_both_engines(expected)
        self.check_fails("alloc returns 0", ITEMS * 11)
        for link in ["--export-all"], ["--export=run", "--max-memory=131072"]:
            self.clang(TASKS / "constructor.cc", link=link)
            self.check_both_engines(expected)

    def test_a_switch_pays_only_for_the_arm_that_it_takes(self):
        counts = []
        for arms in 4, 256:
            (self.folder / "switch.c").write_text(switch_in_c(arms, 4000))
            self.clang("switch.c")
            counts.append(self.check_both_engines(self.in_node()) / 4000 / len(ITEMS))
        self.assertLess(counts[1], 2 * counts[0])  # 64 times as many arms

    def test_unsupported_features_are_named(self):
        (self.folder / "task.c").write_text("""
            __attribute__((noinline)) int sum(int* p, int n) {
              int all = 0;
              for (int i = 0; i < n; ++i) all += p[i];
              return all + __atomic_fetch_add(p, 1, __ATOMIC_SEQ_CST);
            }
            int run(int* p, int n) { return sum(p + 1, n - 1); }""")
        for flag, name in ("-msimd128", "SIMD"), ("-mtail-call", "tail"), ("-matomics", "threads"):
            self.clang("task.c", flag, link=["--export=run"])
            self.check_fails(f"it uses {name}")

    def test_emscripten_with_containers_in_its_fixed_memory(self):
        self.call("em++", "-O2", "-fno-exceptions", "-c", TASKS / "containers.cc", "-o", "task.o")
        self.emcc("task.o", "-O1")
        expected = self.in_node()
        self.check_both_engines(expected)
        self.emcc("task.o", "-O1", exports="_run")
        self.check_both_engines(expected)

    def test_emscripten_with_javascript_beside_the_module(self):
        self.emcc(TASKS / "constructor.cc", "-O1", output="task.js")
        self.check_both_engines(self.in_node())
        self.emcc(TASKS / "constructor.cc", "-O3", output="task.js")
        self.check_fails("its export names are minified")

    def test_assemblyscript_with_and_without_alloc(self):
        build = "-O", "--use", "abort=", "-o", "task.wasm"
        self.call("asc", TASKS / "heap.ts", TASKS / "alloc.ts", *build)
        expected = self.in_node()
        self.check_both_engines(expected)
        for flags in [], ["--runtime", "stub", "--exportStart", "_start"]:
            self.call("asc", TASKS / "heap.ts", *build, *flags)
            self.check_both_engines(expected)

    def test_rust_with_and_without_alloc(self):
        self.use_rustc_with_wasm_target()
        build = "rustc", RUST_TARGET, "--crate-type=cdylib", "-O", "-Cstrip=debuginfo", \
            TASKS / "collections.rs", "-o", "task.wasm"
        self.call(*build, "--cfg=with_alloc")
        expected = self.in_node()
        self.check_both_engines(expected)
        self.call(*build)
        self.check_both_engines(expected)


if __name__ == "__main__":
    standing.main()
