"""`load(...).predict` and `.probabilities`, compared with `starling predict`."""
import json
import os
import subprocess
import warnings

import numpy as np
import pandas as pd
import pytest

import starling

pytestmark = pytest.mark.filterwarnings("error::UserWarning")


def program(*words):
    done = subprocess.run([os.environ["STARLING_PROGRAM"], *map(str, words)], text=True,
                          capture_output=True, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout


def assert_as_command(folder, examples, file, site=""):
    rows = json.loads(program("predict", folder, file, "--json",
                              *(["--site", site] if site else [])))["rows"]
    model = starling.load(folder)
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        predicted = model.predict(examples, site)
        probabilities = model.probabilities(examples, site)
    if model.classes:
        assert predicted == [row["predicted"] for row in rows]
        # The command prints six digits.
        np.testing.assert_allclose(probabilities, [row["probabilities"] for row in rows], rtol=1e-5)
    else:
        np.testing.assert_array_equal(predicted, np.float32([row["predicted"] for row in rows]))


def train(folder, data, **sections):
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        starling.Swarm(nodes=2, data=data, **{"model": {"kind": "softmax"}, **sections}).train(
            rounds=3, virtual_time=True, report=folder / "run")
    return folder / "run"


def train_on(folder, frame, header=True, **data):
    frame.to_csv(folder / "train.csv", index=False, header=header)
    model = {"kind": "linear" if data.get("regression") else "softmax"}
    return train(folder, {"kind": "csv", "path": folder / "train.csv", **data}, model=model)


def written(folder, frame, **keywords):
    frame.to_csv(folder / "new.csv", index=False, **keywords)
    return folder / "new.csv"


def leaves(rows=150):
    random = np.random.default_rng(1)
    kind = random.integers(3, size=rows)
    return pd.DataFrame({
        "length": random.normal(4 + 2 * kind).round(2),
        "width": np.where(random.random(rows) < 0.1, np.nan, random.normal(30 + kind).round(1)),
        "soil": np.array(["clay", "sand", 'wet, "peat"'])[(kind + (random.random(rows) < 0.5)) % 3],
        "shade": random.random(rows) < 0.2 + 0.3 * kind,
        "kind": np.array(["ash", "elm", "oak"])[kind]})


@pytest.fixture(scope="module")
def mixed(tmp_path_factory):
    return train_on(tmp_path_factory.mktemp("mixed"), leaves(), columns=[{"length": 10}])


@pytest.fixture(scope="module")
def numeric(tmp_path_factory):
    frame = leaves()[["length", "width", "kind"]].dropna()
    return train_on(tmp_path_factory.mktemp("numeric"), frame)


NEW = pd.DataFrame({"note": ["#", "two\nlines", None, "7"], "SHADE": [True, False, None, True],
                    "soil": ["SAND", 'wet, "peat"', None, "clay"], "Width": [30, None, 31, 33],
                    "length": [4.1, 8.3, 6.0, None]})
NULLABLE = {"SHADE": "boolean", "soil": "string", "Width": "Int64", "length": "Float32"}


@pytest.mark.parametrize("examples", [
    NEW, NEW[NEW.columns[::-1]], NEW.astype(NULLABLE), NEW.astype(NULLABLE).astype(object),
    NEW.astype("category"), NEW.astype({"length": "float32"}), NEW.set_index(["length", "soil"]),
    NEW.astype(object).where(NEW.notna(), pd.NaT), NEW.assign(when=pd.Timestamp(0), bag=[[1]] * 4),
    NEW.to_dict("list"), dict(NEW.items()), {name: NEW[name].to_numpy() for name in NEW},
    NEW.to_dict("records"), [row.dropna().to_dict() for _, row in NEW.iterrows()],
    list(NEW.itertuples()), NEW.to_records(),
])
def test_a_table_in_any_form_is_read_by_column_name(mixed, tmp_path, examples):
    assert_as_command(mixed, examples, written(tmp_path, NEW))


def test_one_record_one_row_and_no_rows(mixed, tmp_path):
    for one in (NEW.iloc[0], NEW.iloc[0].to_dict(), NEW[:1]):
        assert_as_command(mixed, one, written(tmp_path, NEW[:1]))
    model = starling.load(mixed)
    for none in (NEW[:0], [], np.empty((0, len(model.input_names)))):
        assert model.predict(none) == []
        assert model.probabilities(none).shape == (0, 3)


def test_a_path_is_read_as_the_command_reads_it(mixed, tmp_path):
    file = written(tmp_path, NEW, sep=";", decimal=",")
    assert_as_command(mixed, file, file)
    with pytest.raises(ValueError, match="absent.csv"):
        starling.load(mixed).predict(str(tmp_path / "absent.csv"))


def test_what_the_command_remarks_on_is_a_warning(mixed, numeric):
    with pytest.warns(UserWarning, match="'soil' has words that were not learned from.*'ice'"):
        starling.load(mixed).predict(NEW.assign(soil="ice"))
    for empty in ([[4, 30], [None, pd.NA]], {"length": [4, None], "width": [30, None]}):
        with pytest.warns(UserWarning, match="no input at all.*row 2") as caught:
            assert len(starling.load(numeric).predict(empty)) == 2
        assert caught[0].filename == __file__


@pytest.mark.parametrize("examples, message", [
    (pd.DataFrame({"length": [4], "breadth": [30]}), "'width'"),
    (pd.DataFrame([[4, 30, 31]], columns=["length", "width", "width"]), "one column named 'width'"),
    ({"length": [4, "long"], "width": [30, 30]}, "2.*'long'"),
    ({"length": [4, np.inf], "width": [30, 30]}, "inf"),
    ({"length": [4, 5], "width": [30]}, "2 in 'length', 1 in 'width'"),
    ({"length": [4, 5], "width": 30}, "'width'.*one value for each row"),
    ([{"length": 4, "width": 30}, [4, 30]], r"examples\[1\]"),
    ({}, "no column"),
    (np.ones((4, 3)), r"2 inputs \(length, width\).*\(4, 3\)"),
    (np.ones((2, 1)), "2 inputs"), (np.ones(5), "2 inputs"), (np.ones((0, 3)), "2 inputs"),
    (pd.DataFrame(np.ones((4, 3))), "2 inputs"), (None, "2 inputs"),
    ([[4, 30], [4, 1e300]], r"examples\[1, 1\]"),
    ([[4, "wide"]], "real numbers"), (np.ones((1, 2), complex), "complex"),
])
def test_examples_that_do_not_fit_are_rejected(numeric, examples, message):
    with pytest.raises(ValueError, match=message):
        starling.load(numeric).predict(examples)


def test_a_flat_array_is_read_as_rows_with_a_warning(numeric):
    model, rows = starling.load(numeric), np.array([[4, 30], [8, 31]])
    with pytest.warns(UserWarning, match="read as 2 rows of 2 inputs"):
        assert model.predict(rows.ravel()) == model.predict(rows)


ROWS = np.array([[4, 30], [8, np.nan], [np.nan, 32]])


@pytest.mark.parametrize("examples", [
    ROWS, ROWS.tolist(), np.asfortranarray(ROWS, ">f4"), np.repeat(ROWS, 2, 1).astype("f4")[:, ::2],
    np.ma.masked_equal(np.nan_to_num(ROWS).astype(int), 0), pd.DataFrame(ROWS),
    pd.DataFrame(ROWS).astype("Int64"),
])
def test_an_array_is_read_by_position_and_its_gaps_are_filled(numeric, tmp_path, examples):
    frame = pd.DataFrame(ROWS, columns=["length", "width"])
    assert_as_command(numeric, examples, written(tmp_path, frame))


def test_a_table_without_a_header_has_pandas_column_numbers(tmp_path):
    frame = leaves()[["length", "soil", "width", "kind"]]
    run = train_on(tmp_path, frame, header=False)
    read = pd.read_csv(tmp_path / "train.csv", header=None)
    assert_as_command(run, read, tmp_path / "train.csv")
    assert_as_command(run, read.drop(columns=3), tmp_path / "train.csv")


def test_a_number_is_predicted_for_each_row_of_a_single_column(tmp_path):
    run = train_on(tmp_path, leaves()[["width", "length"]], regression=True)
    frame = pd.DataFrame({"width": [29, None, 33], "id": [1, 2, 3]})
    assert_as_command(run, frame[["width"]], written(tmp_path, frame))
    assert starling.load(run).predict(frame[:0]).shape == (0,)


def test_unit_factors_are_those_of_the_site(tmp_path):
    frame = leaves(300)[["length", "width", "kind"]].dropna()
    frame[::2].to_csv(tmp_path / "north.csv", index=False)
    south = frame[1::2].assign(length=lambda rows: rows.length * 100)
    south.to_csv(tmp_path / "south.csv", index=False)
    hosts = [{"name": "north", "address": "127.0.0.1:1", "nodes": 1},
             {"name": "south", "address": "127.0.0.1:2", "nodes": 1, "columns": [{"length": 0.01}]}]
    run = train(tmp_path, {"kind": "csv", "path": tmp_path / "{host}.csv"}, hosts={"list": hosts})
    file = written(tmp_path, south[:20])
    assert_as_command(run, south[:20], file, site="south")
    assert_as_command(run, south[:20][["length", "width"]].to_numpy(), file, site="south")
    assert_as_command(run, south[:20], file)
    with pytest.warns(UserWarning, match="no site is named.*the argument 'site'"):
        starling.load(run).predict(south[:20])
    with pytest.warns(UserWarning, match="no site is named"):
        starling.load(run).predict([[4, 30]])
    with pytest.raises(ValueError, match="accepted: north, south"):
        starling.load(run).predict(south, site="east")


def test_pictures_keep_their_shape_also_for_onnx(tmp_path):
    run = train(tmp_path, {"samples": 100, "side": 6})
    pictures = starling.load_data(samples=30, side=6)[1].inputs
    np.save(tmp_path / "all.npy", pictures)
    np.save(tmp_path / "one.npy", pictures[:1])
    program("export", run, "-o", tmp_path / "model.onnx")
    for model in (run, tmp_path / "model.onnx"):
        for examples in (pictures, pictures[:, np.newaxis], pictures.reshape(6, 36)):
            assert_as_command(model, examples, tmp_path / "all.npy")
        assert_as_command(model, pictures[0], tmp_path / "one.npy")
        with pytest.raises(ValueError, match="36 inputs"):
            starling.load(model).predict(np.zeros((4, 3, 3)))


def test_a_model_of_sentences_takes_texts(tmp_path):
    texts = [f"{'win a prize' if i % 2 else 'see you, then'} {i}" for i in range(40)]
    file = written(tmp_path, pd.DataFrame({"text": texts, "kind": ["ham", "spam"] * 20}))
    run = train(tmp_path, {"kind": "sentences", "path": file, "length": 16},
                model={"kind": "network", "stack": ["embed_text 64", "dense auto"]})
    frame = pd.DataFrame({"id": [1, 2], "text": ['a "prize", é', "see\nyou"]})
    for examples in (frame, frame[["text"]], frame.text, list(frame.text)):
        assert_as_command(run, examples, written(tmp_path, frame))
    with pytest.raises(ValueError, match="2 of 3 rows"):
        starling.load(run).predict(["win", "", "you"])


@pytest.mark.parametrize("dtype", [np.float32, np.int64])
def test_a_run_of_python_members_has_arrays_but_cannot_predict(tmp_path, dtype):
    arrays = {"layers.0.weight": np.ones((2, 2), np.float32), "layers.0.bias": np.ones(2, dtype)}

    class Client(starling.NumPyClient):
        def get_parameters(self, config):
            return arrays

        def fit(self, parameters, config):
            return {name: one + 1 for name, one in parameters.items()}, 1, {}

    starling.Swarm(nodes=2).train(lambda node: Client(), rounds=1, report=tmp_path / "run")
    model = starling.load(tmp_path / "run")
    assert model.parameters.tolist() == [2] * 6
    assert {name: one.dtype for name, one in model.arrays().items()} == {
        name: one.dtype for name, one in arrays.items()}
    with pytest.raises(RuntimeError, match="Python members.*state_dict"):
        model.predict([[1, 2]])
    np.save(tmp_path / "rows.npy", np.ones((1, 2)))
    with pytest.raises(AssertionError, match="Python members.*state_dict"):
        program("predict", tmp_path / "run", tmp_path / "rows.npy")


def test_dates_give_the_same_answers_in_every_container(tmp_path):
    frame = pd.DataFrame({"day": pd.to_datetime(["2020-01-01", "2020-01-02"] * 50),
                          "kind": ["ash", "oak"] * 50})
    model, rows = starling.load(train_on(tmp_path, frame)), frame[["day"]][:2]
    for examples in rows.to_dict("records"), rows.to_dict("list"), rows.to_dict():
        np.testing.assert_array_equal(model.probabilities(examples), model.probabilities(rows))
