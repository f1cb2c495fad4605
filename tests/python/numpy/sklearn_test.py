"""scikit-learn estimators as members."""
import numpy as np
import pandas as pd
import pytest
import scipy.sparse
import threadpoolctl
from sklearn import base, ensemble, linear_model as linear, pipeline
from sklearn.metrics import log_loss, mean_squared_error
from sklearn.neural_network import MLPClassifier, MLPRegressor

import starling
from starling.sklearn import Member

pytestmark = pytest.mark.filterwarnings("error::UserWarning")

CLASSES = ["ash", "elm", "oak"]
RANDOM = np.random.default_rng(0)
X = pd.DataFrame(RANDOM.normal(size=(600, 3)), columns=["width", "length", "age"])
KIND = np.array(CLASSES)[X.to_numpy().argmax(axis=1)]
HEIGHT = X.to_numpy() @ [1.0, -2.0, 0.5] + 10
TEST = slice(450, None)


@pytest.fixture(autouse=True, scope="module")
def one_blas_thread():
    """More only wait for each other on such small arrays."""
    with threadpoolctl.threadpool_limits(1):
        yield


def classifier(estimator, node, inputs=X, **keywords):
    """Each of three sites lacks one class."""
    rows = [i for i in range(node, 450, 3) if KIND[i] != CLASSES[node]]
    train = inputs.iloc[rows] if hasattr(inputs, "iloc") else inputs[rows]
    return Member(estimator, train, KIND[rows], (inputs[TEST], KIND[TEST]), classes=CLASSES,
                  **keywords)


def regressor(estimator, node, y=HEIGHT, **keywords):
    return Member(estimator, X[node:450:3], y[node:450:3], (X[TEST], y[TEST]), **keywords)


def train(member, rounds=6, sections=None, **keywords):
    swarm = starling.Swarm(nodes=3, topology={"kind": "mesh"}, **sections or {})
    return swarm.train(member, rounds=rounds, virtual_time=True, **keywords)


@pytest.mark.parametrize("estimator", [
    linear.LogisticRegression(max_iter=3), linear.LogisticRegression(class_weight="balanced"),
    linear.SGDClassifier(loss="log_loss"), linear.SGDClassifier(), linear.Perceptron(),
    MLPClassifier((8,), learning_rate_init=0.03, batch_size=20),
], ids=repr)
def test_classifiers_learn_classes_that_a_site_lacks(estimator):
    result = train(lambda node: classifier(estimator, node))
    fitted = classifier(estimator, 0).fitted(result)
    best_of_one_site = max(np.mean(KIND[TEST] != absent) for absent in CLASSES)
    assert result.accuracy > best_of_one_site
    assert fitted.score(X[TEST], KIND[TEST]) == pytest.approx(result.accuracy)
    assert fitted.get_params() == estimator.get_params()
    assert not hasattr(estimator, "classes_")
    if hasattr(fitted, "predict_proba"):
        loss = log_loss(KIND[TEST], fitted.predict_proba(X[TEST]))
        assert result.loss == pytest.approx(loss, rel=1e-4)


@pytest.mark.parametrize("estimator, keywords", [
    (linear.SGDRegressor(), {"epochs": 3}), (linear.Lasso(0.01), {}),
    (linear.ElasticNet(0.01), {}), (linear.HuberRegressor(), {}), (linear.PoissonRegressor(), {}),
    (linear.MultiTaskLasso(0.01), {"y": np.c_[HEIGHT, -HEIGHT]}),
    (MLPRegressor(hidden_layer_sizes=(8,), solver="sgd", batch_size=10), {"epochs": 2}),
], ids=repr)
def test_regressors_have_a_squared_error_and_no_accuracy(estimator, keywords):
    result = train(lambda node: regressor(estimator, node, **keywords))
    fitted = regressor(estimator, 0, **keywords).fitted(result)
    error = mean_squared_error(keywords.get("y", HEIGHT)[TEST], fitted.predict(X[TEST]))
    assert result.loss == pytest.approx(error, rel=1e-3, abs=1e-9)
    assert result.loss < 0.1 * HEIGHT.var()
    assert np.isnan(result.accuracy)


