#!/usr/bin/env python3
"""The packaged library builds on its own, and its examples train in QEMU on a stand-in SDK.

Usage: library_test.py STARLING [UNITTEST OPTION]…   after deploy/firmware/build.sh
"""
import json
import re

from board_case import GUIDE, ROOT, LibraryCase, main, sizes_of


class Library(LibraryCase):
    def enrol(self, signs=False):
        """Runs the guide's commands."""
        guide = GUIDE.read_text("utf-8")
        script = re.search("run: contributor -->\n```sh\n(.*?)```", guide, re.S)[1]
        agent = f"'unix:{self.folder}/line'"
        if signs:
            self.call("starling", "keygen", "-o", self.examples / "board.key")
            script = script.replace("--agent board", "--agent board --key board.key")
            agent += ", profile: embedded_alloc, public_key: board.key.pub"
        swarm = self.examples / "swarm.yaml"
        swarm.write_text(swarm.read_text().replace("/dev/ttyUSB0", agent))
        self.call("sh", "-ec", script)

    def train(self, image, parameters, board="rv32imc"):
        self.call(ROOT / "deploy/firmware/check_image.py", image)
        self.assertLess(sizes_of(image)["worst_stack"], 4096)
        self.assertEqual(sizes_of(image)["model_buffers"], 12 * parameters)
        self.boot(board, "-kernel", image)
        result = self.run_swarm(self.examples / "swarm.yaml", "--set=rounds.deadline=10min")
        self.assertEqual(result["agents"]["board"]["updates"], 5)
        self.assertGreater(result["accuracy"], 0.9)
        return result["agents"]["board"]

    def test_the_component_follows_its_settings_and_signs_its_updates(self):
        self.enrol(signs=True)
        self.build_sdk("contributor", "-DCONFIG_STARLING_AGENT_SIGNS=y",
                       "-DCONFIG_STARLING_AGENT_PARAMETERS=100")
        counters = self.train(self.folder / "sdk/contributor.elf", parameters=100)
        self.assertGreaterEqual(counters["signatures_verified"], 5)

    def test_arduino_builder_compiles_the_sketch_with_the_zipped_library(self):
        self.enrol()
        self.build_sdk("platform")
        image = self.build_sketch(self.examples / "Contributor/Contributor.ino",
                                  self.folder / "out")
        self.train(image, parameters=2560)

    def test_a_core_with_cpp11_uses_the_precompiled_library(self):
        self.write_package("--precompile", "--parameters", "300")
        self.enrol()
        self.build_sdk("platform", "-DBOARD=mps2-an386", "-DARDUINO_MCU=cortex-m4",
                       "-DARDUINO_STANDARD=gnu++11")
        library = self.folder / "libraries/starling_agent"
        self.assertIn("precompiled=true", (library / "library.properties").read_text().split())
        # Debian's builder is older than that property; later ones add these flags themselves.
        link = "-prefs", f"compiler.libraries.ldflags=-L{library}/src/cortex-m4 -lstarling_agent"
        sketch = self.examples / "Contributor/Contributor.ino"
        self.train(self.build_sketch(sketch, self.folder / "out", *link), 300, "mps2-an386")
        (self.examples / "Radio/identity.h").write_text("0")
        self.build_sketch(self.examples / "Radio/Radio.ino", self.folder / "radio", *link)

    def test_settings_that_cannot_work_stop_the_build(self):
        source = self.package / "src/deploy/firmware/library/starling_agent_driver.cpp"
        for flag, message in (("-std=gnu++17", "needs C++20"),
                              ("-DSTARLING_AGENT_PROFILE=embedded_alloc", "needs libsodium"),
                              ("-DSTARLING_AGENT_PARAMETERS=5000", "more parameters than")):
            self.call("arm-none-eabi-g++", "-std=gnu++20", flag, "-fsyntax-only", "-Wfatal-errors",
                      "-I", self.package / "src", source, status=1)
            self.assertIn(message, self.errors)

    def test_the_manifests_have_the_version_of_the_program(self):
        version = json.loads((self.package / "library.json").read_text())["version"]
        self.assertIn(f" {version}", self.call("starling", "--version"))
        for manifest in "library.properties", "idf_component.yml":
            self.assertIn(version, (self.package / manifest).read_text())


if __name__ == "__main__":
    main()
