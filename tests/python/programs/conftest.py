"""A real PostgreSQL, DuckDB's library, R, and the command in a scratch folder."""
import glob
import json
import os
import pathlib
import shutil
import subprocess
import tempfile

import numpy as np
import pytest
from federation.consortium import Consortium
from hosts import free_ports


@pytest.fixture(scope="session")
def postgresql():
    """The address of a server whose password is in PGPASSWORD."""
    programs = max(glob.glob("/usr/lib/postgresql/*/bin"))
    user = "postgres" if os.getuid() == 0 else None
    port, = free_ports(1)
    with tempfile.TemporaryDirectory() as folder, pytest.MonkeyPatch.context() as patch:
        def run(name, *words):
            subprocess.run([f"{programs}/{name}", "-D", "data", *words], cwd=folder, user=user,
                           check=True, stdout=subprocess.DEVNULL)

        patch.setenv("PGPASSWORD", "quince-tree-7")
        pathlib.Path(folder, "password").write_text(os.environ["PGPASSWORD"])
        shutil.chown(folder, user or os.getuid())
        run("initdb", "--no-sync", "--auth=scram-sha-256", "--pwfile=password", "-U", "steward",
            "-E", "UTF8")
        run("pg_ctl", "start", "-l", "log", "-o", f"-h 127.0.0.1 -p {port} -k {folder} -F")
        yield f"postgresql://steward@127.0.0.1:{port}/postgres"
        run("pg_ctl", "stop", "-m", "immediate")


@pytest.fixture
def duckdb(monkeypatch):
    prefix = pathlib.Path(__file__).resolve().parents[3] / "build/environments/duckdb"
    if not (prefix / "lib/libduckdb.so").exists():
        conda = shutil.which("micromamba") or shutil.which("conda")
        if not conda:
            pytest.skip("DuckDB's library comes from conda-forge: install micromamba or conda")
        subprocess.run([conda, "create", "-qy", "-p", prefix, "-c", "conda-forge", "libduckdb"],
                       check=True)
    monkeypatch.setenv("CONDA_PREFIX", str(prefix))


@pytest.fixture
def sites(postgresql, duckdb):
    Consortium.starling = pathlib.Path(os.environ["STARLING_PROGRAM"])
    made = Consortium()
    made.setUp()
    yield made
    made.doCleanups()


@pytest.fixture
def command(tmp_path, monkeypatch):
    """Returns the JSON of `--json -`, or else the text."""
    def call(*words, status=0, given=None):
        done = subprocess.run([os.environ["STARLING_PROGRAM"], *map(str, words)], input=given,
                              capture_output=True, timeout=300)
        assert status in (None, done.returncode), done.stderr.decode()
        if done.returncode:
            return done.stderr.decode()
        return json.loads(done.stdout) if "--json" in words else done.stdout.decode()

    monkeypatch.chdir(tmp_path)
    return call


@pytest.fixture
def r(tmp_path):
    """Evaluates R to numbers. `d` is the Rotterdam tumour bank, with a site for each row."""
    def numbers(code):
        script = ("library(survival); d <- rotterdam;"
                  "d$site <- c('north', 'south', 'west')[d$pid %% 3 + 1];"
                  f"cat(sprintf('%.17g', unlist({{{code}}})))")
        return np.array(subprocess.run(["Rscript", "-"], input=script + "\n", cwd=tmp_path,
                                       check=True, text=True, stdout=subprocess.PIPE
                                       ).stdout.split(), float)

    return numbers
