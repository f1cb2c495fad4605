"""Running federated programs on files and DataFrames."""
import json
import os
import signal
import subprocess
import threading

import numpy as np
import pandas as pd
import pytest

import starling.programs as sp
from starling.programs import control

GLM = {"formula": "cost ~ age + sex", "levels": {"sex": ["f", "m"]}}


@pytest.fixture
def frames():
    random = np.random.default_rng(3)

    def frame(rows):
        age, sex = random.integers(20, 90, rows), random.choice(["f", "m"], rows)
        cost = (0.5 * age + 3 * (sex == "m") + random.normal(size=rows)).round(4)
        return pd.DataFrame({"age": age, "sex": sex, "cost": cost, "old": age > 55})
    return {"east": frame(60), "north": frame(90), "west": frame(700)}


def design_of(frame):
    return np.column_stack([np.ones(len(frame)), frame.age, frame.sex == "m"])


def write(frames, folder, **how):
    folder.mkdir()
    for name, frame in frames.items():
        frame.to_csv(folder / f"{name}.csv", index=False, **how)
    return {name: folder / f"{name}.csv" for name in frames}


def test_a_regression_equals_the_pooled_one_and_predicts(frames):
    results = sp.bundled("glm", **GLM).run(frames)
    pooled = pd.concat(frames.values())
    expected = np.linalg.lstsq(design_of(pooled), pooled.cost, rcond=None)[0]
    table = pd.DataFrame(results.tables["coefficients"])
    np.testing.assert_allclose(table.estimate, expected, rtol=1e-9)
    assert table.name[0] == "Intercept" and "Intercept" in str(results)
    assert results.facts["rows"] == 850
    assert set(results.sites["east"].rows.values()) == {60}
    assert all(0 < site.numbers_sent <= site.numbers_max for site in results.sites.values())
    np.testing.assert_allclose(results.predict(frames["east"])["prediction"],
                               design_of(frames["east"]) @ expected, rtol=1e-9)


def test_the_command_builds_the_same_file_and_gives_the_same_results(frames, tmp_path):
    def command(*words):
        return subprocess.run([os.environ["STARLING_PROGRAM"], "program", *words], cwd=tmp_path,
                              check=True, capture_output=True, text=True).stdout

    command("build", "glm", "--formula", GLM["formula"], "--levels", "sex=f,m", "-o", "cli.onnx")
    program = sp.bundled("glm", **GLM)
    assert sp.load(tmp_path / "cli.onnx").hash == program.hash
    program.save(tmp_path / "python.onnx")
    write(frames, tmp_path / "sites")
    assert command("show", "python.onnx") == program.show()
    assert command("show", "python.onnx", "--data", "sites") == program.show(frames)
    printed = command("run", "python.onnx", "--data", "sites", "--json", "-")
    results = program.run(tmp_path / "sites")
    results.save(tmp_path / "report")
    assert json.loads((tmp_path / "report/results.json").read_text()) == json.loads(printed)
    assert {"report.html", "coefficients.csv"} <= set(os.listdir(tmp_path / "report"))
    with pytest.raises(FileExistsError):
        results.save(tmp_path / "sites")


def test_every_form_of_a_table_gives_the_same_bits(frames, tmp_path):
    def estimates(sites, **how):
        program = sp.bundled("glm", formula="cost ~ age + sex + old", levels=GLM["levels"])
        return program.run(sites, **how).tables["coefficients"]["estimate"].tolist()

    def each(change):
        return {name: change(frame) for name, frame in frames.items()}

    expected = estimates(frames)
    assert estimates(write(frames, tmp_path / "plain")) == expected
    assert estimates(write(frames, tmp_path / "german", sep=";", decimal=","),
                     table_format={"decimal": "comma"}) == expected
    assert estimates(each(lambda frame: frame.to_dict("list"))) == expected
    assert estimates(each(lambda frame: frame.convert_dtypes())) == expected
    assert estimates(each(lambda frame: frame.astype({"sex": "category"}))) == expected
    assert estimates(each(lambda frame: frame.astype(str))) == expected


@pytest.mark.parametrize("column", [
    [1, 2, None, 3], [1, 2, np.nan, 3], ["1", "2", "", "3"], ["1", "2", np.nan, "3"],
    pd.Series([1, 2, None, 3], dtype="Int64"), pd.Series(["1", "2", None, "3"], dtype="string"),
    np.ma.array([1, 2, 99, 3], mask=[0, 0, 1, 0])])
def test_a_row_with_a_missing_cell_is_dropped_and_counted(column):
    def body(g):
        g.output("x", g.data("table").column("x"))

    site = sp.Module("read", body).compile().run({"a": {"x": column}}).sites["a"]
    assert (site.outputs["x"].tolist(), site.dropped) == ([1, 2, 3], {"table": 1})


def test_lists_and_dicts_become_the_options_of_the_command():
    assert (sp.bundled("kmeans", columns=["a", "b, c"], clusters=2, start=np.eye(2), scale=True,
                       max_iterations=5, seed=None).hash
            == sp.bundled("kmeans", columns='a,"b, c"', clusters="2", start=["1.0,0.0", "0.0,1.0"],
                          scale="true", max_iterations="5").hash)
    with pytest.raises(ValueError, match="famly.*accepted"):
        sp.bundled("glm", formula="y ~ x", famly="binomial")
    with pytest.raises(ValueError, match="accepted: summary"):
        sp.bundled("lm")


