"""How a script is started, and what it sees of the swarm's model, whatever its framework."""
import json
import os
import shutil
import subprocess
import sys

import numpy as np
import pytest
import starling
from script_runs import APPS, PROGRAM, Folder, hosts
from starling._script import versions

NOTES = "{output}/notes.json"
LOOP = """
for round in node.rounds():
    weights[0] += 1 + node.number
    round.submit(examples=1)
"""
PLAIN = "import numpy, starling\nnode = starling.attach(weights := [numpy.zeros(2)])" + LOOP


@pytest.fixture
def folder(tmp_path):
    return Folder(tmp_path, "rounds_script.py", swarm={"nodes": 2}, rounds={"max": 3})


def notes(folder, node=0):
    return json.loads((folder.path / f"node-{node}/notes.json").read_text())


def as_package(folder):
    (folder.path / "tool/inner").mkdir(parents=True)
    (folder.path / "tool/shared.py").write_text("")
    (folder.path / "tool/inner/__main__.py").write_text(
        "from .. import shared\n" + (APPS / "rounds_script.py").read_text())
    folder.script = "tool.inner"


def test_arguments_arrive_as_they_are_written(tmp_path):
    folder = Folder(tmp_path, "rounds_script.py", (1, 2))
    plain = ["--json", "--", "", "[a, b]", "run", "null", "0x10", "a: #b \"c\" \\", "größe 😀",
             "${data}", "{other}"]
    folder.run("--", NOTES, *plain, "-d={data}", "{{data}}", "{number}/{nodes}")
    assert notes(folder, 1)["arguments"] == [*plain, f"-d={tmp_path}/sites/south", "{data}", "1/2"]
    assert "has not asked" not in folder.said


def test_a_module_runs_from_a_flag_a_swarm_file_python_and_an_installation(folder, monkeypatch):
    as_package(folder)
    wanted = folder.run("--", NOTES)["model_hash"]
    assert notes(folder)["name"] == "__main__"
    script = {"module": "tool.inner", "arguments": [NOTES], "output": "elsewhere"}
    (folder.path / "own.yaml").write_text(json.dumps({**folder.sections, "script": script}))
    monkeypatch.chdir(folder.path / "sites")
    assert starling.Swarm("../own.yaml").train().figures["model_hash"] == wanted
    assert (folder.path / "elsewhere/node-1/notes.json").exists()
    (folder.path / "installed").mkdir()
    shutil.move(folder.path / "tool", folder.path / "installed")
    paths = [folder.environment.get("PYTHONPATH"), f"{folder.path}/installed"]
    folder.environment["PYTHONPATH"] = os.pathsep.join(filter(None, paths))
    assert folder.run("--", NOTES)["model_hash"] == wanted


def test_provisioned_hosts_get_the_package_and_the_arguments(folder):
    as_package(folder)
    listed = [{"name": name, "address": f"127.0.0.1:{port}", "nodes": 1}
              for name, port in zip("ab", hosts.free_ports(2))]
    (folder.path / "fleet.yaml").write_text("".join(
        f"{name}: {json.dumps(one)}\n" for name, one in folder.sections.items())
        + "hosts:\n  list:\n" + "".join(f"    - {json.dumps(one)}\n" for one in listed))
    subprocess.run([PROGRAM, "provision", "fleet.yaml", "-o", "fleet", "-m", "tool.inner", "--",
                    NOTES, "x"], cwd=folder.path, check=True)
    shutil.rmtree(folder.path / "tool")
    running = [subprocess.Popen([folder.path / f"fleet/{name}/start.sh", *more], cwd=folder.path,
                                env={**folder.environment, "STARLING": str(PROGRAM)})
               for name, more in (("a", []), ("b", ["--", NOTES, "--data=sites"]))]
    assert [one.wait(120) for one in running] == [0, 0]
    assert [json.loads(next(folder.path.glob(f"fleet/{name}/node-*/notes.json")).read_text())[
        "arguments"] for name in "ab"] == [["x"], ["--data=sites"]]


@pytest.mark.parametrize("words, status, said", [
    (["-m", "train.py"], 2, "without .py"),
    (["-m", "tool", "--script", "train.py"], 2, "--script"),
    (["-m", "nowhere.train"], 1, "No module named 'nowhere'"),
    (["--script", "tool/inner/__main__.py", "--set=script.module=other"], 2, "is not the module"),
    (["-m", "tool.inner", "--", "{data}"], 1, "stands for nothing; add --data"),
    (["-m", "tool.inner", "--", b"\xff"], 2, "not UTF-8"),
    (["-m", "tool.inner.shard"], 2, "no such file"),
    (["-m", "tool.inner", "--lr", "1"], 2, "own arguments follow --")])
def test_a_wrong_launch_is_explained(folder, words, status, said):
    as_package(folder)
    done = subprocess.run([PROGRAM, "run", "swarm.yaml", *words], cwd=folder.path, text=True,
                          env=folder.environment, capture_output=True)
    assert (done.returncode, said in done.stderr) == (status, True), done.stderr


def test_the_swarm_file_may_still_follow_two_dashes(folder):
    subprocess.run([PROGRAM, "run", "--script", folder.write(PLAIN).script, "--", "swarm.yaml"],
                   cwd=folder.path, env=folder.environment, check=True)


@pytest.mark.parametrize("visible, flags, shares", [
    ("3,5,GPU-a,7,8", (), ["3,5", "GPU-a,7"]), ("4", (), ["4", "4"]), ("", (), ["", ""]),
    ("0,1", ("script.divide_gpus=false",), ["0,1", "0,1"])])
