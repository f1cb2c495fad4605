"""A package with argparse, an encoder and a head, an average and a best.pt, in every way."""
import json
import shutil
import subprocess
import sys

import pytest
import torch
from script_runs import APPS, Folder, consortium, distance, saved_tensors

sys.path.append(str(APPS))
from project import parts  # noqa: E402

ARGUMENTS = ("--", "--data", "{data}", "--out", "{output}")
SAVING = ("checkpoint.every=1", "checkpoint.path=saved")


@pytest.fixture
def folder(tmp_path):
    folder = Folder(tmp_path, "", (3, 40, 500), rounds={"max": 9})
    shutil.copytree(APPS / "project", tmp_path / "code/project")
    (tmp_path / "project").symlink_to("code/project")
    folder.script = "project.train"
    return folder


def check_best(file, losses):
    """`losses`: those that the swarm has reported, by round."""
    best = torch.load(file)
    model = torch.nn.Sequential(*parts.network(12))
    model.load_state_dict(best["ema"])
    assert parts.figures(model.eval())["loss"] == pytest.approx(losses[best["epoch"]], rel=1e-6)
    assert best["loss"] == pytest.approx(min(losses.values()), rel=1e-6)


def test_it_has_few_added_lines_and_runs_alone(folder):
    lines = (APPS / "project/train.py").read_text().splitlines()
    assert sum(one.endswith("# added") for one in lines) == 4
    subprocess.run([sys.executable, "-m", "project.train", "--data=sites/north", "--out=."],
                   cwd=folder.path, check=True)
    assert torch.load(folder.path / "best.pt")["epoch"] >= 1


def test_its_best_file_has_the_swarm_s_figure_also_after_a_kill(folder):
    calm = folder.run("--report=calm", *ARGUMENTS)
    assert "warning" not in folder.said
    losses = {one["round"]: one["loss"] for one in calm["per_round"]}
    check_best(folder.path / "node-2/best.pt", losses)
    saved = saved_tensors(folder.path / "calm")
    assert {"0.weight", "attached.0.weight", "attached.1.module.1.bias"} < set(saved)

    with subprocess.Popen(folder.words(*SAVING, *ARGUMENTS, "--pause=0.5"), cwd=folder.path,
                          env=folder.environment) as run:
        consortium.until((folder.path / "saved").exists)
        run.kill()
    resumed = folder.run(*SAVING, "--resume=saved", *ARGUMENTS)
    assert resumed["model_hash"] == calm["model_hash"] and len(resumed["per_round"]) > 1
    check_best(folder.path / "node-0/best.pt", losses)
    assert {one["model_hash"] for one in folder.on_hosts(*ARGUMENTS)} == {calm["model_hash"]}


@pytest.mark.parametrize("isolation", ["required", "off"])
def test_a_federation_keeps_it_through_a_kill(folder, isolation):
    calm = folder.run("--report=calm", *ARGUMENTS)
    losses = {one["round"]: one["loss"] for one in calm["per_round"]}
    with folder.federation(isolation=isolation) as sites:
        code = ("--code", folder.path / "code", "--set=checkpoint.every=1")
        run = sites.train(*code, *ARGUMENTS, "--pause=0.5")
        saved = consortium.until(lambda: list(sites.folder.glob("south/runs/*/checkpoint")))[0]
        consortium.until(lambda: b'"round":8,' in saved.read_bytes())  # after the best one
        sites.kill("south")
        assert sites.state(run)["state"] == "running"
        sites.serve("south")
        sites.verified(run)
        assert distance(saved_tensors(sites.folder / run), saved_tensors(folder.path / "calm")) == 0
        out, = sites.folder.glob(f"south/runs/{run}*/out")
        assert [str(one.relative_to(out)) for one in out.rglob("*") if one.is_file()] == [
            "node-1/best.pt"]
        check_best(out / "node-1/best.pt", losses)

        other = sites.call("federation", "submit", "--as=lab", folder.path / "swarm.yaml", "-m",
                           "project.train", "--data=patients", *code, *ARGUMENTS, "--lr=9").strip()
        asked = consortium.until(lambda: sites.call("site", "pending", "north").partition(other)[2])
        assert json.dumps([*ARGUMENTS[1:], "--lr=9"], separators=(",", ":")) in asked
