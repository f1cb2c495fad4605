"""Trains a ClientApp as the members of a swarm, without its server."""
from __future__ import annotations

import logging
from typing import Any, Callable, Mapping

from starling._members.devices import read_devices
from starling._members.run import Warner
from starling.flower._clients import Clients
from starling.flower._dry_run import record
from starling.flower._member import AppMember, Session
from starling.flower._project import Project, importable
from starling.flower._recording import Recording
from starling.flower._threads import limit_blas
from starling.result import Result
from starling.swarm import Swarm, join

_log = logging.getLogger("starling.flower")


def train(project: Project, swarm: Swarm, threads: int, rounds: int | None, ticket: str | None,
          replace_strategy: bool, options: dict[str, Any]) -> Result:
    info = swarm._describe(rounds=rounds, host=options.get("host"), ticket=ticket)
    warn = Warner()
    with importable(project):
        clients = Clients(project, threads, read_devices(options.get("devices")))
        clients.size = info["nodes"]
        recording = record(project, clients, info)
        if recording.differences and not replace_strategy:
            raise ValueError("a swarm would run another algorithm than the ServerApp: "
                             f"{'; '.join(recording.differences)}\nhint: run the app as written, "
                             "or accept that with --replace-strategy (replace_strategy=True)")
        session = Session(recording, clients, warn)
        if rounds is None and "rounds.max" not in info["keys_set"]:
            rounds = recording.rounds
        if ticket is not None and rounds not in (None, info["rounds"]):
            warn(f"the ticket's swarm file has no rounds.max, so this guest expects "
                 f"{info['rounds']} rounds and not the app's {rounds}; set it in the file")
            rounds = None
        _explain(recording, session, rounds or info["rounds"], info, warn)

        def member(node: int) -> AppMember:
            return AppMember(node, session, threads)

        with limit_blas(threads):
            if ticket is not None:
                return join(ticket, member, threads=threads, **options)
            return swarm.train(member, rounds=rounds, threads=threads, **options)


def _explain(recording: Recording, session: Session, rounds: int, info: Mapping[str, Any],
             warn: Callable[[str], None]) -> None:
    """Says what is taken from the ServerApp, and what of it does not run."""
    arrays = session.initial_arrays
    _log.info("%d nodes train for %d rounds without a server. From the ServerApp: %d arrays with "
              "%d parameters, and the train config %.300s", info["nodes"], rounds, len(arrays),
              sum(array.size for array in arrays.values()), session.train.at(1).config())
    if info["strategy"] == "fedprox" and session.train.at(1).has_proximal_mu():
        _log.warning("strategy.mu, which is %g, replaces the proximal-mu of that config",
                     info["mu"])
    _log.info("the ServerApp has had a dry run on made-up replies; ignore what it has printed")
    for difference in recording.differences:
        warn(f"the ServerApp's strategy is replaced: {difference}")
    if info["topology"] not in ("star", "mesh", "hierarchical"):
        _log.warning("with topology.kind: %s, nodes average with their neighbours only; a star or "
                     "a mesh gives the ServerApp's mean", info["topology"])
    unused = [*(f"its aggregation ({name})" for name in recording.replaced),
              *["its sampling of nodes (see rounds.sample)"] * recording.samples_nodes,
              *["its central evaluation"] * recording.evaluates_centrally,
              "what it does after training, such as saving the model (see --report)"]
    _log.warning("not used of the ServerApp: %s", "; ".join(unused))
    if recording.addressed < info["nodes"]:
        _log.warning("the ServerApp's first train messages go to %d of %d nodes; the others get "
                     "the same content", recording.addressed, info["nodes"])
    if recording.guesses_evaluation:
        _log.warning("the ServerApp's evaluate messages are unknown; they get the content of its "
                     "train messages")
    if session.evaluate is None:
        _log.warning("the ServerApp asks no node to evaluate, so the run has no loss or accuracy")
