"""One search, from the keywords of `minimise` to its result."""
from __future__ import annotations

import contextlib
import dataclasses
from typing import Any, Callable, Mapping

from starling import _events
from starling._members.options import read_bounds
from starling._members.run import Run
from starling._search.objective import Objective
from starling._search.processes import Processes
from starling._search.variables import Variables
from starling.result import Result, RunFailed


class Search:
    """`section` has the keys of the section `objective` that the keywords have set."""

    def __init__(self, objective: Any, low: Any, high: Any, variables: Mapping[str, Any] | None,
                 start: Any, keys: Mapping[str, Any]) -> None:
        self._function = objective if callable(objective) else None
        self._variables = Variables() if variables is None else Variables.read(variables)
        self._first_error: Exception | None = None
        self._has_succeeded = False
        self.section = {name: value for name, value in keys.items() if value is not None}
        if isinstance(keys["constraints"], str):
            self.section["constraints"] = [keys["constraints"]]
        if isinstance(seconds := keys["time_limit"], (int, float)):
            self.section["time_limit"] = f"{round(seconds * 1e6)}us"
        if isinstance(objective, (list, tuple)):
            self.section.update(kind="process", command=objective)
        elif objective is not None and self._function is None:
            raise TypeError("objective: expected a function, or a program and its arguments as a "
                            f"list; found {objective!r:.60}")
        self._read_box(low, high)
        if self._variables.stated:
            self.section["variables"] = self._variables.stated
        if isinstance(start, Mapping):
            if not self._variables.stated:
                raise ValueError("start: a dict needs the keyword `variables`; or pass a list")
            start = self._variables.coordinates(start)
        if start is not None:
            self.section["start"] = [float(x) for x in start]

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

    def _read_box(self, low: Any, high: Any) -> None:
        self._box: tuple[list[float], list[float]] = [], []
        if low is None and high is None:
            return
        if self._variables.stated or self._function is None:
            raise ValueError("low and high are for a function of an array; with `variables`, each "
                             "has its own bounds")
        if isinstance(low, Mapping):
            raise TypeError("low: expected numbers; pass a dict as variables={...}")
        self._box = read_bounds(() if low is None else low, () if high is None else high)

    def _check(self, info: Mapping[str, Any], has_function_keywords: bool) -> None:
        stated = info["keys_set"]
        if self._function is None:
            if "objective.kind" not in stated:
                raise ValueError("objective: pass a function or a program, or set objective.kind")
            if has_function_keywords:
                raise ValueError("batched and processes are for a Python function")
        elif bool(self._box[0]) == ("objective.variables" in stated):
            raise ValueError("pass either low and high, or variables")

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
