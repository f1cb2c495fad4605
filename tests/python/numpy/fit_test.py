"""`Swarm.fit` gives a table in memory what the command line gives its file."""
import numpy as np
import pytest

import starling


def patients(count):
    draw = np.random.default_rng(1)
    income = draw.normal(30_000, 8_000, count)
    ward = draw.choice(["north", "south", "NA"], count)
    cost = 0.01 * income + 200 * (ward == "NA") + draw.normal(0, 10, count)
    income[::17] = np.nan
    return {"income": income.round(), "ward": ward.tolist(), "cost": cost.round(2)}


def test_columns_give_the_model_of_their_file(tmp_path):
    table = patients(600)
    table["ward"] = [one.replace("NA", "east") for one in table["ward"]]
    (tmp_path / "t.csv").write_text("income,ward,cost\n" + "".join(
        f"{a},{b},{c}\n" for a, b, c in zip(*table.values())))
    swarm = starling.Swarm()
    assert len({swarm.fit(one, "cost").figures["model_hash"]
                for one in (table, tmp_path / "t.csv")}) == 1


def test_the_saved_model_predicts_in_the_unit_of_the_label(tmp_path):
    result = starling.Swarm().fit(patients(600), "cost", report=tmp_path / "run")
    assert not result.figures["diagnosis"]
    predicted = starling.load(tmp_path / "run").predict(
        {"ward": ["north", "NA"], "income": [30_000, 30_000]})
    assert predicted == pytest.approx([300, 500], abs=20)


def test_a_label_that_cannot_be_learned_gets_a_diagnosis():
    table = {"x": np.arange(300) * 1.5, "y": np.random.default_rng(1).choice(["a", "b"], 300)}
    assert "learned nothing" in starling.Swarm().fit(table, "y").figures["diagnosis"]


def test_wrong_tables_are_named():
    swarm = starling.Swarm()
    with pytest.raises(ValueError, match="one column named 'price'"):
        swarm.fit(patients(50), "price")
    with pytest.raises(ValueError, match="2 numbers or texts in column 'y'"):
        swarm.fit({"x": [1, 2], "y": [1]}, "y")
    with pytest.raises(TypeError, match="a DataFrame or a dict of columns"):
        swarm.fit(np.zeros((5, 2)))


def test_the_types_of_a_data_frame_count(tmp_path):
    pandas = pytest.importorskip("pandas")
    draw = np.random.default_rng(1)
    weight = draw.uniform(10, 40, 900)
    weight[:5] = np.nan
    frame = pandas.DataFrame({"band": pandas.cut(weight, [10, 20, 25, 30, 40]),
                              "stay": pandas.to_timedelta(draw.integers(1, 72, 900), "h")})
    code = 100 + 3 * frame.band.cat.codes + frame.stay.dt.days
    frame["code"] = pandas.Categorical(code.astype(str))
    starling.Swarm().fit(frame, "code", report=tmp_path / "run")
    predicted = starling.load(tmp_path / "run").predict(frame[20:])
    assert np.mean(np.array(predicted) == np.array(frame.code[20:])) > 0.95
