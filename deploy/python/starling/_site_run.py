"""Runs approved code as a site's host. `starling site serve` starts it in the run's folder out."""
from __future__ import annotations

import importlib
import json
import math
import pathlib
import sys
from typing import Any, Mapping

from starling.swarm import Swarm


def _log(message: str) -> None:
    print(json.dumps({"level": "info", "message": message}, separators=(",", ":")))


def _log_round(figures: Mapping[str, Any]) -> None:
    loss, accuracy = (math.nan if figures.get(name) is None else figures[name]
                      for name in ("loss", "accuracy"))
    _log(f"round {figures['round']}  loss {loss}  accuracy {100 * accuracy} %")


def main(task: Mapping[str, Any]) -> None:
    run = pathlib.Path.cwd().parent
    code, swarm, checkpoint = run / "files", run / "swarm.yaml", run / "checkpoint"
    as_host = {"host": task["host"], "key": task["key"]}
    training = {"report": run / "report", "resume": checkpoint if checkpoint.exists() else None,
                "on_round": _log_round, "on_news": _log, "metrics": "127.0.0.1:0", **as_host}
    if not (code / "pyproject.toml").exists():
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


if __name__ == "__main__":
    main(json.loads(sys.argv[1]))
