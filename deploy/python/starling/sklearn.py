"""scikit-learn's linear models and MLPs as clients of a swarm."""
from __future__ import annotations

import contextlib
import copy
import hashlib
import importlib
import math
import threading
import warnings
from typing import TYPE_CHECKING, Any, Iterable, Iterator, Mapping

import numpy as np

from starling import _estimators, _least_squares
from starling._estimators import Training
from starling._least_squares import Moments
from starling.client import Array, Config, NumPyClient

if TYPE_CHECKING:
    from starling import Model, Result
    from starling._members.plan import Plan

__all__ = ["Member"]

# Neither package has type annotations.
_sklearn: Any = importlib.import_module("sklearn")
_sparse: Any = importlib.import_module("scipy.sparse")

_PROBABILITY_MIN = 1e-15
_MARKER_LENGTH_MAX = 80
_WARNINGS_LOCK = threading.RLock()  # scikit-learn changes the warning filters, which threads share


class Member(NumPyClient):
    """Trains a scikit-learn estimator on one site's data.

    In each round, the SGD estimators, `Perceptron` and the MLPs make `epochs` passes with
    `partial_fit`. `LogisticRegression`, `Lasso`, `ElasticNet`, `HuberRegressor` and the generalized
    linear models continue from the swarm's weights for up to `max_iter` iterations.
    `LinearRegression`, `Ridge` and `RidgeClassifier` exchange the means and covariances of up to
    2,000 columns, from which `fitted` computes the fit on all rows. They need a mesh, a star or a
    hierarchy with the plain mean, and three rounds give the full precision of float32.

    The loss is the log loss of a classifier with probabilities, the hinge loss of any other
    classifier, and the mean squared error of a regressor. Only classifiers have an accuracy.
    Classifiers support the attack `label_flip`; `fedprox` is rejected.

    Args:
        estimator: Gives the settings. It is cloned, so clients may share one, and what it has
            learned is not used. Its `random_state`, or else 0, seeds the training.
        X: The training inputs: an array, a sparse matrix or a DataFrame of numbers. Columns of
            DataFrames are matched by name, also between sites.
        y: The class or the target of each row.
        test: Held-out `(X, y)`. Without it this client does not evaluate.
        classes: The classes of all sites together. A classifier needs them, since a site may lack
            some.
        epochs: Passes over the data in each round, for estimators with `partial_fit`.

    Raises:
        TypeError: The estimator is not supported.
        ValueError: A setting is not supported, or the data do not fit.
    """

    def __init__(self, estimator: Any, X: Any, y: Any, test: tuple[Any, Any] | None = None, *,
                 classes: Iterable[Any] | None = None, epochs: int = 1) -> None:
        self._training: Training = _estimators.training_of(estimator)
        if not isinstance(epochs, (int, np.integer)) or epochs < 1:
            raise ValueError(f"epochs: expected a whole number of at least 1, found {epochs!r}")
        if epochs != 1 and self._training is not Training.PARTIAL_FIT:
            raise ValueError(f"epochs: has no effect on {type(estimator).__name__}, which has no "
                             "partial_fit; an iterative solver takes max_iter")
        if test is not None and (not isinstance(test, (tuple, list)) or len(test) != 2):
            raise ValueError(f"test: expected a pair (X, y), found {type(test).__name__}")
        self._epochs = epochs
        self._classes = _sorted_classes(estimator, classes)
        self._class_marker = _marker_of(self._classes)
        self.supports = frozenset(() if self._classes is None else ("label_flip",))
        self._columns = _column_names(X)
        self._train = self._examples(X, y, "X, y")
        self._test = None if test is None else self._examples(test[0], test[1], "test")
        if self._test and (found := _widths(self._test)) != _widths(self._train):
            raise ValueError(f"test: expected rows of X and y with the shapes "
                             f"{_widths(self._train)}, found {found}")
        with _without_warnings(FutureWarning):  # the user has seen them
            self._estimator = _sklearn.clone(estimator)
        self._settings = self._estimator.get_params()
        self._initialise()
        self._sends_moments = self._training is Training.MOMENTS
        if self._sends_moments:
            self._join_run = self._choose_form

    def fitted(self, result: Result | Model | Mapping[str, Any]) -> Any:
        """Returns a new estimator with the swarm's weights, ready to predict.

        Args:
            result: What `Swarm.train` or `starling.load` returned, or its arrays by name.

        Raises:
            ValueError: The weights belong to another estimator, or to other columns or classes; or
                a least-squares fit needs a second round.
        """
        arrays = result if isinstance(result, Mapping) else result.arrays()
        estimator = copy.deepcopy(self._estimator)
        _estimators.set_weights(estimator, self._weights_in(arrays))
        if self._has_moments(arrays):
            if (column := Moments.of_arrays(arrays).imprecise_column()) is not None:
                name = sorted(self._columns)[column] if self._columns else column
                raise ValueError(f"the column {name!r} varies too little around its mean for one "
                                 "round in float32: train for two or more")
        estimator.set_params(**self._settings)
        if self._columns:
            estimator.feature_names_in_ = np.array(self._columns, dtype=object)
        return estimator

    def get_parameters(self, config: Config) -> dict[str, Array]:
        """Returns the weights by name. With a DataFrame, each column has its own: "coef[age]".

        A classifier adds an empty array whose name lists its classes, so that sites with other
        classes are rejected. A least-squares estimator has moments instead of weights.
        """
        if not self._sends_moments:
            return self._named_weights()
        return self._named_moments(Moments.zeros(*self._slope().shape[::-1]))

    def fit(self, parameters: Any, config: Config) -> tuple[dict[str, Array], int, dict[str, Any]]:
        """Trains for one round; see `NumPyClient.fit`."""
        _estimators.set_weights(self._estimator, self._weights_in(parameters))
        X, y = self._train
        if len(y) == 0:
            return dict(parameters), 0, {}
        if config.get("flip_labels") and self._classes is not None:
            y = self._classes[::-1][np.searchsorted(self._classes, y)]
        node, number = config.get("node", 0), config.get("round", 0)
        if self._sends_moments:
            own = _least_squares.moments_of_site(X[:, self._column_order()], *self._as_numbers(y),
                                                 node, Moments.of_arrays(parameters), self._slope())
            with _WARNINGS_LOCK:
                return self._named_moments(own), len(y), {"loss": self._loss(X, y)}
        with _without_warnings(_sklearn.exceptions.ConvergenceWarning):
            for epoch in range(self._epochs):
                self._seed(node, number, epoch)
                self._fit(X, y)
            return self.get_parameters(config), len(y), {"loss": self._loss(X, y)}

    def evaluate(self, parameters: Any, config: Config) -> tuple[float, int, dict[str, Any]]:
        """Measures the loss and accuracy on `test`; see `NumPyClient.evaluate`."""
        if self._test is None or len(self._test[1]) == 0:
            return math.nan, 0, {}
        _estimators.set_weights(self._estimator, self._weights_in(parameters))
        X, y = self._test
        with _WARNINGS_LOCK:
            if self._classes is None:
                return self._loss(X, y), len(y), {}
            accuracy = float(np.mean(self._estimator.predict(X) == y))
            return self._loss(X, y), len(y), {"accuracy": accuracy}

    def save_state(self) -> bytes:
        """Returns the step count and optimizer state for a checkpoint, as plain numbers."""
        return _estimators.save_state(self._estimator)

    def load_state(self, data: bytes) -> None:
        """Restores what `save_state` returned.

        Raises:
            ValueError: The state is damaged, or belongs to another estimator.
        """
        _estimators.load_state(self._estimator, data)

    def _examples(self, X: Any, y: Any, name: str) -> tuple[Any, Array]:
        try:
            if self._columns and (found := _column_names(X)):
                if absent := [one for one in self._columns if one not in found]:
                    raise ValueError(f"the columns {absent} are missing")
                X = X[self._columns]
            with _WARNINGS_LOCK:
                inputs = _sklearn.utils.check_array(X, accept_sparse="csr", dtype=np.float64,
                                                    ensure_min_samples=0, input_name="X")
            targets = _targets(y, self._classes)
            if inputs.shape[0] != len(targets):
                raise ValueError(f"X has {inputs.shape[0]} rows, y has {len(targets)}")
        except (TypeError, ValueError) as error:
            raise ValueError(f"{name}: {error}") from error
        return inputs, targets

    def _initialise(self) -> None:
        """An estimator only gets its shapes by fitting, so it fits made-up rows first."""
        X, y = self._train
        rows = 4 if self._classes is None else len(self._classes)
        random = np.random.default_rng(0)
        inputs = random.normal(size=(rows, X.shape[1]))
        targets = 1 + random.random((rows, *y.shape[1:]))
        if self._training is Training.WARM_START:
            self._estimator.set_params(warm_start=True)
        if "copy_X" in self._settings:  # the same rows are needed in every round
            self._estimator.set_params(copy_X=True)
        self._seed(0, 0, 0)
        with _without_warnings(Warning):
            self._fit(inputs, targets if self._classes is None else self._classes)
        _estimators.reset(self._estimator)

    def _seed(self, *place: int) -> None:
        """Derives the seed of one epoch, so that a checkpoint needs no generator state."""
        if "random_state" in self._settings:
            given = copy.deepcopy(self._settings["random_state"]) or 0
            base = given.randint(2**31) if hasattr(given, "randint") else given
            seed = np.random.SeedSequence([base, *place]).generate_state(1)[0]
            self._estimator.random_state = int(seed)

    def _fit(self, X: Any, y: Array) -> None:
        if self._training is Training.PARTIAL_FIT:
            self._estimator.partial_fit(
                X, y, **({} if self._classes is None else {"classes": self._classes}))
        elif self._classes is None or len(absent := np.setdiff1d(self._classes, y)) == 0:
            self._estimator.fit(X, y)
        else:  # a row of weight 0 for each absent class keeps the shape of the weights
            filler = np.zeros((len(absent), X.shape[1]))
            stack = _sparse.vstack if _sparse.issparse(X) else np.vstack
            if self._settings["class_weight"] == "balanced":
                present, counts = np.unique(y, return_counts=True)
                self._estimator.class_weight = {**dict.fromkeys(absent, 1.0),
                                                **dict(zip(present, counts.mean() / counts))}
            self._estimator.fit(stack([X, filler]), np.concatenate([y, absent]),
                                sample_weight=np.repeat([1.0, 0.0], [len(y), len(absent)]))

    def _loss(self, X: Any, y: Array) -> float:
        if self._classes is None:
            return float(np.mean((self._estimator.predict(X).reshape(y.shape) - y) ** 2))
        truth = y[:, np.newaxis] == self._classes
        if hasattr(self._estimator, "predict_proba"):
            likelihood = np.nan_to_num(self._estimator.predict_proba(X)[truth])
            return float(-np.mean(np.log(np.maximum(likelihood, _PROBABILITY_MIN))))
        scores = self._estimator.decision_function(X).reshape(len(y), -1)
        signs = np.where(truth[:, -scores.shape[1]:], 1, -1)  # two classes have one score
        return float(np.mean(np.maximum(0, 1 - signs * scores).sum(axis=1)))

    def _choose_form(self, plan: Plan, *_: Any) -> None:
        """A run that release 0.5.0 has begun goes on with weights."""
        obstacle = self._obstacle_to_moments(plan.info.get("obstacle_to_exact_mean"))
        if obstacle and not plan.info.get("resumes"):
            raise ValueError(obstacle)
        self._sends_moments = not (obstacle or plan.share_all)

    def _obstacle_to_moments(self, key: str | None) -> str:
        name, columns = type(self._estimator).__name__, self._train[0].shape[1]
        if columns > _least_squares.COLUMNS_MAX:
            return (f"X: {name} takes at most {_least_squares.COLUMNS_MAX} columns, found "
                    f"{columns}; use an SGD estimator")
        if not key:
            return ""
        return (f"{key}: with this setting, {name} would not get the fit on all rows, which needs "
                "the plain mean of all nodes in a mesh, a star or a hierarchy; change it, or use "
                "an SGD estimator")

    def _column_order(self) -> Any:
        """Moments are in the order of the names, which all sites share."""
        return np.argsort(self._columns) if self._columns else slice(None)

    def _slope(self) -> Array:
        slope: Array = np.atleast_2d(self._estimator.coef_)[:, self._column_order()]
        return slope

    def _as_numbers(self, y: Array) -> tuple[Array, Array]:
        """Returns the targets of least squares, and each row's weight."""
        if self._classes is None:
            return y.reshape(len(y), -1), np.ones(len(y))
        signs = np.where(y[:, np.newaxis] == self._classes, 1.0, -1.0)
        by_class = self._settings["class_weight"] or {}
        weights = np.array([by_class.get(one, 1.0) for one in self._classes.tolist()])
        return signs[:, -len(self._slope()):], weights[signs.argmax(axis=1)]

    def _named_moments(self, moments: Moments) -> dict[str, Array]:
        columns = {f"column[{name}]": np.zeros(0) for name in sorted(self._columns)}
        return {**moments.arrays(), **columns, **self._class_marker}

    def _named_weights(self) -> dict[str, Array]:
        arrays = {**_estimators.weights(self._estimator), **self._class_marker}
        if not self._columns:
            return arrays
        first = next(iter(arrays))
        by_column = dict(zip(self._columns, np.moveaxis(arrays.pop(first), -1, 0)))
        return {**{f"{first}[{name}]": np.array(by_column[name]) for name in sorted(by_column)},
                **arrays}

    def _has_moments(self, parameters: Mapping[str, Any]) -> bool:
        """The models of release 0.5.0 and earlier have weights."""
        return self._training is Training.MOMENTS and "moments.xx" in parameters

    def _weights_in(self, parameters: Mapping[str, Any]) -> dict[str, Array]:
        if not self._has_moments(parameters):
            return self._joined(parameters)
        _require_same_shapes(self._named_moments(Moments.zeros(*self._slope().shape[::-1])),
                             parameters)
        own, moments = _estimators.weights(self._estimator), Moments.of_arrays(parameters)
        if moments.is_empty():
            return {name: np.zeros_like(one) for name, one in own.items()}
        inputs, targets, weights = moments.equivalent_rows()
        inputs[:, self._column_order()] = inputs.copy()
        with _without_warnings(FutureWarning):
            solver = _sklearn.clone(self._estimator)
            if self._classes is not None:
                solver = _sklearn.linear_model.Ridge(**{
                    key: one for key, one in solver.get_params().items() if key != "class_weight"})
            solver.fit(inputs, targets, sample_weight=weights)
        return {name: one.reshape(own[name].shape)
                for name, one in _estimators.weights(solver).items()}

    def _joined(self, parameters: Mapping[str, Any]) -> dict[str, Array]:
        """The inverse of `_named_weights`."""
        expected = self._named_weights()
        _require_same_shapes(expected, parameters)
        arrays = {name: np.asarray(one) for name, one in parameters.items()
                  if name not in self._class_marker}
        if self._columns:
            first = next(iter(expected)).partition("[")[0]
            arrays[first] = np.stack([arrays.pop(f"{first}[{one}]") for one in self._columns], -1)
        return arrays