def test_each_node_is_assigned_its_own_gpus(folder, visible, flags, shares):
    folder.environment["CUDA_VISIBLE_DEVICES"] = visible
    folder.run(*flags, "--", NOTES)
    assert [notes(folder, node)["gpus"] for node in range(2)] == shares


@pytest.mark.parametrize("topology", ["star", "mesh"])
def test_code_after_submit_sees_the_aggregate_and_is_part_of_a_resumed_run(folder, topology):
    flags = (f"topology.kind={topology}", "checkpoint.every=1", "checkpoint.path=saved")
    whole = folder.run(*flags, "--", NOTES)
    assert notes(folder)["seen"] == notes(folder, 1)["seen"] == [2, 3, 3.5]
    (folder.path / "saved").unlink()
    folder.run(*flags, "rounds.max=2", "--", NOTES)
    assert folder.run(*flags, "--resume=saved", "--", NOTES)["model_hash"] == whole["model_hash"]
    assert (notes(folder)["seen"], notes(folder)["trained"]) == ([2, 3, 3.5], [2, 3])


def test_a_loop_that_ends_with_submit_repeats_no_round(folder):
    folder.write(PLAIN + "assert rounds == ([3] if 'resumed' in sys.argv else [1, 2])")
    folder.write("import sys; rounds = []\n" + folder.script.read_text().replace(
        "    weights[0] +=", "    rounds.append(round.number)\n    weights[0] +="))
    folder.run("checkpoint.every=1", "checkpoint.path=saved", "rounds.max=2")
    folder.run("checkpoint.every=1", "checkpoint.path=saved", "--resume=saved", "--", "resumed")
    assert "warning" not in folder.said


def test_submit_at_the_end_of_an_inner_loop_still_waits(folder):
    folder.write(PLAIN.replace("    round.submit(examples=1)", """    for _ in range(1):
        round.submit(examples=1)
    assert weights[0][0] == 1.5 * round.number""")).run()


def test_attach_returns_with_the_starting_model(folder):
    folder.run("--report=first", "--", NOTES)
    folder.run("--start-from=first", "--", NOTES)
    assert notes(folder, 1)["start"][0] == 3.5
    assert notes(folder)["seen"][0] == 5.5


@pytest.mark.parametrize("source, flags, said", [
    (PLAIN, ("--config=lr=1",), "have no effect: lr"),
    (PLAIN, ("--", "{dta}"), "did you mean {data}?"),
    (PLAIN, ("script.data=[swarm.yaml]",), "has not asked for its node's data"),
    (PLAIN.replace(" + node.number", ""), (), "have sent the same update"),
    (PLAIN + "    numpy.save('best.npy', weights)", (), "several nodes write best.npy"),
    (PLAIN + "    numpy.save(node.output_path + '/best.npy', weights)", (), None),
    (PLAIN + "numpy.save('final.npy', weights)", (), None)])
def test_what_would_be_silently_wrong_is_warned_of(folder, source, flags, said):
    folder.write(source).run(*flags)
    assert said in folder.said if said else "warning" not in folder.said


def test_weights_that_round_1_would_undo_end_the_run_at_its_start(folder):
    folder.write(PLAIN.replace(LOOP, "\nweights[0] += 1" + LOOP)).run(status=1)
    assert "changed its model after attach" in folder.said


def test_a_script_that_fails_after_the_last_round_leaves_its_folder_and_status_1(folder):
    result = folder.write(PLAIN + "open('absent/final.npy', 'w')").run("--report=run", status=1)
    assert "the training is complete, but after it" in folder.said
    assert result["stopped_by"] == "rounds_done"
    assert (folder.path / "run/model.safetensors").exists()


def test_state_that_cannot_be_saved_is_rejected_before_round_1(folder):
    folder.write(PLAIN.replace("])", "], {'classes': {1, 2}})", 1))
    assert not folder.run("checkpoint.every=3", "checkpoint.path=saved", status=1)
    assert "cannot hold state.classes, a set" in folder.said


def test_nested_containers_and_getters_travel(folder):
    folder.write("""
import collections, numpy as np, starling
Pair = collections.namedtuple("Pair", "w b")
class Model:
    tree = {"a": [Pair(np.zeros((3, 2)), np.zeros(2)), ()], "b": {"c": np.zeros(1), "d": None}}
    def get_weights(self): return {**self.tree, "b": {"c": self.tree["b"]["c"].copy()}}
    def set_weights(self, tree): self.tree = tree
model = Model()
node = starling.attach(model, evaluate=lambda: {"examples": 1,
                                                "loss": model.tree["b"]["c"][0] ** 2})
for round in node.rounds():
    first = model.tree["a"][0]
    model.tree["a"][0] = Pair(first.w + node.number, first.b - 1)
    model.tree["b"]["c"] = model.tree["b"]["c"] + 2 * node.number
    round.submit(examples=1)
""")
    assert folder.run("--report=run")["loss"] == 9
    saved = starling.load(folder.path / "run").arrays()
    assert {name: np.unique(one).tolist() for name, one in saved.items() if one.size} == {
        "a.0.0": [1.5], "a.0.1": [-3], "b.c": [3]}


def test_the_oldest_trainer_libraries_are_those_of_the_package(monkeypatch):
    declared = (APPS.parents[2] / "pyproject.toml").read_text()
    for name, version in versions.OLDEST.items():
        assert f'"{name.removeprefix("pytorch_")}>={version}"' in declared
    monkeypatch.setitem(sys.modules, "transformers", type("Old", (), {"__version__": "4.9.2"}))
    with pytest.raises(RuntimeError, match="transformers 4.9.2 is too old .*from 4.57"):
        versions.require_supported("trl", "transformers")
