"""Combines the batches of a pass into one member's metrics."""
from __future__ import annotations

from typing import Any, Callable, Mapping

import torch

from starling._members.returns import as_number
from starling._torch.accuracy import Tally
from starling._torch.task import Outcome

Metrics = Mapping[str, Callable[[Any, Any], Any]]


class Means:
    """Means by name, weighted by examples."""

    def __init__(self) -> None:
        self.examples = 0
        self._sums: dict[str, tuple[float, int]] = {}
        self._other: dict[str, Any] = {}  # passed on, so that the run warns of them

    def add(self, metrics: Mapping[str, Any], examples: int) -> None:
        self.examples += examples
        for name, value in metrics.items():
            number = as_number(value)
            if number is None:
                self._other[name] = value
            else:
                total, count = self._sums.get(name, (0.0, 0))
                self._sums[name] = total + number * examples, count + examples

    def set(self, figures: Mapping[str, Any]) -> None:
        """For figures of all batches together."""
        for name, value in figures.items():
            self._sums.pop(name, None)
            self._other[name] = value

    def result(self) -> dict[str, Any]:
        return {**self._other,
                **{name: total / count for name, (total, count) in self._sums.items() if count}}


class Evaluation:
    """The loss, the accuracy if every batch has one, and the user's metrics."""

    def __init__(self, metrics: Metrics) -> None:
        self.means = Means()
        self._metrics = metrics
        self._tallies: list[Tally | None] = []
        self._batches: list[tuple[torch.Tensor, torch.Tensor]] = []

    def add(self, outcome: Outcome, tally: Tally | None) -> None:
        if tally is not None and tally.total == 0:
            return
        # A classification loss is a mean over the labels that count: padding does not.
        weight = outcome.examples if tally is None else tally.total
        scale = outcome.examples / weight if outcome.is_summed else 1
        self.means.add({**outcome.metrics, "loss": outcome.metrics["loss"] * scale}, weight)
        self._tallies.append(tally)
        if not self._metrics:
            return
        if outcome.scores is None or not isinstance(outcome.targets, torch.Tensor):
            raise ValueError("metrics need one tensor of outputs and one of targets; return other "
                             "metrics from a step function")
        self._batches.append((outcome.scores.cpu(), outcome.targets.cpu()))

    def result(self) -> dict[str, Any]:
        found = self.means.result()
        tallies = [one for one in self._tallies if one is not None]
        if tallies and len(tallies) == len(self._tallies):
            right, total = map(sum, zip(*tallies))
            found.setdefault("accuracy", right / total)
        return {**found, **self._own_metrics()}

    def _own_metrics(self) -> dict[str, Any]:
        """A metric such as AUC is not a mean over batches, so it gets all of them at once."""
        batches = self._batches
        if len({(scores.shape[1:], targets.shape[1:]) for scores, targets in batches}) == 1:
            batches = [(torch.cat([one[0] for one in batches]),
                        torch.cat([one[1] for one in batches]))]
        means = Means()
        for scores, targets in batches:
            means.add({name: metric(scores, targets) for name, metric in self._metrics.items()},
                      len(targets))
        return means.result()
