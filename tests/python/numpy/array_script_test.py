"""A script as a node, whatever its framework: its place, its figures, its end and its failures."""
import json
import signal
import subprocess

import numpy as np
import pytest
import starling
from script_runs import APPS, PROGRAM, Folder, consortium, processes_in
from starling.federation import Federation

ROWS = (90, 30, 12)


@pytest.fixture
def folder(tmp_path):
    return Folder(tmp_path, "array_script.py", ROWS)


def plain_fedavg(rounds):
    xs = [np.random.default_rng(rows).normal(size=(rows, 3)) for rows in ROWS]
    weights, bias, velocities = np.zeros(3), 0.0, np.zeros((3, 3))
    for _ in range(rounds):
        trained = []
        for node, x in enumerate(xs):
            y = x @ [1, -2, 3] + 0.5
            velocities[node] = 0.3 * velocities[node] + x.T @ (x @ weights + bias - y) / len(y)
            own = weights - 0.2 * velocities[node]
            trained.append([*own, bias - 0.2 * (x @ own + bias - y).mean()])
        *weights, bias = np.average(trained, axis=0, weights=ROWS)
        weights = np.array(weights)
    return weights


def test_it_is_federated_averaging_and_each_script_ends_with_the_model(folder):
    result = folder.run("--report", "run", "--config=name=a b", "--config=n=3", '--config=code="7"')
    saved = starling.load(folder.path / "run").arrays()
    np.testing.assert_allclose(saved["weights"], plain_fedavg(4), atol=1e-6)
    for node in range(3):
        final = np.load(folder.path / f"final-{node}.npz")
        assert np.array_equal(final["weights"], saved["weights"])
        assert final["place"].tolist() == [0, 1, 3]
        assert final["config"] == "{'code': '7', 'n': 3, 'name': 'a b'}"
    assert [one["metrics"]["rows"] for one in result["site_figures"]] == list(ROWS)
    assert result["sums"]["rare"] == {"shape": [2], "values": [3, sum(ROWS)]}


def test_nodes_without_a_place_of_their_own_divide_the_data(tmp_path):
    Folder(tmp_path, "array_script.py", swarm={"nodes": 2}).run()
    assert np.load(tmp_path / "final-1.npz")["place"].tolist() == [1, 2, 2]


def test_by_itself_it_trains_alone(folder):
    folder.alone()
    assert np.load(folder.path / "final-0.npz")["weights"][2] > 1


def test_python_starts_it_too(folder, monkeypatch):
    monkeypatch.chdir(folder.path)
    script = {"file": APPS / "array_script.py", "data": sorted((folder.path / "sites").iterdir()),
              "config": {"name": "3"}}
    result = starling.Swarm("swarm.yaml", nodes=3, script=script).train()
    np.testing.assert_allclose(result.arrays()["weights"], plain_fedavg(4), atol=1e-6)
    assert result.figures["sums"]["signs"].shape == (1, 2)
    assert np.load("final-0.npz")["config"] == "{'name': '3'}"
    assert len(repr(result)) < 300 and result._repr_html_().startswith("<table>")


def test_a_resumed_run_has_the_same_bits(folder):
    flags = ("--config=noisy=true", "checkpoint.every=1", "checkpoint.path=saved")
    whole = folder.run(*flags)
    (folder.path / "saved").unlink()
    folder.run(*flags, "rounds.max=2")
    assert folder.run(*flags, "--resume", "saved")["model_hash"] == whole["model_hash"]


def test_a_stored_checkpoint_resumes(folder):
    """Commit 3d8a615c wrote it, after two rounds."""
    folder.run("--resume", str(APPS / "array_script.checkpoint"), "--report", "run")
    np.testing.assert_allclose(starling.load(folder.path / "run").arrays()["weights"],
                               plain_fedavg(4), atol=1e-6)


def test_it_warns_of_a_model_that_is_not_the_one_trained(folder):
    folder.run("--config=fault=rebind")
    assert "has submitted the parameters that it received" in folder.said


def test_it_warns_of_figures_that_a_defence_has_bounded(folder):
    assert "has bounded the nodes' figures" in folder.run("aggregation.rule=median")["warnings"][0]


def test_it_can_start_from_a_model_and_only_evaluate_it(folder):
    first = folder.run("--report", "run")
    again = folder.run("--start-from", "run", "script.train=false", "rounds.max=1")
    assert again["loss"] == pytest.approx(first["loss"], rel=1e-6)


def test_a_node_also_trains_alone_for_comparison(folder):
    sites = folder.run("evaluation.alone=true")["site_figures"]
    assert all(0 < one["alone_loss"] != one["loss"] for one in sites)


MONITOR = ("rounds.max=12", "rounds.patience=2", "rounds.monitor=peak", "rounds.monitor_mode=max")


def test_patience_follows_a_metric_in_one_process_and_between_hosts(folder):
    result = folder.run(*MONITOR)
    peaks = [one["metrics"]["peak"] for one in result["per_round"]]
    assert result["best_round"] == 1 + np.argmax(peaks) == result["rounds"] - 2
    assert result["stopped_by"] == "no_improvement"
    for host in folder.on_hosts(*(f"--set={one}" for one in MONITOR), coordinator=True):
        assert (host["best_round"], host["model_hash"]) == (result["best_round"],
                                                            result["model_hash"])
    assert list(starling.load(folder.path / "a").arrays()) == ["weights", "bias"]
    folder.run(*MONITOR[:-1], status=2)
    assert "set rounds.monitor_mode to min or max" in folder.said


