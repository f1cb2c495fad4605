"""One run, from the user's keywords to the result."""
from __future__ import annotations

import contextlib
import dataclasses
import os
import sys
import tempfile
import warnings
from typing import Any, Callable, Mapping

from starling import _events, _native, calls, progress
from starling._gymnasium import adapters_for
from starling._members.factory import Factory
from starling._members.local_members import LocalMembers
from starling._members.options import Options
from starling._members.outcome import Outcome, with_saved_models
from starling._members.plan import Plan
from starling._members.rule import Rule
from starling._members.start import source_of
from starling.callbacks import Callback
from starling.result import Result, RunFailed


class Warner:
    """Issues each warning once, for the user's line: actor threads have no stack that leads there.

    Only the first few warnings of one kind are issued, because each node may have its own.
    """

    _KIND_LENGTH, _OF_A_KIND_MAX = 12, 20

    def __init__(self) -> None:
        frame = sys._getframe(1)
        while frame.f_back and frame.f_globals.get("__name__", "").startswith("starling."):
            frame = frame.f_back
        self._place = frame.f_code.co_filename, frame.f_lineno
        self._seen: dict[str, set[str]] = {}
        self.events: int | None = None

    def __call__(self, message: str) -> None:
        _events.write(self.events, "warning", message, cause="code_warning")
        self.show(message)

    def show(self, message: str) -> None:
        """For a warning of the runtime, which has written its event."""
        seen = self._seen.setdefault(message[:self._KIND_LENGTH], set())
        if message not in seen and len(seen) < self._OF_A_KIND_MAX:
            seen.add(message)
            warning = UserWarning(message)
            vars(warning)["has_event"] = self.events is not None
            warnings.warn_explicit(warning, UserWarning, *self._place)


