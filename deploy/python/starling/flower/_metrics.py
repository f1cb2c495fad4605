"""Reads the number of examples and the metrics out of a ClientApp's reply."""
from __future__ import annotations

import math
import re
from typing import Any, Callable

from flwr.app import MetricRecord, RecordDict

from starling.flower._internals import LEGACY_METRICS

_EXAMPLE_KEYS = ("num-examples", "num_examples")
_LOSS = re.compile(r"(.*[-_ ./])?(log[-_]?)?loss", re.IGNORECASE)
_ACCURACY = re.compile(r"(.*[-_ ./])?acc(uracy)?", re.IGNORECASE)
_OF_TRAINING = re.compile(r"train(ing)?[-_ ./]", re.IGNORECASE)
_OF_HELD_OUT = re.compile(r"(val|valid|validation|eval|test)[-_ ./]", re.IGNORECASE)


class MetricReader:
    """Keeps every number by its name, and adds "loss" and "accuracy" where only one fits."""

    def __init__(self, weighted_by: str | None, warn_once: Callable[[str], None]) -> None:
        self._example_keys = (weighted_by,) if weighted_by else _EXAMPLE_KEYS
        self._warn_once = warn_once

    def of_training(self, content: RecordDict) -> tuple[int, dict[str, float]]:
        examples, metrics = self._read(content, "train")
        if "train_loss" not in metrics:
            self._add_standard(metrics, "loss", _LOSS, _OF_HELD_OUT)
        return examples, metrics

    def of_evaluation(self, content: RecordDict) -> tuple[int, dict[str, float]]:
        examples, metrics = self._read(content, "evaluate")
        self._add_standard(metrics, "loss", _LOSS, _OF_TRAINING)
        self._add_standard(metrics, "accuracy", _ACCURACY, _OF_TRAINING)
        if metrics.get("accuracy", 0) > 1:
            self._warn_once("the app's accuracy is above 1, so it is not a share of the examples "
                            "and is not shown as the run's accuracy")
            value = metrics.pop("accuracy")
            if not any(_ACCURACY.fullmatch(name) for name in metrics):
                metrics["app_accuracy"] = value
        return examples, metrics

    def _read(self, content: RecordDict, kind: str) -> tuple[int, dict[str, float]]:
        values: dict[str, Any] = {}
        for record_name, record in content.items():
            if isinstance(record, MetricRecord):
                values.update({f"{record_name}_{name}" if name in values else name: value
                               for name, value in record.items()})
        for record_name in LEGACY_METRICS:
            values = {**content.get(record_name, {}), **values}
        numbers = {}
        for name, value in values.items():
            if isinstance(value, (int, float)):
                numbers[name] = float(value)
            else:
                self._warn_once(f"the {kind} metric {name} is not a single number and is left out")
        key = next((key for key in self._example_keys if key in numbers), None)
        if key is None:
            self._warn_once(f"{kind} replies have no metric {self._example_keys[0]}, so all "
                            "nodes have the same weight")
            return 1, numbers
        examples = numbers.pop(key)
        if not (math.isfinite(examples) and examples >= 0 and examples.is_integer()):
            raise ValueError(f"the {kind} metric {key} is {examples}; a swarm weights nodes by a "
                             "whole number of examples")
        return int(examples), numbers

    def _add_standard(self, metrics: dict[str, float], standard: str, pattern: re.Pattern[str],
                      excluded: re.Pattern[str]) -> None:
        if standard in metrics:
            return
        names = [name for name in metrics if pattern.fullmatch(name) and not excluded.match(name)]
        if len(names) == 1:
            metrics[standard] = metrics[names[0]]
        elif names:
            self._warn_once(f"each of {', '.join(names)} could be the {standard}, so none is "
                            "shown as that; all are kept by name")
