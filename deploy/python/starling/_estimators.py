"""What the scikit-learn adapter knows about each estimator: training, parameters and state."""
from __future__ import annotations

import enum
import math
from typing import Any, Mapping

import numpy as np

from starling.client import Array


class Training(enum.Enum):
    """How an estimator continues from the swarm's parameters."""

    PARTIAL_FIT = enum.auto()
    WARM_START = enum.auto()
    MOMENTS = enum.auto()  # it does not: the sites' moments give the fit on all rows


_TRAINING = {
    **dict.fromkeys(("SGDClassifier", "SGDRegressor", "Perceptron", "PassiveAggressiveClassifier",
                     "PassiveAggressiveRegressor", "MLPClassifier", "MLPRegressor"),
                    Training.PARTIAL_FIT),
    **dict.fromkeys(("LogisticRegression", "Lasso", "ElasticNet", "MultiTaskLasso",
                     "MultiTaskElasticNet", "HuberRegressor", "PoissonRegressor", "GammaRegressor",
                     "TweedieRegressor"), Training.WARM_START),
    **dict.fromkeys(("LinearRegression", "Ridge", "RidgeClassifier"), Training.MOMENTS),
}
# What fitting carries from one call to the next besides the parameters, and its initial values.
_LINEAR_STATE = {"t_": 1.0, "scale_": 1.0}
_MLP_STATE = {"t_": 0, "best_loss_": math.inf, "_no_improvement_count": 0}
_MLP_MOMENTS = ("ms", "vs", "velocities")


def training_of(estimator: Any) -> Training:
    """Raises TypeError for an unsupported estimator, ValueError for an unsupported setting."""
    if isinstance(estimator, type):
        raise TypeError(f"estimator: expected an instance, as in {estimator.__name__}()")
    name = next((kind.__name__ for kind in type(estimator).__mro__
                 if kind.__module__.startswith("sklearn.")), "")
    if name == "QuantileRegressor":
        raise TypeError("estimator: QuantileRegressor cannot be a member: it cannot continue from "
                        "given weights, and the mean of separate fits is not the fit on all rows")
    if name not in _TRAINING:
        advice = ("transform the data the same way at every site, and pass the last step"
                  if name == "Pipeline" else f"accepted: {', '.join(sorted(_TRAINING))}")
        raise TypeError(f"estimator: {type(estimator).__name__} cannot be a member, which needs "
                        f"the same weights to average at every site ({advice})")
    settings, training = estimator.get_params(), _TRAINING[name]
    problem = _unsupported_setting(settings, training)
    if problem:
        key, advice = problem
        raise ValueError(f"estimator: {name}({key}={settings[key]!r}) cannot be a member: {advice}")
    return training


def _unsupported_setting(settings: Mapping[str, Any], training: Training) -> tuple[str, str] | None:
    if settings.get("solver") == "liblinear":
        return "solver", "it cannot continue from given weights; use 'lbfgs' or 'saga'"
    if training is Training.MOMENTS and settings.get("class_weight") == "balanced":
        return "class_weight", "a site knows only its own classes; give a dict of weights"
    if training is not Training.PARTIAL_FIT:
        return None
    if settings.get("solver") == "lbfgs":
        return "solver", "it has no partial_fit; use 'adam' or 'sgd'"
    if settings.get("early_stopping"):
        return "early_stopping", "the swarm's rounds decide when training stops"
    if settings.get("average"):
        return "average", "it would ignore the swarm's weights"
    if settings.get("class_weight") == "balanced":
        return "class_weight", "partial_fit needs a dict with the weight of each class"
    return None


def reset(estimator: Any) -> None:
    """Makes an estimator forget the fit that gave it its shapes. An MLP keeps random weights."""
    if _is_mlp(estimator):
        vars(estimator).update(_MLP_STATE, loss_curve_=[])
        optimizer = estimator._optimizer
        optimizer.learning_rate = float(optimizer.learning_rate_init)
        if hasattr(optimizer, "t"):
            optimizer.t = 0
        for moment in _moments(estimator):
            moment[...] = 0
        return
    set_weights(estimator, {name: np.zeros_like(one) for name, one in weights(estimator).items()})
    vars(estimator).update({name: value for name, value in _LINEAR_STATE.items()
                            if hasattr(estimator, name)})


def weights(estimator: Any) -> dict[str, Array]:
    """Returns copies. The last axis of the first array runs over the input columns."""
    if _is_mlp(estimator):
        return {f"layers.{i}.{name}": np.array(one.T, order="C")
                for i, layer in enumerate(zip(estimator.coefs_, estimator.intercepts_))
                for name, one in zip(("weight", "bias"), layer)}
    names = ("coef", "intercept") if estimator.fit_intercept else ("coef",)
    return {name: np.array(getattr(estimator, name + "_"), np.float64, order="C") for name in names}


def set_weights(estimator: Any, arrays: Mapping[str, Array]) -> None:
    """The inverse of `weights`."""
    def copy(name: str) -> Any:
        return np.array(arrays[name], np.float64, order="C")[()]

    if not _is_mlp(estimator):
        vars(estimator).update({name + "_": copy(name) for name in arrays})
        return
    for i, (weight, bias) in enumerate(zip(estimator.coefs_, estimator.intercepts_)):
        weight[...] = copy(f"layers.{i}.weight").T
        bias[...] = copy(f"layers.{i}.bias")


def save_state(estimator: Any) -> bytes:
    """Returns step counts, then optimizer moments, as little-endian float64."""
    scalars = [getattr(owner, name) for owner, name in _scalars(estimator)]
    parts = [np.array(scalars, np.float64), *(one.ravel() for one in _moments(estimator))]
    return np.concatenate(parts).astype("<f8").tobytes()


def load_state(estimator: Any, data: bytes) -> None:
    """Raises ValueError, and changes nothing, unless `save_state` of such an estimator gave it."""
    expected = len(save_state(estimator))
    if len(data) != expected:
        raise ValueError(f"the checkpoint is for another estimator: {type(estimator).__name__} "
                         f"has {expected} bytes of state, the checkpoint {len(data)}")
    scalars = _scalars(estimator)
    values = np.frombuffer(data, "<f8")
    may_be_infinite = [i for i, (_, name) in enumerate(scalars) if name == "best_loss_"]
    if not np.isfinite(np.delete(values, may_be_infinite)).all():
        raise ValueError("the checkpoint's optimizer state has numbers that are not finite")
    for (owner, name), value in zip(scalars, values):
        setattr(owner, name, type(getattr(owner, name))(value))
    start = len(scalars)
    for moment in _moments(estimator):
        moment[...] = values[start:start + moment.size].reshape(moment.shape)
        start += moment.size


def _is_mlp(estimator: Any) -> bool:
    return hasattr(estimator, "hidden_layer_sizes")


def _scalars(estimator: Any) -> list[tuple[Any, str]]:
    if not _is_mlp(estimator):
        return [(estimator, name) for name in _LINEAR_STATE if hasattr(estimator, name)]
    optimizer = estimator._optimizer
    return [*((estimator, name) for name in _MLP_STATE),
            *((optimizer, name) for name in ("learning_rate", "t") if hasattr(optimizer, name))]


def _moments(estimator: Any) -> list[Array]:
    optimizer = estimator._optimizer if _is_mlp(estimator) else None
    return [one for name in _MLP_MOMENTS for one in getattr(optimizer, name, ())]
