#!/usr/bin/python3
"""Makes a manylinux wheel from a finished build, without compiling anything.

Usage: make_wheel.py BUILD-FOLDER [OUTPUT-FOLDER]      (default: BUILD-FOLDER/packages)
The wheel has the package, the program and their libraries, except for the C and C++ libraries.
Its tools come from PyPI: wheel_tools.txt.
"""
from __future__ import annotations

import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
#: Expat's only need of glibc 2.36, which would shut out Ubuntu 22.04. It asks for a few bytes.
RANDOM_FOR_EXPAT = """#include <stdlib.h>
#include <unistd.h>
void arc4random_buf(void* bytes, size_t count) { if (getentropy(bytes, count) != 0) abort(); }
"""


def run(*command: str | Path) -> str:
    """Returns the output of a command, or exits with it if the command fails."""
    done = subprocess.run(command, cwd=SOURCE, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise SystemExit(f"{done.stdout}{done.stderr}failed: {' '.join(map(str, command))}")
    return done.stdout


def check_build(build: Path) -> None:
    cache = build / "CMakeCache.txt"
    if not cache.is_file():
        raise SystemExit(f"{build}: is no build folder of this project")
    if "STARLING_OPTIMISED:INTERNAL=1" not in cache.read_text(encoding="utf-8").splitlines():
        raise SystemExit(f"{build}: is a quick build, and wheels are always optimised; "
                         "run deploy/package.sh --python")
    for part in ("python/starling/_native.abi3.so", "bin/starling"):
        if not (build / part).is_file():
            raise SystemExit(f"{build}: has no {part}; run deploy/package.sh --python")


def stage(build: Path, folder: Path) -> None:
    """Writes the files that `pip wheel` would, with the metadata of pyproject.toml."""
    run("cmake", "--install", build, "--component", "wheel", "--strip", "--prefix", folder)
    run("python", "-c", "import sys, scikit_build_core.build as backend\n"
        "backend.prepare_metadata_for_build_wheel(sys.argv[1])", folder)


def link_own_expat(package: Path, folder: Path) -> None:
    """Makes auditwheel bundle Expat, which it expects on every system though slim images lack it.

    The copy is linked from Debian's static library, under a name that auditwheel does not know.
    """
    library, source = folder / "libstarling_expat.so", folder / "random.c"
    source.write_text(RANDOM_FOR_EXPAT, encoding="utf-8")
    run("cc", "-O2", "-fPIC", "-shared", "-s", "-fvisibility=hidden", source, "-o", library,
        f"-Wl,-soname,{library.name},--whole-archive,-l:libexpat.a,--no-whole-archive")
    for binary in "_native.abi3.so", "bin/starling":
        run("patchelf", "--replace-needed", "libexpat.so.1", library.name, package / binary)
    os.environ["LD_LIBRARY_PATH"] = str(folder)


def packages_compiled_in(build: Path) -> set[str]:
    """The Debian packages whose headers or static libraries are part of the binaries."""
    bill = json.loads(run(sys.executable, "cmake/bill_of_materials.py", "starling", "0", build))
    return {part["name"] for part in bill["components"]
            if {"name": "starling:use", "value": "compiled in"} in part["properties"]}


def packages_bundled(wheel: Path) -> set[str]:
    """The Debian packages whose shared libraries auditwheel copied into an unpacked wheel."""
    bill = json.loads(next(wheel.glob("*.dist-info/sboms/auditwheel.cdx.json")).read_bytes())
    names = [part["name"] for part in bill["components"] if part["purl"].startswith("pkg:deb/")]
    if len(names) < sum("starling_expat" not in one.name for one in wheel.glob("starling.libs/*")):
        raise SystemExit("a bundled library is from no Debian package: its licence is unknown")
    return set(names)


def add_licences(packages: set[str], folder: Path) -> None:
    """Copies the copyright file of each package, and the licence texts that these refer to."""
    for package in sorted(packages):
        notice = Path("/usr/share/doc", package, "copyright")
        if not notice.is_file():
            raise SystemExit(f"{notice}: is missing, and the wheel must include it; "
                             f"run apt-get install --reinstall {package}")
        (folder / package).mkdir(parents=True)
        shutil.copyfile(notice, folder / package / "copyright")
        text = notice.read_text(encoding="utf-8", errors="replace")
        for licence in map(Path, re.findall(r"/usr/share/common-licenses/[\w.-]*\w", text)):
            if licence.is_file():
                shutil.copyfile(licence, folder / licence.name)


def pack(folder: Path, output: Path) -> Path:
    output.mkdir()
    run("wheel", "pack", "--dest-dir", output, folder)
    return next(output.glob("*.whl"))


def make_wheel(build: Path, work: Path) -> Path:
    stage(build, work / "staged")
    link_own_expat(work / "staged" / "starling", work)
    run("auditwheel", "repair", "--zip-compression-level", "0", "--wheel-dir", work / "repaired",
        pack(work / "staged", work / "plain"))
    run("wheel", "unpack", "--dest", work / "unpacked", next(work.glob("repaired/*.whl")))
    unpacked = next(work.glob("unpacked/*"))
    add_licences(packages_compiled_in(build) | packages_bundled(unpacked),
                 next(unpacked.glob("*.dist-info")) / "licenses" / "third-party")
    run("abi3audit", "--strict", "--assume-minimum-abi3", "3.10",
        unpacked / "starling" / "_native.abi3.so")
    return pack(unpacked, work / "finished")


def record_checksum(wheel: Path) -> None:
    """Adds the wheel to the SHA256SUMS beside it, or replaces its line there."""
    sums = wheel.with_name("SHA256SUMS")
    lines = sums.read_text(encoding="utf-8").splitlines() if sums.exists() else []
    lines = [line for line in lines if not line.endswith(f"  {wheel.name}")]
    lines.append(f"{hashlib.sha256(wheel.read_bytes()).hexdigest()}  {wheel.name}")
    sums.write_text("\n".join(lines) + "\n", encoding="utf-8")


def main() -> None:
    if len(sys.argv) not in (2, 3) or sys.argv[1].startswith("-"):
        raise SystemExit(__doc__)
    build = Path(sys.argv[1]).resolve()
    output = Path(sys.argv[2]) if len(sys.argv) > 2 else build / "packages"
    check_build(build)
    tools = run(SOURCE / "deploy/environment.sh", "deploy/python/wheel_tools.txt").strip()
    os.environ["PATH"] = f"{tools}/bin{os.pathsep}{os.environ['PATH']}"
    os.environ.setdefault("SOURCE_DATE_EPOCH", "315532800")  # the same bytes from the same build
    output.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as work:
        wheel = Path(shutil.copy(make_wheel(build, Path(work)), output))
    record_checksum(wheel)
    print(wheel)


if __name__ == "__main__":
    main()
