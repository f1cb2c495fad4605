"""One search, from the arguments of `minimise` or `search` to its result."""
from __future__ import annotations

import contextlib
import dataclasses
import numbers
from typing import Any, Callable, Mapping

from starling import _events
from starling._members.run import Run
from starling._search.objective import Objective
from starling._search.processes import Processes
from starling._search.variables import Variables
from starling.result import Result, RunFailed

_KEYS = "constraints", "evaluations", "time_limit", "target"


class Search:
    """`box` has no coordinates where the variables have names."""

    def __init__(self, objective: Any, box: tuple[list[float], list[float]],
                 variables: Mapping[str, Any] | None, start: Any) -> None:
        self._function = objective if callable(objective) else None
        self._box = box
        self._variables = Variables() if variables is None else Variables.read(variables)
        self._first_error: Exception | None = None
        self._has_succeeded = False
        self._keys: dict[str, Any] = {}
        if isinstance(objective, (list, tuple)):
            self._keys.update(kind="process", command=objective)
        elif objective is not None and self._function is None:
            raise TypeError("objective: expected a function, or a program and its arguments as a "
                            f"list; found {objective!r:.60}")
        if self._variables.stated:
            self._keys["variables"] = self._variables.stated
        if isinstance(start, Mapping):
            if not self._variables.stated:
                raise ValueError("start: a dict needs the argument `variables`; or pass a list")
            start = self._variables.coordinates(start)
        if start is not None:
            self._keys["start"] = [float(x) for x in start]

    def section(self, keywords: Mapping[str, Any]) -> dict[str, Any]:
        """Returns the keys of the section `objective` that the arguments set."""
        keys = {name: keywords[name] for name in _KEYS if keywords.get(name) is not None}
        if isinstance(keys.get("constraints"), str):
            keys["constraints"] = [keys["constraints"]]
        if isinstance(seconds := keys.get("time_limit"), numbers.Real):
            keys["time_limit"] = f"{round(float(seconds) * 1e6)}us"
        return {**self._keys, **keys}

    def execute(self, run: Run, batched: bool, processes: bool) -> Result:
        with _events.ending_on_error(run.options.native.get("events")), \
                contextlib.ExitStack() as stack:
            info, _ = run.begin(None)
            self._check(info, batched or processes)
            if self._function is not None:
                call: Callable[[Any], Any] = Objective(self._function, self._variables,
                                                       info["constraints"], batched)
                if processes:
                    call = stack.enter_context(contextlib.closing(Processes(call)))
                run.options.native.update(objective=self._watched(call), batched=batched,
                                          bounds=self._box)
            try:
                return self._restored(run.complete(info, None))
            except RunFailed as failure:
                failure.result = self._restored(failure.result)
                if self._first_error is None:
                    raise
                if self._has_succeeded:
                    raise failure from self._first_error
            raise self._first_error

    def _check(self, info: Mapping[str, Any], has_function_keywords: bool) -> None:
        stated = info["keys_set"]
        if self._function is None:
            if "objective.kind" not in stated:
                raise ValueError("objective: pass a function or a program, or set objective.kind")
            if has_function_keywords:
                raise ValueError("batched and processes are for a Python function")
        elif self._box[0] and "objective.variables" in stated:
            raise ValueError("objective.variables: the swarm has named variables; call search()")
        elif not self._box[0] and "objective.variables" not in stated:
            raise ValueError("variables: pass them, or set objective.variables")

    def _watched(self, call: Callable[[Any], Any]) -> Callable[[Any], Any]:
        def watched(argument: Any) -> Any:
            try:
                found = call(argument)
            except Exception as error:
                self._first_error = self._first_error or error
                raise
            self._has_succeeded = True
            return found

        return watched

    def _restored(self, result: Result) -> Result:
        return dataclasses.replace(result, point=self._variables.restored(dict(result.point)))