@contextlib.contextmanager
def _without_warnings(category: type[Warning]) -> Iterator[None]:
    with _WARNINGS_LOCK, warnings.catch_warnings():
        warnings.simplefilter("ignore", category)
        yield


def _require_same_shapes(own: Mapping[str, Any], parameters: Mapping[str, Any]) -> None:
    expected, found = ({name: np.shape(one) for name, one in arrays.items()}
                       for arrays in (own, parameters))
    if found != expected:
        name = next(one for one in {**expected, **found} if found.get(one) != expected.get(one))
        raise ValueError(f"the shape of {name!r} is {expected.get(name)} at this site and "
                         f"{found.get(name)} in the swarm's weights: all sites need the same "
                         "estimator, columns and classes")


def _sorted_classes(estimator: Any, classes: Iterable[Any] | None) -> Array | None:
    name = type(estimator).__name__
    if not _sklearn.base.is_classifier(estimator):
        if classes is not None:
            raise ValueError(f"classes: has no effect on {name}, which predicts numbers")
        return None
    is_list = isinstance(classes, Iterable) and not isinstance(classes, str)
    unique = np.unique(list(classes) if is_list and classes is not None else [])
    if len(unique) < 2:
        raise ValueError(f"classes: {name} needs the classes of all sites together, two or more, "
                         f"as in classes=['ash', 'elm', 'oak']; found {classes!r}")
    return unique


