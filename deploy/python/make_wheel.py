#!/usr/bin/python3
"""Makes a wheel of the package that was built, with the libraries that it needs.

Usage: make_wheel.py BUILD-FOLDER [OUTPUT-FOLDER]      (default: BUILD-FOLDER/packages)
What every system has, the C and C++ libraries, is not inside. NumPy comes from elsewhere.
"""
from __future__ import annotations

import base64
import hashlib
import pathlib
import re
import subprocess
import sys
import sysconfig
import zipfile

EVERYWHERE = re.compile(r"^(ld-linux|lib(c|m|dl|rt|pthread|stdc\+\+|gcc_s)\.so)")


def libraries(module: pathlib.Path) -> list[pathlib.Path]:
    """What the loader would take, as it is called there."""
    said = subprocess.run(["ldd", module], capture_output=True, text=True, check=True).stdout
    found = [pathlib.Path(path) for path in re.findall(r"=> (/\S+)", said)]
    return [one for one in found if not EVERYWHERE.match(one.name)]


def version(build: pathlib.Path) -> str:
    cache = (build / "CMakeCache.txt").read_text(encoding="utf-8")
    found = re.search(r"^CMAKE_PROJECT_VERSION:STATIC=(.+)$", cache, re.M)
    if found is None:
        raise SystemExit(f"{build}: is no build folder of this project")
    return found[1]


def require_optimised(build: pathlib.Path) -> None:
    cache = (build / "CMakeCache.txt").read_text(encoding="utf-8")
    if "STARLING_OPTIMISED:INTERNAL=1" not in cache.splitlines():
        raise SystemExit(f"{build}: is a quick build, and wheels are always optimised; "
                         "run deploy/package.sh --python")


def record_checksum(wheel: pathlib.Path) -> None:
    """Adds the wheel to the SHA256SUMS beside it, or replaces its line there."""
    sums = wheel.with_name("SHA256SUMS")
    lines = sums.read_text(encoding="utf-8").splitlines() if sums.exists() else []
    lines = [line for line in lines if not line.endswith(f"  {wheel.name}")]
    lines.append(f"{hashlib.sha256(wheel.read_bytes()).hexdigest()}  {wheel.name}")
    sums.write_text("\n".join(lines) + "\n", encoding="utf-8")


def contents(build: pathlib.Path) -> dict[str, bytes]:
    package = build / "python" / "starling"
    modules = list(package.glob("_native.*.so"))
    if len(modules) != 1:
        raise SystemExit(f"{package}: has no module; build the target starling_python")
    files = {f"starling/{one.name}": one.read_bytes()
             for one in sorted(package.iterdir()) if one.is_file()}
    for one in libraries(modules[0]):
        files[f"starling/libs/{one.name}"] = one.read_bytes()
    return files


def main() -> None:
    build = pathlib.Path(sys.argv[1]).resolve()
    output = pathlib.Path(sys.argv[2]) if len(sys.argv) > 2 else build / "packages"
    number = version(build)
    require_optimised(build)
    python = f"cp{sys.version_info.major}{sys.version_info.minor}"
    tag = f"{python}-{python}-{sysconfig.get_platform().replace('-', '_').replace('.', '_')}"
    facts = f"starling-{number}.dist-info"
    files = contents(build)
    licence = pathlib.Path(__file__).resolve().parents[2] / "LICENSE"
    files[f"{facts}/LICENSE"] = licence.read_bytes()
    files[f"{facts}/METADATA"] = (
        f"Metadata-Version: 2.1\nName: starling\nVersion: {number}\n"
        "Summary: Swarm learning beside members that lie\nLicense: BSD-3-Clause\n"
        "Requires-Python: ==3.11.*\nRequires-Dist: numpy\n").encode()
    files[f"{facts}/WHEEL"] = (f"Wheel-Version: 1.0\nGenerator: starling\n"
                               f"Root-Is-Purelib: false\nTag: {tag}\n").encode()
    record = ""
    for name, data in files.items():
        digest = base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b"=").decode()
        record += f"{name},sha256={digest},{len(data)}\n"
    files[f"{facts}/RECORD"] = f"{record}{facts}/RECORD,,\n".encode()
    output.mkdir(parents=True, exist_ok=True)
    wheel = output / f"starling-{number}-{tag}.whl"
    with zipfile.ZipFile(wheel, "w", zipfile.ZIP_DEFLATED) as to:
        for name, data in files.items():
            entry = zipfile.ZipInfo(name)  # the same bytes from the same build
            entry.external_attr = 0o644 << 16
            entry.compress_type = zipfile.ZIP_DEFLATED
            to.writestr(entry, data)
    record_checksum(wheel)
    print(wheel)


if __name__ == "__main__":
    main()
