"""Trains and evaluates on one partition."""
from __future__ import annotations

import warnings
from typing import Any

from flwr.app import ArrayRecord, Context, Message, MetricRecord, RecordDict
from flwr.clientapp import ClientApp
from sklearn.exceptions import ConvergenceWarning  # type: ignore[import-untyped]
from sklearn.metrics import log_loss  # type: ignore[import-untyped]

from digits_app.task import load_partition, make_model

app = ClientApp()


def model_and_data(message: Message, context: Context) -> tuple[Any, ...]:
    arrays = message.content.array_records["arrays"].to_numpy_ndarrays()
    node = context.node_config
    return (make_model(arrays, int(context.run_config["local-epochs"])),
            *load_partition(node["partition-id"], node["num-partitions"]))


@app.train()
def train(message: Message, context: Context) -> Message:
    model, inputs, labels, _, _ = model_and_data(message, context)
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", ConvergenceWarning)  # a round is a few iterations
        model.fit(inputs, labels)
    metrics = MetricRecord({"num-examples": len(labels),
                            "train_logloss": log_loss(labels, model.predict_proba(inputs))})
    arrays = ArrayRecord([model.coef_, model.intercept_])
    return Message(RecordDict({"arrays": arrays, "metrics": metrics}), reply_to=message)


@app.evaluate()
def evaluate(message: Message, context: Context) -> Message:
    model, _, _, inputs, labels = model_and_data(message, context)
    metrics = MetricRecord({
        "num-examples": len(labels), "accuracy": model.score(inputs, labels),
        "test_logloss": log_loss(labels, model.predict_proba(inputs), labels=model.classes_)})
    return Message(RecordDict({"metrics": metrics}), reply_to=message)