SITES = slice(0, 2), slice(2, 60), slice(60, 450)  # the first has fewer rows than columns
# Each site has other years, a year is far from zero, and the last two columns add up to 1.
UNEVEN = X.assign(year=2000 + np.arange(600) / 30, tall=1.0 * (X.length > 0),
                  short=1.0 * (X.length <= 0))
GROWTH = ((UNEVEN.year - 2005) ** 2 + UNEVEN.tall).to_numpy() + HEIGHT + RANDOM.normal(size=600)


def pooled(estimator, inputs, y, rounds, sections=None, **keywords):
    def member(node):
        own = inputs[np.roll(inputs.columns, node)] if hasattr(inputs, "columns") else inputs
        return Member(estimator, own[SITES[node]], y[SITES[node]], (own[TEST], y[TEST]), **keywords)

    swarm = starling.Swarm(nodes=3, **{"topology": {"kind": "star"}, **(sections or {})})
    result = swarm.train(member, rounds=rounds, virtual_time=True)
    return member(0).fitted(result), result


@pytest.mark.parametrize("estimator, y, keywords", [
    (linear.LinearRegression(), GROWTH, {}), (linear.Ridge(50), GROWTH, {}),
    (linear.Ridge(50, fit_intercept=False), GROWTH, {}),
    (linear.Ridge([1, 500]), np.c_[GROWTH, HEIGHT], {}),
    (linear.RidgeClassifier(50), KIND, {"classes": CLASSES}),
    (linear.RidgeClassifier(50, class_weight={True: 3}), KIND == "oak", {"classes": [False, True]}),
], ids=lambda value: type(value).__name__)
def test_least_squares_give_the_fit_on_the_pooled_rows(estimator, y, keywords):
    fitted, _ = pooled(estimator, UNEVEN, y, 3, **keywords)
    expected = base.clone(estimator).fit(UNEVEN[:450], y[:450])
    for name in "coef_", "intercept_":  # float32 has seven digits, and a year takes two more
        np.testing.assert_allclose(getattr(fitted, name), getattr(expected, name), rtol=1e-4,
                                   atol=1e-5, strict=True)


@pytest.mark.parametrize("kind", ["star", "mesh", "hierarchical"])
def test_one_round_suffices_for_columns_around_zero(kind):
    sparse = scipy.sparse.csr_matrix(X.to_numpy())
    fitted, result = pooled(linear.Ridge(50), sparse, GROWTH, 1, {"topology": {"kind": kind}})
    expected = linear.Ridge(50).fit(X.to_numpy()[:450], GROWTH[:450])
    np.testing.assert_allclose(fitted.coef_, expected.coef_, rtol=1e-4)
    error = mean_squared_error(GROWTH[TEST], expected.predict(X.to_numpy()[TEST]))
    assert result.loss == pytest.approx(error, rel=1e-4)


def test_least_squares_reject_what_would_not_be_the_pooled_fit():
    with pytest.raises(ValueError, match="'year'.*two or more"):
        pooled(linear.Ridge(), UNEVEN, GROWTH, 1)
    for key, sections in (("topology.kind", {"topology": {"kind": "ring"}}),
                          ("aggregation.rule", {"aggregation": {"rule": "median"}}),
                          ("rounds.sample", {"rounds": {"sample": 0.5}})):
        with pytest.raises(ValueError, match=f"{key}.*fit on all rows"):
            pooled(linear.Ridge(), X, GROWTH, 3, sections)
    with pytest.raises(ValueError, match="at most 2000 columns"):
        train(lambda _: Member(linear.Ridge(), np.zeros((2, 2001)), [0, 1]))


