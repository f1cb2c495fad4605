#!/usr/bin/env python3
"""Makes a manylinux wheel from a finished build, without compiling anything.

Usage: make_wheel.py BUILD-FOLDER [OUTPUT-FOLDER]      (default: BUILD-FOLDER/packages)
The wheel has the package, the program and their libraries, except for the C and C++ libraries.
Its tools come from PyPI: wheel_tools.txt.
"""
from __future__ import annotations

import hashlib
import os
import platform
import shutil
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "cmake"))
from third_party import (COMPILER_LIBRARY, SOURCE, add_licences,  # noqa: E402
                         libraries_to_bundle, link_expat, owner_of, packages_compiled_in, run)

BINARIES = ("_native.abi3.so", "bin/starling")


def check_build(build: Path) -> None:
    cache = build / "CMakeCache.txt"
    if not cache.is_file():
        raise SystemExit(f"{build}: is not a build folder of this project")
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

    The copy has a name that auditwheel does not know. On Debian 12 it is relinked for glibc 2.35;
    on a later release the other libraries need a newer glibc anyway.
    """
    library = folder / "libstarling_expat.so"
    if platform.freedesktop_os_release().get("VERSION_CODENAME") == "bookworm":
        link_expat(library)
    else:
        shutil.copyfile(libraries_to_bundle(package / "bin/starling")["libexpat.so.1"], library)
        run("patchelf", "--set-soname", library.name, library)
    for binary in BINARIES:
        run("patchelf", "--replace-needed", "libexpat.so.1", library.name, package / binary)


def link_compiler_libraries(package: Path, folder: Path) -> None:
    """Makes auditwheel bundle Debian's copies, and not those of a newer compiler."""
    for soname, path in libraries_to_bundle(package / "_native.abi3.so").items():
        if COMPILER_LIBRARY.match(soname):
            (folder / soname).symlink_to(path)


def packages_bundled(package: Path) -> set[str]:
    """The Debian packages of the shared libraries that auditwheel may copy into the wheel."""
    return {owner_of(library) for binary in BINARIES
            for library in libraries_to_bundle(package / binary).values()}


def pack(folder: Path, output: Path) -> Path:
    output.mkdir()
    run("wheel", "pack", "--dest-dir", output, folder)
    return next(output.glob("*.whl"))


def make_wheel(build: Path, work: Path) -> Path:
    stage(build, work / "staged")
    bundled = packages_bundled(work / "staged" / "starling")
    link_compiler_libraries(work / "staged" / "starling", work)
    link_own_expat(work / "staged" / "starling", work)
    os.environ["LD_LIBRARY_PATH"] = str(work)
    run("auditwheel", "repair", "--zip-compression-level", "0", "--wheel-dir", work / "repaired",
        pack(work / "staged", work / "plain"))
    run("wheel", "unpack", "--dest", work / "unpacked", next(work.glob("repaired/*.whl")))
    unpacked = next(work.glob("unpacked/*"))
    add_licences(packages_compiled_in(build) | bundled,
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
