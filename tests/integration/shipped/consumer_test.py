#!/usr/bin/python3
"""C++ programs find the installed library with CMake and pkg-config, and run.

Usage: consumer_test.py PLACE TEST_DATA [UNITTEST OPTION]…
"""
import pathlib
import shutil

from installed import Installed, PREFIX, main, readme_blocks

PROGRAM = """\
#include <starling/starling.hpp>
#include <iostream>
using namespace starling;
static_assert(STARLING_VERSION_MAJOR > 0 || STARLING_VERSION_MINOR >= 4);
int main() {
  std::cout << "starling " STARLING_VERSION "\\n";
%s}
"""


class Consumer(Installed):
    def configure(self, lines, **options):
        """Returns what CMake has printed, on one line."""
        (self.folder / "CMakeLists.txt").write_text(
            f"cmake_minimum_required(VERSION 3.25)\nproject(user CXX)\n{lines}\n")
        return " ".join(self.call("cmake", "--fresh", "-G", "Ninja", "-B", "build",
                                  f"-DCMAKE_PREFIX_PATH={PREFIX}", **options).split())

    def without_libzip(self):
        packages = self.folder / "packages"
        packages.mkdir()
        searched = self.call("pkg-config", "--variable=pc_path", "pkg-config")
        for folder in searched.strip().split(":"):
            for file in pathlib.Path(folder).glob("*.pc"):
                if file.exists() and file.name != "libzip.pc":
                    shutil.copy(file, packages)
        return {"PKG_CONFIG_LIBDIR": str(packages)}

    def check_run(self, program):
        said = self.call(program)
        self.assertTrue(said.startswith(self.call("starling", "--version")), said)
        self.assertGreater(float(said.split()[-1]), 0.7)

    def test_the_readme_s_example_runs_with_the_core_alone_and_by_pkg_config(self):
        (self.folder / "main.cpp").write_text(PROGRAM % "".join(readme_blocks("cpp")))
        said = self.configure("find_package(Starling 0.2 REQUIRED)\nadd_executable(user main.cpp)\n"
                              "target_link_libraries(user Starling::core)", **self.without_libzip())
        self.assertRegex(said, "Only Starling::core is available.*libzip")
        self.call("cmake", "--build", "build")
        self.check_run("build/user")
        self.call("sh", "-c", "c++ -std=c++20 main.cpp $(pkg-config --cflags --libs starling)",
                  PKG_CONFIG_PATH=f"{PREFIX}/lib/pkgconfig")
        self.check_run("./a.out")

    def test_the_programs_of_the_examples_run_their_swarm_files(self):
        self.configure("find_package(Starling REQUIRED COMPONENTS starling)\n"
                       "add_subdirectory(examples/module)\nadd_subdirectory(examples/own_program)")
        self.call("cmake", "--build", "build")
        for program in "examples/module/step_limit", "examples/own_program/own_program":
            swarm = pathlib.Path(program).with_name("swarm.yaml")
            self.assertIn("rounds_done", self.call(f"build/{program}", "run", swarm))
        # It has all commands, so it needs every library that starling.pc names.
        self.call("sh", "-c", "c++ $(find build -path '*step_limit*' -name '*.o') "
                  "$(pkg-config --libs starling)", PKG_CONFIG_PATH=f"{PREFIX}/lib/pkgconfig")

    def test_a_component_needs_its_own_libraries_and_no_others(self):
        system = self.without_libzip()
        self.assertNotIn("libzip", self.configure("find_package(Starling REQUIRED COMPONENTS core)",
                                                  **system))
        self.assertIn("libzip", self.configure(
            "find_package(Starling REQUIRED COMPONENTS starling)", succeeds=False, **system))
        self.assertIn("components are core and starling", self.configure(
            "find_package(Starling REQUIRED COMPONENTS jobs)", succeeds=False))

    def test_another_caf_of_the_application_is_rejected_by_its_version(self):
        own_caf = ("add_library(CAF::core INTERFACE IMPORTED)\n"
                   f"target_include_directories(CAF::core INTERFACE {self.folder})\n"
                   "find_package(Starling REQUIRED)")
        (self.folder / "caf").mkdir()
        (self.folder / "caf/config.hpp").write_text("#define CAF_VERSION 1807\n")
        self.assertRegex(self.configure(own_caf, succeeds=False), r"own CAF 0\.18\.7.* is 0\.17")
        (self.folder / "caf/config.hpp").write_text("#define CAF_VERSION 1706\n")
        self.configure(own_caf)


if __name__ == "__main__":
    main()
