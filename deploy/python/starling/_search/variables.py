"""From the keyword `variables` to the key `objective.variables`, and back to Python values."""
from __future__ import annotations

import dataclasses
import numbers
from typing import Any, Mapping, Sequence

import numpy as np

from starling._members.settings import plain

_CHOICES_MAX = 10_000
_FORMS = ('(low, high), (low, high, "logarithmic"), (low, high, "integer"), a range, a list of '
          "choices, or one fixed value")


@dataclasses.dataclass
class Variables:
    """`stated` is as a swarm file has it. A choice that is neither number nor text has a label."""

    stated: list[dict[str, Any]] = dataclasses.field(default_factory=list)
    labelled: dict[str, dict[Any, Any]] = dataclasses.field(default_factory=dict)
    _choices: dict[str, list[Any]] = dataclasses.field(default_factory=dict)

    @classmethod
    def read(cls, given: Mapping[str, Any]) -> Variables:
        if not isinstance(given, Mapping) or not given:
            raise TypeError('variables: expected a dict such as {"width": (0.1, 2.0)}, '
                            f"found {given!r:.60}")
        variables = cls()
        for name, form in given.items():
            if not isinstance(name, str):
                raise TypeError(f"variables: expected texts as names, found {name!r:.60}")
            entry = _entry_of(name, form)
            if "values" in entry:
                entry["values"] = variables._levels(name, list(entry["values"]))
            if "value" in entry:
                entry["value"], = variables._levels(name, [entry["value"]])
            variables.stated.append({"name": name, **entry})
        return variables

    def restored(self, point: dict[str, Any]) -> dict[str, Any]:
        """Replaces the labels in `point` by the choices that they stand for."""
        for name in self.labelled.keys() & point.keys():
            point[name] = self.labelled[name].get(point[name], point[name])
        return point

    def coordinates(self, start: Mapping[str, Any]) -> list[float]:
        """Returns `start` in order, with the index of each choice."""
        names = [one["name"] for one in self.stated]
        fixed = {name: choices[0] for name, choices in self._choices.items() if len(choices) == 1}
        values = {**fixed, **start}
        if set(values) != set(names):
            raise ValueError(f"start: expected a value for each of {', '.join(names)}; "
                             f"found {', '.join(map(str, start))}")
        for name, choices in self._choices.items():
            if values[name] not in choices:
                raise ValueError(f"start: expected one of {choices!r:.200} for {name}, "
                                 f"found {values[name]!r:.60}")
            values[name] = choices.index(values[name])
        return [float(values[name]) for name in names]

    def _levels(self, name: str, choices: list[Any]) -> list[Any]:
        self._choices[name] = choices
        levels = []
        for one in choices:
            is_plain = isinstance(one, str) or (_is_number(one) and abs(one) < 2**53)
            levels.append(plain(one) if is_plain else getattr(one, "__name__", None) or repr(one))
            if not is_plain:
                self.labelled.setdefault(name, {})[levels[-1]] = one
        return levels


def _is_number(value: Any) -> bool:
    return isinstance(value, numbers.Real) and not isinstance(value, bool)


def _entry_of(name: str, form: Any) -> dict[str, Any]:
    if isinstance(form, Mapping):
        return dict(form)
    if isinstance(form, range) and form.step == 1:
        return {"kind": "integer", "low": form.start, "high": form.stop - 1}
    if isinstance(form, tuple):
        if len(form) in (2, 3) and all(map(_is_number, form[:2])) and all(
                isinstance(kind, str) for kind in form[2:]):
            return dict(zip(("low", "high", "kind"), form))
        raise TypeError(f"variables: {name}: expected {_FORMS}; found {form!r:.60}")
    if isinstance(form, (set, frozenset)):
        raise TypeError(f"variables: {name}: a set has no order; pass a list of choices")
    if isinstance(form, str) or not (isinstance(form, Sequence) or np.ndim(form) > 0):
        return {"value": form}
    if len(form) > _CHOICES_MAX:
        raise ValueError(f"variables: {name}: expected at most {_CHOICES_MAX} choices, found "
                         f"{len(form)}; a range without a step may have any length")
    if not isinstance(form, range) and len(form) == 2 and all(map(_is_number, form)):
        low, high = plain(form)
        raise ValueError(f"variables: {name}: write ({low}, {high}) for a range, or "
                         f'{{"values": [{low}, {high}]}} for two choices')
    return {"values": form}