def test_training_programs_need_the_consent_of_the_policy(frames):
    task = {"target": "old", "levels": {"old": ["False", "True"]}, "rounds": 2}
    fedavg = sp.bundled("fedavg", columns=["age", "cost"], steps=2, scale=True, **task)
    split = sp.bundled("split", site={"a": ["age"], "b": ["cost"]}, target_site="a", **task)
    halves = {"a": frames["east"][["age", "old"]], "b": frames["east"][["cost"]]}
    for program, sites, policy in [(fedavg, frames, {"components": ["mlp"]}),
                                   (split, halves, {"reveal": True})]:
        with pytest.raises(sp.ProgramRejected) as caught:
            program.run(sites)
        assert caught.value.kind == "policy"
        assert all(site.numbers_sent for site in program.run(sites, policy=policy).sites.values())


def test_a_policy_rejects_a_program_or_stops_it(frames, tmp_path):
    program = sp.bundled("glm", **GLM)
    (tmp_path / "policy.yaml").write_text("columns: [age, cost]\n")
    with pytest.raises(sp.ProgramRejected, match="sex") as rejected:
        program.run(frames, policy=tmp_path / "policy.yaml")
    assert (rejected.value.kind, rejected.value.place) == ("policy", "east")
    with pytest.raises(sp.ProgramFailed) as stopped:
        program.run(frames, policy={"smallest_cell": 50, "budget": np.inf})
    assert (stopped.value.kind, stopped.value.place) == ("policy", "east")


def test_separation_is_a_failure(frames):
    with pytest.raises(sp.ProgramFailed, match="(?i)separat") as caught:
        sp.bundled("glm", formula="old ~ age", family="binomial").run(
            frames, policy={"smallest_cell": 0})
    assert caught.value.kind == "no_answer"


@pytest.mark.parametrize("sites, how, error, text", [
    ([{}], {}, TypeError, "dict"),
    ("absent", {}, ValueError, "not a folder"),
    ({"a": np.ones((9, 2))}, {}, TypeError, "DataFrame"),
    ({"a": "absent.csv"}, {}, ValueError, "absent.csv"),
    ({"a": {"y": [1, 2], "x": [1]}}, {}, ValueError, "'x'"),
    ({"a": {"y": [1, 2], "x": [1, np.inf]}}, {}, ValueError, "inf"),
    ({"a": {"y": [1, 2]}}, {}, ValueError, "'x'"),
    ({"a": pd.DataFrame([[1, 2]], columns=["x", "x"])}, {}, ValueError, "one column"),
    ({"a": {}}, {"policy": {"smalest_cell": 3}}, ValueError, "did you mean smallest_cell"),
    ({"a": {}}, {"table_format": {"decimal": "comma"}}, ValueError, "in memory"),
    ({"a": "a.csv"}, {"table_format": {"label": "y"}}, ValueError, "unknown key"),
    ({"a": {}}, {"settings": {"b": {}}}, ValueError, "neither a site"),
    ({}, {}, ValueError, "site")])
def test_bad_input_is_named(sites, how, error, text):
    with pytest.raises(error, match=text):
        sp.bundled("glm", formula="y ~ x").run(sites, **how)


def test_a_file_that_is_no_compiled_program_is_rejected(tmp_path):
    (tmp_path / "text").write_text("age,sex\n")
    (tmp_path / "recorded").write_bytes(sp.Module("m", lambda g: None).build())
    for name, kind in [("text", "malformed"), ("recorded", "not_compiled")]:
        with pytest.raises(sp.ProgramRejected, match=name) as caught:
            sp.load(tmp_path / name)
        assert caught.value.kind == kind


def counting(iterations):
    def body(g):
        def step(x):
            total = x + g.sum("rows", sp.total(table))
            control.emit("total", total)
            return total
        table = g.data("second").column("x")
        g.output("total", g.repeat(iterations, g.zeros([]), step))
    return sp.Module("counting", body).compile()


def test_a_slot_gets_its_own_table_and_emitted_values_arrive():
    seen = []
    counting(3).run({"a": None}, slot_tables={"a": {"second": {"x": [1] * 5}}},
                    on_emit=lambda *event: seen.append(event))
    assert seen == [("centre", "total", total) for total in (5, 10, 15)]
    with pytest.raises(ZeroDivisionError):
        counting(3).run({"a": {"x": [1] * 5}}, on_emit=lambda *event: 1 // 0)


def test_other_threads_run_meanwhile_and_ctrl_c_ends_a_run():
    started = threading.Event()

    def interrupt():
        started.wait()
        signal.raise_signal(signal.SIGINT)

    threading.Thread(target=interrupt, daemon=True).start()
    previous = signal.signal(signal.SIGINT, signal.default_int_handler)
    try:
        with pytest.raises(KeyboardInterrupt):
            counting(1_000_000).run({"a": {"x": [1] * 5}}, on_emit=lambda *event: started.set())
    finally:
        signal.signal(signal.SIGINT, previous)
