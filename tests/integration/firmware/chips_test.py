#!/usr/bin/env python3
"""The STM32 and RISC-V images fit their chips, and train in QEMU where it can run them.

Usage: chips_test.py STARLING [UNITTEST OPTION]…   after deploy/firmware/build.sh
"""
import json
import re
import struct

from board_case import GUIDE, IMAGES, ROOT, BoardCase, main, qemu, sizes_of

SWARM = """\
swarm: {name: chips, nodes: 1, seed: 7}
topology: {kind: star}
rounds: {max: 5, deadline: 10min}
model: {kind: mlp, layers: [64, 32, 10]}
strategy: {kind: sgd, learning_rate: 0.3, batch: 16, local_steps: 100}
data: {kind: digits, side: 8, samples: 2000}
"""
# On the Cortex-M3, M4 and M7: the sizes of docs/benchmarks/firmware.md, and the instruction counts
# of release 0.2.0, except for the fixed-point step's goal.
LIMITS = {
    "codec flash": (2472, 2548, 2548),
    "link flash": (11180, 11268, 11284),
    "embedded_min flash": (26908, 24836, 24900),
    "embedded_min static_ram": (40868, 40868, 40868),
    "embedded_min worst_stack": (2120, 2048, 2048),
    "embedded_alloc flash": (90352, 87920, 87984),
    "embedded_alloc static_ram": (41192, 41192, 41192),
    "embedded_alloc worst_stack": (2856, 2864, 2864),
    "bench inference_f32": (212439, 7050, 7050),
    "bench inference_fixed": (15916, 15923, 15923),
    "bench step_f32": (376330, 17226, 17206),
    "bench step_fixed": (50851, 25000, 25000),
    "bench step_and_serialise_16384": (3902649, 466976, 466995),
}


