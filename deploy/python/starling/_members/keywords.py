"""Rejects unknown keywords, with a suggestion, and counts that are out of range."""
from __future__ import annotations

import difflib
import numbers
from typing import Collection, Iterable, Mapping

# What other frameworks call the same thing.
_SYNONYMS = {
    "num_rounds": "rounds", "num_server_rounds": "rounds", "max_rounds": "rounds",
    "epochs": "rounds", "num_clients": "nodes", "num_supernodes": "nodes", "clients": "nodes",
    "client_fn": "client", "client_app": "client", "initial_arrays": "initial_parameters",
    "on_fit_config_fn": "config", "verbose": "progress", "workers": "threads", "n_jobs": "threads",
    "random_state": "seed", "rule": "aggregation", "attack": "adversaries", "output": "report",
}


class UnknownKeyword(TypeError, ValueError):
    """A TypeError, as for any function, and a ValueError, as for any unknown key of a swarm."""


def reject_unknown(function: str, given: Iterable[str], accepted: Collection[str],
                   elsewhere: Mapping[str, str] | None = None) -> None:
    """Raises UnknownKeyword for the first of `given` that is not accepted.

    `elsewhere` maps keywords that `function` does not take to the function that does.
    """
    for name in given:
        if name not in accepted:
            raise UnknownKeyword(
                f"{function}() got an unexpected keyword argument {name!r}"
                f"{_suggestion(name, accepted, elsewhere or {})} "
                f"(accepted: {', '.join(accepted)})")


def whole_number(name: str, value: object, low: int, high: int) -> int:
    """Raises TypeError unless `value` is a whole number, ValueError unless it is in the range."""
    if not isinstance(value, numbers.Integral):
        raise TypeError(f"{name}: expected a whole number, found {value!r:.60}")
    if not low <= int(value) <= high:
        raise ValueError(f"{name}: expected {low} to {high}, found {value}")
    return int(value)


def _suggestion(name: str, accepted: Collection[str], elsewhere: Mapping[str, str]) -> str:
    known = [*accepted, *elsewhere]
    meant = _SYNONYMS.get(name, name)
    if meant not in known:
        meant = next(iter(difflib.get_close_matches(name.lower(), known, n=1)), "")
    if meant in accepted:
        return f"; did you mean {meant!r}?"
    return f"; {meant!r} is a keyword of {elsewhere[meant]}()" if meant else ""