def test_a_host_takes_the_signed_model_from_another(folder):
    folder.on_hosts()
    subprocess.run([PROGRAM, "export", "b", "--format=result", "--swarm=hosts.yaml", "-o", "taken"],
                   cwd=folder.path, check=True)
    np.testing.assert_allclose(starling.load(folder.path / "taken").arrays()["weights"],
                               plain_fedavg(4), atol=1e-6)
    folder.run("--start-from", "taken")


@pytest.mark.parametrize("fault, words", [
    ("raise", ["node 1 has raised", "ZeroDivisionError", "array_script.py\", line"]),
    ("exit", ["node 1 has exited before the run's end", "array_script.py\", line"]),
    ("hang", ["node 1 has neither answered", "in stall"]),
    ("crash", ["node 1 has ended before the run: it was killed"]),
    ("break", ["has left its loop in round 2"]),
    ("no_submit", ["round 2 has ended without round.submit", "array_script.py\", line"]),
    ("no_attach", ["node 0 has exited before the run's end"]),
    ("import", ["No module named 'a_module_that_nobody_has'"])])
def test_a_failure_says_what_and_where_and_leaves_no_process(folder, fault, words):
    limit = ["script.answer_within=5s"] * (fault == "hang")
    limit.append("supervision.restarts_max=1")
    result = folder.run(f"--config=fault={fault}", *limit, "--report", "run", status=1)
    for one in words:
        assert one in result.get("detail", "") + folder.said
    assert not processes_in(folder.path)
    if result:
        assert result["restarts"] == (fault in ("raise", "crash"))
        with pytest.warns(UserWarning, match="its run has failed"):
            saved = starling.load(folder.path / "run/model.safetensors")
        assert list(saved.arrays()) == ["weights", "bias"]


def test_a_failure_after_the_loop_keeps_the_result(folder):
    assert folder.run("--config=fault=tail", status=1)["stopped_by"] == "rounds_done"
    assert "OSError: the disk is elsewhere" in folder.said


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGKILL])
def test_no_process_outlives_the_run(folder, number):
    with subprocess.Popen(folder.words("--config=fault=hang"), cwd=folder.path,
                          env=folder.environment, stdout=subprocess.PIPE) as run:
        consortium.until((folder.path / "stalled-1").exists)
        run.send_signal(number)
        printed = run.communicate(timeout=60)[0]
    if number == signal.SIGINT:
        assert json.loads(printed)["stopped_by"] == "interrupted"
    consortium.until(lambda: not processes_in(folder.path), 30)


@pytest.mark.parametrize("flag, status, words", [
    ("script.python=/no/such/python", 1, "name another interpreter in script.python"),
    ("swarm.nodes=4", 2, "4 nodes cannot share 3 sites"),
    ("data.name=images", 2, "names the data set 'images', not 'patients'"),
    ("--config=rate", 2, "'rate' is not KEY=VALUE"),
    ("privacy.epsilon=3", 1, "node.make_private"),
    ("strategy.kind=scaffold", 1, "correct the gradients of a PyTorch optimizer"),
    ("strategy.kind=adam", 2, "a client brings its optimizer")])
def test_what_cannot_work_is_rejected(folder, flag, status, words):
    result = folder.run(flag, status=status)
    assert words in folder.said + result.get("detail", "")


@pytest.mark.filterwarnings("ignore")
def test_a_federation_gives_the_same_model_and_the_figures_that_may_leave(folder):
    here = folder.run("--report", "run")
    with folder.federation() as sites:
        lab = Federation(sites.folder / "lab")
        run = sites.train("--config", "name=a text")
        assert sites.verified(run)["status"] == "intact"
        result = lab.fetch(run)
        fetched = starling.load(sites.folder / run).arrays()
        wanted = starling.load(folder.path / "run").arrays()
        assert np.array_equal(fetched["weights"], wanted["weights"])
        assert result.figures["peak"] == pytest.approx(here["metrics"]["peak"])
        assert result.sites["south"]["figures"]["rows"] == 30
        assert result.sites["north"]["sums"]["signs"].sum() == 90
        assert all("rare" not in one["sums"] for one in result.sites.values())
        assert any("an array of its figures is withheld" in one for one in result.warnings)

        assert "only its own code can evaluate" in sites.lab(
            "submit", run, "--data", "patients", status=2)
        again = sites.train("--start-from", run, "--set=script.train=false", "--set=rounds.max=1")
        assert sites.verified(again)["figures"]["loss"] == pytest.approx(here["loss"], rel=1e-6)

        other_text = sites.submit("--script", folder.script, "--data", "patients", "--config",
                                  "fault=raise", file=folder.path / "swarm.yaml")
        sites.approve(other_text, *folder.names)  # a text is approved with the code
        sites.ends(other_text, "failed", "south")
