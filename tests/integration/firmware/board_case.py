"""What the tests of chips and of the library share."""
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest
import zipfile

ROOT = pathlib.Path(__file__).resolve().parents[3]
IMAGES = ROOT / "build/firmware"
GUIDE = ROOT / "docs/guides/boards.md"
MACHINES = {
    "stm32f405": "qemu-system-arm -M netduinoplus2",
    "rv32imc": "qemu-system-riscv32 -M virt -cpu lowrisc-ibex -bios none",
    **{f"mps2-an{number}": f"qemu-system-arm -M mps2-an{number}" for number in (385, 386, 500)},
}


def qemu(board, *options):
    return [*MACHINES[board].split(), "-nodefaults", "-display", "none", "-semihosting", *options]


def sizes_of(image):
    return {name: int(value) for name, value in
            map(str.split, image.with_suffix(".txt").read_text().splitlines())}


class BoardCase(unittest.TestCase):
    starling = None

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = {name: value for name, value in os.environ.items()
                            if not name.startswith("STARLING_")}
        self.environment["PATH"] = f"{self.starling.parent}:{os.environ['PATH']}"

    def call(self, *words, status=0):
        done = subprocess.run(words, cwd=self.folder, env=self.environment, timeout=600,
                              stdin=subprocess.DEVNULL, capture_output=True, errors="replace")
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        self.errors = done.stderr
        return done.stdout

    def run_swarm(self, *options):
        return json.loads(self.call("starling", "run", "--json", "-", *options))

    def boot(self, board, *options):
        """Starts QEMU, with the serial port on the socket `line` and the monitor on stdin."""
        process = self.enterContext(subprocess.Popen(
            qemu(board, "-serial", "unix:line,server=on", "-monitor", "stdio", *options),
            cwd=self.folder, text=True, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE))
        self.addCleanup(process.kill)
        self.assertIn("waiting for connection", process.stderr.readline())
        return process


class LibraryCase(BoardCase):
    def setUp(self):
        super().setUp()
        self.package = self.folder / "build/firmware/starling_agent"
        self.examples = self.package / "examples"
        self.write_package()

    def write_package(self, *options):
        self.call(ROOT / "deploy/firmware/library/package.py", "--out", "build/firmware", *options)
        with zipfile.ZipFile(self.package.with_suffix(".zip")) as archive:
            archive.extractall(self.folder / "libraries")

    def build_sdk(self, target, *settings):
        self.call("cmake", "-GNinja", "-S", ROOT / "tests/integration/firmware/sdk", "-Bsdk",
                  f"-DPACKAGE={self.package}", *settings)
        self.call("cmake", "--build", "sdk", "--target", target)

    def build_sketch(self, sketch, out, *options):
        """With the zipped library, after `build_sdk`. Returns the image."""
        out.mkdir()
        self.call("arduino-builder", "-hardware", "/usr/share/arduino-builder",
                  "-hardware", "sdk/hardware", "-tools", "sdk/hardware", "-libraries", "libraries",
                  "-fqbn", "qemu:riscv:virt", "-build-path", out, *options, sketch)
        return out / "contributor.elf"


def main():
    BoardCase.starling = pathlib.Path(sys.argv.pop(1)).absolute()
    unittest.main()
