"""The command `python -m starling.flower`."""
from __future__ import annotations

import argparse
import contextlib
import logging
import math
import pathlib
import signal
import sys
import time
import traceback
import warnings
from typing import Any, Mapping, Sequence

from starling import flower, progress
from starling.flower._project import read_project
from starling.swarm import Swarm

_log = logging.getLogger("starling.flower")
_AS_HOST = ("host", "ticket", "key", "listen", "certificate", "tls_key", "authority")
_SWARM_ONLY = ("rounds", "report", "metrics", "resume", "start_from", "virtual_time",
               "replace_strategy")
_PROGRESS_SECONDS = 3.0


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="python -m starling.flower", allow_abbrev=False,
        description="Runs a Flower app unchanged: as written, or with --swarm without a server.",
        epilog="Exit status: 0 success, 1 the app or the run failed, 2 a wrong command or file.")
    add = parser.add_argument
    add("app_dir", metavar="APP_DIR", help="the folder with the app's pyproject.toml")
    add("--nodes", type=int, metavar="N", help="how many nodes run the ClientApp")
    add("-c", "--run-config", action="append", metavar="'KEY=VALUE ...'",
        help="overrides of [tool.flwr.app.config], or a TOML file of them")
    add("--node-config", action="append", metavar="'KEY=VALUE ...'",
        help="entries for context.node_config of this machine's nodes")
    add("--threads", type=int, default=1, metavar="N",
        help="clients at once in each process (default 1); they share the app's globals")
    add("--devices", metavar="cuda:0,cuda:1", help="assigned to nodes or worker processes in turn")
    add("--set", action="append", default=[], metavar="KEY=VALUE",
        help="overrides a key of the file of --swarm or --hosts")
    add = parser.add_argument_group("as written").add_argument
    add("--processes", type=int, metavar="K", help="run the clients in K worker processes")
    add("--hosts", metavar="FILE", help="a swarm file; its first host runs the ServerApp")
    add = parser.add_argument_group("without a server").add_argument
    add("--swarm", nargs="?", const="", metavar="FILE",
        help="the ClientApp is each member of this swarm; with --ticket, give no FILE")
    add("--rounds", type=int, metavar="N", help="default: rounds.max, else the ServerApp's")
    add("--report", metavar="DIR", help="a folder for report.html and model.safetensors")
    add("--metrics", metavar="HOST:PORT", help="serve metrics for Prometheus")
    add("--resume", metavar="FILE", help="continue from a checkpoint")
    add("--start-from", metavar="MODEL", help="a run's folder or a safetensors file")
    add("--virtual-time", action="store_const", const=True, help="use a simulated clock")
    add("--replace-strategy", action="store_const", const=True,
        help="accept an app whose algorithm the swarm does not reproduce")
    add = parser.add_argument_group("as one of several hosts").add_argument
    add("--as", dest="host", metavar="NAME", help="this host's name in hosts.list")
    add("--key", metavar="FILE", help="its secret key")
    add("--ticket", help="instead of a file, --as and --key: what `starling invite` has printed")
    add("--listen", metavar="HOST:PORT", help="listen elsewhere than the file says")
    add("--certificate", metavar="FILE", help="this host's TLS certificate")
    add("--tls-key", metavar="FILE", help="the key of that certificate")
    add("--ca", dest="authority", metavar="FILE", help="the authority of the others' certificates")
    return parser


def _parse(words: Sequence[str] | None) -> argparse.Namespace:
    parser = _parser()
    arguments = parser.parse_args(words)
    if arguments.swarm is None:
        for name in _given(arguments, _SWARM_ONLY):
            parser.error(f"--{name.replace('_', '-')} needs --swarm; as written, the ServerApp "
                         "decides that")
    else:
        for name in _given(arguments, ("processes", "hosts")):
            parser.error(f"--{name} does not work with --swarm; list hosts in its file, and start "
                         "each with --as")
        if not arguments.swarm and not arguments.ticket:
            parser.error("--swarm needs a FILE, or --ticket")
        if arguments.ticket and (arguments.swarm or arguments.set or arguments.nodes):
            parser.error("a ticket holds the swarm: give no file, --set or --nodes")
    for setting in arguments.set:
        key, equals, _ = setting.partition("=")
        if not equals or "." not in key:
            parser.error(f"--set {setting}: expected SECTION.KEY=VALUE, such as rounds.max=5")
    return arguments