@pytest.mark.parametrize("kind", ["mesh", "ring"])
def test_a_least_squares_run_of_an_earlier_release_goes_on_with_weights(tmp_path, kind):
    def earlier(node):
        member = regressor(linear.Ridge(), node)
        member._sends_moments = False
        del member._join_run
        return member

    swarm = starling.Swarm(nodes=3, topology={"kind": kind},
                           checkpoint={"every": 1, "path": tmp_path / "state"})
    stored = swarm.train(earlier, rounds=1)
    resumed = swarm.train(lambda node: regressor(linear.Ridge(), node), rounds=2,
                          resume=tmp_path / "state")
    assert [one["round"] for one in resumed.history] == [2]
    assert list(resumed.arrays()) == ["coef[age]", "coef[length]", "coef[width]", "intercept"]
    np.testing.assert_allclose(resumed.parameters, stored.parameters, rtol=1e-2)


def test_a_least_squares_model_of_an_earlier_release_has_weights():
    stored = {"coef[age]": 0.5, "coef[length]": -2.0, "coef[width]": 1.0, "intercept": 10.0}
    np.testing.assert_allclose(regressor(linear.Ridge(), 0).fitted(stored).predict(X), HEIGHT)


def test_column_order_and_sparse_storage_change_nothing(tmp_path):
    estimator = linear.LogisticRegression(max_iter=3)

    def weights(inputs_of):
        result = train(lambda node: classifier(estimator, node, inputs_of(node)), rounds=2)
        return classifier(estimator, 0, inputs_of(0)).fitted(result).coef_

    expected = weights(lambda node: X.to_numpy())
    for inputs_of in (lambda node: X[np.roll(X.columns, node)],
                      lambda node: scipy.sparse.csr_matrix(X.to_numpy())):
        np.testing.assert_allclose(weights(inputs_of), expected, atol=1e-5)


def test_the_saved_model_becomes_an_estimator_of_the_same_columns(tmp_path):
    estimator = linear.SGDClassifier()
    result = train(lambda node: classifier(estimator, node), rounds=1, report=tmp_path)
    member, saved = classifier(estimator, 0), starling.load(tmp_path)
    np.testing.assert_array_equal(member.fitted(saved).coef_, member.fitted(result).coef_)
    with pytest.raises(ValueError, match=r"coef\[days\].*same estimator, columns and classes"):
        classifier(estimator, 0, X.rename(columns={"age": "days"})).fitted(saved)


def test_sites_with_other_columns_end_the_run():
    with pytest.raises(ValueError, match=r"coef\[(age|days)\]"):
        train(lambda node: classifier(linear.Perceptron(), node,
                                      X.rename(columns={"age": "days"} if node else {})))


def test_two_classes_and_a_site_with_one_class_or_no_rows():
    y = KIND == "oak"
    rows = [np.flatnonzero(~y[:450])[:50], np.arange(450), np.arange(0)]
    with pytest.warns(UserWarning, match="node 2 has trained on 0 examples"):
        result = train(lambda node: Member(
            linear.LogisticRegression(max_iter=3), X.iloc[rows[node]], y[rows[node]],
            (X[TEST], y[TEST]), classes=[True, False]))
    assert result.accuracy > 1 - y[TEST].mean()


@pytest.mark.parametrize("estimator", [
    linear.SGDClassifier(), MLPClassifier((4,), batch_size=20),
    MLPClassifier((4,), batch_size=20, solver="sgd", learning_rate="invscaling"),
], ids=repr)
def test_a_resumed_run_equals_an_uninterrupted_one(tmp_path, estimator):
    def member(node):
        return classifier(estimator, node)

    sections = {"checkpoint": {"every": 2, "path": tmp_path / "state"}}
    train(member, 2, sections)
    resumed = train(member, 4, sections, resume=tmp_path / "state").arrays()
    for name, array in train(member, 4).arrays().items():
        np.testing.assert_array_equal(resumed[name], array)


