"""What a build contains from Debian and from GCC, and the licences that are distributed with it.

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
#: These stay the system's: glibc must match its loader and name services.
SYSTEM_LIBRARY = re.compile(r"(ld-linux[\w-]*|lib(c|m|mvec|dl|rt|pthread|resolv))\.so")
#: The run-time libraries that come from the compiler, because Debian's are too old: by soname, the
#: name under which the compiler finds each.
RUNTIME = {"libstdc++.so.6": "libstdc++.so", "libgcc_s.so.1": "libgcc_s.so.1"}
#: GCC's other run-time libraries. Only Debian's libraries use them.
COMPILER_LIBRARY = re.compile(r"lib(atomic|gfortran|gomp|quadmath)\.so")
RUNTIME_NOTICE = """libstdc++ and libgcc_s are the run-time libraries of GCC {version}.
Copyright (C) Free Software Foundation, Inc. The source code is at https://gcc.gnu.org/.

They are distributed under the GNU General Public License, version 3 or later, which is in
../GPL-3, with this exception:

"""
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
    """Those from Debian, with Debian's copy where a newer compiler has put its own first."""
    libraries = loaded_libraries(program)
    for soname in filter(COMPILER_LIBRARY.match, list(libraries)):
        if (debians := libraries["libc.so.6"].with_name(soname)).exists():
            libraries[soname] = debians.resolve()
    return {soname: path for soname, path in libraries.items() if soname not in RUNTIME}


def compiler_of(build: Path) -> str:
    cache = (build / "CMakeCache.txt").read_text(encoding="utf-8")
    return str(re.findall(r"^CMAKE_CXX_COMPILER:\w+=(.*)", cache, re.M)[0])


def runtime_version(build: Path) -> str:
    """The release of GCC whose libraries the build uses, also if clang compiles it."""
    return Path(run(compiler_of(build), "-print-libgcc-file-name").strip()).parent.name


def copy_runtime(build: Path, soname: str, copy: Path) -> None:
    """Writes one of RUNTIME, without its debugging information and its search path."""
    source = Path(run(compiler_of(build), f"-print-file-name={RUNTIME[soname]}").strip())
    if not source.is_absolute():
        raise SystemExit(f"{compiler_of(build)}: has no shared {soname} to distribute")
    run("strip", "--strip-unneeded", source.resolve(), "-o", copy)
    run("patchelf", "--remove-rpath", copy)
    copy.chmod(0o644)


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


def add_runtime_licence(build: Path, folder: Path) -> None:
    exception = (SOURCE / "cmake/gcc_runtime_exception.txt").read_text(encoding="utf-8")
    (folder / "gcc-runtime").mkdir(parents=True)
    (folder / "gcc-runtime/copyright").write_text(
        RUNTIME_NOTICE.format(version=runtime_version(build)) + exception, encoding="utf-8")
    shutil.copyfile("/usr/share/common-licenses/GPL-3", folder / "GPL-3")


def link_expat(library: Path) -> None:
    """Links Debian's static Expat into a shared library that runs with glibc 2.35."""
    with tempfile.TemporaryDirectory() as work:
        source = Path(work, "random.c")
        source.write_text(RANDOM_FOR_EXPAT, encoding="utf-8")
        run("cc", "-O2", "-fPIC", "-shared", "-s", "-fvisibility=hidden", source, "-o", library,
            f"-Wl,-soname,{library.name},--whole-archive,-l:libexpat.a,--no-whole-archive")
