"""Keywords of a function that are the keys of one section of a swarm file."""
from __future__ import annotations

import contextlib
import warnings
from typing import Any, Collection, Iterator, Mapping

from starling._members.keywords import UnknownKeyword, reject_unknown


@contextlib.contextmanager
def keywords_of(function: str, own: Collection[str], section: str, given: Mapping[str, Any],
                without_effect: Collection[str]) -> Iterator[None]:
    """Turns the native reader's error for an unknown key of `given` into UnknownKeyword.

    `own`: the function's named parameters. `without_effect`: keys that only a run uses, which give
    a warning.
    """
    try:
        yield
    except ValueError as error:
        listed = getattr(error, "_accepted", None)
        unknown = [name for name in given
                   if listed is not None and f"{section}.{name}" == getattr(error, "_subject")]
        if unknown and listed:
            keys = [key for key in listed.split(", ") if key not in without_effect]
            try:
                reject_unknown(function, unknown, list(dict.fromkeys([*own, *keys])))
            except UnknownKeyword as rejected:
                raise rejected from None
        if unknown:
            raise UnknownKeyword(str(error)) from None
        raise
    for name in given:
        if name in without_effect:
            warnings.warn(f"{function}(): {name!r} has no effect outside of a run", stacklevel=4)
