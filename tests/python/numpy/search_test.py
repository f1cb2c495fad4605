"""`minimise` and `search`: variables, budgets, failures, processes and the keywords of `train`."""
import csv
import math
import os
import pathlib
import signal
import subprocess
import sys
import threading

import numpy as np
import pytest

import starling

BOX = [-5.0] * 4, [5.0] * 4
pytestmark = pytest.mark.filterwarnings("ignore:.*evaluations have failed")


def swarm(**sections):
    return starling.Swarm(**sections)


def bowl(x):
    return float(np.sum((x - 1.3) ** 2))


def test_named_variables_keep_their_python_values():
    seen = []

    def simulate(point):
        seen.append(point)
        value = math.log10(point["rate"] / 1e-3) ** 2 + abs(point["layers"] - 3)
        value += (point["bias"] is not False) + (point["act"] is not math.tanh)
        return {"value": value + (point["code"] != "007"), "size": point["layers"] - 2}

    result = swarm().search(simulate, evaluations=900, constraints=["size"], variables={
        "rate": (1e-6, 1, "logarithmic"), "layers": range(1, 9), "bias": [True, False, None],
        "act": [math.sin, math.tanh], "code": ["007", 7, 7.5], "name": "1e3"})
    assert len(seen) == result.figures["search"]["evaluations"] == 900
    assert result.point == {"rate": pytest.approx(1e-3, rel=0.05), "layers": 2, "bias": False,
                            "act": math.tanh, "code": "007", "name": "1e3"}
    assert {repr(one["code"]) for one in seen} == {"'007'", "7", "7.5"}
    assert {type(one["layers"]) for one in seen} == {int}
    table = result.evaluations
    assert sorted(table["rate"]) == sorted(one["rate"] for one in seen)
    assert table["value"][table["size"] <= 0].min() == result.loss


@pytest.mark.parametrize("kind", ["cma_es", "pso", "differential_evolution", "grey_wolf"])
def test_threads_batches_and_processes_change_only_the_speed(kind):
    search = swarm(strategy={"kind": kind})
    results = [search.minimise(bowl, *BOX, evaluations=250, **more)
               for more in ({"threads": 1}, {"threads": 5}, {"threads": 2, "processes": True})]
    results.append(search.minimise(lambda x: [bowl(one) for one in x], *BOX, evaluations=250,
                                   batched=True))
    assert len({one.figures["model_hash"] for one in results}) == 1


def test_a_generation_uses_all_workers():
    all_there = threading.Barrier(8, timeout=60)
    result = swarm(strategy={"kind": "cma_es", "particles": 8}).minimise(
        lambda x: (all_there.wait(), bowl(x))[1], *BOX, evaluations=24, threads=8, time_limit=99)
    assert result.figures["search"]["failed"] == 0


@pytest.mark.parametrize("shared", [False, True])
def test_an_exception_fails_one_call_unless_all_fail(shared):
    search = swarm(objective={"shared": shared})
    calls = iter(range(10**6))
    with pytest.warns(UserWarning, match="ZeroDivisionError"):
        result = search.minimise(
            lambda x: 1 / 0 if next(calls) % 50 == 7 else bowl(x), *BOX)
    assert result.loss < 0.01
    with pytest.raises(KeyError, match="typo"):
        search.minimise(lambda x: {}["typo"], *BOX)
    with pytest.raises(SystemExit):
        search.minimise(lambda x: sys.exit(), *BOX)


def test_noise_is_no_lie_and_no_call_is_repeated_on_islands():
    islands = swarm(objective={"shared": False})
    random, calls = np.random.default_rng(0), []
    noisy = islands.minimise(
        lambda x: (calls.append(x.tobytes()), bowl(x) + 1e-9 * random.random())[1], *BOX)
    assert noisy.loss == pytest.approx(islands.minimise(bowl, *BOX).loss, abs=1e-6)
    assert len(set(calls)) == len(calls)


def test_a_failed_search_keeps_what_it_has_found():
    calls = iter(range(10**6))
    with pytest.raises(starling.RunFailed, match="evaluations_failed") as failure:
        swarm().minimise(lambda x: bowl(x) if next(calls) < 200 else {}["licence"], *BOX,
                         evaluations=1000, threads=1)
    assert isinstance(failure.value.__cause__, KeyError)
    result = failure.value.result
    assert result.loss == bowl(result.parameters[0]) == np.nanmin(result.evaluations["value"])


def test_a_process_that_crashes_or_hangs_is_a_failed_call(tmp_path):
    def simulate(point):
        if point["n"] == 1:
            os.kill(os.getpid(), signal.SIGKILL)
        if point["n"] == 2:
            (tmp_path / "pid").write_text(str(os.getpid()))
            signal.pause()
        return point["n"]

    result = swarm().search(simulate, variables={"n": range(1, 5)}, processes=True, time_limit=2)
    assert dict(zip(result.evaluations["n"], result.evaluations["status"])) == {
        1: "failed", 2: "timed_out", 3: "ok", 4: "ok"}
    assert not pathlib.Path("/proc", (tmp_path / "pid").read_text()).exists()


def test_the_search_does_not_wait_for_a_thread_that_hangs():
    calls, never = iter(range(10**6)), threading.Event()
    with pytest.warns(UserWarning, match="1 call is still running"):
        result = swarm().minimise(lambda x: never.wait() if next(calls) == 9 else bowl(x), *BOX,
                                  evaluations=50, time_limit=2)
    never.set()
    assert list(result.evaluations["status"]).count("timed_out") == 1


