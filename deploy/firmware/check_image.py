#!/usr/bin/env python3
"""Refuses an image that has an allocator, or whose calls could overrun its stack.

Usage: check_image.py IMAGE.elf
Writes the worst stack into the image, and beside it IMAGE.bin and the sizes in IMAGE.txt.
"""
import dataclasses
import pathlib
import re
import struct
import subprocess
import sys

ALLOCATOR = re.compile(r"_*(malloc|calloc|realloc|free|sbrk)(_r)?$|_Z(n[wa]|d[la])|__cxa_")
INTERRUPT_BYTES = 108  # what the processor pushes, with floating point and alignment
ELF_MACHINE_RISCV = 243


@dataclasses.dataclass
class Function:
    name: str
    frame: int = 0  # all that it pushes and reserves, on whichever path
    targets: set[int] = dataclasses.field(default_factory=set)
    calls_pointers: bool = False
    addresses: set[int] = dataclasses.field(default_factory=set)  # computed by RISC-V instructions


def is_riscv(image: pathlib.Path) -> bool:
    return int.from_bytes(image.read_bytes()[18:20], "little") == ELF_MACHINE_RISCV


def tool(name: str, image: pathlib.Path, *words: object) -> str:
    target = "riscv64-unknown-elf" if is_riscv(image) else "arm-none-eabi"
    return subprocess.check_output([f"{target}-{name}", str(image), *map(str, words)], text=True)


def pushed(operation: str, operands: str) -> int:
    """Bytes by which an instruction lowers the stack pointer."""
    if re.match("v?push", operation) or (operation == "stmdb" and operands.startswith("sp!")):
        if floats := re.match(r"\{([sd])(\d+)(?:-.(\d+))?", operands):
            count = int(floats[3] or floats[2]) - int(floats[2]) + 1
            return count * (8 if floats[1] == "d" else 4)
        return 4 * len(operands.partition("{")[2].split(","))
    if operation.startswith("sub") and operands.startswith("sp,"):
        if not (size := re.search(r"#(\d+)", operands)):
            raise ValueError(f"a frame of no fixed size: {operation} {operands}")
        return int(size[1])
    stored = re.search(r"\[sp, #-(\d+)\]!", operands)
    return int(stored[1]) if stored else 0


def read_arm(one: Function, operation: str, operands: str) -> None:
    one.frame += pushed(operation, operands)
    if operation.startswith("b") and (to := re.match(r"([0-9a-f]+) <(.*)>", operands)):
        if operation == "bl" and to[2] == one.name:
            raise ValueError(f"{one.name} calls itself")
        one.targets.add(int(to[1], 16))
    one.calls_pointers |= bool(re.match("bl?x", operation)) and operands != "lr"


def read_riscv(one: Function, operation: str, operands: str) -> None:
    if operands.startswith("sp,"):
        if not (change := re.match(r"sp,sp,(-?\d+)", operands)) or not operation.startswith("add"):
            raise ValueError(f"{one.name} has a frame of no fixed size, or of about 4 KiB or more")
        one.frame += max(0, -int(change[1]))
    elif not (to := re.search(r"([0-9a-f]+) <(.*)>", operands)):
        one.calls_pointers |= operation in ("jr", "jalr")
    elif operation.startswith("jal") and to[2] == one.name:
        raise ValueError(f"{one.name} calls itself")
    elif operation.startswith(("j", "b")):
        one.targets.add(int(to[1], 16))
    else:
        one.addresses.add(int(to[1], 16))


def functions_of(image: pathlib.Path) -> dict[int, Function]:
    found: dict[int, Function] = {}
    read = read_riscv if is_riscv(image) else read_arm
    for line in tool("objdump", image, "-d", "--no-show-raw-insn", "-j.text").splitlines():
        if head := re.match(r"([0-9a-f]+) <(.*)>:", line):
            one = found[int(head[1], 16)] = Function(head[2])
        elif line.count("\t") >= 2:
            operation, operands = line.split("\t")[1:3]
            read(one, operation, operands)
    for start, one in found.items():
        one.targets = {max((at for at in found if at <= to), default=start)
                       for to in one.targets} - {start}
    return found


def worst_stack(image: pathlib.Path, flash: bytes, vector_bytes: int) -> int:
    """The deepest chain from reset, and the deepest interrupt upon it. A call by pointer may reach
    each function whose address is in the image, but not by way of itself."""
    functions = functions_of(image)
    thumb_bit, interrupt_bytes = (0, 0) if is_riscv(image) else (1, INTERRUPT_BYTES)
    words = [word - thumb_bit for word in struct.unpack_from(f"<{len(flash) // 4}I", flash)]
    reset, *handlers = words[1:vector_bytes // 4]
    computed = [address for one in functions.values() for address in one.addresses]
    pointed_at = functions.keys() & (words[vector_bytes // 4:] + computed)

    def depth(at: int, callers: frozenset[int], by_name: frozenset[int]) -> int:
        one, callers, by_name = functions[at], callers | {at}, by_name | {at}
        # The compiler's own arithmetic jumps to and fro between its entries.
        if one.targets & by_name and not one.name.startswith("__"):
            raise ValueError(f"{one.name} is recursive")
        below = [depth(to, callers, by_name) for to in one.targets - callers]
        if one.calls_pointers:
            below += [depth(to, callers, frozenset()) for to in pointed_at - callers]
        return one.frame + max(below, default=0)

    first, *others = (depth(at, frozenset(), frozenset()) for at in (reset, *handlers))
    return first + interrupt_bytes + max(others)


def check(image: pathlib.Path) -> None:
    symbols = [line.split() for line in tool("nm", image, "-S").splitlines()]
    if found := [words[-1] for words in symbols if ALLOCATOR.match(words[-1])]:
        raise ValueError(f"it has an allocator: {' '.join(found)}")
    sections = {name: int(size) for name, size in
                re.findall(r"^\.(\w+) +(\d+)", tool("size", image, "-A"), re.M)}
    binary = image.with_suffix(".bin")
    tool("objcopy", image, "-Obinary", binary)
    sizes = {"flash": binary.stat().st_size, "allocator_symbols": len(found),
             "static_ram": sections.get("data", 0) + sections.get("bss", 0)}
    if sections["vectors"] > 4:  # it boots
        table = (sections.get("start", 0) + 3) // 4 * 4
        worst = worst_stack(image, binary.read_bytes()[table:], sections["vectors"])
        if worst > sections["stack"]:
            raise ValueError(f"it may need {worst} bytes of stack, and has {sections['stack']}")
        binary.write_bytes(struct.pack("<I", worst))
        tool("objcopy", image, f"--update-section=.stack_worst={binary}")
        tool("objcopy", image, "-Obinary", binary)
        sizes |= {"stack": sections["stack"], "worst_stack": worst, "model_buffers":
                  sum(int(words[1], 16) for words in symbols if "model_buffers" in words[-1])}
    image.with_suffix(".txt").write_text("".join(f"{what} {n}\n" for what, n in sizes.items()))


if __name__ == "__main__":
    try:
        check(pathlib.Path(sys.argv[1]))
    except ValueError as wrong:
        for made in ".elf", ".bin":
            pathlib.Path(sys.argv[1]).with_suffix(made).unlink(missing_ok=True)
        sys.exit(f"{sys.argv[1]}: {wrong}")
