#!/usr/bin/env python3
"""Makes a manylinux wheel from a finished build, without compiling anything.

Usage: make_wheel.py [--trial] BUILD-FOLDER [OUTPUT-FOLDER]      (default: BUILD-FOLDER/packages)
The wheel has the package, the program and their libraries, except for glibc and libgcc_s.
--trial accepts a quick build, for tests.
Its tools come from PyPI: wheel_tools.txt.
"""
from __future__ import annotations

import hashlib
import os
import platform
import re
import shutil
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "cmake"))
from third_party import (SOURCE, add_licences, add_runtime_licence, copy_runtime,  # noqa: E402
                         libraries_to_bundle, link_expat, owner_of, packages_compiled_in, run)

BINARIES = ("_native.abi3.so", "bin/starling")


def check_build(build: Path, is_trial: bool) -> None:
    cache = build / "CMakeCache.txt"
    if not cache.is_file():
        raise SystemExit(f"{build}: is not a build folder of this project")
    settings = cache.read_text(encoding="utf-8").splitlines()
    if "STARLING_OPTIMISED:INTERNAL=1" not in settings and not is_trial:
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


def defined_symbols(binary: Path) -> set[str]:
    listed = run("nm", "--dynamic", "--defined-only", "--without-symbol-versions", binary)
    return {name for _, kind, name in map(str.split, listed.splitlines()) if kind != "A"}


def elf_hash(name: bytes) -> int:
    value = 0
    for byte in name:
        value = (value << 4) + byte
        value = (value ^ ((value & 0xF0000000) >> 24)) & 0x0FFFFFFF
    return value


def rename_versions(binary: Path) -> None:
    """Writes the symbol versions of libstdc++ in lower case, where they are defined or needed.

    auditwheel takes a need of GLIBCXX_3.4.36 for a need of the system, whichever library meets it.
    """
    content, section = bytearray(binary.read_bytes()), 0
    for line in run("readelf", "--version-info", "--wide", binary).splitlines():
        if found := re.search(r"Addr: \S+ +Offset: (\S+)", line):
            section = int(found[1], 16)
        elif found := re.match(r" *(\w+): +(Rev: .*)?Name: ((?:GLIBCXX|CXXABI)_\S+)", line):
            name = found[3].encode()
            place = section + int(found[1], 16) + (8 if found[2] else 0)  # vd_hash or vna_hash
            content[place:place + 4] = elf_hash(name.lower()).to_bytes(4, sys.byteorder)
            content = content.replace(name + b"\0", name.lower() + b"\0")
    binary.write_bytes(content)


def link_own_cpp_library(build: Path, binaries: list[Path], folder: Path) -> None:
    """Gives those of `binaries` that use libstdc++ the compiler's, which nothing else can bind to.

    Python may have loaded an older one, for PyTorch. Another file name is not enough: the loader
    takes a symbol from a global library first, and unifies the static members of templates, such as
    the ids of locale facets, in the whole process. So each C++ symbol gets a suffix too. libgcc_s
    stays the system's, because glibc unwinds the stack of an ending thread with it.
    """
    library = folder / "libstarling_stdc++.so"
    copy_runtime(build, "libstdc++.so.6", library)
    run("patchelf", "--set-soname", library.name, library)
    users = [one for one in binaries if "libstdc++.so.6" in run("patchelf", "--print-needed", one)]
    names = defined_symbols(library)
    for user in users:
        names |= {name for name in defined_symbols(user) if name.startswith("_Z")}
        run("patchelf", "--replace-needed", "libstdc++.so.6", library.name, user)
    table = folder / "symbols.txt"
    table.write_text("".join(f"{name} {name}.starling\n" for name in sorted(names)), "ascii")
    for binary in library, *users:
        run("patchelf", "--rename-dynamic-symbols", table, binary)
        rename_versions(binary)


def pack(folder: Path, output: Path) -> Path:
    output.mkdir()
    run("wheel", "pack", "--dest-dir", output, folder)
    return next(output.glob("*.whl"))


def make_wheel(build: Path, work: Path) -> Path:
    stage(build, work / "staged")
    package = work / "staged" / "starling"
    binaries = [package / name for name in BINARIES]
    libraries = {soname: path for binary in binaries
                 for soname, path in libraries_to_bundle(binary).items()}
    bundled = set(map(owner_of, libraries.values()))
    link_own_expat(package, work)
    # auditwheel takes the libraries from here.
    copies = [shutil.copyfile(path, work / soname) for soname, path in libraries.items()]
    link_own_cpp_library(build, binaries + copies, work)
    os.environ["LD_LIBRARY_PATH"] = str(work)
    run("auditwheel", "repair", "--zip-compression-level", "0", "--wheel-dir", work / "repaired",
        pack(work / "staged", work / "plain"))
    run("wheel", "unpack", "--dest", work / "unpacked", next(work.glob("repaired/*.whl")))
    unpacked = next(work.glob("unpacked/*"))
    licences = next(unpacked.glob("*.dist-info")) / "licenses" / "third-party"
    add_licences(packages_compiled_in(build) | bundled, licences)
    add_runtime_licence(build, licences)
    run("abi3audit", "--strict", "--assume-minimum-abi3", "3.12",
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
    folders = [word for word in sys.argv[1:] if word != "--trial"]
    if len(folders) not in (1, 2) or folders[0].startswith("-"):
        raise SystemExit(__doc__)
    build = Path(folders[0]).resolve()
    output = Path(folders[1]) if len(folders) > 1 else build / "packages"
    check_build(build, is_trial="--trial" in sys.argv)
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
