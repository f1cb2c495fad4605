#!/usr/bin/env python3
"""Writes OUT/starling_agent and OUT/starling_agent.zip: the firmware agent as an ESP-IDF component
and as an Arduino and PlatformIO library. Overwrites the package's own files, and keeps others."""
import argparse
import pathlib
import re
import subprocess
import sys
import tempfile
import zipfile

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[2]
NAME = "starling_agent"
PUBLIC_HEADERS = "deploy/firmware/library/package/src/"
SODIUM_API = "deploy/firmware/library/sodium_api.hpp"
BUILT_IN_CIPHER = "deploy/firmware/crypto/spare_driver.cpp"
ENTRY_POINT = "deploy/firmware/library/starling_agent_driver.cpp"
SETTINGS = "src/starling_agent_config.h"
# By the `build.mcu` of an Arduino core.
PROCESSORS = {"cortex-m0plus": [], "cortex-m3": [],
              "cortex-m4": ["-mfloat-abi=hard", "-mfpu=fpv4-sp-d16"]}
OLD_COMPILER = (
    '#else\n#error "Starling\'s agent needs C++20: use version 3 of the ESP32 core, compile with '
    '-std=gnu++20, or make the package with --precompile"\n')


def adapted(path: str, is_precompiled: bool) -> str:
    """Returns a source file as the package has it."""
    text = (ROOT / path).read_text(encoding="utf-8").replace(PUBLIC_HEADERS, "")
    if path != SODIUM_API:
        text = re.sub(r"(#include <sodium/.*>\n)+", f'#include "{SODIUM_API}"\n', text)
    if path == BUILT_IN_CIPHER:  # Arduino compiles every file of a library
        text = f'#include "{SODIUM_API}"\n#if !STARLING_AGENT_LIBSODIUM\n{text}#endif\n'
    if path.endswith(".cpp"):
        otherwise = OLD_COMPILER if path == ENTRY_POINT and not is_precompiled else ""
        text = f"#if __cplusplus > 201703L\n{text}{otherwise}#endif\n"
    return text


def core_sources(is_precompiled: bool) -> dict[str, str]:
    """Returns the library's sources, found by following includes, by their path in the package."""
    core = (HERE.parent / "CMakeLists.txt").read_text(encoding="utf-8")
    pending = [ENTRY_POINT, BUILT_IN_CIPHER, *re.findall(r"\$\{root\}/(?!tests)(\S+\.cpp)", core)]
    found: dict[str, str] = {}
    while pending:
        path = pending.pop()
        if path not in found:
            found[path] = adapted(path, is_precompiled)
            pending += re.findall(r'#include "(.+\.hpp)"', found[path])
    return {f"src/{path}": text for path, text in found.items()}


def package_files(parameters: int | None, is_precompiled: bool) -> dict[str, str]:
    files = core_sources(is_precompiled)
    sources = "\n    ".join(sorted(path for path in files if path.endswith(".cpp")))
    project = (ROOT / "CMakeLists.txt").read_text(encoding="utf-8")
    version = re.findall(r"^project\D+([\d.]+)", project, re.M)[0]
    for path in filter(pathlib.Path.is_file, (HERE / "package").rglob("*")):
        text = path.read_text(encoding="utf-8")
        name = path.relative_to(HERE / "package").as_posix()
        files[name] = text.replace("@VERSION@", version).replace("@SOURCES@", sources)
    files["LICENSE"] = (ROOT / "LICENSE").read_text(encoding="utf-8")
    if parameters is not None:
        files[SETTINGS] = re.sub(r"(#define STARLING_AGENT_PARAMETERS) \d+", rf"\1 {parameters}",
                                 files[SETTINGS])
    if is_precompiled:
        files["library.properties"] += "precompiled=true\n"
    return files


def precompile(package: pathlib.Path, sources: list[str]) -> list[str]:
    """Writes an archive for each processor, and returns their paths in the package."""
    archives = []
    for processor, flags in PROCESSORS.items():
        name = f"src/{processor}/lib{NAME}.a"
        (package / name).parent.mkdir(exist_ok=True)
        (package / name).unlink(missing_ok=True)
        with tempfile.TemporaryDirectory() as work:
            subprocess.run(["arm-none-eabi-g++", "-std=gnu++20", "-mthumb", f"-mcpu={processor}",
                            *flags, "-O2", "-ffunction-sections", "-fdata-sections", "-Wno-psabi",
                            "-fno-exceptions", "-fno-rtti", "-fno-threadsafe-statics",
                            "-I", package / "src", "-c", *(package / one for one in sources)],
                           cwd=work, check=True)
            subprocess.run(["arm-none-eabi-ar", "rcsD", package / name,
                            *sorted(pathlib.Path(work).iterdir())], check=True)
        archives.append(name)
    return archives


def write_package(out: pathlib.Path, parameters: int | None, is_precompiled: bool) -> None:
    package = out.absolute() / NAME
    files = package_files(parameters, is_precompiled)
    for name, text in files.items():
        (package / name).parent.mkdir(parents=True, exist_ok=True)
        (package / name).write_text(text, encoding="utf-8")
    names = sorted(files)
    if is_precompiled:
        names += precompile(package, [name for name in names if name.endswith(".cpp")])
    with zipfile.ZipFile(out / f"{NAME}.zip", "w", zipfile.ZIP_DEFLATED) as archive:
        for name in names:
            archive.write(package / name, f"{NAME}/{name}")
    print(out / NAME)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--out", type=pathlib.Path, default=ROOT / "build/firmware",
                        help="default: build/firmware")
    parser.add_argument("--parameters", type=int, metavar="N",
                        help="room for a model of so many (default: 2560)")
    parser.add_argument("--precompile", action="store_true",
                        help=f"add archives for {', '.join(PROCESSORS)}, so that an Arduino core "
                             "with C++11 can use the library; needs arm-none-eabi-g++")
    given = parser.parse_args()
    if given.parameters is not None and not 1 <= given.parameters <= 16384:
        parser.error("--parameters must be from 1 to 16384; embedded_min has at most 4096")
    if given.precompile and (given.parameters or 0) > 4096:
        parser.error("--parameters: with --precompile, the profile embedded_min has at most 4096")
    try:
        write_package(given.out, given.parameters, given.precompile)
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"cannot write the package: {error}")