def _given(arguments: argparse.Namespace, names: Sequence[str]) -> dict[str, Any]:
    return {name: vars(arguments)[name] for name in names if vars(arguments)[name] is not None}


def _swarm(arguments: argparse.Namespace, settings: Mapping[str, str]) -> Swarm:
    sections: dict[str, Any] = {}
    for dotted_key, text in settings.items():
        section, _, key = dotted_key.partition(".")
        sections.setdefault(section, {})[key] = text
    nodes = arguments.nodes
    try:
        if nodes is None and "swarm.nodes" not in Swarm(
                arguments.swarm, **sections)._describe()["keys_set"]:
            nodes = read_project(arguments.app_dir).supernodes
        if nodes is not None:
            sections.setdefault("swarm", {})["nodes"] = nodes
        return Swarm(arguments.swarm, **sections)
    except TypeError as error:
        raise ValueError(f"--set: {error}") from None


def _figures(figures: Mapping[str, Any]) -> str:
    return "".join(f", {name} {figures[name]:.4g}" for name in ("loss", "accuracy")
                   if isinstance(figures.get(name), float) and not math.isnan(figures[name]))


def _train(arguments: argparse.Namespace, settings: Mapping[str, str],
           options: dict[str, Any]) -> None:
    printed_at = -math.inf

    def log_round(figures: Mapping[str, Any]) -> None:
        nonlocal printed_at
        if time.monotonic() - printed_at >= _PROGRESS_SECONDS:
            printed_at = time.monotonic()
            _log.info("round %d%s", figures["round"], _figures(figures))

    swarm = None if arguments.ticket else _swarm(arguments, settings)
    result = flower.train(arguments.app_dir, swarm, **options, **_given(arguments, _SWARM_ONLY),
                          on_round=None if progress.wanted() else log_round, on_news=_log.info)
    print(f"{result.figures['rounds']} rounds{_figures(result.figures)}")
    if arguments.report is None:
        _log.info("the model was not saved; --report DIR does that")


def _is_own_file(filename: str) -> bool:
    return pathlib.Path(__file__).resolve().parents[1] in pathlib.Path(filename).resolve().parents


def _is_own(error: BaseException) -> bool:
    """Whether Starling raised it to its caller, so that a traceback would show nothing useful."""
    return all(_is_own_file(frame.filename) or frame.filename == contextlib.__file__
               for frame in traceback.extract_tb(error.__traceback__))


def main(words: Sequence[str] | None = None) -> int:
    arguments = _parse(words)
    settings = dict(setting.split("=", 1) for setting in arguments.set)
    options = _given(arguments, ("run_config", "node_config", "threads", "devices", *_AS_HOST))
    try:
        if arguments.swarm is None:
            flower.run(arguments.app_dir, settings=settings, **options,
                       **_given(arguments, ("nodes", "processes", "hosts")))
        else:
            _train(arguments, settings, options)
    except KeyboardInterrupt:
        _log.error("interrupted")
        return 1
    except Exception as error:
        if not _is_own(error):
            traceback.print_exc()
            return 1
        _log.error("%s", error)
        return 2 if isinstance(error, (ValueError, ImportError)) else 1
    return 0


def _set_up_process() -> None:
    handler = logging.StreamHandler()
    handler.setFormatter(logging.Formatter("starling.flower: %(message)s"))
    _log.addHandler(handler)
    _log.setLevel(logging.INFO)
    _log.propagate = False
    show_others = warnings.showwarning

    def show(message: Any, category: type[Warning], filename: str, *more: Any) -> None:
        if _is_own_file(filename):
            _log.warning("warning: %s", message)
        else:
            show_others(message, category, filename, *more)

    setattr(warnings, "showwarning", show)
    for number in signal.SIGTERM, signal.SIGHUP:
        if signal.getsignal(number) is signal.SIG_DFL:
            signal.signal(number, signal.default_int_handler)


if __name__ == "__main__":
    _set_up_process()
    sys.exit(main())
