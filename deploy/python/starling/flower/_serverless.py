"""Trains a ClientApp as the members of a swarm, without its server."""
from __future__ import annotations

import logging
from typing import Any, Callable, Mapping

from starling._members.run import Warner
from starling.flower._clients import Clients
from starling.flower._member import AppMember, Session
from starling.flower._project import Project, importable
from starling.flower._recording import Recording, record
from starling.flower._threads import limit_blas
from starling.result import Result
from starling.swarm import Swarm, join

_log = logging.getLogger("starling.flower")
_ROUNDS_KEYS = ("num-server-rounds", "num_server_rounds", "num-rounds", "num_rounds")


def train(project: Project, swarm: Swarm, threads: int, rounds: int | None, ticket: str | None,
          options: dict[str, Any]) -> Result:
    info = swarm._describe(rounds=rounds, host=options.get("host"), ticket=ticket)
    warn = Warner()
    with importable(project):
        clients = Clients(project, threads)
        clients.size = info["nodes"]
        recording = record(project, clients, info["local_nodes"])
        session = Session(recording, clients, warn)
        if rounds is None and "rounds.max" not in info["keys_set"]:
            rounds = _rounds_of(recording, project)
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


def _rounds_of(recording: Recording, project: Project) -> int | None:
    candidates = [recording.rounds, *(project.run_config.get(key) for key in _ROUNDS_KEYS)]
    return next((rounds for rounds in candidates if isinstance(rounds, int)), None)


def _explain(recording: Recording, session: Session, rounds: int, info: Mapping[str, Any],
             warn: Callable[[str], None]) -> None:
    """Says what is taken from the ServerApp, and what of it does not run."""
    arrays = session.initial_arrays
    _log.info("%d nodes train for %d rounds without a server. From the ServerApp: %d arrays with "
              "%d parameters, and the train config %.300s", info["nodes"], rounds, len(arrays),
              sum(array.size for array in arrays.values()), session.train.config())
    if info["strategy"] == "fedprox" and session.train.has_proximal_mu():
        _log.warning("strategy.mu, which is %g, replaces the proximal-mu of that config",
                     info["mu"])
    names = f" ({' around '.join(recording.strategies)})" if recording.strategies else ""
    unused = [f"its aggregation{names}",
              *["its sampling of nodes (see rounds.sample)"] * recording.samples_nodes,
              "its changes to the config in later rounds",
              *["its central evaluation"] * recording.evaluates_centrally,
              "what it does after training, such as saving the model (see --report)"]
    _log.warning("not used of the ServerApp: %s", "; ".join(unused))
    if any("DifferentialPrivacy" in name or "DPFedAvg" in name for name in recording.strategies):
        warn("the ServerApp's aggregation adds the noise of differential privacy, and it does not "
             "run: this model is NOT differentially private")
    if len(recording.train) < info["nodes"]:
        _log.warning("the ServerApp's first train messages go to %d of %d nodes; the others get "
                     "the same content", len(recording.train), info["nodes"])
    if recording.evaluate is None:
        _log.warning("the ServerApp's evaluate messages are unknown; they get the content of its "
                     "train messages")
    if session.evaluate is None:
        _log.warning("the ServerApp asks no node to evaluate, so the run has no loss or accuracy")