def test_a_damaged_state_is_rejected_and_changes_nothing():
    member = classifier(MLPClassifier((4,)), 0)
    state = member.save_state()
    for damaged in (b"", state[:-1], state + state, np.float64("nan").tobytes() + state[8:]):
        with pytest.raises(ValueError, match="checkpoint"):
            member.load_state(damaged)
    assert member.save_state() == state


def test_label_flipping_reverses_the_classes():
    member = Member(linear.LogisticRegression(), X, KIND, classes=CLASSES)
    flipped = member.fit(member.get_parameters({}), {"round": 1, "flip_labels": True})[0]
    assert member.fitted(flipped).score(X, np.array(CLASSES)[2 - X.to_numpy().argmax(1)]) > 0.9
    attack = {"adversaries": {"count": 1, "attack": "label_flip"}}
    losses = [train(lambda node: classifier(linear.LogisticRegression(), node), 1, sections).loss
              for sections in ({}, attack)]
    assert losses[1] > losses[0]


@pytest.mark.parametrize("sections, name", [
    ({"adversaries": {"count": 1, "attack": "label_flip"}}, "label_flip"),
    ({"strategy": {"kind": "fedprox"}}, "fedprox"),
])
def test_what_a_regressor_cannot_apply_is_rejected(sections, name):
    with pytest.raises(ValueError, match=name):
        train(lambda node: regressor(linear.SGDRegressor(), node), 1, sections)


@pytest.mark.parametrize("estimator, error, message", [
    (ensemble.RandomForestClassifier(), TypeError, "accepted: .*LogisticRegression"),
    (linear.LogisticRegressionCV(), TypeError, "LogisticRegressionCV cannot"),
    (pipeline.make_pipeline(linear.Perceptron()), TypeError, "last step"),
    (linear.QuantileRegressor(), TypeError, "mean of separate fits"),
    (linear.RidgeClassifier(class_weight="balanced"), ValueError, "a dict of weights"),
    (linear.Perceptron, TypeError, "instance"),
    (linear.LogisticRegression(solver="liblinear"), ValueError, "'lbfgs'"),
    (MLPClassifier(solver="lbfgs"), ValueError, "'adam'"),
    (MLPClassifier(early_stopping=True), ValueError, "early_stopping"),
    (linear.SGDClassifier(average=True), ValueError, "average"),
], ids=lambda value: type(value).__name__)
def test_unsupported_estimators_are_rejected(estimator, error, message):
    with pytest.raises(error, match=message):
        Member(estimator, X, KIND, classes=CLASSES)


@pytest.mark.parametrize("changes, message", [
    ({"classes": None}, "classes of all sites"),
    ({"classes": ["ash", "elm"]}, r"y\[\d+\] is 'oak'"),
    ({"y": KIND[1:]}, "600 rows, y has 599"),
    ({"X": X.assign(age=np.nan)}, "NaN"),
    ({"X": X.assign(age="old")}, "old"),
    ({"test": (X[["age", "width"]], KIND)}, r"test: .*\['length'\]"),
    ({"test": (X.to_numpy()[:, :2], KIND)}, "test: .*shapes"),
    ({"epochs": 2}, "max_iter"), ({"epochs": 0}, "at least 1"),
])
def test_data_that_do_not_fit_are_rejected(changes, message):
    with pytest.raises(ValueError, match=message):
        Member(linear.LogisticRegression(), **{"X": X, "y": KIND, "classes": CLASSES, **changes})


def test_sites_that_name_other_classes_are_rejected():
    def member(node):
        kinds = np.where((KIND == "elm") & (node == 1), "yew", KIND)
        return Member(linear.LogisticRegression(max_iter=3), X, kinds, classes=set(kinds))

    with pytest.raises(ValueError, match=r"classes\[.*yew.*same estimator, columns and classes"):
        train(member)
