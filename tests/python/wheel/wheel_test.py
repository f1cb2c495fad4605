"""The wheel that make_wheel.py has left in the folder STARLING_WHEELS."""
import json
import os
import pathlib
import re
import sys
import zipfile

import pytest

import hosts
from installation import SOURCE, Installation, find_interpreter, run

VERSIONS = ["3.12", "3.13", "3.14", "3.15"]
SYSTEM_LIBRARY = re.compile(r"/(ld-linux[\w-]*|lib(c|m|dl|rt|pthread|z|gcc_s))\.so")


@pytest.fixture(scope="module")
def wheel():
    found, = pathlib.Path(os.environ["STARLING_WHEELS"]).glob("*.whl")
    return found


@pytest.fixture(scope="module")
def installed(wheel, tmp_path_factory):
    installation = Installation(sys.executable, tmp_path_factory.mktemp("installed"))
    installation.install(wheel)
    return installation


def test_the_tag_is_the_one_that_auditwheel_finds(wheel):
    tag = re.fullmatch(r"starling-[\d.]+-cp312-abi3-(manylinux_2_\d+_\w+)\.whl", wheel.name)[1]
    shown = run(SOURCE / "build/environments/wheel_tools/bin/auditwheel", "show", wheel)
    assert f'platform tag: "{tag}"' in " ".join(shown.split())


def test_it_has_the_sources_two_binaries_and_the_licences(wheel):
    names = {name for name in zipfile.ZipFile(wheel).namelist() if not name.endswith("/")}
    python = SOURCE / "deploy/python"
    sources = {str(path.relative_to(python)) for path in python.glob("starling/**/*.py")}
    assert {name for name in names if name.startswith("starling/")} == sources | {
        f"starling/{name}" for name in ("_native.abi3.so", "_native.pyi", "py.typed",
                                        "bin/starling")}
    licensed = {name.split("/")[-2] for name in names if name.endswith("/copyright")}
    assert {"libopenblas0-pthread", "libgfortran5", "libssl3", "librust-blake3-dev"} <= licensed
    assert {"libbz2-1.0", "libprotozero-dev", "wabt", "gcc-runtime"} <= licensed
    assert any(name.endswith("licenses/third-party/Apache-2.0") for name in names)


def test_it_loads_only_its_own_libraries_and_those_of_every_system(installed):
    package, = installed.folder.glob("venv/lib/*/site-packages/starling")
    for binary in "_native.abi3.so", "bin/starling":
        listed = run("ldd", package / binary)
        assert "not found" not in listed
        for library in re.findall(r"=> (/\S+)", listed):
            assert "/starling.libs/" in library or SYSTEM_LIBRARY.search(library), library


def test_commands_that_start_the_program_again_work(installed):
    ports = hosts.free_ports(2)
    swarm = {"swarm": {"nodes": 2}, "topology": {"kind": "mesh"}, "rounds": {"max": 2},
             "data": {"kind": "digits", "samples": 200}}
    (installed.folder / "swarm.yaml").write_text(json.dumps(swarm), encoding="utf-8")
    runs = installed.run("starling", "sweep", "swarm.yaml", "--over", "swarm.seed=1,2")
    assert sorted(line.split()[0] for line in runs.splitlines()) == ["1", "2", "seed"]

    swarm["hosts"] = {"list": [{"name": name, "address": f"127.0.0.1:{port}", "nodes": 1}
                               for name, port in zip("ab", ports)]}
    (installed.folder / "two.yaml").write_text(json.dumps(swarm), encoding="utf-8")
    installed.run("starling", "provision", "two.yaml", "--tls")
    run("bash", "-c", "hosts/a/start.sh & first=$!; hosts/b/start.sh && wait $first",
        cwd=installed.folder, env={"PATH": f"{installed.bin}:/usr/bin:/bin"}, timeout=300)
    assert len(list(installed.folder.glob("hosts/*/**/model.safetensors"))) == 2


@pytest.mark.parametrize("version", VERSIONS)
def test_it_trains_on(version, wheel, tmp_path):
    installation = Installation(find_interpreter(version), tmp_path)
    installation.install("--only-binary", ":all:", wheel)
    installation.check()
    if version in (VERSIONS[0], VERSIONS[-1]):
        oldest = ["numpy==1.26.*"] if version == VERSIONS[0] else []
        installation.install("--only-binary", ":all:", "--no-compile", "pytest", "safetensors",
                             f"{wheel}[pandas,sklearn]", *oldest)
        program, = tmp_path.glob("venv/lib/python3.??/site-packages/starling/bin/starling")
        run(installation.bin / "pytest", SOURCE / "tests/python/numpy", cwd=tmp_path,
            env={"PATH": os.environ["PATH"], "STARLING_PROGRAM": str(program)})
