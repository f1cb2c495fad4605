"""Runs a node's script as `python` would, and tells the host how it has ended."""
from __future__ import annotations

import faulthandler
import os
import runpy
import signal
import sys
import threading
import traceback
from typing import Any, Mapping

from starling import _events
from starling._script import link, usage
from starling._script.clients import ArrayClient
from starling._script.session import Session


def _end_with_host() -> None:
    """The host holds the other end of stdin, so this works even if it is killed."""
    from_host = os.dup(0)
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)

    def watch() -> None:
        os.read(from_host, 1)
        os.killpg(0, signal.SIGKILL)

    threading.Thread(target=watch, daemon=True, name="starling").start()


def _traceback(error: BaseException) -> str:
    """From the script's own first frame on."""
    frames = error.__traceback__
    while frames and (frames.tb_frame.f_globals is globals() or frames.tb_frame.f_globals.get(
            "__name__") in ("runpy", usage.__name__)):
        frames = frames.tb_next
    return "".join(traceback.format_exception(type(error), error, frames)).rstrip()[-30_000:]


def _is_rejection(error: BaseException) -> bool:
    """Whether this package has raised it about the script's use of it, as it would again."""
    *_, (frame, _) = traceback.walk_tb(error.__traceback__)
    return (type(error) in (RuntimeError, TypeError, ValueError)
            and frame.f_globals.get("__name__", "").partition(".")[0] == "starling")


def _hint(error: BaseException, place: Mapping[str, Any]) -> str:
    folder, file = os.path.split(os.path.abspath(place["script"]))
    if place["module"] or not isinstance(error, ImportError) \
            or not os.path.exists(os.path.join(folder, "__init__.py")):
        return ""
    return (f"\nhint: the script is in a package, so start it with -m "
            f"{os.path.basename(folder)}.{file.removesuffix('.py')}")


def _start(place: Mapping[str, Any]) -> None:
    script = os.path.abspath(place["script"])
    sys.argv = [script, *usage.arguments(place)]
    if place["nodes_here"] > 1:
        usage.watch_files()
    if place["module"]:
        sys.path[0] = os.path.abspath(place["folder"])
        runpy.run_module(place["module"], run_name="__main__", alter_sys=True)
    else:
        sys.path[0] = os.path.dirname(os.path.realpath(script))
        runpy.run_path(script, run_name="__main__")


def _run(place: Mapping[str, Any]) -> tuple[str, str, bool, str] | None:
    """Returns the cause and the text of a failure, whether a restart may help, and its subject."""
    try:
        if place["has_node"]:
            _start(place)
        else:
            Session(ArrayClient([], (), None)).next_round()
    except SystemExit as error:
        if error.code or not Session.has_ended:
            when = "with an error" if Session.has_ended else "before the run's end"
            return "code_failed", f"has exited {when}:\n{_traceback(error)}", bool(error.code), ""
    except BaseException as error:
        return (_events.cause_of(error),
                f"has raised an exception:\n{_traceback(error)}{_hint(error, place)}",
                not _is_rejection(error), _events.subject_of(error))
    if Session.has_ended:
        if Session.begun and place["has_node"]:
            Session.begun.after_script()
        return None
    if Session.last_round:
        return ("code_failed", f"has left its loop in round {Session.last_round}, before the run's "
                "end\nhint: only the swarm can stop early, with rounds.patience", False, "")
    return "code_failed", ("has ended without a round\nhint: call starling.attach, and then loop "
                           "over node.rounds(), or call the trainer's fit or train"), False, ""


def main() -> None:
    place = link.place()
    if place is None:
        sys.exit("starling: this module is started by `starling run --script`")
    _end_with_host()
    faulthandler.enable()
    faulthandler.register(signal.SIGRTMAX, all_threads=False)
    rank = int(os.environ.get("LOCAL_RANK", 0))
    if rank == 0:
        link.connect(place["socket"])
    failure = _run(place)
    sys.stdout.flush()
    if failure is None:
        return link.send({})
    if rank == 0:
        link.send({"do": "fail", **dict(zip(("cause", "text", "crashed", "subject"), failure))})
    else:
        print(f"rank {rank} of node {place['number']} {failure[1]}", file=sys.stderr, flush=True)
    os._exit(1)


if __name__ == "__main__":
    main()