def test_a_killed_search_resumes_and_reports(tmp_path):
    script = ("import os, starling\ncalls = iter(range(99))\n"
              "starling.Swarm(checkpoint={'path': 'saved'}).minimise(\n"
              "    lambda x: os._exit(9) if next(calls) == 55 else ((x - 1.3) ** 2).sum(),\n"
              "    [-5] * 4, [5] * 4, evaluations=60, threads=1, time_limit=60)\n")
    path = os.pathsep.join([str(pathlib.Path(starling.__file__).parents[1]), *sys.path])
    assert subprocess.run([sys.executable, "-c", script], cwd=tmp_path,
                          env={**os.environ, "PYTHONPATH": path}).returncode == 9
    calls = []
    result = swarm().minimise(lambda x: (calls.append(x), bowl(x))[1], *BOX, evaluations=60,
                              resume=tmp_path / "saved", report=tmp_path / "out")
    assert len(calls) == 5
    assert result.loss == swarm().minimise(bowl, *BOX, evaluations=60).loss
    with open(tmp_path / "out/evaluations.csv", newline="") as file:
        assert min(float(row["value"]) for row in csv.DictReader(file)) == result.loss
    with pytest.raises(ValueError, match="variables"):
        swarm().minimise(bowl, [-5] * 4, [0] * 4, evaluations=70, resume=tmp_path / "saved")


def test_an_automatic_resume_warns_and_a_second_process_is_rejected(tmp_path):
    search, calls, said = swarm(checkpoint={"path": tmp_path / "saved"}), iter(range(999)), []

    def interrupted(x):
        if next(calls) == 20:
            with pytest.raises(ValueError, match="another process is running") as rejected:
                search.minimise(bowl, *BOX, evaluations=60, resume=tmp_path / "saved")
            said.append(rejected.value)
            raise KeyboardInterrupt
        return bowl(x)

    with pytest.raises(KeyboardInterrupt):
        search.minimise(interrupted, *BOX, evaluations=60, threads=1)
    assert said
    with pytest.warns(UserWarning, match="begin anew if the objective has changed"):
        search.minimise(bowl, *BOX, evaluations=60)


def test_a_start_is_taken_by_name_and_value(tmp_path):
    earlier = swarm().search(lambda p: p["x"] + (p["kind"] != "c"), evaluations=99,
                             variables={"x": (1, 2), "kind": list("abc")}, report=tmp_path)
    later = swarm().search(lambda p: 0, evaluations=1, start_from=tmp_path,
                           variables={"kind": list("czb"), "x": (0, 9), "y": 4})
    assert later.point == {**earlier.point, "y": 4}
    for variables, message in ({"z": (0, 1)}, "no variable z"), ({"kind": list("ab")}, "kind = c"):
        with pytest.raises(ValueError, match=message):
            swarm().search(lambda p: 0, start_from=tmp_path, variables=variables)


def test_a_masked_value_has_failed_and_a_call_blocks_no_signal():
    blocked = set()

    def masked(x):
        blocked.update(signal.pthread_sigmask(signal.SIG_BLOCK, []))
        return np.ma.masked if x[0] > 3 else 5 + x[0] ** 2

    assert swarm().minimise(masked, [-5], [5], evaluations=200).loss == pytest.approx(5)
    assert not blocked & {signal.SIGINT, signal.SIGTERM}


def test_a_program_a_start_and_a_target():
    result = swarm().search(["sh", "-c", 'echo $(($0 * $0 - 9))', "{n}"], target=-9, threads=1,
                            variables={"n": (-900, 900, "integer"), "kind": ["a", "b"]},
                            start={"n": 500, "kind": "b"})
    assert (result.evaluations["n"][0], result.evaluations["kind"][0]) == (500, "b")
    assert (result.loss, result.point["n"]) == (-9, 0)


def test_variables_of_a_swarm_file(tmp_path):
    (tmp_path / "s.yaml").write_text("objective:\n  evaluations: 200\n"
                                     "  variables: [{name: x, low: 0, high: 9}]\n")
    result = starling.Swarm(tmp_path / "s.yaml").search(lambda point: (point["x"] - 2) ** 2)
    assert result.point["x"] == pytest.approx(2, abs=1e-3)


@pytest.mark.parametrize("objective, keywords, message", [
    (bowl, {}, "variables: pass them"),
    (bowl, dict(low=[0], high=[1], variables={"a": (0, 1)}), "is a keyword of search"),
    (bowl, dict(variables={"a": [0, 1]}), r"write \(0, 1\) for a range"),
    (bowl, dict(variables={"a": ("x", "y")}), "a list of choices"),
    (bowl, dict(variables={"a": (0, 1, "log")}), "logarithmic"),
    (bowl, dict(variables={"a": (0, 1, "logarithmic")}), "above 0"),
    (bowl, dict(variables={"a": (0, 1)}, start={"b": 1}), "a value for each of a"),
    (bowl, dict(variables={"value": (0, 1)}), "value"),
    (bowl, dict(variables={"a": range(0, 10**9, 7)}), "at most 10000 choices"),
    (None, dict(variables={"a": (0, 1)}), "pass a function or a program"),
    (lambda x: None, dict(low=[0], high=[1]), "has returned None"),
    (lambda x: "1", dict(low=[0], high=[1]), "has returned '1'"),
    (lambda x: (1, 2), dict(low=[0], high=[1]), "further outputs in `constraints`"),
    (lambda x: {"value": 1}, dict(low=[0], high=[1], constraints=["g"]), "without 'g'")])
def test_mistakes_are_named(objective, keywords, message):
    with pytest.raises((TypeError, ValueError), match=message):
        getattr(swarm(), "minimise" if "low" in keywords else "search")(objective, **keywords)