def _marker_of(classes: Array | None) -> dict[str, Array]:
    if classes is None:
        return {}
    labels = classes.astype(np.float64) if classes.dtype.kind in "biuf" else classes  # True is 1
    text = ", ".join(str(label).removesuffix(".0") for label in labels.tolist())
    if len(text) > _MARKER_LENGTH_MAX:
        text = hashlib.blake2b(ascii(text).encode(), digest_size=8).hexdigest()
    return {f"classes[{text}]": np.zeros(0)}


def _column_names(X: Any) -> list[str]:
    """Empty unless all are text, as in scikit-learn."""
    names = list(getattr(X, "columns", ()))
    if not all(isinstance(name, str) for name in names):
        return []
    if len(set(names)) < len(names):
        raise ValueError(f"X: expected columns with different names, found {names}")
    return names


def _targets(y: Any, classes: Array | None) -> Array:
    targets = np.asarray(y, dtype=np.float64 if classes is None else object)
    if targets.ndim == 2 and targets.shape[1] == 1:
        targets = targets[:, 0]
    if targets.ndim not in ((1, 2) if classes is None else (1,)):
        raise ValueError(f"expected one value of y for each row, found the shape {targets.shape}")
    if classes is None:
        if not np.isfinite(targets).all():
            raise ValueError("y has missing or infinite values")
        return targets
    positions = {label: i for i, label in enumerate(classes.tolist())}
    for row, label in enumerate(targets):
        if label not in positions:
            raise ValueError(f"y[{row}] is {label!r} (accepted: the classes {classes.tolist()})")
    return classes[np.array([positions[label] for label in targets], dtype=np.intp)]


def _widths(examples: tuple[Any, Array]) -> tuple[Any, Any]:
    return examples[0].shape[1:], examples[1].shape[1:]