@dataclasses.dataclass
class Run:
    """`text` and `file` are as `_native.run` takes them."""

    text: str
    file: str
    options: Options
    rule: Callable[..., Any] | None = None
    warn: Warner = dataclasses.field(default_factory=Warner)

    def execute(self, client: Any, make_environment: Callable[[], Any] | None = None) -> Result:
        with _events.ending_on_error(self.options.native.get("events")):
            return self.complete(*self.begin(client), make_environment)

    def begin(self, client: Any) -> tuple[dict[str, Any], LocalMembers | None]:
        """Checks the swarm and makes the clients, which belongs on the user's thread."""
        self.warn.events = self.options.native.get("events")
        info = _native.describe(self.text, self.file,
                                {**self.options.native, "on_warning": self.warn})
        if client is not None and {"program.file", "program.hash"} & set(info["keys_set"]):
            raise ValueError("a federated program runs instead of training, so it takes no client")
        return info, None if client is None else self._make_members(client, info)

    def complete(self, info: Mapping[str, Any], members: LocalMembers | None,
                 make_environment: Callable[[], Any] | None = None) -> Result:
        native = {**self.options.native, "on_warning": self.warn, "on_run_warning": self.warn.show}
        if self.rule:
            native["rule"] = Rule(self.rule, info["byzantine"])
        if members:
            self._prepare(members, native)
        callbacks = list(self.options.callbacks)
        wanted = progress.wanted() if self.options.progress is None else self.options.progress
        if wanted and not any(isinstance(one, progress.ProgressBar) for one in callbacks):
            callbacks.append(progress.ProgressBar())
        listeners: list[Callable[..., None]] = [one.on_round for one in callbacks]
        listeners += [self.options.on_round] if self.options.on_round else []
        if listeners:
            native["on_round"] = lambda figures: [listen(dict(figures)) for listen in listeners]
        result = None
        with contextlib.ExitStack() as stack:
            def end(callback: Callback) -> None:
                callback.on_end(result)

            if members:
                stack.callback(members.release)
            if adapters := adapters_for(make_environment, info, self.warn, "resume" in native):
                native["environment"] = adapters
                stack.callback(adapters.close)
            for callback in callbacks:
                stack.callback(end, callback)
                callback.on_start(info)
            with members.threads if members else contextlib.nullcontext():
                result = self._checked(self._run_scripts(native) if info["script"] and not members
                                       else self._run_or_migrate(native, members), members)
        return result

    def _make_members(self, client: Any, info: Mapping[str, Any]) -> LocalMembers:
        options = self.options
        threads = 1 if options.native["virtual_time"] else options.native["threads"]
        known = {**info, "resumes": "resume" in options.native}
        plan = Plan(known, threads, self._shares_model(info), options.config, self.warn,
                    options.devices, options.adapters_only,
                    joint_model=options.joint_model or info["private"])
        if info["personal"] and "start_from" in options.native:
            self.warn("start_from gives all nodes the same personal layers, which in a run's model "
                      "are untrained; resume continues with each node's own")
        if info["personal"] and options.adapters_only:
            self.warn("PEFT's adapter file has the personal layers untrained; each node's own are "
                      "in personal-NODE.safetensors")
        if "resume" in options.native and "report" in options.native and not options.adapters_only \
                and os.path.exists(f"{options.native['report']}/adapter_model.safetensors"):
            raise ValueError("adapters_only: the report has adapter files, which would stay those "
                             "of the earlier model; pass adapters_only=True, or another report")
        return LocalMembers(Factory(client, known, options.run_config), plan)

    def _prepare(self, members: LocalMembers, native: dict[str, Any]) -> None:
        options, shares = self.options, members.shares_model
        if shares and options.initial_parameters is not None:
            self.warn("initial_parameters gives only the names and shapes: a model that the swarm "
                      "file names begins as its seed or start_from says")
        start_from = None if shares else native.pop("start_from", None)
        source = source_of(options.initial_parameters, start_from, self.warn)

        def exchange(payload: bytes) -> bytes | None:
            return calls.exchange_start(self.text, self.file, native, payload,
                                        absent=native.setdefault("absent", []))

        members.agree_on_start(source, exchange if "host" in native and not shares else None)
        native.update(members.options(), started_from_model=start_from is not None)
        if start_from is not None:
            native["loaded_model"] = start_from
        if "resume" in native:
            members.prepare_to_resume()

    def _shares_model(self, info: Mapping[str, Any]) -> bool:
        """Whether the vector is that of a model in C++. A guest may also meet the default model."""
        if "ticket" in self.options.native:
            return info["names_model"] or any(key.startswith("data.") for key in info["keys_set"])
        return bool(self.file and info["names_model"])

    def _run_scripts(self, native: Mapping[str, Any]) -> Result:
        """Only the scripts know the model's names and shapes, which they write into its files."""
        with tempfile.TemporaryDirectory() as unused:
            folder = native.get("report", unused)
            return with_saved_models(self._run({**native, "report": folder}, None), folder)

    def _run_or_migrate(self, native: dict[str, Any], members: LocalMembers | None) -> Result:
        """Checkpoints up to version 2 have frozen and tied parameters in their vector, too. Those
        of release 0.5.0 have the weights of least squares, and not moments."""
        try:
            return self._run(native, members)
        except ValueError as error:
            has_other_size = _events.cause_of(error) == "other_checkpoint"
            members = members.sharing_all() if members and has_other_size else None
            if members is None:
                raise
        self._prepare(members, native)
        return self._run(native, members)

    def _run(self, native: Mapping[str, Any], members: LocalMembers | None) -> Result:
        outcome = Outcome(members, self.options.adapters_only)
        files = outcome.files if members is not None and not members.shares_model else None
        return outcome.result(_native.run(self.text, self.file, {**native, "report_files": files}))

    def _checked(self, result: Result, members: LocalMembers | None) -> Result:
        figures = result.figures
        detail = f": {figures['detail']}" if figures["detail"] else ""
        after = f"after {figures['rounds']} rounds ({figures['stopped_by']}){detail}"
        refused = sum(one["refused"] for one in result.history)
        ended = figures["succeeded"] or figures["stopped_by"] == "nothing_trained"
        if ended and members and refused and not any(one["accepted"] for one in result.history):
            raise RunFailed(f"the run trained nothing: all {refused} updates were rejected", result)
        if not figures["succeeded"]:
            cause = members.failures.last if members else None
            raise RunFailed(f"the run failed {after}", result) from cause
        return result
