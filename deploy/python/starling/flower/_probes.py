"""Made-up replies, which show whether a ServerApp takes the mean of its models."""
from __future__ import annotations

import re
from typing import Any, Mapping

import numpy as np
from flwr.app import Array, ArrayRecord, MetricRecord, RecordDict

from starling.flower._template import named_arrays, with_arrays

_VARIANTS = 4  # different models among the replies of a round


class AnyMetrics(dict[str, Any]):
    """Has every metric that is asked for. `quality` is between 0 and 1."""

    def __init__(self, quality: float, examples: int) -> None:
        self.examples, self._quality = examples, quality
        super().__init__(loss=self["loss"], accuracy=self["accuracy"])

    def __missing__(self, name: str) -> float:
        if re.search("examples|samples", name):
            return self.examples
        return 1 / self._quality - 1 if re.search("loss|err|m[as]e", name) else self._quality

    def __contains__(self, name: object) -> bool:
        return True

    def get(self, name: str, default: Any = None) -> Any:
        return self[name]


class _Metrics(MetricRecord):
    def __getitem__(self, name: str) -> Any:
        return super().__getitem__(name) if name in self else vars(self)["others"][name]


class _Content(RecordDict):
    """A client may name its records otherwise than the server does."""

    def __getitem__(self, name: str) -> Any:
        if name not in self and "metrics" in self:
            is_model = re.search("array|model|param|weight", name)
            name = next(iter(self)) if is_model else "metrics"
        return super().__getitem__(name)


class Probes:
    """The replies of one dry run. Their metrics either improve or worsen from round to round."""

    def __init__(self, improving: bool) -> None:
        self.weighted_by: str | None = None
        #: The first round whose result was not the mean: with weights, and without.
        self.deviates: dict[bool, int] = {}
        self.compared = False
        self._improving, self._round = improving, 0
        self._directions: dict[str, Any] = {}
        self._models: dict[int, dict[str, Array]] = {}
        self._sent: dict[str, Any] = {}
        self._replied: list[int] = []

    def begin_round(self, content: RecordDict) -> None:
        self.compare(content)
        self._round += 1
        self._sent, self._models, self._replied = named_arrays(content), {}, []

    def is_current(self, content: RecordDict) -> bool:
        """Whether it has the model that this round began with."""
        arrays = named_arrays(content)
        return all(np.array_equal(arrays.get(name, ()), one) for name, one in self._sent.items())

    def metrics(self, node: int) -> AnyMetrics:
        falling = 0.999 / (self._round + 0.3 * (node % 3) * (self._round > 1) or 1)
        return AnyMetrics(1 - falling if self._improving else falling, _examples(node))

    def reply(self, node: int, trained: RecordDict | None) -> RecordDict:
        """`trained`: the content of a train message, which becomes part of the reply."""
        content = _Content()
        if trained is not None:
            self._replied.append(node)
            variant = node % _VARIANTS
            if variant not in self._models:
                self._models[variant] = {
                    name: Array(np.asarray(one + self._change(name, variant), one.dtype))
                    for name, one in self._sent.items()}
            for name, record in with_arrays(trained, self._models[variant]).items():
                if isinstance(record, ArrayRecord):
                    content[name] = record
        others = self.metrics(node)
        content["metrics"] = metrics = _Metrics(
            {self.weighted_by or "num-examples": others.examples, **others})
        vars(metrics)["others"] = others
        return content

    def compare(self, content: RecordDict) -> None:
        """Notes whether its arrays are the mean of this round's replies."""
        found = named_arrays(content)
        if not self._replied or not found:
            return
        self.compared = True
        for weighted in {True, False} - set(self.deviates):
            shares = np.bincount([node % _VARIANTS for node in self._replied],
                                 [_examples(node) if weighted else 1 for node in self._replied])
            if not self._is_mean(found, shares / shares.sum()):
                self.deviates[weighted] = self._round

    def _is_mean(self, found: Mapping[str, Any], shares: Any) -> bool:
        for name, sent in self._sent.items():
            if name not in found or found[name].size != sent.size:
                return False
            if sent.dtype.kind == "f":
                mean = sent + sum(float(share) * self._change(name, variant)
                                  for variant, share in enumerate(shares))
                error = 5e-2 if sent.itemsize == 2 else 2e-5
                if not np.allclose(found[name], mean, rtol=error, atol=error, equal_nan=True):
                    return False
        return len(found) == len(self._sent)

    def _change(self, name: str, variant: int) -> Any:
        sent = self._sent[name]
        if sent.dtype.kind != "f" or sent.ndim == 0 and self._is_counter(name):
            return 0
        if np.shape(self._directions.get(name, 0)) != (_VARIANTS, *sent.shape):
            self._directions[name] = np.random.default_rng(len(self._directions)).random(
                (_VARIANTS, *sent.shape), np.float32) * 4
        return self._directions[name][variant] * (1 if self._round % 2 else -0.9)

    def _is_counter(self, name: str) -> bool:
        """An integer at first, which Flower's mean has turned into a float."""
        return self._round > 1 and name not in self._directions


def _examples(node: int) -> int:
    return 10 + 37 * (node % 7)
