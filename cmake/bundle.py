#!/usr/bin/env python3
"""Completes the files that cpack has staged, before it packs them.

Usage: bundle.py package BUILD DOCUMENTATION_DIRECTORY
       bundle.py archive|portable-archive BUILD PREFIX
package           adds the licences of the code that is compiled into the binaries, and to the
                  package of the program the compiler's run-time libraries, in lib/starling
archive           also copies the program's other shared libraries there
portable-archive  also fails if the result needs more than glibc 2.35
"""
from __future__ import annotations

import re
import shutil
import sys
from collections.abc import Iterable
from pathlib import Path

from third_party import (RUNTIME, SYSTEM_LIBRARY, add_licences, add_runtime_licence, copy_runtime,
                         libraries_to_bundle, link_expat, loaded_libraries, owner_of,
                         packages_compiled_in, run, runtime_version)

#: The newest symbol versions of these libraries that a portable archive may need.
BASELINE = {"GLIBC": "2.35"}


def exceeds_baseline(symbol_version: str) -> bool:
    family, _, version = symbol_version.partition("_")
    if family not in BASELINE:
        return False
    if not re.fullmatch(r"\d+(\.\d+)*", version):  # such as GLIBC_ABI_DT_RELR, of glibc 2.36
        return True
    return list(map(int, version.split("."))) > list(map(int, BASELINE[family].split(".")))


def check_baseline(binaries: Iterable[Path]) -> None:
    faults = [f"{binary.name} needs {needed}"
              for binary in binaries
              for needed in re.findall(r"Name: (\S+) +Flags", run("readelf", "-VW", binary))
              if exceeds_baseline(needed)]
    if faults:
        allowed = ", ".join(f"{family}_{version}" for family, version in BASELINE.items())
        raise SystemExit("\n".join([*faults, f"the archive may need at most {allowed}"]))


def copy_libraries(libraries: dict[str, Path], folder: Path, portable: bool) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    for soname, source in libraries.items():
        copy = folder / soname
        if portable and soname == "libexpat.so.1":
            link_expat(copy)
        else:
            shutil.copyfile(source, copy)
        # A library with a search path of its own would ignore the program's.
        if run("patchelf", "--print-rpath", copy).strip():
            run("patchelf", "--remove-rpath", copy)
        copy.chmod(0o644)


def add_runtime(build: Path, prefix: Path) -> None:
    """Gives the program in `prefix` the compiler's libraries, and makes it look for them."""
    (prefix / "lib/starling").mkdir(parents=True, exist_ok=True)
    for soname in RUNTIME:
        copy_runtime(build, soname, prefix / "lib/starling" / soname)
    add_runtime_licence(build, prefix / "share/doc/starling/third-party")
    # DT_RPATH, unlike DT_RUNPATH, also applies to what the libraries need. Unlike LD_LIBRARY_PATH,
    # it is not inherited by the programs that this one starts.
    run("patchelf", "--force-rpath", "--set-rpath", "$ORIGIN/../lib/starling",
        prefix / "bin/starling")


def check_complete(program: Path, folder: Path) -> None:
    for soname, path in loaded_libraries(program).items():
        if path.parent != folder and not SYSTEM_LIBRARY.match(soname):
            raise SystemExit(f"{program}: loads {soname} from {path}, outside the archive")


def write_contents(build: Path, owners: dict[str, str], path: Path) -> None:
    """Lists where each library is from, which also identifies its source code."""
    fields = "--showformat=${Package}\t${Version}\t${source:Package}"
    rows = [f"{soname}\t{run('dpkg-query', '--show', fields, package)}\n"
            for soname, package in owners.items()]
    rows += [f"{soname}\tgcc-runtime\t{runtime_version(build)}\tgcc\n" for soname in RUNTIME]
    path.write_text("".join(["library\tpackage\tversion\tsource package\n", *rows]),
                    encoding="utf-8")


def complete_archive(build: Path, prefix: Path, portable: bool) -> None:
    program, folder = prefix / "bin/starling", prefix / "lib/starling"
    # The program of the build finds the OpenBLAS that it was linked with, of several alternatives.
    libraries = libraries_to_bundle(build / "bin/starling")
    owners = {soname: owner_of(path) for soname, path in libraries.items()}
    copy_libraries(libraries, folder, portable)
    add_runtime(build, prefix)
    check_complete(program, folder)
    if portable:
        check_baseline([program, *(folder / soname for soname in (*libraries, *RUNTIME))])
    licences = prefix / "share/doc/starling/third-party"
    add_licences(packages_compiled_in(build) | set(owners.values()), licences)
    write_contents(build, owners, licences / "libraries.tsv")


def main() -> None:
    if len(sys.argv) != 4 or sys.argv[1] not in ("package", "archive", "portable-archive"):
        raise SystemExit(__doc__)
    build, target = Path(sys.argv[2]).resolve(), Path(sys.argv[3]).resolve()
    if sys.argv[1] == "package":
        add_licences(packages_compiled_in(build), target / "third-party")
        if (target.parents[2] / "bin/starling").exists():
            add_runtime(build, target.parents[2])
    else:
        complete_archive(build, target, portable=sys.argv[1] == "portable-archive")


if __name__ == "__main__":
    main()
