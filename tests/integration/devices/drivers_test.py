#!/usr/bin/env python3
"""The drivers declare what their libraries' headers do, and CUDA's host code runs.

Usage: drivers_test.py C++_COMPILER OPTIMIZERS_TESTS
"""
import os
import pathlib
import re
import subprocess
import sys
import sysconfig
import tempfile
import unittest

COMPILER, PROGRAM = sys.argv[1:]
HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[2]
RUNTIME = "optimizers/backends/devices/runtime"
[CUDA_HEADER] = pathlib.Path(sysconfig.get_path("purelib")).glob("nvidia/*/include/cuda.h")
COMPILE = [COMPILER, "-std=c++23", f"-I{ROOT}", "-isystem", str(CUDA_HEADER.parent)]

# Two types are passed alike if they have the same size, and both are pointers, floating or neither.
# The same holds for what they point to, unless ours is void.
ALIKE = """
template <class Ours, class Theirs> constexpr bool alike() {
  if constexpr (std::is_void_v<Ours>) return true;
  else if constexpr (std::is_pointer_v<Ours> && std::is_pointer_v<Theirs>)
    return alike<std::remove_pointer_t<Ours>, std::remove_pointer_t<Theirs>>();
  else return sizeof(Ours) == sizeof(Theirs) && !std::is_pointer_v<Ours> &&
              !std::is_pointer_v<Theirs> &&
              std::is_floating_point_v<Ours> == std::is_floating_point_v<Theirs>;
}
template <class A, class... As, class B, class... Bs>
constexpr bool alike(imported<A(As...)>*, B (*)(Bs...)) {
  return alike<A, B>() && (alike<As, Bs>() && ...);
}
"""
LAYOUT = "".join(
    f"static_assert(offsetof(cublaslt_choice, {ours}) == "
    f"offsetof(cublasLtMatmulHeuristicResult_t, {theirs}));\n"
    for ours, theirs in (("algorithm", "algo"), ("workspace_bytes", "workspaceSize"),
                         ("state", "state"), ("waves", "wavesCount"), ("reserved", "reserved")))


def compare(name, headers, more="", change=("", "")):
    """The compiler's errors where a file's declarations differ from the headers'."""
    text = (ROOT / RUNTIME / name).read_text("utf-8").replace("#pragma once", "").replace(*change)
    checks = []
    for constant in re.findall(r"^inline constexpr \S+ (\w+) =", text, re.M):
        theirs = constant.upper()
        if constant.startswith("clblast"):
            theirs = "CLBlast" + constant.title().replace("_", "").removeprefix("Clblast")
        checks.append(f"static_assert(devices::{constant} == {theirs});")
    for struct, body in re.findall(r"^struct (\w+_api) \{(.*?)^\};", text, re.M | re.S):
        for function in re.findall(r"STARLING_IMPORT\((\w+),", body):
            # A macro of that name means that the header has moved on to another version.
            checks += [f"#ifdef {function}\n#error {function} is outdated\n#endif",
                       f"static_assert(alike((decltype({struct}::{function})*)0, &::{function}));"]
    assert len(checks) > 40
    source = "\n".join([text, "#define CL_TARGET_OPENCL_VERSION 120",
                        *(f"#include <{header}>" for header in headers),
                        "namespace starling::optimizers::devices {", ALIKE, *checks, more, "}"])
    return subprocess.run([*COMPILE, "-fsyntax-only", "-w", "-xc++", "-"], input=source, text=True,
                          stderr=subprocess.PIPE, check=False).stderr


class Headers(unittest.TestCase):
    def test_opencl(self):
        self.assertEqual(compare("opencl_api_driver.hpp", ["CL/cl.h", "clblast_c.h"]), "")

    def test_cuda(self):
        self.assertEqual(compare("cuda_api_driver.hpp", ["cuda.h", "nvrtc.h", "cublasLt.h"],
                                 LAYOUT), "")

    def test_a_wrong_parameter_is_found(self):
        self.assertIn("static assertion failed", compare(
            "opencl_api_driver.hpp", ["CL/cl.h", "clblast_c.h"],
            change=("clGetPlatformIDs, int(u32, void**, u32*)",
                    "clGetPlatformIDs, int(u32, void**, u64*)")))


class SimulatedCuda(unittest.TestCase):
    def test_the_drivers_own_cases_pass(self):
        version = re.search(r"define CUDA_VERSION (\d+)", CUDA_HEADER.read_text("utf-8"))
        with tempfile.TemporaryDirectory() as folder:
            library = pathlib.Path(folder, "libcuda.so.1")
            subprocess.run([*COMPILE, "-shared", "-fPIC", HERE / "simulated_cuda.cc", "-o",
                            library], check=True)
            library.with_name(f"libcublasLt.so.{int(version[1]) // 1000}").symlink_to(library)
            variables = {**os.environ, "LD_LIBRARY_PATH": folder, "XDG_CACHE_HOME": folder,
                         "STARLING_TEST_DRIVER": "cuda"}
            for cache in "empty", "filled":
                done = subprocess.run(
                    [PROGRAM, "--test-suite=devices", "--source-file=*/devices/runtime/*",
                     "--test-case-exclude=*(small)"], env=variables, text=True, check=False,
                    stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
                self.assertEqual(done.returncode, 0, f"{cache} cache: {done.stdout}")
                self.assertRegex(done.stdout, r"test cases: +[1-9]")
                self.assertTrue(list(pathlib.Path(folder, "starling/kernels").iterdir()))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
