"""`aggregate` and `load_data`."""
import numpy as np
import pytest

import starling

ROWS = np.array([[1, 2, 5], [1, 4, 6], [99, 3, 7]])


@pytest.mark.parametrize("updates", [
    *(ROWS.astype(kind) for kind in ("u1", "i8", ">i4", "f2", "f4", ">f4", "f8", "g", object)),
    ROWS.tolist(), list(ROWS), np.asfortranarray(ROWS, "f4"), ROWS.astype("f4")[::-1],
    np.repeat(ROWS, 2, axis=1).astype("f4")[:, ::2],
    np.frombuffer(b"." + ROWS.astype("f4").tobytes(), "f4", offset=1).reshape(3, 3),
])
def test_the_median_is_the_same_for_any_dtype_and_strides(updates):
    found = starling.aggregate(updates, rule="median")
    assert found.tolist() == [1, 3, 6]
    assert found.dtype == np.float32 and found.flags.writeable and found.flags.c_contiguous


def test_broadcast_boolean_and_non_finite_rows():
    assert starling.aggregate(np.broadcast_to(np.float32([1, 2]), (5, 2))).tolist() == [1, 2]
    assert starling.aggregate([[True, False], [True, True]]).tolist() == [1, 0.5]
    assert starling.aggregate([[1, 2], [3, 4], [np.nan, 0], [1e300, 0]]).tolist() == [2, 3]


def test_settings_take_effect_as_numpy_scalars_too():
    clipped = starling.aggregate([[3, 4]], before="clipping", norm_max=np.float32(1),
                                 seed=np.int64(1))
    np.testing.assert_allclose(clipped, [0.6, 0.8], rtol=1e-6)
    rows = [[0], [1], [2], [3], [100]]
    assert starling.aggregate(rows, "trimmed_mean", np.int64(1)).tolist() == [2]
    assert starling.aggregate(rows, "trimmed_mean", byzantine_ratio=0.2).tolist() == [2]
    assert starling.aggregate(rows, "monna", 1, trusted=0).tolist() == [1.5]


@pytest.mark.parametrize("updates, keywords, message", [
    ([1, 2], {}, r"shape \(2,\)"),
    (np.ones((0, 3)), {}, r"shape \(0, 3\)"),
    (ROWS * 1j, {}, "complex"),
    ([["a", "b"]], {}, "real numbers"),
    ([[np.nan]], {}, "finite"),
    (ROWS, {"byzantine": -1}, "byzantine"),
    (ROWS, {"rule": "fltrust"}, "'trusted'"),
    (ROWS, {"rule": "fltrust", "trusted": 3}, "from 0 to 2"),
])
def test_bad_arguments_are_named(updates, keywords, message):
    with pytest.raises(ValueError, match=message):
        starling.aggregate(updates, **keywords)


@pytest.mark.parametrize("call, meant", [
    (lambda: starling.aggregate(ROWS, byzantin=1), "byzantine"),
    (lambda: starling.aggregate(ROWS, normmax=1), "norm_max"),
    (lambda: starling.load_data(sample=100), "samples"),
    (lambda: starling.load_data(random_state=1), "seed"),
])
def test_an_unknown_keyword_is_a_type_error_with_a_suggestion(call, meant):
    with pytest.raises(TypeError, match=f"did you mean '{meant}'") as raised:
        call()
    assert isinstance(raised.value, ValueError)


def test_keys_that_only_a_run_uses_give_a_warning():
    with pytest.warns(UserWarning, match="'detect' has no effect") as caught:
        starling.aggregate(ROWS, detect="distance")
    assert caught[0].filename == __file__
    with pytest.warns(UserWarning, match="'partition' has no effect"):
        starling.load_data(samples=10, side=4, partition={"kind": "dirichlet"})


def test_loaded_examples_are_those_of_the_file(tmp_path):
    inputs, labels = np.arange(60.0).reshape(30, 2), np.arange(30) % 10
    np.savez(tmp_path / "é😀.npz", x=inputs, y=labels)
    train, test = starling.load_data("npz", path=tmp_path / "é😀.npz", scale="none",
                                     test_fraction=np.float32(0.2))
    # A hash holds each row out with that probability, and this seed only one of these.
    assert (len(train.targets), len(test.targets), train.targets.dtype) == (29, 1, np.int64)
    assert sorted([*train.inputs[:, 0], *test.inputs[:, 0]]) == list(inputs[:, 0])
    for part in (train, test):
        rows = (part.inputs[:, 0] / 2).astype(int)
        np.testing.assert_array_equal(part.inputs, inputs[rows])
        np.testing.assert_array_equal(part.targets, labels[rows])


def test_digits_have_ten_labels():
    assert set(starling.load_data(samples=100, side=4)[0].targets) == set(range(10))


def test_a_table_is_loaded_whole_with_its_dates_and_its_quantity(tmp_path):
    days = np.datetime64("2024-01-01") + (np.arange(200) * 7 % 200).astype("m8[D]")
    (tmp_path / "t.csv").write_text("came,y\n" + "".join(
        f"{day},{i * 13 % 50}\n" for i, day in enumerate(days)))
    train, test = starling.load_data("csv", path=tmp_path / "t.csv")
    assert len(train.inputs) + len(test.inputs) == 200
    assert train.inputs.shape[1] == 1 and train.targets.dtype == np.float32
