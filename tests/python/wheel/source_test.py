"""Installing from the sources. pip clones into a new folder, so it compiles everything."""
import os
import subprocess
import sys
import tarfile

import pytest

from installation import SOURCE, Installation, run


@pytest.mark.skipif(not (SOURCE / ".git").exists(), reason="this is no Git repository")
def test_pip_installs_the_last_commit_from_git(tmp_path):
    installation = Installation(sys.executable, tmp_path)
    installation.install(f"git+file://{SOURCE}")
    installation.check()


@pytest.fixture(scope="module")
def unpacked(tmp_path_factory):
    """The folder of the source distribution."""
    folder = tmp_path_factory.mktemp("sdist")
    tools = run(SOURCE / "deploy/environment.sh", SOURCE / "deploy/python/wheel_tools.txt").strip()
    run(f"{tools}/bin/python", "-c", "import sys, scikit_build_core.build as backend\n"
        "backend.build_sdist(sys.argv[1])", folder, cwd=SOURCE)
    archive, = folder.glob("starling-*.tar.gz")
    with tarfile.open(archive) as members:
        assert not [name for name in members.getnames()
                    if name.endswith((".so", ".pyc")) or name.split("/")[1] in ("build", "runs")]
    run("tar", "--extract", "--file", archive, cwd=folder)
    return folder / archive.name.removesuffix(".tar.gz")


def test_the_source_distribution_has_every_file_of_the_build(unpacked, tmp_path):
    run("cmake", "-S", unpacked, "-B", tmp_path, "-G", "Ninja", "-DSTARLING_PYTHON=ON",
        "-DSTARLING_TESTS=OFF", "-DSTARLING_EXAMPLES=OFF", "-DSTARLING_INSTALL=OFF")
    for folder in "actors", "aggregation", "deploy", "messages", "optimizers", "transports":
        for header in (SOURCE / folder).rglob("*.hpp"):
            assert (unpacked / header.relative_to(SOURCE)).is_file()


def test_a_missing_package_stops_pip_with_the_command_that_installs_it(unpacked, tmp_path):
    packages = unpacked / "deploy/packages.sh"
    with packages.open("a", encoding="utf-8") as file:
        file.write("packages_libraries+=(libabsent-dev)\n")
    done = subprocess.run([Installation(sys.executable, tmp_path).bin / "pip", "install", unpacked],
                          capture_output=True, text=True, check=False)
    sudo = "sudo " if os.geteuid() else ""
    assert done.returncode != 0
    assert f" {sudo}apt-get install --no-install-recommends libabsent-dev\n" in done.stderr
    assert "compiler identification" not in done.stderr
