#!/usr/bin/python3
"""The packaged library builds on its own, and its examples train in QEMU on a stand-in SDK.

Usage: library_test.py STARLING [UNITTEST OPTION]…   after deploy/firmware/build.sh
"""
import json
import re
import zipfile

from board_case import GUIDE, ROOT, BoardCase, main, sizes_of


class Library(BoardCase):
    def setUp(self):
        super().setUp()
        self.call(ROOT / "deploy/firmware/library/package.py", "--out", "build/firmware")
        self.package = self.folder / "build/firmware/starling_agent"
        self.examples = self.package / "examples"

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

    def build_sdk(self, target, *settings):
        self.call("cmake", "-GNinja", "-S", ROOT / "tests/integration/firmware/sdk", "-Bsdk",
                  f"-DPACKAGE={self.package}", *settings)
        self.call("cmake", "--build", "sdk", "--target", target)

    def train(self, image, parameters):
        self.call(ROOT / "deploy/firmware/check_image.py", image)
        self.assertLess(sizes_of(image)["worst_stack"], 4096)
        self.assertEqual(sizes_of(image)["model_buffers"], 12 * parameters)
        self.boot("rv32imc", "-kernel", image)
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
        with zipfile.ZipFile(self.package.with_suffix(".zip")) as archive:
            archive.extractall(self.folder / "libraries")
        (self.folder / "out").mkdir()
        self.call("arduino-builder", "-hardware", "/usr/share/arduino-builder",
                  "-hardware", "sdk/hardware", "-tools", "sdk/hardware", "-libraries", "libraries",
                  "-fqbn", "qemu:riscv:virt", "-build-path", self.folder / "out",
                  self.examples / "Contributor/Contributor.ino")
        self.train(self.folder / "out/contributor.elf", parameters=2560)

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
