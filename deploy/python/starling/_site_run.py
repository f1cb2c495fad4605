"""Runs approved code as a site's host. `starling site serve` starts it in the run's folder out."""
from __future__ import annotations

import importlib
import json
import os
import pathlib
import sys
import warnings
from typing import Any, Mapping

from starling import _events, _native


def _log(message: str) -> None:
    print(json.dumps({"level": "info", "message": message}, separators=(",", ":")))


def _report_warnings(descriptor: int) -> None:
    """Those of the code and its libraries become events too."""
    show = warnings.showwarning

    def report(message: Warning | str, category: type[Warning], *place: Any, **more: Any) -> None:
        is_about_run = issubclass(category, (UserWarning, RuntimeWarning))
        if is_about_run and not getattr(message, "has_event", False):
            _events.write(descriptor, "warning", str(message), cause="code_warning")
        show(message, category, *place, **more)

    warnings.showwarning = report


def plan_file() -> pathlib.Path:
    """From now on, this file gets none of the defaults that its steward has not seen."""
    file = pathlib.Path.cwd().parent / "swarm.yaml"
    _native.set_plan_file(str(file))
    return file


def training_options(task: Mapping[str, Any]) -> dict[str, Any]:
    run = pathlib.Path.cwd().parent
    options = {"host": task["host"], "key": task["key"], "report": str(run / "report"),
               "on_news": _log, "events": task["events"],
               "background_checkpoints": task["checkpoints"], "joint_model": True}
    if task["resumes"] or (run / "checkpoint").exists():
        options["resume"] = str(run / "checkpoint")
    if task["start_from"]:
        options["start_from"] = task["start_from"]
    return options


def _run(task: Mapping[str, Any]) -> None:
    swarm = plan_file()
    code = swarm.parent / "files"
    as_host, training = {"host": task["host"], "key": task["key"]}, training_options(task)
    if not (code / "pyproject.toml").exists():
        from starling.swarm import Swarm
        sys.path.insert(0, str(code))
        make = importlib.import_module("client").make_client
        Swarm(swarm).train(lambda node: make(task["data"], task["config"]),
                           threads=task["threads"], **training)
        return
    from starling import flower
    configs = {"run_config": task["config"], "node_config": {"data-path": task["data"]}}
    if task["kind"] == "flower":
        flower.run(code, hosts=swarm, **configs, **as_host)
    else:
        flower.train(code, swarm, **configs, **training)


def main(task: Mapping[str, Any]) -> None:
    if not {"events", "resumes", "start_from"} <= task.keys():
        sys.exit("the site's program is of a release before 0.5.0; upgrade it to 0.5.0 or later")
    os.set_inheritable(task["events"], False)
    _report_warnings(task["events"])
    with _events.ending_on_error(task["events"]):
        _run(task)


if __name__ == "__main__":
    main(json.loads(sys.argv[1]))
