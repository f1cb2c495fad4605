"""A script that crashes is restarted from its saved state, within the supervisor's limit."""
import json
import shutil

import pytest
from script_runs import Folder, processes_in

SAVED = ("--config=noisy=true", "--set=checkpoint.every=1", "--set=checkpoint.path=saved")


@pytest.fixture
def folder(tmp_path):
    return Folder(tmp_path, "array_script.py", (90, 30, 12))


def fails(how, where):
    return f"--config=once={how}", f"--config=at={where}"


@pytest.mark.parametrize("how, where, topology", [
    ("raise", 3, "star"), ("exit", 3, "star"), ("kill", 3, "star"), ("term", 3, "star"),
    ("kill", "evaluate", "star"), ("kill", 3, "mesh"), ("raise", 2, "ring")])
def test_it_goes_on_with_the_same_bits(folder, how, where, topology):
    flags = (*SAVED, f"topology.kind={topology}")
    whole = folder.run(*flags)
    (folder.path / "saved").unlink()
    result = folder.run(*flags, *fails(how, where))
    assert (result["restarts"], result["model_hash"]) == (1, whole["model_hash"])
    assert result["warnings"] == ["the script of node 1 was restarted once"]
    assert ("ZeroDivisionError" in folder.said) == (how == "raise")
    assert (folder.path / "final-1.npz").exists() and not processes_in(folder.path)


def test_a_resumed_script_goes_on_from_its_latest_state(folder):
    whole = folder.run(*SAVED)
    (folder.path / "saved").unlink()
    folder.run(*SAVED, "rounds.max=2")
    result = folder.run(*SAVED, "--resume", "saved", *fails("kill", 4))
    assert (result["restarts"], result["model_hash"]) == (1, whole["model_hash"])


@pytest.mark.parametrize("flags, words", [
    (("checkpoint.automatic=false",),
     "its own state, such as the optimizer and the schedule, is lost"),
    (("checkpoint.every=2", "checkpoint.path=saved", "checkpoint.automatic=false"),
     "its own state as it was 1 round ago")])
def test_state_that_was_not_saved_is_reported_as_lost(folder, flags, words):
    result = folder.run(*flags, *fails("kill", 4))
    assert words in folder.said
    assert result["warnings"][0].endswith("has lost state that it had not saved")
    assert [one["accepted"] for one in result["per_round"]] == [3] * 4


@pytest.mark.parametrize("topology", ["star", "mesh"])
def test_the_other_hosts_wait_for_it(folder, topology):
    flags = (*SAVED, f"--set=topology.kind={topology}")
    whole = folder.run(*flags)
    results = folder.on_hosts(*flags, *fails("kill", 3))
    assert [one["restarts"] for one in results] == [0, 1, 0]
    assert {one["model_hash"] for one in results} == {whole["model_hash"]}


def test_the_limit_also_holds_where_attempts_outlast_the_window(folder):
    result = folder.run("--config=fault=crash", "supervision.restarts_max=2",
                        "supervision.window=1ms", status=1)
    assert (result["stopped_by"], result["restarts"]) == ("node_failed", 2)
    assert "node 1 has ended before the run: it was killed" in result["detail"]


@pytest.mark.parametrize("flags", [fails("raise", 1),
                                   (*fails("raise", 3), "supervision.restarts_max=0")])
def test_it_fails_at_once_before_its_first_update_or_without_restarts(folder, flags):
    result = folder.run(*flags, status=1)
    assert (result["stopped_by"], result["restarts"]) == ("node_failed", 0)
    assert "ZeroDivisionError" in folder.said and "ZeroDivisionError" not in json.dumps(result)


def test_an_edited_script_is_not_restarted(folder):
    folder.script = shutil.copy(folder.script, folder.path)
    assert folder.run(*fails("edit", 3), status=1)["restarts"] == 0
    assert "has changed since the run began" in folder.said
