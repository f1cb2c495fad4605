#!/usr/bin/python3
"""Writes OUT/starling_agent and OUT/starling_agent.zip: the firmware agent as an ESP-IDF component
and as an Arduino and PlatformIO library. Overwrites the package's own files, and keeps others."""
import argparse
import pathlib
import re
import sys
import zipfile

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[2]
NAME = "starling_agent"
PUBLIC_HEADERS = "deploy/firmware/library/package/src/"
SODIUM_API = "deploy/firmware/library/sodium_api.hpp"
BUILT_IN_CIPHER = "deploy/firmware/crypto/spare_driver.cpp"
ENTRY_POINT = "deploy/firmware/library/starling_agent_driver.cpp"


def adapted(path: str) -> str:
    """Returns a source file as the package has it."""
    text = (ROOT / path).read_text(encoding="utf-8").replace(PUBLIC_HEADERS, "")
    if path != SODIUM_API:
        text = re.sub(r"(#include <sodium/.*>\n)+", f'#include "{SODIUM_API}"\n', text)
    if path == BUILT_IN_CIPHER:  # Arduino compiles every file of a library
        text = f'#include "{SODIUM_API}"\n#if !STARLING_AGENT_LIBSODIUM\n{text}#endif\n'
    return text


def core_sources() -> dict[str, str]:
    """Returns the library's sources, found by following includes, by their path in the package."""
    core = (HERE.parent / "CMakeLists.txt").read_text(encoding="utf-8")
    pending = [ENTRY_POINT, BUILT_IN_CIPHER, *re.findall(r"\$\{root\}/(?!tests)(\S+\.cpp)", core)]
    found: dict[str, str] = {}
    while pending:
        path = pending.pop()
        if path not in found:
            found[path] = adapted(path)
            pending += re.findall(r'#include "(.+\.hpp)"', found[path])
    return {f"src/{path}": text for path, text in found.items()}


def package_files() -> dict[str, str]:
    files = core_sources()
    sources = "\n    ".join(sorted(path for path in files if path.endswith(".cpp")))
    project = (ROOT / "CMakeLists.txt").read_text(encoding="utf-8")
    version = re.findall(r"^project\D+([\d.]+)", project, re.M)[0]
    for path in filter(pathlib.Path.is_file, (HERE / "package").rglob("*")):
        text = path.read_text(encoding="utf-8")
        name = path.relative_to(HERE / "package").as_posix()
        files[name] = text.replace("@VERSION@", version).replace("@SOURCES@", sources)
    files["LICENSE"] = (ROOT / "LICENSE").read_text(encoding="utf-8")
    return files


def write_package(out: pathlib.Path) -> None:
    out.mkdir(parents=True, exist_ok=True)
    with zipfile.ZipFile(out / f"{NAME}.zip", "w", zipfile.ZIP_DEFLATED) as archive:
        for name, text in sorted(package_files().items()):
            path = out / NAME / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text, encoding="utf-8")
            archive.write(path, f"{NAME}/{name}")
    print(out / NAME)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--out", type=pathlib.Path, default=ROOT / "build/firmware",
                        help="default: build/firmware")
    try:
        write_package(parser.parse_args().out)
    except OSError as error:
        sys.exit(f"cannot write the package: {error}")
