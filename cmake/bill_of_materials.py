#!/usr/bin/env python3
"""Which Debian packages and which GCC are inside the program and the library, as CycloneDX 1.5.

Usage: bill_of_materials.py NAME VERSION BUILD_FOLDER >FILE
Read off the build: whose headers and sources were compiled in, by what Ninja noted for each object,
and whose shared libraries the program loads. The archive and the wheel contain copies of those.
"""
from __future__ import annotations

import json
import re
import sys
import urllib.parse
from pathlib import Path

from third_party import packages_compiled_in, packages_of, run, runtime_version, shared_libraries


def licences(package: str) -> list[str]:
    """What a machine-readable copyright file has for most files; nothing where it is prose."""
    path = Path("/usr/share/doc", package.split(":")[0], "copyright")
    text = path.read_text(encoding="utf-8", errors="replace") if path.exists() else ""
    for paragraph in re.split(r"\n\s*\n", text):
        if re.match(r"Files: *\*\s*$", paragraph, re.M):
            return re.findall(r"^License: *(\S.*?) *$", paragraph, re.M)
    return []


def component(package: str, use: str) -> dict[str, object]:
    name, version, architecture, source = run(
        "dpkg-query", "--show",
        "--showformat=${Package}\n${Version}\n${Architecture}\n${source:Package}",
        package).split("\n")
    release = run("sh", "-c", ". /etc/os-release && echo $ID-$VERSION_ID").strip()
    where = urllib.parse.urlencode({"arch": architecture, "distro": release})
    url = f"pkg:deb/debian/{name}@{urllib.parse.quote(version, safe='')}?{where}"
    found: dict[str, object] = {
        "type": "library", "bom-ref": url, "name": name, "version": version, "purl": url,
        "properties": [{"name": "starling:use", "value": use},
                       {"name": "debian:source", "value": source}]}
    if names := licences(package):
        found["licenses"] = [{"license": {"name": one}} for one in names]
    return found


def main() -> None:
    name, version = sys.argv[1:3]
    build = Path(sys.argv[3]).resolve()
    compiled_in = packages_compiled_in(build)
    linked = packages_of(shared_libraries(build / "bin" / name).values())
    parts = [component(package, "compiled in") for package in sorted(compiled_in)]
    parts += [component(package, "linked with") for package in sorted(linked)]
    gcc = runtime_version(build)
    parts.append({"type": "library", "bom-ref": f"pkg:generic/gcc@{gcc}", "name": "gcc-runtime",
                  "version": gcc, "purl": f"pkg:generic/gcc@{gcc}",
                  "description": "libstdc++ and libgcc_s",
                  "licenses": [{"expression": "GPL-3.0-or-later WITH GCC-exception-3.1"}]})
    vendor = Path(__file__).resolve().parents[1] / "deploy/javascript/vendor/update.sh"
    if (build / "javascript").is_dir():
        for library, release in re.findall(r"@(noble/\w+)@([\d.]+)", vendor.read_text("utf-8")):
            address = f"pkg:npm/%40{library}@{release}"
            parts.append({"type": "library", "bom-ref": address, "name": "@" + library,
                          "version": release, "purl": address,
                          "licenses": [{"license": {"id": "MIT"}}]})
    itself = {"type": "application", "bom-ref": f"{name}@{version}", "name": name,
              "version": version, "licenses": [{"license": {"id": "BSD-3-Clause"}}]}
    json.dump({"bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1,
               "metadata": {"component": itself}, "components": parts,
               "dependencies": [{"ref": itself["bom-ref"],
                                 "dependsOn": [part["bom-ref"] for part in parts]}]},
              sys.stdout, indent=2)
    print()


if __name__ == "__main__":
    main()
