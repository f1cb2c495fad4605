#!/usr/bin/env python3
"""Runs the tutorial as it is written, but on free ports.

Usage: tutorial_test.py STARLING
"""
import importlib
import json
import pathlib
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests/integration"))
hosts = importlib.import_module("hosts")

page = (ROOT / "docs/guides/tutorial.md").read_text("utf-8")
ports = hosts.free_ports(2)
page = re.sub(r":760([01])", lambda found: f":{ports[int(found[1])]}", page)
environment = hosts.clean_environment()
environment["PATH"] = f"{pathlib.Path(sys.argv[1]).resolve().parent}:{environment['PATH']}"
with tempfile.TemporaryDirectory() as scratch:
    folder = pathlib.Path(scratch)
    (folder / "examples").symlink_to(ROOT / "examples")
    for name, text in re.findall(r"Save this as `(\S+)`.*?```yaml\n(.*?)```", page, re.S):
        (folder / name).write_text(text)
    subprocess.run(["bash", "-exc", "".join(re.findall(r"```bash\n(.*?)```", page, re.S))],
                   cwd=folder, env=environment, check=True, timeout=200)
    runs = [json.loads((folder / name / "run.json").read_text())
            for name in ("rehearsal", "hosts/north/report", "hosts/west/report")]
    assert len({run["model_hash"] for run in runs}) == 1
    assert set(runs[2]["result_record"]["signatures"]) == {"north", "west"}
    assert runs[0]["accuracy"] > 0.7
    for name in "predictions.csv", "together.csv":
        assert len((folder / name).read_text().splitlines()) == 81