class Chips(BoardCase):
    def write_swarm(self, *agents):
        radio = {"images": str(IMAGES), "key": "gateway.key", "agents": [
            {"name": f"leaf{i}", "drift": 0, **agent} for i, agent in enumerate(agents)]}
        (self.folder / "swarm.yaml").write_text(f"{SWARM}radio: {json.dumps(radio)}\n")

    def address_of(self, symbol, image):
        return int(re.search(rf"(\w+) \w {symbol}\n", self.call("nm", image))[1], 16)

    def test_boards_train_beside_a_server_exactly_as_native_agents_do(self):
        results = []
        for first, second in ("native", "native"), ("qemu:stm32f405", "qemu:rv32imc"):
            self.write_swarm({"port": first, "arithmetic": "fixed", "reboots_in": 2},
                             {"port": second, "arithmetic": "fixed", "reboots_in": 3})
            results.append(self.run_swarm("swarm.yaml", "--virtual-time", "--set=swarm.nodes=3"))
        native, emulated = results
        self.assertIn("STM32F405 at 16 MHz, boot 0 (the flash is not writable)", self.errors)
        self.assertEqual(emulated["loss"], native["loss"])
        self.assertGreater(emulated["accuracy"], 0.7)
        for agent in emulated["agents"].values():
            self.assertEqual(
                (agent["updates"], agent["sessions"], agent["refused damaged_frame"]), (5, 2, 0))

    def test_a_flashed_binary_trains_alone_and_stays_within_its_stack_bound(self):
        for key in "gateway.key", "leaf.key":
            self.call("starling", "keygen", "-o", key)
        self.write_swarm({"port": "unix:line", "profile": "embedded_alloc",
                          "public_key": "leaf.key.pub", "arithmetic": "fixed"})
        self.call(*"starling enroll swarm.yaml --agent leaf0 --key leaf.key -o page.bin".split())
        for board, flash in ("stm32f405", 0x08000000), ("rv32imc", 0x80000000):
            image = IMAGES / board / "embedded_alloc.bin"
            page, top = (self.address_of(symbol, image.with_suffix(".elf"))
                         for symbol in ("identity_start", "stack_top"))
            process = self.boot(board, "-device", f"loader,file={image},addr={flash}",
                                "-device", f"loader,file=page.bin,addr={page}")
            result = self.run_swarm("swarm.yaml")
            self.assertEqual(result["agents"]["leaf0"]["updates"], 5)
            self.assertGreater(result["accuracy"], 0.5)  # chance is 0.1
            size = sizes_of(image)["stack"]
            process.communicate(f"memsave {top - size} {size} stack\nquit\n", timeout=600)
            used = len((self.folder / "stack").read_bytes().lstrip(b"\0"))  # RAM starts as zeros
            self.assertIn(used, range(1000, sizes_of(image)["worst_stack"] + 1), board)

    def test_stm32_images_fit_and_match_the_flashing_commands(self):
        for board, interrupt in ("stm32f405", 37), ("stm32h743", 39):
            for profile, flash_kib in ("embedded_min", 26), ("embedded_alloc", 88):
                image = IMAGES / board / f"{profile}.elf"
                sizes = sizes_of(image)
                self.assertLess(sizes["flash"], flash_kib << 10)
                self.assertLess(sizes["static_ram"] + sizes["stack"], 50 << 10)
                vectors = struct.unpack_from("<64I", image.with_suffix(".bin").read_bytes())
                self.assertEqual(vectors[0], 0x20000000 + sizes["stack"])
                self.assertEqual(vectors[1], self.address_of("on_reset", image) | 1)
                self.assertEqual(vectors[16 + interrupt],
                                 self.address_of(r"\w+on_interruptEv", image) | 1)
                self.assertIn(
                    f"{board}/embedded_alloc.bin {self.address_of('vector_table', image):#010x}\n"
                    f"st-flash --reset write door.bin "
                    f"{self.address_of('identity_start', image):#010x}", GUIDE.read_text("utf-8"))

    def test_a_model_beyond_the_ram_of_the_stm32h743_does_not_link(self):
        self.call(ROOT / "deploy/firmware/build.sh", "stm32h743", "--out", ".",
                  "--profile", "embedded_alloc", "--parameters", "10000", status=1)
        self.assertIn("region `ram' overflowed", self.errors)

    def test_emulating_the_stm32h743_is_rejected(self):
        self.write_swarm({"port": "qemu:stm32h743"})
        self.call("starling", "run", "swarm.yaml", status=2)
        self.assertIn("QEMU cannot emulate an stm32h743", self.errors)

    def test_the_riscv_image_uses_no_other_extension(self):
        self.assertRegex(self.call("readelf", "-A", IMAGES / "rv32imc/embedded_alloc.elf"),
                         r'"rv32i\dp\d_m\dp\d_c\dp\d(_(zicsr|zifencei|zmmul|zca)\dp\d)*"')

    def test_a_riscv_image_that_could_overflow_its_stack_is_not_built(self):
        boards = ROOT / "deploy/firmware/boards"
        for body, message in (("void (*volatile call)(void) = deep; call();", "bytes of stack"),
                              ("volatile char big[9000]; big[0] = 1;", "4 KiB or more"),
                              ("on_reset();", "calls itself")):
            (self.folder / "a.c").write_text(
                "void idle(void) {} void deep(void) { volatile char big[1500]; big[0] = 1; }\n"
                f'void on_reset(void) {{ {body} }}\n__attribute__((section(".vectors"))) '
                "void (*const vectors[])(void) = {on_reset, idle};")
            self.call("riscv64-unknown-elf-gcc", "-march=rv32imc", "-mabi=ilp32", "-nostdlib",
                      "a.c", "-oa.elf", "-Wl,--defsym=stack_bytes=1024", "-L", boards / "runtime",
                      "-T", boards / "rv32imc/rv32imc.ld")
            self.call(ROOT / "deploy/firmware/check_image.py", "a.elf", status=1)
            self.assertIn(message, self.errors)

    def test_each_processors_kernels_give_the_bits_of_plain_arithmetic(self):
        for board in "mps2-an385", "mps2-an386", "mps2-an500", "rv32imc":
            self.assertIn("mismatches: 0.", self.call(*qemu(
                board, "-kernel", IMAGES / board / "kernel_check.elf", "-serial", "stdio",
                "-no-reboot")))
        for image in "mps2-an386/kernel_check.elf", "stm32f405/embedded_min.elf":
            self.assertIn("smmlar", self.call("arm-none-eabi-objdump", "-d", IMAGES / image))

    def test_sizes_and_instruction_counts_do_not_grow(self):
        lines = self.call("starling", "bench", "firmware", "--json", "--images", IMAGES)
        found = {" ".join(row["case"].values()): row["value"]
                 for row in map(json.loads, lines.splitlines())}
        self.assertIn("stm32h743 embedded_min flash", found)
        self.assertLess(found["rv32imc bench step_fixed"], found["rv32imc bench step_f32"])
        if not self.call("arm-none-eabi-gcc", "-dumpversion").startswith("12."):
            self.skipTest("the limits are for GCC 12")
        for figure, limits in LIMITS.items():
            for board, limit in zip(("mps2-an385", "mps2-an386", "mps2-an500"), limits):
                rounding = 1 if figure.startswith("bench") else 0  # one tick of the timer
                self.assertLessEqual(found[f"{board} {figure}"], limit + rounding, (board, figure))


if __name__ == "__main__":
    main()
