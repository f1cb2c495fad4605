"""Everything that Starling uses of flwr beyond its public API."""
from __future__ import annotations

import importlib
import os
import sys
from typing import Any, Iterable, Iterator

from flwr.app import Error, Message, Metadata, RecordDict


def _find(name: str, *modules: str) -> Any:
    """The attribute of the first module that has it; flwr moves them between releases."""
    for module in modules:
        try:
            return getattr(importlib.import_module(module), name)
        except (ImportError, AttributeError):
            continue
    raise ImportError(f"{modules[0]} has no {name}")


_Run = _find("Run", "flwr.supercore.run", "flwr.common.typing")
#: What a Grid raises when its run is over. It also ends the polling thread of a legacy server.
RunStopped: type[BaseException] = _find("RunNotRunningException", "flwr.supercore.run",
                                        "flwr.common.typing")
ErrorCode = _find("ErrorCode", "flwr.common.constant")
#: Error codes for expired messages, which flwr 1.47 no longer names. Apps and hosts still see them.
MESSAGE_UNAVAILABLE, REPLY_MESSAGE_UNAVAILABLE = 3, 4
SERVER_NODE_ID: int = _find("SUPERLINK_NODE_ID", "flwr.common.constant")
DEFAULT_TTL: float = _find("DEFAULT_TTL", "flwr.app", "flwr.common")
_LEGACY_RECORDS = "flwr.compat.common.recorddict_compat", "flwr.common.recorddict_compat"
_fit_records = _find("fitins_to_recorddict", *_LEGACY_RECORDS)
_evaluate_records = _find("evaluateins_to_recorddict", *_LEGACY_RECORDS)
to_parameters = _find("arrayrecord_to_parameters", *_LEGACY_RECORDS)
from_parameters = _find("parameters_to_arrayrecord", *_LEGACY_RECORDS)
_FitIns = _find("FitIns", "flwr.common")

# The records in which messages of the legacy API carry their parts.
LEGACY_TRAIN, LEGACY_EVALUATE = "fitins.", "evaluateins."
LEGACY_METRICS = ("fitres.metrics", "evaluateres.metrics")
_LEGACY_STATUS = ("fitres.status", "evaluateres.status", "getparametersres.status")
#: Parts of the errors of a ClientApp without an evaluate function, in either API.
NO_EVALUATE_FUNCTION = ("No evaluate function", "does not implement `evaluate`")


def legacy_failure(content: RecordDict) -> str | None:
    """The text of a legacy reply whose status is not OK."""
    for key in _LEGACY_STATUS:
        status: Any = content.get(key)
        if status is not None and status.get("code") != 0:
            return str(status.get("message"))
    return None


def legacy_messages(instructions: Iterable[tuple[Any, Any]] | None, number: int
                    ) -> Iterator[Message]:
    """A round's messages for what a legacy strategy has configured."""
    for proxy, instruction in instructions or ():
        trains = isinstance(instruction, _FitIns)
        records = (_fit_records if trains else _evaluate_records)(instruction, True)
        yield Message(records, proxy.node_id, "train" if trains else "evaluate",
                      group_id=str(number))


def initial_parameters(legacy_server: Any) -> Any:
    """Those of its strategy, or else of a client."""
    return legacy_server._get_initial_parameters(server_round=0, timeout=None)


def adds_local_noise(client_app: Any) -> bool:
    mods = getattr(client_app, "_mods", ())
    return any("LocalDp" in type(mod).__name__ for mod in mods)


def apply_telemetry_setting() -> None:
    """flwr reads the variable once, and may have been imported before it was set."""
    for name in "flwr.supercore.telemetry", "flwr.common.telemetry":
        if name in sys.modules:
            setattr(sys.modules[name], "FLWR_TELEMETRY_ENABLED",
                    os.environ["FLWR_TELEMETRY_ENABLED"])


def make_run(run_id: int, fab_id: str, version: str, overrides: dict[str, Any]) -> Any:
    run = _Run.create_empty(run_id)
    run.fab_id, run.fab_version, run.override_config = fab_id, version, dict(overrides)
    return run


def set_identity(run_id: int) -> None:
    """Newer releases fill the metadata of a new Message from these process-wide values."""
    try:
        identity = _find("TaskIdentity", "flwr.supercore.task_identity")
    except ImportError:
        return
    identity.task_id, identity.run_id, identity.node_id = 1, run_id, SERVER_NODE_ID


def make_message(metadata: Metadata, body: RecordDict | Error) -> Message:
    constructor: Any = Message
    message: Message = constructor(body, metadata=metadata)
    return message


def set_message_id(message: Message, message_id: str) -> None:
    """A Grid writes the id into the message that it sends, and the property has no setter."""
    message.metadata.__dict__["_message_id"] = message_id
