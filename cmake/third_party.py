"""What a build contains from Debian's packages, and the licences that must be distributed with it.

Shared by the bill of materials, the packages, the archive and the wheel.
"""
from __future__ import annotations

import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterable
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[1]
#: The directories of a build whose objects are distributed. Tests and examples are not.
DISTRIBUTED = ("messages", "transports", "aggregation", "optimizers", "actors", "deploy",
               "CMakeFiles")
#: These stay the system's. glibc must match its loader and name services, and the GPU drivers that
#: the program loads need the system's C++ library.
SYSTEM_LIBRARY = re.compile(
    r"(ld-linux[\w-]*|lib(c|m|mvec|dl|rt|pthread|resolv|stdc\+\+|gcc_s))\.so")
#: GCC's run-time libraries.
COMPILER_LIBRARY = re.compile(r"lib(atomic|gcc_s|gfortran|gomp|quadmath|stdc\+\+)\.so")
#: Expat's only need of glibc 2.36, which would shut out Ubuntu 22.04. It asks for a few bytes.
RANDOM_FOR_EXPAT = """#include <stdlib.h>
#include <unistd.h>
void arc4random_buf(void* bytes, size_t count) { if (getentropy(bytes, count) != 0) abort(); }
"""


def run(*command: str | Path) -> str:
    """Returns the output of a command, or exits with it if the command fails."""
    if not shutil.which(command[0]):
        raise SystemExit(f"{command[0]}: is not installed; deploy/package.sh installs it")
    done = subprocess.run(command, cwd=SOURCE, env=os.environ | {"LC_ALL": "C.UTF-8"},
                          capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise SystemExit(f"{done.stdout}{done.stderr}failed: {' '.join(map(str, command))}")
    return done.stdout


def loaded_libraries(program: Path) -> dict[str, Path]:
    """The libraries that a program loads at its start, directly or not, by soname."""
    listed = run("env", "-u", "LD_LIBRARY_PATH", "-u", "LD_PRELOAD", "ldd", program)
    if missing := re.findall(r"(\S+) => not found", listed):
        raise SystemExit(f"{program}: needs {', '.join(missing)}, which cannot be found")
    found = re.findall(r"^\s*([^/\s]+) => (/.*) \(0x\w+\)$", listed, re.M)
    return {soname: Path(path).resolve() for soname, path in found}


def shared_libraries(program: Path) -> dict[str, Path]:
    """The same, with Debian's copy where a newer compiler has put its run-time library first."""
    libraries = loaded_libraries(program)
    for soname in filter(COMPILER_LIBRARY.match, list(libraries)):
        debians = Path(run("/usr/bin/cc", f"-print-file-name={soname}").strip())
        if debians.is_absolute():
            libraries[soname] = debians.resolve()
    return libraries


def packages_of(files: Iterable[Path]) -> set[str]:
    """The Debian packages that own these files. A file that no package owns is ignored."""
    names = set(map(str, files))
    # dpkg records paths as packages ship them: /lib there may be /usr/lib here.
    names |= {name.removeprefix("/usr") for name in names}
    answer = subprocess.run(["dpkg-query", "--search", *sorted(names)], capture_output=True,
                            text=True, env=os.environ | {"LC_ALL": "C.UTF-8"}, check=False).stdout
    return {owner for line in answer.splitlines() if not line.startswith("diversion ")
            for owner in line.split(": ")[0].split(", ")}


def libraries_to_bundle(program: Path) -> dict[str, Path]:
    return {soname: path for soname, path in sorted(shared_libraries(program).items())
            if not SYSTEM_LIBRARY.match(soname)}


def owner_of(library: Path) -> str:
    owners = packages_of([library])
    if not owners:
        raise SystemExit(f"{library}: is from no Debian package, so its licence is unknown")
    return min(owners)


def packages_compiled_in(build: Path) -> set[str]:
    """The packages whose headers or sources are part of the binaries, by Ninja's records."""
    files, distributed = set(), False
    for line in run("ninja", "-C", build, "-t", "deps").splitlines():
        if not line.startswith(" "):
            distributed = line.split("/")[0] in DISTRIBUTED
        elif distributed and line.startswith("    /usr/"):
            files.add(line.strip())
    return packages_of(map(Path, files))


def add_licences(packages: Iterable[str], folder: Path) -> None:
    """Copies the copyright file of each package, and the licence texts that these refer to."""
    for package in sorted({name.split(":")[0] for name in packages}):
        notice = Path("/usr/share/doc", package, "copyright")
        if not notice.is_file():
            raise SystemExit(f"{notice}: is missing, and must be distributed with the binaries; "
                             f"run apt-get install --reinstall {package}")
        (folder / package).mkdir(parents=True)
        shutil.copyfile(notice, folder / package / "copyright")
        text = notice.read_text(encoding="utf-8", errors="replace")
        for licence in map(Path, re.findall(r"/usr/share/common-licenses/[\w.-]*\w", text)):
            if licence.is_file():
                shutil.copyfile(licence, folder / licence.name)


def link_expat(library: Path) -> None:
    """Links Debian's static Expat into a shared library that runs with glibc 2.35."""
    with tempfile.TemporaryDirectory() as work:
        source = Path(work, "random.c")
        source.write_text(RANDOM_FOR_EXPAT, encoding="utf-8")
        run("cc", "-O2", "-fPIC", "-shared", "-s", "-fvisibility=hidden", source, "-o", library,
            f"-Wl,-soname,{library.name},--whole-archive,-l:libexpat.a,--no-whole-archive")
