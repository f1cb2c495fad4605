#!/usr/bin/env python3
"""C++ programs find the installed library with CMake and pkg-config, and run.

Usage: consumer_test.py PLACE TEST_DATA [UNITTEST OPTION]…
"""
import json
import pathlib
import re
import shutil

from installed import Installed, PREFIX, ROOT, main, readme_blocks
from hosts import free_ports

PROGRAM = """\
#include <starling/starling.hpp>
#include <iostream>
using namespace starling;
static_assert(STARLING_VERSION_MAJOR > 0 || STARLING_VERSION_MINOR >= 4);
int main() {
  std::cout << "starling " STARLING_VERSION "\\n";
%s}
"""

HOST_PROGRAM = """\
#include <starling/starling.hpp>
using namespace starling;
int main(int, char** words) {
  const std::string name = words[1];
%s  return result.succeeded() ? 0 : 1;
}
"""


def guide_blocks(guide, language):
    page = (ROOT / "docs/guides" / guide).read_text(encoding="utf-8")
    return re.findall(rf"```{language}\n(.*?)```", page, re.S)


class Consumer(Installed):
    def configure(self, lines, **options):
        """Returns what CMake has printed, on one line."""
        (self.folder / "CMakeLists.txt").write_text(
            "cmake_minimum_required(VERSION 4.4)\nproject(user CXX)\n"
            f"set(CMAKE_CXX_SCAN_FOR_MODULES OFF)\n{lines}\n")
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

    def test_an_older_compiler_is_rejected_by_its_version(self):
        said = self.configure("set(CMAKE_CXX_COMPILER_ID GNU)\n"
                              "set(CMAKE_CXX_COMPILER_VERSION 12.2)\n"
                              "find_package(Starling REQUIRED)", succeeds=False)
        self.assertRegex(said, r"needs GCC 16.* is GNU 12\.2")

    def test_another_caf_of_the_application_is_rejected_by_its_version(self):
        own_caf = ("add_library(CAF::core INTERFACE IMPORTED)\n"
                   f"target_include_directories(CAF::core INTERFACE {self.folder})\n"
                   "find_package(Starling REQUIRED)")
        (self.folder / "caf").mkdir()
        (self.folder / "caf/config.hpp").write_text("#define CAF_VERSION 1807\n")
        self.assertRegex(self.configure(own_caf, succeeds=False), r"own CAF 0\.18\.7.* is 0\.17")
        (self.folder / "caf/config.hpp").write_text("#define CAF_VERSION 1706\n")
        self.configure(own_caf)


class Guides(Installed):
    HOSTS = "ant", "bee", "cat"

    def setUp(self):
        super().setUp()
        self.ports = dict(zip(("7600", "7601", "7602", "9464"), free_ports(4)))
        swarm, = self.tutorial("yaml")
        (self.folder / "swarm.yaml").write_text(swarm, encoding="utf-8")

    def tutorial(self, language):
        """Its blocks, with free ports."""
        return [re.sub(r"(?<=127\.0\.0\.1:)\d+", lambda port: str(self.ports[port[0]]), block)
                for block in guide_blocks("cpp-tutorial.md", language)]

    def check_one_signed_model(self):
        runs = [json.loads((self.folder / f"hosts/{name}/report/run.json").read_text("utf-8"))
                for name in self.HOSTS]
        self.assertEqual(len({run["model_hash"] for run in runs}), 1)
        for run in runs:
            self.assertEqual(set(run["result_record"]["signatures"]), set(self.HOSTS))

    def test_the_tutorial_shows_the_whole_example(self):
        for name, language in (("CMakeLists.txt", "cmake"), ("main.cpp", "cpp"),
                               ("swarm.yaml", "yaml")):
            text = (ROOT / "examples/trainer" / name).read_text("utf-8")
            self.assertEqual("\n".join(guide_blocks("cpp-tutorial.md", language)),
                             re.sub(r"\A//.*\n\n", "", text))

    def test_the_tutorial_trains_on_three_hosts_and_is_scraped(self):
        for name, language in ("CMakeLists.txt", "cmake"), ("main.cpp", "cpp"):
            (self.folder / name).write_text("\n".join(self.tutorial(language)), encoding="utf-8")
        build, provision, train, start, scrape, stop = self.tutorial("bash")
        self.call("bash", "-ec", build + provision, CMAKE_PREFIX_PATH=str(PREFIX))

        training = self.start("bash", "-ec", train)
        said = training.stdout.read()
        self.assertEqual(training.wait(), 0, said)
        self.assertIn("intact", said)
        self.assertEqual([round(float(word), 3) for word in said.split()[-3:]], [1, 2, -3])
        self.check_one_signed_model()

        # The shell waits at the pipe, as the reader does between the steps.
        self.call("mkfifo", "scraped")
        hosts = self.start("bash", "-ec", f"{start}read -r <scraped\n{stop}")
        for _ in self.HOSTS:  # their lines do not say which of them is ant
            self.wait_for(hosts, r"^round 1/")
        metrics = self.call("bash", "-ec", scrape)
        self.assertRegex(metrics, r"(?m)^starling_rounds_total\S* [1-9]")
        self.assertRegex(metrics, r"(?m)^starling_loss\S* \d")
        for name in "bee", "cat":
            self.assertRegex(metrics, rf'(?m)^starling_peer_connected\S*host="{name}"\S* 1$')
        (self.folder / "scraped").write_text("\n", encoding="utf-8")
        said = hosts.stdout.read()
        self.assertEqual(hosts.wait(), 0, said)

        # The hosts have checkpoints now, and each logs what becomes of its own.
        said = self.start("bash", "-ec", train).stdout.read()
        self.assertGreaterEqual(len(re.findall(r"(?m)^.*/checkpoint\b", said)), 3, said)

    def test_a_program_with_its_own_command_line_is_a_host(self):
        code, = (block for block in guide_blocks("own-program.md", "cpp") if "as_host" in block)
        (self.folder / "main.cpp").write_text(HOST_PROGRAM % code, encoding="utf-8")
        self.call("sh", "-c", "c++ -std=c++20 main.cpp $(pkg-config --cflags --libs starling)",
                  PKG_CONFIG_PATH=f"{PREFIX}/lib/pkgconfig")
        swarm = self.folder / "swarm.yaml"
        swarm.write_text(swarm.read_text("utf-8").replace("max: 150", "max: 3")
                         + "data: {samples: 600}\n", encoding="utf-8")
        self.call("starling", "provision", "swarm.yaml", "-o", "hosts")
        hosts = [self.start("env", f"--chdir=hosts/{name}", self.folder / "a.out", name)
                 for name in self.HOSTS]
        for host in hosts:
            said = host.stdout.read()
            self.assertEqual(host.wait(), 0, said)
        self.check_one_signed_model()


if __name__ == "__main__":
    main()
